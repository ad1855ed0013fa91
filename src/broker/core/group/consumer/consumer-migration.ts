/**
 * Converts a classic group to a consumer group when the first member with the consumer protocol joins, and back when
 * the last such member leaves (KIP-848, "Migration"). `group.consumer.migration.policy` sets which directions are
 * allowed. An empty group can always be converted.
 *
 * A classic group is soft state, so this module creates or drops it immediately, in the decision that emits the
 * records.
 */
import { assert } from '../../../../base/assert.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import {
  addMember,
  computeSubscribedTopics,
  electLeader,
  groupMetadata,
  memberMetadata,
  newClassicGroup,
  newMember,
  selectProtocol,
  transitionTo,
  usesConsumerProtocol,
} from '../classic/classic-group.ts';
import { prepareRebalance, rescheduleSession } from '../classic/rebalance.ts';
import { completeJoinWithError, completeSyncWithError } from '../group-replies.ts';
import type { ClassicGroup, ConsumerWorkingState, Decision } from '../group-state.ts';
import { type Assignment, EMPTY_TARGET } from '../modern/assignment.ts';
import { forgetModernSoft, scheduleMember } from '../modern/member-timers.ts';
import { hashOfTopics } from '../modern/modern-epochs.ts';
import { MemberState } from '../modern/modern-hard.ts';
import { groupNotFound, type Refusal, refusal } from '../modern/refusal.ts';
import {
  type ConsumerMember,
  type ConsumerMemberMetadata,
  NO_PARTITIONS,
} from './consumer-hard.ts';
import { readAssignment, readSubscription, writeAssignment } from './consumer-protocol-codec.ts';
import {
  emit,
  emitCurrentAssignment,
  emitGroupTombstones,
  emitMember,
  openConsumerWorkingState,
  subscribedTopicNames,
} from './consumer-working-state.ts';

type Joining = {
  readonly groupId: string;
  readonly memberId: string;
  readonly memberEpoch: number;
};

/**
 * Returns the working state of the consumer group that a heartbeat names, or an error. For a joining member, it creates
 * the group or upgrades a classic group if that is allowed. `requestError` is an error that earlier validation found
 * in the request: if it is set, no group is created or converted.
 */
export function openForHeartbeat(
  d: Decision,
  joining: Joining,
  requestError: Refusal | null,
): ConsumerWorkingState | Refusal {
  const { groupId, memberId } = joining;
  if (d.hard.consumerGroupById.has(groupId)) return openConsumerWorkingState(d, groupId);
  const classic = d.soft.groupById.get(groupId);
  const isJoining = joining.memberEpoch === 0;
  const { shareGroupById, streamsGroupById } = d.hard;
  if (!isJoining || shareGroupById.has(groupId) || streamsGroupById.has(groupId)) {
    return groupNotFound(d, 'consumer', groupId, 'Consumer group');
  }
  if (classic === undefined) return requestError ?? openConsumerWorkingState(d, groupId);
  if (classic.state === 'Empty') {
    if (requestError !== null) return requestError;
    dropClassicGroup(d, classic);
    return openConsumerWorkingState(d, groupId);
  }
  return upgrade(d, classic, memberId, requestError);
}

export function dropClassicGroup(d: Decision, group: ClassicGroup): void {
  d.out.records.push({ kind: 'groupMetadata', groupId: group.groupId, value: null });
  askWaitingMembersToRejoin(d, group);
  for (const member of group.memberById.values()) d.soft.timers.cancel(member.session);
  for (const pending of group.pendingMemberById.values()) d.soft.timers.cancel(pending.session);
  d.soft.timers.cancel(group.joinTimer);
  d.soft.timers.cancel(group.syncTimer);
  d.soft.groupById.delete(group.groupId);
}

function askWaitingMembersToRejoin(d: Decision, group: ClassicGroup): void {
  for (const member of group.memberById.values()) {
    if (member.awaitedJoin === null && member.awaitedSyncTicket === null) continue;
    completeJoinWithError(d, group, member, member.memberId, ErrorCode.REBALANCE_IN_PROGRESS);
    completeSyncWithError(d, member, ErrorCode.REBALANCE_IN_PROGRESS);
    // The session timer may have expired without effect during the wait.
    rescheduleSession(d, member);
  }
}

