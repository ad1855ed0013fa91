/**
 * Validates the member id, instance id and member epoch of a request to a consumer group. Used by both
 * ConsumerGroupHeartbeat and the requests of the classic protocol. Share and streams groups have no static
 * members, so their checks are simpler.
 */
import type { ConsumerWorkingState, Decision } from '../group-state.ts';
import { EMPTY_TARGET } from '../modern/assignment.ts';
import { cancelMemberTimers, updateRebalanceTimeout } from '../modern/member-timers.ts';
import { findStaticMember, LEAVE_GROUP_STATIC_EPOCH, MemberState } from '../modern/modern-hard.ts';
import {
  fencedMemberEpoch,
  findInstanceError,
  groupFull,
  isPreviousEpoch,
  isRefusal,
  type Refusal,
  unknownMember,
  unreleasedInstance,
} from '../modern/refusal.ts';
import { type ConsumerGroupView, type ConsumerMember, newConsumerMember } from './consumer-hard.ts';
import {
  isReconciledTo,
  isSameCurrent,
  type OwnedPartitions,
  reconcile,
} from './consumer-reconcile.ts';
import {
  currentAssignmentOf,
  emit,
  emitCurrentAssignment,
  emitMember,
  emitMemberTombstones,
  memberMetadataOf,
  subscribedTopicIds,
} from './consumer-working-state.ts';

/** Returns GROUP_MAX_SIZE_REACHED if the group is full and has neither this member nor this instance, and null otherwise. */
export function checkGroupSize(
  d: Decision,
  group: ConsumerGroupView,
  memberId: string,
  instanceId: string | null,
): Refusal | null {
  const { maxSize } = d.soft.config.consumer;
  if (group.memberById.size < maxSize) return null;
  if (memberId !== '' && group.memberById.has(memberId)) return null;
  if (instanceId !== null && group.memberIdByInstance.has(instanceId)) return null;
  return groupFull('consumer', maxSize);
}

export function findMember(group: ConsumerGroupView, memberId: string): ConsumerMember | Refusal {
  return group.memberById.get(memberId) ?? unknownMember(group.groupId, memberId);
}

/** Returns the static member with this instance id, or an error if it is unknown or has a different member id. */
export function validateStaticMember(
  group: ConsumerGroupView,
  memberId: string,
  instanceId: string,
): ConsumerMember | Refusal {
  const member = findStaticMember(group, instanceId);
  return findInstanceError(member, memberId, instanceId) ?? member!;
}

/** Returns the member that a request identifies, or an error. An instance id must match the member id. */
export function findRequestingMember(
  group: ConsumerGroupView,
  memberId: string,
  instanceId: string | null,
): ConsumerMember | Refusal {
  return instanceId === null
    ? findMember(group, memberId)
    : validateStaticMember(group, memberId, instanceId);
}

export type JoiningMember = {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly memberEpoch: number;
  readonly owned: OwnedPartitions | null;
  /** True if the request may add a new member, or replace the static member with the same instance id. */
  readonly mayJoin: boolean;
  readonly isClassic: boolean;
  /**
   * An error that earlier validation found in the request, or null. If it is set, `subscribe` returns it instead of
   * replacing a static member.
   */
  readonly refusal: Refusal | null;
};

/** Returns the existing member that the request identifies, a new empty member if it is joining, or an error. */
export function subscribe(
  work: ConsumerWorkingState,
  joiner: JoiningMember,
): ConsumerMember | Refusal {
  const { memberId, instanceId, mayJoin } = joiner;
  if (instanceId === null) {
    const existing = findMember(work.group, memberId);
    if (isRefusal(existing)) return mayJoin ? newConsumerMember(memberId) : existing;
    return joiner.isClassic ? existing : checkEpoch(existing, joiner);
  }
  if (mayJoin) {
    const existing = findStaticMember(work.group, instanceId);
    return existing === undefined
      ? (work.group.memberById.get(memberId) ?? newConsumerMember(memberId))
      : replaceStaticMember(work, existing, joiner, instanceId);
  }
  const existing = validateStaticMember(work.group, memberId, instanceId);
  if (isRefusal(existing) || joiner.isClassic) return existing;
  return checkEpoch(existing, joiner);
}

