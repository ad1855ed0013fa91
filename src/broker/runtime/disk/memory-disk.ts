/**
 * An in-memory Disk for `--memory` and tests. Each file is a list of chunks, so it grows without copying. The next
 * `takeCompletions` delivers the completions.
 */

import { partitionPoint } from '../../../base/collections/binary-search.ts';
import { setTimeout } from '../../../platform/real-time.ts';
import type { Disk, DiskCompletion, DiskSpace, FileHandle, FileInfo } from '../../log/disk.ts';
import { nameOf, notFound, parentOf } from './disk-paths.ts';

const CHUNK_BYTES_MIN = 4 * 1024;
const CHUNK_BYTES_MAX = 1024 * 1024;

/** Lets a test inject failures and delays into disk operations. */
export interface DiskFaults {
  /** Whether any fault is currently configured. */
  readonly isActive: boolean;
  /** Throws to fail the operation, or returns its delay in milliseconds. */
  onOperation(operation: 'write' | 'read' | 'flush'): number;
  /** Throws to fail a synchronous operation. It cannot be delayed, because that would block the process. */
  onSyncOperation(operation: 'write' | 'flush'): void;
}

/** A size in bytes, or a function that returns the current limit for the size of the data. */
export type SpaceLimit = number | ((usedBytes: number) => number);

class UsedSpace implements DiskSpace {
  limit: SpaceLimit = Infinity;
  usedBytes = 0;

  get isFixed(): boolean {
    return typeof this.limit === 'number';
  }

  get limitBytes(): number {
    return typeof this.limit === 'number' ? this.limit : this.limit(this.usedBytes);
  }

  measureLimit(): number {
    return this.limitBytes;
  }

  measure(): number {
    return this.usedBytes;
  }
}

class MemoryFile {
  sizeBytes: number;
  /** Number of bytes that survive a simulated power cut. */
  flushedBytes: number;
  private chunks: Buffer[];
  private startOfChunk: number[];
  /** Which chunks are shared with a forked disk and must be copied before a write. Null if none are. */
  private isShared: boolean[] | null;
  /** The space that the file counts against, or null if it is in no directory. */
  private space: UsedSpace | null = null;
  private countedBytes = 0;

  constructor() {
    this.sizeBytes = 0;
    this.flushedBytes = 0;
    this.chunks = [];
    this.startOfChunk = [];
    this.isShared = null;
  }

  /** Returns a copy-on-write copy of this file. */
  fork(): MemoryFile {
    const fork = new MemoryFile();
    fork.sizeBytes = this.sizeBytes;
    fork.flushedBytes = this.flushedBytes;
    fork.chunks = [...this.chunks];
    fork.startOfChunk = [...this.startOfChunk];
    fork.isShared = this.chunks.map(() => true);
    this.isShared = this.chunks.map(() => true);
    return fork;
  }

  /** Counts the file's memory against `space`, and no longer against the previous one. */
  countIn(space: UsedSpace | null): void {
    if (this.space !== null) this.space.usedBytes -= this.countedBytes;
    this.space = space;
    this.countedBytes = this.capacityBytes;
    if (space !== null) space.usedBytes += this.countedBytes;
  }

  write(positionBytes: number, source: Uint8Array): void {
    this.reserve(positionBytes + source.length);
    if (this.isShared !== null) this.own(positionBytes, positionBytes + source.length);
    this.copy(positionBytes, source.length, (chunk, at, sourceStart, sizeBytes) => {
      chunk.set(source.subarray(sourceStart, sourceStart + sizeBytes), at);
    });
    this.sizeBytes = Math.max(this.sizeBytes, positionBytes + source.length);
  }

  read(positionBytes: number, target: Uint8Array): number {
    const sizeBytes = Math.max(0, Math.min(target.length, this.sizeBytes - positionBytes));
    this.copy(positionBytes, sizeBytes, (chunk, at, targetStart, partBytes) => {
      target.set(chunk.subarray(at, at + partBytes), targetStart);
    });
    return sizeBytes;
  }

