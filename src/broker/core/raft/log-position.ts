/**
 * Compares positions in Raft logs. A position is an offset together with the epoch of the record before it, ordered by
 * epoch first. Of two logs, the one with the greater end position contains every record that can be committed.
 */
import type { RaftLogView } from './raft-command.ts';
import type { EpochEndOffset, SnapshotId } from './raft-message.ts';

export function compareEpochOffset(a: EpochEndOffset, b: EpochEndOffset): number {
  return a.epoch - b.epoch || a.endOffset - b.endOffset;
}

export function isSameSnapshot(a: SnapshotId, b: SnapshotId): boolean {
  return a.endOffset === b.endOffset && a.epoch === b.epoch;
}

export type PositionCheck =
  | { readonly kind: 'valid' }
  | { readonly kind: 'diverging'; readonly divergingEpoch: EpochEndOffset }
  | { readonly kind: 'snapshot'; readonly snapshotId: SnapshotId };

/**
 * Checks a fetcher's position (`fetchOffset` and `lastFetchedEpoch`) against this log, as
 * RaftLog.validateOffsetAndEpoch does. The result says whether the fetcher can continue, must truncate its diverging
 * log, or must fetch a snapshot. For offsets before the log start, only the epoch of the earliest snapshot is known.
 */
export function checkPosition(
  log: RaftLogView,
  fetchOffset: number,
  lastFetchedEpoch: number,
): PositionCheck {
  const { latestSnapshotId: latest, earliestSnapshotId: earliest, startOffset } = log;
  // Send a new replica the latest snapshot, which is faster than the log, unless it is the bootstrap snapshot at offset
  // 0.
  if (fetchOffset === 0 && latest !== null && latest.endOffset > 0) {
    return { kind: 'snapshot', snapshotId: latest };
  }
  if (startOffset === 0 && fetchOffset === 0 && lastFetchedEpoch === 0) return { kind: 'valid' };
  if (
    latest !== null &&
    earliest !== null &&
    (fetchOffset < startOffset ||
      (fetchOffset === startOffset && lastFetchedEpoch !== earliest.epoch) ||
      lastFetchedEpoch < earliest.epoch)
  ) {
    return { kind: 'snapshot', snapshotId: latest };
  }
  const end = log.endOffsetForEpoch(lastFetchedEpoch);
  if (end.epoch !== lastFetchedEpoch || end.endOffset < fetchOffset) {
    return { kind: 'diverging', divergingEpoch: end };
  }
  return { kind: 'valid' };
}

/** Returns the offset to truncate this log to, given the end offset of the diverging epoch in the leader's log. */
export function truncationOffset(log: RaftLogView, diverging: EpochEndOffset): number {
  if (diverging.epoch === 0) return Math.min(diverging.endOffset, log.endOffset);
  const own = log.endOffsetForEpoch(diverging.epoch);
  if (own.epoch === diverging.epoch) return Math.min(own.endOffset, diverging.endOffset);
  return own.endOffset;
}
