/**
 * The state of one partition's log: its offsets, segments, producer state and leader epochs. The modules that read,
 * write, flush and truncate operate on this class, and `Log` combines them.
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
import type { LogDirectory } from '../log-directory.ts';
import type { ProducerSnapshots } from '../producers/producer-snapshots.ts';
import type { ProducerState } from '../producers/producer-state.ts';
import type { Damage } from '../scan/segment-scan.ts';
import { measureRegular, type ReadBytes } from '../segments/read-check.ts';
import type { Segment } from '../segments/segment.ts';
import type { Segments } from '../segments/segments.ts';
import type { TaskScope } from '../tasks/task-runner.ts';
import type { LogStore } from './log-store.ts';

/** A range of offsets that a log lacks, or may lack. `endOffset` is exclusive. */
export type OffsetGap = { readonly startOffset: number; readonly endOffset: number };

/** The initial state of a log, either loaded from disk or empty. */
export type LogParts = {
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly logStartOffset: number;
  readonly recoveryPoint: number;
  readonly logEndOffset: number;
  readonly gaps?: readonly OffsetGap[];
  readonly expectedGaps?: readonly OffsetGap[];
};

export class LogState {
  readonly topic: string;
  readonly partition: number;
  readonly logDirectory: LogDirectory;
  readonly segments: Segments;
  readonly epochs: LeaderEpochs;
  readonly producers: ProducerState;
  readonly snapshots: ProducerSnapshots;
  readonly tail: LogTail;
  readonly store: LogStore;
  /** Path of the partition directory. It changes when the directory is renamed for a deletion or a move. */
  directory: string;
  topicId: Uuid;
  config: LogConfig;
  logStartOffset: number;
  /** The offset in `log-start-offset-checkpoint`, or 0. Retention deletes no segment above it. */
  checkpointedStartOffset = 0;
  logEndOffset: number;
  writtenEndOffset: number;
  recoveryPoint: number;
  /** The last stable offset as of the last flush: every transaction below it has its marker on disk. */
  flushedStableOffset: number;
  highWatermark: number;
  /** The offset before which the remote tier has all records, or -1. Local retention deletes nothing beyond it. */
  uploadedEndOffset: number;
  /** Local retention keeps uploaded records from this offset on, because another cluster may have deleted their objects. */
  doubtedUploadOffset: number = Infinity;
  /** Bytes appended since startup, including bytes that were later truncated. */
  appendedBytes: number;
  /** Wall time of the last flush or load, for `flush.ms`. */
  lastFlushAtMs: number;
  isDeleted: boolean;
  /** Whether the partition has another leader, or none. Retention then only follows the leader's log start offset. */
  isFollower: boolean;
  /** Whether the partition has other replicas, which can supply damaged records. */
  hasPeers = false;
  /** Whether the last attempt to repair the log has found no good copy. */
  hasRepairFailed = false;
  /** The offset from which this process has appended all records. */
  loadedEndOffset: number;
  /** Whether the log was truncated since it was loaded. A clean shutdown must then flush it, even without appends. */
  wasTruncated: boolean;
  /** Offset below which the log is compacted, or -1 if it was never cleaned. */
  cleanedEndOffset: number;
  /** The cleaner removes no tombstone or transaction marker before this time, because a follower is copying the log. */
  keepsTombstonesUntilMs: number = -Infinity;
  /** Whether startup has found that segments before the first one are missing. Only a remote tier can explain that. */
  lacksFirstSegments = false;
  /** Incremented by every truncation, so that the cleaner can detect that the data it read is stale. */
  layoutVersion: number;
  /** Whether the cleaner or a repair is working on this log. Retention and log moves wait until it has finished. */
  isBeingCleaned: boolean;
  /**
   * A function that durably rolls back or completes the cleaner's replacement of segments. A truncation calls it first.
   * Null unless the cleaner has `.swap` files in the partition directory.
   */
  endSwapSync: (() => void) | null;
  /** Whether the log is being copied to another log directory. The cleaner skips such a log. */
  isMoving: boolean;
  /** Whether files were created or renamed in the partition directory since its last fsync. */
  directoryIsDirty: boolean;
  epochsAreDirty: boolean;
  /** Whether the creation of the partition directory, or its `partition.metadata` file, still needs an fsync. */
  identityIsDirty: boolean;
  /** Whether `topic-id-checkpoint` covers this log, which must be the case for a write while `identityIsDirty`. */
  isTopicIdCheckpointed: boolean;
  /** The ranges in which a gap between segments is not a loss (`offset-gaps.ts`). */
  expectedGaps: readonly OffsetGap[];
  /** The unresolved gaps that a power loss has left, in offset order. */
  gaps: readonly OffsetGap[];

