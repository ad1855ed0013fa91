/**
 * Looks up offsets by timestamp for ListOffsets (Kafka's LogSegment.findOffsetByTimestamp). The time index gives the
 * starting batch, headers are scanned from there, and the record is located in the first batch that reaches the
 * timestamp.
 *
 * Reads are synchronous. If timestamps increase with offsets, they cover one index interval and one batch. Otherwise
 * they may cover much of a segment, so the scan uses small windows and decodes only batches that reach the timestamp.
 *
 * An I/O error takes the directory offline, and the lookup returns null. A batch that cannot be decoded throws a
 * ProtocolError (CORRUPT_MESSAGE) and leaves the directory online.
 */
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
} from '../../../protocol/records/timestamp-search.ts';
import type { LogState } from '../log-state.ts';
import type { Segment } from '../segments/segment.ts';

export type FoundOffset = {
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
};

const TAIL_WINDOW_BYTES = 256 * 1024;
const FILE_WINDOW_BYTES = 16 * 1024;

/** Returns the first record whose timestamp is at least `timestamp`, or null. */
export function findOffsetByTimestamp(log: LogState, timestamp: number): FoundOffset | null {
  if (log.isOffline) return null;
  const { all } = log.segments;
  for (let i = 0; i < all.length; i++) {
    const segment = all[i]!;
    let from = -1;
    const isRead = attempt(log, segment, () => {
      // All batches before the indexed one have lower timestamps, so the first match cannot be earlier.
      if (segment.maxTimestamp >= timestamp) from = segment.timeIndex.lookUp(timestamp);
    });
    if (!isRead) return null;
    if (from < 0) continue;
    const end = all[i + 1]?.baseOffset ?? Infinity;
    const batches = new BatchScan(log, segment, Math.max(from, log.logStartOffset), end, timestamp);
    while (batches.next()) {
      const { buffer, at } = batches;
      const record = findRecordByTimestamp(buffer, at, timestamp, log.logStartOffset);
      if (record === null) continue;
      return { ...record, leaderEpoch: partitionLeaderEpoch(buffer, at) };
    }
  }
  return null;
}

/**
 * Returns the first record with the log's largest timestamp (KIP-734). As in Kafka, it may be below the log start
 * offset.
 */
export function findOffsetOfMaxTimestamp(log: LogState): FoundOffset | null {
  if (log.isOffline) return null;
  let newest = log.segments.active;
  let timestamp = -1;
  let from = -1;
  for (const segment of log.segments.all) {
    const isRead = attempt(log, segment, () => {
      if (segment.maxTimestamp <= timestamp) return;
      newest = segment;
      timestamp = segment.maxTimestamp;
      from = segment.offsetOfMaxTimestamp;
    });
    if (!isRead) return null;
  }
  if (timestamp < 0) return null;
  // `from` is the last offset of the batch with the largest timestamp.
  const batches = new BatchScan(log, newest, from, from + 1, timestamp);
  if (!batches.next()) return null;
  const { buffer, at } = batches;
  const offset = findOffsetInBatch(buffer, at) ?? lastOffset(buffer, at);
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
  at: number;
  private readonly log: LogState;
  private readonly segment: Segment;
  private readonly timestamp: number;
  private readonly endOffset: number;
  private readonly chunks: Buffer[];
  private nextAt: number;
  private nextOffset: number;
  /** Read position in the file, or -1 when reading from the tail. */
  private positionBytes: number;
  private windowStart: number;
  private windowBytes: number;

  constructor(
    log: LogState,
    segment: Segment,
    offset: number,
    endOffset: number,
    timestamp: number,
  ) {
    this.buffer = Buffer.alloc(0);
    this.at = 0;
    this.log = log;
    this.segment = segment;
    this.timestamp = timestamp;
    this.endOffset = Math.min(endOffset, log.writtenEndOffset);
    this.chunks = [];
    this.nextAt = 0;
    this.nextOffset = offset;
    this.positionBytes = -1;
    this.windowStart = 0;
    this.windowBytes = 0;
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
      if (!this.ensure(HEADER_SIZE_BYTES)) return false;
      const at = this.positionBytes - this.windowStart;
      if (baseOffset(this.buffer, at) >= this.endOffset) return false;
      const sizeBytes = batchSizeBytes(this.buffer, at);
      if (sizeBytes < HEADER_SIZE_BYTES || this.positionBytes + sizeBytes > segment.writtenBytes) {
        throw new ProtocolError(`${segment.file.path}: no batch at byte ${this.positionBytes}`);
      }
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
