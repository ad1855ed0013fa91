/** Validates streams group members, updates their metadata, and removes members and groups. */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { StreamsGroupHeartbeatRequestTaskIds } from '../../../../protocol/generated/streams-group-heartbeat.ts';
import { JOIN_GROUP_EPOCH } from '../consumer/consumer-hard.ts';
import { type Refusal, refusal } from '../consumer/consumer-membership.ts';
import { cancelMemberTimers } from '../consumer/consumer-timers.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision, GroupTimer } from '../group-state.ts';
import type { StreamsHeartbeatCommand } from './streams-command.ts';
import type { StreamsGroupView, StreamsMember, StreamsMemberMetadata } from './streams-hard.ts';
import { isTaskSubset, taskIdsOf } from './streams-reconcile.ts';
import { readTasks } from './streams-record-codec.ts';
import { forgetStreamsSoft, streamsSoftOf } from './streams-soft.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';

/** Returns the error that rejects the member, or null. Checks in Apache Kafka's order: group, size, member, epoch. */
export function findMembershipError(d: Decision, command: StreamsHeartbeatCommand): Refusal | null {
  const { groupId, memberId, memberEpoch } = command;
  const isJoining = memberEpoch === JOIN_GROUP_EPOCH;
  const group = d.hard.streamsGroupById.get(groupId);
  if (group === undefined) {
    const isFree = !hasGroup(d, groupId) || d.soft.groupById.get(groupId)?.state === 'Empty';
    if (isJoining && isFree) return null;
    if (hasGroup(d, groupId)) return notStreamsGroup(groupId);
    return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Streams group ${groupId} not found.`);
  }
  const member = group.memberById.get(memberId);
  if (member !== undefined) return isJoining ? null : findFenced(member, command);
  if (!isJoining) return notStreamsMember(groupId, memberId);
  const { maxSize } = d.soft.config.streams;
  if (group.memberById.size < maxSize) return null;
  const message = `The streams group has reached its maximum capacity of ${maxSize} members.`;
  return refusal(ErrorCode.GROUP_MAX_SIZE_REACHED, message);
}

export function notStreamsGroup(groupId: string): Refusal {
  return refusal(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} is not a streams group.`);
}

export function notStreamsMember(groupId: string, memberId: string): Refusal {
  const message = `Member ${memberId} is not a member of group ${groupId}.`;
  return refusal(ErrorCode.UNKNOWN_MEMBER_ID, message);
}

/**
 * Returns FENCED_MEMBER_EPOCH if the heartbeat's member epoch is invalid, and null otherwise. The previous epoch is
 * valid if the member reports only tasks that are still assigned to it, because the response with the new epoch may
 * have been lost.
 */
