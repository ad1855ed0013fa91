/**
 * State shared by all logs of a broker: the disk, the pool of open files, the in-memory cache of the newest records
 * (`Tail`), reads of older records from disk (`ColdReads`), and the queues of pending work and events. The store
 * enforces one rule: any I/O error takes its log directory offline until restart, and nothing is retried (KIP-112). The
 * exception is a full disk in a scratch area, which fails only that area's log.
 */

import { AssertionError } from '../../../base/assert.ts';
import type { SnapshotPeriod } from '../../../base/data-age.ts';
import { isFullDiskError } from '../../../base/full-disk.ts';
import type { BrokerLogger } from '../../../base/logger.ts';
import type { Prng } from '../../../base/prng.ts';
import type { Uuid } from '../../../base/uuid.ts';
import { ColdReads, type ReadLog } from '../cache/cold-reads.ts';
import { LentFiles } from '../cache/lent-files.ts';
import { ReadAhead } from '../cache/read-ahead.ts';
import { Tail } from '../cache/tail.ts';
import type { Disk, DiskCompletion } from '../disk.ts';
import { FilePool } from '../file-pool.ts';
import { type IsHeld, type LogDirectory, realDirectory } from '../log-directory.ts';
import { ProducerAppend } from '../producers/producer-append.ts';
import type { Segment } from '../segments/segment.ts';
import type { Sendfile } from '../sendfile.ts';
import type { SetAsideFile } from '../set-aside-file.ts';
import { Deletions } from '../tasks/deletions.ts';
import type { FileOwner } from '../tasks/task.ts';
import { type Lane, TaskRunner } from '../tasks/task-runner.ts';
import { type BudgetShare, Cost, TickBudget } from '../tasks/tick-budget.ts';
import { SkippedTime } from './skipped-time.ts';
import { WriteSlots } from './write-slots.ts';

const RECALL_BYTES_PER_TICK = 8 * 1024 * 1024;
const UNTIMED_CHECK_BYTES_PER_TICK = 64 * 1024 * 1024;
/**
 * Maximum number of partition directories created per tick. Each takes 50 us, so ten thousand new partitions would
 * otherwise stall a tick.
 */
const NEW_DIRECTORIES_PER_TICK_MAX = 100;

/** The part of a log's `WriteQueue` that the store calls. */
export type QueuedWrites = { run(): void; onWritten(error: Error | null): void };

/** The part of a log's `LogFlush` that the store calls. `start` returns false while the flush waits for a write. */
export type QueuedFlush = { readonly isUrgent: boolean; start(): boolean };

/** The part of `LogState` that the store calls to create a new log's directory. */
type UncreatedLog = { ensureDirectory(): void };

/** The files that list all logs of a directory, and that one log may need to be durable at once. Each call blocks on an fsync. */
export type CheckpointWrites = {
  saveLogStart(log: object): void;
  /** Writes the checkpoints that may be ahead, and clears `checkpointsAreAhead`. */
  saveMovedBack(): void;
  saveTopicIds(directory: LogDirectory): void;
};

export type LogStoreOptions = {
  readonly tailBytesMax: number;
  readonly coldReadBytesMax: number;
  readonly openFilesMax: number;
  readonly directories: readonly LogDirectory[];
  readonly isHeld: IsHeld;
  readonly releaseFrame: (frame: Buffer) => void;
  readonly sendfile?: Sendfile | undefined;
  producerIdExpirationMs: number;
  readonly fileDeleteDelayMs: number;
  readonly recoveryThreads: number;
  readonly isInMemory: boolean;
  /** `odradek.read.trust.ms` */
  readonly trustMs: number;
};

/** A check of a segment that readers wait for under `readId`. `isSuspected` means that one has seen a sign of damage. */
export type WantedCheck = { readonly log: ReadLog; readonly readId: number; isSuspected: boolean };

/** A partition that may have lost records while the broker was down (`recovery/suspected-losses.ts`). */
export type SuspectedLoss = {
  readonly topic: string;
  readonly partition: number;
  /** The zero UUID if the log is missing or has no topic id. */
  readonly topicId: Uuid;
  /** The offset that the log had reached, or 0 if its end is intact. */
  readonly formerEndOffset: number;
  readonly highWatermark: number;
  readonly description: string;
};

