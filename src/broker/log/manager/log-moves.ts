/**
 * Moves logs between log directories while they are in use (KIP-113; Kafka's ReplicaAlterLogDirsThread and
 * LogManager.replaceCurrentWithFutureLog). The copy, or future log, has the suffix `-future` and replaces the current
 * log once it has caught up.
 *
 * The steps are: copy and flush, assign the new directory in the metadata, rename the old directory for deletion, and
 * rename the future log. Exactly one log is authoritative after a crash: the current log if it exists, otherwise the
 * future log in the directory that the metadata assigns (`promote`).
 *
 * Each tick copies one slice of one move. The last records are copied right after they are written, at a moment when no
 * appends are pending, so the move never blocks producers.
 */
import { assert } from '../../../base/assert.ts';
import { takeAll } from '../../../base/collections/take-all.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { baseOffset } from '../../../protocol/records/record-batch.ts';
import { BLOCKED_RETRY_MS, describeForeignEntry } from '../foreign-entries.ts';
import type { Log } from '../log.ts';
import type { LogDirectory } from '../log-directory.ts';
import type { LogStore } from '../state/log-store.ts';
import { producerSnapshotAt } from '../state/producer-rebuild.ts';
import type { Task } from '../tasks/task.ts';
import type { Lane } from '../tasks/task-runner.ts';
import type { BudgetShare } from '../tasks/tick-budget.ts';
import type { CaseVariants } from './case-variants.ts';
import { makeEmptyLog } from './log-creation.ts';
import { markedPath, removeLogDirectory } from './log-removal.ts';
import { replaceLog, replaceWithCopy } from './log-replacement.ts';

const SLICE_BYTES = 1024 * 1024;
/**
 * Maximum number of log directory choices remembered for partitions that do not exist yet. The limit is needed because
 * AlterReplicaLogDirs can name any partition.
 */
const PREFERRED_PATHS_MAX = 10_000;

export type SwappedLog = { readonly log: Log; readonly future: Log };

export type LogMove = {
  readonly log: Log;
  readonly future: Log;
  readonly lane: Lane;
  /** The source log's `layoutVersion` when copying began. A truncation changes the version, which restarts the copy. */
  layoutVersion: number;
  /** Offset up to which the future log must be flushed: its end offset when it first caught up. -1 until then. */
  flushOffset: number;
  /**
   * Progress of the move. `copying`: the future log is catching up. `complete`: it has caught up, and the broker must
   * report the new directory to the controller. `assigned`: the metadata has the new directory.
   */
  state: 'copying' | 'complete' | 'assigned';
  /** The time of the next look at a user's folder that has taken the log's name in the destination, or -1. */
  blockedUntilMs: number;
};

export class LogMoves {
  /** Moves in progress, by `topic-partition`. */
  readonly moves: Map<string, LogMove> = new Map();
  /** Future logs found at startup whose partition has not been opened yet. */
  readonly found: Map<string, Log> = new Map();
  /** `replica.alter.log.dirs.io.max.bytes.per.second` */
  bytesPerSecondMax: number = Infinity;
  private readonly store: LogStore;
  private readonly logsByName: Map<string, Log>;
  private readonly caseVariants: CaseVariants;
  private readonly swapped: SwappedLog[] = [];
  private readonly completed: LogMove[] = [];
  /** Preferred log directory of partitions that are not on this broker yet, by `topic-partition`. */
  private readonly preferredPathByName: Map<string, string> = new Map();
  /** Whether this tick has already copied data for a move. Each tick copies one chunk of about `SLICE_BYTES`. */
  private isSliceSpent = false;
  /** Counts the events that a move can wait for: the writes of a tick, and an assignment. */
  private eventCount = 0;
  private readonly share: BudgetShare;
  private lastSlice: { readonly atMs: number; readonly sizeBytes: number };

  constructor(store: LogStore, logsByName: Map<string, Log>, caseVariants: CaseVariants) {
    this.store = store;
    this.logsByName = logsByName;
    this.caseVariants = caseVariants;
    this.share = store.budget.newShare();
    this.lastSlice = { atMs: 0, sizeBytes: 0 };
  }

