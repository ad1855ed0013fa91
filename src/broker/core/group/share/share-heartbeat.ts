/**
 * Handles ShareGroupHeartbeat (KIP-932; GroupMetadataManager.shareGroupHeartbeat). With this one request a member
 * joins, reports its subscription, receives its assignment, and leaves. Only this protocol initializes share state,
 * and its members never report or revoke partitions.
 */
import { isSameList } from '../../../../base/collections/equality.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { ShareGroupHeartbeatResponse } from '../../../../protocol/generated/share-group-heartbeat.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { isSameTarget, wirePartitions } from '../modern/assignment.ts';
import {
  groupTimeouts,
  SHORT_HEARTBEAT_INTERVAL_MS,
  shortenedIntervalMs,
} from '../modern/group-timeouts.ts';
import {
  cancelMemberTimers,
  confirmTimeout,
  type MemberTimeout,
  scheduleMember,
} from '../modern/member-timers.ts';
import { emptyTargetRecord, hashOfTopics } from '../modern/modern-epochs.ts';
import { JOIN_GROUP_EPOCH, LEAVE_GROUP_EPOCH } from '../modern/modern-hard.ts';
import { heartbeatError } from '../modern/modern-responses.ts';
import {
  fencedMemberEpoch,
  groupFull,
  groupNotFound,
  invalidRequest,
  isBlank,
  isPreviousEpoch,
  isRefusal,
  type Refusal,
  unknownMember,
} from '../modern/refusal.ts';
import { memberTombstones } from '../modern/tombstones.ts';
import type { ShareHeartbeatCommand, ShareInitReply, SharePartitionInit } from './share-command.ts';
import {
  bumpShareEpoch,
  hasUnassigned,
  reconcileShare,
  updateShareEpoch,
  updateShareTargets,
} from './share-epochs.ts';
import type { ShareMember } from './share-hard.ts';
import {
  findUninitializedPartitions,
  firstAddedPartition,
  isInitializing,
  shareSoftOf,
  startInitializing,
} from './share-states.ts';
import {
  emitShare,
  openShareWorkingState,
  type ShareWorkingState,
  shareTopicNames,
} from './share-working-state.ts';

type HeartbeatReply = ShareInitReply<ShareGroupHeartbeatResponse>;

export function shareHeartbeat(d: Decision, command: ShareHeartbeatCommand): void {
  const outcome =
    findInvalid(command) ??
    (command.memberEpoch === LEAVE_GROUP_EPOCH ? leave(d, command) : joinOrHeartbeat(d, command));
  const response = isRefusal(outcome)
    ? shareHeartbeatError(outcome.errorCode, outcome.message)
    : outcome;
  d.out.replies.push({ ticket: command.ticket, response });
}

export function shareHeartbeatError(
  errorCode: ErrorCode,
  errorMessage: string | null,
): HeartbeatReply {
  return { response: heartbeatError(errorCode, errorMessage), stateEpoch: 0, toInitialize: [] };
}

function findInvalid(command: ShareHeartbeatCommand): Refusal | null {
  const { memberId, groupId, rackId, memberEpoch, subscribedTopicNames } = command;
  if (isBlank(memberId)) return invalidRequest("MemberId can't be empty.");
  if (isBlank(groupId)) return invalidRequest("GroupId can't be empty.");
  if (isBlank(rackId)) return invalidRequest("RackId can't be empty.");
  if (memberEpoch < LEAVE_GROUP_EPOCH) return invalidRequest('MemberEpoch is invalid.');
  const hasNoTopics = subscribedTopicNames === null || subscribedTopicNames.length === 0;
  if (memberEpoch === JOIN_GROUP_EPOCH && hasNoTopics) {
    return invalidRequest('SubscribedTopicNames must be set in first request.');
  }
  return null;
}

function joinOrHeartbeat(d: Decision, command: ShareHeartbeatCommand): HeartbeatReply | Refusal {
  const { groupId, memberId, memberEpoch } = command;
  const refused = findMembershipError(d, command);
  if (refused !== null) return refused;
  const work = openShareWorkingState(d, groupId);
  const before = work.group.memberById.get(memberId);
  const { sessionTimeoutMs, heartbeatIntervalMs, assignmentIntervalMs } = groupTimeouts(
    d,
    groupId,
    'share',
  );
  const isSettled = isKnownSettled(work);
  const hasSubscriptionChanged = updateMember(work, before, command);
  // While the assignment interval delays an assignment, that assignment will also cover the unassigned partitions.
  const isAssigned = work.group.assignmentEpoch >= work.group.groupEpoch;
  const mustBump = hasSubscriptionChanged || (!isSettled && isAssigned && hasUnassigned(work));
  const hasBumped = updateShareEpoch(work, mustBump);
  updateShareTargets(work, assignmentIntervalMs);
  const member = reconcileShare(work, memberId, hasBumped);
  const toInitialize = isSettled && !hasBumped ? [] : initializeStates(work);
  if (work.draft === null) noteSettled(work);
  scheduleMember(d, groupId, memberId, 'shareSession', sessionTimeoutMs);
  const includesAssignment =
    memberEpoch === JOIN_GROUP_EPOCH ||
    command.subscribedTopicNames !== null ||
    !isSameTarget(member.assigned, before?.assigned);
  const response = {
    ...heartbeatError(ErrorCode.NONE, null),
    memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: isAssignmentPending(work, new Set(member.subscribedTopicNames))
      ? shortenedIntervalMs(d, heartbeatIntervalMs, SHORT_HEARTBEAT_INTERVAL_MS)
      : heartbeatIntervalMs,
    assignment: includesAssignment ? { topicPartitions: wirePartitions(member.assigned) } : null,
  };
  return { response, stateEpoch: work.group.groupEpoch, toInitialize };
}

