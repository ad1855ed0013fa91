/**
 * Recovers producers' recent batches from the log, for duplicate detection. After a startup or a truncation, the
 * producer state comes from a snapshot, which holds only the last batch of each producer. A producer has up to five
 * batches in flight and may retry any of them.
 *
 * Apache Kafka rejects such a retry with OUT_OF_ORDER_SEQUENCE_NUMBER. Clients then bump their epoch and write the
 * batch a second time.
 *
 * The log is scanned backwards from the snapshot offset, for all producers at once, and only as far as an out-of-order
 * batch requires. Startup and in-order appends read nothing. The scan is synchronous, because batches that were in
 * flight together are close to each other. It is limited to 64 MiB per log since it was loaded, and to 8 MiB (about 10
 * ms) per tick across all logs. At the per-tick limit the producer gets a retriable error, and its retry continues the
 * scan.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  baseOffset,
  baseSequence,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  hasProducerId,
  isControlBatch,
  lastOffset,
  lastOffsetDelta,
  lastSequence,
  maxTimestamp,
  producerEpoch,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import type { BatchMetadata, ProducerEntry } from '../producers/producer-entry.ts';
import { findPositionSync, type Segment } from '../segments/segment.ts';
import type { LogState } from '../state/log-state.ts';
import type { SegmentDamage } from '../state/missing-ranges.ts';

const WINDOW_BYTES = 256 * 1024;

type Found = { readonly entry: ProducerEntry; readonly batch: BatchMetadata };

/**
 * Searches the log for an out-of-order batch. Returns NONE if it is a duplicate, which the producer state then
 * contains, or OUT_OF_ORDER_SEQUENCE_NUMBER if it is not. Returns REQUEST_TIMED_OUT if the tick's read budget is used
 * up or the search has passed damage that a replica may repair, and KAFKA_STORAGE_ERROR on an I/O error.
 */
export function searchLogForDuplicate(log: LogState, buffer: Buffer, at: number): ErrorCode {
  const entry = log.producers.find(producerId(buffer, at));
  const epoch = producerEpoch(buffer, at);
  const first = baseSequence(buffer, at);
  const last = lastSequence(buffer, at);
  if (entry === undefined || entry.producerEpoch !== epoch) {
    return ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
  }
  while (entry.mayBeMissingBatch(last) && log.producers.recallBytesLeft > 0) {
    const endOffset = log.producers.recalledFromOffset;
    if (log.store.recallBytesLeft <= 0) return ErrorCode.REQUEST_TIMED_OUT;
    const doing = `reading ${log.directory}`;
    if (!log.store.attempt(log.logDirectory, doing, () => recallWindow(log))) {
      return ErrorCode.KAFKA_STORAGE_ERROR;
    }
    const passed = passedDamage(log, endOffset);
    for (const { segment } of passed) segment.soundness.onReplayedDamaged();
    if (passed.length > 0) return ErrorCode.REQUEST_TIMED_OUT;
  }
  const isKnown = entry.findDuplicate(epoch, first, last) !== null;
  return isKnown ? ErrorCode.NONE : ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
}

/** Returns the damage that a replica may repair among the offsets searched below `endOffset`. Producers wait for that repair. */
function passedDamage(
  { hasPeers, missing, producers }: LogState,
  endOffset: number,
): SegmentDamage[] {
  const { recalledFromOffset } = producers;
  if (!hasPeers || recalledFromOffset === endOffset) return [];
  return missing
    .damageFrom(recalledFromOffset)
    .filter(({ range }) => range.startOffset < endOffset && range.endOffset > recalledFromOffset);
}

/**
 * Takes one step towards the last five batches of every producer, which the cleaner must not remove. Returns false if
 * there is nothing left to do.
 */
export function recallRecentBatches(log: LogState): boolean {
  const { producers } = log;
  if (producers.recallBytesLeft <= 0) return false;
  const isIncomplete = [...producers.activeProducers()].some((it) => it.mayLackBatches);
  if (isIncomplete) recallWindow(log);
  return isIncomplete;
}

/** Scans the next 256 KiB or so of the log backwards, and adds the batches found to their producers' entries. */
function recallWindow(log: LogState): void {
  const { producers, segments } = log;
  const endOffset = producers.recalledFromOffset;
  const segment = segments.at(segments.floorIndex(endOffset - 1));
  if (segment === undefined) {
    producers.recallBytesLeft = 0;
    return;
  }
  const endBytes = findPositionSync(segment, endOffset, null);
  const startBytes = segment.offsetIndex.startOfWindow(endBytes, WINDOW_BYTES);
  const found: Found[] = [];
  const headers = new HeaderReader(log, segment, endBytes);
  let fromOffset = segment.baseOffset;
  for (let position = startBytes; headers.load(position); ) {
    const { buffer, at } = headers;
    if (position === startBytes && startBytes > 0) fromOffset = baseOffset(buffer, at);
    const entry = hasProducerId(buffer, at) ? producers.find(producerId(buffer, at)) : undefined;
    const isOfEpoch = entry?.producerEpoch === producerEpoch(buffer, at);
    if (entry !== undefined && isOfEpoch && !isControlBatch(buffer, at)) {
      found.push({ entry, batch: metadataOf(buffer, at) });
    }
    position += batchSizeBytes(buffer, at);
  }
  for (const { entry, batch } of found.reverse()) entry.recallBatch(batch);
  producers.recalledFromOffset = fromOffset;
}

function metadataOf(buffer: Buffer, at: number): BatchMetadata {
  return {
    lastSequence: lastSequence(buffer, at),
    lastOffset: lastOffset(buffer, at),
    offsetDelta: lastOffsetDelta(buffer, at),
    timestamp: maxTimestamp(buffer, at),
  };
}

/** Reads batch headers sequentially up to `endBytes`, one window at a time. Record data beyond a window is skipped. */
class HeaderReader {
  buffer: Buffer;
  /** Position of the current header in `buffer`. */
  at = 0;
  private readonly log: LogState;
  private readonly segment: Segment;
  private readonly endBytes: number;
  private windowStart = 0;

  constructor(log: LogState, segment: Segment, endBytes: number) {
    this.buffer = Buffer.alloc(0);
    this.log = log;
    this.segment = segment;
    this.endBytes = endBytes;
  }

  /** Loads the header at this position. Returns false at the end, or if the bytes are not a valid batch. */
  load(positionBytes: number): boolean {
    if (positionBytes + HEADER_SIZE_BYTES > this.endBytes) return false;
    const windowEnd = this.windowStart + this.buffer.length;
    if (positionBytes < this.windowStart || positionBytes + HEADER_SIZE_BYTES > windowEnd) {
      const { producers, store } = this.log;
      const { disk, files } = store;
      store.recallWindow ??= Buffer.allocUnsafeSlow(WINDOW_BYTES);
      const wanted = store.recallWindow.subarray(
        0,
        Math.min(WINDOW_BYTES, this.endBytes - positionBytes),
      );
      const readBytes = disk.readSync(files.use(this.segment.file), positionBytes, wanted);
      producers.recallBytesLeft -= readBytes;
      store.recallBytesLeft -= readBytes;
      this.buffer = wanted.subarray(0, readBytes);
      this.windowStart = positionBytes;
      if (readBytes < HEADER_SIZE_BYTES) return false;
    }
    this.at = positionBytes - this.windowStart;
    return batchSizeBytes(this.buffer, this.at) >= HEADER_SIZE_BYTES;
  }
}
