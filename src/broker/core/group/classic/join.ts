/**
 * Handles JoinGroup for classic groups (GroupMetadataManager.classicGroupJoinToClassicGroup), including static
 * membership (KIP-345), required member ids (KIP-394) and skipped assignments (KIP-814).
 */
import { newDeadline } from '../../../../base/collections/deadline-heap.ts';
import { randomUuid } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { FIRST_JOIN_WITH_REQUIRED_MEMBER_ID } from '../../../../protocol/first-versions.ts';
import { joinConsumerGroup } from '../consumer/consumer-classic.ts';
import {
  emitGroupTombstones,
  openConsumerWorkingState,
} from '../consumer/consumer-working-state.ts';
import { trackConnection } from '../evict-on-disconnect.ts';
import type { JoinCommand } from '../group-command.ts';
import { hasPendingOffsetsOf } from '../group-hard.ts';
import {
  awaitJoin,
  completeJoin,
  completeJoinWithError,
  completeSyncWithError,
  currentJoinResponse,
  joinErrorResponse,
  joinResponse,
} from '../group-replies.ts';
import {
  type ClassicGroup,
  type ClassicMember,
  type Decision,
  NEW_MEMBER_JOIN_TIMEOUT_MS,
} from '../group-state.ts';
import { forgetModernSoft } from '../modern/member-timers.ts';
import { removeStreamsGroup } from '../streams/streams-membership.ts';
import {
  addMember,
  groupMetadata,
  matchesProtocols,
  newClassicGroup,
  newMember,
  replaceStaticMember,
  selectProtocol,
  setProtocols,
  supportsProtocols,
  validateMember,
} from './classic-group.ts';
import {
  completeJoinPhaseIfReady,
  dropMember,
  prepareRebalance,
  rebalanceOrCompleteJoin,
  rescheduleSession,
} from './rebalance.ts';

const FIRST_VERSION_WITH_SKIP_ASSIGNMENT = 9;

