/**
 * Manages all logs of a broker (Kafka's LogManager). It loads and creates them, drives their writes and flushes once
 * per tick, and schedules retention, checkpoints and deletion. No method waits for a completion.
 *
 * Call order in a tick: `beginTick` and `onCompletions` first, `writeQueued` after the appends, and `advance` when
 * `nextDeadlineMs` is due. Each log's `writtenEndOffset` shows which appends have been written.
 */

import { takeAll } from '../../../base/collections/take-all.ts';
import type { SnapshotPeriod } from '../../../base/data-age.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import type { ReadLog } from '../cache/cold-reads.ts';
import type { FrameRetention } from '../cache/tail.ts';
import { type CleanerOptions, defaultCleanerOptions, LogCleaner } from '../cleaner/log-cleaner.ts';
import type { Disk, DiskCompletion } from '../disk.ts';
import { CLEAN_SHUTDOWN_FILE, type Removal } from '../file-names.ts';
import { describeForeignEntry, wouldOverwriteRecords } from '../foreign-entries.ts';
import type { Log } from '../log.ts';
import { defaultLogConfig, type LogConfig } from '../log-config.ts';
import type { LogDirectory } from '../log-directory.ts';
import { dropDeletedLinks } from '../recovery/deleted-logs.ts';
import {
  type LoadedDirectory,
  loadDirectory,
  restoreTopicIds,
} from '../recovery/log-directory-loader.ts';
import { findSuspectedLosses } from '../recovery/suspected-losses.ts';
import { TopicIdCheckpoint } from '../recovery/topic-id-checkpoint.ts';
import { SoundnessTasks } from '../repair/soundness-tasks.ts';
import type { LogIdentity } from '../state/log-state.ts';
import { LogStore, type SuspectedLoss } from '../state/log-store.ts';
import { CaseVariants } from './case-variants.ts';
import { Checkpointer } from './checkpointer.ts';
import { DuplicateLogs } from './duplicate-logs.ts';
import { Housekeeping } from './housekeeping.ts';
import { closeLogs } from './log-close.ts';
import { emptiestDirectory, makeEmptyLog } from './log-creation.ts';
import type { LogManagerOptions } from './log-manager-options.ts';
import { LogMoves } from './log-moves.ts';
import {
  removeLogDirectory,
  restoreDamagedTopicId,
  setUnloadableAside,
  whyStray,
} from './log-removal.ts';
import { LogTable } from './log-table.ts';

export type CompletedRead = { readonly log: ReadLog; readonly readId: number };

export type LogUsage = {
  /** Memory used by the in-memory tail, which caches the newest records of all partitions. */
  readonly tailBytes: number;
  /** Memory for disk reads: in flight, cached, and pooled for reuse. */
  readonly coldReadBytes: number;
  readonly openFiles: number;
};

/** `staleNames` may hold this many names more than there are logs. A rewrite of the checkpoints then empties it. */
const SPARE_STALE_NAMES = 1000;

export class LogManager {
  readonly directories: readonly LogDirectory[];
  readonly moves: LogMoves;
  readonly duplicates: DuplicateLogs;
  readonly soundness: SoundnessTasks;
  private readonly caseVariants: CaseVariants;
  readonly store: LogStore;
  readonly housekeeping: Housekeeping;
  private readonly logsByName: LogTable;
  private readonly checkpointer: Checkpointer;
  private readonly cleaner: LogCleaner;
  private cleanMetadataDirectory: LogDirectory | null = null;

