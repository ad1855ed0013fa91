/**
 * Handles ConsumerGroupHeartbeat (KIP-848; GroupMetadataManager.consumerGroupHeartbeat). With this one request a member
 * joins, reports its subscription and owned partitions, receives its assignment, and leaves. Only this
 * protocol has static members, regular expressions, and conversion from a classic group.
 */
import { isSameList } from '../../../../base/collections/equality.ts';
import { randomUuid } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { ConsumerGroupHeartbeatResponse } from '../../../../protocol/generated/consumer-group-heartbeat.ts';
import type { ConsumerHeartbeatCommand } from '../group-command.ts';
import type { ConsumerWorkingState, Decision } from '../group-state.ts';
import { groupTimeouts } from '../modern/group-timeouts.ts';
import { scheduleMember } from '../modern/member-timers.ts';
import {
  JOIN_GROUP_EPOCH,
  LEAVE_GROUP_EPOCH,
  LEAVE_GROUP_STATIC_EPOCH,
} from '../modern/modern-hard.ts';
import { heartbeatError } from '../modern/modern-responses.ts';
import {
  groupNotFound,
  invalidRequest,
  isBlank,
  isRefusal,
  type Refusal,
  refusal,
} from '../modern/refusal.ts';
import {
  deferBump,
  haveTopicsChanged,
  preferredAssignor,
  updateSubscriptionMetadata,
  updateTargetAssignment,
} from './consumer-epochs.ts';
import { fenceMembers } from './consumer-fence.ts';
import {
  type ConsumerMember,
  type ConsumerMemberMetadata,
  NO_PARTITIONS,
  type PartitionEpochs,
} from './consumer-hard.ts';
import {
  checkGroupSize,
  findRequestingMember,
  reconcileMember,
  subscribe,
} from './consumer-membership.ts';
import { openForHeartbeat } from './consumer-migration.ts';
import { isSameEpochs } from './consumer-reconcile.ts';
import { findRegexError, updateRegexSubscription } from './consumer-regex.ts';
import {
  currentAssignmentOf,
  emitCurrentAssignment,
  emitMember,
  openConsumerWorkingState,
} from './consumer-working-state.ts';

/** The first ConsumerGroupHeartbeat version in which the client generates its own member id. */
const FIRST_VERSION_WITH_OWN_MEMBER_ID = 1;

export function consumerHeartbeat(d: Decision, command: ConsumerHeartbeatCommand): void {
  const outcome = findInvalid(d, command) ?? decideHeartbeat(d, command);
  const response = isRefusal(outcome)
    ? heartbeatError(outcome.errorCode, outcome.message)
    : outcome;
  d.out.replies.push({ ticket: command.ticket, response });
}

function findInvalid(d: Decision, command: ConsumerHeartbeatCommand): Refusal | null {
  const { memberEpoch, serverAssignor } = command;
  const needsMemberId =
    command.apiVersion >= FIRST_VERSION_WITH_OWN_MEMBER_ID ||
    memberEpoch > JOIN_GROUP_EPOCH ||
    memberEpoch === LEAVE_GROUP_EPOCH;
  if (needsMemberId && isBlank(command.memberId)) return invalidRequest("MemberId can't be empty.");
  if (isBlank(command.groupId)) return invalidRequest("GroupId can't be empty.");
  if (isBlank(command.instanceId)) return invalidRequest("InstanceId can't be empty.");
  if (isBlank(command.rackId)) return invalidRequest("RackId can't be empty.");
  if (memberEpoch === JOIN_GROUP_EPOCH) {
    if (command.rebalanceTimeoutMs === -1) {
      return invalidRequest('RebalanceTimeoutMs must be provided in first request.');
    }
    if (command.topicPartitions === null || command.topicPartitions.length > 0) {
      return invalidRequest('TopicPartitions must be empty when (re-)joining.');
    }
    if (command.subscribedTopicNames === null && command.subscribedTopicRegex === null) {
      return invalidRequest(
        'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
      );
    }
  } else if (memberEpoch === LEAVE_GROUP_STATIC_EPOCH) {
    if (command.instanceId === null) return invalidRequest("InstanceId can't be null.");
  } else if (memberEpoch < LEAVE_GROUP_STATIC_EPOCH) {
    return invalidRequest('MemberEpoch is invalid.');
  }
  const { assignors } = d.soft.config.consumer;
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    const message = `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignors.join(', ')}.`;
    return refusal(ErrorCode.UNSUPPORTED_ASSIGNOR, message);
  }
  return null;
}

