/**
 * Runs tasks (`task.ts`) in slices. The runner charges the tick's budget, makes the disk requests and routes their
 * completions, pins the files meanwhile, ends a task whose log has changed, and takes a failed log directory offline.
 * Appends and fetches do not pass through it.
 */
import { assert } from '../../../base/assert.ts';
import { type Disk, type DiskCompletion, idOf } from '../disk.ts';
import { type FilePool, LogFile } from '../file-pool.ts';
import type { LogDirectory } from '../log-directory.ts';
import { DIRECTORY, type FlushTarget, type Need, runBlocking, type Task } from './task.ts';
import type { BudgetShare, TickBudget } from './tick-budget.ts';

/** The part of `LogStore` that tasks run on. */
export type TaskHost = {
  readonly disk: Disk;
  readonly files: FilePool;
  readonly budget: TickBudget;
  nextId(): number;
  attempt(directory: LogDirectory, doing: string, action: () => void): boolean;
  fail(directory: LogDirectory, doing: string, error: unknown): void;
};

/** Where a task works. A task that spans log directories has no scope, and guards its own disk calls with `attempt`. */
export type TaskScope = {
  /** An I/O error takes this directory offline, which ends the task. */
  readonly logDirectory: LogDirectory;
  /** The activity for the error message, such as "cleaning /data/orders-0". */
  readonly doing: string;
  /** Returns whether the task must end instead of continuing. Its `finally` blocks then run. */
  readonly isStale?: () => boolean;
};

/** Node's thread pool has four threads, so one lane leaves a thread for the metadata log and for producers. */
const FLUSHES_PER_LANE_MAX = 3;

export class TaskRunner {
  readonly host: TaskHost;
  private readonly inFlight: Map<number, (completion: DiskCompletion) => void> = new Map();
  /** The fsyncs in flight. Each kind has its own limit, so that no acknowledgement waits for the cleaner or for retention. */
  readonly flushCounts: Record<'log' | 'task', number> = { log: 0, task: 0 };

  constructor(host: TaskHost) {
    this.host = host;
  }

  get pendingCount(): number {
    return this.inFlight.size;
  }

  /** Returns whether a lane with this many fsyncs in flight may start another. No lane takes the last one. */
  mayFlush(ownCount: number): boolean {
    const ownMax = Math.min(FLUSHES_PER_LANE_MAX, this.host.files.inFlightMax);
    return ownCount < ownMax && this.flushCounts.task <= ownMax;
  }

  /** Lanes that come and go must be given a share, because the budget keeps each share that it creates. */
  newLane(share: BudgetShare = this.host.budget.newShare()): Lane {
    return new Lane(this, share);
  }

  /** Returns false if the request is not one of the runner's. */
  onCompleted(completion: DiskCompletion): boolean {
    const handle = this.inFlight.get(idOf(completion));
    this.inFlight.delete(idOf(completion));
    handle?.(completion);
    return handle !== undefined;
  }

  /** Keeps `file` open until the request with this id has completed. */
  track(id: number, file: LogFile | null, onDone: (completion: DiskCompletion) => void): void {
    const { files } = this.host;
    if (file !== null) files.pin(file);
    this.inFlight.set(id, (completion) => {
      if (file !== null) files.unpin(file);
      onDone(completion);
    });
  }

  /** Starts an fsync in the thread pool. Returns false, and never calls `onDone`, if the target is gone or offline. */
  startFlush(
    kind: 'log' | 'task',
    { owner, file: name }: FlushTarget,
    onDone: () => void,
  ): boolean {
    const { host } = this;
    const { disk, files } = host;
    const doing = `flushing ${owner.directory}`;
    const countBefore = this.flushCounts[kind];
    if (owner.isDeleted) return false;
    host.attempt(owner.logDirectory, doing, () => {
      const file = typeof name === 'string' ? new LogFile(`${owner.directory}/${name}`) : name;
      // A file that is opened only for its fsync is closed afterwards.
      file.isRetired ||= file !== name;
      const id = host.nextId();
      if (name === DIRECTORY) disk.requestFlushDirectory(owner.directory, id);
      else if (files.isGone(file)) return;
      else disk.requestFlush(files.use(file), id);
      this.flushCounts[kind]++;
      this.track(id, file, ({ error }) => {
        this.flushCounts[kind]--;
        if (error !== null && !owner.isDeleted) host.fail(owner.logDirectory, doing, error);
        onDone();
      });
    });
    return this.flushCounts[kind] > countBefore;
  }
}

