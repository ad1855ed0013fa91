/** The converters and transforms of a task. */
import { toBuffer } from '../../../base/to-buffer.ts';
import type { FetchedRecord } from '../../../client/consumer/fetched-batch.ts';
import type { ProducerRecord } from '../../../client/producer/producer-types.ts';
import { TimestampType } from '../../../protocol/records/record-batch.ts';
import type { RecordHeader } from '../../../protocol/records/record-cursor.ts';
import type { Data } from '../../data/data.ts';
import { DataError } from '../../data/errors.ts';
import type { Converter, ConverterRole, Predicate, Transform } from '../../data/plugin.ts';
import type { ConnectRecord, Header, SinkRecord, TopicPartitionOffset } from '../../data/record.ts';

/** Where an error occurred. `name` is a value of Java's `Stage`. */
export type Stage = { readonly name: string; readonly className: string };

export type OutgoingRecord = ProducerRecord & { readonly topic: string };

export type MaybePromise<Result> = Result | Promise<Result>;

export type ConverterStage<Hosted> = Stage & { readonly converter: Converter | Hosted };
export type TransformStage<Hosted> = Stage & {
  readonly transform: Transform | Hosted;
  readonly predicate: Predicate | Hosted | null;
  readonly isNegated: boolean;
};
/** `Hosted` is the type of a Java plug-in's instance, if there can be any. */
export type Stages<Hosted = never> = {
  readonly converters: { readonly [role in ConverterRole]: ConverterStage<Hosted> };
  readonly transforms: readonly TransformStage<Hosted>[];
};

/** A task prepares a batch, and then asks for each record with its index in the batch. Asking again retries a failure. */
export type Pipeline = {
  /** After an error, the stage that threw it. */
  readonly stage: Stage;
  prepareEncoding?(records: readonly ConnectRecord[]): Promise<void>;
  prepareDecoding?(
    records: readonly FetchedRecord[],
    originOf: (record: FetchedRecord) => TopicPartitionOffset,
  ): Promise<void>;
  /** Transforms and serializes a source's record. Returns null if a transform drops it. */
  encode(
    original: ConnectRecord,
    nowMs: number,
    index: number,
  ): MaybePromise<OutgoingRecord | null>;
  /** Deserializes and transforms a sink's record. Returns null if a transform drops it. */
  decode(
    fetched: FetchedRecord,
    origin: TopicPartitionOffset,
    index: number,
  ): MaybePromise<SinkRecord | null>;
};

const NO_HEADERS: readonly never[] = [];
const LOG_APPEND_TIME = { isLogAppendTime: true } as const;

/**
 * The pipeline without Java plug-ins. A record passes through it synchronously, and a promise is allocated only when a
 * converter has to wait, for example for a schema that is not cached yet.
 */
export class RecordPipeline implements Pipeline {
  stage: Stage;
  private readonly converters: Stages['converters'];
  private readonly transforms: Stages['transforms'];

  constructor({ converters, transforms }: Stages) {
    this.stage = converters.key;
    this.converters = converters;
    this.transforms = transforms;
  }

  encode(original: ConnectRecord, nowMs: number): MaybePromise<OutgoingRecord | null> {
    const record = this.transform(original);
    if (record === null) return null;
    const key = this.enter('key').encode(record.topic, record.key);
    if (key instanceof Promise) return key.then((bytes) => this.encodeValue(record, nowMs, bytes));
    return this.encodeValue(record, nowMs, key);
  }

  decode(fetched: FetchedRecord, origin: TopicPartitionOffset): MaybePromise<SinkRecord | null> {
    const key = this.enter('key').decode(fetched.topic, fetched.key, fetched.headers);
    if (key instanceof Promise) return key.then((data) => this.decodeValue(fetched, origin, data));
    return this.decodeValue(fetched, origin, key);
  }

  private encodeValue(
    record: ConnectRecord,
    nowMs: number,
    key: Uint8Array | null,
  ): MaybePromise<OutgoingRecord> {
    const value = this.enter('value').encode(record.topic, record.value);
    if (value instanceof Promise || record.headers.length > 0)
      return this.encodeRest(record, nowMs, key, value);
    return outgoingRecord(record, nowMs, key, value, NO_HEADERS);
  }