  /**
   * Replaces the content. A small file gets a chunk of its exact size, because a broker writes many of them at startup.
   */
  replace(content: Uint8Array): void {
    const isSmall = content.length <= CHUNK_BYTES_MIN;
    this.chunks = isSmall ? [Buffer.from(content)] : [];
    this.startOfChunk = isSmall ? [0] : [];
    this.isShared = null;
    this.sizeBytes = isSmall ? content.length : 0;
    if (!isSmall) this.write(0, content);
    this.countIn(this.space);
    this.flush();
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes > this.sizeBytes) {
      this.reserve(sizeBytes);
    } else {
      while (this.chunks.length > 0 && this.startOfChunk.at(-1)! >= sizeBytes) {
        this.chunks.pop();
        this.startOfChunk.pop();
      }
      this.countIn(this.space);
      if (this.isShared !== null) this.own(sizeBytes, this.capacityBytes);
      const last = this.chunks.at(-1);
      // Bytes beyond the end must read as zeros if the file grows again.
      last?.fill(0, sizeBytes - this.startOfChunk.at(-1)!);
    }
    this.sizeBytes = sizeBytes;
    this.flushedBytes = Math.min(this.flushedBytes, sizeBytes);
  }

  flush(): void {
    this.flushedBytes = this.sizeBytes;
  }

  /**
   * Copies the chunks in this byte range that are shared with a copy-on-write copy of the file, so that a write changes
   * only this file.
   */
  private own(startBytes: number, endBytes: number): void {
    const isShared = this.isShared!;
    for (let i = this.chunkAt(startBytes); i < this.chunks.length; i++) {
      if (this.startOfChunk[i]! >= endBytes) return;
      if (isShared[i] === true) this.chunks[i] = Buffer.from(this.chunks[i]!);
      isShared[i] = false;
    }
  }

  private get capacityBytes(): number {
    const last = this.chunks.length - 1;
    return last < 0 ? 0 : this.startOfChunk[last]! + this.chunks[last]!.length;
  }

  private reserve(endBytes: number): void {
    while (this.capacityBytes < endBytes) {
      const start = this.capacityBytes;
      const wanted = Math.min(CHUNK_BYTES_MAX, Math.max(CHUNK_BYTES_MIN, start));
      this.startOfChunk.push(start);
      this.chunks.push(Buffer.alloc(Math.max(wanted, Math.min(endBytes - start, CHUNK_BYTES_MAX))));
      this.countIn(this.space);
    }
  }

  private copy(
    positionBytes: number,
    sizeBytes: number,
    part: (chunk: Buffer, at: number, otherStart: number, sizeBytes: number) => void,
  ): void {
    let i = this.chunkAt(positionBytes);
    let done = 0;
    while (done < sizeBytes) {
      const chunk = this.chunks[i]!;
      const at = positionBytes + done - this.startOfChunk[i]!;
      const partBytes = Math.min(chunk.length - at, sizeBytes - done);
      part(chunk, at, done, partBytes);
      done += partBytes;
      i++;
    }
  }

  private chunkAt(positionBytes: number): number {
    const index = partitionPoint(
      0,
      this.chunks.length,
      (i) => this.startOfChunk[i]! <= positionBytes,
    );
    return Math.max(0, index - 1);
  }
}

export class MemoryDisk implements Disk {
  readonly openFilesMax: number = Infinity;
  private readonly used: UsedSpace = new UsedSpace();
  private files: Map<string, MemoryFile>;
  /** The entry names of each directory, so that listing it does not scan all paths. */
  private directories: Map<string, Set<string>>;
  private open_: Map<FileHandle, MemoryFile>;
  private wake: () => void;
  private lastHandle: number;
  private completions: DiskCompletion[];
  /** The fault injector, or null outside tests. */
  faults: DiskFaults | null;
  /** See `KillEvidence`. A copy has none, so a restore and a power cut end it. */
  intactEpochs: readonly number[] = [];