/** Returns the error that rejects the member, or null. Checks in Apache Kafka's order: group, size, member, epoch. */
function findMembershipError(d: Decision, command: ShareHeartbeatCommand): Refusal | null {
  const { groupId, memberId, memberEpoch } = command;
  const isJoining = memberEpoch === JOIN_GROUP_EPOCH;
  const group = d.hard.shareGroupById.get(groupId);
  if (group === undefined) {
    if (isJoining && !hasGroup(d, groupId)) return null;
    return groupNotFound(d, 'share', groupId, 'Share group');
  }
  const { maxSize } = d.soft.config.share;
  const member = group.memberById.get(memberId);
  if (member === undefined) {
    if (group.memberById.size >= maxSize) return groupFull('share', maxSize);
    return isJoining ? null : unknownMember(groupId, memberId);
  }
  return isJoining ? null : findFenced(member, memberEpoch);
}

/** Returns FENCED_MEMBER_EPOCH if `epoch` is neither the member's current nor its previous epoch, and null otherwise. */
function findFenced(member: ShareMember, epoch: number): Refusal | null {
  if (epoch === member.memberEpoch || isPreviousEpoch(member, epoch)) return null;
  const detail = `, and it does not match the previous member epoch (${member.previousMemberEpoch})`;
  return fencedMemberEpoch('share', member, epoch, epoch < member.memberEpoch ? detail : '');
}

/** Updates the member's metadata from its heartbeat. Returns true if its subscription changed. */
function updateMember(
  work: ShareWorkingState,
  before: ShareMember | undefined,
  command: ShareHeartbeatCommand,
): boolean {
  const { groupId, memberId, clientId, clientHost } = command;
  const namesBefore = before?.subscribedTopicNames ?? [];
  const names =
    command.subscribedTopicNames === null
      ? namesBefore
      : [...new Set(command.subscribedTopicNames)].sort();
  const rackId = command.rackId ?? before?.rackId ?? null;
  const hasOtherNames = !isSameList(names, namesBefore);
  const isSame =
    before !== undefined &&
    !hasOtherNames &&
    before.rackId === rackId &&
    before.clientId === clientId &&
    before.clientHost === clientHost;
  if (isSame) return false;
  const value = { rackId, clientId, clientHost, subscribedTopicNames: names };
  emitShare(work, { kind: 'shareMember', groupId, memberId, value });
  return hasOtherNames;
}

function initializeStates(work: ShareWorkingState): readonly SharePartitionInit[] {
  const topics = findUninitializedPartitions(work);
  if (topics.size === 0) return [];
  const toInitialize = [...topics].flatMap(([topicId, { partitions }]) => {
    const firstAdded = firstAddedPartition(work, topicId);
    // A partition that is added to a known topic starts at its first record, whatever `share.auto.offset.reset` says.
    return partitions.map((partition) => {
      return { topicId, partition, startOffset: partition < firstAdded ? -1 : 0 };
    });
  });
  startInitializing(work, topics);
  return toInitialize;
}

/**
 * Returns true if the group and topic metadata are unchanged since a heartbeat last found no partition to initialize or
 * assign.
 */
function isKnownSettled({ d, groupId, group }: ShareWorkingState): boolean {
  const { settled } = shareSoftOf(d.soft, groupId);
  return (
    settled !== null &&
    settled.states === group.states &&
    settled.groupEpoch === group.groupEpoch &&
    settled.assignmentEpoch === group.assignmentEpoch &&
    settled.metadataVersion === d.soft.metadataVersion
  );
}

/** Returns true if a new assignment is pending, or partitions of these topics are being initialized. */
function isAssignmentPending(work: ShareWorkingState, topicNames: ReadonlySet<string>): boolean {
  const { groupEpoch, assignmentEpoch } = work.group;
  return groupEpoch > assignmentEpoch || isInitializing(work, topicNames);
}

function noteSettled(work: ShareWorkingState): void {
  if (isAssignmentPending(work, shareTopicNames(work.group))) return;
  const { d, groupId, group } = work;
  const { states, groupEpoch, assignmentEpoch } = group;
  const { metadataVersion } = d.soft;
  shareSoftOf(d.soft, groupId).settled = { states, groupEpoch, assignmentEpoch, metadataVersion };
}

function leave(d: Decision, command: ShareHeartbeatCommand): HeartbeatReply | Refusal {
  const { groupId, memberId, memberEpoch } = command;
  const group = d.hard.shareGroupById.get(groupId);
  if (group === undefined) return groupNotFound(d, 'share', groupId);
  if (!group.memberById.has(memberId)) return unknownMember(groupId, memberId);
  fenceShareMember(openShareWorkingState(d, groupId), memberId);
  const response = { ...heartbeatError(ErrorCode.NONE, null), memberId, memberEpoch };
  return { response, stateEpoch: 0, toInitialize: [] };
}

/** Fences a member whose session has expired. */
export function onShareSession(d: Decision, timer: MemberTimeout): void {
  const work = openShareWorkingState(d, timer.groupId);
  if (confirmTimeout(d, work.group, timer)) fenceShareMember(work, timer.memberId);
}

function fenceShareMember(work: ShareWorkingState, memberId: string): void {
  const { d, groupId } = work;
  for (const record of memberTombstones('share', groupId, memberId)) emitShare(work, record);
  bumpShareEpoch(work, hashOfTopics(d, shareTopicNames(work.group)));
  if (work.group.memberById.size === 0)
    emitShare(work, emptyTargetRecord('share', groupId, work.group.groupEpoch));
  cancelMemberTimers(d, groupId, memberId);
}
