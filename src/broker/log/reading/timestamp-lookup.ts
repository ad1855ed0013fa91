/**
 * Looks up offsets by timestamp for ListOffsets (Kafka's LogSegment.findOffsetByTimestamp). The time index gives the
 * starting batch, headers are scanned from there, and the record is located in the first batch that reaches the
 * timestamp.
 *
 * Reads are synchronous. If timestamps increase with offsets, they cover one index interval and one batch. Otherwise
 * they may cover much of a segment, so the scan uses small windows and decodes only batches that reach the timestamp.
 *
 * An I/O error takes the directory offline, and the lookup returns null. Damage that may hide the result throws
 * a ProtocolError (CORRUPT_MESSAGE) and leaves the directory online. An index entry is compared with its batch before the
 * lookup relies on it. At any sign of damage, the segment is verified and the lookup starts again.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
  maxTimestamp,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import {
  findOffsetOfMaxTimestamp as findOffsetInBatch,
  findRecordByTimestamp,
  RecordTooLarge,
} from '../../../protocol/records/timestamp-search.ts';
import { findFrameFault } from '../scan/batch-frame.ts';
import { describeDamage } from '../scan/hole.ts';
import { isMaxTimestampRight, isTimeEntryRight, mayHaveLostTimes } from '../segments/read-check.ts';
import type { Segment } from '../segments/segment.ts';
import { endOffsetOf } from '../soundness/segment-check.ts';
import { verifySegmentSync } from '../soundness/verify-segment.ts';
import { mayBeCompacted } from '../state/compaction-history.ts';
import type { LogState } from '../state/log-state.ts';

export type FoundOffset = {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
};

const TAIL_WINDOW_BYTES = 256 * 1024;
const FILE_WINDOW_BYTES = 16 * 1024;

/** Thrown at a sign of damage. */
class Suspicion extends ProtocolError {
  readonly segment: Segment;

  constructor(segment: Segment, what: string) {
    super(`${segment.file.path}: ${what}`);
    this.segment = segment;
  }
}

/**
 * Thrown if the result may be in a segment whose check has not ended. The caller must wait and search again, because
 * kcat and other clients take even a retriable error to mean that no record matches.
 */
export class CheckPending extends Error {
  private readonly log: LogState;
  private readonly segment: Segment;

  constructor(log: LogState, segment: Segment) {
    super(`${segment.file.path} is being verified`);
    this.log = log;
    this.segment = segment;
  }

  get hasEnded(): boolean {
    return !this.log.store.wantedChecks.has(this.segment);
  }
}

/** Returns the error code for the damage or the large record that a search has met, and rethrows any other error. */
export function searchErrorCode(error: unknown): ErrorCode {
  if (error instanceof RecordTooLarge) return ErrorCode.INVALID_RECORD;
  if (error instanceof ProtocolError) return ErrorCode.CORRUPT_MESSAGE;
  throw error;
}

/** Returns the first record whose timestamp is at least `timestamp`, or null. */
export function findOffsetByTimestamp(
  log: LogState,
  timestamp: number,
  recordBytesMax: number | null,
): FoundOffset | null {
  return verifying(log, () => searchTimestamp(log, timestamp, recordBytesMax));
}

/**
 * Returns the first record with the log's largest timestamp (KIP-734). As in Kafka, it may be below the log start
 * offset.
 */
export function findOffsetOfMaxTimestamp(
  log: LogState,
  recordBytesMax: number | null,
): FoundOffset | null {
  return verifying(log, () => searchMaxTimestamp(log, recordBytesMax));
}

function verifying(log: LogState, search: () => FoundOffset | null): FoundOffset | null {
  const verified = new Set<Segment>();
  if (log.isVerified) checkUntimedSegments(log);
  while (!log.isOffline) {
    try {
      return search();
    } catch (error) {
      if (!(error instanceof Suspicion) || verified.has(error.segment)) throw error;
      const { segment } = error;
      verified.add(segment);
      attempt(log, segment, () => verifySegmentSync(log, segment));
    }
  }
  return null;
}

/** Verifies, once, the segments that a search would skip for their empty time index. Large ones follow in the background. */
function checkUntimedSegments(log: LogState): void {
  const { store } = log;
  log.attempt('reading', () => {
    for (const segment of log.isDeleted ? [] : log.segments.all.filter(mayHaveLostTimes)) {
      store.untimedCheckBytesLeft -= segment.sizeBytes;
      if (store.untimedCheckBytesLeft >= 0) verifySegmentSync(log, segment);
      else log.requestCheck(segment, false);
    }
  });
}

function refuseUnchecked(log: LogState, segment: Segment): void {
  if (!log.store.wantedChecks.has(segment)) return;
  let isPending = false;
  attempt(log, segment, () => {
    isPending = mayHaveLostTimes(segment);
  });
  if (isPending) throw new CheckPending(log, segment);
}

