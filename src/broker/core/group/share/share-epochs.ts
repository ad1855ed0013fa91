/**
 * Bumps the epoch of a share group, computes its target assignment, and reconciles members with it
 * (GroupMetadataManager.shareGroupHeartbeat). Unlike in other modern groups (modern-epochs.ts), only initialized
 * partitions are assigned, and no revocation is needed, because several members may share a partition.
 */
import { assert } from '../../../../base/assert.ts';
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { AssignorMember } from '../assignors/assignor.ts';
import { type Assignment, EMPTY_TARGET, isSameTarget, topicIdsOf } from '../modern/assignment.ts';
import {
  hashOfTopics,
  hasMetadataExpired,
  isWithinAssignmentInterval,
  markMetadataCurrent,
  targetRecords,
} from '../modern/modern-epochs.ts';
import { MemberState } from '../modern/modern-hard.ts';
import { assignShares } from './share-assignor.ts';
import type { ShareMember } from './share-hard.ts';
import { emitShare, type ShareWorkingState, shareTopicNames } from './share-working-state.ts';

/** Bumps the group epoch if `mustBump` is set or topic metadata changed. Returns true if it did. */
export function updateShareEpoch(work: ShareWorkingState, mustBump: boolean): boolean {
  const { d, groupId, group } = work;
  if (!mustBump && !hasMetadataExpired(d, groupId)) return false;
  markMetadataCurrent(d, groupId);
  const metadataHash = hashOfTopics(d, shareTopicNames(group));
  if (!mustBump && metadataHash === group.metadataHash) return false;
  bumpShareEpoch(work, metadataHash);
  return true;
}

export function bumpShareEpoch(work: ShareWorkingState, metadataHash: bigint): void {
  const value = { groupEpoch: work.group.groupEpoch + 1, metadataHash };
  emitShare(work, { kind: 'shareGroup', groupId: work.groupId, value });
}

/**
 * Returns true if a subscribed topic has initialized partitions that are in no member's target assignment. Returns
 * false if the group is empty or a new assignment is already due.
 */
export function hasUnassigned({ d, group }: ShareWorkingState): boolean {
  if (group.memberById.size === 0 || group.assignmentEpoch < group.groupEpoch) return false;
  const assigned: Map<Uuid, Set<number>> = new Map();
  for (const target of group.targetByMember.values()) {
    for (const [topicId, partitions] of target) {
      const all = getOrMake(assigned, topicId, () => new Set());
      for (const partition of partitions) all.add(partition);
    }
  }
  const names = shareTopicNames(group);
  for (const [topicId, { topicName, partitions }] of group.states.initialized) {
    const isSubscribed =
      names.has(topicName) && d.soft.cluster.findTopicById(topicId) !== undefined;
    if (isSubscribed && assigned.get(topicId)?.size !== partitions.length) return true;
  }
  return false;
}

export function updateShareTargets(work: ShareWorkingState, assignmentIntervalMs: number): void {
  const { d, group } = work;
  if (group.groupEpoch <= group.assignmentEpoch) return;
  // The assignment interval limits partition movement, so only in strict mode does it delay the first assignment.
  const hasTargets = [...group.targetByMember.values()].some((target) => target.size > 0);
  const mayWait = hasTargets || d.soft.config.isStrict;
  if (mayWait && isWithinAssignmentInterval(d, group, assignmentIntervalMs)) return;
  const memberById: Map<string, AssignorMember> = new Map();
  const assignableByTopic: Map<Uuid, readonly number[]> = new Map();
  for (const [memberId, member] of group.memberById) {
    const topicIds = topicIdsOf(d.soft.cluster, member.subscribedTopicNames);
    for (const topicId of topicIds) {
      const partitions = group.states.initialized.get(topicId)?.partitions;
      if (partitions !== undefined) assignableByTopic.set(topicId, partitions);
    }
    const target = group.targetByMember.get(memberId) ?? EMPTY_TARGET;
    memberById.set(memberId, { topicIds, target });
  }
  const targets = assignShares({ memberById, assignableByTopic });
  for (const target of targets.values()) {
    for (const topicId of target.keys())
      assert(group.states.initialized.has(topicId), 'only topics with share state are assigned');
  }
  const epoch = { assignmentEpoch: group.groupEpoch, assignmentTimestampMs: d.wallMs };
  for (const record of targetRecords('share', group, targets, isSameTarget, epoch)) {
    emitShare(work, record);
  }
}

/**
 * Gives the member its target assignment, limited to the topics that it subscribes to, and returns the updated member.
 */
export function reconcileShare(
  work: ShareWorkingState,
  memberId: string,
  hasSubscriptionChanged: boolean,
): ShareMember {
  const { groupId, group } = work;
  const member = group.memberById.get(memberId)!;
  const isCurrent = member.memberEpoch === group.assignmentEpoch;
  if (isCurrent && !hasSubscriptionChanged) return member;
  const topicIds = topicIdsOf(work.d.soft.cluster, member.subscribedTopicNames);
  const target = group.targetByMember.get(memberId) ?? EMPTY_TARGET;
  const assigned: Assignment = new Map([...target].filter(([topicId]) => topicIds.has(topicId)));
  if (isCurrent && isSameTarget(assigned, member.assigned)) return member;
  const value = {
    memberEpoch: group.assignmentEpoch,
    previousMemberEpoch: isCurrent ? member.previousMemberEpoch : member.memberEpoch,
    state: MemberState.STABLE,
    assigned,
  };
  emitShare(work, { kind: 'shareCurrent', groupId, memberId, value });
  return { ...member, ...value };
}