export class LogStore {
  readonly disk: Disk;
  readonly files: FilePool;
  readonly budget: TickBudget = new TickBudget();
  /** The budget's account for the rolls that appends cause. */
  readonly rolls: BudgetShare = this.budget.newShare();
  /** The active segments whose roll did not fit into its tick, with their `topic-partition`. */
  readonly lateRolls: Map<Segment, string> = new Map();
  readonly runner: TaskRunner = new TaskRunner(this);
  /** The writes of leader epoch checkpoints that only drop deleted epochs. */
  readonly epochWrites: Lane = this.runner.newLane();
  /** The renames of the directories of deleted topics. */
  readonly removals: Lane = this.runner.newLane();
  readonly tail: Tail;
  readonly coldReads: ColdReads;
  /** Null if records are always copied. */
  readonly lentFiles: LentFiles | null;
  readonly readAhead: ReadAhead | null;
  readonly producerAppend: ProducerAppend;
  readonly logger: BrokerLogger;
  readonly prng: Prng;
  readonly options: LogStoreOptions;
  /** Write queues with pending writes, each listed once. */
  readonly dirty: QueuedWrites[] = [];
  /** Logs with a requested flush, each listed once. */
  readonly wantFlush: QueuedFlush[] = [];
  /** New logs whose directories have not been created yet. */
  readonly uncreatedLogs: Set<UncreatedLog> = new Set();
  /** How many more partition directories this tick may create. */
  newDirectoriesLeft: number = NEW_DIRECTORIES_PER_TICK_MAX;
  readonly failedDirectories: LogDirectory[] = [];
  /**
   * Partitions that exist on disk but cannot be loaded, with their log directory. An empty log must not replace them.
   */
  readonly unloadable: Map<string, LogDirectory> = new Map();
  /** The files of truncated records that startup has found, until the broker takes them. */
  readonly foundSetAside: SetAsideFile[] = [];
  /** The partitions that startup has found incomplete, until the broker takes them. */
  readonly suspectedLosses: SuspectedLoss[] = [];
  /** The segments to check, in order (`repair/requested-checks.ts`). */
  readonly wantedChecks: Map<Segment, WantedCheck> = new Map();
  /** The logs whose damage has changed, until the broker takes them. */
  readonly damagedLogs: Set<ReadLog> = new Set();
  /** The damaged indexes, snapshots and control files that were rebuilt while the broker was running. */
  rebuiltFileCount = 0;
  /** Whether startup has found a metadata log that had been used. */
  hasFoundMetadata = false;
  /** The `-delete` directories that startup has found to be symbolic links. */
  readonly foundDeletedLinks: { readonly path: string; readonly logDirectory: LogDirectory }[] = [];
  readonly deletions: Deletions;
  readonly writesInFlight: Map<number, QueuedWrites> = new Map();
  readonly writeSlots: ReadonlyMap<LogDirectory, WriteSlots>;
  /** Monotonic time of the current tick, set by the manager. Deletion delays count from it. */
  nowMs = 0;
  /** Wall-clock time of the current tick. */
  wallMs = 0;
  /**
   * Bytes that this tick may still read from the logs to check whether an out-of-order batch is a producer's retry
   * (`duplicate-search.ts`).
   */
  recallBytesLeft: number = RECALL_BYTES_PER_TICK;
  /** Bytes of segments without timestamps that this tick's searches by time may still verify (`timestamp-lookup.ts`). */
  untimedCheckBytesLeft: number = UNTIMED_CHECK_BYTES_PER_TICK;
  /** Reusable read buffer for `duplicate-search.ts`. Allocating one each time would cost more than the read. */
  recallWindow: Buffer | null = null;
  /**
   * Whether a log's recovery point or cleaned offset is below its checkpoint, which must then be rewritten before the
   * next write. After a crash, the old checkpoint would count new records as flushed or compacted.
   */
  checkpointsAreAhead = false;
  /** Whether retention is waiting for a flush before it can delete a segment, and should run again soon. */
  retentionWaits = false;
  /**
   * Periods that the data spent in a test's snapshot before it was restored. Retention and compaction subtract them
   * from the age of records.
   */
  snapshotPeriods: readonly SnapshotPeriod[] = [];
  readonly skippedTime: SkippedTime = new SkippedTime();
  /** Whether a clean shutdown has begun. Flushes then include the indexes of active segments. */
  isClosing = false;
  /** Whether any log has a finite `flush.ms`. */
  hasTimedFlush = false;
  /** Bytes validated by log recovery since startup. */
  recoveredBytes = 0;
  /** Read buffer for log recovery. It exists only while logs are being loaded. */
  recoveryWindow: Buffer | null = null;
  /**
   * The lower-case names of the removed logs that the checkpoints may still list. A new log of such a name must not inherit
   * their offsets.
   */
  readonly staleNames: Set<string> = new Set();
  readonly checkpoints: CheckpointWrites;
  private readonly creations: BudgetShare = this.budget.newShare();
  private lastId = 0;

