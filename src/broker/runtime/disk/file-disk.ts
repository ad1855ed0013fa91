/**
 * Implements the Disk port on a real file system, through node:fs.
 *
 * Writes are synchronous while the page cache absorbs them quickly. A write that takes longer than `SLOW_WRITE_MS`
 * indicates that the kernel is throttling that device. Writes to it then go through the thread pool, so that the event
 * loop keeps running, until one is fast again. A pool write is timed from the moment the loop is free to receive its
 * completion, so a long tick does not make a disk look slow. Reads switch in a similar way (`ReadLatencyTracker`).
 * Large writes also leave the event loop while they saturate it (`WriteLane`).
 */

import {
  closeSync,
  constants,
  existsSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  openSync,
  readdirSync,
  readFileSync,
  read as readLater,
  readSync,
  renameSync,
  rmdirSync,
  unlink,
  unlinkSync,
  writeSync,
  writev as writevLater,
  writevSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { BrokerLogger } from '../../../base/logger.ts';
import { makeDirectories } from '../../../platform/files/make-directories.ts';
import { isOpenRefused } from '../../../platform/files/sharing-violation.ts';
import { isLink } from '../../../platform/files/symbolic-links.ts';
import { nowMs as realNowMs, setImmediate } from '../../../platform/real-time.ts';
import type { BatchChecks, UncheckedLog } from '../../log/batch-checks.ts';
import type { Disk, DiskCompletion, FileHandle, FileInfo } from '../../log/disk.ts';
import { reservedFiles } from '../../log/file-pool.ts';
import { type DescriptorBudget, processDescriptors } from '../descriptor-budget.ts';
import { startBatchCheckThreads } from './batch-check-threads.ts';
import { checkMissingFile, isBelowFile, measureEntry, refuseBrokenLink } from './broken-links.ts';
import { diskSpace } from './disk-space.ts';
import { fileDescriptorOf, LinkedFiles } from './linked-files.ts';
import { ReadLatencyTracker } from './read-latency-tracker.ts';
import type { WriteLane } from './write-lane.ts';

const SLOW_WRITE_MS = 5;
/** The lane's writes are large, and their threads may also have to wait for a core. */
const SLOW_LANE_WRITE_MS = 50;
/** IOV_MAX on Linux. */
const BUFFERS_PER_WRITE_MAX = 1024;
const OPEN_FILES_MIN = 16;
const OPEN_FILES_MAX = 8192;
/** The descriptor limit assumed on systems where it cannot be read without a child process. */
const FILE_LIMIT_USUAL = 1024;
/**
 * Minimum number of file descriptors held in reserve for the log, because other code in this process opens descriptors
 * that `DescriptorBudget` does not count.
 */
const SPARE_FILES_MIN = 4;
/** Maximum retries of an open that fails because descriptors are exhausted or the file is locked (2 s in total). */
const OPEN_RETRIES_MAX = 100;
const OPEN_RETRY_INTERVAL_MS = 20;
const OPEN_READ_WRITE = constants.O_RDWR;
/** Flags to open a file or create it. 'a+' would ignore the position of a write, and 'w+' would truncate the file. */
const OPEN_OR_CREATE = constants.O_RDWR | constants.O_CREAT;
const OPEN_EMPTY = constants.O_WRONLY | constants.O_CREAT | constants.O_TRUNC;

const CASE_PROBES: readonly string[] = ['.lock', 'meta.properties'];

type Device = { isSlow: boolean; readonly reads: ReadLatencyTracker };

export class FileDisk implements Disk {
  readonly openFilesMax: number;
  closeOne: () => boolean;
  /** Set by a running broker. Offline tools have no event loop to relieve. */
  writeLane: WriteLane | null = null;
  /** Reports each symbolic link that a copy replaces, or whose target changes. */
  logger: Pick<BrokerLogger, 'warn'> | null = null;
  private readonly links: LinkedFiles = new LinkedFiles(this, (it) => this.logger?.warn(it));
  private readonly wake: () => void;
  private readonly nowMs: () => number;
  private completions: DiskCompletion[];
  private readonly deviceIdOf: (file: FileHandle) => number;
  private readonly devices: Map<number, Device>;
  private readonly deviceByFile: Map<FileHandle, Device>;
  private readonly openFiles: Set<FileHandle>;
  private readonly spareFiles: FileHandle[];
  private keepsSpares: boolean;
  private readonly budget: DescriptorBudget;
  /** Number of asynchronous requests in flight. */
  private pendingIoCount: number;
  private onQuiet: (() => void) | null;

  /** Creates the disk. `wake` is called when a completion is ready, to schedule a tick. */
  constructor(
    wake: () => void,
    nowMs: () => number = realNowMs,
    deviceIdOf: (file: FileHandle) => number = (file) => fstatSync(file).dev,
  ) {
    this.budget = processDescriptors();
    const half = Math.floor((this.budget.limit ?? FILE_LIMIT_USUAL) / 2);
    this.openFilesMax = Math.max(OPEN_FILES_MIN, Math.min(OPEN_FILES_MAX, half));
    this.closeOne = () => false;
    this.wake = wake;
    this.nowMs = nowMs;
    this.completions = [];
    this.deviceIdOf = deviceIdOf;
    this.devices = new Map();
    this.deviceByFile = new Map();
    this.openFiles = new Set();
    this.spareFiles = [];
    this.keepsSpares = false;
    this.pendingIoCount = 0;
    this.onQuiet = null;
  }

  /** Reserves spare descriptors until `dropSpareFiles`, so that connections cannot take those that the log needs. */
  keepSpareFiles(): void {
    // Windows has neither a descriptor limit nor /dev/null.
    this.keepsSpares = process.platform !== 'win32';
    this.keepSpares();
  }

  dropSpareFiles(): void {
    this.keepsSpares = false;
    this.keepSpares();
  }

  /** Closes all files without flushing, once no request is left in the thread pool. */
  async abandon(): Promise<void> {
    if (this.pendingIoCount > 0) {
      await new Promise<void>((resolve) => {
        this.onQuiet = resolve;
      });
    }
    this.dropSpareFiles();
    for (const file of [...this.openFiles]) this.links.onClosed(file);
    for (const file of [...this.openFiles]) this.close(file);
  }

  open(path: string, create: boolean): FileHandle {
    this.keepBudget();
    const flags = create ? OPEN_OR_CREATE : OPEN_READ_WRITE;
    const file = this.openNow(() => this.links.open(path, flags), true);
    this.openFiles.add(file);
    this.budget.usedCount++;
    this.keepSpares();
    return file;
  }

  close(file: FileHandle): void {
    if (this.openFiles.delete(file)) this.budget.usedCount--;
    this.deviceByFile.delete(file);
    this.links.onClosed(file);
    this.closeNow(file);
  }

  sizeBytes(file: FileHandle): number {
    return fstatSync(fileDescriptorOf(file)).size;
  }

  write(
    handle: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
  ): boolean {
    const file = this.links.writable(handle);
    const device = this.deviceOf(file);
    if (device.isSlow) {
      this.requestWrite(file, positionBytes, buffers, writeId, device, null);
      return false;
    }
    const lane = this.writeLane;
    if (lane?.accepts(device, buffers, this.pendingIoCount) === true) {
      lane.add(device, () =>
        this.requestWrite(file, positionBytes, buffers, writeId, device, lane),
      );
      return false;
    }
    const startMs = this.nowMs();
    let at = positionBytes;
    for (let i = 0; i < buffers.length; i += BUFFERS_PER_WRITE_MAX) {
      at = writeAllSync(file, at, buffers.slice(i, i + BUFFERS_PER_WRITE_MAX));
    }
    if (this.nowMs() - startMs > SLOW_WRITE_MS) device.isSlow = true;
    return true;
  }

  writeSync(handle: FileHandle, positionBytes: number, buffer: Uint8Array): void {
    const file = this.links.writable(handle);
    let done = 0;
    while (done < buffer.length) {
      done += writeSync(file, buffer, done, buffer.length - done, positionBytes + done);
    }
  }

  readSync(handle: FileHandle, positionBytes: number, target: Uint8Array): number {
    const file = fileDescriptorOf(handle);
    let done = 0;
    while (done < target.length) {
      const read = readSync(file, target, done, target.length - done, positionBytes + done);
      if (read === 0) break;
      done += read;
    }
    return done;
  }

  tryRead(file: FileHandle, positionBytes: number, target: Uint8Array): number | null {
    const { reads } = this.deviceOf(fileDescriptorOf(file));
    if (!reads.isFast) return null;
    const startMs = this.nowMs();
    const sizeBytes = this.readSync(file, positionBytes, target);
    reads.onReadInLoop(this.nowMs() - startMs);
    return sizeBytes;
  }

  requestRead(handle: FileHandle, positionBytes: number, target: Uint8Array, readId: number): void {
    const file = fileDescriptorOf(handle);
    this.pendingIoCount++;
    const { reads } = this.deviceOf(file);
    const more = (done: number): void => {
      readLater(file, target, done, target.length - done, positionBytes + done, (error, read) => {
        if (error === null && read > 0 && done + read < target.length) {
          more(done + read);
          return;
        }
        reads.onReadInPool();
        this.complete({ kind: 'read', readId, sizeBytes: done + (read ?? 0), error });
      });
    };
    more(0);
  }

  requestFlush(file: FileHandle, flushId: number): void {
    this.pendingIoCount++;
    const done = (error: Error | null): void => this.complete({ kind: 'flushed', flushId, error });
    if (this.links.isReadOnly(file)) done(null);
    else fdatasync(fileDescriptorOf(file), done);
  }

  requestFlushDirectory(path: string, flushId: number): void {
    // Windows cannot fsync a directory (KAFKA-13391).
    if (process.platform === 'win32') {
      this.pendingIoCount++;
      this.complete({ kind: 'flushed', flushId, error: null });
      return;
    }
    const directory = this.openNow(() => openSync(path, 'r'));
    this.pendingIoCount++;
    fsync(directory, (error) => {
      this.closeNow(directory);
      this.complete({ kind: 'flushed', flushId, error });
    });
  }

  flushSync(file: FileHandle): void {
    if (!this.links.isReadOnly(file)) fdatasyncSync(fileDescriptorOf(file));
  }

  flushDirectorySync(path: string): void {
    if (process.platform === 'win32') return;
    const directory = this.openNow(() => openSync(path, 'r'));
    try {
      fsyncSync(directory);
    } finally {
      this.closeNow(directory);
    }
  }

  truncate(file: FileHandle, sizeBytes: number): void {
    if (this.links.isLinked(file) && sizeBytes === this.sizeBytes(file)) return;
    ftruncateSync(this.links.writable(file, sizeBytes), sizeBytes);
  }

  /** Returns whether the directory is case-insensitive, by looking up `.lock` or `meta.properties` in upper case. */
  ignoresCase(directory: string): boolean {
    const name = CASE_PROBES.find((it) => existsSync(`${directory}/${it}`));
    return name !== undefined && existsSync(`${directory}/${name.toUpperCase()}`);
  }

  exists(path: string): boolean {
    return existsSync(path);
  }

  isLink(path: string): boolean {
    return isLink(path);
  }

  makeDirectory(path: string): void {
    refuseBrokenLink(path);
    makeDirectories(path);
  }

  list(path: string, measured: (name: string) => boolean = () => true): FileInfo[] {
    const entries = this.withBriefFile(() => readdirSync(path, { withFileTypes: true }));
    return entries.flatMap((entry): FileInfo | [] => {
      const isDirectory = entry.isDirectory();
      const { name } = entry;
      if (isDirectory || !measured(name)) {
        return { name, isDirectory, sizeBytes: 0, modifiedAtMs: -1 };
      }
      return measureEntry(path, name) ?? [];
    });
  }

  rename(from: string, to: string): void {
    renameSync(from, to);
    this.links.onRenamed(from, to);
  }

  remove(path: string): void {
    unlinkSync(path);
  }

  requestRemove(path: string, removeId: number): void {
    this.pendingIoCount++;
    unlink(path, (error) => {
      const isGone = error === null || error.code === 'ENOENT';
      this.complete({ kind: 'removed', removeId, error: isGone ? null : error });
    });
  }

  removeDirectory(path: string): void {
    if (lstatSync(path).isSymbolicLink()) unlinkSync(path);
    else rmdirSync(path);
  }

  readFile(path: string): Buffer | null {
    try {
      return this.withBriefFile(() => readFileSync(path), true);
    } catch (error) {
      checkMissingFile(path);
      if ((error as { code?: string }).code === 'ENOENT' && !isBelowFile(path)) return null;
      throw error;
    }
  }

  writeFileAtomic(path: string, content: Uint8Array, durable: boolean): void {
    const temporary = `${path}.tmp`;
    const file = this.openNow(() => this.links.open(temporary, OPEN_EMPTY));
    try {
      this.writeSync(file, 0, content);
      if (durable) fsyncSync(file);
    } finally {
      this.closeNow(file);
    }
    renameSync(temporary, path);
    if (durable) this.flushDirectorySync(dirname(path));
  }

  totalSpaceBytes(path: string): number {
    return diskSpace(path).totalBytes;
  }

  usableSpaceBytes(path: string): number {
    return diskSpace(path).usableBytes;
  }

  startChecks(logs: readonly UncheckedLog[], threadsMax: number): BatchChecks | null {
    return startBatchCheckThreads(logs, threadsMax);
  }

  takeCompletions(): readonly DiskCompletion[] {
    this.keepBudget();
    this.keepSpares();
    const taken = this.completions;
    this.completions = [];
    return taken;
  }

  private get reservedCount(): number {
    return reservedFiles(this.openFilesMax) + this.budget.sendingCount;
  }

  private openNow(open: () => FileHandle, waitsForLock = false): FileHandle {
    try {
      return this.withFile(open, waitsForLock);
    } catch (error) {
      this.keepSpares();
      throw error;
    }
  }

  private closeNow(file: FileHandle): void {
    closeSync(file);
    this.keepSpares();
  }

  /**
   * Runs an action that opens a file. After EMFILE or ENFILE, it closes a reserved descriptor or an idle log file and
   * runs the action again.
   *
   * In two cases it blocks the thread and retries for up to 2 s: if there is no descriptor left to close, and, with
   * `waitsForLock`, if another program has locked the file. Blocking is the last resort, because a failure takes the
   * log directory offline until a restart. Unlike a rename, an open cannot be deferred: the caller needs the file's
   * contents.
   */
  private withFile<Result>(action: () => Result, waitsForLock: boolean): Result {
    for (let retries = 0; ; ) {
      try {
        return action();
      } catch (error) {
        const { code } = error as { code?: string };
        const isExhausted = code === 'EMFILE' || code === 'ENFILE';
        if (isExhausted && this.freeDescriptor()) continue;
        const isTransient = isExhausted || (waitsForLock && isOpenRefused(error));
        if (!isTransient || retries++ === OPEN_RETRIES_MAX) throw error;
        sleepSync(OPEN_RETRY_INTERVAL_MS);
      }
    }
  }

  /**
   * Frees one descriptor after EMFILE, by closing a reserved `/dev/null` descriptor or else an idle log file. Returns
   * false if there is neither.
   */
  private freeDescriptor(): boolean {
    this.budget.onExhausted(this.nowMs());
    const spare = this.spareFiles.pop();
    if (spare === undefined) return this.closeOne();
    closeSync(spare);
    return true;
  }

  /** Like `withFile`, for an action that closes its descriptor before it returns. Refills the spare descriptors. */
  private withBriefFile<Result>(action: () => Result, waitsForLock = false): Result {
    try {
      return this.withFile(action, waitsForLock);
    } finally {
      this.keepSpares();
    }
  }

  /**
   * Opens or closes spare descriptors (on `/dev/null`) so that they and the open log files add up to the log's reserve.
   * Other code in this process then cannot take the descriptors that the log needs.
   */
  private keepSpares(): void {
    const { spareFiles } = this;
    const missing = this.reservedCount - this.openFiles.size;
    const wanted = this.keepsSpares ? Math.max(SPARE_FILES_MIN, missing) : 0;
    while (spareFiles.length > wanted) closeSync(spareFiles.pop()!);
    try {
      while (spareFiles.length < wanted) spareFiles.push(openSync('/dev/null', 'r'));
    } catch {
      // No descriptor is free for a spare now. `keepSpares` runs again when a file is closed.
    }
  }

  /**
   * Closes idle log files while the process is short of file descriptors, so that sockets can use them. At least
   * `reservedCount` files may stay open.
   */
  private keepBudget(): void {
    while (this.openFiles.size > this.reservedCount && this.budget.isExceeded(this.nowMs)) {
      if (!this.closeOne()) return;
    }
  }

  private deviceOf(file: FileHandle): Device {
    let device = this.deviceByFile.get(file);
    if (device !== undefined) return device;
    const id = this.deviceIdOf(file);
    device = this.devices.get(id) ?? { isSlow: false, reads: new ReadLatencyTracker() };
    this.devices.set(id, device);
    this.deviceByFile.set(file, device);
    return device;
  }

  private requestWrite(
    file: FileHandle,
    positionBytes: number,
    buffers: readonly Uint8Array[],
    writeId: number,
    device: Device,
    lane: WriteLane | null,
  ): void {
    this.pendingIoCount++;
    let startMs = -1;
    // A saturated loop sees the end of the lane's writes late even on a fast device, so only its idle time counts for them.
    const idleAtStartMs = lane?.idleMs() ?? 0;
    if (lane === null) {
      setImmediate(() => {
        startMs = this.nowMs();
      });
    }
    const more = (left: readonly Uint8Array[], at: number): void => {
      const part = left.slice(0, BUFFERS_PER_WRITE_MAX);
      writevLater(file, part, at, (error, written) => {
        const rest = error === null ? remainingBuffers(left, written) : [];
        if (rest.length > 0) {
          more(rest, at + written);
          return;
        }
        // A slow device is written through the thread pool, and returns to synchronous writes after one fast write.
        // Timing starts at the next event loop iteration, so a write that completes before then counts as fast.
        if (lane === null) device.isSlow = startMs >= 0 && this.nowMs() - startMs > SLOW_WRITE_MS;
        else if (lane.idleMs() - idleAtStartMs > SLOW_LANE_WRITE_MS) device.isSlow = true;
        // The lane's next write starts first, so that the disk does not seem quiet in between.
        lane?.onEnded();
        this.complete({ kind: 'written', writeId, error });
      });
    };
    more(buffers, positionBytes);
  }

  private complete(completion: DiskCompletion): void {
    this.pendingIoCount--;
    if (this.pendingIoCount === 0) this.onQuiet?.();
    this.completions.push(completion);
    if (this.completions.length === 1) this.wake();
  }
}

function sleepSync(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs);
}

