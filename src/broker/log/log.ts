/**
 * One partition's log (Kafka's UnifiedLog). It implements appends and is the entry point for all other operations.
 * `LogState` documents its offsets.
 *
 * A log whose directory is offline returns KAFKA_STORAGE_ERROR and no longer changes.
 */

import { ageMs } from '../../base/data-age.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  baseOffset,
  batchSizeBytes,
  isTransactional,
  lastOffset,
  lastOffsetDelta,
  maxTimestamp,
  partitionLeaderEpoch,
  setBaseOffset,
  setPartitionLeaderEpoch,
  TimestampType,
  timestampType,
} from '../../protocol/records/record-batch.ts';
import type { EpochEndOffset } from './leader-epochs.ts';
import type { LogConfig } from './log-config.ts';
import type { AppendOrigin } from './producers/producer-append.ts';
import { findTransactionObstacle, isDecidedBy, type Obstacle } from './reading/committed-read.ts';
import { type LogRead, readLog } from './reading/log-read.ts';
import { type RangePurpose, type RangeRead, readRange } from './reading/range-read.ts';
import {
  type FoundOffset,
  findOffsetByTimestamp,
  findOffsetOfMaxTimestamp,
} from './reading/timestamp-lookup.ts';
import type { OffsetRange } from './scan/hole.ts';
import type { Segment } from './segments/segment.ts';
import type { AbortedEntry, AbortedTransaction } from './segments/transaction-index.ts';
import { addLostSegment } from './soundness/lost-start.ts';
import { LogState } from './state/log-state.ts';
import { commitAppend } from './state/producer-rebuild.ts';
import {
  type RemoteLogState,
  restartAfterRemote,
  truncateFully,
  truncateLog,
} from './truncation/log-truncation.ts';
import { searchLogForDuplicate } from './writing/duplicate-search.ts';
import { LogFlush } from './writing/log-flush.ts';
import { rollAt, rollBefore } from './writing/log-roll.ts';
import { WriteQueue } from './writing/write-queue.ts';

export type { LogRead } from './reading/log-read.ts';

export type LogAppendInfo = {
  /** Result of the append. Nothing was appended unless it is NONE. */
  errorCode: ErrorCode;
  /**
   * Whether the batches were already in the log. Nothing was appended, and the offsets are those of the original
   * append.
   */
  isDuplicate: boolean;
  firstOffset: number;
  /** Offset of the last appended record (inclusive). */
  lastOffset: number;
  maxTimestamp: number;
  /** Last offset of the batch that has `maxTimestamp`. */
  offsetOfMaxTimestamp: number;
  /**
   * The timestamp of batches that use LogAppendTime, or of the original batch if the append is a duplicate. Otherwise
   * -1.
   */
  logAppendTimeMs: number;
  logStartOffset: number;
  sizeBytes: number;
};

export class Log extends LogState {
  readonly writes: WriteQueue = new WriteQueue(this.store, this);
  readonly flush: LogFlush = new LogFlush(this.store, this, this.writes);

  get hasWriteInFlight(): boolean {
    return !this.writes.isIdle;
  }

  /** The recovery point: all records before this offset have been fsynced. */
  get flushedEndOffset(): number {
    return this.recoveryPoint;
  }

  get latestEpoch(): number {
    return this.epochs.latestEpoch;
  }