function findFenced(member: StreamsMember, command: StreamsHeartbeatCommand): Refusal | null {
  const { memberEpoch, previousMemberEpoch, assigned } = member;
  const { memberEpoch: epoch } = command;
  if (epoch === memberEpoch) return null;
  if (epoch < memberEpoch && epoch === previousMemberEpoch) {
    const owned = ownedTasks(command);
    const hasOnlyItsOwn =
      owned !== null &&
      isTaskSubset(owned.active, taskIdsOf(assigned.active)) &&
      isTaskSubset(owned.standby, assigned.standby) &&
      isTaskSubset(owned.warmup, assigned.warmup);
    if (hasOnlyItsOwn) return null;
  }
  const what = epoch > memberEpoch ? 'greater' : 'smaller';
  return refusal(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The streams group member has a ${what} member epoch (${epoch}) than the one known by the group ` +
      `coordinator (${memberEpoch}). The member must abandon all its partitions and rejoin.`,
  );
}

/** Returns the tasks that the member reports as owned, or null if the request omits them. */
export function ownedTasks(command: StreamsHeartbeatCommand): TaskAssignment | null {
  const { activeTasks, standbyTasks, warmupTasks } = command;
  if (activeTasks === null || standbyTasks === null || warmupTasks === null) return null;
  const read = (tasks: readonly StreamsGroupHeartbeatRequestTaskIds[]): TaskIds =>
    readTasks(tasks.filter(({ partitions }) => partitions.length > 0));
  return { active: read(activeTasks), standby: read(standbyTasks), warmup: read(warmupTasks) };
}

/** Returns the member's updated metadata. A heartbeat omits unchanged fields, which keep their previous values. */
export function metadataFrom(
  before: StreamsMember,
  command: StreamsHeartbeatCommand,
): StreamsMemberMetadata {
  const { rebalanceTimeoutMs, clientTags, clientId, clientHost } = command;
  return {
    instanceId: null,
    rackId: command.rackId ?? before.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: command.topology?.epoch ?? before.topologyEpoch,
    processId: command.processId ?? before.processId,
    userEndpoint: command.userEndpoint ?? before.userEndpoint,
    clientTags:
      clientTags === null
        ? before.clientTags
        : [...clientTags].sort((a, b) => (a.key < b.key ? -1 : 1)),
  };
}

export function isSameMetadata(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return (
    a.rackId === b.rackId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    a.topologyEpoch === b.topologyEpoch &&
    a.processId === b.processId &&
    a.userEndpoint?.host === b.userEndpoint?.host &&
    a.userEndpoint?.port === b.userEndpoint?.port &&
    a.clientTags.length === b.clientTags.length &&
    a.clientTags.every(({ key, value }, i) => {
      const other = b.clientTags[i]!;
      return key === other.key && value === other.value;
    })
  );
}

export function fenceStreamsMember(d: Decision, group: StreamsGroupView, memberId: string): void {
  const { groupId, metadataHash, validatedTopologyEpoch, assignmentConfigs } = group;
  const { records } = d.out;
  records.push({ kind: 'streamsCurrent', groupId, memberId, value: null });
  records.push({ kind: 'streamsTargetMember', groupId, memberId, value: null });
  records.push({ kind: 'streamsMember', groupId, memberId, value: null });
  const facts = { metadataHash, validatedTopologyEpoch, assignmentConfigs };
  const value = { groupEpoch: group.groupEpoch + 1, ...facts };
  records.push({ kind: 'streamsGroup', groupId, value });
  cancelMemberTimers(d, groupId, memberId);
  // The last member is leaving, so clear the shutdown request: the next member is a new run of the application.
  if (group.memberById.size === 1) streamsSoftOf(d.soft, groupId).shutdownMemberId = null;
}

type StreamsTimer = Extract<GroupTimer, { readonly memberId: string }>;

/** Fences a member whose session or rebalance timeout has expired. */
export function onStreamsTimer(d: Decision, timer: StreamsTimer): void {
  const { groupId, memberId } = timer;
  const group = d.hard.streamsGroupById.get(groupId);
  const member = group?.memberById.get(memberId);
  if (group === undefined || member === undefined) {
    // The member is not in the group, for example because its record could not be written. Only its timers remain.
    cancelMemberTimers(d, groupId, memberId);
    return;
  }
  // Ignore a rebalance timeout that was started in another member epoch than the current one.
  if ('memberEpoch' in timer && member.memberEpoch !== timer.memberEpoch) return;
  fenceStreamsMember(d, group, memberId);
}

/** Emits the tombstones that delete the group. Its committed offsets are not deleted. */
export function removeStreamsGroup(d: Decision, group: StreamsGroupView): void {
  const { groupId } = group;
  const { records } = d.out;
  const memberIds = [...group.memberById.keys()];
  const pushAll = (
    kind: 'streamsCurrent' | 'streamsTargetMember' | 'streamsMember',
    ids: Iterable<string>,
  ): void => {
    for (const memberId of ids) records.push({ kind, groupId, memberId, value: null });
  };
  pushAll('streamsCurrent', memberIds);
  pushAll('streamsTargetMember', new Set([...memberIds, ...group.targetByMember.keys()]));
  records.push({ kind: 'streamsTarget', groupId, value: null });
  pushAll('streamsMember', memberIds);
  records.push({ kind: 'streamsGroup', groupId, value: null });
  records.push({ kind: 'streamsTopology', groupId, value: null });
  forgetStreamsSoft(d, groupId);
}