  constructor(
    disk: Disk,
    options: LogStoreOptions,
    logger: BrokerLogger,
    prng: Prng,
    checkpoints: CheckpointWrites,
  ) {
    this.disk = disk;
    this.files = new FilePool(disk, options.openFilesMax);
    const { coldReadBytesMax, isHeld, sendfile, openFilesMax } = options;
    this.tail = new Tail(options.tailBytesMax, isHeld, options.releaseFrame);
    this.coldReads = new ColdReads(disk, this.files, coldReadBytesMax, isHeld);
    this.lentFiles =
      sendfile === undefined ? null : new LentFiles(sendfile, this.files, openFilesMax);
    this.readAhead = sendfile === undefined ? null : new ReadAhead(sendfile);
    this.producerAppend = new ProducerAppend();
    this.logger = logger;
    this.prng = prng;
    this.options = options;
    this.deletions = new Deletions(this.runner, logger);
    const slotCount = Math.max(1, Math.floor(this.files.inFlightMax / options.directories.length));
    this.writeSlots = new Map(options.directories.map((it) => [it, new WriteSlots(slotCount)]));
    this.checkpoints = checkpoints;
  }

  beginTick(nowMs: number, wallMs: number): void {
    this.nowMs = nowMs;
    this.wallMs = wallMs;
    this.budget.beginTick();
    this.recallBytesLeft = RECALL_BYTES_PER_TICK;
    this.untimedCheckBytesLeft = UNTIMED_CHECK_BYTES_PER_TICK;
    this.newDirectoriesLeft = NEW_DIRECTORIES_PER_TICK_MAX;
    this.coldReads.beginTick();
    this.lentFiles?.reclaim();
  }

  /**
   * Starts the writes that were waiting for the in-flight limit (`WriteSlots`), then the writes queued in this tick.
   */
  startWrites(): void {
    for (const slots of this.writeSlots.values()) slots.resume();
    for (const writes of this.dirty.splice(0)) writes.run();
  }

  /** Starts requested flushes up to the in-flight limit. A flush that must wait for a write stays in `wantFlush`. */
  startFlushes(): void {
    const { wantFlush, runner } = this;
    const urgent = wantFlush[0]?.isUrgent ? wantFlush.shift() : undefined;
    const isUrgentWaiting = urgent?.start() === false;
    for (let left = wantFlush.length; left > 0; left--) {
      if (runner.flushCounts.log >= this.files.inFlightMax) break;
      const flush = wantFlush.shift()!;
      if (!flush.start()) wantFlush.push(flush);
    }
    if (isUrgentWaiting) wantFlush.unshift(urgent);
  }

  /** Passes a completion to the write, flush, removal or read that waits for it. Unknown ids are ignored. */
  onCompleted(completion: DiskCompletion): void {
    const { error } = completion;
    if (this.runner.onCompleted(completion)) return;
    if (completion.kind === 'written') {
      const writes = this.writesInFlight.get(completion.writeId);
      this.writesInFlight.delete(completion.writeId);
      writes?.onWritten(error);
    } else if (completion.kind === 'read') {
      const read = this.coldReads.complete(completion.readId, completion.sizeBytes, error !== null);
      if (read !== null && error !== null)
        this.fail(read.log.logDirectory, `reading ${read.segment.file.path}`, error);
    }
  }

  /** Notes that the checkpoints may list `topic-partition`, although it has no log. */
  markStale(name: string): void {
    this.staleNames.add(name.toLowerCase());
  }

  /** Returns a new id for a disk request. Writes, reads, flushes and removals share one sequence. */
  nextId(): number {
    return ++this.lastId;
  }

  fail(directory: LogDirectory, doing: string, error: unknown): void {
    if (error instanceof AssertionError) throw error;
    if (directory.error !== null) return;
    const isFull = isFullDiskError(error);
    const text = error instanceof Error ? error.message : String(error);
    directory.error = isFull ? `the disk is full (${text})` : text;
    if (directory.parent !== undefined) {
      if (!isFull) this.fail(directory.parent, doing, error);
      return;
    }
    this.failedDirectories.push(directory);
    this.logger.error(
      `Log directory ${directory.path} is offline: ${doing} failed: ${directory.error}. ` +
        'Its partitions return KAFKA_STORAGE_ERROR until the broker is restarted.',
    );
  }

  /** Runs a disk operation. Returns false if the directory is offline or the operation failed and took it offline. */
  attempt(directory: LogDirectory, doing: string, action: () => void): boolean {
    if (directory.error !== null) return false;
    try {
      action();
      return true;
    } catch (error) {
      this.fail(directory, doing, error);
      return false;
    }
  }

  /** Creates the directories of new logs, up to the limit per tick. */
  makeDirectories(): void {
    for (const log of this.uncreatedLogs) {
      if (!this.mayMakeDirectory) return;
      log.ensureDirectory();
    }
  }

  get mayMakeDirectory(): boolean {
    return this.newDirectoriesLeft > 0 && !this.creations.isSpent;
  }

  onDirectoryMade(): void {
    this.newDirectoriesLeft--;
    this.creations.spend(2 * Cost.file);
  }

  deleteLater(
    directory: LogDirectory,
    path: string,
    isDirectory: boolean,
    delayMs: number,
    owner?: FileOwner,
  ): void {
    this.deletions.add(realDirectory(directory), path, isDirectory, this.nowMs + delayMs, owner);
  }
}