/** Throws unless `isRight` confirms an index entry of the segment. */
function confirm(log: LogState, segment: Segment, isRight: (segment: Segment) => boolean): void {
  let isConfirmed = true;
  attempt(log, segment, () => {
    isConfirmed = !log.isVerified || segment.writtenBytes < segment.sizeBytes || isRight(segment);
  });
  if (!isConfirmed) throw new Suspicion(segment, 'the time index does not match the log');
}

/** Throws if the records just before `offset` are damaged, because the result could be among them. */
function refuseAfterDamage(log: LogState, offset: number): void {
  const segment = log.segments.at(log.segments.floorIndex(offset - 1));
  if (segment === undefined || offset <= log.logStartOffset) return;
  if (offset === log.logEndOffset || segment !== log.segments.at(log.segments.floorIndex(offset)))
    confirm(log, segment, isMaxTimestampRight);
  const damage = segment.soundness.damageAt(offset - 1);
  if (damage) throw new ProtocolError(`${segment.file.path} has lost ${describeDamage(damage)}`);
}

function searchTimestamp(
  log: LogState,
  timestamp: number,
  recordBytesMax: number | null,
): FoundOffset | null {
  const { all } = log.segments;
  for (let i = 0; i < all.length; i++) {
    const segment = all[i]!;
    refuseUnchecked(log, segment);
    let from = -1;
    const isRead = attempt(log, segment, () => {
      // All batches before the indexed one have lower timestamps, so the first match cannot be earlier.
      if (segment.maxTimestamp >= timestamp) from = segment.timeIndex.lookUp(timestamp);
    });
    if (!isRead) return null;
    if (from < 0) continue;
    const entry = segment.timeIndex.floorEntry(timestamp);
    if (entry >= 0)
      confirm(log, segment, (it) => isTimeEntryRight(it, it.timeIndex.timestampAt(entry), from));
    else if (i > 0) confirm(log, all[i - 1]!, isMaxTimestampRight);
    const end = all[i + 1]?.baseOffset ?? Infinity;
    const batches = new BatchScan(log, segment, Math.max(from, log.logStartOffset), end, timestamp);
    while (batches.next()) {
      const { buffer, at } = batches;
      const record = findRecordByTimestamp(
        buffer,
        at,
        timestamp,
        log.logStartOffset,
        recordBytesMax,
      );
      if (record === null) continue;
      refuseAfterDamage(log, baseOffset(buffer, at));
      return { ...record, leaderEpoch: partitionLeaderEpoch(buffer, at) };
    }
  }
  refuseAfterDamage(log, log.logEndOffset);
  return null;
}

function searchMaxTimestamp(log: LogState, recordBytesMax: number | null): FoundOffset | null {
  // If no record has a timestamp, the result is the first record.
  let newest = log.segments.first;
  let timestamp = -1;
  let from = newest.baseOffset;
  for (const segment of log.segments.all) {
    refuseUnchecked(log, segment);
    const isRead = attempt(log, segment, () => {
      if (segment.maxTimestamp <= timestamp) return;
      newest = segment;
      timestamp = segment.maxTimestamp;
      from = segment.offsetOfMaxTimestamp;
    });
    if (!isRead) return null;
  }
  refuseAfterDamage(log, log.logEndOffset);
  if (newest.sizeBytes === 0) return null;
  if (timestamp >= 0) confirm(log, newest, isMaxTimestampRight);
  // `from` is the last offset of the batch with the largest timestamp.
  const batches = new BatchScan(log, newest, from, from + 1, timestamp);
  if (!batches.next()) return null;
  const { buffer, at } = batches;
  const offset =
    timestamp < 0
      ? from
      : (findOffsetInBatch(buffer, at, recordBytesMax) ?? lastOffset(buffer, at));
  const leaderEpoch = partitionLeaderEpoch(buffer, at);
  return { offset: Math.max(offset, baseOffset(buffer, at)), timestamp, leaderEpoch };
}

/**
 * Iterates over the batches of a segment whose max timestamp is at least `timestamp`, from the batch that contains
 * `offset` to the last one that starts before `endOffset`. It reads from the tail if possible, otherwise from the file.
 */
class BatchScan {
  /** The buffer that holds the current batch, at position `at`. */
  buffer: Buffer;
  at = 0;
  private readonly log: LogState;
  private readonly segment: Segment;
  private readonly timestamp: number;
  private readonly endOffset: number;
  private readonly chunks: Buffer[] = [];
  private nextAt = 0;
  private nextOffset: number;
  /** Read position in the file, or -1 when reading from the tail. */
  private positionBytes: number;
  private windowStart = 0;
  private windowBytes = 0;
  /** The offset after the last batch that was read from the file, or -1. */
  private expectedOffset = -1;

  constructor(
    log: LogState,
    segment: Segment,
    offset: number,
    endOffset: number,
    timestamp: number,
  ) {
    this.buffer = Buffer.alloc(0);
    this.log = log;
    this.segment = segment;
    this.timestamp = timestamp;
    this.endOffset = Math.min(endOffset, log.writtenEndOffset);
    this.nextOffset = offset;
    this.positionBytes = -1;
    if (this.readTail()) return;
    attempt(log, segment, () => {
      this.positionBytes = segment.findStartSync(offset);
    });
  }

