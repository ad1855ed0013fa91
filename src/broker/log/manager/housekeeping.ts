/**
 * Schedules the periodic passes over all logs: retention, producer expiration, `flush.ms`, checkpoints and the cleaner's
 * search. Each is a job that runs in slices. A pass that falls due while its last run continues starts after that run.
 */
import type { LogCleaner } from '../cleaner/log-cleaner.ts';
import type { Log } from '../log.ts';
import type { LogStore } from '../state/log-store.ts';
import type { Task } from '../tasks/task.ts';
import type { Lane } from '../tasks/task-runner.ts';
import { Cost } from '../tasks/tick-budget.ts';
import { flushFirstSegmentNames, rollLate } from '../writing/log-roll.ts';
import type { Checkpointer } from './checkpointer.ts';
import { ClockCatchUp } from './clock-catch-up.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import { RetentionJob } from './retention-job.ts';

/** Memory limit for the loaded indexes of inactive segments. */
const INDEX_BYTES_MAX = 16 * 1024 * 1024;
const TIMED_FLUSH_CHECK_MS = 1000;
const RETENTION_RETRY_MS = 1000;

type Pass = {
  readonly lane: Lane;
  readonly intervalMs: number;
  readonly job: (wallMs: number) => Task;
  deadlineMs: number;
  isRunning: boolean;
};

export class Housekeeping {
  readonly catchUp: ClockCatchUp;
  private readonly store: LogStore;
  private readonly logs: ReadonlyMap<string, Log>;
  private readonly checkpointer: Checkpointer;
  private readonly cleaner: LogCleaner;
  private readonly initialDelayMs: number;
  /** The jobs that wait for fsyncs, which must not delay the others. Only one may prepare rolls or checkpoints at a time. */
  private readonly durableJobs: Lane;
  private readonly quickJobs: Lane;
  private readonly retention: Pass;
  private readonly producers: Pass;
  private readonly timedFlush: Pass;
  private readonly lateRolls: Pass;
  private readonly highWatermarks: Pass;
  private readonly catchUpCheck: Pass;
  private readonly passes: readonly Pass[];

  constructor(
    store: LogStore,
    logs: ReadonlyMap<string, Log>,
    checkpointer: Checkpointer,
    cleaner: LogCleaner,
    options: LogManagerOptions,
  ) {
    this.store = store;
    this.logs = logs;
    this.checkpointer = checkpointer;
    this.cleaner = cleaner;
    this.initialDelayMs = options.initialTaskDelayMs ?? 30_000;
    this.durableJobs = store.runner.newLane();
    this.quickJobs = store.runner.newLane();
    const { durableJobs, quickJobs } = this;
    const pass = (lane: Lane, intervalMs: number, job: Pass['job']): Pass => {
      return { lane, intervalMs, job, deadlineMs: Infinity, isRunning: false };
    };
    const {
      retentionCheckIntervalMs = 300_000,
      producerIdExpirationCheckIntervalMs = 600_000,
      highWatermarkCheckpointIntervalMs = 5000,
      checkpointIntervalMs = 60_000,
    } = options;
    this.retention = pass(durableJobs, retentionCheckIntervalMs, (wallMs) => this.cleanUp(wallMs));
    this.producers = pass(quickJobs, producerIdExpirationCheckIntervalMs, (wallMs) =>
      this.expireProducers(wallMs),
    );
    this.timedFlush = pass(quickJobs, TIMED_FLUSH_CHECK_MS, (wallMs) => this.flushByTime(wallMs));
    this.lateRolls = pass(durableJobs, 0, () => rollLate(store, logs));
    this.highWatermarks = pass(quickJobs, highWatermarkCheckpointIntervalMs, () =>
      checkpointer.saveHighWatermarks(),
    );
    this.catchUp = new ClockCatchUp(store, cleaner);
    this.catchUpCheck = pass(durableJobs, 0, () => this.checkCatchUp());
    this.passes = [
      this.lateRolls,
      this.retention,
      this.producers,
      this.catchUpCheck,
      this.timedFlush,
      this.highWatermarks,
      pass(quickJobs, checkpointIntervalMs, () => checkpointer.saveRecoveryPoints()),
      pass(durableJobs, checkpointIntervalMs, () => checkpointer.saveLogStarts()),
    ];
  }

  start(nowMs: number): void {
    const { producers, highWatermarks } = this;
    for (const pass of this.passes) pass.deadlineMs = nowMs + this.initialDelayMs;
    producers.deadlineMs = Math.min(producers.deadlineMs, nowMs + producers.intervalMs);
    highWatermarks.deadlineMs = nowMs + highWatermarks.intervalMs;
    this.timedFlush.deadlineMs = 0;
    this.lateRolls.deadlineMs = 0;
  }

  /** Whether a pass has started and not ended. */
  get isBusy(): boolean {
    return !this.durableJobs.isEmpty || !this.quickJobs.isEmpty;
  }

  /** Grows as long as retention or compaction advances. */
  get stepCount(): number {
    return this.durableJobs.stepCount + this.cleaner.stepCount;
  }

