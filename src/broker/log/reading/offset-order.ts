/**
 * Tells an offset gap that compaction has left from one that a damaged base offset causes. A batch's checksum does not
 * cover its base offset, but a batch that has moved out of its own range overlaps one of its neighbors.
 */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
} from '../../../protocol/records/record-batch.ts';
import type { LogState } from '../log-state.ts';

/** Bounds the synchronous reads. With the default `index.interval.bytes`, a check needs at most 140 headers. */
const HEADERS_MAX = 1000;

/**
 * Returns whether offsets overlap around the gap that starts at `gapOffset`: from the batch before the gap to the second
 * one after it. Throws on an I/O error.
 */
export function hasOverlapAround({ segments }: LogState, gapOffset: number): boolean {
  const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
  let headersLeft = HEADERS_MAX;
  let nextOffset = 0;
  let isAfterGap = false;
  let i = Math.max(0, segments.floorIndex(gapOffset - 1));
  for (let segment = segments.at(i); segment; segment = segments.at(++i)) {
    if (segment.baseOffset < nextOffset) return true;
    if (isAfterGap) return false;
    nextOffset = segment.baseOffset;
    let at = segment.findStartSync(gapOffset - 1);
    while (segment.readHeaderSync(at, header)) {
      if (baseOffset(header, 0) < nextOffset) return true;
      if (isAfterGap || --headersLeft === 0) return false;
      nextOffset = lastOffset(header, 0) + 1;
      isAfterGap = nextOffset > gapOffset;
      at += batchSizeBytes(header, 0);
    }
  }
  return false;
}