/** The tasks of one kind of work, which run one after another. Its owner calls `advance`, and thereby sets the pace. */
export class Lane {
  /** The total size of the reads that have begun. */
  readBytes = 0;
  /** The steps that tasks have run, and the fsyncs that they have started. */
  stepCount = 0;
  private readonly runner: TaskRunner;
  private readonly share: BudgetShare;
  private readonly queue: { readonly task: Task; readonly scope: TaskScope | null }[] = [];
  /** What the first task waits for: a condition, fsyncs that have not started (last first), and requests in flight. */
  private condition: (() => boolean) | null = null;
  private unflushed: FlushTarget[] = [];
  private pendingCount = 0;
  private lastReadBytes = 0;

  constructor(runner: TaskRunner, share: BudgetShare) {
    this.runner = runner;
    this.share = share;
  }

  get isEmpty(): boolean {
    return this.queue.length === 0;
  }

  /** Whether `advance` has work. Otherwise the lane is empty, or waits for something that causes a tick. */
  get isDue(): boolean {
    if (this.isEmpty) return false;
    if (this.unflushed.length > 0) return this.runner.mayFlush(this.pendingCount);
    return this.pendingCount === 0 && (this.condition === null || this.isStale || this.condition());
  }

  get isWaiting(): boolean {
    return !this.isEmpty && !this.isDue;
  }

  add(task: Task, scope: TaskScope | null = null): this {
    this.queue.push({ task, scope });
    return this;
  }

  /** Runs tasks until one waits or ends its slice, or the budget is spent. */
  advance(): void {
    while (this.isDue && !this.share.isSpent) {
      this.stepCount++;
      const target = this.unflushed.pop();
      if (target !== undefined) {
        if (this.runner.startFlush('task', target, () => this.pendingCount--)) this.pendingCount++;
      } else if (this.isStale) this.endFirst();
      else if (this.resume() === 'slice') return;
    }
  }

  /** Runs all tasks to their end, whatever the budget. */
  finish(): void {
    assert(
      !this.isWaiting && this.unflushed.length === 0,
      'only tasks without requests can finish at once',
    );
    for (const { task } of this.queue.splice(0)) runBlocking(this.runner.host, task);
  }

  /** Ends all tasks where they are. */
  stop(): void {
    while (!this.isEmpty) this.endFirst();
  }

  private get isStale(): boolean {
    const { scope } = this.queue[0]!;
    return scope !== null && (scope.logDirectory.error !== null || scope.isStale?.() === true);
  }

  private endFirst(): void {
    this.condition = null;
    this.unflushed = [];
    this.queue.shift()!.task.return();
  }

  private resume(): Need | null {
    const { task, scope } = this.queue[0]!;
    this.condition = null;
    try {
      const { done, value: need } = task.next(this.lastReadBytes);
      if (done) this.queue.shift();
      else if (typeof need === 'number') this.share.spend(need);
      else if (typeof need === 'function') this.condition = need;
      else if (need === 'slice') return need;
      else if (need.kind === 'flush') this.unflushed = need.targets.toReversed();
      else this.request(need, scope);
    } catch (error) {
      if (scope === null) throw error;
      this.runner.host.fail(scope.logDirectory, scope.doing, error);
    }
    return null;
  }

  /** A read or write that the page cache can serve completes at once. */
  private request(
    need: Extract<Need, { kind: 'read' | 'write' | 'remove' }>,
    scope: TaskScope | null,
  ): void {
    assert(scope !== null, 'a task that reads, writes or removes has a log directory');
    const { host } = this.runner;
    const { disk, files } = host;
    const id = host.nextId();
    if (need.kind === 'remove') {
      disk.requestRemove(need.path, id);
    } else if (need.kind === 'write') {
      if (disk.write(files.use(need.file), need.positionBytes, [need.bytes], id)) return;
    } else {
      this.readBytes += need.bytes.length;
      this.lastReadBytes = disk.tryRead(files.use(need.file), need.positionBytes, need.bytes) ?? -1;
      if (this.lastReadBytes >= 0) return;
      disk.requestRead(files.use(need.file), need.positionBytes, need.bytes, id);
    }
    this.pendingCount++;
    this.runner.track(id, need.kind === 'remove' ? null : need.file, (completion) => {
      this.pendingCount--;
      if (completion.kind === 'read') this.lastReadBytes = completion.sizeBytes;
      if (completion.error !== null) host.fail(scope.logDirectory, scope.doing, completion.error);
    });
  }
}
