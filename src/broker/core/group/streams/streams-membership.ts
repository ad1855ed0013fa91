/**
 * Validates streams group members, updates their metadata, and removes members and groups. Unlike in other modern
 * groups, members report tasks, and a member's removal leaves the metadata hash unchanged, because the topics belong to
 * the topology.
 */
import { assert } from '../../../../base/assert.ts';
import type { StreamsGroupHeartbeatRequestTaskIds } from '../../../../protocol/generated/streams-group-heartbeat.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { confirmTimeout, type MemberTimeout } from '../modern/member-timers.ts';
import { emptyTargetRecord } from '../modern/modern-epochs.ts';
import {
  findStaticMember,
  JOIN_GROUP_EPOCH,
  LEAVE_GROUP_STATIC_EPOCH,
} from '../modern/modern-hard.ts';
import {
  fencedMemberEpoch,
  findInstanceError,
  groupFull,
  groupNotFound,
  isPreviousEpoch,
  type Refusal,
  unknownMember,
  unreleasedInstance,
} from '../modern/refusal.ts';
import { membershipTombstones, memberTombstones } from '../modern/tombstones.ts';
import type { StreamsHeartbeatCommand } from './streams-command.ts';
import type { StreamsGroupView, StreamsMember, StreamsMemberMetadata } from './streams-hard.ts';
import { isTaskSubset, taskIdsOf } from './streams-reconcile.ts';
import { readTasks } from './streams-record-codec.ts';
import { forgetStreamsMember, forgetStreamsSoft } from './streams-soft.ts';
import { endShutdownAfter } from './streams-static.ts';
import type { TaskAssignment, TaskIds } from './task-assignor.ts';

/** Returns the error that rejects the member, or null. Checks in Apache Kafka's order: group, size, member, epoch. */
export function findMembershipError(d: Decision, command: StreamsHeartbeatCommand): Refusal | null {
  const { groupId, memberId, instanceId, memberEpoch } = command;
  const isJoining = memberEpoch === JOIN_GROUP_EPOCH;
  const group = d.hard.streamsGroupById.get(groupId);
  if (group === undefined) {
    const isFree = !hasGroup(d, groupId) || d.soft.groupById.get(groupId)?.state === 'Empty';
    if (isJoining && isFree) return null;
    return groupNotFound(d, 'streams', groupId, 'Streams group');
  }
  const member = group.memberById.get(memberId);
  if (!isJoining) return findIdentityError(group, command) ?? findFenced(member!, command);
  const owner = findStaticMember(group, instanceId);
  if (owner !== undefined) {
    const hasLeft = owner.memberEpoch === LEAVE_GROUP_STATIC_EPOCH;
    return hasLeft ? null : unreleasedInstance(owner.memberId, memberId, instanceId!);
  }
  // A member that rejoins already counts towards the limit.
  if (member !== undefined) return null;
  const { maxSize } = d.soft.config.streams;
  return group.memberById.size < maxSize ? null : groupFull('streams', maxSize);
}

/** Returns an error unless the group has the member, with the instance id if the heartbeat has one. */
export function findIdentityError(
  group: StreamsGroupView,
  { groupId, memberId, instanceId }: StreamsHeartbeatCommand,
): Refusal | null {
  if (instanceId !== null)
    return findInstanceError(findStaticMember(group, instanceId), memberId, instanceId);
  return group.memberById.has(memberId) ? null : unknownMember(groupId, memberId);
}

/**
 * Returns FENCED_MEMBER_EPOCH if the heartbeat's member epoch is invalid, and null otherwise. The previous epoch is
 * valid if the member reports only tasks that are still assigned to it, because the response with the new epoch may
 * have been lost.
 */