/** Returns the buffers that remain after a partial write of `writtenBytes`. */
function remainingBuffers(
  buffers: readonly Uint8Array[],
  writtenBytes: number,
): readonly Uint8Array[] {
  let i = 0;
  while (i < buffers.length && writtenBytes >= buffers[i]!.length) {
    writtenBytes -= buffers[i++]!.length;
  }
  const rest = buffers.slice(i);
  if (writtenBytes > 0) rest[0] = rest[0]!.subarray(writtenBytes);
  return rest;
}

/** Writes all buffers and returns the position after the last byte. */
function writeAllSync(
  file: FileHandle,
  positionBytes: number,
  buffers: readonly Uint8Array[],
): number {
  let totalBytes = 0;
  for (const buffer of buffers) totalBytes += buffer.length;
  let written = writevSync(file, buffers, positionBytes);
  const endBytes = positionBytes + totalBytes;
  // After a short write, which is rare, write the rest one buffer at a time.
  for (const buffer of buffers) {
    if (written >= buffer.length) {
      written -= buffer.length;
      positionBytes += buffer.length;
      continue;
    }
    while (written < buffer.length) {
      const at = positionBytes + written;
      written += writeSync(file, buffer, written, buffer.length - written, at);
    }
    written = 0;
    positionBytes += buffer.length;
  }
  return endBytes;
}