export function join(d: Decision, command: JoinCommand): void {
  const { config, groupById } = d.soft;
  const { groupId, memberId } = command;
  if (
    command.sessionTimeoutMs < config.minSessionTimeoutMs ||
    command.sessionTimeoutMs > config.maxSessionTimeoutMs
  ) {
    refuse(d, command, memberId, ErrorCode.INVALID_SESSION_TIMEOUT);
    return;
  }
  const consumerGroup = d.hard.consumerGroupById.get(groupId);
  if (consumerGroup !== undefined && consumerGroup.memberById.size > 0) {
    joinConsumerGroup(d, command, randomUuid(d.soft.prng));
    return;
  }
  const streamsGroup = d.hard.streamsGroupById.get(groupId);
  if (d.hard.shareGroupById.has(groupId) || (streamsGroup?.memberById.size ?? 0) > 0) {
    refuse(d, command, '', ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  let group = groupById.get(groupId);
  const isNewGroup = group === undefined;
  if (group === undefined) {
    // An empty consumer or streams group ends here, even if the member is then refused.
    if (consumerGroup !== undefined) {
      emitGroupTombstones(openConsumerWorkingState(d, groupId));
      forgetModernSoft(d, groupId);
    } else if (streamsGroup !== undefined) {
      removeStreamsGroup(d, streamsGroup);
    }
    if (memberId !== '') {
      // Its offsets pass to a classic group. (Apache Kafka hides them until the group is created again.)
      if (d.hard.offsetsByGroup.has(groupId) || hasPendingOffsetsOf(d.hard, groupId)) {
        const heir = newClassicGroup(groupId, d.wallMs);
        groupById.set(groupId, heir);
        persistNewGroup(d, heir);
      }
      refuse(d, command, memberId, ErrorCode.UNKNOWN_MEMBER_ID);
      return;
    }
    group = newClassicGroup(groupId, d.wallMs);
    groupById.set(groupId, group);
  }
  if (!acceptsMember(d, group, memberId)) {
    removeRefusedMember(d, group, memberId);
    refuse(d, command, '', ErrorCode.GROUP_MAX_SIZE_REACHED);
    // The rebalance may have been waiting only for the rejected member. (Apache Kafka 4 keeps the others waiting.)
    completeJoinPhaseIfReady(d, group);
  } else if (memberId === '') {
    joinNewMember(d, group, command);
  } else {
    joinExistingMember(d, group, command);
  }
  if (isNewGroup && !d.out.records.some(({ kind }) => kind === 'groupMetadata'))
    persistNewGroup(d, group);
}

/** Writes the group without its members, so that it survives a coordinator failover before its first generation. */
function persistNewGroup(d: Decision, { groupId, currentStateTimestampMs }: ClassicGroup): void {
  const value = {
    protocolType: null,
    generationId: 0,
    protocolName: null,
    leaderId: null,
    currentStateTimestampMs,
    members: [],
  };
  d.out.records.push({ kind: 'groupMetadata', groupId, value });
}

function refuse(d: Decision, command: JoinCommand, memberId: string, errorCode: ErrorCode): void {
  const response = joinErrorResponse(command.apiVersion, memberId, errorCode);
  d.out.replies.push({ ticket: command.ticket, response });
}

function acceptsMember(d: Decision, group: ClassicGroup, memberId: string): boolean {
  const { groupMaxSize } = d.soft.config;
  switch (group.state) {
    case 'PreparingRebalance': {
      // Count the members with a pending JoinGroup, not all members. If `group.max.size` was lowered below the size of
      // the group, the last members to rejoin are removed.
      const member = group.memberById.get(memberId);
      if (member !== undefined && member.awaitedJoin !== null) return true;
      return group.awaitedJoinCount < groupMaxSize;
    }
    case 'CompletingRebalance':
    case 'Stable':
      return group.memberById.has(memberId) || group.memberById.size < groupMaxSize;
    default:
      return true;
  }
}

function removeRefusedMember(d: Decision, group: ClassicGroup, memberId: string): void {
  const pending = group.pendingMemberById.get(memberId);
  if (pending !== undefined) {
    d.soft.timers.cancel(pending.session);
    group.pendingMemberById.delete(memberId);
  }
  const member = group.memberById.get(memberId);
  if (member !== undefined) dropMember(d, group, member, ErrorCode.UNKNOWN_MEMBER_ID);
}

function joinNewMember(d: Decision, group: ClassicGroup, command: JoinCommand): void {
  if (!supportsProtocols(group, command.protocolType, command.protocols)) {
    refuse(d, command, '', ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  const { groupInstanceId } = command;
  const newMemberId = `${groupInstanceId ?? command.clientId}-${randomJavaUuid(d)}`;
  d.soft.connections.onRequest(group.groupId, newMemberId, command.connectionId);
  if (groupInstanceId !== null) {
    const existingMemberId = group.memberIdByInstance.get(groupInstanceId);
    if (existingMemberId === undefined) {
      addMemberAndRebalance(d, group, command, newMemberId);
    } else {
      const oldMember = group.memberById.get(existingMemberId)!;
      rejoinStaticMember(d, group, command, oldMember, newMemberId);
    }
    return;
  }
  if (command.apiVersion < FIRST_JOIN_WITH_REQUIRED_MEMBER_ID) {
    addMemberAndRebalance(d, group, command, newMemberId);
    return;
  }
  const session = newDeadline({
    kind: 'session',
    groupId: group.groupId,
    memberId: newMemberId,
  } as const);
  group.pendingMemberById.set(newMemberId, { session, connectionId: command.connectionId });
  trackConnection(d, group, command.connectionId);
  d.soft.timers.schedule(session, d.nowMs + command.sessionTimeoutMs);
  refuse(d, command, newMemberId, ErrorCode.MEMBER_ID_REQUIRED);
}

function joinExistingMember(d: Decision, group: ClassicGroup, command: JoinCommand): void {
  const { memberId } = command;
  if (!supportsProtocols(group, command.protocolType, command.protocols)) {
    refuse(d, command, memberId, ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  const pending = group.pendingMemberById.get(memberId);
  if (pending !== undefined && command.groupInstanceId === null) {
    d.soft.timers.cancel(pending.session);
    addMemberAndRebalance(d, group, command, memberId);
    return;
  }
  const errorCode = validateMember(group, memberId, command.groupInstanceId);
  if (errorCode !== ErrorCode.NONE) {
    refuse(d, command, memberId, errorCode);
    return;
  }
  const member = group.memberById.get(memberId)!;
  switch (group.state) {
    case 'PreparingRebalance':
      updateMember(d, group, command, member);
      rebalanceOrCompleteJoin(d, group);
      return;
    case 'CompletingRebalance':
    case 'Stable': {
      // The leader of a stable group rejoins to trigger a rebalance for changes that its metadata does not show, such
      // as new partitions. Any other member that rejoins with unchanged metadata has only lost its JoinGroup response.
      const forces = group.state === 'Stable' && group.leaderId === memberId;
      if (!forces && matchesProtocols(member, command.protocols)) {
        const response = currentJoinResponse(group, memberId, command.apiVersion);
        d.out.replies.push({ ticket: command.ticket, response });
        return;
      }
      updateMember(d, group, command, member);
      rebalanceOrCompleteJoin(d, group);
      return;
    }
    default:
      refuse(d, command, memberId, ErrorCode.UNKNOWN_MEMBER_ID);
  }
}

function updateMember(
  d: Decision,
  group: ClassicGroup,
  command: JoinCommand,
  member: ClassicMember,
): void {
  setProtocols(group, member, command.protocols);
  member.rebalanceTimeoutMs = command.rebalanceTimeoutMs;
  member.sessionTimeoutMs = command.sessionTimeoutMs;
  member.connectionId = command.connectionId;
  trackConnection(d, group, command.connectionId);
  awaitJoin(d, group, member, { ticket: command.ticket, apiVersion: command.apiVersion });
}

function addMemberAndRebalance(
  d: Decision,
  group: ClassicGroup,
  command: JoinCommand,
  memberId: string,
): void {
  const member = newMember(group.groupId, memberId, command.groupInstanceId, command);
  member.isNew = true;
  if (group.state === 'PreparingRebalance' && group.previousState === 'Empty') {
    group.newMemberAdded = true;
  }
  if (group.memberById.size === 0) group.protocolType = command.protocolType;
  addMember(group, member);
  trackConnection(d, group, command.connectionId);
  awaitJoin(d, group, member, { ticket: command.ticket, apiVersion: command.apiVersion });
  // Limit how long the new member's JoinGroup stays pending. The member cannot send heartbeats until it knows its
  // generation, and a client that times out retries as another new member.
  d.soft.timers.schedule(member.session, d.nowMs + NEW_MEMBER_JOIN_TIMEOUT_MS);
  const isFirst = group.state === 'Empty';
  rebalanceOrCompleteJoin(d, group);
  const { initialDelayMsMin = 0 } = command;
  if (isFirst && initialDelayMsMin > d.soft.config.initialRebalanceDelayMs)
    d.soft.timers.schedule(group.joinTimer, d.nowMs + initialDelayMsMin);
}

/** Handles a static member that rejoins without a member id: it gets a new id and keeps its assignment. */
function rejoinStaticMember(
  d: Decision,
  group: ClassicGroup,
  command: JoinCommand,
  oldMember: ClassicMember,
  newMemberId: string,
): void {
  const leaderBefore = group.leaderId ?? '';
  const { memberId } = oldMember;
  completeJoinWithError(d, group, oldMember, memberId, ErrorCode.FENCED_INSTANCE_ID);
  completeSyncWithError(d, oldMember, ErrorCode.FENCED_INSTANCE_ID);
  d.soft.timers.cancel(oldMember.session);
  const member = replaceStaticMember(group, oldMember, newMemberId, command.connectionId);
  rescheduleSession(d, member);
  updateMember(d, group, command, member);
  switch (group.state) {
    case 'Stable':
      if (selectProtocol(group) === group.protocolName) {
        completeRejoinWithoutRebalance(d, group, member, command.apiVersion, leaderBefore);
      } else {
        prepareRebalance(d, group);
      }
      return;
    case 'CompletingRebalance':
      // Rebalance again: the leader may be computing an assignment for the old member id, which would omit the new id.
      prepareRebalance(d, group);
      return;
    default:
      completeJoinPhaseIfReady(d, group);
  }
}

function completeRejoinWithoutRebalance(
  d: Decision,
  group: ClassicGroup,
  member: ClassicMember,
  apiVersion: number,
  leaderBefore: string,
): void {
  // Persist the group with the new member id. The JoinGroup response is sent only after this record is committed.
  d.out.records.push({
    kind: 'groupMetadata',
    groupId: group.groupId,
    value: groupMetadata(group, null),
  });
  const canSkip = apiVersion >= FIRST_VERSION_WITH_SKIP_ASSIGNMENT;
  const isLeader = group.leaderId === member.memberId;
  // A client without `skipAssignment` (KIP-814) would compute an assignment if the response named it as the leader. The
  // group is not rebalancing, so such a client is sent the previous leader id instead.
  const response = joinResponse(group, member.memberId, apiVersion, {
    leader: canSkip ? (group.leaderId ?? '') : leaderBefore,
    skipAssignment: canSkip && isLeader,
    withMembers: canSkip && isLeader,
  });
  completeJoin(d, group, member, response);
}

/** Returns a random version 4 UUID in the hyphenated form of java.util.UUID.randomUUID().toString(). */
function randomJavaUuid(d: Decision): string {
  const bytes = d.soft.prng.bytes(16);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  const hex = bytes.toString('hex');
  const parts = [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20)];
  return `${parts.join('-')}-${hex.slice(20)}`;
}