  nextDeadlineMs(): number {
    if (this.isStopped) return Infinity;
    if (this.durableJobs.isDue || this.quickJobs.isDue) return 0;
    let deadlineMs = Infinity;
    for (const pass of this.passes) deadlineMs = Math.min(deadlineMs, this.deadlineOf(pass));
    return deadlineMs;
  }

  advance(nowMs: number, wallMs: number): void {
    if (this.isStopped) return;
    this.durableJobs.advance();
    this.quickJobs.advance();
    for (const pass of this.passes) {
      if (nowMs < this.deadlineOf(pass)) continue;
      pass.deadlineMs = nowMs + pass.intervalMs;
      this.run(pass, wallMs);
    }
  }

  /** Starts retention now, outside of its schedule, unless it is running. */
  applyRetention(wallMs: number): void {
    if (!this.retention.isRunning) this.run(this.retention, wallMs);
  }

  /** Lets the cleaner look for work. Retention runs first, because expired segments need no compaction. */
  searchForCleaner(wallMs: number): void {
    this.durableJobs.add(this.cleaner.search(this.cleanUpCompacted(wallMs))).advance();
  }

  /** Makes retention and producer expiration due, because the wall clock has jumped. */
  onClockSet(nowMs: number): void {
    this.retention.deadlineMs = nowMs;
    this.producers.deadlineMs = nowMs;
  }

  /** Repeats retention and compaction until `catchUp` has no log left. */
  beginCatchUp(nowMs: number): void {
    this.catchUp.begin(this.logs.values());
    this.catchUpCheck.deadlineMs = nowMs;
  }

  /** A clean shutdown abandons the passes. It writes the checkpoints itself, and the next startup repeats the rest. */
  private get isStopped(): boolean {
    return this.store.isClosing;
  }

  private deadlineOf(pass: Pass): number {
    const { hasTimedFlush, lateRolls } = this.store;
    const isOff =
      (pass === this.timedFlush && !hasTimedFlush) ||
      (pass === this.lateRolls && lateRolls.size === 0) ||
      (pass === this.catchUpCheck && !this.mayCheckCatchUp);
    return pass.isRunning || isOff ? Infinity : pass.deadlineMs;
  }

  private get mayCheckCatchUp(): boolean {
    return this.catchUp.endOffsets.size > 0 && !this.cleaner.isBusy && !this.producers.isRunning;
  }

  private *checkCatchUp(): Task {
    const delayMs = yield* this.catchUp.check();
    if (this.catchUp.endOffsets.size === 0) return;
    const atMs = this.store.nowMs + delayMs;
    this.retention.deadlineMs = atMs;
    this.catchUpCheck.deadlineMs = atMs;
    this.cleaner.onClockSet(this.store.nowMs);
  }

  private run(pass: Pass, wallMs: number): void {
    function* steps(): Task {
      yield* pass.job(wallMs);
      pass.isRunning = false;
    }
    pass.isRunning = true;
    pass.lane.add(steps()).advance();
  }

  /** Applies retention to every log, unloads indexes above the memory limit, and prepares first rolls. */
  private *cleanUp(wallMs: number): Task {
    const { store, retention } = this;
    store.retentionWaits = false;
    yield* this.deleteOldSegments(this.logs.values(), wallMs);
    let indexBytes = 0;
    for (const log of this.logs.values()) {
      for (const segment of log.segments.all) {
        if (segment === log.segments.active || !segment.areIndexesPersisted) continue;
        indexBytes += segment.loadedIndexBytes;
        if (indexBytes > INDEX_BYTES_MAX) segment.dropIndexes();
      }
      yield log.segments.count * Cost.visit;
    }
    yield* flushFirstSegmentNames(this.logs.values());
    if (store.retentionWaits && retention.deadlineMs > store.nowMs) {
      retention.deadlineMs = store.nowMs + RETENTION_RETRY_MS;
    }
  }

  private *cleanUpCompacted(wallMs: number): Task<readonly Log[]> {
    const compacted: Log[] = [];
    for (const log of this.logs.values()) if (log.config.cleanupCompact) compacted.push(log);
    yield* this.deleteOldSegments(compacted, wallMs);
    return compacted;
  }

  private deleteOldSegments(logs: Iterable<Log>, wallMs: number): Task {
    return new RetentionJob(this.store, wallMs).run(logs, () => this.checkpointer.saveLogStarts());
  }

  private *expireProducers(wallMs: number): Task {
    for (const log of this.logs.values()) {
      const { producers } = log;
      const costMicros = (1 + producers.count) * Cost.visit;
      producers.removeExpired(wallMs, ({ lastDataOffset, lastTimestamp }) =>
        this.store.skippedTime.batchMs(log, lastDataOffset, lastTimestamp),
      );
      yield costMicros;
    }
  }

  private *flushByTime(wallMs: number): Task {
    for (const log of this.logs.values()) {
      log.flush.requestIfOverdue(wallMs);
      yield Cost.visit;
    }
  }
}
