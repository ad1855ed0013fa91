/**
 * The queue of fetched records of one input partition. Records are decoded lazily, when they reach the head of the
 * queue.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import {
  type RecordPart,
  SCHEMA_ID_HEADERS,
  schemaHeader,
} from '../../../schema/core/schema-id.ts';
import type { InternalCodec } from '../codec.ts';
import {
  type Header,
  type InputRecord,
  type Message,
  NO_TIME,
  newMessage,
  type Origin,
} from '../message.ts';
import type { SourceTopic } from '../plan/graph.ts';

/** The result of one fetch. */
export type InputChunk = {
  readonly records: Iterator<InputRecord>;
  /** The offset after the chunk, which may lie beyond its last record because of markers and compaction. */
  readonly nextOffset: number;
  readonly sizeBytes: number;
};

export type DecodedInput = { readonly message: Message; readonly origin: Origin };

/** Handles a record that cannot be decoded. It throws to stop the task, or returns to skip the record. */
export type DecodeFailure = (origin: Origin, record: InputRecord, error: unknown) => void;

export class InputQueue {
  readonly source: SourceTopic;
  /** The offset to commit: every record before it has left the queue for processing. It is -1 until it is known. */
  position: number;
  /** The partition time: the highest timestamp of the records that have left the queue for processing. */
  timeMs: number = NO_TIME;
  /** The end of the partition according to the latest fetch. */
  endOffset: number = Infinity;
  /** The wall time at which the queue became empty with nothing left to fetch. Null while it has records or lag. */
  idleSinceMs: number | null = null;
  bufferedBytes = 0;
  private readonly task: { readonly partition: number; readonly wallMs: number };
  private readonly fail: DecodeFailure;
  private readonly chunks: RingQueue<InputChunk> = new RingQueue();
  private head: DecodedInput | null = null;

  constructor(
    source: SourceTopic,
    task: InputQueue['task'],
    position: number,
    fail: DecodeFailure,
  ) {
    this.source = source;
    this.task = task;
    this.position = position;
    this.fail = fail;
  }

  add(chunk: InputChunk): void {
    this.chunks.push(chunk);
    this.bufferedBytes += chunk.sizeBytes;
  }

  peek(): DecodedInput | null {
    while (this.head === null) {
      const chunk = this.chunks.peek();
      if (chunk === undefined) return null;
      const next = chunk.records.next();
      if (next.done) {
        this.chunks.shift();
        this.bufferedBytes -= chunk.sizeBytes;
        this.position = chunk.nextOffset;
      } else {
        this.head = this.decode(next.value);
        this.position = next.value.offset + (this.head === null ? 1 : 0);
      }
    }
    return this.head;
  }

  /** Takes the record that `peek` returned. */
  take(): DecodedInput {
    const head = this.head!;
    this.head = null;
    this.idleSinceMs = null;
    this.position = head.origin.offset + 1;
    if (head.message.timestamp > this.timeMs) this.timeMs = head.message.timestamp;
    return head;
  }

  private decode(record: InputRecord): DecodedInput | null {
    const { offset, key, value } = record;
    const origin = { topic: this.source.topic, partition: this.task.partition, offset, key, value };
    try {
      const message = decodeRecord(this.source, record);
      const { maxFutureMs = Infinity } = this.source;
      const aheadMs = message.timestamp - this.task.wallMs;
      if (aheadMs <= maxFutureMs) return { message, origin };
      throw new RangeError(
        `its time ${message.timestamp} is ${aheadMs} ms in the future, and "maxFuture" allows ${maxFutureMs} ms`,
      );
    } catch (error) {
      this.fail(origin, record, error);
      return null;
    }
  }
}

export function decodeRecord(source: SourceTopic, record: InputRecord): Message {
  const key = decodePart(source.keyCodec, record, 'key');
  const value = decodePart(source.valueCodec, record, 'value') ?? null;
  if (value === null && !source.acceptsNullValues) {
    throw new TypeError("the value is null, and the topic's value codec is not nullable()");
  }
  const { extractTimestamp } = source;
  const timestamp = extractTimestamp ? extractTimestamp(value, key, record) : record.timestamp;
  return newMessage(key, value, requireTimestamp(timestamp), headersToForward(source, record));
}

function decodePart(codec: InternalCodec, record: InputRecord, part: RecordPart): unknown {
  const bytes = record[part];
  if (bytes === null) return null;
  const header = codec.decodeWithHeader && schemaHeader(record.headers, part);
  return header ? codec.decodeWithHeader!(bytes, header) : codec.decode(bytes);
}

/** Drops the headers that named the schemas of the input. Readers of the output would decode it with those schemas. */
function headersToForward(
  { keyCodec, valueCodec }: SourceTopic,
  { headers }: InputRecord,
): readonly Header[] {
  if (headers.length === 0 || !(keyCodec.decodeWithHeader ?? valueCodec.decodeWithHeader))
    return headers;
  return headers.filter(
    ({ key }) =>
      !(keyCodec.decodeWithHeader && key === SCHEMA_ID_HEADERS.key) &&
      !(valueCodec.decodeWithHeader && key === SCHEMA_ID_HEADERS.value),
  );
}

export function requireTimestamp(timestamp: number): number {
  if (Number.isSafeInteger(timestamp) && timestamp >= 0) return timestamp;
  throw new RangeError(
    `invalid timestamp ${String(timestamp)}: expected a non-negative integer of epoch milliseconds`,
  );
}
