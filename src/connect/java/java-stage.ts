/** Calls a Java transform, predicate or converter with batches of records (StageInstance.java). */
import { messageOf } from '../../base/error-message.ts';
import { type BatchCall, type BatchStage, HostError, type Payload } from '../data/hosted-plugin.ts';
import type { ConnectRecord, SinkRecord, SourceRecord } from '../data/record.ts';
import type { FrameReader } from './frame-reader.ts';
import type { FrameWriter } from './frame-writer.ts';
import type { JavaInstance } from './java-instance.ts';

export class JavaStage implements BatchStage {
  private readonly instance: JavaInstance;
  private isNewBatch = true;

  constructor(instance: JavaInstance) {
    this.instance = instance;
  }

  readonly apply: BatchStage['apply'] = this.batched('apply', writeRecord, (frame, original) =>
    frame.bool() ? { ...original, ...frame.record() } : null,
  );

  readonly test: BatchStage['test'] = this.batched('test', writeRecord, (frame) => frame.bool());

  readonly encode: BatchStage['encode'] = this.batched(
    'fromConnectData',
    (out, payload) => writeEnvelope(out, payload).data(payload.content),
    (frame, { topic }) => ({ topic, content: frame.bytes(), headers: frame.rawHeaders() }),
  );

  readonly decode: BatchStage['decode'] = this.batched(
    'toConnectData',
    (out, payload) => writeEnvelope(out, payload).bytes(payload.content),
    (frame, { topic }) => ({ topic, content: frame.data(), headers: frame.rawHeaders() }),
  );

  readonly encodeHeaders: BatchStage['encodeHeaders'] = this.batched(
    'fromConnectHeader',
    (out, { topic, headers }) => {
      out.topic(topic);
      out.headers(headers);
    },
    (frame) => frame.rawHeaders(),
  );

  readonly decodeHeaders: BatchStage['decodeHeaders'] = this.batched(
    'toConnectHeader',
    writeEnvelope,
    (frame) => frame.headers(),
  );

  releaseResults(): void {
    this.isNewBatch = true;
  }

  close(): Promise<void> {
    return this.instance.close();
  }

  private batched<Item, Result>(
    method: string,
    write: (out: FrameWriter, item: Item) => void,
    read: (frame: FrameReader, item: Item) => Result,
  ): BatchCall<Item, Result> {
    return async (items) => {
      const results: (Result | Error)[] = [];
      while (results.length < items.length) {
        const refusals: (Error | null)[] = [];
        const fill = (out: FrameWriter): void => {
          for (let at = results.length; at < items.length && !out.isFull; at++)
            refusals.push(out.attempt(write, items[at]!));
        };
        const frame = await this.instance
          .call(method, { isNewBatch: this.isNewBatch }, fill)
          .catch((cause: unknown) => {
            throw cause instanceof HostError ? cause : new HostError(messageOf(cause), { cause });
          });
        this.isNewBatch = false;
        for (const refusal of refusals)
          results.push(
            refusal ??
              (frame.bool()
                ? read(frame, items[results.length]!)
                : this.instance.error(frame.json())),
          );
      }
      return results;
    };
  }
}

function writeRecord(out: FrameWriter, record: ConnectRecord): void {
  out.bool('origin' in record);
  if ('origin' in record) out.sinkRecord(record as SinkRecord);
  else out.sourceRecord(record as SourceRecord);
}

function writeEnvelope(
  out: FrameWriter,
  { topic, headers }: Omit<Payload<never>, 'content'>,
): FrameWriter {
  out.topic(topic);
  out.rawHeaders(headers);
  return out;
}
