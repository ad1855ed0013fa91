/**
 * The Disk port. `runtime/disk` implements it on files and in memory, and the simulator implements it with fault
 * injection. Paths are absolute and normalized, with `/` as the separator.
 *
 * Writes go to the page cache. A write that returns `true` is complete. One that returns `false` is in flight and ends
 * with a `DiskCompletion` in a later tick, as do requested flushes, reads and removals. `tryRead` is for reads that the
 * page cache may serve synchronously. Any failure takes its log directory offline: the log never retries. A rename or
 * removal that Windows refuses because a file is open is not a failure: `broker/runtime/disk/deferring-disk.ts` completes it
 * later.
 */
import type { BatchChecks, UncheckedLog } from './batch-checks.ts';

export type FileHandle = number;

export type DiskCompletion =
  | { readonly kind: 'written'; readonly writeId: number; readonly error: Error | null }
  | { readonly kind: 'flushed'; readonly flushId: number; readonly error: Error | null }
  | { readonly kind: 'removed'; readonly removeId: number; readonly error: Error | null }
  | {
      readonly kind: 'read';
      readonly readId: number;
      /** Number of bytes read into the target. It is less than requested only at the end of the file. */
      readonly sizeBytes: number;
      readonly error: Error | null;
    };

export function idOf(completion: DiskCompletion): number {
  if (completion.kind === 'written') return completion.writeId;
  if (completion.kind === 'flushed') return completion.flushId;
  return completion.kind === 'removed' ? completion.removeId : completion.readId;
}

export type FileInfo = {
  readonly name: string;
  readonly isDirectory: boolean;
  /** Whether a measured entry is a symbolic link to a directory. `isDirectory` is then false, so that no walk follows it. */
  readonly linksToDirectory?: true;
  /** Whether a measured entry is a broken symbolic link. `list` throws instead if a broker needs a file of that name. */
  readonly isBrokenLink?: true;
  readonly sizeBytes: number;
  /** Wall-clock modification time of a file. -1 for a directory, or if the disk does not track times. */
  readonly modifiedAtMs: number;
};

/** The space of a disk that keeps its files in memory. */
export interface DiskSpace {
  /** Whether `odradek.memory.bytes` sets the limit. Otherwise the limit follows the free memory. */
  readonly isFixed: boolean;
  /** The size above which the broker rejects the records of producers. For metrics only, like `usedBytes`. */
  readonly limitBytes: number;
  /** For metrics only, because a recording does not have it. */
  readonly usedBytes: number;
  /** Returns `limitBytes`, through a call that a recording captures. The disk itself rejects nothing. */
  measureLimit(): number;
  /** Returns `usedBytes`. */
  measure(): number;
}

export interface Disk {
  readonly space?: DiskSpace | undefined;
  /** Maximum number of open files: about half of the process's descriptor limit, leaving the rest for sockets. */
  readonly openFilesMax: number;
  /** Called when the process is out of file descriptors. Closes an idle file, or returns false if there is none. */
  closeOne?: () => boolean;
  /** Opens for reading and writing; creates the file when it is missing and `create` is set. */
  open(path: string, create: boolean): FileHandle;
  close(file: FileHandle): void;
  sizeBytes(file: FileHandle): number;

  /**
   * Writes the buffers consecutively from `positionBytes`. Returns true if the write is complete and the buffers can be
   * reused. Returns false if they stay in use until the completion with this `writeId`. Throws on an I/O error.
   */
  write(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean;
  /** Writes synchronously, for recovery, segment roll and clean shutdown. Throws on an I/O error. */
  writeSync(file: FileHandle, positionBytes: number, buffer: Uint8Array): void;
  /** Reads into `target` synchronously. Use it only at startup and for indexes and control files. */
  readSync(file: FileHandle, positionBytes: number, target: Uint8Array): number;
  /**
   * Reads into `target` if the read is expected to be fast, and returns the number of bytes read. Returns null if it
   * may block; the caller then uses `requestRead`. Throws on an I/O error.
   */
  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null;
  requestRead(file: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void;
  /** Starts an asynchronous fdatasync of the file. */
  requestFlush(file: FileHandle, flushId: number): void;
  requestFlushDirectory(path: string, flushId: number): void;
  /** Flushes synchronously, for startup, clean shutdown and small control files. */
  flushSync(file: FileHandle): void;
  flushDirectorySync(path: string): void;
  truncate(file: FileHandle, sizeBytes: number): void;

  /**
   * Returns whether file names in this existing directory are case-insensitive. If a disk does not implement the
   * method, its names are treated as case-sensitive.
   */
  ignoresCase?(directory: string): boolean;
  /** Follows a symbolic link, and so returns false for a broken one. */
  exists(path: string): boolean;
  /** Returns whether the path is a symbolic link, broken or not. A disk without links omits the method. */
  isLink?(path: string): boolean;
  makeDirectory(path: string): void;
  /**
   * Lists a directory. A stat call costs as much as listing several entries, so entries for which `measured` returns
   * false may lack their size and time.
   */
  list(path: string, measured?: (name: string) => boolean): FileInfo[];
  rename(from: string, to: string): void;
  /** Removes a file synchronously. This is slow for a large file, so use `requestRemove` while serving clients. */
  remove(path: string): void;
  /**
   * Removes a file asynchronously. A missing file is not an error, because the file's directory may be renamed before
   * the removal runs.
   */
  requestRemove(path: string, removeId: number): void;
  removeDirectory(path: string): void;
  /** Reads a small file whole, such as a checkpoint or meta.properties. Returns null if it is missing. */
  readFile(path: string): Buffer | null;
  /** Writes `path + '.tmp'` and renames it to `path`. With `durable`, also flushes the file and its directory. */
  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void;
  totalSpaceBytes(path: string): number;
  usableSpaceBytes(path: string): number;

  /**
   * Starts threads that validate the batches of these logs during recovery. `threadsMax` includes the loading thread.
   * If the method is missing or returns null, the loading thread validates everything itself.
   */
  startChecks?(logs: readonly UncheckedLog[], threadsMax: number): BatchChecks | null;

  /**
   * Returns the results of the asynchronous operations that finished since the last call, in the order of completion.
   */
  takeCompletions(): readonly DiskCompletion[];
}

/** Returns whether an error has the code of a system call, such as EIO. Those of Node and zlib have an underscore. */
export function isDiskError(error: unknown): boolean {
  return /^(E[A-Z\d]+$|unknown)/i.test(String((error as { code?: unknown }).code));
}

/** Fsyncs a file if it exists. */
export function flushFileSync(disk: Disk, path: string): void {
  if (disk.exists(path)) withFile(disk, path, false, (handle) => disk.flushSync(handle));
}

type FileUse<Result> = (handle: FileHandle) => Result;

export function withFile<T>(disk: Disk, path: string, create: boolean, use: FileUse<T>): T {
  const handle = disk.open(path, create);
  try {
    return use(handle);
  } finally {
    disk.close(handle);
  }
}