  constructor(disk: Disk, options: LogManagerOptions) {
    const mebibyte = 1024 * 1024;
    this.directories = options.directories.map((directory) => {
      const ignoresCase = disk.ignoresCase?.(directory.path) === true;
      return { isForTopics: true, ignoresCase, isCordoned: false, error: null, ...directory };
    });
    this.caseVariants = new CaseVariants(this.directories);
    const storeOptions = {
      tailBytesMax: options.tailBytesMax ?? 12 * mebibyte,
      coldReadBytesMax: options.coldReadBytesMax ?? 16 * mebibyte,
      openFilesMax: options.openFilesMax ?? disk.openFilesMax,
      directories: this.directories,
      isHeld: options.isHeld ?? (() => true),
      releaseFrame: options.releaseFrame ?? (() => {}),
      sendfile: options.sendfile,
      producerIdExpirationMs: options.producerIdExpirationMs ?? 24 * 3600 * 1000,
      fileDeleteDelayMs: options.fileDeleteDelayMs ?? defaultLogConfig.fileDeleteDelayMs,
      recoveryThreads: options.recoveryThreads ?? 1,
      isInMemory: options.isInMemory === true,
      trustMs: options.trustMs ?? 600_000,
    };
    this.store = new LogStore(disk, storeOptions, options.logger, options.prng, {
      saveLogStart: (log) => this.checkpointer.writeLogStarts((it) => it === log),
      saveMovedBack: () => this.saveMovedBack(),
      saveTopicIds: (directory) => topicIds.save(directory, this.logs()),
    });
    const topicIds = new TopicIdCheckpoint(this.store);
    this.logsByName = new LogTable();
    this.moves = new LogMoves(this.store, this.logsByName, this.caseVariants);
    this.duplicates = new DuplicateLogs(this.store, this.logsByName);
    this.soundness = new SoundnessTasks(this.store, this.logsByName, options.scrub);
    this.cleaner = new LogCleaner(
      this.store,
      this.logsByName,
      options.cleaner ?? defaultCleanerOptions,
    );
    this.checkpointer = new Checkpointer(this.store, this.directories, () => this.logsAndFutures());
    const { store, logsByName, checkpointer, cleaner } = this;
    this.housekeeping = new Housekeeping(store, logsByName, checkpointer, cleaner, options);
  }

  /** Loads all logs, synchronously at startup. Returns the partitions that may have lost records. */
  loadAll(
    nowMs: number,
    wallMs: number,
    configOf: (topic: string) => LogConfig = () => defaultLogConfig,
  ): readonly SuspectedLoss[] {
    const loaded: LoadedDirectory[] = [];
    this.store.nowMs = nowMs;
    this.store.wallMs = wallMs;
    for (const directory of this.directories) {
      if (directory.error !== null) {
        this.store.logger.error(`Log directory ${directory.path} is offline: ${directory.error}.`);
      }
      this.store.attempt(directory, 'loading', () => {
        const found = loadDirectory(this.store, directory, configOf, wallMs);
        loaded.push(found);
        for (const log of found.logs) this.addLoaded(log);
        for (const future of found.futures) this.moves.addFound(future);
      });
    }
    for (const name of this.store.unloadable.keys()) this.caseVariants.add(name);
    this.store.recoveryWindow = null;
    this.housekeeping.start(nowMs);
    this.cleaner.start(nowMs);
    this.soundness.scrubber.start(nowMs);
    this.store.hasFoundMetadata = [...this.logs()].some(
      (it) => it.isMetadataLog && it.logEndOffset > 0,
    );
    if (!this.store.hasFoundMetadata) dropDeletedLinks(this.store);
    for (const loss of findSuspectedLosses(loaded)) this.store.suspectedLosses.push(loss);
    // After a clean shutdown, topic ids are restored only now, so that their logs still count as suspected losses: Apache
    // Kafka may have run last, and does not update `topic-id-checkpoint`.
    for (const { logs, isClean } of loaded) {
      const directory = logs[0]?.logDirectory;
      if (!isClean || directory === undefined) continue;
      this.store.attempt(directory, 'loading', () =>
        restoreTopicIds(this.store, directory.path, logs),
      );
      if (logs.some((log) => log.isMetadataLog)) this.cleanMetadataDirectory = directory;
    }
    return this.store.suspectedLosses;
  }

  /**
   * Gives the topic's id to a log that has none, if it was closed cleanly together with the metadata log. The caller must
   * know that no topic can have been created since.
   */
  adoptUnidentified(log: Log, topicId: Uuid): void {
    if (!log.isUnidentified || log.logDirectory !== this.cleanMetadataDirectory) return;
    this.store.logger.warn(
      `${log.directory} has records but no topic id; restoring ${topicId} from the metadata.`,
    );
    log.restoreTopicId(topicId);
  }

  /** Usage of the resources that all logs share, for metrics. */
  get usage(): LogUsage {
    const { tail, coldReads, files } = this.store;
    return {
      tailBytes: tail.allocatedBytes,
      coldReadBytes: coldReads.allocatedBytes,
      openFiles: files.openCount,
    };
  }

  /**
   * Returns the partition's existing log, or creates one, by default in the log directory with the fewest logs. The
   * caller must have checked `findCaseCollision` and `describeForeignEntry`.
   */
  openLog(
    topic: string,
    partition: number,
    topicId: Uuid,
    config: LogConfig,
    wallMs: number = this.store.wallMs,
    directoryPath: string | null = null,
  ): Log {
    const log = this.findLog(topic, partition);
    const identity = { topic, partition, topicId, config };
    if (log === undefined) return this.createLog(identity, wallMs, directoryPath);
    restoreDamagedTopicId(log, topicId);
    const strayWarning = whyStray(log, topicId);
    if (strayWarning !== null) {
      this.store.logger.warn(strayWarning);
      this.removeLog(log, 'stray');
      return this.createLog(identity, wallMs, directoryPath);
    }
    log.setTopicId(topicId);
    log.updateConfig(config);
    this.moves.resume(log);
    if (log.damage.length > 0) this.store.damagedLogs.add(log);
    return log;
  }