  /** The end of the pause after the last slice. It follows the current rate, so that a raised throttle applies at once. */
  private get notBeforeMs(): number {
    const { atMs, sizeBytes } = this.lastSlice;
    return sizeBytes === 0 ? 0 : atMs + Math.floor((sizeBytes * 1000) / this.bytesPerSecondMax);
  }

  /** Whether the log's name clashes with another partition's on a case-insensitive `destination` directory. */
  collides(log: Log, destination: LogDirectory): boolean {
    if (!destination.ignoresCase || log.logDirectory === destination) return false;
    return this.caseVariants.find(nameOf(log)) !== undefined;
  }

  /** Describes the user's file or folder that has the log's name in `destination`. Returns null if there is none. */
  describeObstacle(log: Log, destination: LogDirectory): string | null {
    return describeForeignEntry(this.store.disk, destination, nameOf(log));
  }

  /**
   * Starts moving a log to `destination` and cancels a move to any other directory. If the log is already in
   * `destination`, only cancels.
   */
  moveLog(log: Log, destination: LogDirectory): void {
    if (this.find(log)?.future.logDirectory === destination) return;
    this.cancel(log);
    if (log.logDirectory === destination || destination.error !== null) return;
    const { topic, partition, topicId, logStartOffset } = log;
    const { store } = this;
    log.ensureDirectory();
    const directory = markedPath(store, destination, topic, partition, 'future');
    const future = makeEmptyLog(store, destination, directory, log, logStartOffset);
    future.ensureDirectory();
    // Make the topic id durable, so that a future log left alone by a crash can be identified.
    future.restoreTopicId(topicId);
    if (!future.isOffline) this.begin(log, future);
  }

  /** Cancels the log's move, if any, and deletes its future log. */
  cancel(log: Log): void {
    const move = this.find(log);
    if (move === undefined) return;
    this.end(move);
    removeLogDirectory(this.store, move.future, 'unneeded');
  }

  /** Replaces a log with a flushed copy in the same log directory, and restarts its move. Returns false on an I/O error. */
  replaceInPlace(log: Log, copy: Log): boolean {
    const destination = this.find(log)?.future.logDirectory;
    this.cancel(log);
    if (!replaceWithCopy(this.store, log, copy)) return false;
    this.logsByName.set(nameOf(log), copy);
    if (destination !== undefined) this.moveLog(copy, destination);
    return true;
  }

  /** Records the log directory in which to create a partition that is not on this broker yet. */
  preferDirectory(topic: string, partition: number, path: string): void {
    const { preferredPathByName } = this;
    preferredPathByName.set(`${topic}-${partition}`, path);
    if (preferredPathByName.size <= PREFERRED_PATHS_MAX) return;
    for (const oldest of preferredPathByName.keys()) {
      preferredPathByName.delete(oldest);
      return;
    }
  }

  takePreferred(name: string): string | null {
    const path = this.preferredPathByName.get(name) ?? null;
    if (path !== null) this.preferredPathByName.delete(name);
    return path;
  }

  /**
   * Registers a future log found at startup. If the partition already has one, which only a disk failure can cause, the
   * second is discarded; either copy can continue the move.
   */
  addFound(future: Log): void {
    const name = nameOf(future);
    if (this.found.has(name)) this.discard(future);
    else this.found.set(name, future);
  }

  /** Resumes the move of a newly opened log if a restart interrupted one. Discards a future log that is unusable. */
  resume(log: Log): void {
    const name = nameOf(log);
    const future = this.found.get(name);
    if (future === undefined) return;
    this.found.delete(name);
    const isItsCopy = future.topicId === log.topicId && future.logDirectory !== log.logDirectory;
    const isUsable =
      !future.isOffline && future.gapStartOffset < 0 && !this.collides(log, future.logDirectory);
    const wholeEndOffset = log.gapStartOffset >= 0 ? log.gapStartOffset : log.logEndOffset;
    if (!isItsCopy || !isUsable) {
      this.discard(future);
    } else if (future.sizeBytes > 0 && future.logEndOffset > wholeEndOffset) {
      // A power loss has taken records from the log that the copy still has. If they returned, the followers could lack them.
      this.discard(future);
      this.moveLog(log, future.logDirectory);
    } else {
      this.begin(log, future);
    }
  }