type Upgraded = {
  readonly metadata: ConsumerMemberMetadata;
  readonly assignment: Assignment;
};

function upgrade(
  d: Decision,
  classic: ClassicGroup,
  memberId: string,
  requestError: Refusal | null,
): ConsumerWorkingState | Refusal {
  const { groupId } = classic;
  const { canUpgrade, endsWaitsBeforeUpgrade, maxSize } = d.soft.config.consumer;
  const cannot = (reason: string): Refusal =>
    refusal(
      ErrorCode.GROUP_ID_NOT_FOUND,
      `Cannot upgrade classic group ${groupId} to consumer group because ${reason}`,
    );
  if (!canUpgrade) return cannot('online upgrade is disabled.');
  if (!usesConsumerProtocol(classic)) {
    return cannot('the group does not use the consumer embedded protocol.');
  }
  // Include the joining member in the size check. Otherwise the group could be upgraded and then reject that member as
  // exceeding the maximum size.
  const isMember = classic.memberById.has(memberId);
  if (classic.memberById.size + (isMember ? 0 : 1) > maxSize) {
    return cannot('the group size exceeds the consumer group maximum size.');
  }
  if (endsWaitsBeforeUpgrade) askWaitingMembersToRejoin(d, classic);
  const members = readMembers(d, classic);
  if (typeof members === 'string') return cannot(members);
  if (requestError !== null) return requestError;
  askWaitingMembersToRejoin(d, classic);
  const { generationId } = classic;
  dropClassicGroup(d, classic);
  const work = openConsumerWorkingState(d, groupId);
  for (const [id, { metadata }] of members) emitMember(work, id, metadata);
  const metadataHash = hashOfTopics(d, subscribedTopicNames(work.group));
  emit(work, { kind: 'consumerGroup', groupId, value: { groupEpoch: generationId, metadataHash } });
  for (const [id, { assignment: value }] of members) {
    emit(work, { kind: 'consumerTargetMember', groupId, memberId: id, value });
  }
  const target = { assignmentEpoch: generationId, assignmentTimestampMs: 0 };
  emit(work, { kind: 'consumerTarget', groupId, value: target });
  for (const [id, { metadata, assignment }] of members) {
    const assigned = new Map(
      [...assignment].map(([topicId, partitions]) => [
        topicId,
        new Map(partitions.map((partition) => [partition, generationId])),
      ]),
    );
    emitCurrentAssignment(work, id, {
      memberEpoch: generationId,
      previousMemberEpoch: generationId,
      state: MemberState.STABLE,
      assigned,
      pendingRevocation: NO_PARTITIONS,
    });
    scheduleMember(d, groupId, id, 'consumerSession', metadata.classic!.sessionTimeoutMs);
  }
  return work;
}

/**
 * Converts the members of a classic group to consumer group members, keyed by member id. If a subscription or
 * assignment cannot be converted, returns the reason as a string instead.
 */
function readMembers(d: Decision, classic: ClassicGroup): Map<string, Upgraded> | string {
  const members: Map<string, Upgraded> = new Map();
  const taken: Set<string> = new Set();
  for (const member of classic.memberById.values()) {
    const assignment = readAssignment(member.assignment);
    // During a rebalance, the group may have no protocol yet, or one that this member has just given up.
    const protocol =
      member.protocols.find(({ name }) => name === classic.protocolName) ?? member.protocols[0]!;
    const subscription = readSubscription(protocol.metadata);
    if (assignment === undefined || subscription === undefined) {
      return 'the embedded consumer protocol is malformed.';
    }
    if (assignment.userData !== null && assignment.userData.length > 0) {
      return (
        'an unsupported custom assignor is in use. Please refer to the documentation or switch ' +
        'to a default assignor before re-attempting the upgrade.'
      );
    }
    members.set(member.memberId, {
      metadata: {
        instanceId: member.groupInstanceId,
        rackId: subscription.rackId === '' ? null : subscription.rackId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        subscribedTopicNames: [...new Set(subscription.topics)].sort(),
        subscribedTopicRegex: '',
        rebalanceTimeoutMs: member.rebalanceTimeoutMs,
        serverAssignor: null,
        classic: { sessionTimeoutMs: member.sessionTimeoutMs, protocols: member.protocols },
      },
      assignment: assignmentById(d, assignment.assignedPartitions, taken),
    });
  }
  return members;
}

