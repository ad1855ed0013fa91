/**
 * State on disk, in one LMDB environment for the whole instance. The operating system caches its pages, so
 * state can be much larger than the heap. A commit is one LMDB transaction with the data and the checkpoints.
 *
 * Keys are the task id, the table's name and the table's key, separated by zero bytes. LMDB limits the size
 * of a key, so the tail of a long one is replaced by its hash and stored in front of the value.
 */
import { messageOf } from '../../base/error-message.ts';
import { digest } from '../../base/hash.ts';
import { loadPackage } from '../../base/load-package.ts';
import {
  ByteReader,
  type ByteString,
  fromByteString,
  prefixEnd,
  sized,
  toByteString,
} from '../core/byte-string.ts';
import { StreamsError } from '../core/errors.ts';
import type {
  Checkpoint,
  Engine,
  Entry,
  ReadableTable,
  TaskStorage,
  Writes,
} from '../core/stores/engine.ts';

type Range = { start?: Buffer; end?: Buffer; reverse?: boolean; limit?: number };

/** The part of the package `lmdb` that is used here. */
type Database = {
  getBinaryFast(key: Buffer): Buffer | undefined;
  getRange(range: Range): Iterable<{ key: Buffer; value: Buffer }>;
  getKeys(range: Range): Iterable<Buffer>;
  putSync(key: Buffer, value: Buffer): unknown;
  removeSync(key: Buffer): unknown;
  transactionSync(action: () => void): unknown;
  close(): Promise<void>;
};

/**
 * The number of key bytes that are stored as they are; a longer key continues with a hash. LMDB limits keys to 1,978
 * bytes.
 */
const HEAD_BYTES = 1900;
const AFTER_ALL_HASHES = '\xff'.repeat(33);
const DELETE_BATCH_KEYS = 10_000;
/** The table of a task's checkpoints. The names of all other tables contain a slash. */
const CHECKPOINTS = 'checkpoints';

export class LmdbEngine implements Engine {
  private readonly db: Database;
  private readonly storageByTask: Map<string, TaskStorage> = new Map();

  /**
   * Opens the LMDB environment in the directory `path`.
   *
   * @throws {StreamsError} If the package is not installed, or the directory cannot be used.
   */
  constructor(path: string) {
    let lmdb: { open(options: object): Database };
    try {
      lmdb = loadPackage('lmdb') as typeof lmdb;
    } catch (cause) {
      throw new StreamsError(
        'the option "stateDir" needs the package lmdb: run "npm install lmdb"',
        { cause },
      );
    }
    this.db = guarded(() =>
      lmdb.open({
        path,
        noSubdir: false,
        keyEncoding: 'binary',
        encoding: 'binary',
        overlappingSync: false,
      }),
    );
  }

  taskIds(): string[] {
    const ids: string[] = [];
    for (let from = '\x01'; ; from = `${ids.at(-1)}\x01`) {
      const [key] = this.db.getKeys({ start: fromByteString(from), limit: 1 });
      if (key === undefined) return ids;
      ids.push(toByteString(key).split('\0', 1)[0]!);
    }
  }

  open(taskId: string): TaskStorage {
    const storage = this.storageByTask.get(taskId) ?? new LmdbStorage(this.db, taskId);
    this.storageByTask.set(taskId, storage);
    return storage;
  }

  delete(taskId: string): void {
    this.storageByTask.delete(taskId);
    const range = {
      start: fromByteString(`${taskId}\0`),
      end: fromByteString(`${taskId}\x01`),
      limit: DELETE_BATCH_KEYS,
    };
    // One transaction, so that a crash cannot leave data without its checkpoints, or the reverse.
    guarded(() =>
      this.db.transactionSync(() => {
        for (;;) {
          const keys = Array.from(this.db.getKeys(range), (it) => Buffer.from(it));
          if (keys.length === 0) return;
          for (const key of keys) this.db.removeSync(key);
        }
      }),
    );
  }

  close(): Promise<void> {
    return this.db.close();
  }
}

class LmdbStorage implements TaskStorage {
  checkpoints: ReadonlyMap<string, Checkpoint>;
  private readonly db: Database;
  private readonly taskId: string;
  private checkpointsText: string;

