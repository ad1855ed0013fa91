/**
 * The events that tests inject into a group of any type. They take the paths of a session timeout and of a changed
 * subscription, so members cannot tell the difference.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { dropMember, onMembersRemoved, prepareRebalance } from './classic/rebalance.ts';
import { bumpGroupEpoch } from './consumer/consumer-epochs.ts';
import { onConsumerTimer } from './consumer/consumer-fence.ts';
import { openConsumerWorkingState } from './consumer/consumer-working-state.ts';
import type { Decision } from './group-state.ts';
import { bumpShareEpoch } from './share/share-epochs.ts';
import { onShareSession } from './share/share-heartbeat.ts';
import { openShareWorkingState } from './share/share-working-state.ts';
import { bumpStreamsEpoch, onStreamsTimer } from './streams/streams-membership.ts';

/** Removes a member, static or not. Does nothing if the group has no such member. */
export function evictMember(d: Decision, groupId: string, memberId: string): void {
  const { hard, soft } = d;
  const classic = soft.groupById.get(groupId);
  if (classic !== undefined) {
    const member = classic.memberById.get(memberId);
    if (member === undefined) return;
    dropMember(d, classic, member, ErrorCode.UNKNOWN_MEMBER_ID);
    onMembersRemoved(d, classic);
  } else if (hard.consumerGroupById.has(groupId)) {
    onConsumerTimer(d, { kind: 'consumerSession', groupId, memberId });
  } else if (hard.shareGroupById.has(groupId)) {
    onShareSession(d, { kind: 'shareSession', groupId, memberId });
  } else if (hard.streamsGroupById.has(groupId)) {
    onStreamsTimer(d, { kind: 'streamsSession', groupId, memberId });
  }
}

/**
 * Makes the members of a classic group rejoin, unless they already do. Any other group gets a new epoch, for which the
 * next heartbeat computes a target assignment.
 */
export function forceRebalance(d: Decision, groupId: string): void {
  const { hard, soft } = d;
  const classic = soft.groupById.get(groupId);
  if (classic !== undefined) {
    const isAssigned = classic.state === 'Stable' || classic.state === 'CompletingRebalance';
    if (isAssigned) prepareRebalance(d, classic);
  } else if (hard.consumerGroupById.has(groupId)) {
    const work = openConsumerWorkingState(d, groupId);
    bumpGroupEpoch(work, work.group.metadataHash);
  } else if (hard.shareGroupById.has(groupId)) {
    const work = openShareWorkingState(d, groupId);
    bumpShareEpoch(work, work.group.metadataHash);
  } else if (hard.streamsGroupById.has(groupId)) {
    bumpStreamsEpoch(d, hard.streamsGroupById.get(groupId)!);
  }
}
