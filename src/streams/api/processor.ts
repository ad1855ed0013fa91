/** The Processor API: steps with their own state and timers. */

import type { Codec, Windowed } from '../core/codec.ts';
import { TopologyError } from '../core/errors.ts';
import type { Header } from '../core/message.ts';
import { keyValuePlan, type StoreIdentity, windowPlan } from '../core/stores/store-plan.ts';
import { Options, requireName } from '../dsl/check-options.ts';
import { QueryableStore } from '../dsl/queryable-store.ts';
import { STORE_OPTIONS, storeSettings } from '../dsl/step-options.ts';
import { DEFAULT_KEY_CODEC, DEFAULT_VALUE_CODEC } from './json.ts';
import type { Duration, StepOptions, StoreOptions } from './options.ts';
import type { Queryable, StoreReader } from './stores.ts';

/** A record that a processor receives or forwards. */
export type ProcessorRecord<K, V> = {
  readonly key: K;
  readonly value: V;
  readonly timestamp: number;
  readonly headers: readonly Header[];
};

/** The definition of a store that processors can write, from `keyValueStore()` or `windowStore()`. */
export interface StoreDefinition<K, V> extends Queryable<K, V> {
  readonly name: string;
  readonly isWritable: true;
}

/** The partition of a store that belongs to a processor's task. Every write goes to the changelog. */
export interface WritableStore<K, V> extends StoreReader<K, V> {
  /** Stores a value with the timestamp of the current record. A window is identified by its `start`. */
  put(key: K, value: V): void;
  delete(key: K): void;
}

/** What a processor can do. Each task has its own context. */
export interface ProcessorContext<K, V> {
  /** The task id, `<sub-topology>_<partition>`, for example `0_2`. */
  readonly taskId: string;
  /** The highest timestamp that the task has seen, or -1. */
  readonly streamTime: number;
  /** The wall clock. In `app.test()`, only `advance()` moves it. */
  readonly wallTime: number;
  /** The position of the current input record. It is null in a punctuation. */
  readonly source: {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
  } | null;
  /**
   * Returns a store that the step lists in `stores`, or a global table. Tables are read-only.
   *
   * @throws {TopologyError} If the step does not list the store.
   */
  store<Key, Value>(store: StoreDefinition<Key, Value>): WritableStore<Key, Value>;
  store<Key, Value>(table: Queryable<Key, Value>): StoreReader<Key, Value>;
  /**
   * Sends a record to the next steps. `timestamp` and `headers` default to those of the current record.
   *
   * @throws {StreamsError} If it is called outside the record handler or a punctuation.
   */
  forward(
    record: Pick<ProcessorRecord<K, V>, 'key' | 'value'> & Partial<ProcessorRecord<K, V>>,
  ): void;
  /**
   * Calls `punctuate` periodically, by stream time or by the wall clock. Stream time advances only with
   * records. Returns a function that cancels the schedule.
   */
  schedule(
    interval: Duration,
    clock: 'stream' | 'wall',
    punctuate: (time: number) => void,
  ): () => void;
  /** Requests a commit as soon as possible. */
  commit(): void;
}

/**
 * Initializes a processor for one task, and returns its record handler, or `{ process, close }`. All are synchronous.
 *
 * @example
 * const dropRepeats: Processor<string, string, string, string> = (context) => {
 *   const last = context.store(lastSeen);
 *   return (record) => {
 *     if (last.get(record.key) !== record.value) context.forward(record);
 *     last.put(record.key, record.value);
 *   };
 * };
 */
export type Processor<KIn, VIn, KOut, VOut> = (context: ProcessorContext<KOut, VOut>) =>
  | ((record: ProcessorRecord<KIn, VIn>) => void)
  | {
      process(record: ProcessorRecord<KIn, VIn>): void;
      /** Releases resources when the task moves, rolls back or shuts down. It cannot write to stores or forward. */
      close?(): void;
    };

/** The options of `process()` and `processValues()`. */
export type ProcessOptions = StepOptions & {
  /** The stores and tables that the processor uses. Default: none. */
  readonly stores?: readonly Queryable<unknown, unknown>[];
};

/** The options of `keyValueStore()`. */
export type StoreCodecs<K, V> = StoreOptions & {
  /** The key codec. Default: JSON. */
  readonly key?: Codec<K>;
  /** The value codec. Default: JSON. */
  readonly value?: Codec<V>;
};

function identityOf(options: Options, name: string): StoreIdentity {
  return {
    name: requireName(options.subject, name),
    keyCodec: options.codec('key') ?? DEFAULT_KEY_CODEC,
    valueCodec: options.codec('value') ?? DEFAULT_VALUE_CODEC,
    settings: storeSettings(options),
  };
}

/**
 * Defines a key-value store for `process()`. Its changelog is `APP-NAME-changelog`.
 *
 * @throws {TopologyError} If the name or a codec is invalid.
 * @example
 * const lastSeen = keyValueStore('last-seen', { key: text, value: text });
 */
export function keyValueStore<K, V>(
  name: string,
  codecs?: StoreCodecs<K, V>,
): StoreDefinition<K, V> {
  const options = new Options('keyValueStore()', codecs, [...STORE_OPTIONS, 'key', 'value']);
  return QueryableStore.writable(keyValuePlan(identityOf(options, name)));
}

/**
 * Defines a window store for `process()`. A window is deleted when a window that starts `retention`
 * later is written. The default retention is the size.
 *
 * @throws {TopologyError} If the retention is shorter than the size.
 * @example
 * const seen = windowStore('seen', { key: text, value: int64, size: '1m', retention: '1h' });
 */
export function windowStore<K, V>(
  name: string,
  settings: StoreCodecs<K, V> & { readonly size: Duration; readonly retention?: Duration },
): StoreDefinition<Windowed<K>, V> {
  const options = new Options('windowStore()', settings, [
    ...STORE_OPTIONS,
    'key',
    'value',
    'size',
    'retention',
  ]);
  const sizeMs = options.required('size', options.duration('size', 1));
  const retentionMs = options.duration('retention') ?? sizeMs;
  if (retentionMs < sizeMs) {
    throw new TopologyError(`the retention of store "${name}" is shorter than its windows`);
  }
  return QueryableStore.writable(
    windowPlan(identityOf(options, name), (start) => start + sizeMs, retentionMs),
  );
}
