/** The public types of the records that tests produce and read. */
import type { WaitOptions } from '../wait.ts';

/** The value of a record. A string is written as UTF-8, an object or array as JSON, and null as a tombstone. */
export type RecordValue = string | Uint8Array | object | null;

/** Header values by name. An array stands for a header that occurs more than once. */
export type RecordHeaders = { readonly [name: string]: HeaderValue | readonly HeaderValue[] };
/** The value of a header. When a record is read, UTF-8 text becomes a string and binary data a `Buffer`. */
export type HeaderValue = string | Uint8Array | null;

/** A record to produce. */
export type NewRecord<Value = RecordValue, Key = string | Uint8Array | null> = {
  /** The value. A string is written as UTF-8, an object or array as JSON, and null as a tombstone. */
  readonly value: Value;
  /**
   * The key. It selects the partition as in the Java client (murmur2). Records without a key are distributed
   * round-robin.
   */
  readonly key?: Key;
  /** The headers. Default: none. */
  readonly headers?: RecordHeaders;
  /** The partition. Default: chosen by `key`. */
  readonly partition?: number;
  /** The timestamp, as ms since the epoch, a `Date`, or an ISO 8601 time with a zone. Default: the broker's current time. */
  readonly timestamp?: number | Date | string;
};

/** A record for a topic with a schema, where the key and the value can be any JSON that the schemas allow. */
export type SchemaRecord<Value = unknown> = NewRecord<Value, unknown>;

/** The options of `kafka.produce`. */
export type ProduceOptions = WaitOptions & {
  /**
   * Encodes keys and values with the latest schemas of the subjects `<topic>-key` and `<topic>-value` in the built-in
   * registry. Bytes and null are written as they are. Default: true if the topic was created with a schema.
   */
  readonly schema?: boolean;
};

/** A record returned by `kafka.records`. */
export type TestRecord<Value = unknown> = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** The timestamp in ms since the epoch. */
  readonly timestamp: number;
  /**
   * The key: a string if it is UTF-8 text, otherwise a `Buffer`. Null if the record has no key. A key that is decoded
   * with a schema has that schema's type.
   */
  readonly key: string | Uint8Array | null;
  /** The decoded value (see `ReadOptions.decode`). Null for a tombstone. */
  readonly value: Value;
  readonly headers: RecordHeaders;
};

/** The options of `kafka.records`. */
export type ReadOptions<Value = unknown> = WaitOptions & {
  /**
   * Waits until there are at least this many records, and returns the first `count`. Default: returns all without
   * waiting.
   */
  readonly count?: number;
  /** Reads only this partition. Default: all partitions, merged by timestamp. */
  readonly partition?: number;
  /**
   * Decodes keys and values with the built-in registry. The read fails at a record that a client wrote without a schema id,
   * unless `decode` is set. Default: true if the topic was created with a schema.
   */
  readonly schema?: boolean;
  /** Overrides the `view` of the topic's schemas. With `'natural'`, a nullable Avro field is read as a plain value. */
  readonly view?: 'natural' | 'branches';
  /**
   * Decodes each value that is not null, and may return a promise. Pass `String` to read all values as text.
   *
   * By default, JSON objects and arrays are parsed, other UTF-8 text becomes a string, and binary data a `Buffer`. An
   * integer outside the safe range becomes a `bigint`, unless it is above 2^64 and a double prints its digits, such as
   * `1e20`. A decimal with more digits than a double holds becomes a string.
   */
  decode?(bytes: Uint8Array): Value | PromiseLike<Value>;
};
