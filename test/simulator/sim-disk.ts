/**
 * A disk with seeded faults. For each file it tracks what a power loss may leave behind: the content at the last flush
 * and every operation since.
 *
 * - A write may complete later. Its buffers are read only then, so a buffer that is reused too early shows up as
 *   corruption.
 * - A read may complete immediately. Requested reads and flushes complete in any order, after some number of
 *   `takeCompletions` calls.
 * - `crash('process')` keeps the page cache but loses in-flight writes, which may be partly applied.
 *   `crash('power')` keeps only the flushed data and a random, torn part of the rest.
 * - `failNext` makes one operation fail.
 * - `rules` adds the restrictions of other platforms (`restricted-disk.ts`) to the disk that `mount` returns.
 */
import type { BrokerLogger } from '../../src/base/logger.ts';
import type { Prng } from '../../src/base/prng.ts';
import type { Disk, DiskCompletion, FileHandle, FileInfo } from '../../src/broker/log/disk.ts';
import { type DiskRules, mountDisk } from './restricted-disk.ts';
import { SimFile } from './sim-file.ts';

export type SimDiskOptions = {
  readonly writeLaterProbability: number;
  /** The probability that a read does not complete immediately. Defaults to 1. */
  readonly readLaterProbability?: number;
  /** Completions arrive after at most this many `takeCompletions` calls. */
  readonly delayMax: number;
  /** With a clock, `delayMax` is in milliseconds, and a flush takes up to `flushMsMax`. */
  readonly timing?: { readonly clock: { readonly nowMs: number }; readonly flushMsMax: number };
  /** If true, a power loss reverts some of the renames and removals that were not followed by a directory flush. */
  readonly losesDirectoryChanges?: boolean;
  readonly rules?: DiskRules;
};

/** A change follows its directory through a rename. */
type DirectoryChange = {
  directory: string;
  paths: readonly string[];
  readonly undo: (...paths: string[]) => void;
};

type InFlight = {
  readonly dueAt: number;
  readonly file: SimFile | null;
  readonly write: {
    readonly positionBytes: number;
    readonly buffers: readonly Uint8Array[];
  } | null;
  readonly finish: () => DiskCompletion;
};

export class SimDisk implements Disk {
  readonly openFilesMax: number = 1000;
  /** Operation counts, so that tests can check that these operations occurred. */
  readonly counters: { writes: number; laterWrites: number; flushes: number; reads: number };
  private readonly prng: Prng;
  private readonly options: SimDiskOptions;
  private readonly files: Map<string, SimFile>;
  private readonly directories: Set<string>;
  private readonly handles: Map<FileHandle, SimFile>;
  private lastHandle: number;
  private inFlight: InFlight[];
  private operationCount: number;
  private pollCount = 0;
  private failing: { operation: string; code: string; isLasting?: true } | null;
  private directoryChanges: DirectoryChange[];
  private changesLeft: number;
  /** The number of changes of any kind so far. */
  changeCount: number;

  constructor(prng: Prng, options: SimDiskOptions) {
    this.counters = { writes: 0, laterWrites: 0, flushes: 0, reads: 0 };
    this.prng = prng;
    this.options = options;
    this.files = new Map();
    this.directories = new Set(['']);
    this.handles = new Map();
    this.lastHandle = 0;
    this.inFlight = [];
    this.operationCount = 0;
    this.failing = null;
    this.directoryChanges = [];
    this.changesLeft = Infinity;
    this.changeCount = 0;
  }

  /** Returns the disk as a newly started process sees it. */
  mount(logDirs: readonly string[], logger?: BrokerLogger): Disk {
    const { rules } = this.options;
    return rules === undefined ? this : mountDisk(this, rules, this.prng, logDirs, logger);
  }

  /** Makes every change fail after `changeCount` more changes, until `crash` is called. */
  stopAfter(changeCount: number): void {
    this.changesLeft = changeCount;
  }

  get isStopped(): boolean {
    return this.changesLeft < 0;
  }

  /** The next `write`, `read` or `flush` fails with this code, such as EIO or ENOSPC. */
  failNext(operation: 'write' | 'read' | 'flush' | 'remove', code: string): void {
    this.failing = { operation, code };
  }

  /** Makes every write fail with ENOSPC, until `repair` or `crash` is called. */
  fill(): void {
    this.failing = { operation: 'write', code: 'ENOSPC', isLasting: true };
  }

  repair(): void {
    this.failing = null;
  }

  get openCount(): number {
    return this.handles.size;
  }