function findFenced(member: StreamsMember, command: StreamsHeartbeatCommand): Refusal | null {
  const { memberEpoch, assigned } = member;
  const { memberEpoch: epoch } = command;
  if (epoch === memberEpoch) return null;
  if (isPreviousEpoch(member, epoch)) {
    const owned = ownedTasks(command);
    const isSubset =
      owned !== null &&
      isTaskSubset(owned.active, taskIdsOf(assigned.active)) &&
      isTaskSubset(owned.standby, assigned.standby) &&
      isTaskSubset(owned.warmup, assigned.warmup);
    if (isSubset) return null;
  }
  return fencedMemberEpoch('streams', member, epoch);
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
  const isJoining = command.memberEpoch === JOIN_GROUP_EPOCH;
  return {
    instanceId: command.instanceId ?? before.instanceId,
    rackId: command.rackId ?? before.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? before.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: command.topology?.epoch ?? before.topologyEpoch,
    processId: command.processId ?? before.processId,
    userEndpoint: command.userEndpoint ?? (isJoining ? null : before.userEndpoint),
    clientTags:
      clientTags === null
        ? before.clientTags
        : [...clientTags].sort((a, b) => (a.key < b.key ? -1 : 1)),
  };
}

export function isSameMetadata(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return (
    a.instanceId === b.instanceId &&
    a.clientId === b.clientId &&
    a.clientHost === b.clientHost &&
    a.rebalanceTimeoutMs === b.rebalanceTimeoutMs &&
    isSameEndpoint(a, b) &&
    isSameForAssignor(a, b)
  );
}

export function isSameEndpoint(
  { userEndpoint: a }: StreamsMemberMetadata,
  { userEndpoint: b }: StreamsMemberMetadata,
): boolean {
  return a?.host === b?.host && a?.port === b?.port;
}

/** Compares the metadata that an assignment can depend on. */
export function isSameForAssignor(a: StreamsMemberMetadata, b: StreamsMemberMetadata): boolean {
  return (
    a.rackId === b.rackId &&
    a.topologyEpoch === b.topologyEpoch &&
    a.processId === b.processId &&
    a.clientTags.length === b.clientTags.length &&
    a.clientTags.every(({ key, value }, i) => {
      const other = b.clientTags[i]!;
      return key === other.key && value === other.value;
    })
  );
}

export function fenceStreamsMember(d: Decision, group: StreamsGroupView, memberId: string): void {
  const { groupId } = group;
  d.out.records.push(...memberTombstones('streams', groupId, memberId));
  bumpStreamsEpoch(d, group);
  if (group.memberById.size === 1)
    d.out.records.push(emptyTargetRecord('streams', groupId, group.groupEpoch + 1));
  forgetStreamsMember(d, groupId, memberId);
  endShutdownAfter(d, group, memberId);
}

export function bumpStreamsEpoch(d: Decision, group: StreamsGroupView): void {
  const { groupId, metadataHash, validatedTopologyEpoch, assignmentConfigs } = group;
  const groupEpoch = group.groupEpoch + 1;
  const value = { groupEpoch, metadataHash, validatedTopologyEpoch, assignmentConfigs };
  d.out.records.push({ kind: 'streamsGroup', groupId, value });
}

/** Fences a member whose session or rebalance timeout has expired. */
export function onStreamsTimer(d: Decision, timer: MemberTimeout): void {
  const group = d.hard.streamsGroupById.get(timer.groupId);
  if (confirmTimeout(d, group, timer)) fenceStreamsMember(d, group!, timer.memberId);
  // The member's record was never written.
  else if (group?.memberById.has(timer.memberId) !== true)
    d.soft.streamsSoftByGroup.get(timer.groupId)?.offsetsByMember.delete(timer.memberId);
}

/** Emits the tombstones that delete the group. Its committed offsets are not deleted. */
export function removeStreamsGroup(d: Decision, group: StreamsGroupView): void {
  assert(group.memberById.size === 0, 'only an empty group is deleted');
  const { groupId } = group;
  const { records } = d.out;
  for (const record of membershipTombstones('streams', group)) records.push(record);
  records.push({ kind: 'streamsGroup', groupId, value: null });
  records.push({ kind: 'streamsTopology', groupId, value: null });
  forgetStreamsSoft(d, groupId);
}
