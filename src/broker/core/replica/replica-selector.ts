/**
 * Selects the preferred read replica for a consumer (KIP-392;
 * org.apache.kafka.common.replica.RackAwareReplicaSelector): a follower in the consumer's rack, if the leader is in
 * another rack.
 */
import type { FollowerProgress } from './leader.ts';

/** A follower that has the requested offset, with its broker's rack (null if unknown). */
export type ReplicaCandidate = {
  readonly follower: FollowerProgress;
  readonly rackId: string | null;
};

/** Returns the id of the most caught-up follower in the consumer's rack, or null to read from the leader. */
export function selectReplica(
  consumerRackId: string,
  leaderRackId: string | null,
  candidates: readonly ReplicaCandidate[],
): number | null {
  if (consumerRackId === '' || consumerRackId === leaderRackId) return null;
  let best: FollowerProgress | null = null;
  for (const { follower, rackId } of candidates) {
    if (rackId !== consumerRackId) continue;
    if (best === null || isFurther(follower, best)) best = follower;
  }
  return best === null ? null : best.brokerId;
}

/** Returns true if follower `one` ranks above `other` as the preferred read replica (ReplicaView.comparator). */
function isFurther(one: FollowerProgress, other: FollowerProgress): boolean {
  if (one.logEndOffset !== other.logEndOffset) return one.logEndOffset > other.logEndOffset;
  if (one.lastCaughtUpAtMs !== other.lastCaughtUpAtMs) {
    return one.lastCaughtUpAtMs > other.lastCaughtUpAtMs;
  }
  return one.brokerId > other.brokerId;
}