  next(): boolean {
    return this.positionBytes < 0 ? this.nextInTail() : this.nextInFile();
  }

  private nextInTail(): boolean {
    for (;;) {
      const chunk = this.chunks[0];
      if (chunk === undefined) {
        if (!this.readTail()) return false;
        continue;
      }
      if (this.nextAt === chunk.length) {
        this.chunks.shift();
        this.nextAt = 0;
        continue;
      }
      const at = this.nextAt;
      this.nextAt += batchSizeBytes(chunk, at);
      if (maxTimestamp(chunk, at) < this.timestamp) continue;
      this.buffer = chunk;
      this.at = at;
      return true;
    }
  }

  private readTail(): boolean {
    if (this.nextOffset >= this.endOffset) return false;
    const { chunks, nextOffset } = this;
    const out = { chunks, sizeBytes: 0, nextOffset, isToSend: false };
    const { tail, writtenEndOffset } = this.log;
    if (!tail.read(this.nextOffset, TAIL_WINDOW_BYTES, writtenEndOffset, true, out)) return false;
    this.nextOffset = out.nextOffset;
    return out.sizeBytes > 0;
  }

  private nextInFile(): boolean {
    const { segment } = this;
    while (this.positionBytes + HEADER_SIZE_BYTES <= segment.writtenBytes) {
      if (this.expectedOffset >= this.endOffset) return false;
      const sizeBytes = this.loadChecked();
      const at = this.positionBytes - this.windowStart;
      if (sizeBytes < 0 || baseOffset(this.buffer, at) >= this.endOffset) return false;
      const isWanted =
        lastOffset(this.buffer, at) >= this.nextOffset &&
        maxTimestamp(this.buffer, at) >= this.timestamp;
      if (isWanted && !this.ensure(sizeBytes)) return false;
      this.at = this.positionBytes - this.windowStart;
      this.positionBytes += sizeBytes;
      if (isWanted) return true;
    }
    return false;
  }

  /** Loads the header at the read position, and checks its batch. Returns the batch's size, or -1 on an I/O error. */
  private loadChecked(): number {
    const { segment, log, positionBytes, expectedOffset } = this;
    const { soundness } = segment;
    const suspicion = (): Suspicion => new Suspicion(segment, `no batch at byte ${positionBytes}`);
    const load = (sizeBytes: number): boolean => {
      if (this.ensure(sizeBytes) || log.isOffline) return !log.isOffline;
      throw suspicion();
    };
    if (!load(HEADER_SIZE_BYTES)) return -1;
    const sizeBytes = batchSizeBytes(this.buffer, positionBytes - this.windowStart);
    const endBytes = positionBytes + sizeBytes;
    if (sizeBytes < HEADER_SIZE_BYTES || endBytes > segment.writtenBytes) throw suspicion();
    if (!log.isVerified) return sizeBytes;
    if (segment.skipDamage(positionBytes) > positionBytes) throw suspicion();
    if (!load(sizeBytes)) return -1;
    const at = positionBytes - this.windowStart;
    if (findFrameFault(this.buffer, at, at + sizeBytes) !== null) throw suspicion();
    const known = positionBytes === 0 ? segment.baseOffset : expectedOffset;
    const isNext = known < 0 || baseOffset(this.buffer, at) === known;
    this.expectedOffset = lastOffset(this.buffer, at) + 1;
    if (isNext || soundness.hasCheckedGaps) return sizeBytes;
    if (baseOffset(this.buffer, at) < known || !mayBeCompacted(log, known)) throw suspicion();
    // Compaction explains the gap, unless the batch overlaps what follows it.
    const isLast = endBytes === segment.writtenBytes;
    if (!isLast && !load(sizeBytes + HEADER_SIZE_BYTES)) return -1;
    const followingOffset = isLast
      ? endOffsetOf(log, segment)
      : baseOffset(this.buffer, endBytes - this.windowStart);
    if (this.expectedOffset > followingOffset) throw suspicion();
    return sizeBytes;
  }

  /**
   * Ensures that the window holds `sizeBytes` from the read position. Returns false at the end of the file or on an I/O
   * error.
   */
  private ensure(sizeBytes: number): boolean {
    const { segment, log, positionBytes } = this;
    const { disk, files } = log.store;
    const endBytes = positionBytes + sizeBytes;
    if (positionBytes >= this.windowStart && endBytes <= this.windowStart + this.windowBytes) {
      return true;
    }
    const wanted = Math.min(
      Math.max(sizeBytes, FILE_WINDOW_BYTES),
      segment.writtenBytes - positionBytes,
    );
    this.buffer = Buffer.allocUnsafe(wanted);
    this.windowStart = positionBytes;
    this.windowBytes = 0;
    attempt(log, segment, () => {
      this.windowBytes = disk.readSync(files.use(segment.file), positionBytes, this.buffer);
    });
    return this.windowBytes >= sizeBytes;
  }
}

function attempt(log: LogState, segment: Segment, action: () => void): boolean {
  return log.store.attempt(log.logDirectory, `reading ${segment.file.path}`, action);
}