  constructor(db: Database, taskId: string) {
    this.db = db;
    this.taskId = taskId;
    this.checkpointsText = this.table(CHECKPOINTS).get('') ?? '[]';
    this.checkpoints = new Map(JSON.parse(this.checkpointsText));
  }

  table(name: string): LmdbTable {
    return new LmdbTable(this.db, `${this.taskId}\0${name}\0`);
  }

  commit(writes: Writes, checkpoints: ReadonlyMap<string, Checkpoint>): void {
    const text = JSON.stringify([...checkpoints]);
    // Writes in key order touch each page once.
    const sorted = [...writes].map(([name, entries]) => [name, [...entries].sort(byKey)] as const);
    if (text === this.checkpointsText && sorted.every(([, entries]) => entries.length === 0))
      return;
    guarded(() =>
      this.db.transactionSync(() => {
        for (const [name, entries] of sorted) {
          const table = this.table(name);
          for (const [key, value] of entries) table.write(key, value);
        }
        this.table(CHECKPOINTS).write('', text);
      }),
    );
    this.checkpointsText = text;
    this.checkpoints = new Map(checkpoints);
  }
}

class LmdbTable implements ReadableTable {
  private readonly db: Database;
  private readonly prefix: ByteString;

  constructor(db: Database, prefix: ByteString) {
    this.db = db;
    this.prefix = prefix;
  }

  get(key: ByteString): ByteString | undefined {
    const full = this.prefix + key;
    const found = guarded(() => this.db.getBinaryFast(storedKey(full)));
    // `getBinaryFast` returns a reused buffer that is larger than the value, so decode only up to its `length`.
    const value = found?.toString('latin1', 0, found.length);
    return value === undefined || full.length <= HEAD_BYTES
      ? value
      : value.slice(4 + full.length - HEAD_BYTES);
  }

  write(key: ByteString, value: ByteString | null): void {
    const full = this.prefix + key;
    if (value === null) this.db.removeSync(storedKey(full));
    else
      this.db.putSync(
        storedKey(full),
        fromByteString(full.length <= HEAD_BYTES ? value : sized(full.slice(HEAD_BYTES)) + value),
      );
  }

  page(from: ByteString, to: ByteString | null, limit: number, isReverse: boolean): Entry[] {
    const [low, high] = [
      this.prefix + from,
      to === null ? prefixEnd(this.prefix)! : this.prefix + to,
    ];
    if (low >= high) return [];
    const first = fromByteString(low.slice(0, HEAD_BYTES));
    const last = fromByteString(
      high.length <= HEAD_BYTES ? high : high.slice(0, HEAD_BYTES) + AFTER_ALL_HASHES,
    );
    const entries: Entry[] = [];
    // Long keys with the same first `HEAD_BYTES` are stored in hash order, so all of them are read and then sorted.
    let groupHead: ByteString | null = null;
    guarded(() => {
      for (const row of this.db.getRange(
        isReverse ? { start: last, reverse: true } : { start: first, end: last },
      )) {
        const stored = toByteString(row.key);
        const head = stored.slice(0, HEAD_BYTES);
        if (head < low.slice(0, HEAD_BYTES) || (entries.length >= limit && head !== groupHead))
          break;
        groupHead = head;
        const reader = new ByteReader(toByteString(row.value));
        const key = stored.length > HEAD_BYTES ? head + reader.sized() : stored;
        if (key >= low && key < high)
          entries.push([key.slice(this.prefix.length), reader.take(reader.remaining)]);
      }
    });
    return entries.sort((a, b) => (isReverse ? byKey(b, a) : byKey(a, b))).slice(0, limit);
  }
}

function byKey(a: Entry<unknown>, b: Entry<unknown>): number {
  return a[0] < b[0] ? -1 : 1;
}

function storedKey(key: ByteString): Buffer {
  if (key.length <= HEAD_BYTES) return fromByteString(key);
  return Buffer.concat([
    fromByteString(key.slice(0, HEAD_BYTES)),
    digest('sha256', fromByteString(key)),
  ]);
}

/**
 * Runs `action`, and wraps its error in a `StreamsError`. The current record did not cause a disk failure, so `onError`
 * must not skip the record.
 */
function guarded<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (cause) {
    throw new StreamsError(`cannot use the state directory: ${messageOf(cause)}`, { cause });
  }
}
