/**
 * `POST …/records` produces a stream of records, and sends each delivery report while the request is still open. A
 * failed record gets an error report, and the stream continues. `POST …/records:batch` produces a list and returns one
 * response.
 */
import type { ServerResponse } from 'node:http';
import type { Readable } from 'node:stream';
import { type Fields, getItems, getText, parseBody, recordFieldsOf } from '../json-body.ts';
import { invalidBatch, restErrorOf, unprocessable } from '../rest-error.ts';
import { JsonSplitter } from './json-splitter.ts';
import { RECORD_FIELDS, readRecord, reportOf } from './produced-record.ts';
import type { HandlerContext } from './resource.ts';

const RECORD_BYTES_MAX = 16 * 1024 * 1024;
/**
 * The maximum number and total size of a stream's records whose delivery reports have not been written yet. At either
 * limit, the proxy stops reading the request until all pending reports have been written.
 */
const PENDING_MAX = 1000;
const PENDING_BYTES_MAX = 16 * 1024 * 1024;
const BATCH_RECORDS_MAX = 1000;
const ID_CHARS_MAX = 80;

export async function produceStream(asked: HandlerContext): Promise<HandlerContext['reply']> {
  const { request, reply } = asked;
  const body = request.body as Readable | undefined;
  if (body === undefined) {
    throw unprocessable('Payload error. Null input provided. Data is required.');
  }
  reply.hijack();
  const reports = new Reports(reply.raw);
  const splitter = new JsonSplitter(RECORD_BYTES_MAX);
  try {
    for await (const chunk of body) {
      for (const bytes of splitter.push(chunk as Buffer)) {
        reports.add(produceOne(asked, bytes), bytes.length);
        if (reports.isFull) await reports.settled();
      }
    }
    splitter.end();
  } catch (error) {
    // The stream cannot be parsed beyond malformed input, so it ends with an error report.
    reports.add(Promise.resolve(errorReport(error)), 0);
  }
  await reports.settled();
  reply.raw.end();
  return reply;
}

/** Writes the delivery reports in the order of the records, each as soon as it is available. */
class Reports {
  private readonly out: ServerResponse;
  private last: Promise<void>;
  private pendingCount: number;
  private pendingBytes: number;

  constructor(out: ServerResponse) {
    this.out = out;
    this.last = Promise.resolve();
    this.pendingCount = 0;
    this.pendingBytes = 0;
    out.writeHead(200, { 'content-type': 'application/json' });
    out.flushHeaders();
  }

  get isFull(): boolean {
    return this.pendingCount >= PENDING_MAX || this.pendingBytes >= PENDING_BYTES_MAX;
  }

  add(report: Promise<object>, recordBytes: number): void {
    const before = this.last;
    this.pendingCount++;
    this.pendingBytes += recordBytes;
    this.last = report.then(async (it) => {
      await before;
      await this.write(`${JSON.stringify(it)}\r\n`);
      this.pendingCount--;
      this.pendingBytes -= recordBytes;
    });
  }

  settled(): Promise<void> {
    return this.last;
  }

  /**
   * Writes a report with backpressure: if the client does not read the reports, the proxy stops reading its records.
   */
  private async write(text: string): Promise<void> {
    const { out } = this;
    if (out.destroyed || out.write(text)) return;
    await new Promise<void>((resolve) => {
      const resume = (): void => {
        out.off('drain', resume);
        out.off('close', resume);
        resolve();
      };
      out.once('drain', resume);
      out.once('close', resume);
    });
  }
}

/** Produces one record and returns its report. It never rejects. */
async function produceOne(asked: HandlerContext, bytes: Buffer): Promise<object> {
  try {
    const json = parseBody(bytes);
    return { error_code: 200, ...(await send(asked, recordFieldsOf(json, RECORD_FIELDS))) };
  } catch (error) {
    return errorReport(error);
  }
}

function errorReport(error: unknown): object {
  const { errorCode, message } = restErrorOf(error);
  return { error_code: errorCode, message };
}

async function send({ caller, cluster, params }: HandlerContext, fields: Fields): Promise<object> {
  const topic = params['topic']!;
  const produced = await readRecord(topic, fields, caller.schemas);
  const sent = await caller.producer.send(topic, produced.record);
  return reportOf(produced, sent, cluster.clusterId, topic);
}

export async function produceBatch(asked: HandlerContext): Promise<object> {
  const items = getItems(recordFieldsOf(asked.request.body, ['entries']), 'entries');
  if (items.length === 0) throw invalidBatch('Batch must not be empty');
  if (items.length > BATCH_RECORDS_MAX) {
    throw invalidBatch(`A batch must have at most ${BATCH_RECORDS_MAX} entries`);
  }
  const entries = items.map((json) => recordFieldsOf(json, ['id', ...RECORD_FIELDS], 'an entry'));
  const ids = entries.map((entry) => getText(entry, 'id'));
  if (new Set(ids).size < ids.length) throw invalidBatch('Entry IDs must be distinct');
  if (!ids.every((id) => id.length > 0 && id.length <= ID_CHARS_MAX)) {
    throw invalidBatch(`Entry IDs must have 1 to ${ID_CHARS_MAX} characters`);
  }
  const successes: object[] = [];
  const failures: object[] = [];
  const sent = await Promise.allSettled(entries.map((entry) => send(asked, entry)));
  sent.forEach((result, index) => {
    const id = ids[index];
    if (result.status === 'fulfilled') successes.push({ id, ...result.value });
    else failures.push({ id, ...errorReport(result.reason) });
  });
  asked.reply.code(207);
  return { successes, failures };
}
