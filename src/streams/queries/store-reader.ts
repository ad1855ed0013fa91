/** Translates the typed reads of a store to queries on bytes, and their rows back. */

import type { StoreEntry, StoreReader } from '../api/stores.ts';
import { prefixEnd } from '../core/byte-string.ts';
import { decodeBytes, encodeBytes, type Windowed } from '../core/codec.ts';
import { StreamsError } from '../core/errors.ts';
import type { Row, Store, StoreQuery } from '../core/stores/store.ts';
import type { StorePlan } from '../core/stores/store-plan.ts';
import { Options } from '../dsl/check-options.ts';

/** A query, and how its rows become the result. */
export type StoreRead<Result> = {
  readonly query: StoreQuery;
  readonly limit: number;
  readonly result: (rows: readonly Row[]) => Result;
};

type Entries = StoreEntry<unknown, unknown>[];

export function hasWindows({ kind }: StorePlan): boolean {
  return kind === 'window' || kind === 'session';
}

export function toEntry(
  plan: StorePlan,
  { key: keyBytes, value, timestamp, start, end }: Row,
): Entries[number] {
  const key = decodeBytes(plan.keyCodec, keyBytes);
  return {
    key: hasWindows(plan) ? { key, start, end } : key,
    value: decodeBytes(plan.valueCodec, value),
    timestamp,
  };
}

function toEntries(plan: StorePlan, rows: readonly Row[]): Entries {
  return rows.map((row) => toEntry(plan, row));
}

/**
 * Returns the bytes with which all keys begin that begin with `prefix`. They can differ from the encoded prefix: JSON,
 * for example, ends a string with a quote.
 */
function encodePrefix(plan: StorePlan, prefix: unknown): string {
  const extend = (tail: string): string =>
    encodeKey(
      plan,
      Buffer.isBuffer(prefix) ? Buffer.concat([prefix, Buffer.from(tail)]) : `${prefix}${tail}`,
    );
  if (typeof prefix !== 'string' && !Buffer.isBuffer(prefix)) {
    throw new StreamsError(
      'the option "prefix" must be a string or a Buffer, and needs keys that are strings or bytes',
    );
  }
  const [a, b] = [extend('a'), extend('b')];
  const shared = a.slice(
    0,
    [...a].findIndex((byte, at) => byte !== b[at]),
  );
  if (extend('ab').startsWith(`${shared}a`)) return shared;
  throw new StreamsError(
    `the option "prefix" needs keys that are strings or bytes without a length in front, unlike those of store "${plan.name}"`,
  );
}

export function encodeKey(plan: StorePlan, key: unknown): string {
  if (key === null || key === undefined)
    throw new TypeError(`a key of store "${plan.name}" cannot be null`);
  return encodeBytes(plan.keyCodec, key);
}

export function requireWindow(plan: StorePlan, key: unknown): Windowed<unknown> {
  const start = (key as Windowed<unknown> | null)?.start;
  if (Number.isSafeInteger(start) && start! >= 0) return key as Windowed<unknown>;
  throw new TypeError(
    `a key of store "${plan.name}" is { key, start, end }; windows() finds those of a key`,
  );
}

export function readValue(plan: StorePlan, key: unknown, settings: unknown): StoreRead<unknown> {
  const known = plan.kind === 'versioned' ? ['asOf'] : [];
  const asOfMs = new Options(`get() of store "${plan.name}"`, settings, known).integer('asOf', 0);
  const decode = (row: Row | undefined): unknown => row && decodeBytes(plan.valueCodec, row.value);
  if (!hasWindows(plan)) {
    return {
      query: { key: encodeKey(plan, key), asOfMs },
      limit: 1,
      result: ([row]) => decode(row),
    };
  }
  const { key: inner, start, end } = requireWindow(plan, key);
  return {
    query: { key: encodeKey(plan, inner), fromMs: start, toMs: start },
    limit: 1,
    result: (rows) =>
      decode(rows.find((it) => plan.kind === 'window' || (it.start === start && it.end === end))),
  };
}

export function readEntries(plan: StorePlan, range: unknown): StoreRead<Entries> {
  const options = new Options('entries()', range, ['from', 'to', 'prefix', 'reverse', 'limit']);
  const bound = (name: string): string | undefined =>
    options.read(name, (_, key) => encodeKey(plan, key));
  const prefix = options.read('prefix', (_, it) => encodePrefix(plan, it));
  return {
    query: {
      fromKey: [bound('from') ?? '', prefix ?? ''].sort()[1],
      toKey: bound('to'),
      beforeKey: (prefix && prefixEnd(prefix)) || undefined,
      // An instance that does not know `beforeKey` would ignore it, but rejects a query with a boolean.
      isReverse: options.flag('reverse') || (prefix === undefined ? undefined : false),
    },
    limit: options.integer('limit', 1) ?? Infinity,
    result: (rows) => toEntries(plan, rows),
  };
}

export const READ_COUNT: StoreRead<number> = {
  query: { isCount: true },
  limit: Infinity,
  result: (rows) => rows.reduce((sum, it) => sum + it.timestamp, 0),
};

export function readWindows(plan: StorePlan, key: unknown, range: unknown): StoreRead<Entries> {
  if (!hasWindows(plan)) throw new StreamsError(`store "${plan.name}" has no windows`);
  const options = new Options('windows()', range, ['from', 'to', 'reverse']);
  const time = (name: string): number | undefined => options.integer(name, Number.MIN_SAFE_INTEGER);
  return {
    query: {
      key: encodeKey(plan, key),
      fromMs: time('from'),
      toMs: time('to'),
      isReverse: options.flag('reverse') || undefined,
    },
    limit: Infinity,
    result: (rows) => toEntries(plan, rows),
  };
}

/** Runs a query against each store, and returns the first `limit` rows of the merged result. */
export function queryStores(stores: readonly Store[], query: StoreQuery, limit: number): Row[] {
  const lists = stores.map((store) => {
    if (query.isCount) return [{ key: '', value: '', timestamp: store.count(), start: 0, end: 0 }];
    const rows: Row[] = [];
    for (const row of store.rows(query)) if (rows.push(row) >= limit) break;
    return rows;
  });
  return mergeRows(lists, query, limit);
}

export function mergeRows(
  lists: readonly Row[][],
  { isReverse }: StoreQuery,
  limit: number,
): Row[] {
  if (lists.length === 1) return lists[0]!;
  const byKey = (a: Row, b: Row): number =>
    a.key === b.key ? a.start - b.start : a.key < b.key ? -1 : 1;
  const rows = lists.flat().sort(byKey);
  return (isReverse ? rows.reverse() : rows).slice(0, limit);
}

/**
 * Returns a synchronous reader of a store's local partitions.
 *
 * @param stores Returns the partitions of the store. They are replaced when a task is restored.
 */
export function localReader(
  plan: StorePlan,
  stores: () => readonly Store[],
): StoreReader<unknown, unknown> {
  const run = <Result>({ query, limit, result }: StoreRead<Result>): Result =>
    result(queryStores(stores(), query, limit));
  return {
    get: (key, options) => run(readValue(plan, key, options)),
    entries: (range) => run(readEntries(plan, range)),
    windows: (key, range) => run(readWindows(plan, key, range)),
    count: () => run(READ_COUNT),
  };
}