  /** Creates an empty disk. `wake` is called when a completion is ready, to schedule a tick. */
  constructor(wake: () => void = () => {}) {
    this.files = new Map();
    this.directories = new Map([['', new Set()]]);
    this.open_ = new Map();
    this.wake = wake;
    this.lastHandle = 0;
    this.completions = [];
    this.faults = null;
  }

  /** Undefined until `handOver` has set a limit. */
  get space(): DiskSpace | undefined {
    return this.used.limit === Infinity ? undefined : this.used;
  }

  /** Hands the disk to a new broker. The previous broker's open files and pending completions are dropped. */
  handOver(wake: () => void, limit: SpaceLimit = this.used.limit): void {
    this.used.limit = limit;
    this.wake = wake;
    this.open_ = new Map();
    this.completions = [];
  }

  /** Returns a copy-on-write copy of this disk. */
  fork(): MemoryDisk {
    const fork = new MemoryDisk();
    fork.takeContentOf(this);
    return fork;
  }

  /** Returns a copy as a power cut would leave it: each file is truncated to its size at the last flush. */
  forkFlushed(): MemoryDisk {
    const fork = this.fork();
    for (const file of fork.files.values()) file.truncate(file.flushedBytes);
    return fork;
  }

  /**
   * Replaces this disk's content with a copy of `other`. Call `handOver` next, because open handles refer to the old
   * files.
   */
  takeContentOf(other: MemoryDisk): void {
    this.intactEpochs = [];
    for (const file of this.files.values()) file.countIn(null);
    this.files = new Map([...other.files].map(([path, file]) => [path, file.fork()]));
    for (const file of this.files.values()) file.countIn(this.used);
    this.directories = new Map(
      [...other.directories].map(([path, names]) => [path, new Set(names)]),
    );
  }

  open(path: string, create: boolean): FileHandle {
    let file = this.files.get(path);
    if (file === undefined) {
      if (!create) throw notFound(path);
      file = this.createFile(path);
    }
    const handle = ++this.lastHandle;
    this.open_.set(handle, file);
    return handle;
  }

  close(file: FileHandle): void {
    this.open_.delete(file);
  }

  sizeBytes(file: FileHandle): number {
    return this.get(file).sizeBytes;
  }