function decideHeartbeat(
  d: Decision,
  command: ConsumerHeartbeatCommand,
): ConsumerGroupHeartbeatResponse | Refusal {
  return command.memberEpoch < JOIN_GROUP_EPOCH ? leave(d, command) : joinOrHeartbeat(d, command);
}

function joinOrHeartbeat(
  d: Decision,
  command: ConsumerHeartbeatCommand,
): ConsumerGroupHeartbeatResponse | Refusal {
  const isJoining = command.memberEpoch === JOIN_GROUP_EPOCH;
  const regexError = findInvalidRegex(d, command);
  const work = openForHeartbeat(d, command, regexError);
  if (isRefusal(work)) return work;
  const full = checkGroupSize(d, work.group, command.memberId, command.instanceId);
  if (full !== null) return full;
  const memberId = command.memberId === '' ? randomUuid(d.soft.prng) : command.memberId;
  if (command.memberId === '' && command.connectionId !== undefined)
    d.soft.connections.onRequest(command.groupId, memberId, command.connectionId);
  const member = subscribe(work, {
    memberId,
    instanceId: command.instanceId,
    memberEpoch: command.memberEpoch,
    owned: command.topicPartitions,
    mayJoin: isJoining,
    isClassic: false,
    refusal: regexError,
  });
  if (isRefusal(member)) return member;
  if (regexError !== null) return regexError;
  const { heartbeatIntervalMs, sessionTimeoutMs, assignmentIntervalMs } = groupTimeouts(
    d,
    command.groupId,
    'consumer',
  );
  const hasSubscriptionChanged = updateMember(work, memberId, member, command);
  updateTargetAssignment(work, memberId, assignmentIntervalMs);
  const updated = reconcileMember(work, memberId, hasSubscriptionChanged, command.topicPartitions);
  scheduleMember(d, command.groupId, memberId, 'consumerSession', sessionTimeoutMs);
  const isFullRequest =
    command.rebalanceTimeoutMs !== -1 &&
    (command.subscribedTopicNames !== null || command.subscribedTopicRegex !== null) &&
    command.topicPartitions !== null;
  const includesAssignment =
    isJoining || isFullRequest || !isSamePartitions(member.assigned, updated.assigned);
  return {
    ...heartbeatError(ErrorCode.NONE, null),
    memberId,
    memberEpoch: updated.memberEpoch,
    heartbeatIntervalMs,
    assignment: includesAssignment ? wireAssignment(updated.assigned) : null,
  };
}

/**
 * Returns INVALID_REGULAR_EXPRESSION if the subscribed regex is invalid, and null otherwise. The caller runs this check
 * before it emits any record, but reports the error only if there is no group or membership error.
 */
function findInvalidRegex(d: Decision, command: ConsumerHeartbeatCommand): Refusal | null {
  const { subscribedTopicRegex: pattern, groupId } = command;
  if (pattern === null || pattern === '') return null;
  const group = d.hard.consumerGroupById.get(groupId);
  if (group?.regexByPattern.has(pattern) === true) return null;
  const message = findRegexError(pattern);
  return message === null ? null : refusal(ErrorCode.INVALID_REGULAR_EXPRESSION, message);
}

/** Updates the member's metadata from its heartbeat. Returns true if its subscription changed. */
function updateMember(
  work: ConsumerWorkingState,
  memberId: string,
  before: ConsumerMember,
  command: ConsumerHeartbeatCommand,
): boolean {
  const isNew = !work.group.memberById.has(memberId);
  const metadata: ConsumerMemberMetadata = {
    instanceId: command.instanceId ?? before.instanceId,
    rackId: command.rackId ?? before.rackId,
    rebalanceTimeoutMs:
      command.rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : command.rebalanceTimeoutMs,
    serverAssignor: command.serverAssignor ?? before.serverAssignor,
    subscribedTopicNames:
      command.subscribedTopicNames === null
        ? before.subscribedTopicNames
        : [...new Set(command.subscribedTopicNames)].sort(),
    subscribedTopicRegex: command.subscribedTopicRegex ?? before.subscribedTopicRegex,
    clientId: command.clientId,
    clientHost: command.clientHost,
    classic: null,
  };
  return applyMetadata(work, memberId, isNew ? undefined : before, metadata, command.principal);
}

/**
 * Records changed member metadata and bumps the group epoch if needed. Returns true if the subscription changed.
 * `before` is undefined for a new member. `principal` is used to authorize the topics that a regular expression
 * matches.
 */
