/**
 * Keeps the number of open files bounded: files open when used, and the one unused for longest is
 * closed when there are too many. A pinned file (a write, read or flush is in flight, or a response
 * references it) stays open.
 *
 * Writes, flushes and reads each wait once `inFlightMax` of their kind are in flight. The log therefore makes progress
 * with `reservedFiles` descriptors, however many partitions it has.
 */
import type { Disk, FileHandle } from './disk.ts';

const CLOSED = -1;
/**
 * Maximum number of disk requests of one kind (write, flush or read) in flight. The value gives each of the four
 * threads in Node's thread pool a few requests, enough to keep the pool busy until the next tick.
 */
const IN_FLIGHT_MAX = 16;
/** File descriptors reserved for tasks, for the metadata log's fsync, and for files that a synchronous step opens briefly. */
const OTHER_FILES = 8;

function inFlightMaxOf(openFilesMax: number): number {
  return Math.max(1, Math.min(IN_FLIGHT_MAX, Math.floor(openFilesMax / 8)));
}

/**
 * Returns the minimum number of file descriptors that the logs need to make progress, given the disk's `openFilesMax`.
 */
export function reservedFiles(openFilesMax: number): number {
  return 3 * inFlightMaxOf(openFilesMax) + OTHER_FILES;
}

export class LogFile {
  /** Current path. It changes when the file or its directory is renamed; an open handle stays valid. */
  path: string;
  handle: FileHandle = CLOSED;
  pins = 0;
  /** Whether the file pool closes the file as soon as no I/O on it is in flight, for example because it was deleted. */
  isRetired = false;

  constructor(path: string) {
    this.path = path;
  }
}

export class FilePool {
  readonly inFlightMax: number;
  private readonly disk: Disk;
  private readonly openMax: number;
  /** The open files, least recently used first. */
  private readonly open: Set<LogFile> = new Set();

  constructor(disk: Disk, openMax: number) {
    this.inFlightMax = inFlightMaxOf(disk.openFilesMax);
    this.disk = disk;
    this.openMax = openMax;
    // Let the disk close an idle log file when the process runs out of descriptors, instead of failing the log
    // directory.
    disk.closeOne = () => this.closeOldest();
  }

  get openCount(): number {
    return this.open.size;
  }

  /**
   * Opens the file if needed and returns its handle, which is valid until the next call unless the file is pinned.
   * Throws if the file cannot be opened.
   */
  use(file: LogFile): FileHandle {
    if (file.handle === CLOSED) {
      if (this.open.size >= this.openMax) this.closeOldest();
      file.handle = this.disk.open(file.path, true);
    } else {
      this.open.delete(file);
    }
    this.open.add(file);
    return file.handle;
  }

  /** Whether the file is closed and was deleted or moved. Calling `use` on it would create an empty file. */
  isGone(file: LogFile): boolean {
    return file.isRetired && file.handle === CLOSED && !this.disk.exists(file.path);
  }

  pin(file: LogFile): void {
    file.pins++;
  }

  unpin(file: LogFile): void {
    file.pins--;
    if (file.pins === 0 && file.isRetired) this.close(file);
  }

  close(file: LogFile): void {
    if (file.handle === CLOSED) return;
    this.open.delete(file);
    const handle = file.handle;
    file.handle = CLOSED;
    this.disk.close(handle);
  }

  /**
   * Closes a file that is about to be deleted or moved. If I/O on the file is in flight, it is closed when that I/O
   * ends.
   */
  retire(file: LogFile): void {
    file.isRetired = true;
    if (file.pins === 0) this.close(file);
  }

  private closeOldest(): boolean {
    for (const file of this.open) {
      if (file.pins > 0) continue;
      this.close(file);
      return true;
    }
    return false;
  }
}
