/**
 * The state of one partition's log: its offsets, segments, producer state and leader epochs. The fields are read-only.
 * The modules that write, flush and truncate call the transitions of this class, which assert the invariants, and `Log`
 * combines those modules. docs/internals/storage.md draws the offsets.
 *
 * Invariants: `recoveryPoint` <= `writtenEndOffset` <= `logEndOffset`, and `logStartOffset` <= `highWatermark` <=
 * `logEndOffset`. The log start offset may exceed the recovery point after DeleteRecords on unflushed records.
 * `logEndOffset` includes queued appends; reads never go beyond `writtenEndOffset`. The log's owner advances the high
 * watermark.
 */

import { assert } from '../../../base/assert.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { type Uuid, ZERO_UUID } from '../../../base/uuid.ts';
import { LogTail } from '../cache/log-tail.ts';
import { formatEpochs, formatPartitionMetadata } from '../checkpoints.ts';
import { LEADER_EPOCH_FILE, PARTITION_METADATA_FILE } from '../file-names.ts';
import type { LeaderEpochs } from '../leader-epochs.ts';
import { type LogConfig, NEVER } from '../log-config.ts';
import { type LogDirectory, realDirectory } from '../log-directory.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { OffsetRange } from '../scan/hole.ts';
import { measureRegular, type ReadBytes } from '../segments/read-check.ts';
import type { Segment } from '../segments/segment.ts';
import type { Segments } from '../segments/segments.ts';
import type { Task } from '../tasks/task.ts';
import type { TaskScope } from '../tasks/task-runner.ts';
import { Cost } from '../tasks/tick-budget.ts';
import { type CompactionHistory, compactionHistoryOf } from './compaction-history.ts';
import type { LogStore } from './log-store.ts';
import type { MissingRanges, SegmentDamage } from './missing-ranges.ts';

/** What still needs an fsync, apart from the records. */
type Dirty = {
  /** Files were created or renamed in the partition directory. */
  directory: boolean;
  epochs: boolean;
  /** The creation of the partition directory, or its `partition.metadata`. */
  identity: boolean;
  /** The log's line in `topic-id-checkpoint`, which a write needs while `identity` is dirty. */
  topicIdEntry: boolean;
  /** The log was truncated since it was loaded. A clean shutdown must then flush it, even without appends. */
  truncation: boolean;
};

export type LogIdentity = Pick<LogState, 'topic' | 'partition' | 'topicId' | 'config'>;

/** The initial state of a log, either loaded from disk or empty. */
export type LogParts = {
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly logStartOffset: number;
  readonly recoveryPoint: number;
  readonly logEndOffset: number;
  readonly missing: MissingRanges;
};

export class LogState {
  readonly topic: string;
  readonly partition: number;
  readonly logDirectory: LogDirectory;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly missing: MissingRanges;
  readonly tail: LogTail = new LogTail();
  readonly store: LogStore;
  /** Path of the partition directory. It changes when the directory is renamed for a deletion or a move. */
  readonly directory: string;
  readonly topicId: Uuid;
  readonly config: LogConfig;
  readonly logStartOffset: number;
  /** The offset in `log-start-offset-checkpoint`, or 0. Retention deletes no segment above it. */
  readonly checkpointedStartOffset: number = 0;
  readonly logEndOffset: number;
  readonly writtenEndOffset: number;
  readonly recoveryPoint: number;
  /** The last stable offset as of the last flush: every transaction below it has its marker on disk. */
  readonly flushedStableOffset: number;
  readonly highWatermark: number;
  /** The offset before which the remote tier has all records, or -1. Local retention deletes nothing beyond it. */
  readonly uploadedEndOffset: number = -1;
  /** Local retention keeps uploaded records from this offset on, because another cluster may have deleted their objects. */
  readonly doubtedUploadOffset: number = Infinity;
  /** Bytes appended since startup, including bytes that were later truncated. */
  readonly appendedBytes: number = 0;
  readonly isDeleted: boolean = false;
  /** Whether the partition has another leader, or none. Retention then only follows the leader's log start offset. */
  readonly isFollower: boolean = false;
  /** Whether the partition has other replicas, which can supply damaged records. */
  readonly hasPeers: boolean = false;
  /** The offset from which this process has appended all records. */
  readonly loadedEndOffset: number;
  /** Offset below which the log is compacted, or -1 if it was never cleaned. */
  readonly cleanedEndOffset: number = -1;
  /** The high watermark at the last swap of segments, or a bound of it. */
  readonly swapHighWatermark: number = 0;
  /** The cleaner removes no tombstone or transaction marker before this time, because a follower is copying the log. */
  readonly keepsTombstonesUntilMs: number = -Infinity;
  /** Incremented by every truncation and by `onTransactionsRestored`, so that a task can detect stale data. */
  readonly layoutVersion: number = 0;
  /** Whether the log is being copied to another log directory. The cleaner skips such a log. */
  readonly isMoving: boolean = false;
  readonly dirty: Readonly<Dirty> = {
    directory: true,
    epochs: true,
    identity: true,
    topicIdEntry: true,
    truncation: false,
  };
  /** Set while the cleaner or a repair replaces segments. `endSwap` is set while it has `.swap` files in the directory. */
  private rewrite: { endSwap: (() => void) | null } | null = null;