  constructor(
    store: LogStore,
    logDirectory: LogDirectory,
    directory: string,
    topic: string,
    partition: number,
    topicId: Uuid,
    config: LogConfig,
    parts: LogParts,
  ) {
    this.topic = topic;
    this.partition = partition;
    this.logDirectory = logDirectory;
    this.segments = parts.segments;
    this.epochs = parts.epochs;
    this.producers = parts.producers;
    this.snapshots = parts.snapshots;
    this.tail = new LogTail();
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
    this.uploadedEndOffset = -1;
    this.appendedBytes = 0;
    this.lastFlushAtMs = 0;
    this.isDeleted = false;
    this.isFollower = false;
    this.wasTruncated = false;
    this.cleanedEndOffset = -1;
    this.layoutVersion = 0;
    this.isBeingCleaned = false;
    this.endSwapSync = null;
    this.isMoving = false;
    this.directoryIsDirty = true;
    this.epochsAreDirty = true;
    this.identityIsDirty = true;
    this.isTopicIdCheckpointed = false;
    this.expectedGaps = parts.expectedGaps ?? [];
    this.gaps = parts.gaps ?? [];
    if (config.flushMs < NEVER) store.hasTimedFlush = true;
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
    return this.gaps[0]?.startOffset ?? -1;
  }

  get hasRemoteRecords(): boolean {
    return this.logStartOffset < this.localLogStartOffset;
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
  get damage(): { readonly segment: Segment; readonly range: Damage }[] {
    const { remoteStorageEnable, cleanupCompact } = this.config;
    const from = remoteStorageEnable || cleanupCompact ? 0 : this.logStartOffset;
    return this.segments.all.flatMap((segment) =>
      segment.soundness.damage
        // A range without offsets, such as a removed file, concerns the whole segment.
        .filter((it) => it.endOffset > from || it.startOffset === it.endOffset)
        .map((range) => ({ segment, range })),
    );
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

  /** Marks everything from `offset` on as uncompacted and invalidates a cleaning round in progress. */
  onTruncated(offset: number): void {
    this.layoutVersion++;
    this.loadedEndOffset = Math.min(this.loadedEndOffset, offset);
    this.uploadedEndOffset = -1;
    if (offset < this.cleanedEndOffset) {
      this.cleanedEndOffset = offset;
      this.store.checkpointsAreAhead = true;
    }
    // The truncation may remove the marker of a transaction that began anywhere before it.
    this.flushedStableOffset = 0;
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
    if (!this.identityIsDirty || this.isTopicIdCheckpointed) return;
    if (this.topicId === ZERO_UUID || this.isMetadataLog) return;
    this.store.saveTopicIds(this.logDirectory);
    // The checkpoint omits a future log, which is fsynced before it replaces its source.
    this.isTopicIdCheckpointed = true;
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
      this.epochsAreDirty = true;
      this.directoryIsDirty = true;
    });
  }

  onWritten(endOffset: number): void {
    assert(endOffset <= this.logEndOffset, 'a write ends within the log');
    this.writtenEndOffset = endOffset;
  }

  onFlushed(offset: number, stableOffset: number): void {
    if (offset > this.recoveryPoint) this.recoveryPoint = offset;
    this.flushedStableOffset = stableOffset;
  }
}

/** Returns the index of the first segment that may not be completely flushed. */
export function firstUnflushed(log: LogState): number {
  let i = Math.max(0, log.segments.floorIndex(log.recoveryPoint));
  // Include earlier segments whose indexes are unflushed: a flush of an active segment covers only its `.log` file.
  while (i > 0 && !log.segments.at(i - 1)!.isFlushedWhole) i--;
  return i;
}
