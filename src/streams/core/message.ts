/** The types of the records that a task reads, passes between its operators, and produces. */
import { guardDecimals, mapDecimals, unlessGuarded } from './long-decimals.ts';

/**
 * A record header.
 *
 * @example
 * context.forward({ ...record, headers: [{ key: 'trace-id', value: Buffer.from(id) }] });
 */
export type Header = { readonly key: string; readonly value: Buffer | null };

export const NO_HEADERS: readonly Header[] = Object.freeze([]);

/** The stream time of a task or an operator that has not seen a record yet. */
export const NO_TIME = -1;

/** A decoded record between two operators. Between table operators it is an update of one row. */
export type Message = {
  readonly key: unknown;
  readonly value: unknown;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  /** The row's previous value, if an operator downstream needs it. */
  readonly oldValue: unknown;
  /** False if a versioned table already has a newer version of the row. */
  readonly isLatest: boolean;
};

export type Receiver = (message: Message) => void;

/**
 * Creates a `Message`, and converts an `undefined` key or value to null. All messages are created here, so that they
 * share one V8 hidden class.
 */
export function newMessage(
  key: unknown,
  value: unknown,
  timestamp: number,
  headers: readonly Header[],
  oldValue: unknown = null,
  isLatest = true,
): Message {
  return { key: key ?? null, value: value ?? null, timestamp, headers, oldValue, isLatest };
}

export function withValue(message: Message, value: unknown): Message {
  return newMessage(message.key, value, message.timestamp, message.headers);
}

/** A record as it was fetched. */
export type InputRecord = {
  readonly offset: number;
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly Header[];
};

/**
 * The input record from which the record being processed derives. Errors report its position, and a dead letter record
 * carries its key and value.
 */
export type Origin = {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
};

/**
 * The value of `OutputRecord.partition` which means that the partition is chosen from the key when the record is
 * produced.
 */
export const BY_KEY = -1;

/** A record that a task has emitted. The runtime or the test driver produces it. */
export type OutputRecord = {
  readonly topic: string;
  readonly partition: number;
  /** The size of the window suffix of a windowed key. The partitioner ignores these trailing bytes. */
  readonly windowBytes: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly timestamp: number;
  readonly headers: readonly Header[];
};

/** Where the output and changelog records of a task go. The runtime implements it. */
export type OutputPort = {
  /**
   * Throws a `RefusedRecordError` if the broker would refuse the record. Steps call it before they change any state.
   * A string holds bytes, as in stores. With `key` and `value` undefined, it checks only the timestamp.
   */
  check(
    topic: string,
    timestamp: number,
    key?: Buffer | string | null,
    value?: Buffer | string | null,
    headers?: readonly Header[],
  ): void;
  /** Empties the outbox if it can, so that one callback with millions of results does not fill the heap. */
  drain(): void;
};

/** Copies headers, whose values are views that would keep a whole fetch response in memory. */
export function copyHeaders(headers: readonly Header[]): readonly Header[] {
  if (headers.length === 0) return headers;
  return headers.map(({ key, value }) => ({ key, value: value && Buffer.from(value) }));
}

/**
 * Copies arrays, plain objects, maps, sets and dates deeply, so that a callback that modifies its
 * argument does not affect another use of the same value. Instances of other classes are shared.
 */
export function copyValue(value: unknown): unknown {
  return unlessGuarded(value, copyPlain, copyGuarded);
}

function copyGuarded(value: unknown): unknown {
  return guardDecimals(mapDecimals(value, (decimal) => decimal, copyPlain));
}

function copyPlain(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(copyPlain);
  const prototype = Object.getPrototypeOf(value);
  // Detect a plain object by the length of its prototype chain, which also works across realms, as in Jest.
  if (prototype !== null && Object.getPrototypeOf(prototype) === null) {
    const copy: Record<string, unknown> = { ...value };
    for (const name in copy) {
      if (typeof copy[name] === 'object') copy[name] = copyPlain(copy[name]);
    }
    return copy;
  }
  if (value instanceof Map) return new Map([...value].map(([key, it]) => [key, copyPlain(it)]));
  if (value instanceof Set) return new Set(value);
  return value instanceof Date ? new Date(value.getTime()) : value;
}
