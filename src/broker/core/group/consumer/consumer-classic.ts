/**
 * Handles classic protocol requests to a group that has been converted to a consumer group. A member that has not been
 * upgraded keeps using JoinGroup, SyncGroup, Heartbeat and LeaveGroup, and is told to rejoin when its assignment
 * changes. Its member epoch serves as its generation id.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { FIRST_JOIN_WITH_REQUIRED_MEMBER_ID } from '../../../../protocol/first-versions.ts';
import type { LeaveGroupResponseMemberResponse } from '../../../../protocol/generated/leave-group.ts';
import { CONSUMER_PROTOCOL_TYPE } from '../classic/classic-group.ts';
import { prepareRebalance } from '../classic/rebalance.ts';
import type {
  GroupProtocol,
  HeartbeatCommand,
  JoinCommand,
  LeaveCommand,
  SyncCommand,
} from '../group-command.ts';
import { joinErrorResponse, syncErrorResponse } from '../group-replies.ts';
import type { Decision } from '../group-state.ts';
import { EMPTY_TARGET } from '../modern/assignment.ts';
import { groupTimeouts } from '../modern/group-timeouts.ts';
import { cancelMember, isMemberScheduled, scheduleMember } from '../modern/member-timers.ts';
import { isWithinAssignmentInterval } from '../modern/modern-epochs.ts';
import { findStaticMember, MemberState } from '../modern/modern-hard.ts';
import { isRefusal, refusal } from '../modern/refusal.ts';
import { updateTargetAssignment } from './consumer-epochs.ts';
import { fenceMembers } from './consumer-fence.ts';
import type { ConsumerGroupView, ConsumerMember, ConsumerMemberMetadata } from './consumer-hard.ts';
import { applyMetadata } from './consumer-heartbeat.ts';
import {
  checkGroupSize,
  findRequestingMember,
  isHeldByAnother,
  reconcileMember,
  subscribe,
} from './consumer-membership.ts';
import { canDowngradeWithout, convertToClassic } from './consumer-migration.ts';
import { ownedByTopicId, readSubscription, writeAssignment } from './consumer-protocol-codec.ts';
import { openConsumerWorkingState } from './consumer-working-state.ts';

/**
 * Handles JoinGroup for a consumer group. `newMemberId` is used if the request has no member id. As in Apache Kafka, no
 * error but MEMBER_ID_REQUIRED carries a member id.
 */
