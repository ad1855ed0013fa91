/** Reads the end of a segment that startup does not recover: the headers from its last index entry on. */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  lastOffset,
  magic,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import {
  isLegacyMessage,
  LEGACY_HEADER_BYTES,
  legacyMessageBytes,
  OldFormatError,
} from '../scan/legacy-message-format.ts';
import type { Segment } from '../segments/segment.ts';
import type { LogStore } from '../state/log-store.ts';

export type SegmentEnd = {
  /** The offset after the last complete batch. */
  readonly nextOffset: number;
  /** Whether the headers lead exactly to the end of the file. */
  readonly isWhole: boolean;
  /** The base offset and the leader epoch of the last batch, or -1. */
  readonly lastBaseOffset: number;
  readonly lastEpoch: number;
};

export function readSegmentEnd(store: LogStore, segment: Segment): SegmentEnd {
  const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
  let at = segment.offsetIndex.lastPositionBytes;
  let [nextOffset, lastBaseOffset, lastEpoch] = [segment.baseOffset, -1, -1];
  refuseOldFormat(store, segment, at);
  while (segment.readHeaderSync(at, header)) {
    nextOffset = lastOffset(header, 0) + 1;
    lastBaseOffset = baseOffset(header, 0);
    lastEpoch = partitionLeaderEpoch(header, 0);
    at += batchSizeBytes(header, 0);
  }
  return { nextOffset, isWhole: at === segment.sizeBytes, lastBaseOffset, lastEpoch };
}

/** Throws if the header at this position has format 0 or 1, and the message's checksum shows that it is not damage. */
export function refuseOldFormat(store: LogStore, segment: Segment, positionBytes: number): void {
  const { disk, files } = store;
  const leftBytes = segment.sizeBytes - positionBytes;
  if (leftBytes < LEGACY_HEADER_BYTES) return;
  const header = Buffer.allocUnsafe(LEGACY_HEADER_BYTES);
  disk.readSync(files.use(segment.file), positionBytes, header);
  const sizeBytes = legacyMessageBytes(header, 0);
  if (sizeBytes < 0 || sizeBytes > leftBytes) return;
  const message = Buffer.allocUnsafe(sizeBytes);
  disk.readSync(files.use(segment.file), positionBytes, message);
  if (isLegacyMessage(message, 0, sizeBytes))
    throw new OldFormatError(segment.file.path, positionBytes, magic(header, 0));
}
