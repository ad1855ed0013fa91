/** The handlers of the console's requests for records: a page, a streamed search, an export, and producing. */
import { UserError } from '../../base/user-error.ts';
import { Admin } from '../../client/admin/admin.ts';
import { authorizedTopics } from '../../client/caller-authorization.ts';
import { mayHaveTransactions } from '../../client/consumer/record-counts.ts';
import { scanBatches } from '../../client/consumer/scan-batches.ts';
import { responseError } from '../../client/kafka-error.ts';
import type { Request } from '../../http/fastify.ts';
import { BadRequestError } from '../../http/query.ts';
import { nowMs } from '../../platform/real-time.ts';
import { waitAtMost } from '../../platform/timers.ts';
import { AclOperation } from '../../protocol/acl.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import { SCHEMA_ID_HEADERS } from '../../schema/core/schema-id.ts';
import {
  DOWNLOAD_PATH,
  type Download,
  type NewRecord,
  type RecordPage,
  type RecordView,
  type ScanProgress,
  type WrittenRecord,
} from '../api-types.ts';
import type { ConsoleContext } from '../console-host.ts';
import { bodyOf, integerOf } from '../request-fields.ts';
import { bytesOf } from '../schemas/schema-api.ts';
import { StreamedBody } from '../streamed-body.ts';
import type { UserClient } from '../user-client.ts';
import { DecodedRecord } from './decoded-record.ts';
import { FILE_FORMATS, type FileFormat } from './export-formats.ts';
import * as producing from './produce-record.ts';
import { readRanges } from './read-ranges.ts';
import { parseRecordQuery, type RecordQuery, type Selection, select } from './record-query.ts';
import { RecordScan } from './record-scan.ts';

/** The limits of `GET records`, which returns an incomplete page rather than keep its caller waiting. */
const PAGE_SCANNED_MAX = 20_000;
const PAGE_MS_MAX = 2000;
/** How often a search reports its progress, and an export checks whether its client is still connected. */
const PROGRESS_INTERVAL_MS = 150;
const EXPORT_CHUNK_CHARS = 64 * 1024;

export function readPage(own: UserClient, request: Request): Promise<RecordPage> {
  const query = parseRecordQuery(request.query);
  return own.read(async (reader) => {
    const scan = new RecordScan(await select(own, reader, query, { skipsOffline: true }), query);
    const untilMs = nowMs() + PAGE_MS_MAX;
    const records: RecordView[] = [];
    for (let isOver = false; !scan.isDone && !isOver; ) {
      await scan.step();
      isOver = scan.scanned >= PAGE_SCANNED_MAX || nowMs() >= untilMs;
      records.push(...scan.take(isOver));
    }
    const { older, newer, scanned, offline } = scan.progress();
    if (query.isForward) records.reverse();
    return { records, older, newer, scanned, ...(offline && { offline }) };
  });
}

/** Searches until the page is full, no records are left or the client disconnects. Sends `ScanProgress` as JSON lines. */
export async function searchRecords(own: UserClient, { body }: Request): Promise<StreamedBody> {
  const query = parseRecordQuery(bodyOf(body));
  const lines = own.stream(async function* (reader) {
    yield* searchLines(
      new RecordScan(await select(own, reader, query, { skipsOffline: true }), query),
    );
  });
  return new StreamedBody({ 'content-type': 'application/jsonl' }, lines);
}

/** Reports at a steady interval, even while a fetch is slow. The scan runs meanwhile, and stops with this generator. */
async function* searchLines(scan: RecordScan): AsyncGenerator<string> {
  const records: RecordView[] = [];
  const stop = new AbortController();
  const errors: unknown[] = [];
  const run = async (): Promise<void> => {
    while (!scan.isDone) {
      await scan.step(stop.signal);
      records.push(...scan.take());
    }
  };
  const running = run().catch((error) => void errors.push(error));
  try {
    for (let state = 'running'; state === 'running' && errors.length === 0; ) {
      await waitAtMost(running, PROGRESS_INTERVAL_MS);
      const progress: ScanProgress = { records: records.splice(0), ...scan.progress() };
      state = progress.state;
      yield `${JSON.stringify(progress)}\n`;
    }
    for (const error of errors) {
      if (!(error instanceof UserError || error instanceof BadRequestError)) throw error;
      yield `${JSON.stringify({ error: error.message })}\n`;
    }
  } finally {
    stop.abort();
  }
}