  private createLog(identity: LogIdentity, wallMs: number, directoryPath: string | null): Log {
    const { topic, partition } = identity;
    const name = `${topic}-${partition}`;
    const path = directoryPath ?? this.moves.takePreferred(name);
    const logDirectory = this.chooseDirectory(path);
    setUnloadableAside(this.store, topic, partition);
    if (this.mustReplaceCheckpoints(name)) this.replaceCheckpoints();
    const directory = `${logDirectory.path}/${name}`;
    const log = makeEmptyLog(this.store, logDirectory, directory, identity, 0, wallMs);
    // Create the metadata log's directory immediately, because the Raft quorum stores its own files there.
    if (log.isMetadataLog || this.store.mayMakeDirectory) log.ensureDirectory();
    this.logsByName.set(name, log);
    this.caseVariants.add(name);
    return log;
  }

  /**
   * Returns whether the broker may create an empty log for an existing partition that has no log here. Returns false if
   * the partition's log failed to load or could be in an offline log directory (Kafka's
   * Partition.createLogInAssignedDirectoryId). `directoryId` is the directory assigned in the metadata, if any.
   */
  mayCreate(topic: string, partition: number, directoryId: Uuid | undefined): boolean {
    if (this.store.unloadable.has(`${topic}-${partition}`)) return false;
    const assigned = this.directories.find((directory) => directory.directoryId === directoryId);
    if (assigned !== undefined) return assigned.error === null;
    return this.directories.every((directory) => directory.error === null);
  }

  /**
   * Returns the `topic-partition` name of an existing log that differs from this partition's name only in case. Returns
   * undefined if there is none, or if this partition's log already exists.
   */
  findCaseCollision(topic: string, partition: number, topicId: Uuid): string | undefined {
    const loadedId = this.findLog(topic, partition)?.topicId;
    if (loadedId === topicId || loadedId === ZERO_UUID) return undefined;
    return this.caseVariants.find(`${topic}-${partition}`);
  }

  /** Describes the user's file or folder, in any log directory, that keeps the partition from getting a log. Otherwise null. */
  describeForeignEntry(topic: string, partition: number): string | null {
    const name = `${topic}-${partition}`;
    if (this.logsByName.has(name)) return null;
    for (const directory of this.directories) {
      if (!directory.isForTopics || directory.error !== null) continue;
      const foreign = describeForeignEntry(this.store.disk, directory, name);
      if (foreign !== null) return foreign;
    }
    return null;
  }

  /** Returns the partition's directory if it has records that are not loaded, which a new log would overwrite. */
  findUnloadedLog(topic: string, partition: number): string | null {
    const name = `${topic}-${partition}`;
    if (this.logsByName.has(name) || this.store.unloadable.has(name)) return null;
    const online = this.directories.filter((it) => it.isForTopics && it.error === null);
    return (
      online
        .map((it) => `${it.path}/${name}`)
        .find((it) => wouldOverwriteRecords(this.store.disk, it)) ?? null
    );
  }

  findLog(topic: string, partition: number): Log | undefined {
    return this.logsByName.get(`${topic}-${partition}`);
  }

  logs(): IterableIterator<Log> {
    return this.logsByName.values();
  }

  /** Deletes a replica that was reassigned. Its directory is renamed now and removed after `file.delete.delay.ms`. */
  deleteLog(log: Log): void {
    this.removeLog(log, 'moved');
  }

  /**
   * Like `deleteLog` for a log of a deleted topic, but a restart ends the delay. The rename may wait for a later tick, and a
   * crash then leaves the log stray.
   */
  deleteLogOfDeletedTopic(log: Log): void {
    this.removeLog(log, 'unneeded', true);
  }

  /** Marks a log that belongs to no topic as stray. Its directory is renamed and kept for the operator. */
  markStray(log: Log): void {
    this.store.logger.warn(`${log.directory} belongs to no partition here; marking it as stray.`);
    this.removeLog(log, 'stray');
  }

  /** Sets the current time, from which deletions and other delayed work are scheduled, and resets per-tick budgets. */
  beginTick(nowMs: number, wallMs: number): void {
    this.store.beginTick(nowMs, wallMs);
    this.moves.beginTick();
  }

