/**
 * A key-value table of the storage engine, overlaid with the uncommitted writes, which stay in memory until the next
 * commit.
 */
import { type ByteString, successor } from '../byte-string.ts';
import type { Entry, ReadableTable } from './engine.ts';
import { SortedMap } from './sorted-map.ts';

/** An estimate of the heap that a map entry with two strings takes beyond their contents. */
export const ENTRY_OVERHEAD_BYTES = 96;

export class BufferedTable implements ReadableTable {
  private readonly committed: ReadableTable;
  /** The uncommitted writes. A null value marks a deleted key. */
  private readonly pending: SortedMap<ByteString | null> = new SortedMap();
  private readonly usage: { bytes: number };

  /** @param usage Counts the memory of uncommitted writes. All tables of a task share it. */
  constructor(committed: ReadableTable, usage: { bytes: number }) {
    this.committed = committed;
    this.usage = usage;
  }

  get(key: ByteString): ByteString | undefined {
    const value = this.pending.get(key);
    return value === undefined ? this.committed.get(key) : (value ?? undefined);
  }

  /** Buffers a write until the next commit. A null value deletes the key. */
  put(key: ByteString, value: ByteString | null): void {
    const before = this.pending.get(key);
    this.usage.bytes +=
      (value?.length ?? 0) +
      (before === undefined ? key.length + ENTRY_OVERHEAD_BYTES : -(before?.length ?? 0));
    this.pending.set(key, value);
  }

  takeWrites(): Iterable<Entry<ByteString | null>> {
    return this.pending.takeAll();
  }

  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry[] {
    if (this.pending.size === 0) return this.committed.page(from, to, limit, isReverse);
    const result: Entry[] = [];
    // Merge committed and pending entries. If deleted keys leave the result short, continue with larger pages.
    for (let size = limit; ; size *= 2) {
      const older = this.committed.page(from, to, size, isReverse);
      const newer = this.pending.page(from, to, size, isReverse);
      let lastKey = from;
      for (let i = 0, j = 0; i < size && j < size; ) {
        const a = older[i];
        const b = newer[j];
        if (a === undefined && b === undefined) return result;
        const isOlderNext =
          b === undefined || (a !== undefined && (isReverse ? a[0] > b[0] : a[0] < b[0]));
        const entry = isOlderNext ? a! : b!;
        lastKey = entry[0];
        if (!isOlderNext) j++;
        if (a?.[0] === lastKey) i++;
        if (entry[1] !== null && result.push(entry as Entry) === limit) return result;
      }
      if (isReverse) to = lastKey;
      else from = successor(lastKey);
    }
  }
}
