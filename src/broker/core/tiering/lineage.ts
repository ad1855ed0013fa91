/**
 * Decides which part of a remote segment belongs to a log. After an unclean leader election or a power loss, the remote
 * tier can hold other records at the same offsets. Two logs that have the same leader epoch at an offset are equal up to
 * that offset (KIP-101), so the leader epochs tell the histories apart.
 */
import { partitionPoint } from '../../../base/collections/binary-search.ts';
import type { EpochStart, RemoteSegment } from './segment-event.ts';

/** The history of a replica's log, including its remote part. */
export type Lineage = { readonly epochs: readonly EpochStart[]; readonly endOffset: number };

/** Returns the offset before which the segment has the log's records. It is the segment's start if it has none of them. */
export function sharedEndOffset(segment: RemoteSegment, { epochs, endOffset }: Lineage): number {
  // Nothing contradicts a segment from before the first known epoch, as after the loss of the epoch checkpoint.
  if (segment.endOffset <= (epochs[0]?.startOffset ?? endOffset)) return segment.endOffset;
  for (let i = segment.epochs.length - 1; i >= 0; i--) {
    const own = segment.epochs[i]!;
    const at = partitionPoint(0, epochs.length, (j) => epochs[j]!.leaderEpoch < own.leaderEpoch);
    const known = epochs[at];
    if (known?.leaderEpoch !== own.leaderEpoch) continue;
    const sharedEnd = Math.min(
      segment.epochs[i + 1]?.startOffset ?? segment.endOffset,
      epochs[at + 1]?.startOffset ?? endOffset,
    );
    if (sharedEnd > Math.max(own.startOffset, known.startOffset)) return sharedEnd;
  }
  return segment.startOffset;
}

/** Returns the leader epoch of an offset in the segment, or -1 if the segment does not record it. */
export function epochAt({ epochs }: RemoteSegment, offset: number): number {
  return epochs.findLast(({ startOffset }) => startOffset <= offset)?.leaderEpoch ?? -1;
}

/** Returns the epochs of the offsets from `startOffset` up to `endOffset`. The first starts no earlier than the range. */
export function epochsBetween(
  epochs: readonly EpochStart[],
  startOffset: number,
  endOffset: number,
): EpochStart[] {
  return epochs
    .filter(
      (it, i) =>
        it.startOffset < endOffset && (epochs[i + 1]?.startOffset ?? Infinity) > startOffset,
    )
    .map((it) => ({
      leaderEpoch: it.leaderEpoch,
      startOffset: Math.max(it.startOffset, startOffset),
    }));
}
