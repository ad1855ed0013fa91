/** A table whose keys start with a time, used as a queue: entries leave from its front. */
import { type ByteString, int64At, int64Bytes } from '../byte-string.ts';
import type { BufferedTable } from './buffered-table.ts';
import { type Entry, scan } from './engine.ts';

export class TimeIndex {
  private readonly table: BufferedTable;

  constructor(table: BufferedTable) {
    this.table = table;
  }

  get(key: ByteString): ByteString | undefined {
    return this.table.get(key);
  }

  /** Stores a value. A null value deletes the key. */
  put(key: ByteString, value: ByteString | null): void {
    this.table.put(key, value);
  }

  /** Returns the first entry if its time is at most `maxMs`. */
  first(maxMs: number): Entry | undefined {
    const { floor } = this.table;
    if (floor === null || (floor !== '' && int64At(floor, 0) > maxMs)) return undefined;
    const [entry] = this.table.page('', null, 1, false);
    return entry !== undefined && int64At(entry[0], 0) <= maxMs ? entry : undefined;
  }

  last(): Entry | undefined {
    return this.table.page('', null, 1, true)[0];
  }

  /** Iterates over the entries with `fromMs <= time <= toMs`. */
  between(fromMs: number, toMs: number): Iterable<Entry> {
    if (toMs < Math.max(0, fromMs)) return [];
    return scan(this.table, fromMs <= 0 ? '' : timeBound(fromMs), timeBound(toMs + 1));
  }
}

/**
 * Encodes a time as the bound of a key range. A negative time is clamped to 0, because its bytes would sort after all
 * keys.
 */
export function timeBound(timeMs: number): ByteString {
  return int64Bytes(Math.min(Math.max(0, timeMs), Number.MAX_SAFE_INTEGER));
}