  /**
   * Assigns offsets and the leader epoch to the batches, in place, and queues them for writing. Sequence checks run
   * first, so a rejected or duplicate append changes nothing. `transactionVersion` comes from WriteTxnMarkers and
   * applies only to marker batches. Without `hasRoom`, only a duplicate succeeds.
   */
  appendAsLeader(
    batches: Buffer,
    leaderEpoch: number,
    wallMs: number,
    origin: AppendOrigin = 'client',
    transactionVersion = 0,
    hasRoom = true,
  ): LogAppendInfo {
    const info = this.newAppendInfo(batches.length);
    if (this.isOffline) return refuse(info, ErrorCode.KAFKA_STORAGE_ERROR);
    const append = this.store.producerAppend;
    append.begin(this.producers, origin, transactionVersion);
    let nextOffset = this.logEndOffset;
    for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) {
      let errorCode = append.check(batches, at, nextOffset);
      if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER) {
        errorCode = searchLogForDuplicate(this, batches, at);
        if (errorCode === ErrorCode.NONE) errorCode = append.check(batches, at, nextOffset);
      }
      if (errorCode !== ErrorCode.NONE) return refuse(info, errorCode);
      const duplicate = append.duplicate;
      if (duplicate !== null) {
        info.isDuplicate = true;
        info.firstOffset = duplicate.lastOffset - duplicate.offsetDelta;
        info.lastOffset = duplicate.lastOffset;
        info.maxTimestamp = duplicate.timestamp;
        // For a duplicate, Kafka returns the original batch's timestamp regardless of the timestamp type.
        info.logAppendTimeMs = duplicate.timestamp;
        return info;
      }
      const batchEnd = nextOffset + lastOffsetDelta(batches, at) + 1;
      seeBatch(info, batches, at, batchEnd - 1);
      nextOffset = batchEnd;
    }
    info.lastOffset = nextOffset - 1;
    if (batches.length > this.config.segmentBytes) {
      return refuse(info, ErrorCode.RECORD_LIST_TOO_LARGE);
    }
    // Clients do not retry this error, and it carries a message. After KAFKA_STORAGE_ERROR they would only time out.
    if (!hasRoom) return refuse(info, ErrorCode.POLICY_VIOLATION);
    if (!this.makeRoom(info, wallMs)) return info;
    let offset = this.logEndOffset;
    for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) {
      setBaseOffset(batches, at, offset);
      setPartitionLeaderEpoch(batches, at, leaderEpoch);
      offset += lastOffsetDelta(batches, at) + 1;
    }
    this.appendStamped(batches, info);
    return info;
  }

  /**
   * Appends batches with the offsets and epochs that the leader assigned. They must start at or after the log end
   * offset. Batches larger than `segment.bytes`, which may have been lowered since, are accepted into an oversized
   * segment.
   */
  appendAsFollower(batches: Buffer, wallMs: number): LogAppendInfo {
    const info = this.newAppendInfo(batches.length);
    if (this.isOffline) return refuse(info, ErrorCode.KAFKA_STORAGE_ERROR);
    const append = this.store.producerAppend;
    append.begin(this.producers, 'replication', 0);
    info.firstOffset = batches.length === 0 ? this.logEndOffset : baseOffset(batches, 0);
    let nextOffset = this.logEndOffset;
    const gaps: OffsetRange[] = [];
    for (let at = 0; at < batches.length; at += batchSizeBytes(batches, at)) {
      const first = baseOffset(batches, at);
      if (first > nextOffset && gaps.length < 2)
        gaps.push({ startOffset: nextOffset, endOffset: first });
      // Reject batches whose offsets go backwards (Kafka's OffsetsOutOfOrderException); the replica fetcher must stop.
      if (first < nextOffset) return refuse(info, ErrorCode.OFFSET_OUT_OF_RANGE);
      const errorCode = append.check(batches, at, first);
      if (errorCode !== ErrorCode.NONE) return refuse(info, errorCode);
      nextOffset = lastOffset(batches, at) + 1;
      seeBatch(info, batches, at, nextOffset - 1);
    }
    info.lastOffset = nextOffset - 1;
    if (!this.makeRoom(info, wallMs)) return info;
    // After a roll, the first gap lies between two segments.
    const gap = gaps.find(({ endOffset }) => endOffset > this.segments.active.baseOffset);
    if (gap !== undefined && !this.recordInnerGap(gap))
      return refuse(info, ErrorCode.KAFKA_STORAGE_ERROR);
    this.appendStamped(batches, info);
    return info;
  }

  /**
   * Records the start offset of a new leader epoch, even if the leader never appends. The checkpoint file is written
   * with the first append, because a startup gives thousands of partitions a new epoch. Losing an epoch without records
   * is harmless, since every startup begins another one.
   */
  onLeaderEpoch(leaderEpoch: number): void {
    if (!this.isOffline) this.epochs.assign(leaderEpoch, this.logEndOffset);
  }

  updateConfig(config: LogConfig): void {
    this.setConfig(config);
    // Turning tiered storage off needs `remote.log.delete.on.disable`, and deletes the records before the first segment.
    const hasLostStart = this.missing.takeLostStart() && !config.remoteLogDeleteOnDisable;
    if (config.remoteStorageEnable) return;
    if (hasLostStart) {
      const add = (): void => addLostSegment(this, this.logStartOffset);
      this.attempt('writing to', add);
    }
    this.moveLogStartOffset(this.localLogStartOffset);
  }

  read(offset: number, sizeBytesMax: number, endOffset: number, atLeastOne: boolean): LogRead {
    return readLog(this, offset, sizeBytesMax, endOffset, atLeastOne, 'keep');
  }

  /**
   * Like `read`, but for data that the caller only sends to a socket: the log reuses the memory once it has been sent.
   * If `fromDisk` is false, only data that is already in memory is returned.
   */
  readToSend(
    offset: number,
    sizeBytesMax: number,
    endOffset: number,
    atLeastOne: boolean,
    fromDisk: boolean,
  ): LogRead {
    const purpose = fromDisk ? 'send' : 'sendWhatIsHere';
    return readLog(this, offset, sizeBytesMax, endOffset, atLeastOne, purpose);
  }

  /** Like `readToSend`, but returns a range of a segment file (see `LentFiles`), or null if the read must be copied. */
  readRange(
    offset: number,
    sizeBytesMax: number,
    endOffset: number,
    atLeastOne: boolean,
    purpose: RangePurpose = 'copies',
  ): RangeRead | null {
    return readRange(this, offset, sizeBytesMax, endOffset, atLeastOne, purpose);
  }

  /** A search with `recordBytesMax` fails at a larger record of a compressed batch. */
  findOffsetByTimestamp(
    timestamp: number,
    recordBytesMax: number | null = null,
  ): FoundOffset | null {
    return findOffsetByTimestamp(this, timestamp, recordBytesMax);
  }

  findOffsetOfMaxTimestamp(recordBytesMax: number | null = null): FoundOffset | null {
    return findOffsetOfMaxTimestamp(this, recordBytesMax);
  }

  /**
   * Returns why a read_committed reader cannot get these records yet, or null. Call it after the read and before
   * `findAbortedTransactions`.
   */
  findTransactionObstacle(startOffset: number, endOffset: number): Obstacle | null {
    let obstacle: Obstacle | null = { kind: 'failed', errorCode: ErrorCode.KAFKA_STORAGE_ERROR };
    this.attempt('reading', () => {
      obstacle = findTransactionObstacle(this, startOffset, endOffset);
    });
    return obstacle;
  }

  /** Returns where damage begins within a read, if it does. Only a read from the tail cache can pass damage. */
  findDamageAfter(startOffset: number, endOffset: number): number | undefined {
    const offsets = this.damage.map(({ range }) => range.startOffset);
    return offsets.find((it) => startOffset < it && it < endOffset);
  }

  /**
   * Returns the aborted transactions that overlap the range. Returns null if an index could not be read; the caller
   * must then not treat the records as committed.
   */
  findAbortedTransactions(startOffset: number, endOffset: number): AbortedTransaction[] | null {
    const found: AbortedEntry[] = [];
    let i = Math.max(0, this.segments.floorIndex(startOffset));
    const isWhole = this.attempt('reading', () => {
      for (let segment = this.segments.at(i); segment; segment = this.segments.at(++i)) {
        if (segment.txnIndex.collect(startOffset, endOffset, found)) break;
        if (isDecidedBy(this, i, endOffset)) break;
      }
    });
    if (!isWhole) return null;
    return found.map(({ producerId, firstOffset }) => ({ producerId, firstOffset }));
  }

  endOffsetForEpoch(leaderEpoch: number): EpochEndOffset {
    return this.epochs.endOffsetFor(leaderEpoch, this.logEndOffset);
  }

  epochForOffset(offset: number): number {
    return this.epochs.epochForOffset(offset);
  }

  /** Advances the log start offset, for DeleteRecords or to follow the leader. Retention deletes the segments later. */
  deleteRecordsBefore(offset: number): ErrorCode {
    if (this.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
    if (offset > this.highWatermark) return ErrorCode.OFFSET_OUT_OF_RANGE;
    this.moveLogStartOffset(offset);
    return ErrorCode.NONE;
  }

  /** Truncates the log: removes all records at or after `offset`. */
  truncateTo(offset: number, wallMs: number): void {
    truncateLog(this, offset, wallMs);
  }

  /** Deletes all records and restarts the empty log at `offset`. */
  truncateFullyAndStartAt(offset: number, wallMs: number): void {
    truncateFully(this, offset, wallMs);
  }

  /** Deletes all local records, and continues the log after the records that the remote tier has. */
  restartAfterRemote(state: RemoteLogState, wallMs: number): void {
    restartAfterRemote(this, state, wallMs);
  }

  /** Returns the age of a segment's newest record, without the time that a test has skipped or spent in a snapshot. */
  ageMs(segment: Segment, wallMs: number): number {
    const { baseOffset: start, retentionTimestamp } = segment;
    const { segments, store } = this;
    const end = segments.at(segments.floorIndex(start) + 1)?.baseOffset ?? this.logEndOffset;
    const newestMs = store.skippedTime.newestMs(this, start, end, retentionTimestamp);
    return ageMs(newestMs, wallMs, store.snapshotPeriods);
  }

  /** Requests a flush of everything appended so far. `flushedEndOffset` advances when it completes. */
  requestFlush(): void {
    this.flush.request(this.logEndOffset);
  }

  /** Starts a new active segment at the end of the log, unless the active one is empty. */
  roll(wallMs: number): void {
    if (this.segments.active.sizeBytes === 0) return;
    rollAt(this, this.logEndOffset, wallMs);
  }

  /**
   * Closes the segment files that have no I/O in flight, because Windows cannot rename a directory that contains an
   * open file. A file is reopened when it is next used.
   */
  closeIdleFiles(): void {
    for (const { file } of this.segments.all) if (file.pins === 0) this.store.files.close(file);
  }

  private newAppendInfo(sizeBytes: number): LogAppendInfo {
    return {
      errorCode: ErrorCode.NONE,
      isDuplicate: false,
      firstOffset: this.logEndOffset,
      lastOffset: this.logEndOffset - 1,
      maxTimestamp: -1,
      offsetOfMaxTimestamp: -1,
      logAppendTimeMs: -1,
      logStartOffset: this.logStartOffset,
      sizeBytes,
    };
  }

  /** Rolls a new segment if the append does not fit. Returns false on an I/O error. */
  private makeRoom(info: LogAppendInfo, wallMs: number): boolean {
    const active = this.segments.active;
    if (active.sizeBytes === 0) this.ensureDirectory();
    if (this.shouldRoll(active, info, wallMs) && info.firstOffset > active.baseOffset) {
      rollBefore(this, info, wallMs);
    }
    if (!this.isOffline) return true;
    refuse(info, ErrorCode.KAFKA_STORAGE_ERROR);
    return false;
  }

  /**
   * Returns whether the active segment must roll before this append. After a restart the check reads the first batch's
   * timestamp from disk; an I/O error there takes the log directory offline.
   */
  private shouldRoll(active: Segment, info: LogAppendInfo, wallMs: number): boolean {
    const { sizeBytes, lastOffset: last } = info;
    const { skippedTime } = this.store;
    try {
      let timestamp = info.maxTimestamp;
      if (skippedTime.skippedMs > 0 && active.sizeBytes > 0) {
        const first = active.firstBatchTimestamp;
        const shiftMs = skippedTime.batchMs(this, active.baseOffset, first) - first;
        timestamp = skippedTime.onBrokerClock(timestamp, wallMs) - shiftMs;
      }
      return active.shouldRoll(this.config, sizeBytes, timestamp, last, wallMs);
    } catch (error) {
      this.store.fail(this.logDirectory, `reading ${active.file.path}`, error);
      return false;
    }
  }

  private appendStamped(batches: Buffer, info: LogAppendInfo): void {
    if (batches.length === 0) return;
    const endOffset = info.lastOffset + 1;
    const segment = this.segments.active;
    const { skippedTime, wallMs } = this.store;
    segment.onModified(wallMs);
    skippedTime.onAppend(this, segment, info.firstOffset, info.maxTimestamp, wallMs);
    const position = segment.sizeBytes;
    const base = segment.baseOffset;
    const entry = this.store.tail.append(batches, info.firstOffset, endOffset, base, position);
    this.writes.write(segment, position, entry, batches.length, endOffset);
    this.tail.push(entry);
    for (let at = 0; at < batches.length; ) {
      const sizeBytes = batchSizeBytes(batches, at);
      const leaderEpoch = partitionLeaderEpoch(batches, at);
      if (leaderEpoch >= 0) this.epochs.assign(leaderEpoch, baseOffset(batches, at));
      const batchTimestamp = maxTimestamp(batches, at);
      const last = lastOffset(batches, at);
      segment.indexBatch(this.config, last, batchTimestamp, segment.sizeBytes, sizeBytes);
      if (isTransactional(batches, at)) segment.soundness.noteTransactions();
      segment.onQueued(sizeBytes);
      at += sizeBytes;
    }
    segment.soundness.trust(
      position,
      segment.sizeBytes,
      this.store.nowMs,
      this.store.options.trustMs,
    );
    if (this.epochs.isDirty) this.saveEpochs();
    this.onAppended(endOffset, batches.length);
    commitAppend(this.store.producerAppend, this.producers, segment.txnIndex);
    this.producers.mapEndOffset = endOffset;
    if (this.logEndOffset - this.recoveryPoint >= this.config.flushMessages) this.requestFlush();
  }
}

function refuse(info: LogAppendInfo, errorCode: ErrorCode): LogAppendInfo {
  info.errorCode = errorCode;
  info.firstOffset = -1;
  info.lastOffset = -1;
  return info;
}

function seeBatch(info: LogAppendInfo, batches: Buffer, at: number, batchLast: number): void {
  const timestamp = maxTimestamp(batches, at);
  if (timestamp > info.maxTimestamp) {
    info.maxTimestamp = timestamp;
    info.offsetOfMaxTimestamp = batchLast;
  }
  if (timestampType(batches, at) === TimestampType.LOG_APPEND_TIME)
    info.logAppendTimeMs = timestamp;
}