  /** Gives up a future log found at startup. If it has records, it is kept as stray, because it may be their only copy. */
  private discard(future: Log): void {
    const isEmpty = future.sizeBytes === 0;
    removeLogDirectory(this.store, future, isEmpty ? 'unneeded' : 'stray');
    // The next future log in this directory must not inherit the checkpointed recovery point.
    this.store.checkpointsAreAhead = true;
    if (isEmpty) return;
    this.store.logger.warn(
      `An interrupted move left offsets ${future.logStartOffset} to ${future.logEndOffset - 1} of ${nameOf(future)}, ` +
        `which no current log is known to have. They are kept in ${future.directory}.`,
    );
  }

  /** Promotes a future log to the current log if the broker stopped after the old log was renamed for deletion. */
  promote(topic: string, partition: number, topicId: Uuid, directoryId: Uuid | undefined): void {
    const name = `${topic}-${partition}`;
    const future = this.found.get(name);
    if (future === undefined || future.logDirectory.directoryId !== directoryId) return;
    const mayBeIts = future.topicId === topicId || future.topicId === ZERO_UUID;
    if (future.isOffline || !mayBeIts) return;
    if (this.describeObstacle(future, future.logDirectory) !== null) return;
    const { store } = this;
    const directory = `${future.logDirectory.path}/${name}`;
    future.attempt('renaming', () => {
      future.closeIdleFiles();
      store.disk.rename(future.directory, directory);
      future.onDirectoryRenamed(directory);
      store.disk.flushDirectorySync(future.logDirectory.path);
      this.found.delete(name);
      this.logsByName.set(name, future);
      this.caseVariants.add(name);
      store.logger.warn(
        `Completed an interrupted move: ${directory} replaces the log that it was copied from.`,
      );
    });
  }

  /** Discards the future logs that have no current log: their topic was deleted, or the source directory was lost. */
  removeUnclaimed(directories: readonly LogDirectory[]): void {
    // Keep the future logs while any log directory is offline, because their current logs may be in that directory.
    if (directories.some((directory) => directory.error !== null)) return;
    for (const [name, future] of this.found) {
      // This may be the only copy, which `promote` puts in place once the name is free.
      if (this.describeObstacle(future, future.logDirectory) !== null) continue;
      this.discard(future);
      this.found.delete(name);
    }
  }

  /**
   * Returns the moves whose future log has caught up since the last call. The broker must report their new log
   * directories to the controller.
   */
  takeCompleted(): readonly LogMove[] {
    const completed = takeAll(this.completed);
    return completed.length === 0
      ? completed
      : completed.filter((move) => this.find(move.log) === move);
  }

  /** Returns the logs that were replaced by their future logs since the last call. */
  takeSwapped(): readonly SwappedLog[] {
    return takeAll(this.swapped);
  }

  private begin(log: Log, future: Log): void {
    const name = nameOf(log);
    assert(!this.moves.has(name), `${name} is being moved`);
    log.setMoving(true);
    const lane = this.store.runner.newLane(this.share);
    const { layoutVersion } = log;
    const move: LogMove = {
      log,
      future,
      lane,
      layoutVersion,
      flushOffset: -1,
      state: 'copying',
      blockedUntilMs: -1,
    };
    this.moves.set(name, move);
    lane.add(this.copyAndSwap(move));
    this.store.logger.info(`Moving ${log.directory} to ${future.logDirectory.path}.`);
  }

  find(log: Log): LogMove | undefined {
    return this.moves.get(nameOf(log));
  }

  private end(move: LogMove): void {
    move.log.setMoving(false);
    this.moves.delete(nameOf(move.log));
  }

