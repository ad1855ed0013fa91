/**
 * Deletes files and directories that were renamed for deletion, after a delay and without blocking the event loop.
 *
 * Freeing a file's pages takes 70 us per megabyte on tmpfs (85 ms for a topic of 1.2 GB), and making a rename durable
 * takes an fsync. Both run asynchronously, one at a time, to leave the disk free for other work. Small files are
 * removed synchronously, with a limit per tick.
 *
 * Invariant: a log's files are deleted only after the rename of its directory is durable. Otherwise a crash could
 * restore a partly deleted log.
 */
import type { Disk } from '../disk.ts';
import type { LogDirectory } from '../log-directory.ts';

/** The part of `LogStore` that `Deletions` depends on. */
export type DeletionPorts = {
  /** Whether a clean shutdown has begun. No further deletion starts after that. */
  readonly isClosing: boolean;
  nextId(): number;
  attempt(directory: LogDirectory, doing: string, action: () => void): boolean;
  fail(directory: LogDirectory, doing: string, error: unknown): void;
};

type Waiting = {
  readonly deadlineMs: number;
  readonly directory: LogDirectory;
  readonly path: string;
  readonly isDirectory: boolean;
};

type Step = {
  /** `flush`: fsync this directory. `tree`: delete this directory recursively. `file`: delete this file. */
  readonly kind: 'flush' | 'tree' | 'file';
  readonly directory: LogDirectory;
  readonly path: string;
  readonly sizeBytes: number;
};

const SMALL_BYTES_MAX = 256 * 1024;
/** Maximum number of files and directories processed per tick. Each takes 5 to 20 us. */
const STEPS_PER_TICK_MAX = 64;

export class Deletions {
  private readonly store: DeletionPorts;
  private readonly disk: Disk;
  private waiting: Waiting[];
  private nextDueAtMs: number;
  /** Stack of the deletion and fsync steps that are ready to run. The last element runs next. */
  private readonly steps: Step[];
  private inFlight: { readonly id: number; readonly step: Step } | null;

  constructor(store: DeletionPorts, disk: Disk) {
    this.store = store;
    this.disk = disk;
    this.waiting = [];
    this.nextDueAtMs = Infinity;
    this.steps = [];
    this.inFlight = null;
  }

  /**
   * Schedules `path` for deletion at `deadlineMs`. The delay lets in-flight reads finish and lets an operator rescue
   * the files.
   */
  add(directory: LogDirectory, path: string, isDirectory: boolean, deadlineMs: number): void {
    this.waiting.push({ deadlineMs, directory, path, isDirectory });
    this.nextDueAtMs = Math.min(this.nextDueAtMs, deadlineMs);
  }

  /** Makes all scheduled deletions due now. */
  makeAllDue(nowMs: number): void {
    this.waiting = this.waiting.map((one) => ({ ...one, deadlineMs: nowMs }));
    if (this.waiting.length > 0) this.nextDueAtMs = nowMs;
  }

  /**
   * Whether an asynchronous removal or directory fsync is in flight. A clean shutdown waits for that operation, so that
   * the operation cannot race with the next startup.
   */
  get isInFlight(): boolean {
    return this.inFlight !== null;
  }

  /**
   * Returns the time at which `advance` must run next. Returns Infinity during shutdown, and while a disk request is in
   * flight, because the request's completion triggers a tick.
   */
  nextDeadlineMs(): number {
    if (this.inFlight !== null || this.store.isClosing) return Infinity;
    return this.steps.length > 0 ? -Infinity : this.nextDueAtMs;
  }

  advance(nowMs: number): void {
    if (this.store.isClosing) return;
    if (nowMs >= this.nextDueAtMs) this.takeDue(nowMs);
    for (let count = 0; count < STEPS_PER_TICK_MAX; count++) {
      if (this.inFlight !== null) return;
      const step = this.steps.pop();
      if (step === undefined) return;
      this.store.attempt(step.directory, describeStep(step), () => this.run(step));
    }
  }

  /** Handles a disk completion. Returns false if the id does not belong to a deletion. */
  onCompleted(id: number, error: Error | null): boolean {
    if (this.inFlight?.id !== id) return false;
    const { step } = this.inFlight;
    this.inFlight = null;
    if (error !== null) this.store.fail(step.directory, describeStep(step), error);
    return true;
  }

  private takeDue(nowMs: number): void {
    const directories = new Set<LogDirectory>();
    const left: Waiting[] = [];
    this.nextDueAtMs = Infinity;
    for (const one of this.waiting) {
      const { deadlineMs, directory, path, isDirectory } = one;
      if (deadlineMs > nowMs) {
        this.nextDueAtMs = Math.min(this.nextDueAtMs, deadlineMs);
        left.push(one);
        continue;
      }
      if (isDirectory) directories.add(directory);
      const kind = isDirectory ? 'tree' : 'file';
      // The size is unknown and the file may be a segment, so treat it as large.
      this.steps.push({ kind, directory, path, sizeBytes: Infinity });
    }
    this.waiting = left;
    for (const directory of directories) {
      this.steps.push({ kind: 'flush', directory, path: directory.path, sizeBytes: 0 });
    }
  }

  private run(step: Step): void {
    const { disk } = this;
    const { kind, path } = step;
    if (kind === 'flush') {
      this.begin(step, (id) => disk.requestFlushDirectory(path, id));
    } else if (!disk.exists(path)) {
      return;
    } else if (kind === 'tree') {
      this.openTree(step);
    } else if (step.sizeBytes <= SMALL_BYTES_MAX) {
      disk.remove(path);
    } else {
      this.begin(step, (id) => disk.requestRemove(path, id));
    }
  }

  /**
   * Removes the directory if it is empty. Otherwise queues the deletion of its entries, then of the directory itself.
   */
  private openTree(step: Step): void {
    const { directory, path } = step;
    const entries = this.disk.list(path);
    if (entries.length === 0) {
      this.disk.removeDirectory(path);
      return;
    }
    this.steps.push(step);
    for (const { name, isDirectory, sizeBytes } of entries) {
      const kind = isDirectory ? 'tree' : 'file';
      this.steps.push({ kind, directory, path: `${path}/${name}`, sizeBytes });
    }
  }

  private begin(step: Step, request: (id: number) => void): void {
    const id = this.store.nextId();
    request(id);
    this.inFlight = { id, step };
  }
}

function describeStep({ kind, path }: Step): string {
  return kind === 'flush' ? `flushing ${path}` : `deleting ${path}`;
}