  /** Simulates a crash. All handles become invalid, and the disk's owner must be restarted. */
  crash(kind: 'process' | 'power'): void {
    this.changesLeft = Infinity;
    for (const { file, write } of this.inFlight) {
      if (file === null || write === null || !this.prng.chance(0.5)) continue;
      const bytes = Buffer.concat(write.buffers);
      const part = bytes.subarray(0, this.prng.below(bytes.length + 1));
      file.change({
        kind: 'write',
        positionBytes: write.positionBytes,
        bytes: part,
        at: ++this.operationCount,
      });
    }
    this.inFlight = [];
    this.handles.clear();
    this.failing = null;
    if (kind === 'power') this.losePower();
    this.directoryChanges = [];
  }

  open(path: string, create: boolean): FileHandle {
    let file = this.files.get(path);
    if (file === undefined) {
      if (!create) throw notFound(path);
      file = this.create(path);
    }
    const handle = ++this.lastHandle;
    this.handles.set(handle, file);
    return handle;
  }

  close(file: FileHandle): void {
    this.get(file);
    this.handles.delete(file);
  }

  sizeBytes(file: FileHandle): number {
    return this.get(file).sizeBytes;
  }

  write(
    handle: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    const file = this.get(handle);
    this.spendChange();
    this.counters.writes++;
    const error = this.takeFailure('write');
    const isLater = this.prng.chance(this.options.writeLaterProbability);
    if (error !== null && !isLater) throw error;
    const change = (): void => {
      const bytes = Buffer.concat(buffers);
      file.change({ kind: 'write', positionBytes, bytes, at: ++this.operationCount });
    };
    if (!isLater) {
      change();
      return true;
    }
    this.counters.laterWrites++;
    this.later(file, error === null ? { positionBytes, buffers } : null, () => {
      if (error === null) change();
      return { kind: 'written', writeId, error };
    });
    return false;
  }

  writeSync(handle: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    this.spendChange();
    const error = this.takeFailure('write');
    if (error !== null) throw error;
    const bytes = Buffer.from(buffer);
    this.get(handle).change({ kind: 'write', positionBytes, bytes, at: ++this.operationCount });
  }

  readSync(handle: FileHandle, positionBytes: number, target: Uint8Array): number {
    const bytes = this.get(handle).bytes();
    const sizeBytes = Math.max(0, Math.min(target.length, bytes.length - positionBytes));
    target.set(bytes.subarray(positionBytes, positionBytes + sizeBytes));
    return sizeBytes;
  }

  tryRead(handle: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    const { readLaterProbability = 1 } = this.options;
    if (readLaterProbability === 1 || this.prng.chance(readLaterProbability)) return null;
    const error = this.takeFailure('read');
    this.counters.reads++;
    if (error !== null) throw error;
    return this.readSync(handle, positionBytes, target);
  }

  requestRead(handle: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    const file = this.get(handle);
    const error = this.takeFailure('read');
    this.counters.reads++;
    this.later(null, null, () => {
      const bytes = file.bytes();
      const sizeBytes = Math.max(0, Math.min(target.length, bytes.length - positionBytes));
      target.set(bytes.subarray(positionBytes, positionBytes + sizeBytes));
      return { kind: 'read', readId, sizeBytes: error === null ? sizeBytes : 0, error };
    });
  }

  /** Starts a flush, which covers only the data written before this call. */
  requestFlush(handle: FileHandle, flushId: number): void {
    const file = this.get(handle);
    this.spendChange();
    const error = this.takeFailure('flush');
    this.counters.flushes++;
    const content = Buffer.from(file.bytes());
    const startedAt = this.operationCount;
    this.flushLater(() => {
      if (error === null) file.flushUpTo(startedAt, content);
      return { kind: 'flushed', flushId, error };
    });
  }

  requestFlushDirectory(path: string, flushId: number): void {
    this.spendChange();
    const flushed = new Set(this.directoryChanges.filter(({ directory }) => directory === path));
    const created = this.newFilesIn(path);
    this.flushLater(() => {
      for (const file of created) file.isNew = false;
      this.directoryChanges = this.directoryChanges.filter((change) => !flushed.has(change));
      return { kind: 'flushed', flushId, error: null };
    });
  }

  flushSync(file: FileHandle): void {
    this.spendChange();
    this.get(file).flush();
  }

  flushDirectorySync(path: string): void {
    this.spendChange();
    this.persistDirectory(path);
  }

  private persistDirectory(path: string): void {
    for (const file of this.newFilesIn(path)) file.isNew = false;
    this.directoryChanges = this.directoryChanges.filter(({ directory }) => directory !== path);
  }