  constructor(
    store: LogStore,
    logDirectory: LogDirectory,
    directory: string,
    { topic, partition, topicId, config }: LogIdentity,
    parts: LogParts,
  ) {
    this.topic = topic;
    this.partition = partition;
    this.logDirectory = logDirectory;
    this.segments = parts.segments;
    this.epochs = parts.epochs;
    this.producers = parts.producers;
    this.snapshots = parts.snapshots;
    this.missing = parts.missing;
    this.store = store;
    this.directory = directory;
    this.topicId = topicId;
    this.config = config;
    this.logStartOffset = parts.logStartOffset;
    this.logEndOffset = parts.logEndOffset;
    this.writtenEndOffset = parts.logEndOffset;
    this.loadedEndOffset = parts.logEndOffset;
    this.recoveryPoint = parts.recoveryPoint;
    this.flushedStableOffset = parts.logStartOffset;
    this.highWatermark = parts.logStartOffset;
    if (config.flushMs < NEVER) store.hasTimedFlush = true;
    this.assertOrdered();
  }

  get isMetadataLog(): boolean {
    return this.topic === CLUSTER_METADATA_TOPIC_NAME;
  }

  /** Whether the log has been used but has no topic id, so that it may belong to a deleted topic of the same name. */
  get isUnidentified(): boolean {
    return this.topicId === ZERO_UUID && this.logEndOffset > 0 && !this.isMetadataLog;
  }

  get isOffline(): boolean {
    return this.logDirectory.error !== null || this.isDeleted;
  }

  /** The first offset on the local disk. The records from `logStartOffset` up to it exist only in the remote tier. */
  get localLogStartOffset(): number {
    // A disk failure in the middle of a truncation can leave a log without segments.
    return Math.max(this.logStartOffset, this.segments.at(0)?.baseOffset ?? 0);
  }

  /** The first missing offset of a gap that a power loss has left and that is not resolved yet, or -1. */
  get gapStartOffset(): number {
    return this.missing.lost[0]?.startOffset ?? -1;
  }

  get hasRemoteRecords(): boolean {
    return this.logStartOffset < this.localLogStartOffset;
  }

  /** Whether only the remote tier knows which transactions are open at the local start (`tiering/start-snapshots.ts`). */
  get lacksStartSnapshot(): boolean {
    return this.hasRemoteRecords && !this.snapshots.offsets.includes(this.localLogStartOffset);
  }

  get compaction(): CompactionHistory {
    return compactionHistoryOf(this);
  }

  /** The offset after the records and markers that compaction has relied on, here or on a replica that this one has copied. */
  get supersedingEndOffset(): number {
    const { swapHighWatermark, cleanedEndOffset, missing, logEndOffset } = this;
    return Math.min(
      logEndOffset,
      Math.max(swapHighWatermark, cleanedEndOffset, missing.catchUp.target.endOffset),
    );
  }

