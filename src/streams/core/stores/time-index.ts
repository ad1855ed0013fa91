/** A table whose keys start with a time, used as a queue: entries leave from its front. */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import type { BufferedTable } from './buffered-table.ts';
import { type Entry, scan } from './engine.ts';

const EMPTY: ByteString = int64Bytes(Number.MAX_SAFE_INTEGER);

export class TimeIndex {
  private readonly table: BufferedTable;
  /** A lower bound of all keys in the table. Searches start here, so they skip the range of deleted keys. */
  private floor: ByteString = int64Bytes(0);

  constructor(table: BufferedTable) {
    this.table = table;
  }

  get(key: ByteString): ByteString | undefined {
    return this.table.get(key);
  }

  /** Stores a value. A null value deletes the key. */
  put(key: ByteString, value: ByteString | null): void {
    if (value !== null && key < this.floor) this.floor = key;
    this.table.put(key, value);
  }

  /** Returns the first entry if its time is at most `maxMs`. */
  first(maxMs: number): Entry | undefined {
    if (this.floor === EMPTY || int64At(this.floor, 0) > maxMs) return undefined;
    const [entry] = this.table.page(this.floor, null, 1, false);
    this.floor = entry?.[0] ?? EMPTY;
    return entry !== undefined && int64At(this.floor, 0) <= maxMs ? entry : undefined;
  }

  last(): Entry | undefined {
    return this.table.page(this.floor, null, 1, true)[0];
  }

  /** Iterates over the entries with `fromMs <= time <= toMs`. */
  between(fromMs: number, toMs: number): Iterable<Entry> {
    if (toMs < Math.max(0, fromMs)) return [];
    const from = fromMs <= int64At(this.floor, 0) ? this.floor : timeBound(fromMs);
    return scan(this.table, from, timeBound(toMs + 1));
  }
}

/**
 * Encodes a time as the bound of a key range. A negative time is clamped to 0, because its bytes would sort after all
 * keys.
 */
export function timeBound(timeMs: number): ByteString {
  return int64Bytes(Math.min(Math.max(0, timeMs), Number.MAX_SAFE_INTEGER));
}