  write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    const delayMs = this.faults?.onOperation('write') ?? 0;
    const target = this.get(file);
    let at = positionBytes;
    for (const buffer of buffers) {
      target.write(at, buffer);
      at += buffer.length;
    }
    if (delayMs > 0) this.completeLater({ kind: 'written', writeId, error: null }, delayMs);
    return delayMs === 0;
  }

  writeSync(file: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    this.faults?.onSyncOperation('write');
    this.get(file).write(positionBytes, buffer);
  }

  readSync(file: FileHandle, positionBytes: number, target: Uint8Array): number {
    return this.get(file).read(positionBytes, target);
  }

  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    if (this.faults?.isActive === true) return null;
    return this.readSync(file, positionBytes, target);
  }

  requestRead(file: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    const sizeBytes = this.get(file).read(positionBytes, target);
    this.finish('read', (error) => {
      return { kind: 'read', readId, sizeBytes: error === null ? sizeBytes : 0, error };
    });
  }

  requestFlush(file: FileHandle, flushId: number): void {
    const target = this.get(file);
    this.finish('flush', (error) => {
      if (error === null) target.flush();
      return { kind: 'flushed', flushId, error };
    });
  }

  requestFlushDirectory(_path: string, flushId: number): void {
    this.complete({ kind: 'flushed', flushId, error: null });
  }

  flushSync(file: FileHandle): void {
    this.faults?.onSyncOperation('flush');
    this.get(file).flush();
  }

  flushDirectorySync(_path: string): void {}

  truncate(file: FileHandle, sizeBytes: number): void {
    this.get(file).truncate(sizeBytes);
  }

  exists(path: string): boolean {
    return this.files.has(path) || this.directories.has(path);
  }

  makeDirectory(path: string): void {
    if (this.directories.has(path)) return;
    const parent = parentOf(path);
    if (!this.directories.has(parent)) this.makeDirectory(parent);
    this.directories.set(path, new Set());
    if (path !== '') this.directories.get(parent)!.add(nameOf(path));
  }

  list(path: string): FileInfo[] {
    const names = this.directories.get(path);
    if (names === undefined) throw notFound(path);
    return [...names].sort().map((name) => {
      const file = this.files.get(`${path}/${name}`);
      const sizeBytes = file?.sizeBytes ?? 0;
      return { name, isDirectory: file === undefined, sizeBytes, modifiedAtMs: -1 };
    });
  }

  rename(from: string, to: string): void {
    const file = this.files.get(from);
    if (file !== undefined) {
      this.files.delete(from);
      this.directories.get(parentOf(from))!.delete(nameOf(from));
      this.createFile(to, file);
      return;
    }
    const names = this.directories.get(from);
    if (names === undefined) throw notFound(from);
    this.makeDirectory(to);
    for (const name of [...names]) this.rename(`${from}/${name}`, `${to}/${name}`);
    this.removeDirectory(from);
  }

  remove(path: string): void {
    this.files.get(path)?.countIn(null);
    if (!this.files.delete(path)) throw notFound(path);
    this.directories.get(parentOf(path))!.delete(nameOf(path));
  }

  requestRemove(path: string, removeId: number): void {
    if (this.files.has(path)) this.remove(path);
    this.complete({ kind: 'removed', removeId, error: null });
  }

  removeDirectory(path: string): void {
    if (this.directories.get(path)?.size !== 0) throw new Error(`ENOTEMPTY: ${path}`);
    this.directories.delete(path);
    this.directories.get(parentOf(path))?.delete(nameOf(path));
  }

  readFile(path: string): Buffer | null {
    const file = this.files.get(path);
    if (file === undefined) return null;
    const content = Buffer.alloc(file.sizeBytes);
    file.read(0, content);
    return content;
  }

  writeFileAtomic(path: string, content: Uint8Array, _durable: boolean): void {
    const file = this.files.get(path) ?? this.createFile(path);
    this.faults?.onSyncOperation('write');
    file.replace(content);
  }

  totalSpaceBytes(_path: string): number {
    return -1;
  }

  usableSpaceBytes(_path: string): number {
    return -1;
  }

  takeCompletions(): readonly DiskCompletion[] {
    const taken = this.completions;
    this.completions = [];
    return taken;
  }

  private createFile(path: string, file: MemoryFile = new MemoryFile()): MemoryFile {
    const names = this.directories.get(parentOf(path));
    if (names === undefined) throw notFound(path);
    names.add(nameOf(path));
    this.files.get(path)?.countIn(null);
    file.countIn(this.used);
    this.files.set(path, file);
    return file;
  }

  private get(handle: FileHandle): MemoryFile {
    const file = this.open_.get(handle);
    if (file === undefined) throw new Error(`EBADF: ${handle}`);
    return file;
  }

  private finish(operation: 'read' | 'flush', end: (error: Error | null) => DiskCompletion): void {
    let delayMs = 0;
    try {
      delayMs = this.faults?.onOperation(operation) ?? 0;
    } catch (error) {
      this.complete(end(error as Error));
      return;
    }
    if (delayMs === 0) this.complete(end(null));
    else this.completeLater(end(null), delayMs);
  }

  private completeLater(completion: DiskCompletion, delayMs: number): void {
    const { open_ } = this;
    setTimeout(() => {
      // Drop the completion if the disk was handed to another broker meanwhile.
      if (this.open_ === open_) this.complete(completion);
    }, delayMs).unref();
  }

  private complete(completion: DiskCompletion): void {
    this.completions.push(completion);
    if (this.completions.length === 1) this.wake();
  }
}
