/**
 * Compacts logs in the background, one at a time and dirtiest first (Kafka's LogCleaner). The work runs in slices when
 * the tick has nothing more urgent. One search of all logs supplies the candidates of many rounds. When no log is dirty
 * enough, the cleaner waits for `log.cleaner.backoff.ms`.
 *
 * Corrupt data marks a log as uncleanable until the broker restarts. An I/O error takes the log directory offline.
 */

import { AssertionError } from '../../../base/assert.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { offsetLines, type TopicPartitionOffset, writeLines } from '../checkpoints.ts';
import { isDiskError } from '../disk.ts';
import { CLEANER_OFFSET_FILE } from '../file-names.ts';
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogStore } from '../state/log-store.ts';
import type { Task } from '../tasks/task.ts';
import type { Lane } from '../tasks/task-runner.ts';
import { Cost } from '../tasks/tick-budget.ts';
import { awaitsFlush, findWork, type LogToClean } from './cleanable.ts';
import { CompactionRound } from './compaction-round.ts';
import { ControllerClock } from './controller-clock.ts';
import { KeyHash } from './key-hash.ts';
import { MAP_ENTRY_BYTES, OffsetMap } from './offset-map.ts';
import type { RecordPins } from './record-pins.ts';
import { SlicePacer } from './slice-pacer.ts';

export type CleanerOptions = {
  /** Whether the cleaner runs: `log.cleaner.enable` is true and `log.cleaner.threads` is not 0. */
  readonly isEnabled: boolean;
  /** log.cleaner.backoff.ms */
  readonly backoffMs: number;
  /** log.cleaner.dedupe.buffer.size */
  readonly dedupeBufferBytes: number;
  /** log.cleaner.io.buffer.load.factor */
  readonly loadFactor: number;
  /** log.cleaner.io.buffer.size: half for reading, half for writing */
  readonly ioBufferBytes: number;
  /** log.cleaner.io.max.bytes.per.second */
  readonly bytesPerSecondMax: number;
  /** Returns new pins for one round, if the topic has any. */
  readonly pinsOf?: (topic: string) => RecordPins | undefined;
};

export const defaultCleanerOptions: CleanerOptions = {
  isEnabled: true,
  backoffMs: 15_000,
  dedupeBufferBytes: 128 * 1024 * 1024,
  loadFactor: 0.9,
  ioBufferBytes: 512 * 1024,
  bytesPerSecondMax: Number.MAX_VALUE,
};

const IO_BUFFER_BYTES_MIN = 1024;
/** The checkpoint lists all compacted logs, so a series of rounds writes it at most this often, and at its end. */
const CHECKPOINT_INTERVAL_MS = 1000;

export class LogCleaner {
  private readonly clock: ControllerClock = new ControllerClock();
  private options: CleanerOptions;
  private readonly store: LogStore;
  private readonly logs: ReadonlyMap<string, Log>;
  private readonly hash: KeyHash;
  private readonly uncleanable: Set<Log> = new Set();
  private readonly lane: Lane;
  private round: CompactionRound | null = null;
  /** The logs that the last search found, dirtiest last. */
  private candidates: Log[] = [];
  private searchedAtMs = 0;
  private isSearching = false;
  /** The log directories whose checkpoint lacks a finished round. */
  private readonly unsaved: Set<LogDirectory> = new Set();
  private savedAtMs = 0;
  private pacer: SlicePacer;
  private deadlineMs: number = Infinity;

  constructor(store: LogStore, logs: ReadonlyMap<string, Log>, options: CleanerOptions) {
    this.options = options;
    this.store = store;
    this.logs = logs;
    this.lane = store.runner.newLane();
    // Seed the key hash from a separate random stream, so that other users of the PRNG are not affected.
    const prng = store.prng.split();
    this.hash = new KeyHash(prng.uint32(), prng.uint32());
    this.pacer = new SlicePacer();
  }

  start(nowMs: number): void {
    if (this.options.isEnabled) this.deadlineMs = nowMs + this.options.backoffMs;
  }

  /** Schedules an immediate check after the wall clock has jumped, because a log may have become cleanable. */
  onClockSet(nowMs: number): void {
    if (this.options.isEnabled && this.round === null) this.deadlineMs = nowMs;
  }

