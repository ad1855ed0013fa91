/**
 * The interface of the storage engine for state stores. An engine holds only committed state,
 * together with the changelog offsets that the state corresponds to. After a crash, a task therefore restores only the
 * tail of each changelog.
 */
import { type ByteString, successor } from '../byte-string.ts';

export type Entry<Value = ByteString> = readonly [key: ByteString, value: Value];

/** An estimate of the heap that a map entry with two strings takes beyond their contents. */
export const ENTRY_OVERHEAD_BYTES = 96;

export function entryBytes(key: ByteString, value: ByteString | null): number {
  return key.length + (value?.length ?? 0) + ENTRY_OVERHEAD_BYTES;
}

/** A map that is ordered by the bytes of its keys. */
export interface ReadableTable<Value = ByteString> {
  get(key: ByteString): Value | undefined;
  /** Returns up to `limit` entries with `from <= key < to`. If `to` is null, there is no upper bound. */
  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry<Value>[];
}

/** A table as of one moment. It does not change, and can be read until the next commit. */
export interface StoredTable extends ReadableTable {
  /** The size of the table's files, including obsolete entries that no merge has removed yet. */
  readonly sizeBytes: number;
}

/** A table that stays readable after later commits, until `release`. Its files are deleted by a commit after that. */
export type RetainedTable = {
  readonly table: ReadableTable;
  /** The entries that were stored with the table. */
  readonly attachment: ReadableTable;
  release(): void;
};

/** The position in a changelog partition up to which a store is complete. */
export type Checkpoint = {
  /** The offset of the next record to restore. */
  readonly offset: number;
  /** The id of the changelog topic, which shows whether the topic has been deleted and recreated. */
  readonly topicId: string;
  /** For the topic of global tables: the stores that its records went to. A store that is added later has missed them. */
  readonly stores?: readonly string[] | undefined;
  /** A wall time at which the store lacked no record of the changelog. A stored checkpoint may lack it. */
  readonly completeAtMs?: number | undefined;
  /** The last record that the store includes. Another record at its offset shows that the log has been replaced. */
  readonly last?: RecordMark | undefined;
};

export type RecordMark = { readonly offset: number; readonly timestamp: number };

/** The writes to each table. A null value deletes its key. */
export type Writes = ReadonlyMap<string, ReadonlyMap<ByteString, ByteString | null>>;

/** The committed state of one task. */
export interface TaskStorage {
  /** The checkpoint of each changelog partition that the state includes. */
  readonly checkpoints: ReadonlyMap<string, Checkpoint>;
  /** Why the state must be deleted and restored, or null. A damaged storage ignores commits. */
  readonly damage: string | null;
  /** Whether no table has a committed entry. */
  readonly isEmpty: boolean;
  /** Returns a table with the committed and the staged writes. */
  table(name: string): StoredTable;
  /** Keeps the current files of a table, and writes a temporary one with `attachment`, whose keys must ascend. */
  retain(name: string, attachment: Iterable<Entry>): RetainedTable;
  /** Takes uncommitted writes that are too many for the heap. */
  stage(writes: Writes): void;
  /** Discards the staged writes. */
  rollBack(): void;
  /** Applies the staged writes and `writes`, and replaces the checkpoints in one atomic step. */
  commit(writes: Writes, checkpoints: ReadonlyMap<string, Checkpoint>): void;
}

export interface Engine {
  /** Returns the ids of the tasks that have state. */
  taskIds(): string[];
  open(taskId: string): TaskStorage;
  /** Deletes the state of a task. Its `TaskStorage` must not be used afterwards. */
  delete(taskId: string): void;
}

const FIRST_PAGE_ENTRIES = 16;
const PAGE_ENTRIES_MAX = 1024;

/** Iterates over a range in pages, so the caller may write to the table during the iteration. */
export function* scan(
  table: ReadableTable,
  from: ByteString,
  to: ByteString | null,
  isReverse = false,
): Generator<Entry> {
  for (let limit = FIRST_PAGE_ENTRIES; ; limit = Math.min(4 * limit, PAGE_ENTRIES_MAX)) {
    const page = table.page(from, to, limit, isReverse);
    yield* page;
    if (page.length < limit) return;
    const [lastKey] = page.at(-1)!;
    if (isReverse) to = lastKey;
    else from = successor(lastKey);
  }
}
