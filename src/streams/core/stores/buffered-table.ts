/**
 * A key-value table of the storage engine, overlaid with the uncommitted writes, which stay in memory until the next
 * commit.
 */
import { type ByteString, successor } from '../byte-string.ts';
import { type Entry, entryBytes, type ReadableTable, scan } from './engine.ts';
import { SortedMap } from './sorted-map.ts';
import { type Retain, TableHistory } from './table-history.ts';

/** A snapshot can be read until `suspend` or the next commit, and after `resume` until the next write. */
export type Snapshot = {
  /** Lets the snapshot outlive commits. */
  suspend(): void;
  /** Makes a suspended snapshot readable. */
  resume(): void;
  release(): void;
};

export type TableSnapshot = Snapshot & { readonly table: BufferedTable };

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
  private readonly history: TableHistory = new TableHistory();
  /** The number of keys. It is null until `count` is first read, because keeping it costs a lookup for each write. */
  private keyCount: number | null = null;
  private readonly usage: UsageCounter;
  private readonly retain: Retain | undefined;

  /** @param retain Without it, the old values of snapshots stay on the heap. */
  constructor(committed: ReadableTable, usage: UsageCounter = UNCOUNTED, retain?: Retain) {
    this.committed = committed;
    this.usage = usage;
    this.retain = retain;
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
    if (this.keyCount !== null || this.snapshots.length > 0 || !this.history.isEmpty)
      this.noteChange(key, value);
    const before = this.pending.get(key);
    const beforeBytes = before === undefined ? 0 : entryBytes(key, before);
    if (value === null && before !== undefined && this.committed.get(key) === undefined) {
      // A key that was never committed needs no tombstone. Each record of a session window deletes such a key.
      this.pending.delete(key);
      this.usage.addUsage(-beforeBytes);
      return;
    }
    if (value !== null && (this.floor === null || key < this.floor)) this.floor = key;
    this.pending.set(key, value);
    this.usage.addUsage(entryBytes(key, value) - beforeBytes);
  }

  /** Continues on a table of the engine that includes `writes`. */
  rebase(committed: ReadableTable): void {
    this.committed = committed;
    this.pending = new SortedMap();
    this.snapshots = [];
  }

  /** Returns a table that later writes do not change. */
  snapshot(): TableSnapshot {
    const base = new BufferedTable(this.committed);
    base.pending = this.pending;
    const table = new BufferedTable(base);
    table.floor = this.floor;
    this.snapshots.push(table);
    const moment = this.history.open();
    const suspend = (): void => {
      this.snapshots = this.snapshots.filter((it) => it !== table);
      table.rebase(this);
    };
    const resume = (): void => {
      const { base, values } = this.history.tableAt(moment, this);
      table.rebase(base);
      for (const [key, old] of values) table.pending.set(key, old);
    };
    const release = (): void => {
      suspend();
      this.history.release(moment);
    };
    return { table, suspend, resume, release };
  }

  private noteChange(key: ByteString, value: ByteString | null): void {
    const old = this.get(key) ?? null;
    if (this.keyCount !== null) this.keyCount += Number(value !== null) - Number(old !== null);
    this.history.record(key, old);
    if (this.history.isFull && this.retain) this.history.archive(this.retain, this.writes);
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
