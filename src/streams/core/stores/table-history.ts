/**
 * The values that the keys of a table had at earlier moments, for snapshots that outlive a commit.
 *
 * Each moment has the old values of the keys that changed between it and the next one. A write therefore costs the same
 * however many moments are open.
 *
 * When the history is full, its moments move to an archive in the storage engine: their old values, and the table's files
 * of that time. An archive does not grow with later writes, and ends with its last moment.
 */
import { type ByteString, int64Bytes } from '../byte-string.ts';
import { type Entry, entryBytes, type ReadableTable, type RetainedTable, scan } from './engine.ts';

/** The heap that old values may take, so that a callback may still change millions of rows. */
const HISTORY_BYTES_MAX = 32 * 1024 * 1024;

/** A null value means that the key did not exist. */
type OldValues = Map<ByteString, ByteString | null>;

/** Retains the engine's part of the table. */
export type Retain = (attachment: Iterable<Entry>) => RetainedTable;

type Archive = RetainedTable & { momentCount: number };

export type Moment = {
  /** The moment's archive, and the position of its values there. */
  archived?: { readonly archive: Archive; readonly index: number } | undefined;
  /** Null after the moment was released or archived. */
  values: OldValues | null;
  bytes: number;
  older: Moment | null;
  newer: Moment | null;
};

export class TableHistory {
  private oldest: Moment | null = null;
  private newest: Moment | null = null;
  private bytes = 0;

  get isEmpty(): boolean {
    return this.newest === null;
  }

  get isFull(): boolean {
    return this.bytes > HISTORY_BYTES_MAX;
  }

  open(): Moment {
    const moment: Moment = { values: new Map(), bytes: 0, older: this.newest, newer: null };
    if (this.newest !== null) this.newest.newer = moment;
    this.newest = moment;
    this.oldest ??= moment;
    return moment;
  }

  /** Records the value of a key that is about to change. */
  record(key: ByteString, old: ByteString | null): void {
    const { newest } = this;
    if (newest === null || newest.values!.has(key)) return;
    newest.values!.set(key, old);
    newest.bytes += entryBytes(key, old);
    this.bytes += entryBytes(key, old);
  }

  /** Moves all moments to an archive. `writes` are those of the table that the engine does not have yet. */
  archive(retain: Retain, writes: ReadonlyMap<ByteString, ByteString | null>): void {
    const moments: Moment[] = [];
    for (let it = this.oldest; it !== null; it = it.newer) moments.push(it);
    const retained = retain(archivedEntries([...moments.map((it) => it.values!), writes]));
    const archive: Archive = { ...retained, momentCount: moments.length };
    for (const [index, moment] of moments.entries()) {
      this.release(moment);
      moment.archived = { archive, index };
    }
  }

  /** Returns the table at a moment, as a later table and the old values of the keys that had changed by then. */
  tableAt(moment: Moment, current: ReadableTable): { base: ReadableTable; values: OldValues } {
    const values: OldValues = new Map();
    if (moment.archived === undefined) {
      for (let it = this.newest; it !== moment.older; it = it!.older)
        for (const [key, old] of it!.values!) values.set(key, old);
      return { base: current, values };
    }
    const { archive, index } = moment.archived;
    const from = int64Bytes(index);
    for (const [key, old] of scan(archive.attachment, from, null, true))
      values.set(key.slice(from.length), old === '' ? null : old.slice(1));
    return { base: archive.table, values };
  }

  release(moment: Moment): void {
    const archive = moment.archived?.archive;
    moment.archived = undefined;
    if (archive !== undefined && --archive.momentCount === 0) archive.release();
    const { older, newer } = moment;
    if (moment.values === null) return;
    if (older === null) {
      this.oldest = newer;
      this.bytes -= moment.bytes;
    } else {
      older.newer = newer;
      this.mergeInto(older, moment);
    }
    if (newer === null) this.newest = older;
    else newer.older = older;
    moment.values = moment.older = moment.newer = null;
  }

  /** The older value of a key wins. The smaller map is copied, so that any order of releases takes little time. */
  private mergeInto(older: Moment, newer: Moment): void {
    const [kept, later] = [older.values!, newer.values!];
    const [small, large] = kept.size < later.size ? [kept, later] : [later, kept];
    let freedBytes = 0;
    for (const [key, old] of small) {
      const isInBoth = large.has(key);
      if (isInBoth) freedBytes += entryBytes(key, later.get(key) ?? null);
      if (!isInBoth || small === kept) large.set(key, old);
    }
    older.values = large;
    older.bytes += newer.bytes - freedBytes;
    this.bytes -= freedBytes;
  }
}

/** Prefixes each key with the index of its map. A value gets a prefix too, so that an empty one can stand for null. */
function* archivedEntries(
  maps: readonly ReadonlyMap<ByteString, ByteString | null>[],
): Generator<Entry> {
  for (const [index, values] of maps.entries()) {
    const prefix = int64Bytes(index);
    for (const key of [...values.keys()].sort()) {
      const value = values.get(key) ?? null;
      yield [prefix + key, value === null ? '' : `=${value}`];
    }
  }
}