  truncate(handle: FileHandle, sizeBytes: number): void {
    this.spendChange();
    this.get(handle).change({ kind: 'truncate', sizeBytes, at: ++this.operationCount });
  }

  exists(path: string): boolean {
    return this.files.has(path) || this.directories.has(path);
  }

  makeDirectory(path: string): void {
    const parts = path.split('/');
    for (let i = 1; i <= parts.length; i++) this.directories.add(parts.slice(0, i).join('/'));
  }

  list(path: string): FileInfo[] {
    const infos: FileInfo[] = [];
    const prefix = `${path}/`;
    const isDirect = (other: string): boolean =>
      other.startsWith(prefix) && !other.slice(prefix.length).includes('/');
    for (const other of this.directories) {
      if (!isDirect(other)) continue;
      infos.push({
        name: other.slice(prefix.length),
        isDirectory: true,
        sizeBytes: 0,
        modifiedAtMs: -1,
      });
    }
    for (const [other, file] of this.files) {
      if (!isDirect(other)) continue;
      const name = other.slice(prefix.length);
      infos.push({ name, isDirectory: false, sizeBytes: file.sizeBytes, modifiedAtMs: -1 });
    }
    return infos.sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  rename(from: string, to: string): void {
    this.spendChange();
    const file = this.files.get(from);
    if (file !== undefined) {
      const replaced = this.files.get(to);
      this.files.delete(from);
      this.files.set(to, file);
      this.noteChange([to, from], (to, from) => {
        this.files.delete(to);
        if (replaced !== undefined) this.files.set(to, replaced);
        this.files.set(from, file);
      });
      return;
    }
    if (!this.directories.has(from)) throw notFound(from);
    this.renameDirectory(from, to);
    this.noteChange([to, from], (to, from) => this.renameDirectory(to, from));
  }

  /** Renames a directory and its contents atomically. */
  private renameDirectory(from: string, to: string): void {
    const moved = (path: string): string =>
      path.startsWith(`${from}/`) ? to + path.slice(from.length) : path;
    this.directories.delete(from);
    this.directories.add(to);
    for (const [path, file] of [...this.files]) {
      if (!path.startsWith(`${from}/`)) continue;
      this.files.delete(path);
      this.files.set(moved(path), file);
    }
    for (const change of this.directoryChanges) {
      if (change.directory !== from) continue;
      change.directory = to;
      change.paths = change.paths.map(moved);
    }
  }

  remove(path: string): void {
    this.spendChange();
    this.unlink(path);
  }

  requestRemove(path: string, removeId: number): void {
    this.spendChange();
    const error = this.takeFailure('remove');
    this.later(null, null, () => {
      if (error === null && this.files.has(path)) this.unlink(path);
      return { kind: 'removed', removeId, error };
    });
  }

  private unlink(path: string): void {
    const file = this.files.get(path);
    if (file === undefined) throw notFound(path);
    this.files.delete(path);
    this.noteChange([path], (path) => this.files.set(path, file));
  }

  removeDirectory(path: string): void {
    if (this.list(path).length > 0) throw new Error(`ENOTEMPTY: ${path}`);
    this.directories.delete(path);
  }

  readFile(path: string): Buffer | null {
    const file = this.files.get(path);
    return file === undefined ? null : Buffer.from(file.bytes());
  }

  /** Returns the content of a file that is certain to survive a power loss. */
  readFlushed(path: string): Buffer {
    return this.files.get(path)!.durable;
  }

  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    this.spendChange();
    const error = this.takeFailure('write');
    if (error !== null) throw error;
    const old = this.files.get(path);
    const file = new SimFile();
    file.isWholeFile = true;
    file.previous = old ?? null;
    file.content = Buffer.from(content);
    file.sizeBytes = content.length;
    const bytes = Buffer.from(content);
    file.changes.push({ kind: 'write', positionBytes: 0, bytes, at: ++this.operationCount });
    this.files.set(path, file);
    if (!durable) return;
    file.flush();
    this.persistDirectory(path.slice(0, path.lastIndexOf('/')));
  }

  totalSpaceBytes(_path: string): number {
    return -1;
  }

  usableSpaceBytes(_path: string): number {
    return -1;
  }

  takeCompletions(): readonly DiskCompletion[] {
    if (this.isStopped) return [];
    const { now } = this;
    this.pollCount++;
    if (this.nextDueAt > now) return [];
    const done = this.inFlight.filter(({ dueAt }) => dueAt <= now);
    this.inFlight = this.inFlight.filter(({ dueAt }) => dueAt > now);
    return done.map((operation) => operation.finish());
  }

