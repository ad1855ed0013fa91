/**
 * Records where a closed segment ends: its offset index gets an entry for the last batch, the end entry. Without it, a
 * compacted segment that has lost its last batches would look as if the cleaner had removed them.
 *
 * It is an ordinary entry. Apache Kafka therefore replaces or truncates it together with the batches, so
 * it cannot outlive them as a separate file could. `Segment.indexesRecordsIn` reads it.
 */
import {
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
} from '../../../protocol/records/record-batch.ts';
import type { LogConfig } from '../log-config.ts';
import { OFFSET_ENTRY_BYTES } from './offset-index.ts';
import type { Segment } from './segment.ts';

/** Adds the end entry in memory, if the last batch is known. It becomes durable with the other entries. */
export function addEndEntry(segment: Segment, config: LogConfig): void {
  const { lastBatchOffset: offset, lastBatchPositionBytes: positionBytes, offsetIndex } = segment;
  if (offset < 0 || !offsetIndex.canAppend(offset, positionBytes)) return;
  // The time index names an only batch.
  if (positionBytes === 0 && segment.maxTimestamp > 0) return;
  // Apache Kafka cannot truncate a segment whose index exceeds `segment.index.bytes`.
  if (offsetIndex.entries.sizeBytes + OFFSET_ENTRY_BYTES > config.segmentIndexBytes) {
    if (offsetIndex.count === 0) return;
    offsetIndex.entries.truncate(offsetIndex.count - 1);
  }
  offsetIndex.append(offset, positionBytes);
}

/** Finds the last batch if none was appended since startup or a truncation. No write may be pending. Throws on an I/O error. */
export function findLastBatch(segment: Segment): void {
  if (segment.lastBatchOffset >= 0) return;
  const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
  let at = segment.offsetIndex.lastPositionBytes;
  for (; segment.readHeaderSync(at, header); at += batchSizeBytes(header, 0)) {
    const isLast = at + batchSizeBytes(header, 0) === segment.sizeBytes;
    if (!isLast || !segment.canHoldOffset(lastOffset(header, 0))) continue;
    segment.onLastBatch(lastOffset(header, 0), at);
  }
}
