/** Reads the end of a segment that startup does not recover: the headers from its last index entry on. */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
  MAGIC_V2,
  magic,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import type { Segment } from '../segments/segment.ts';

export type SegmentEnd = {
  /** The offset after the last complete batch. */
  readonly nextOffset: number;
  /** Whether the headers lead exactly to the end of the file. */
  readonly isWhole: boolean;
  /** The base offset and the leader epoch of the last batch, or -1. */
  readonly lastBaseOffset: number;
  readonly lastEpoch: number;
};

export function readSegmentEnd(segment: Segment): SegmentEnd {
  const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
  let at = segment.offsetIndex.lastPositionBytes;
  let [nextOffset, lastBaseOffset, lastEpoch] = [segment.baseOffset, -1, -1];
  while (segment.readHeaderSync(at, header) && magic(header, 0) === MAGIC_V2) {
    nextOffset = lastOffset(header, 0) + 1;
    lastBaseOffset = baseOffset(header, 0);
    lastEpoch = partitionLeaderEpoch(header, 0);
    at += batchSizeBytes(header, 0);
  }
  return { nextOffset, isWhole: at === segment.sizeBytes, lastBaseOffset, lastEpoch };
}
