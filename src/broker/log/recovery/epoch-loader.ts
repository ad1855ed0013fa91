/** Loads a log's leader epoch cache, and rebuilds from the batches what the file lacks. */
import {
  baseOffset,
  batchSizeBytes,
  HEADER_SIZE_BYTES,
  partitionLeaderEpoch,
} from '../../../protocol/records/record-batch.ts';
import { parseEpochs } from '../checkpoints.ts';
import { LeaderEpochs } from '../leader-epochs.ts';
import { findPositionSync } from '../segments/segment.ts';
import type { Segments } from '../segments/segments.ts';

/** Returns null if the file is malformed or its entries are out of order. */
export function epochsOfFile(content: Buffer): LeaderEpochs | null {
  const entries = parseEpochs(content);
  if (entries === null) return null;
  const epochs = new LeaderEpochs(entries);
  // Apache Kafka before 2.1 kept epochs without records, which share their start offset with the next one.
  const startOffsets = new Set(entries.map(({ startOffset }) => startOffset));
  return epochs.list().length === startOffsets.size ? epochs : null;
}

/**
 * Adds the epochs before the cache's first entry. Epochs below the log start offset are dropped from the cache, but a crash
 * can restore an older log start offset together with its records. An empty cache is rebuilt entirely.
 */
export function findOldEpochs(
  epochs: LeaderEpochs,
  segments: Segments,
  logStartOffset: number,
  logEndOffset: number,
): void {
  const endOffset = epochs.list()[0]?.startOffset ?? logEndOffset;
  if (endOffset <= logStartOffset) return;
  const header = Buffer.allocUnsafe(HEADER_SIZE_BYTES);
  const found = new LeaderEpochs([]);
  for (const segment of segments.between(logStartOffset, endOffset)) {
    let at = findPositionSync(segment, logStartOffset, null);
    while (segment.readHeaderSync(at, header) && baseOffset(header, 0) < endOffset) {
      const leaderEpoch = partitionLeaderEpoch(header, 0);
      if (leaderEpoch > found.latestEpoch) found.assign(leaderEpoch, baseOffset(header, 0));
      at = segment.skipDamage(at + batchSizeBytes(header, 0));
    }
  }
  if (found.latestEpoch >= 0) epochs.prepend(found.list());
}
