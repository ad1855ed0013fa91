/**
 * Validates streams group members, updates their metadata, and removes members and groups. Unlike in other modern
 * groups, members report tasks, and a member's removal leaves the metadata hash unchanged, because the topics belong to
 * the topology.
 */
import { assert } from '../../../../base/assert.ts';
import type { StreamsGroupHeartbeatRequestTaskIds } from '../../../../protocol/generated/streams-group-heartbeat.ts';
import { hasGroup } from '../group-kinds.ts';
import type { Decision } from '../group-state.ts';
import { cancelMemberTimers, confirmTimeout, type MemberTimeout } from '../modern/member-timers.ts';
import { JOIN_GROUP_EPOCH } from '../modern/modern-hard.ts';
import {
  fencedMemberEpoch,
  groupFull,
  groupNotFound,
  isPreviousEpoch,
  type Refusal,
  unknownMember,
} from '../modern/refusal.ts';
import { membershipTombstones, memberTombstones } from '../modern/tombstones.ts';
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
    return groupNotFound(d, 'streams', groupId, 'Streams group');
  }
  const member = group.memberById.get(memberId);
  if (!isJoining) {
    return member === undefined ? unknownMember(groupId, memberId) : findFenced(member, command);
  }
  // A member that rejoins already counts towards the limit, but Apache Kafka rejects it too.
  if (member !== undefined && !d.soft.config.isStrict) return null;
  const { maxSize } = d.soft.config.streams;
  return group.memberById.size < maxSize ? null : groupFull('streams', maxSize);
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
  const { groupId } = group;
  d.out.records.push(...memberTombstones('streams', groupId, memberId));
  bumpStreamsEpoch(d, group);
  cancelMemberTimers(d, groupId, memberId);
  // The last member is leaving, so clear the shutdown request: the next member is a new run of the application.
  if (group.memberById.size === 1) streamsSoftOf(d.soft, groupId).shutdownMemberId = null;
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
