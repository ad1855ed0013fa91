/** The ways to read a store, in tests, processors and interactive queries. */
import type { Windowed } from '../core/codec.ts';

/** A row of a store. For a session, `timestamp` is its end. */
export type StoreEntry<K, V> = { readonly key: K; readonly value: V; readonly timestamp: number };

/** The key without its window. */
export type PlainKey<K> = K extends Windowed<infer Inner> ? Inner : K;

/** A range of keys in the order of their bytes. Both bounds are inclusive. */
export type KeyRange<K> = {
  readonly from?: PlainKey<K>;
  readonly to?: PlainKey<K>;
  /** Selects the keys that begin with this string or these bytes. */
  readonly prefix?: PlainKey<K> extends string ? string : PlainKey<K> & Buffer;
  /** Returns the rows in descending order. Default: false. */
  readonly reverse?: boolean;
  /** The highest number of rows to return. */
  readonly limit?: number;
};

/** A range of epoch milliseconds. Both bounds are inclusive. */
export type TimeRange = {
  readonly from?: number;
  readonly to?: number;
  readonly reverse?: boolean;
};

/** Anything that has a store: a named table, a global table, or a store of the Processor API. */
export interface Queryable<K, V> {
  /** Exists only so that TypeScript can infer the key and value types. It is never set. */
  readonly rowType?: { readonly key: K; readonly value: V };
}

/**
 * Reads a store.
 *
 * @example
 * test.store(words).get('kafka');
 * test.store(clicksPerMinute).windows('alice', { from: Date.now() - 3_600_000 });
 */
export interface StoreReader<K, V> {
  /** Returns the value of a key, or of one window. Only a versioned table accepts `asOf`. */
  get(key: K, options?: { readonly asOf?: number }): V | undefined;
  /**
   * Returns the rows in the order of their keys' bytes, and then by window. Default: all rows. In a processor, a
   * `for...of` loop reads a large result lazily, and does not see its own writes. Any other use loads all rows.
   */
  entries(range?: KeyRange<K>): StoreEntry<K, V>[];
  /**
   * Returns the windows of a key that start in the range, or its sessions that overlap the range.
   *
   * @throws {StreamsError} If the store has no windows.
   */
  windows(key: PlainKey<K>, range?: TimeRange): StoreEntry<K, V>[];
  /** Returns the number of rows. The first call on a partition reads all its keys. */
  count(): number;
}