  get sizeBytes(): number {
    return this.segments.sizeBytes();
  }

  /**
   * The last stable offset, which bounds read_committed fetches: the first unstable offset, at most the high watermark.
   */
  get lastStableOffset(): number {
    const unstable = this.producers.firstUnstableOffset;
    if (unstable < 0 || unstable >= this.highWatermark) return this.highWatermark;
    return Math.max(unstable, this.logStartOffset);
  }

  /** Whether reads are checked. The quorum checks the metadata log itself. */
  get isVerified(): boolean {
    return !this.isMetadataLog;
  }

  /** The known damage, in offset order. That of deleted records counts only if the tier or the cleaner must copy its segment. */
  get damage(): SegmentDamage[] {
    const { remoteStorageEnable, cleanupCompact } = this.config;
    return this.missing.damageFrom(remoteStorageEnable || cleanupCompact ? 0 : this.logStartOffset);
  }

  /** Whether the producer state was built without damaged batches. */
  get lacksProducerState(): boolean {
    return this.damage.some(({ segment }) => segment.soundness.wasReplayedDamaged);
  }

  /** Whether the cleaner or a repair is working on this log. Retention and log moves wait until it has finished. */
  get isBeingRewritten(): boolean {
    return this.rewrite !== null;
  }

  get hasSwap(): boolean {
    return this.rewrite?.endSwap != null;
  }

  /** Runs a disk operation on the log's files. Returns false if the log directory is offline, or goes offline by it. */
  attempt(verb: string, action: () => void): boolean {
    return this.store.attempt(this.logDirectory, `${verb} ${this.directory}`, action);
  }

  /**
   * Asks for a check of the whole segment, which updates its `soundness` and leads to the repair of any damage. Returns the
   * id of a read that completes when the check has ended. `isSuspected` means that the caller has seen a sign of damage.
   */
  requestCheck(segment: Segment, isSuspected: boolean): number {
    const { wantedChecks } = this.store;
    const wanted = wantedChecks.get(segment) ?? {
      log: this,
      readId: this.store.nextId(),
      isSuspected,
    };
    wanted.isSuspected ||= isSuspected;
    wantedChecks.set(segment, wanted);
    return wanted.readId;
  }

  /**
   * Returns whether bytes that were read may be served, and otherwise requests a check. The CRCs of trusted bytes are
   * checked only if the read was slow, because the disk has then supplied them, and not the page cache.
   */
  admitRead(bytes: ReadBytes, nextOffset: number, wasFast: boolean): boolean {
    if (!this.isVerified) return true;
    const { segment, positionBytes, buffer } = bytes;
    const { nowMs, options } = this.store;
    const { soundness } = segment;
    const trustedBytes = soundness.trustedEndBytes(positionBytes, nowMs) - positionBytes;
    const checksCrcs = !wasFast || trustedBytes < buffer.length;
    const soundBytes = measureRegular(this, bytes, nextOffset, checksCrcs);
    if (soundBytes < 0) this.requestCheck(segment, true);
    else if (checksCrcs)
      soundness.trust(positionBytes, positionBytes + soundBytes, nowMs, options.trustMs);
    return soundBytes >= 0;
  }

  /** Returns the scope of a task on this log. A truncation, a deletion and a shutdown end the task, as does `isStale`. */
  scopeOf(verb: string, isStale: () => boolean): TaskScope {
    const { logDirectory, layoutVersion, store } = this;
    const hasChanged = (): boolean =>
      this.isDeleted || this.layoutVersion !== layoutVersion || store.isClosing;
    return {
      logDirectory,
      doing: `${verb} ${this.directory}`,
      isStale: () => hasChanged() || isStale(),
    };
  }

