/**
 * Wraps the cleaner's reads, writes and flushes as generator steps. An operation that the page cache can serve
 * completes synchronously. Otherwise the generator yields until the completion arrives in a later tick. At most one
 * operation is in flight.
 */
import type { FileHandle } from '../disk.ts';
import type { LogFile } from '../file-pool.ts';
import type { LogStore } from '../state/log-store.ts';

/**
 * The reason why the cleaner's generator yielded. `slice`: the cleaner has done all the work that it may do in one
 * tick. `io`: the cleaner is waiting for a disk operation to complete.
 */
export type CleanerStep = 'slice' | 'io';

export type CleanerSteps<Result> = Generator<CleanerStep, Result, undefined>;

/** An I/O error during cleaning, as opposed to corrupt data in the log. */
export class CleanerDiskError extends Error {}

const NOTHING_PENDING = 0;

export class CleanerIo {
  /** The total size of the reads that have begun. */
  readBytes = 0;
  private readonly store: LogStore;
  private pendingId: number;
  private sizeBytes: number;
  private error: Error | null;

  constructor(store: LogStore) {
    this.store = store;
    this.pendingId = NOTHING_PENDING;
    this.sizeBytes = 0;
    this.error = null;
  }

  get isPending(): boolean {
    return this.pendingId !== NOTHING_PENDING;
  }

  /** Handles a disk completion. Returns false if the id does not belong to the cleaner. */
  onCompleted(id: number, sizeBytes: number, error: Error | null): boolean {
    if (id !== this.pendingId) return false;
    this.pendingId = NOTHING_PENDING;
    this.sizeBytes = sizeBytes;
    this.error = error;
    return true;
  }

  /** Reads into `target` and returns the number of bytes read. */
  *read(file: LogFile, positionBytes: number, target: Buffer): CleanerSteps<number> {
    const { disk } = this.store;
    this.readBytes += target.length;
    yield* this.wait(file, (handle, id) => {
      const sizeBytes = disk.tryRead(handle, positionBytes, target);
      if (sizeBytes === null) disk.requestRead(handle, positionBytes, target, id);
      else this.sizeBytes = sizeBytes;
      return sizeBytes !== null;
    });
    return this.sizeBytes;
  }

  *write(file: LogFile, positionBytes: number, bytes: Buffer): CleanerSteps<void> {
    const { disk } = this.store;
    yield* this.wait(file, (handle, id) => disk.write(handle, positionBytes, [bytes], id));
  }

  *flush(file: LogFile): CleanerSteps<void> {
    const { disk } = this.store;
    yield* this.wait(file, (handle, id) => {
      disk.requestFlush(handle, id);
      return false;
    });
  }

  *flushDirectory(path: string): CleanerSteps<void> {
    const id = this.store.nextId();
    run(() => this.store.disk.requestFlushDirectory(path, id));
    this.pendingId = id;
    yield* this.untilCompleted();
  }

  private *wait(
    file: LogFile,
    start: (handle: FileHandle, id: number) => boolean,
  ): CleanerSteps<void> {
    const { files } = this.store;
    const id = this.store.nextId();
    const isDone = run(() => start(files.use(file), id));
    if (isDone) return;
    this.pendingId = id;
    files.pin(file);
    try {
      yield* this.untilCompleted();
    } finally {
      files.unpin(file);
    }
  }

  private *untilCompleted(): CleanerSteps<void> {
    while (this.pendingId !== NOTHING_PENDING) yield 'io';
    if (this.error !== null) throw new CleanerDiskError(this.error.message, { cause: this.error });
  }
}

/** Runs a synchronous disk operation for the cleaner and rethrows any error as a `CleanerDiskError`. */
export function run<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (error) {
    throw new CleanerDiskError((error as Error).message, { cause: error });
  }
}
