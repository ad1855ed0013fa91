/** One table as a fixed list of sorted runs shows it. */
import type { ByteString } from '../byte-string.ts';
import type { Entry, StoredTable } from '../stores/engine.ts';
import { type Cursor, leadingCursor, movePast } from './cursor.ts';
import { hashKey, mayContain } from './key-filter.ts';
import { bytesOf } from './run.ts';

export class RunTable implements StoredTable {
  /** The number of range reads so far. */
  pageCount = 0;
  /** One cursor for each run that has a section of the table, newest first. */
  private readonly cursors: readonly Cursor[];

  constructor(cursors: readonly Cursor[]) {
    this.cursors = cursors;
  }

  get sizeBytes(): number {
    return this.cursors.reduce((sum, { section }) => sum + bytesOf(section), 0);
  }

  get(key: ByteString): ByteString | undefined {
    if (this.cursors.length === 0) return undefined;
    const hash = hashKey(key);
    for (const cursor of this.cursors) {
      const value = mayContain(cursor.section.filter, hash) ? cursor.get(key) : undefined;
      if (value !== undefined) return value ?? undefined;
    }
    return undefined;
  }

  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry[] {
    this.pageCount++;
    const cursors = this.cursors.filter(
      ({ section }) => section.lastKeys.at(-1)! >= from && (to === null || section.firstKey < to),
    );
    for (const cursor of cursors) {
      if (isReverse) cursor.seekBefore(to);
      else cursor.seek(from);
    }
    const page: Entry[] = [];
    for (;;) {
      const leader = leadingCursor(cursors, isReverse);
      if (leader === undefined) return page;
      const key = leader.key!;
      if (isReverse ? key < from : to !== null && key >= to) return page;
      const { value } = leader;
      if (value !== null && page.push([key, value]) === limit) return page;
      movePast(cursors, key, isReverse);
    }
  }
}
