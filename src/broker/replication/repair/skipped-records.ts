/** Decides whether a follower may append batches from which compaction has removed records, and records what it then lacks. */

import { endOffsetOf } from '../../../protocol/records/end-offset.ts';
import type { Log } from '../../log/log.ts';
import { hasEveryOffset } from '../fetched-batches.ts';
import type { FollowedPartition } from '../follower-requests.ts';

/** Returns whether the log could differ from the leader's state permanently, once it has appended these batches. */
export function wouldDiverge(following: FollowedPartition, log: Log, batches: Buffer): boolean {
  if (log.config.remoteStorageEnable) return false;
  if (following.continuity.isUnbroken || !maySkipTombstone(following, log)) return false;
  // The topic may have been compacted while this replica was behind, whatever its policy is now.
  const dependsOnLater =
    log.config.cleanupCompact ||
    log.cleanedEndOffset > log.logStartOffset ||
    (following.compaction?.supersedingEndOffset ?? 0) > log.logEndOffset ||
    log.producers.firstUndecidedOffset >= 0;
  return dependsOnLater && !hasEveryOffset(batches, log.logEndOffset);
}

/** Must be called before the log appends the batches. Returns false on an I/O error. */
export function recordSkipped(following: FollowedPartition, log: Log, batches: Buffer): boolean {
  const { compaction, leaderHighWatermark, leaderEpoch, partition } = following;
  const { tombstones, catchUp } = log.missing;
  const isDense = hasEveryOffset(batches, log.logEndOffset);
  if (isDense && log.logEndOffset >= catchUp.target.endOffset) return true;
  const appendedEndOffset = endOffsetOf(batches);
  if (isDense)
    return log.attempt('writing to', () => catchUp.extendTo(catchUp.target, appendedEndOffset));
  // The leader's offsets also cover the next responses, so that those need no fsync.
  const endOffset = Math.max(appendedEndOffset, leaderHighWatermark);
  log.ensureDirectory();
  return log.attempt('writing to', () => {
    const supersedingEndOffset = compaction?.supersedingEndOffset ?? 0;
    if (maySkipTombstone(following, log)) {
      // The file shows that the log is compacted, even if its own cleaner never runs.
      if (supersedingEndOffset > 0 || log.config.cleanupCompact) tombstones.ensureStored();
      if (!tombstones.covers(appendedEndOffset))
        tombstones.extendTo(compaction?.removedEndOffset ?? endOffset);
    }
    if (log !== partition.log) log.raiseSwapHighWatermark(supersedingEndOffset);
    // A copy replaces the log only when it is complete.
    if (log !== partition.log || !log.config.cleanupCompact) return;
    const target = { endOffset: Math.max(leaderHighWatermark, supersedingEndOffset), leaderEpoch };
    catchUp.extendTo(target, appendedEndOffset, supersedingEndOffset);
  });
}

/** Returns whether the leader may have removed a tombstone or a marker that the log has not reached. */
function maySkipTombstone({ compaction }: FollowedPartition, log: Log): boolean {
  return compaction === null || compaction.removedEndOffset > log.logEndOffset;
}