  /**
   * Lets the log keep the buffer of a Produce request or Fetch response: until `endOffer`, appends reference it
   * instead of copying from it.
   */
  offer(frame: Buffer, stay: FrameRetention): void {
    this.store.tail.offer(frame, stay);
  }

  /** Ends an `offer`. Returns true if the log kept the request's buffer, which it later passes to `releaseFrame`. */
  endOffer(): boolean {
    return this.store.tail.endOffer();
  }

  /** Dispatches the disk completions since the last tick. Unknown ids are ignored. */
  onCompletions(completions: readonly DiskCompletion[]): void {
    for (const completion of completions) this.store.onCompleted(completion);
  }

  /** Starts one write per modified file, then the requested flushes and cold reads. Called once per tick. */
  writeQueued(): void {
    const { store } = this;
    store.startWrites();
    if (this.moves.moves.size > 0) this.moves.run();
    this.soundness.checks.advance();
    this.startFlushes();
    store.coldReads.startQueued((log, error) => {
      store.fail(log.logDirectory, `reading ${log.directory}`, error);
    });
  }

  /** Starts the flushes requested since the last `writeQueued`, except those that wait for a write. */
  startFlushes(): void {
    this.store.startFlushes();
  }

  /** Whether an append or a cold read was queued since the last `writeQueued`. */
  get hasQueued(): boolean {
    return this.store.dirty.length > 0 || this.store.coldReads.hasNew;
  }

  /** Whether directories remain to be created for new logs, which may still fail, or to be renamed for deleted ones. */
  get isChangingDirectories(): boolean {
    return this.store.uncreatedLogs.size > 0 || !this.store.removals.isEmpty;
  }

  /** Evicts old entries from the cache of disk reads. Call it before building a Fetch response (see `ColdReads`). */
  beginReply(): void {
    this.store.coldReads.dropOldest();
  }

  takeCompletedReads(): readonly CompletedRead[] {
    return takeAll(this.store.coldReads.completed);
  }

  /** Returns the directories that went offline since the last call. */
  takeFailedDirectories(): readonly LogDirectory[] {
    return takeAll(this.store.failedDirectories);
  }

  /** Whether the disk is too slow: appends that are not yet written have reached the memory limit (`tailBytesMax`). */
  get isBehind(): boolean {
    return this.store.tail.isBehind;
  }

  /** Number of pending writes, flushes, reads and removals. Wait until it is 0 before `closeCleanly`. */
  get pendingIoCount(): number {
    const { writesInFlight, runner, coldReads, wantedChecks } = this.store;
    let others = wantedChecks.size;
    for (const slots of this.store.writeSlots.values()) others += slots.waitingCount;
    return writesInFlight.size + runner.pendingCount + coldReads.pendingCount + others;
  }

  nextDeadlineMs(): number {
    if (this.isChangingDirectories || !this.store.epochWrites.isEmpty) return 0;
    return Math.min(
      this.housekeeping.nextDeadlineMs(),
      this.store.isClosing ? Infinity : this.store.deletions.nextDeadlineMs(),
      this.cleaner.nextDeadlineMs(),
      this.moves.nextDeadlineMs(),
      this.soundness.nextDeadlineMs(),
    );
  }

  advance(nowMs: number, wallMs: number): void {
    this.store.nowMs = nowMs;
    this.store.wallMs = wallMs;
    this.store.makeDirectories();
    this.store.removals.advance();
    this.store.epochWrites.advance();
    this.housekeeping.advance(nowMs, wallMs);
    // A clean shutdown starts no removal, and waits for the one in flight, which could race with the next startup.
    if (!this.store.isClosing) this.store.deletions.advance(nowMs);
    if (this.cleaner.isSearchDue(nowMs)) this.housekeeping.searchForCleaner(wallMs);
    this.cleaner.advance(nowMs, wallMs);
    this.soundness.advance(nowMs);
  }

  /** Runs retention, producer expiration and the cleaner immediately, because the wall clock has jumped. */
  onClockSet(nowMs: number): void {
    this.housekeeping.onClockSet(nowMs);
    this.cleaner.onClockSet(nowMs);
  }

  /** Sets the periods that the data spent in a test's snapshot. Retention subtracts them from the age of records. */
  setSnapshotPeriods(standstills: readonly SnapshotPeriod[]): void {
    this.store.snapshotPeriods = standstills;
  }

  /** Makes all pending deletions due now, regardless of `file.delete.delay.ms`. */
  removeDeleted(nowMs: number): void {
    this.store.deletions.makeAllDue(nowMs);
  }

