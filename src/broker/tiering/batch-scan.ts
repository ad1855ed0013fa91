/**
 * Finds the batches of a remote segment that a read returns. The scan verifies their checksums, because many consumers
 * do not. No checksum covers a base offset, so it also checks that batches do not overlap.
 */
import {
  baseOffset,
  batchSizeBytes,
  isTransactional,
  lastOffset,
} from '../../protocol/records/record-batch.ts';
import { Unavailable } from './object-cache.ts';
import type { RemoteReadRequest } from './remote-tier.ts';
import type { SegmentObjects } from './segment-objects.ts';

export type Scan = {
  sizeBytes: number;
  nextOffset: number;
  /** The file position after the last batch that was taken or skipped. */
  position: number;
  hasTransactions: boolean;
  /** Whether a batch starts at or before the requested offset, and ends at or after it. */
  hasOffset: boolean;
};

/** Takes whole batches from the one that contains `offset`, as far as they are in memory. */
export function scanBatches(
  objects: SegmentObjects,
  offset: number,
  endOffset: number,
  request: RemoteReadRequest,
): Scan | Unavailable {
  const position = objects.positionBefore(offset);
  if (position instanceof Unavailable) return position;
  const range = { ...request, offset, endOffset };
  const scan = scanFrom(objects, position, range, request.isParsed);
  if (scan instanceof Unavailable || scan.hasOffset) return scan;
  // Compaction leaves gaps, but so does a damaged header, and no consumer would see the batch that was skipped.
  const earlier = objects.positionBefore(offset - 1);
  return earlier instanceof Unavailable ? earlier : scanFrom(objects, earlier, range, true);
}

function scanFrom(
  objects: SegmentObjects,
  position: number,
  { offset, endOffset, sizeBytesMax, atLeastOne }: RemoteReadRequest,
  verifiesSkipped: boolean,
): Scan | Unavailable {
  const scan = {
    sizeBytes: 0,
    nextOffset: offset,
    position,
    hasTransactions: false,
    hasOffset: false,
  };
  let unavailable: Unavailable | null = null;
  let baseOffsetMin = objects.segment.startOffset;
  /** The scan without its last batch, if that follows a gap. Only the next header shows that its offsets are right. */
  let beforeGap: Scan | null = null;
  while (scan.position < objects.sizeBytes) {
    unavailable = objects.seek(scan.position);
    if (unavailable !== null) break;
    const { buffer, at } = objects;
    const first = baseOffset(buffer, at);
    const last = lastOffset(buffer, at);
    const sizeBytes = batchSizeBytes(buffer, at);
    const isTaken = last >= offset || scan.sizeBytes > 0;
    if (first < baseOffsetMin && (isTaken || verifiesSkipped)) {
      unavailable = objects.corrupt(scan.position);
      break;
    }
    baseOffsetMin = last + 1;
    beforeGap = isTaken && first > scan.nextOffset ? { ...scan } : null;
    scan.hasOffset ||= isTaken && first <= offset;
    const fits = scan.sizeBytes + sizeBytes <= sizeBytesMax || (atLeastOne && scan.sizeBytes === 0);
    if (isTaken && (last >= endOffset || !fits)) break;
    if (isTaken || verifiesSkipped) unavailable = objects.verify(scan.position, sizeBytes);
    if (unavailable !== null) break;
    scan.position += sizeBytes;
    if (!isTaken) continue;
    scan.sizeBytes += sizeBytes;
    scan.nextOffset = last + 1;
    scan.hasTransactions ||= isTransactional(buffer, at);
  }
  if (unavailable === null) return scan;
  const confirmed = beforeGap ?? scan;
  return confirmed.sizeBytes === 0 ? unavailable : confirmed;
}