  /** Creates the directory of a new log if it does not exist yet. Must be called before anything is written to it. */
  ensureDirectory(): void {
    const { directory, store, topicId } = this;
    if (!store.uncreatedLogs.delete(this)) return;
    store.onDirectoryMade();
    store.attempt(this.logDirectory, `creating ${directory}`, () => {
      store.disk.makeDirectory(directory);
      if (topicId === ZERO_UUID) return;
      const path = `${directory}/${PARTITION_METADATA_FILE}`;
      store.disk.writeFileAtomic(path, formatPartitionMetadata(topicId), false);
    });
  }

  /** Makes the topic id durable. Must be called before records are written. */
  ensureDurableTopicId(): void {
    if (!this.dirty.identity || !this.dirty.topicIdEntry) return;
    if (this.topicId === ZERO_UUID || this.isMetadataLog) return;
    this.store.checkpoints.saveTopicIds(realDirectory(this.logDirectory));
    // The checkpoint omits a future log, which is fsynced before it replaces its source.
    this.markFlushed('topicIdEntry');
  }

  saveEpochs(): void {
    if (!this.epochs.isDirty) return;
    this.ensureDirectory();
    const path = `${this.directory}/${LEADER_EPOCH_FILE}`;
    this.store.attempt(this.logDirectory, `writing ${path}`, () => {
      // Recovery cannot rebuild the epochs of remote records, so a power loss must not damage the file.
      const isDurable = this.hasRemoteRecords;
      this.store.disk.writeFileAtomic(path, formatEpochs(this.epochs.list()), isDurable);
      this.epochs.markSaved();
      this.markDirty('epochs');
      this.markDirty('directory');
    });
  }

  markDirty(what: keyof Dirty): void {
    (this.dirty as Dirty)[what] = true;
  }

  markFlushed(...flushed: (keyof Dirty)[]): void {
    for (const what of flushed) (this.dirty as Dirty)[what] = false;
  }

  onAppended(endOffset: number, sizeBytes: number): void {
    assert(endOffset > this.logEndOffset, 'an append extends the log');
    this.own.logEndOffset = endOffset;
    this.own.appendedBytes += sizeBytes;
  }

  onWritten(endOffset: number): void {
    this.own.writtenEndOffset = endOffset;
    this.assertOrdered();
  }

  onFlushed(offset: number, stableOffset: number): void {
    this.own.recoveryPoint = Math.max(this.recoveryPoint, offset);
    this.own.flushedStableOffset = stableOffset;
    this.assertOrdered();
  }

  /** False if the log has not been truncated since it was loaded. `onTransactionsRestored` also makes it true. */
  get mayHaveBeenTruncated(): boolean {
    return this.layoutVersion > 0;
  }

  /** Ends the work that relies on the records from `offset` on. The files change next, and `endTruncation` must follow. */
  beginTruncation(offset: number): void {
    this.endSwap();
    this.store.coldReads.forget(this);
    this.markDirty('truncation');
    this.own.layoutVersion++;
    this.own.loadedEndOffset = Math.min(this.loadedEndOffset, offset);
    this.own.uploadedEndOffset = -1;
    this.store.checkpointsAreAhead ||= offset < this.cleanedEndOffset;
    this.own.cleanedEndOffset = Math.min(this.cleanedEndOffset, offset);
    this.own.swapHighWatermark = Math.min(this.swapHighWatermark, offset);
    // The truncation may remove the marker of a transaction that began anywhere before it.
    this.own.flushedStableOffset = 0;
  }

  /** Sets and checkpoints the log start offset during a truncation, in either direction. */
  saveStartOffset(offset: number): void {
    this.own.logStartOffset = offset;
    this.store.checkpoints.saveLogStart(this);
  }