  /** Whether a search or its compaction rounds have begun and not ended. */
  get isBusy(): boolean {
    return this.isSearching || this.round !== null || this.candidates.length > 0;
  }

  get stepCount(): number {
    return this.lane.stepCount;
  }

  /** Returns whether the compaction of records before `endOffset` is due, or only waits for their flush. */
  hasWorkBefore(log: Log, endOffset: number): boolean {
    if (!this.options.isEnabled) return false;
    const work = this.findWork(log, this.store.nowMs, this.store.wallMs);
    return (work !== null && work.firstDirtyOffset < endOffset) || awaitsFlush(log, endOffset);
  }

  updateOptions(options: CleanerOptions, nowMs: number): void {
    const before = this.options;
    this.options = options;
    if (!before.isEnabled) this.start(nowMs);
    else if (
      options.backoffMs !== before.backoffMs ||
      options.bytesPerSecondMax !== before.bytesPerSecondMax
    ) {
      // Run the cleaner now, because a backoff or throttle delay computed from the old settings could last for hours.
      this.deadlineMs = nowMs;
    }
  }

  nextDeadlineMs(): number {
    return this.lane.isWaiting || this.isSearching || this.store.isClosing
      ? Infinity
      : this.deadlineMs;
  }

  /** Returns whether the caller must start a `search` before the cleaner can continue. */
  isSearchDue(nowMs: number): boolean {
    return this.round === null && this.candidates.length === 0 && nowMs >= this.nextDeadlineMs();
  }

  /** Returns the job that finds the logs to compact, among those that `compacted` returns. The cleaner waits for its end. */
  search(compacted: Task<readonly Log[]>): Task {
    const { nowMs, wallMs } = this.store;
    this.isSearching = true;
    this.searchedAtMs = nowMs;
    this.deadlineMs = nowMs + this.options.backoffMs;
    this.clock.observe(this.logs.get(`${CLUSTER_METADATA_TOPIC_NAME}-0`), nowMs);
    for (const log of this.uncleanable) if (log.isDeleted) this.uncleanable.delete(log);
    return this.findCandidates(compacted, nowMs, wallMs);
  }

  private *findCandidates(compacted: Task<readonly Log[]>, nowMs: number, wallMs: number): Task {
    const found: LogToClean[] = [];
    for (const log of yield* compacted) {
      const work = this.findWork(log, nowMs, wallMs);
      if (work !== null) found.push(work);
      yield (1 + log.segments.count) * Cost.visit;
    }
    found.sort((a, b) => b.cleanableRatio - a.cleanableRatio);
    this.candidates = found.map(({ log }) => log).reverse();
    this.isSearching = false;
    if (found.length > 0) this.deadlineMs = this.store.nowMs;
  }

  private findWork(log: Log, nowMs: number, wallMs: number): LogToClean | null {
    if (this.uncleanable.has(log)) return null;
    return findWork(log, this.clock.wallMsFor(log, nowMs, wallMs));
  }

  advance(nowMs: number, wallMs: number): void {
    this.clock.observe(this.logs.get(`${CLUSTER_METADATA_TOPIC_NAME}-0`), nowMs);
    if (nowMs < this.nextDeadlineMs()) return;
    if (this.round === null) this.startRound(nowMs, wallMs);
    if (this.round === null) return;
    this.lane.advance();
    if (this.lane.isEmpty) this.endRound(nowMs);
    else this.deadlineMs = nowMs + this.pauseMs();
  }

  /** Stops the cleaner for a clean shutdown. Discards a partly written segment and completes a swap in progress. */
  close(): void {
    const { round } = this;
    this.deadlineMs = Infinity;
    this.saveUnsaved();
    if (round === null) return;
    this.round = null;
    const { log } = round;
    if (!log.isDeleted) log.attempt('closing', () => log.endSwap());
    this.lane.stop();
  }

