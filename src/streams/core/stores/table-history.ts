/**
 * The values that the keys of a table had at earlier moments, for snapshots that outlive a commit.
 *
 * Each moment has the old values of the keys that changed between it and the next one. A write therefore costs the same
 * however many moments are open.
 */
import type { ByteString } from '../byte-string.ts';
import { entryBytes } from './engine.ts';

/** Beyond this size the oldest moments expire, so that a callback may still change millions of rows. */
export const HISTORY_BYTES_MAX: number = 32 * 1024 * 1024;

/** A null value means that the key did not exist. */
type OldValues = Map<ByteString, ByteString | null>;

export type Moment = {
  /** Null after the moment was released or has expired. */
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
    while (this.bytes > HISTORY_BYTES_MAX) this.release(this.oldest!);
  }

  /** Returns the values that the keys which have changed since had at the moment, or null if it has expired. */
  valuesAt(moment: Moment): OldValues | null {
    if (moment.values === null) return null;
    const values: OldValues = new Map();
    for (let it = this.newest; it !== moment.older; it = it!.older)
      for (const [key, old] of it!.values!) values.set(key, old);
    return values;
  }

  release(moment: Moment): void {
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