  /** When the next operation completes. */
  get nextDueAt(): number {
    let dueAt = Infinity;
    for (const operation of this.inFlight) dueAt = Math.min(dueAt, operation.dueAt);
    return dueAt;
  }

  private get now(): number {
    return this.options.timing?.clock.nowMs ?? this.pollCount;
  }

  private later(
    file: SimFile | null,
    write: InFlight['write'],
    finish: () => DiskCompletion,
    delayMax = this.options.delayMax,
  ): void {
    this.inFlight.push({ dueAt: this.now + this.prng.below(delayMax + 1), file, write, finish });
  }

  private flushLater(finish: () => DiskCompletion): void {
    this.later(null, null, finish, this.options.timing?.flushMsMax);
  }

  /** Each file loses its unflushed changes from a random point onward, independently of the other files. */
  private losePower(): void {
    if (this.options.losesDirectoryChanges === true) this.loseDirectoryChanges();
    for (const [path, file] of this.files) {
      const keptCount = this.prng.below(file.changes.length + 1);
      const isBlank = keptCount === 0 && file.durable.length === 0;
      if (isBlank && file.isNew && this.prng.chance(0.5)) this.files.delete(path);
      else this.loseChanges(file, file.changes[keptCount - 1]?.at ?? -1);
      file.isNew = false;
    }
  }

  /** Returns the files in this directory whose names a power loss may still remove. */
  private newFilesIn(directory: string): SimFile[] {
    const found: SimFile[] = [];
    for (const [path, file] of this.files) {
      if (file.isNew && path.slice(0, path.lastIndexOf('/')) === directory) found.push(file);
    }
    return found;
  }

  private loseChanges(file: SimFile, lastAt: number): void {
    if (file.changes.length === 0) {
      file.reset(file.durable);
      return;
    }
    if (file.isWholeFile) {
      // The file was renamed into place before its data reached the disk, so it may be old, new or empty.
      const drawn = this.prng.below(3);
      if (drawn === 0) file.reset(file.previous?.oldContent() ?? Buffer.alloc(0));
      else file.reset(drawn === 1 ? file.bytes() : Buffer.alloc(0));
      return;
    }
    const changes = file.changes.filter((change) => change.at <= lastAt);
    file.reset(file.durable);
    for (const change of changes) {
      if (change.kind === 'truncate') file.apply(change);
      else file.apply({ ...change, bytes: this.tear(change.bytes, change.at === lastAt) });
    }
    file.flush();
  }

  /** Tears a write: the last write may be truncated, and any write may contain zeroed blocks. */
  private tear(bytes: Buffer, isLast: boolean): Buffer {
    if (isLast && this.prng.chance(0.5)) {
      return bytes.subarray(0, this.prng.below(bytes.length + 1));
    }
    if (!this.prng.chance(0.1)) return bytes;
    const torn = Buffer.from(bytes);
    torn.fill(0, this.prng.below(bytes.length + 1));
    return torn;
  }

  /** Reverts random directory changes, except where a later change to the same name is kept. */
  private loseDirectoryChanges(): void {
    const keptPaths = new Set<string>();
    const probability = this.prng.below(5) / 4;
    for (const { paths, undo } of this.directoryChanges.reverse()) {
      const isKept = paths.some((path) => keptPaths.has(path)) || this.prng.chance(probability);
      if (!isKept) undo(...paths);
      else for (const path of paths) keptPaths.add(path);
    }
  }

  private noteChange(paths: readonly string[], undo: DirectoryChange['undo']): void {
    const [path] = paths;
    this.directoryChanges.push({
      directory: path!.slice(0, path!.lastIndexOf('/')),
      paths,
      undo,
    });
  }

  private spendChange(): void {
    this.changeCount++;
    this.changesLeft--;
    if (this.isStopped) throw Object.assign(new Error('EIO: stopped'), { code: 'EIO' });
  }

  private takeFailure(operation: string): Error | null {
    const failing = this.failing;
    if (failing === null || failing.operation !== operation) return null;
    if (failing.isLasting !== true) this.failing = null;
    return Object.assign(new Error(`${failing.code}: ${operation}`), { code: failing.code });
  }

  private create(path: string): SimFile {
    this.spendChange();
    const file = new SimFile();
    file.isNew = true;
    this.files.set(path, file);
    return file;
  }

  private get(handle: FileHandle): SimFile {
    const file = this.handles.get(handle);
    if (file === undefined) throw new Error(`EBADF: ${handle}`);
    return file;
  }
}

function notFound(path: string): Error {
  return Object.assign(new Error(`ENOENT: ${path}`), { code: 'ENOENT' });
}