  /** Makes `endOffset` the log end offset. A log that was emptied gets `startOffset`, and may also have moved forward. */
  endTruncation(endOffset: number, startOffset: number | null = null): void {
    assert(startOffset !== null || endOffset < this.logEndOffset, 'a truncation shortens the log');
    const fit = (offset: number): number =>
      startOffset === null ? Math.min(offset, endOffset) : endOffset;
    // After a crash, a checkpointed start offset of 9 would hide the records that are now appended from offset 5 on.
    if (endOffset < this.logStartOffset) this.saveStartOffset(endOffset);
    this.own.logStartOffset = startOffset ?? this.logStartOffset;
    this.own.logEndOffset = endOffset;
    this.own.writtenEndOffset = fit(this.writtenEndOffset);
    this.own.highWatermark = fit(this.highWatermark);
    this.store.checkpointsAreAhead ||= endOffset < this.recoveryPoint;
    this.own.recoveryPoint = Math.min(this.recoveryPoint, endOffset);
    if (!this.isOffline) this.missing.forgetFrom(startOffset === null ? endOffset : 0);
    this.assertOrdered();
  }

  /**
   * Notes a gap inside the active segment. The first one is made durable, because startup takes an unexplained gap before the
   * last batch for a damaged base offset. Returns false on an I/O error.
   */
  recordInnerGap({ startOffset, endOffset }: OffsetRange): boolean {
    const { soundness } = this.segments.active;
    soundness.noteGaps();
    if (soundness.isGapRecorded || !this.isVerified) return true;
    soundness.onGapRecorded();
    return this.attempt('writing to', () => this.missing.expect(startOffset, endOffset));
  }

  acceptGaps(): void {
    this.attempt('writing to', () => this.missing.accept());
  }

  beginRewrite(): void {
    assert(this.rewrite === null, 'the cleaner and a repair do not rewrite one log together');
    this.rewrite = { endSwap: null };
  }

  setSwap(endSwap: (() => void) | null): void {
    assert(this.rewrite !== null, 'only a rewrite swaps segments');
    this.rewrite.endSwap = endSwap;
    this.raiseSwapHighWatermark(this.highWatermark);
  }

  raiseSwapHighWatermark(offset: number): void {
    this.own.swapHighWatermark = Math.max(this.swapHighWatermark, offset);
  }

  /** Durably rolls back or completes the replacement of segments, if there is one. Throws on an I/O error. */
  endSwap(): void {
    this.rewrite?.endSwap?.();
  }

  endRewrite(): void {
    assert(this.rewrite?.endSwap === null, 'a rewrite ends once, and after its swap');
    this.rewrite = null;
  }

  onCleaned(endOffset: number): void {
    assert(endOffset <= this.logEndOffset, 'only records of the log are compacted');
    this.own.cleanedEndOffset = endOffset;
  }

  /** Moves the cleaner's checkpoint back durably, before the log gets records that another replica has not compacted. */
  markUncleanedFrom(offset: number): void {
    this.onCleaned(Math.min(this.cleanedEndOffset, offset));
    this.store.checkpoints.saveMovedBack();
  }

  /** Treats all records like loaded ones, whose transaction index must be checked before use. */
  distrustAppended(): void {
    this.own.loadedEndOffset = this.logEndOffset;
  }

  /** Ends the checks, uploads and copies that began without knowing a transaction that is open at the local start. */
  onTransactionsRestored(): void {
    this.own.layoutVersion++;
    this.distrustAppended();
  }

  onStartCheckpointed(offset: number): void {
    this.own.checkpointedStartOffset = offset;
  }

  onUploaded(endOffset: number, doubtedOffset: number): void {
    this.own.uploadedEndOffset = endOffset;
    this.own.doubtedUploadOffset = doubtedOffset;
  }

  holdTombstones(untilMs: number): void {
    this.own.keepsTombstonesUntilMs = untilMs;
  }

  setRole({ isFollower, hasPeers }: Pick<LogState, 'isFollower' | 'hasPeers'>): void {
    this.own.isFollower = isFollower;
    this.own.hasPeers = hasPeers;
  }

  setConfig(config: LogConfig): void {
    this.own.config = config;
    if (config.flushMs < NEVER) this.store.hasTimedFlush = true;
    if (!config.remoteStorageEnable) this.own.uploadedEndOffset = -1;
  }