/** Validates an export, and returns the URL from which the browser downloads it. */
export async function prepareExport(
  own: UserClient,
  { body }: Request,
  { downloads }: ConsoleContext,
): Promise<Download> {
  const fields = bodyOf<Record<string, unknown>>(body);
  const name = fields['format'];
  if (name !== 'csv' && name !== 'json' && name !== 'exact') {
    throw new BadRequestError(
      `format must be csv or json, or exact for undecoded JSON, not ${JSON.stringify(name)}`,
    );
  }
  const query = parseRecordQuery({ direction: 'newer', ...fields });
  if (!query.isForward) throw new BadRequestError('an export reads forwards: omit direction');
  // Check now what can be checked, because the page cannot show the errors of a download.
  await own.read((reader) => select(own, reader, query));
  if ((await authorizedTopics(own.client, AclOperation.READ, [query.topic])).size === 0) {
    throw responseError(`topic ${query.topic}`, ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  }
  const ticket = downloads.add(exportBody(own, query, FILE_FORMATS[name]));
  return { url: `${DOWNLOAD_PATH}?ticket=${ticket}` };
}

function exportBody(own: UserClient, query: RecordQuery, format: FileFormat): StreamedBody {
  // The topic exists, so its name has only letters, digits, dots, hyphens and underscores.
  const disposition = `attachment; filename="${query.topic}.${format.extension}"`;
  const chunks = own.stream(async function* (reader) {
    yield* exportChunks(await select(own, reader, query), format);
  });
  const headers = { 'content-type': format.mediaType, 'content-disposition': disposition };
  return new StreamedBody(headers, chunks);
}

/** Yields every matching record up to the current end offsets, one partition after another. */
async function* exportChunks(selection: Selection, format: FileFormat): AsyncGenerator<string> {
  const { client, topic, begin, bounds, matches, schemas, decoders } = selection;
  const hasLabels = format === FILE_FORMATS.csv && (yield* findLabels(selection));
  yield format.head(hasLabels);
  let chunk = '';
  let dueMs = nowMs() + PROGRESS_INTERVAL_MS;
  for (const [partition, from] of begin) {
    const range = { partition, from, until: bounds.end.get(partition)! };
    for await (const { records } of readRanges(client, topic, [range])) {
      await schemas.load(records);
      for (const record of records) {
        const opened = new DecodedRecord(record, schemas, decoders);
        if (matches(opened)) chunk += format.line(opened, hasLabels);
      }
      if (chunk.length < EXPORT_CHUNK_CHARS && nowMs() < dueMs) continue;
      yield chunk;
      chunk = '';
      dueMs = nowMs() + PROGRESS_INTERVAL_MS;
    }
  }
  yield chunk;
}

/** Returns whether the selected offsets have an aborted or undecided record. Its empty chunks let a disconnect end the search. */
async function* findLabels({
  client,
  topic,
  begin,
  bounds,
}: Selection): AsyncGenerator<string, boolean> {
  if (!(await mayHaveTransactions(client))) return false;
  const ranges = Array.from(begin, ([partition, start]) => ({
    topic: topic.name!,
    partition,
    start,
    end: bounds.end.get(partition)!,
  }));
  const stable = await new Admin(client).offsets.ofTopic(
    topic,
    [...begin.keys()],
    LATEST_TIMESTAMP,
    { isCommittedOnly: true },
  );
  if (ranges.some((it) => Math.max(it.start, stable.get(it.partition)!) < it.end)) return true;
  let dueMs = 0;
  for await (const batch of scanBatches(client, ranges, true)) {
    if (batch.transaction === 'aborted') return true;
    if (nowMs() < dueMs) continue;
    yield '';
    dueMs = nowMs() + PROGRESS_INTERVAL_MS;
  }
  return false;
}

export async function produceRecord(own: UserClient, { body }: Request): Promise<WrittenRecord> {
  const given = bodyOf<NewRecord>(body);
  const { topic, partition = null, key = null, value, headers = [] } = given;
  if (typeof topic !== 'string')
    throw new BadRequestError('topic is required and must be a string');
  // A missing value must not become a tombstone by accident.
  if (value === undefined) throw new BadRequestError('value is required: use null for a tombstone');
  if (!Array.isArray(headers))
    throw new BadRequestError('headers must be an array of { key, value }');
  const isText = (it: unknown): boolean => it === null || typeof it === 'string';
  const isHeader = (it: NewRecord['headers'][number] | null): boolean =>
    typeof it?.key === 'string' && isText(it.value);
  if (!isText(key) || !isText(value) || !headers.every(isHeader)) {
    throw new BadRequestError('keys, values and headers must be strings');
  }
  const index = partition === null ? null : integerOf('partition', partition);
  // The serialized data begins with its schema id. A reader that finds a schema header would take that prefix for data.
  const isOutdated = (name: string): boolean =>
    (name === SCHEMA_ID_HEADERS.key && given.keySubject !== undefined) ||
    (name === SCHEMA_ID_HEADERS.value && given.valueSubject !== undefined);
  return producing.produceRecord(own.client, topic, {
    partition: index,
    key: await bytesOf(own, key, given.keySubject, given.keyMessage),
    value: await bytesOf(own, value, given.valueSubject, given.valueMessage),
    headers: headers
      .filter((it) => !isOutdated(it.key))
      .map((it) => {
        if (it.isHex && !/^(?:[\da-f]{2})*$/i.test(it.value ?? ''))
          throw new BadRequestError(`the value of the header ${it.key} must be hexadecimal`);
        return {
          key: it.key,
          value: it.value === null ? null : Buffer.from(it.value, it.isHex ? 'hex' : 'utf8'),
        };
      }),
  });
}
