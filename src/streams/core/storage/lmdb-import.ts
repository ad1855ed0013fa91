/**
 * Imports state from the LMDB file in which Streams once kept `stateDir`. Changelogs cannot replace that state, because
 * retention may have deleted the records of windows and of global tables.
 *
 * The file is read here because the package `lmdb` maps it into memory, and so ends the process if it is truncated. The
 * format is that of the package's 64-bit builds: a B-tree whose keys are the task id, the table's name and the table's
 * key, separated by zero bytes.
 */
import { type ByteString, ByteStringReader } from '../byte-string.ts';
import { DamagedStateError } from '../errors.ts';
import type { Checkpoint, Engine, Entry } from '../stores/engine.ts';
import { entryBytes } from '../stores/engine.ts';
import type { StoredFile } from './medium.ts';

const MAGIC = 0xbeefc0de;
const PAGE = { flagsAt: 18, listBytesAt: 20, headerBytes: 24 };
const PAGE_FLAGS = { branch: 1, leaf: 2, overflow: 4 };
const META = { magicAt: 24, pageBytesAt: 48, depthAt: 102, rootAt: 136, txnAt: 152, bytes: 160 };
const NODE = { flagsAt: 4, keyBytesAt: 6, headerBytes: 8, hasOverflow: 1 };
/** A longer key continues with a hash, and its tail precedes the value. */
const KEY_HEAD_BYTES = 1900;
/** The table whose only value is the JSON of a task's checkpoints. */
const CHECKPOINTS = 'checkpoints';
const BATCH_BYTES = 16 * 1024 * 1024;

/**
 * Replaces the state of each task in the file. An import that a crash has interrupted can be repeated.
 *
 * @throws {DamagedStateError} If the file cannot be read to its end. The tasks before the damage are imported.
 */
export function importLmdb(file: StoredFile, engine: Engine): void {
  let task: TaskImport | undefined;
  try {
    for (const [key, value] of entriesOf(file)) {
      const [id = '', table = ''] = key.split('\0', 2);
      if (task?.id !== id) {
        if (!/^(\d+_\d+|global)$/.test(id)) throw new DamagedStateError('a key names no task');
        task?.finish();
        task = new TaskImport(engine, id);
      }
      task.add(table, key.slice(id.length + table.length + 2), value);
    }
    task?.finish();
  } catch (error) {
    if (task !== undefined) engine.delete(task.id);
    const isMalformed = error instanceof RangeError || error instanceof SyntaxError;
    throw isMalformed ? new DamagedStateError(`an entry is malformed: ${error.message}`) : error;
  }
}

class TaskImport {
  readonly id: string;
  private readonly engine: Engine;
  private checkpoints: ReadonlyMap<string, Checkpoint> = new Map();
  private writes: Map<string, Map<ByteString, ByteString>> = new Map();
  private bufferedBytes = 0;

  constructor(engine: Engine, id: string) {
    this.id = id;
    this.engine = engine;
    engine.delete(id);
  }

  add(table: string, key: ByteString, value: ByteString): void {
    if (table === CHECKPOINTS) {
      this.checkpoints = new Map(JSON.parse(value));
      return;
    }
    this.writes.set(table, (this.writes.get(table) ?? new Map()).set(key, value));
    this.bufferedBytes += entryBytes(key, value);
    // Only the last commit has the checkpoints, so that incomplete state never counts as up to date.
    if (this.bufferedBytes >= BATCH_BYTES) this.commit(new Map());
  }

  finish(): void {
    this.commit(this.checkpoints);
  }

  private commit(checkpoints: ReadonlyMap<string, Checkpoint>): void {
    this.engine.open(this.id).commit(this.writes, checkpoints);
    this.writes = new Map();
    this.bufferedBytes = 0;
  }
}

/** Iterates over the entries of the latest transaction. Each of the first two pages describes one transaction. */
function* entriesOf(file: StoredFile): Generator<Entry> {
  const readMeta = (position: number): Buffer => {
    const meta = read(file, position, META.bytes);
    if (meta.readUInt32LE(META.magicAt) === MAGIC) return meta;
    throw new DamagedStateError('its format is unknown');
  };
  const first = readMeta(0);
  const pageBytes = first.readUInt32LE(META.pageBytesAt);
  const second = readMeta(pageBytes);
  const meta = uint64At(second, META.txnAt) > uint64At(first, META.txnAt) ? second : first;
  const depth = meta.readUInt16LE(META.depthAt);
  if (depth > 0) yield* walk(file, pageBytes, uint64At(meta, META.rootAt), depth);
}

function* walk(
  file: StoredFile,
  pageBytes: number,
  pageNumber: number,
  depth: number,
): Generator<Entry> {
  const readPage = (number: number, flag: number, length: number): Buffer => {
    const bytes = read(file, number * pageBytes, length);
    if (uint64At(bytes, 0) === number && bytes.readUInt16LE(PAGE.flagsAt) & flag) return bytes;
    throw new DamagedStateError(`page ${number} is invalid`);
  };
  const page = readPage(pageNumber, depth > 1 ? PAGE_FLAGS.branch : PAGE_FLAGS.leaf, pageBytes);
  for (let at = 0; at < page.readUInt16LE(PAGE.listBytesAt); at += 2) {
    const node = PAGE.headerBytes + page.readUInt16LE(PAGE.headerBytes + at);
    if (depth > 1) {
      yield* walk(file, pageBytes, page.readUIntLE(node, 6), depth - 1);
      continue;
    }
    const valueBytes = page.readUInt32LE(node);
    const keyEnd = node + NODE.headerBytes + page.readUInt16LE(node + NODE.keyBytesAt);
    const key = page.toString('latin1', node + NODE.headerBytes, keyEnd);
    const value =
      page.readUInt16LE(node + NODE.flagsAt) & NODE.hasOverflow
        ? readPage(
            uint64At(page, keyEnd),
            PAGE_FLAGS.overflow,
            PAGE.headerBytes + valueBytes,
          ).toString('latin1', PAGE.headerBytes)
        : page.toString('latin1', keyEnd, keyEnd + valueBytes);
    yield key.length <= KEY_HEAD_BYTES ? [key, value] : withWholeKey(key, value);
  }
}

function withWholeKey(key: ByteString, value: ByteString): Entry {
  const reader = new ByteStringReader(value);
  return [key.slice(0, KEY_HEAD_BYTES) + reader.sized(), reader.take(reader.remaining)];
}

function read(file: StoredFile, position: number, length: number): Buffer {
  if (position + length <= file.sizeBytes) return file.read(position, length);
  throw new DamagedStateError(`it is truncated at ${file.sizeBytes} bytes`);
}

function uint64At(bytes: Buffer, position: number): number {
  return Number(bytes.readBigUInt64LE(position));
}