  /** Makes an expendable log an ordinary one, whose errors take its log directory offline. */
  leaveScratchArea(): void {
    assert(!this.isOffline, 'a log that has failed stays in its scratch area');
    this.own.logDirectory = realDirectory(this.logDirectory);
  }

  setMoving(isMoving: boolean): void {
    this.own.isMoving = isMoving;
  }

  /** Takes the log offline permanently, and closes its files. */
  markDeleted(): void {
    this.own.isDeleted = true;
    for (const { file } of this.segments.all) this.store.files.retire(file);
  }

  /** Sets the high watermark, clamped to the log's offset range, and returns the new value. */
  updateHighWatermark(offset: number): number {
    const bounded = Math.max(this.localLogStartOffset, Math.min(offset, this.logEndOffset));
    this.own.highWatermark = bounded;
    this.producers.onHighWatermark(bounded);
    return bounded;
  }

  moveLogStartOffset(offset: number): void {
    if (offset <= this.logStartOffset) return;
    this.own.logStartOffset = offset;
    if (this.highWatermark < offset) this.own.highWatermark = offset;
    this.epochs.truncateFromStart(offset);
    // The file can wait, because loading drops the epochs below the log start offset too.
    if (this.epochs.isDirty) this.store.epochWrites.add(this.saveEpochsLater()).advance();
    this.assertOrdered();
    this.producers.onLogStartOffset(offset, this.snapshots.newestOffset);
  }

  private *saveEpochsLater(): Task {
    if (this.isDeleted || !this.epochs.isDirty) return;
    this.saveEpochs();
    yield Cost.file + (this.hasRemoteRecords ? 2 * Cost.blockingFsync : 0);
  }

  /** Assigns a topic id to a log that has none. The caller must know that its records belong to that topic. */
  setTopicId(topicId: Uuid): void {
    if (topicId === this.topicId || topicId === ZERO_UUID) return;
    assert(this.topicId === ZERO_UUID, `${this.directory} has topic id ${this.topicId}`);
    this.ensureDirectory();
    this.writeTopicId(topicId, false);
  }

  /** Replaces a damaged `partition.metadata` durably, because no flush may follow. */
  restoreTopicId(topicId: Uuid): void {
    this.writeTopicId(topicId, true);
  }

  private writeTopicId(topicId: Uuid, isDurable: boolean): void {
    this.own.topicId = topicId;
    const path = `${this.directory}/${PARTITION_METADATA_FILE}`;
    this.store.attempt(this.logDirectory, `writing ${path}`, () => {
      this.store.disk.writeFileAtomic(path, formatPartitionMetadata(topicId), isDurable);
      this.markDirty('identity');
      this.markDirty('directory');
    });
  }

  /** Updates all paths after the partition directory was renamed. */
  onDirectoryRenamed(directory: string): void {
    this.own.directory = directory;
    this.snapshots.directory = directory;
    this.missing.onDirectoryRenamed(directory);
    for (const segment of this.segments.all) segment.onDirectoryRenamed(directory);
  }

  /** The only writable view of the fields. */
  private get own(): { -readonly [Field in keyof LogState]: LogState[Field] } {
    return this;
  }

  private assertOrdered(): void {
    // An I/O error can interrupt a truncation.
    if (this.isOffline) return;
    assert(this.recoveryPoint <= this.writtenEndOffset, 'only written records are flushed');
    assert(this.writtenEndOffset <= this.logEndOffset, 'a write ends within the log');
    assert(this.logStartOffset <= this.highWatermark, 'the high watermark is not below the log');
    assert(this.highWatermark <= this.logEndOffset, 'the high watermark is not beyond the log');
  }
}

/** Returns the index of the first segment that may not be completely flushed. */
export function firstUnflushed(log: LogState): number {
  let i = Math.max(0, log.segments.floorIndex(log.recoveryPoint));
  // Include earlier segments whose indexes are unflushed: a flush of an active segment covers only its `.log` file.
  while (i > 0 && !log.segments.at(i - 1)!.isFlushedWhole) i--;
  return i;
}