  private encodeRest(
    record: ConnectRecord,
    nowMs: number,
    key: Uint8Array | null,
    value: MaybePromise<Uint8Array | null>,
  ): MaybePromise<OutgoingRecord> {
    if (value instanceof Promise)
      return value.then((bytes) => this.encodeRest(record, nowMs, key, bytes));
    return encodeHeaders(this.enter('header'), record, (headers) =>
      outgoingRecord(record, nowMs, key, value, headers),
    );
  }

  private decodeValue(
    fetched: FetchedRecord,
    origin: TopicPartitionOffset,
    key: Data,
  ): MaybePromise<SinkRecord | null> {
    const value = this.enter('value').decode(fetched.topic, fetched.value, fetched.headers);
    if (value instanceof Promise || fetched.headers.length > 0)
      return this.decodeRest(fetched, origin, key, value);
    return this.transform(sinkRecord(fetched, origin, key, value, NO_HEADERS));
  }

  private decodeRest(
    fetched: FetchedRecord,
    origin: TopicPartitionOffset,
    key: Data,
    value: MaybePromise<Data>,
  ): MaybePromise<SinkRecord | null> {
    if (value instanceof Promise)
      return value.then((data) => this.decodeRest(fetched, origin, key, data));
    return decodeHeaders(this.enter('header'), fetched, (headers) =>
      this.transform(sinkRecord(fetched, origin, key, value, headers)),
    );
  }

  private transform<R extends ConnectRecord>(original: R): R | null {
    let record: R | null = original;
    for (const stage of this.transforms) {
      this.stage = stage;
      if (stage.predicate === null || Boolean(stage.predicate(record)) !== stage.isNegated)
        record = stage.transform<R>(record);
      if (record === null) break;
    }
    return record;
  }

  private enter(role: ConverterRole): Converter {
    const stage = this.converters[role];
    this.stage = stage;
    return stage.converter;
  }
}

export function encodeHeaders<Result>(
  converter: Converter,
  { topic, headers }: ConnectRecord,
  next: (headers: readonly RecordHeader[]) => Result,
): MaybePromise<Result> {
  const encoded = headers.map(([, data]) => converter.encode(topic, data));
  return whenAll(encoded, (values) =>
    next(headers.map(([key], at) => ({ key, value: asBuffer(values[at] ?? null) }))),
  );
}

export function decodeHeaders<Result>(
  converter: Converter,
  { topic, headers }: Pick<FetchedRecord, 'topic' | 'headers'>,
  next: (headers: readonly Header[]) => Result,
): MaybePromise<Result> {
  const decoded = headers.map(({ value }) => converter.decode(topic, value));
  return whenAll(decoded, (values) =>
    next(headers.map(({ key }, at): Header => [key, values[at]!])),
  );
}

function whenAll<Item, Result>(
  items: readonly MaybePromise<Item>[],
  next: (items: readonly Item[]) => Result,
): MaybePromise<Result> {
  if (!items.some((item) => item instanceof Promise)) return next(items as readonly Item[]);
  return (Promise.all(items) as Promise<Item[]>).then(next);
}

export function outgoingRecord(
  { topic, partition, timestamp }: ConnectRecord,
  nowMs: number,
  key: Uint8Array | null,
  value: Uint8Array | null,
  headers: readonly RecordHeader[],
): OutgoingRecord {
  if (topic === null) throw new DataError('The record has no topic');
  const timestampMs = timestamp == null || timestamp === -1 ? nowMs : timestamp;
  if (!Number.isSafeInteger(timestampMs) || timestampMs < 0)
    throw new DataError(`Invalid record timestamp ${timestamp}`);
  return {
    topic,
    partition: partition ?? null,
    timestampMs,
    key: asBuffer(key),
    value: asBuffer(value),
    headers,
  };
}

export function sinkRecord(
  { topic, partition, timestamp, timestampType }: FetchedRecord,
  origin: TopicPartitionOffset,
  key: Data,
  value: Data,
  headers: readonly Header[],
): SinkRecord {
  const record = {
    topic,
    partition,
    timestamp: timestamp < 0 ? null : timestamp,
    key,
    value,
    headers,
    origin,
  };
  return timestampType === TimestampType.LOG_APPEND_TIME
    ? Object.assign(record, LOG_APPEND_TIME)
    : record;
}

function asBuffer(bytes: Uint8Array | null): Buffer | null {
  return bytes === null ? null : toBuffer(bytes);
}
