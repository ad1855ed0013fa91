/** Records what a follower lacks once it has appended batches from which compaction has removed records. */

import { endOffsetOf } from '../../../protocol/records/end-offset.ts';
import { maySkipTombstone } from '../../core/replica/peer-answer.ts';
import type { Log } from '../../log/log.ts';
import { hasEveryOffset } from '../fetched-batches.ts';
import type { FollowedPartition } from '../follower-requests.ts';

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
    if (maySkipTombstone(compaction, log)) {
      // The file shows that the log is compacted, even if its own cleaner never runs.
      if (compaction === null || supersedingEndOffset > 0 || log.compaction === 'policy')
        tombstones.ensureStored();
      if (!tombstones.covers(appendedEndOffset))
        tombstones.extendTo(compaction?.removedEndOffset ?? endOffset);
    }
    if (log !== partition.log) log.raiseSwapHighWatermark(supersedingEndOffset);
    // A copy replaces the log only when it is complete.
    if (log !== partition.log || log.compaction !== 'policy') return;
    const target = { endOffset: Math.max(leaderHighWatermark, supersedingEndOffset), leaderEpoch };
    catchUp.extendTo(target, appendedEndOffset, supersedingEndOffset);
  });
}
