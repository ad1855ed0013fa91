/**
 * A key-value table of the storage engine, overlaid with the uncommitted writes, which stay in memory until the next
 * commit.
 */
import { type ByteString, successor } from '../byte-string.ts';
import { type Entry, type ReadableTable, scan } from './engine.ts';
import { SortedMap } from './sorted-map.ts';

/** An estimate of the heap that a map entry with two strings takes beyond their contents. */
export const ENTRY_OVERHEAD_BYTES = 96;

/** Receives the change in the memory of uncommitted writes, after each write. */
export type UsageCounter = { addUsage(bytes: number): void };

const UNCOUNTED: UsageCounter = { addUsage: () => {} };

export class BufferedTable implements ReadableTable {
  /**
   * A lower bound of all keys, or null if the table is known to be empty. Range reads start here, so that a table that
   * is used as a queue does not step over the same tombstones again and again.
   */
  floor: ByteString | null = '';
  private committed: ReadableTable;
  /** The uncommitted writes. A null value marks a deleted key. */
  private pending: SortedMap<ByteString | null> = new SortedMap();
  /** The snapshots that read through `pending`. Before a key changes there, each gets the key's old value. */
  private snapshots: BufferedTable[] = [];
  /** The number of keys. It is null until `count` is first read, because keeping it costs a lookup for each write. */
  private keyCount: number | null = null;
  private readonly usage: UsageCounter;

  constructor(committed: ReadableTable, usage: UsageCounter = UNCOUNTED) {
    this.committed = committed;
    this.usage = usage;
  }

  get count(): number {
    if (this.keyCount !== null) return this.keyCount;
    let count = 0;
    for (const _ of scan(this, '', null)) count++;
    this.keyCount = count;
    return count;
  }

  get writes(): ReadonlyMap<ByteString, ByteString | null> {
    return this.pending.entries;
  }

  get(key: ByteString): ByteString | undefined {
    const value = this.pending.get(key);
    return value === undefined ? this.committed.get(key) : (value ?? undefined);
  }

  /** Buffers a write until the next commit. A null value deletes the key. */
  put(key: ByteString, value: ByteString | null): void {
    if (this.keyCount !== null || this.snapshots.length > 0) this.noteChange(key, value);
    const before = this.pending.get(key);
    const beforeBytes = before === undefined ? 0 : bytesOf(key, before);
    if (value === null && before !== undefined && this.committed.get(key) === undefined) {
      // A key that was never committed needs no tombstone. Each record of a session window deletes such a key.
      this.pending.delete(key);
      this.usage.addUsage(-beforeBytes);
      return;
    }
    if (value !== null && (this.floor === null || key < this.floor)) this.floor = key;
    this.pending.set(key, value);
    this.usage.addUsage(bytesOf(key, value) - beforeBytes);
  }

  /** Continues on a table of the engine that includes `writes`. */
  rebase(committed: ReadableTable): void {
    this.committed = committed;
    this.pending = new SortedMap();
    this.snapshots = [];
  }

  /** Returns a table that later writes do not change. It can be read until `release` or the next commit. */
  snapshot(): BufferedTable {
    const base = new BufferedTable(this.committed);
    base.pending = this.pending;
    const snapshot = new BufferedTable(base);
    snapshot.floor = this.floor;
    this.snapshots.push(snapshot);
    return snapshot;
  }

  release(snapshot: BufferedTable): void {
    this.snapshots = this.snapshots.filter((it) => it !== snapshot);
  }

  private noteChange(key: ByteString, value: ByteString | null): void {
    const old = this.get(key) ?? null;
    if (this.keyCount !== null) this.keyCount += Number(value !== null) - Number(old !== null);
    for (const { pending } of this.snapshots)
      if (pending.get(key) === undefined) pending.set(key, old);
  }

  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry[] {
    const { floor } = this;
    if (floor === null || (to !== null && to <= floor)) return [];
    const page = this.merge(from > floor ? from : floor, to, limit, isReverse);
    if (!isReverse && from <= floor) this.floor = page[0]?.[0] ?? to;
    return page;
  }

  private merge(
    from: ByteString,
    to: ByteString | null,
    limit: number,
    isReverse: boolean,
  ): Entry[] {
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

function bytesOf(key: ByteString, value: ByteString | null): number {
  return key.length + (value?.length ?? 0) + ENTRY_OVERHEAD_BYTES;
}