export function joinConsumerGroup(d: Decision, command: JoinCommand, newMemberId: string): void {
  const refuse = (memberId: string, errorCode: ErrorCode): void => {
    const response = joinErrorResponse(command.apiVersion, memberId, errorCode);
    d.out.replies.push({ ticket: command.ticket, response });
  };
  const { consumer } = d.soft.config;
  const isUnknown = command.memberId === '';
  const memberId = isUnknown ? newMemberId : command.memberId;
  const work = openConsumerWorkingState(d, command.groupId);
  if (!consumer.canUpgrade && !consumer.canDowngrade) {
    refuse('', ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  const full = checkGroupSize(d, work.group, memberId, command.groupInstanceId);
  if (full !== null) {
    refuse('', full.errorCode);
  } else if (!supportsProtocols(work.group, command)) {
    refuse('', ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  } else if (
    isUnknown &&
    command.groupInstanceId === null &&
    command.apiVersion >= FIRST_JOIN_WITH_REQUIRED_MEMBER_ID
  ) {
    refuse(memberId, ErrorCode.MEMBER_ID_REQUIRED);
  } else {
    joinAs(d, command, memberId);
  }
}

type Subscription = NonNullable<ReturnType<typeof readSubscription>>;

const MALFORMED_SUBSCRIPTION = refusal(
  ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
  'The subscription is malformed.',
);

function joinAs(d: Decision, command: JoinCommand, memberId: string): void {
  const { groupId, groupInstanceId: instanceId, ticket, apiVersion } = command;
  const work = openConsumerWorkingState(d, groupId);
  const replaced = findStaticMember(work.group, instanceId);
  const subscription = readSubscription(command.protocols[0]!.metadata);
  const member = subscribe(work, {
    memberId,
    instanceId,
    memberEpoch: -1,
    owned: [],
    mayJoin: instanceId === null || command.memberId === '',
    isClassic: true,
    refusal: subscription === undefined ? MALFORMED_SUBSCRIPTION : null,
  });
  if (isRefusal(member) || subscription === undefined) {
    const { errorCode } = isRefusal(member) ? member : MALFORMED_SUBSCRIPTION;
    d.out.replies.push({ ticket, response: joinErrorResponse(apiVersion, '', errorCode) });
    return;
  }
  d.soft.connections.onRequest(groupId, memberId, command.connectionId);
  const before = work.group.memberById.has(memberId) ? member : undefined;
  const { sessionTimeoutMs, rebalanceTimeoutMs, protocols } = command;
  const metadata = metadataOf(command, member, subscription);
  const hasChanged = applyMetadata(work, memberId, before, metadata, command.principal);
  const owned = ownedByTopicId(d.soft.cluster, subscription.ownedPartitions);
  // Downgrade to a classic group if the replaced static member was the last one that used the consumer protocol.
  const spokeConsumer = replaced !== undefined && replaced.classic === null;
  const downgradesAtOnce = spokeConsumer && canDowngradeWithout(work, new Set());
  if (!downgradesAtOnce) {
    updateTargetAssignment(
      work,
      memberId,
      groupTimeouts(d, groupId, 'consumer').assignmentIntervalMs,
    );
  }
  const isBehind = work.group.assignmentEpoch < work.group.groupEpoch;
  const updated =
    downgradesAtOnce && isBehind
      ? work.group.memberById.get(memberId)!
      : reconcileMember(work, memberId, hasChanged, owned);
  const response = {
    ...joinErrorResponse(apiVersion, memberId, ErrorCode.NONE),
    generationId: updated.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: protocols[0]!.name,
  };
  if (downgradesAtOnce) {
    const classic = convertToClassic(work, new Set());
    // Rebalance the downgraded group if its assignment is outdated. The joining member is first sent its previous
    // generation, and then rejoins like the other members.
    if (isBehind) prepareRebalance(d, classic);
  } else {
    cancelMember(d, groupId, memberId, 'consumerJoin');
    cancelMember(d, groupId, memberId, 'consumerRebalance');
    scheduleMember(d, groupId, memberId, 'consumerSession', sessionTimeoutMs);
    scheduleMember(d, groupId, memberId, 'consumerSync', rebalanceTimeoutMs);
  }
  d.out.replies.push({ ticket, response });
}

function metadataOf(
  command: JoinCommand,
  member: ConsumerMember,
  subscription: Subscription,
): ConsumerMemberMetadata {
  const { sessionTimeoutMs, rebalanceTimeoutMs, protocols } = command;
  return {
    instanceId: command.groupInstanceId ?? member.instanceId,
    rackId: subscription.rackId || member.rackId,
    clientId: command.clientId,
    clientHost: command.clientHost,
    subscribedTopicNames: [...new Set(subscription.topics)].sort(),
    subscribedTopicRegex: '',
    rebalanceTimeoutMs,
    serverAssignor: member.serverAssignor,
    classic: { sessionTimeoutMs, protocols },
  };
}

/** Returns true if one of the request's protocols is supported by all classic members of the group. */
function supportsProtocols(group: ConsumerGroupView, command: JoinCommand): boolean {
  if (command.protocolType !== CONSUMER_PROTOCOL_TYPE || command.protocols.length === 0) {
    return false;
  }
  const isKnownToAll = (protocol: GroupProtocol): boolean => {
    for (const { classic } of group.memberById.values()) {
      if (classic !== null && !classic.protocols.some(({ name }) => name === protocol.name)) {
        return false;
      }
    }
    return true;
  };
  return command.protocols.some(isKnownToAll);
}

export function syncConsumerGroup(d: Decision, command: SyncCommand): void {
  const { groupId, memberId, ticket } = command;
  const group = d.hard.consumerGroupById.get(groupId)!;
  const member = classicMember(group, memberId, command.groupInstanceId);
  const errorCode = typeof member === 'number' ? member : findSyncError(d, group, member, command);
  if (typeof member === 'number' || errorCode !== ErrorCode.NONE) {
    d.out.replies.push({ ticket, response: syncErrorResponse(errorCode) });
    return;
  }
  cancelMember(d, groupId, memberId, 'consumerSync');
  const { classic } = member;
  scheduleMember(d, groupId, memberId, 'consumerSession', classic!.sessionTimeoutMs);
  const assignment = new Map(
    [...member.assigned].map(([topicId, epochs]) => [
      topicId,
      [...epochs.keys()].sort((a, b) => a - b),
    ]),
  );
  const subscription = classic!.protocols[0]?.metadata ?? Buffer.alloc(0);
  d.out.replies.push({
    ticket,
    response: {
      throttleTimeMs: 0,
      errorCode: ErrorCode.NONE,
      protocolType: command.protocolType,
      protocolName: command.protocolName,
      assignment: writeAssignment(d.soft.cluster, assignment, subscription),
    },
  });
}

function findSyncError(
  d: Decision,
  group: ConsumerGroupView,
  member: ConsumerMember,
  command: SyncCommand,
): ErrorCode {
  if (command.generationId !== member.memberEpoch) return ErrorCode.ILLEGAL_GENERATION;
  const { protocolType, protocolName } = command;
  const ownName = member.classic!.protocols[0]?.name ?? null;
  if (
    (protocolType !== null && protocolType !== CONSUMER_PROTOCOL_TYPE) ||
    (protocolName !== null && protocolName !== ownName)
  ) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  const isBehind = member.memberEpoch < group.assignmentEpoch;
  if (!isBehind || member.state === MemberState.UNREVOKED_PARTITIONS) return ErrorCode.NONE;
  expectRejoin(d, group, member);
  return ErrorCode.REBALANCE_IN_PROGRESS;
}

/** Returns the member if it exists and uses the classic protocol, and an error code otherwise. */
function classicMember(
  group: ConsumerGroupView,
  memberId: string,
  instanceId: string | null,
): ConsumerMember | ErrorCode {
  const member = findRequestingMember(group, memberId, instanceId);
  if (isRefusal(member)) return member.errorCode;
  return member.classic === null ? ErrorCode.UNKNOWN_MEMBER_ID : member;
}

function expectRejoin(d: Decision, group: ConsumerGroupView, member: ConsumerMember): void {
  const { groupId } = group;
  const { memberId, rebalanceTimeoutMs } = member;
  if (isMemberScheduled(d, groupId, memberId, 'consumerJoin')) return;
  scheduleMember(d, groupId, memberId, 'consumerJoin', rebalanceTimeoutMs);
}

export function heartbeatConsumerGroup(d: Decision, command: HeartbeatCommand): ErrorCode {
  const { groupId, memberId } = command;
  const group = d.hard.consumerGroupById.get(groupId)!;
  const member = classicMember(group, memberId, command.groupInstanceId);
  if (typeof member === 'number') return member;
  if (command.generationId !== member.memberEpoch) return ErrorCode.ILLEGAL_GENERATION;
  scheduleMember(d, groupId, memberId, 'consumerSession', member.classic!.sessionTimeoutMs);
  const mustRejoin =
    member.memberEpoch < group.assignmentEpoch ||
    member.state === MemberState.UNREVOKED_PARTITIONS ||
    (member.state === MemberState.UNRELEASED_PARTITIONS && !isWaiting(group, member)) ||
    needsRejoinForAssignment(d, group);
  if (!mustRejoin) return ErrorCode.NONE;
  expectRejoin(d, group, member);
  return ErrorCode.REBALANCE_IN_PROGRESS;
}

/**
 * Returns true if the group needs a new target assignment but has only classic members, so one of them must rejoin to
 * trigger it. This happens when the last member that used the consumer protocol has left and the migration policy
 * forbids a downgrade. (Apache Kafka 4.3 leaves the departed member's partitions unassigned in this case.)
 */
function needsRejoinForAssignment(d: Decision, group: ConsumerGroupView): boolean {
  if (group.groupEpoch <= group.assignmentEpoch) return false;
  for (const { classic } of group.memberById.values()) if (classic === null) return false;
  const { assignmentIntervalMs } = groupTimeouts(d, group.groupId, 'consumer');
  return !isWithinAssignmentInterval(d, group, assignmentIntervalMs);
}

/** Returns true if another member still owns a partition of this member's target assignment. */
function isWaiting(group: ConsumerGroupView, member: ConsumerMember): boolean {
  const { memberId } = member;
  for (const [topicId, partitions] of group.targetByMember.get(memberId) ?? EMPTY_TARGET) {
    for (const partition of partitions) {
      if (isHeldByAnother(group, memberId, topicId, partition)) return true;
    }
  }
  return false;
}

export function leaveConsumerGroup(
  d: Decision,
  command: LeaveCommand,
): LeaveGroupResponseMemberResponse[] {
  const group = d.hard.consumerGroupById.get(command.groupId)!;
  const gone: Set<string> = new Set();
  const members = command.members.map(({ memberId, groupInstanceId }) => {
    // An administrator removes a static member by its instance id alone.
    const byInstance =
      groupInstanceId !== null && memberId === ''
        ? findStaticMember(group, groupInstanceId)
        : undefined;
    const member = byInstance ?? findRequestingMember(group, memberId, groupInstanceId);
    if (isRefusal(member)) return { memberId, groupInstanceId, errorCode: member.errorCode };
    gone.add(member.memberId);
    return { memberId, groupInstanceId, errorCode: ErrorCode.NONE };
  });
  fenceMembers(openConsumerWorkingState(d, command.groupId), gone);
  return members;
}