export function applyMetadata(
  work: ConsumerWorkingState,
  memberId: string,
  before: ConsumerMember | undefined,
  metadata: ConsumerMemberMetadata,
  principal: string,
): boolean {
  const hasOtherTopics = haveTopicsChanged(work);
  const assignorBefore = mayChangeAssignor(work, before, metadata)
    ? preferredAssignor(work.d, work.group)
    : null;
  if (before === undefined || !isSameMetadata(before, metadata)) {
    emitMember(work, memberId, metadata);
  }
  const namesChanged = !isSameList(
    before?.subscribedTopicNames ?? [],
    metadata.subscribedTopicNames,
  );
  const after = work.group.memberById.get(memberId)!;
  const regexChange = updateRegexSubscription(work, before, after, principal);
  const hasOtherAssignor =
    assignorBefore !== null && preferredAssignor(work.d, work.group, memberId) !== assignorBefore;
  // Do not bump the group epoch for a new regex whose matching topics are not known yet. `resolveRegexes` bumps it
  // later.
  const mustBump = namesChanged || hasOtherAssignor || regexChange === 'updatedAndResolved';
  if (mustBump || hasOtherTopics) updateSubscriptionMetadata(work, mustBump);
  else if (regexChange === 'updated') deferBump(work);
  return namesChanged || regexChange !== 'none';
}

/** Spares an ordinary heartbeat the count of all members' votes. */
function mayChangeAssignor(
  { d, group }: ConsumerWorkingState,
  before: ConsumerMember | undefined,
  { serverAssignor, classic }: ConsumerMemberMetadata,
): boolean {
  if (serverAssignor !== (before?.serverAssignor ?? null)) return true;
  if (serverAssignor === null || classic !== null || !d.soft.config.consumer.favoursRequester)
    return false;
  // In strict mode, a member that is alone with its vote can win a tie at every heartbeat.
  for (const other of group.memberById.values())
    if (other.memberId !== before?.memberId && other.serverAssignor === serverAssignor)
      return false;
  return true;
}

function isSameMetadata(a: ConsumerMemberMetadata, b: ConsumerMemberMetadata): boolean {
  const isSameClassic =
    a.classic === null || b.classic === null
      ? a.classic === b.classic
      : a.classic.sessionTimeoutMs === b.classic.sessionTimeoutMs &&
        a.classic.protocols.length === b.classic.protocols.length &&
        a.classic.protocols.every(({ name, metadata }, i) => {
          const other = b.classic!.protocols[i]!;
          return name === other.name && metadata.equals(other.metadata);
        });
  return (
    isSameClassic &&
    a.instanceId === b.instanceId &&
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.subscribedTopicRegex === b.subscribedTopicRegex &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.serverAssignor === b.serverAssignor &&
    isSameList(a.subscribedTopicNames, b.subscribedTopicNames)
  );
}

/**
 * Returns true if both assignments have the same partitions. Assignment epochs are ignored, as members never see them.
 */
function isSamePartitions(a: PartitionEpochs, b: PartitionEpochs): boolean {
  if (isSameEpochs(a, b)) return true;
  if (a.size !== b.size) return false;
  for (const [topicId, epochs] of a) {
    const others = b.get(topicId);
    if (others === undefined || others.size !== epochs.size) return false;
    for (const partition of epochs.keys()) if (!others.has(partition)) return false;
  }
  return true;
}

export function wireAssignment(assigned: PartitionEpochs): {
  topicPartitions: { topicId: string; partitions: number[] }[];
} {
  const topicPartitions = [...assigned].map(([topicId, epochs]) => ({
    topicId,
    partitions: [...epochs.keys()].sort((a, b) => a - b),
  }));
  return { topicPartitions };
}

function leave(
  d: Decision,
  command: ConsumerHeartbeatCommand,
): ConsumerGroupHeartbeatResponse | Refusal {
  const { groupId, memberId, instanceId, memberEpoch } = command;
  if (!d.hard.consumerGroupById.has(groupId)) return groupNotFound(d, 'consumer', groupId);
  const work = openConsumerWorkingState(d, groupId);
  const member = findRequestingMember(work.group, memberId, instanceId);
  if (isRefusal(member)) return member;
  if (instanceId !== null && memberEpoch === LEAVE_GROUP_STATIC_EPOCH) {
    // A static member leaves temporarily: it keeps its partitions until it rejoins or its session expires.
    const assigned = new Map(
      [...member.assigned].map(([topicId, epochs]) => [
        topicId,
        new Map([...epochs.keys()].map((partition) => [partition, 0])),
      ]),
    );
    const current = { ...currentAssignmentOf(member), memberEpoch, assigned };
    emitCurrentAssignment(work, memberId, { ...current, pendingRevocation: NO_PARTITIONS });
  } else {
    fenceMembers(work, new Set([member.memberId]));
  }
  return { ...heartbeatError(ErrorCode.NONE, null), memberId: command.memberId, memberEpoch };
}