/**
 * Converts a classic member's assignment from topic names to topic ids, omitting unknown topics. `taken` collects the
 * partitions of the members converted so far: if a partition was assigned twice, only the first member keeps it.
 */
function assignmentById(
  d: Decision,
  topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  taken: Set<string>,
): Assignment {
  const assignment: Map<Uuid, readonly number[]> = new Map();
  for (const { topic, partitions } of topics) {
    const found = d.soft.cluster.findTopicByName(topic);
    if (found === undefined) continue;
    const own: Set<number> = new Set(assignment.get(found.topicId));
    for (const partition of partitions) {
      const key = `${found.topicId}:${partition}`;
      if (taken.has(key)) continue;
      taken.add(key);
      own.add(partition);
    }
    if (own.size === 0) continue;
    assignment.set(
      found.topicId,
      [...own].sort((a, b) => a - b),
    );
  }
  return assignment;
}

/**
 * Removes the given members and converts the group to a classic group, if only classic members remain and a downgrade
 * is allowed. Otherwise it changes nothing and returns false.
 */
export function downgradeWithout(
  work: ConsumerWorkingState,
  memberIds: ReadonlySet<string>,
): boolean {
  if (!canDowngradeWithout(work, memberIds)) return false;
  convertToClassic(work, memberIds);
  prepareRebalance(work.d, work.d.soft.groupById.get(work.groupId)!);
  return true;
}

export function canDowngradeWithout(
  work: ConsumerWorkingState,
  memberIds: ReadonlySet<string>,
): boolean {
  const { config } = work.d.soft;
  let remaining = 0;
  for (const [memberId, member] of work.group.memberById) {
    if (memberIds.has(memberId)) continue;
    if (member.classic === null) return false;
    remaining++;
  }
  return remaining > 0 && config.consumer.canDowngrade && remaining <= config.groupMaxSize;
}

export function convertToClassic(
  work: ConsumerWorkingState,
  leavingIds: ReadonlySet<string>,
): ClassicGroup {
  const { d, groupId, group } = work;
  const members: [ConsumerMember, Assignment][] = [];
  for (const [memberId, member] of group.memberById) {
    if (leavingIds.has(memberId)) continue;
    members.push([member, group.targetByMember.get(memberId) ?? EMPTY_TARGET]);
  }
  const classic = newClassicGroup(groupId, d.wallMs);
  // A bump of the epoch by this same request does not count, because the rebalance that follows raises the generation.
  classic.generationId = d.hard.consumerGroupById.get(groupId)!.groupEpoch;
  classic.protocolType = 'consumer';
  forgetModernSoft(d, groupId);
  emitGroupTombstones(work);
  for (const [member] of members) {
    assert(member.classic !== null);
    const classicMember = newMember(groupId, member.memberId, member.instanceId, {
      clientId: member.clientId,
      clientHost: member.clientHost,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      sessionTimeoutMs: member.classic.sessionTimeoutMs,
      protocols: member.classic.protocols,
      connectionId: -1,
    });
    addMember(classic, classicMember);
  }
  electLeader(classic, [...classic.memberById.values()], d.soft.connections);
  classic.protocolName = selectProtocol(classic);
  for (const [member, target] of members) {
    const classicMember = classic.memberById.get(member.memberId)!;
    const subscription = memberMetadata(classicMember, classic.protocolName);
    classicMember.assignment = writeAssignment(d.soft.cluster, target, subscription);
    rescheduleSession(d, classicMember);
  }
  transitionTo(classic, 'PreparingRebalance', d.wallMs);
  transitionTo(classic, 'CompletingRebalance', d.wallMs);
  transitionTo(classic, 'Stable', d.wallMs);
  classic.subscribedTopics = computeSubscribedTopics(classic);
  d.soft.groupById.set(groupId, classic);
  d.out.records.push({ kind: 'groupMetadata', groupId, value: groupMetadata(classic, null) });
  return classic;
}