function checkEpoch(member: ConsumerMember, joiner: JoiningMember): ConsumerMember | Refusal {
  const { memberEpoch } = joiner;
  // Epoch 0 means that the member rejoins, whatever its previous epoch was.
  if (memberEpoch === 0 || memberEpoch === member.memberEpoch) return member;
  // Accept the previous epoch only if the member owns no partitions but those that are still assigned to it.
  if (isPreviousEpoch(member, memberEpoch) && isSubset(joiner.owned, member)) return member;
  return fencedMemberEpoch('consumer', member, memberEpoch);
}

function isSubset(owned: OwnedPartitions | null, member: ConsumerMember): boolean {
  if (owned === null) return false;
  return owned.every(({ topicId, partitions }) => {
    const epochs = member.assigned.get(topicId);
    return epochs !== undefined && partitions.every((partition) => epochs.has(partition));
  });
}

/** Replaces a static member that rejoins with a new member id. The new member inherits its metadata and assignment. */
function replaceStaticMember(
  work: ConsumerWorkingState,
  old: ConsumerMember,
  joiner: JoiningMember,
  instanceId: string,
): ConsumerMember | Refusal {
  const { memberId } = joiner;
  const { groupId } = work;
  if (!joiner.isClassic && old.classic === null && old.memberEpoch !== LEAVE_GROUP_STATIC_EPOCH) {
    return unreleasedInstance(old.memberId, memberId, instanceId);
  }
  if (joiner.refusal !== null) return joiner.refusal;
  const target = work.group.targetByMember.get(old.memberId) ?? EMPTY_TARGET;
  emitMemberTombstones(work, old.memberId);
  cancelMemberTimers(work.d, groupId, old.memberId);
  emitMember(work, memberId, memberMetadataOf(old));
  emit(work, { kind: 'consumerTargetMember', groupId, memberId, value: target });
  emitCurrentAssignment(work, memberId, {
    ...currentAssignmentOf(old),
    memberEpoch: 0,
    previousMemberEpoch: 0,
  });
  return work.group.memberById.get(memberId)!;
}

/**
 * Moves the member towards its target assignment, except for partitions that other members still own. Returns the
 * updated member.
 */
export function reconcileMember(
  work: ConsumerWorkingState,
  memberId: string,
  hasSubscriptionChanged: boolean,
  owned: OwnedPartitions | null,
): ConsumerMember {
  const { d, group, groupId } = work;
  const member = group.memberById.get(memberId)!;
  if (!hasSubscriptionChanged && isReconciledTo(member, group.assignmentEpoch)) return member;
  const next = reconcile({
    member,
    assignmentEpoch: group.assignmentEpoch,
    target: group.targetByMember.get(memberId) ?? EMPTY_TARGET,
    subscribedTopicIds: subscribedTopicIds(d, group, member),
    hasSubscriptionChanged,
    owned,
    isHeld: (topicId, partition) => isHeldByAnother(group, memberId, topicId, partition),
  });
  if (next === null || isSameCurrent(next, member)) return member;
  emitCurrentAssignment(work, memberId, next);
  const updated = work.group.memberById.get(memberId)!;
  if (updated.classic === null) {
    const isRevoking = updated.state === MemberState.UNREVOKED_PARTITIONS;
    updateRebalanceTimeout(d, groupId, updated, 'consumerRebalance', isRevoking);
  }
  return updated;
}

/**
 * Returns true if a member other than `memberId` owns the partition. An owner that the current command has already
 * fenced or replaced does not count.
 */
export function isHeldByAnother(
  group: ConsumerGroupView,
  memberId: string,
  topicId: string,
  partition: number,
): boolean {
  const owner = group.ownerByPartition.get(topicId)?.get(partition);
  return owner !== undefined && owner !== memberId && group.memberById.has(owner);
}