  beginTick(): void {
    this.isSliceSpent = false;
  }

  nextDeadlineMs(): number {
    if (this.moves.size === 0) return Infinity;
    return [...this.moves.values()].some(({ lane }) => lane.isDue) ? this.notBeforeMs : Infinity;
  }

  /** Records that the metadata now assigns the partition to the directory of its future log. */
  onAssigned(log: Log, directoryId: Uuid): void {
    const move = this.find(log);
    if (move?.state !== 'complete' || move.future.logDirectory.directoryId !== directoryId) return;
    move.state = 'assigned';
    this.eventCount++;
  }

  /**
   * Resets the moves that have caught up but whose new log directory is not in the metadata yet, so that they are
   * reported to the controller again.
   */
  onNotAssigned(): void {
    for (const move of this.moves.values()) if (move.state === 'complete') move.state = 'copying';
  }

  /** Copies one chunk for a log move and swaps in the future logs that are ready. Runs after the tick's writes. */
  run(): void {
    this.eventCount++;
    for (const { lane } of this.moves.values()) lane.advance();
  }

  private *copyAndSwap(move: LogMove): Task {
    while (!move.log.isOffline && !move.future.isOffline) {
      const outcome = this.step(move);
      if (outcome === 'ready') return this.swap(move);
      const { eventCount } = this;
      yield outcome === 'more' ? 'slice' : () => this.eventCount > eventCount;
    }
    // The files stay for the next startup.
    this.end(move);
  }

  private swap(move: LogMove): void {
    const { log, future } = move;
    this.end(move);
    const mark = (): void => future.missing.setNeedsCopy(true);
    if (log.missing.needsCopy && !future.attempt('writing to', mark)) return;
    if (!replaceLog(this.store, log, future, 'moved') && !log.isDeleted) return;
    future.updateConfig(log.config);
    future.setRole(log);
    future.onCleaned(log.cleanedEndOffset);
    future.holdTombstones(log.keepsTombstonesUntilMs);
    this.logsByName.set(nameOf(log), future);
    this.swapped.push({ log, future });
    this.store.logger.info(`Moved ${nameOf(log)} to ${future.logDirectory.path}.`);
  }

  private step(move: LogMove): 'ready' | 'more' | 'waits' {
    const { log, future, state } = move;
    // Postpone the move while the cleaner is compacting this log, because the cleaner is about to replace segments.
    if (log.isBeingRewritten) return 'more';
    // A copy would not know that the log's offset gap is unresolved.
    if (log.gapStartOffset >= 0) return 'waits';
    this.align(move);
    future.raiseSwapHighWatermark(log.swapHighWatermark);
    const { tombstones, catchUp } = log.missing;
    if (tombstones.isStored) future.ensureDirectory();
    future.attempt('writing to', () => {
      if (tombstones.isStored) future.missing.tombstones.ensureStored();
      future.missing.tombstones.extendTo(tombstones.endOffset);
      future.missing.catchUp.extendTo(catchUp.target, log.logEndOffset);
    });
    if (log.isOffline || future.isOffline) return 'more';
    if (future.logEndOffset < log.writtenEndOffset) return this.copy(move);
    future.updateHighWatermark(log.highWatermark);
    if (future.logEndOffset < log.logEndOffset || future.hasWriteInFlight) return 'waits';
    if (move.flushOffset < 0) move.flushOffset = future.logEndOffset;
    // Before the swap, the future log must be flushed at least as far as the current log.
    if (future.recoveryPoint < Math.max(log.recoveryPoint, move.flushOffset)) {
      future.requestFlush();
      return 'waits';
    }
    if (state !== 'complete' && this.isBlocked(move)) return 'waits';
    if (state === 'copying') {
      move.state = 'complete';
      this.completed.push(move);
      return 'more';
    }
    if (state !== 'assigned') return 'waits';
    const isWritten =
      log.writtenEndOffset === log.logEndOffset && future.writtenEndOffset === log.logEndOffset;
    return isWritten && !log.hasWriteInFlight && future.flush.isIdle ? 'ready' : 'waits';
  }