  private startRound(nowMs: number, wallMs: number): void {
    const { options, store } = this;
    const candidate = this.candidates.pop();
    if (candidate === undefined) return;
    // The log may have changed since the search.
    const work = this.findWork(candidate, nowMs, wallMs);
    if (work === null) {
      this.endRound(nowMs);
      return;
    }
    const entriesMax = Math.floor(
      (options.dedupeBufferBytes / MAP_ENTRY_BYTES) * options.loadFactor,
    );
    const { firstDirtyOffset, firstUncleanableOffset } = work;
    const map = new OffsetMap(
      Math.max(1, entriesMax),
      this.hash,
      firstDirtyOffset,
      firstUncleanableOffset,
    );
    const ioBufferBytes = Math.max(IO_BUFFER_BYTES_MIN, Math.floor(options.ioBufferBytes / 2));
    this.pacer = new SlicePacer();
    const cleaning = new CompactionRound(
      store,
      work,
      map,
      this.pacer,
      ioBufferBytes,
      this.clock.wallMsFor(work.log, nowMs, wallMs),
    );
    const { logDirectory, directory } = work.log;
    const isStale = (): boolean => !cleaning.isSwapping && cleaning.isStale;
    this.round = cleaning;
    this.lane.add(this.clean(cleaning), { logDirectory, doing: `cleaning ${directory}`, isStale });
    work.log.beginRewrite();
    store.logger.debug(
      `Cleaning ${work.log.directory} from offset ${work.firstDirtyOffset} ` +
        `to ${work.firstUncleanableOffset}.`,
    );
  }

  private pauseMs(): number {
    const { bytesPerSecondMax } = this.options;
    const { movedBytes } = this.pacer;
    if (movedBytes === 0 || movedBytes * 1000 < bytesPerSecondMax) return 0;
    this.pacer.movedBytes = 0;
    return (movedBytes * 1000) / bytesPerSecondMax;
  }

  private *clean(cleaning: CompactionRound): Task {
    const { log, stats } = cleaning;
    const { logger } = this.store;
    try {
      const endOffset = yield* cleaning.run(this.options.pinsOf?.(cleaning.log.topic));
      // A truncation during the last swap may have moved the cleaner's checkpoint back.
      if (endOffset < 0 || cleaning.isStale) return;
      log.onCleaned(endOffset);
      this.unsaved.add(log.logDirectory);
      logger.info(
        `Cleaned ${log.directory} up to offset ${endOffset}: ${stats.segmentsBefore} segment(s), ` +
          `${stats.bytesBefore} bytes before, ${stats.bytesAfter} bytes now.`,
      );
    } catch (error) {
      if (isDiskError(error) || error instanceof AssertionError || cleaning.isSwapping) throw error;
      this.uncleanable.add(log);
      logger.error(
        `${log.directory} cannot be cleaned and keeps growing until the broker is restarted: ${(error as Error).message}`,
      );
    }
  }

  /** Ends the current compaction round and makes the next round or search due. */
  private endRound(nowMs: number): void {
    this.round?.log.endRewrite();
    this.round = null;
    this.deadlineMs = nowMs;
    // A long series of rounds must not keep a busy log waiting that has become dirtier than the remaining ones.
    const searchIntervalMs = Math.max(this.options.backoffMs, CHECKPOINT_INTERVAL_MS);
    if (nowMs - this.searchedAtMs > searchIntervalMs) this.candidates = [];
    if (this.candidates.length > 0 && nowMs - this.savedAtMs < CHECKPOINT_INTERVAL_MS) return;
    this.savedAtMs = nowMs;
    this.saveUnsaved();
  }

  private saveUnsaved(): void {
    for (const directory of this.unsaved) this.writeCheckpoint(directory, false);
    this.unsaved.clear();
  }

  /**
   * Writes and fsyncs `cleaner-offset-checkpoint` in each log directory. Call it after a log was truncated below its
   * checkpointed offset, or before a new log takes the name of a removed one.
   */
  flushCheckpoints(directories: readonly LogDirectory[]): void {
    for (const directory of directories) this.writeCheckpoint(directory, true);
  }

  private writeCheckpoint(directory: LogDirectory, isDurable: boolean): void {
    const entries: TopicPartitionOffset[] = [];
    for (const log of this.logs.values()) {
      if (log.logDirectory !== directory || log.cleanedEndOffset < 0) continue;
      entries.push({
        topic: log.topic,
        partition: log.partition,
        offset: log.cleanedEndOffset,
      });
    }
    const path = `${directory.path}/${CLEANER_OFFSET_FILE}`;
    this.store.attempt(directory, `writing ${path}`, () => {
      writeLines(this.store.disk, path, offsetLines(entries), isDurable);
    });
  }
}