  /** Sets the cordoned log directories. `*` selects all of them. */
  cordon(paths: readonly string[]): void {
    for (const directory of this.directories) {
      directory.isCordoned = paths.includes(directory.path) || paths.includes('*');
    }
  }

  /** Applies a dynamic change to the cleaner's configs. */
  updateCleaner(options: CleanerOptions): void {
    this.cleaner.updateOptions(options, this.store.nowMs);
  }

  /** Applies a new `producer.id.expiration.ms` to all open logs and to logs that are opened later. */
  updateProducerExpiration(expirationMs: number): void {
    this.store.options.producerIdExpirationMs = expirationMs;
    for (const log of this.logs()) log.producers.expirationMs = expirationMs;
  }

  /**
   * Requests a flush of all logs before a clean shutdown. The caller then ticks until nothing is in flight. The flushes
   * run in parallel in the thread pool, whereas `closeCleanly` alone would run them one by one.
   */
  requestFlushAll(): void {
    this.store.isClosing = true;
    for (const log of this.logs()) if (log.recoveryPoint < log.logEndOffset) log.requestFlush();
  }

  /**
   * Writes and flushes everything queued, completes indexes and producer snapshots, and writes the clean-shutdown
   * marker, which lets the next startup skip recovery. This must be the last call.
   */
  closeCleanly(brokerEpoch = -1): void {
    this.cleaner.close();
    this.soundness.close();
    this.saveCleanly(brokerEpoch);
    this.store.tail.close();
  }

  /**
   * Brings the files into the same state as `closeCleanly` but keeps running, so that the caller can copy them. The
   * clean-shutdown marker is valid only for that copy.
   */
  saveCleanly(brokerEpoch: number): void {
    if (this.store.checkpointsAreAhead) this.saveMovedBack();
    const logs = this.logsAndFutures();
    closeLogs(this.store, this.directories, logs, this.checkpointer, brokerEpoch);
  }

  /** Removes the markers that `saveCleanly` wrote. Call it once the copy is complete. */
  removeCleanMarkers(): void {
    for (const { path } of this.directories) {
      const marker = `${path}/${CLEAN_SHUTDOWN_FILE}`;
      if (this.store.disk.exists(marker)) this.store.disk.remove(marker);
    }
  }

  /** A truncation or recovery rarely moves an offset back, so the synchronous fsyncs are acceptable. */
  private saveMovedBack(): void {
    this.store.checkpointsAreAhead = false;
    this.checkpointer.flushRecoveryPoints();
    this.cleaner.flushCheckpoints(this.directories);
  }

  private mustReplaceCheckpoints(newName: string): boolean {
    const { staleNames } = this.store;
    if (staleNames.size === 0) return false;
    if (staleNames.has(newName.toLowerCase())) return true;
    return (
      staleNames.size > this.logsByName.size + SPARE_STALE_NAMES && this.store.removals.isEmpty
    );
  }

  /** The fsyncs also make the renames of removed logs durable, which a new log of the same name relies on. */
  replaceCheckpoints(): void {
    this.store.removals.finish();
    this.store.staleNames.clear();
    this.checkpointer.writeAll(() => false);
    this.cleaner.flushCheckpoints(this.directories);
  }

  /** Returns all current and future logs. Callers must use only the values, because future logs are keyed by path. */
  private logsAndFutures(): ReadonlyMap<string, Log> {
    const { found, moves } = this.moves;
    if (found.size + moves.size + this.duplicates.logs.size === 0) return this.logsByName;
    const all = new Map(this.logsByName);
    for (const log of [...found.values(), ...this.duplicates.logs]) all.set(log.directory, log);
    for (const { future } of moves.values()) all.set(future.directory, future);
    return all;
  }

  private addLoaded(log: Log): void {
    const name = `${log.topic}-${log.partition}`;
    if (this.logsByName.has(name)) {
      this.duplicates.logs.add(log);
      return;
    }
    this.logsByName.set(name, log);
    this.caseVariants.add(name);
  }

  private chooseDirectory(path: string | null): LogDirectory {
    const named = this.directories.find((directory) => directory.path === path);
    return named ?? emptiestDirectory(this.directories, this.logsByName.counts);
  }

  private removeLog(log: Log, kind: Removal | 'stray', mayWait = false): void {
    const name = `${log.topic}-${log.partition}`;
    this.logsByName.delete(name);
    this.caseVariants.delete(name);
    this.store.markStale(name);
    this.moves.cancel(log);
    removeLogDirectory(this.store, log, kind, mayWait);
  }
}
