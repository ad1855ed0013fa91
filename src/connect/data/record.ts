/** The records that connectors, transforms and converters exchange, and the positions that identify them. */
import type { Data } from './data.ts';

export type Header = readonly [name: string, data: Data];

export type ConnectRecord = {
  readonly topic: string;
  /** In a source record, null lets the producer choose the partition. */
  readonly partition: number | null;
  /** Milliseconds since 1970. */
  readonly timestamp: number | null;
  readonly key: Data;
  readonly value: Data;
  readonly headers: readonly Header[];
};

/** An object of primitive values: a source partition, a source offset, or a task's config. */
export type Flat = Readonly<Record<string, string | number | bigint | boolean | null>>;

/** A source offset within a source partition. A null offset removes the stored one. */
export type Position = { readonly partition: Flat; readonly offset: Flat | null };

export type SourceRecord = ConnectRecord & { readonly position: Position };

export type TopicPartition = { readonly topic: string; readonly partition: number };
export type TopicPartitionOffset = TopicPartition & { readonly offset: number };

export type SinkRecord = ConnectRecord & {
  /** The topic, partition and offset from which the record was consumed, before any transform. */
  readonly origin: TopicPartitionOffset;
  /** Set if the broker, and not the producer, chose the consumed record's timestamp. */
  readonly isLogAppendTime?: true;
};