  /** Whether a user's file or folder has appeared at the log's new path since the move began. */
  private isBlocked(move: LogMove): boolean {
    const { nowMs, logger } = this.store;
    if (nowMs < move.blockedUntilMs) return true;
    const obstacle = this.describeObstacle(move.log, move.future.logDirectory);
    if (obstacle !== null && move.blockedUntilMs < 0)
      logger.error(`The move of ${move.log.directory} waits: ${obstacle}. Move or rename it.`);
    move.blockedUntilMs = obstacle === null ? -1 : nowMs + BLOCKED_RETRY_MS;
    return obstacle !== null;
  }

  /** Applies the log's truncations and start offset changes to its future log. */
  private align(move: LogMove): void {
    const { log, future } = move;
    const isOther = move.layoutVersion !== log.layoutVersion;
    if (isOther || future.logEndOffset < log.localLogStartOffset) {
      move.layoutVersion = log.layoutVersion;
      move.flushOffset = -1;
      this.restart(move);
      if (log.isOffline) return;
    }
    if (future.logEndOffset > log.logEndOffset) {
      future.truncateTo(log.logEndOffset, this.store.wallMs);
    }
    if (future.logStartOffset < log.logStartOffset) future.moveLogStartOffset(log.logStartOffset);
  }

  /** Empties the future log. Of a tiered log, only the local segments are copied. */
  private restart({ log, future }: LogMove): void {
    const { wallMs } = this.store;
    const { logStartOffset, localLogStartOffset: nextOffset } = log;
    if (!log.hasRemoteRecords) {
      future.truncateFullyAndStartAt(logStartOffset, wallMs);
      return;
    }
    log.attempt('reading', () => {
      const epochs = log.epochs.list().filter(({ startOffset }) => startOffset < nextOffset);
      const content = producerSnapshotAt(log, nextOffset, wallMs);
      const producerSnapshot = log.lacksStartSnapshot ? null : content;
      future.restartAfterRemote({ logStartOffset, nextOffset, epochs, producerSnapshot }, wallMs);
    });
  }

  private copy(move: LogMove): 'more' | 'waits' {
    const { store } = this;
    if (this.isSliceSpent || store.tail.isBehind || store.nowMs < this.notBeforeMs) return 'more';
    const { log, future } = move;
    const from = Math.max(future.logEndOffset, log.logStartOffset);
    const read = log.read(from, SLICE_BYTES, log.writtenEndOffset, true);
    if (read.kind === 'pending') return 'waits';
    if (read.kind !== 'data' || read.sizeBytes === 0) {
      this.abandon(move, read.kind);
      return 'waits';
    }
    this.isSliceSpent = true;
    this.lastSlice = { atMs: store.nowMs, sizeBytes: read.sizeBytes };
    for (const chunk of read.chunks) this.append(move, chunk);
    return 'more';
  }

  private append(move: LogMove, chunk: Buffer): void {
    const { log, future } = move;
    const first = baseOffset(chunk, 0);
    // After DeleteRecords, the first batch may begin below the log start offset; restart the future log at that batch.
    if (first < future.logEndOffset && future.sizeBytes === 0) {
      future.truncateFullyAndStartAt(first, this.store.wallMs);
    }
    const info = future.appendAsFollower(chunk, this.store.wallMs);
    if (info.errorCode !== 0) this.abandon(move, `error ${info.errorCode}`);
    if (future.logStartOffset < log.logStartOffset && future.logEndOffset > log.logStartOffset) {
      future.moveLogStartOffset(log.logStartOffset);
    }
  }

  private abandon(move: LogMove, why: string): void {
    const { log, future } = move;
    this.end(move);
    this.store.logger.error(
      `${log.directory} was not moved: copying it to ${future.directory} failed: ${why}.`,
    );
  }
}

function nameOf(log: Log): string {
  return `${log.topic}-${log.partition}`;
}
