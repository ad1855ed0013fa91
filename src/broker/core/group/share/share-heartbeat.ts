/**
 * Handles ShareGroupHeartbeat (KIP-932; GroupMetadataManager.shareGroupHeartbeat). With this one request a member
 * joins, reports its subscription, receives its assignment, and leaves.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { ShareGroupHeartbeatResponse } from '../../../../protocol/generated/share-group-heartbeat.ts';
import { hashOfTopics } from '../consumer/consumer-epochs.ts';
import { JOIN_GROUP_EPOCH, LEAVE_GROUP_EPOCH } from '../consumer/consumer-hard.ts';
import { isRefusal, type Refusal, refusal } from '../consumer/consumer-membership.ts';
import { isSameTarget } from '../consumer/consumer-reconcile.ts';
import { cancelMemberTimers, scheduleMember } from '../consumer/consumer-timers.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { groupTimeouts } from '../group-timeouts.ts';
import type { ShareHeartbeatCommand, ShareInitReply, SharePartitionInit } from './share-command.ts';
import {
  bumpShareEpoch,
  hasUnassigned,
  reconcileShare,
  updateShareEpoch,
  updateShareTargets,
} from './share-epochs.ts';
import type { ShareMember } from './share-hard.ts';
import { wirePartitions } from './share-record-codec.ts';
import {
  findUninitializedPartitions,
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

/** A shortened heartbeat interval for a member whose assignment is about to change. */
const SHORT_HEARTBEAT_INTERVAL_MS = 250;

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
  const response: ShareGroupHeartbeatResponse = {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    memberId: null,
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    assignment: null,
  };
  return { response, stateEpoch: 0, toInitialize: [] };
}

function findInvalid(command: ShareHeartbeatCommand): Refusal | null {
  const { memberId, groupId, rackId, memberEpoch, subscribedTopicNames } = command;
  const invalid = (message: string): Refusal => refusal(ErrorCode.INVALID_REQUEST, message);
  if (memberId.trim() === '') return invalid("MemberId can't be empty.");
  if (groupId.trim() === '') return invalid("GroupId can't be empty.");
  if (rackId !== null && rackId.trim() === '') return invalid("RackId can't be empty.");
  if (memberEpoch < LEAVE_GROUP_EPOCH) return invalid('MemberEpoch is invalid.');
  const namesNothing = subscribedTopicNames === null || subscribedTopicNames.length === 0;
  if (memberEpoch === JOIN_GROUP_EPOCH && namesNothing) {
    return invalid('SubscribedTopicNames must be set in first request.');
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
  const mustBump = hasSubscriptionChanged || (!isSettled && hasUnassigned(work));
  const hasBumped = updateShareEpoch(work, mustBump);
  updateShareTargets(work, assignmentIntervalMs);
  const member = reconcileShare(work, memberId, hasBumped);
  const toInitialize = isSettled && !hasBumped ? [] : initializeStates(work);
  if (work.draft === null) noteSettled(work);
  scheduleMember(d, groupId, memberId, 'shareSession', sessionTimeoutMs);
  const mustTell =
    memberEpoch === JOIN_GROUP_EPOCH ||
    command.subscribedTopicNames !== null ||
    !isSameTarget(member.assigned, before?.assigned);
  const response = {
    ...shareHeartbeatError(ErrorCode.NONE, null).response,
    memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: isAssignmentPending(work, new Set(member.subscribedTopicNames))
      ? Math.min(heartbeatIntervalMs, SHORT_HEARTBEAT_INTERVAL_MS)
      : heartbeatIntervalMs,
    assignment: mustTell ? { topicPartitions: wirePartitions(member.assigned) } : null,
  };
  return { response, stateEpoch: work.group.groupEpoch, toInitialize };
}

/** Returns the error that rejects the member, or null. Checks in Apache Kafka's order: group, size, member, epoch. */
function findMembershipError(d: Decision, command: ShareHeartbeatCommand): Refusal | null {
  const { groupId, memberId, memberEpoch } = command;
  const isJoining = memberEpoch === JOIN_GROUP_EPOCH;
  const group = d.hard.shareGroupById.get(groupId);
  if (group === undefined) {
    if (hasGroup(d, groupId)) return notShareGroup(groupId);
    const message = `Share group ${groupId} not found.`;
    return isJoining ? null : refusal(ErrorCode.GROUP_ID_NOT_FOUND, message);
  }
  const { maxSize } = d.soft.config.share;
  const member = group.memberById.get(memberId);
  if (member === undefined) {
    if (group.memberById.size >= maxSize) {
      const message = `The share group has reached its maximum capacity of ${maxSize} members.`;
      return refusal(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
    }
    return isJoining ? null : notMember(groupId, memberId);
  }
  return isJoining ? null : findFenced(member, memberEpoch);
}

export function notShareGroup(groupId: string): Refusal {
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a share group.`);
}

function notMember(groupId: string, memberId: string): Refusal {
  const message = `Member ${memberId} is not a member of group ${groupId}.`;
  return refusal(ErrorCode.UNKNOWN_MEMBER_ID, message);
}

/**
 * Returns FENCED_MEMBER_EPOCH if `epoch` is neither the member's current nor its previous epoch, and null otherwise.
 * The previous epoch is accepted because the response with the new epoch may have been lost.
 */
function findFenced(member: ShareMember, epoch: number): Refusal | null {
  const { memberEpoch, previousMemberEpoch } = member;
  if (epoch === memberEpoch || (epoch < memberEpoch && epoch === previousMemberEpoch)) return null;
  const isGreater = epoch > memberEpoch;
  const known = `than the one known by the group coordinator (${memberEpoch})`;
  const previous = `, and it does not match the previous member epoch (${previousMemberEpoch})`;
  return refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The share group member has a ${isGreater ? 'greater' : 'smaller'} member epoch (${epoch}) ` +
      `${known}${isGreater ? '' : previous}. The member must abandon all its partitions and rejoin.`,
  );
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
  const hasOtherNames =
    names.length !== namesBefore.length || names.some((name, i) => name !== namesBefore[i]);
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
  startInitializing(work, topics);
  return [...topics].flatMap(([topicId, { partitions }]) =>
    partitions.map((partition) => ({ topicId, partition, startOffset: -1 })),
  );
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
  if (group === undefined) {
    if (hasGroup(d, groupId)) return notShareGroup(groupId);
    return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} not found.`);
  }
  if (!group.memberById.has(memberId)) return notMember(groupId, memberId);
  fenceShareMember(openShareWorkingState(d, groupId), memberId);
  const { response } = shareHeartbeatError(ErrorCode.NONE, null);
  return {
    response: { ...response, memberId, memberEpoch },
    stateEpoch: 0,
    toInitialize: [],
  };
}

/** Fences a member whose session has expired. */
export function onShareSession(d: Decision, groupId: string, memberId: string): void {
  const group = d.hard.shareGroupById.get(groupId);
  // If the member's record could not be written, it never joined and only its timers remain.
  if (group?.memberById.has(memberId) !== true) cancelMemberTimers(d, groupId, memberId);
  else fenceShareMember(openShareWorkingState(d, groupId), memberId);
}

function fenceShareMember(work: ShareWorkingState, memberId: string): void {
  const { d, groupId } = work;
  emitShare(work, { kind: 'shareCurrent', groupId, memberId, value: null });
  emitShare(work, { kind: 'shareTargetMember', groupId, memberId, value: null });
  emitShare(work, { kind: 'shareMember', groupId, memberId, value: null });
  bumpShareEpoch(work, hashOfTopics(d, shareTopicNames(work.group)));
  cancelMemberTimers(d, groupId, memberId);
}
