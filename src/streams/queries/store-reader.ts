/** Translates the typed reads of a store to queries on bytes, and their rows back. */

import type { StoreEntry, StoreReader } from '../api/stores.ts';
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

function toEntries(plan: StorePlan, rows: readonly Row[]): Entries {
  return rows.map(({ key: keyBytes, value, timestamp, start, end }) => {
    const key = decodeBytes(plan.keyCodec, keyBytes);
    return {
      key: hasWindows(plan) ? { key, start, end } : key,
      value: decodeBytes(plan.valueCodec, value),
      timestamp,
    };
  });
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

export function readEntries(
  plan: StorePlan,
  range: unknown,
  limitMax: number = Infinity,
): StoreRead<Entries> {
  const options = new Options('entries()', range, ['from', 'to', 'limit']);
  const bound = (name: string): string | undefined =>
    options.read(name, (_, key) => encodeKey(plan, key));
  return {
    query: { fromKey: bound('from'), toKey: bound('to') },
    limit: options.integer('limit', 1) ?? limitMax,
    result: (rows) => toEntries(plan, rows),
  };
}

export function readWindows(plan: StorePlan, key: unknown, range: unknown): StoreRead<Entries> {
  if (!hasWindows(plan)) throw new StreamsError(`store "${plan.name}" has no windows`);
  const options = new Options('windows()', range, ['from', 'to']);
  const time = (name: string): number | undefined => options.integer(name, Number.MIN_SAFE_INTEGER);
  return {
    query: { key: encodeKey(plan, key), fromMs: time('from'), toMs: time('to') },
    limit: Infinity,
    result: (rows) => toEntries(plan, rows),
  };
}

/** Runs a query against each store, and returns the first `limit` rows of the merged result. */
export function queryStores(stores: readonly Store[], query: StoreQuery, limit: number): Row[] {
  const lists = stores.map((store) => {
    const rows: Row[] = [];
    for (const row of store.rows(query)) if (rows.push(row) >= limit) break;
    return rows;
  });
  return mergeRows(lists, limit);
}

export function mergeRows(lists: readonly Row[][], limit: number): Row[] {
  if (lists.length === 1) return lists[0]!;
  const byKey = (a: Row, b: Row): number =>
    a.key === b.key ? a.start - b.start : a.key < b.key ? -1 : 1;
  return lists.flat().sort(byKey).slice(0, limit);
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
  };
}
