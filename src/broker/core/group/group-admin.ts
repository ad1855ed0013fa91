/** Handles DescribeGroups, ListGroups and DeleteGroups. */
import { assert } from '../../../base/assert.ts';
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { DeleteGroupsResponse } from '../../../protocol/generated/delete-groups.ts';
import type {
  DescribeGroupsResponse,
  DescribeGroupsResponseDescribedGroup,
} from '../../../protocol/generated/describe-groups.ts';
import type { ListGroupsResponse } from '../../../protocol/generated/list-groups.ts';
import { memberMetadata } from './classic/classic-group.ts';
import {
  consumerGroupState,
  emitGroupTombstones,
  openConsumerWorkingState,
} from './consumer/consumer-working-state.ts';
import type {
  DeleteGroupsCommand,
  DescribeGroupsCommand,
  ListGroupsCommand,
} from './group-command.ts';
import type { GroupHardView } from './group-hard.ts';
import { findModernGroup, hasGroup } from './group-kinds.ts';
import type { ClassicGroup, Decision, GroupSoft } from './group-state.ts';
import { forgetModernSoft } from './modern/member-timers.ts';
import { addCount } from './modern/modern-hard.ts';
import { deleteAllOffsets } from './offsets.ts';
import type { ShareDeletionReply, SharePartitionRef } from './share/share-command.ts';
import { shareGroupState } from './share/share-describe.ts';
import { startDeletingAll } from './share/share-states.ts';
import { emitShareGroupTombstones, openShareWorkingState } from './share/share-working-state.ts';
import { streamsGroupState } from './streams/streams-describe.ts';
import { removeStreamsGroup } from './streams/streams-membership.ts';

const CLASSIC_GROUP_TYPE = 'classic';
const CONSUMER_GROUP_TYPE = 'consumer';
const SHARE_GROUP_TYPE = 'share';
const STREAMS_GROUP_TYPE = 'streams';
/** The first DescribeGroups version that returns GROUP_ID_NOT_FOUND. Earlier ones describe an unknown group as Dead. */
const FIRST_DESCRIBE_VERSION_WITH_NOT_FOUND = 6;

export function describeGroups(d: Decision, command: DescribeGroupsCommand): void {
  const groups = command.groupIds.map((groupId) => {
    const group = d.soft.groupById.get(groupId);
    return group === undefined
      ? describeUnknown(d, groupId, command)
      : describeOne(group, command.authorizedOperations);
  });
  const response: DescribeGroupsResponse = { throttleTimeMs: 0, groups };
  d.out.replies.push({ ticket: command.ticket, response });
}

function describeUnknown(
  d: Decision,
  groupId: string,
  command: DescribeGroupsCommand,
): DescribeGroupsResponseDescribedGroup {
  const group = describedError(groupId, ErrorCode.NONE);
  group.groupState = 'Dead';
  if (command.apiVersion < FIRST_DESCRIBE_VERSION_WITH_NOT_FOUND) {
    group.authorizedOperations = command.authorizedOperations;
  } else {
    group.errorCode = ErrorCode.GROUP_ID_NOT_FOUND;
    group.errorMessage = hasGroup(d, groupId)
      ? `Group ${groupId} is not a classic group.`
      : `Group ${groupId} not found.`;
  }
  return group;
}

export function describedError(
  groupId: string,
  errorCode: ErrorCode,
): DescribeGroupsResponseDescribedGroup {
  return {
    errorCode,
    errorMessage: null,
    groupId,
    groupState: '',
    protocolType: '',
    protocolData: '',
    members: [],
    authorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

function describeOne(
  group: ClassicGroup,
  authorizedOperations: number,
): DescribeGroupsResponseDescribedGroup {
  // The protocol and the members' metadata for it are reported only while the group is Stable.
  const isStable = group.state === 'Stable';
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId: group.groupId,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: [...group.memberById.values()].map((member) => ({
      memberId: member.memberId,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? memberMetadata(member, group.protocolName) : Buffer.alloc(0),
      memberAssignment: member.assignment,
    })),
    authorizedOperations,
  };
}

export function listGroups(d: Decision, command: ListGroupsCommand): void {
  const states = new Set(command.statesFilter.map((state) => state.trim().toLowerCase()));
  const types = new Set(command.typesFilter.map((type) => type.toLowerCase()));
  const groups: ListGroupsResponse['groups'] = [];
  for (const group of d.soft.groupById.values()) {
    if (states.size > 0 && !states.has(group.state.toLowerCase())) continue;
    if (types.size > 0 && !types.has(CLASSIC_GROUP_TYPE)) continue;
    groups.push({
      groupId: group.groupId,
      protocolType: group.protocolType ?? '',
      groupState: group.state,
      groupType: CLASSIC_GROUP_TYPE,
    });
  }
  const add = (groupId: string, groupState: string, groupType: string): void => {
    if (states.size > 0 && !states.has(groupState.toLowerCase())) return;
    // For consumer, share and streams groups, the protocol type equals the group type.
    groups.push({ groupId, protocolType: groupType, groupState, groupType });
  };
  if (types.size === 0 || types.has(CONSUMER_GROUP_TYPE)) {
    for (const group of d.hard.consumerGroupById.values()) {
      add(group.groupId, consumerGroupState(group), CONSUMER_GROUP_TYPE);
    }
  }
  if (types.size === 0 || types.has(SHARE_GROUP_TYPE)) {
    for (const group of d.hard.shareGroupById.values()) {
      add(group.groupId, shareGroupState(group), SHARE_GROUP_TYPE);
    }
  }
  if (types.size === 0 || types.has(STREAMS_GROUP_TYPE)) {
    // The state filter also accepts `not_ready`, Apache Kafka's own spelling of the streams group state NotReady.
    if (states.has('not_ready')) states.add('notready');
    for (const group of d.hard.streamsGroupById.values()) {
      add(group.groupId, streamsGroupState(group), STREAMS_GROUP_TYPE);
    }
  }
  const response: ListGroupsResponse = { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups };
  d.out.replies.push({ ticket: command.ticket, response });
}

/** The number of groups by type and state, and of committed offsets, summed over all shards for metrics. */
export type GroupCounts = {
  readonly classicByState: Map<string, number>;
  readonly consumerByState: Map<string, number>;
  readonly shareByState: Map<string, number>;
  readonly streamsByState: Map<string, number>;
  offsets: number;
};

export function newGroupCounts(): GroupCounts {
  return {
    classicByState: new Map(),
    consumerByState: new Map(),
    shareByState: new Map(),
    streamsByState: new Map(),
    offsets: 0,
  };
}

export function countGroups(hard: GroupHardView, soft: GroupSoft, counts: GroupCounts): void {
  const { classicByState, consumerByState, shareByState, streamsByState } = counts;
  for (const { state } of soft.groupById.values()) addCount(classicByState, state, 1);
  for (const group of hard.consumerGroupById.values())
    addCount(consumerByState, consumerGroupState(group), 1);
  for (const group of hard.shareGroupById.values())
    addCount(shareByState, shareGroupState(group), 1);
  for (const group of hard.streamsGroupById.values())
    addCount(streamsByState, streamsGroupState(group), 1);
  for (const topics of hard.offsetsByGroup.values()) {
    for (const partitions of topics.values()) counts.offsets += partitions.size;
  }
}

/**
 * Handles DeleteGroups. A share group that still has share state is not deleted yet: the reply only lists that state in
 * `toDelete`, so that the caller can delete it first.
 */
export function deleteGroups(d: Decision, command: DeleteGroupsCommand): void {
  const results: DeleteGroupsResponse['results'] = [];
  const toDelete: SharePartitionRef[] = [];
  for (const groupId of command.groupIds) {
    const errorCode = findNotDeletable(d, groupId);
    const states = errorCode === ErrorCode.NONE ? statesToDelete(d, command, groupId) : [];
    if (states.length > 0) {
      toDelete.push(...states);
      continue;
    }
    if (errorCode === ErrorCode.NONE) {
      deleteAllOffsets(d, groupId);
      removeAnyGroup(d, groupId);
    }
    results.push({ groupId, errorCode, errorMessage: null });
  }
  const response: DeleteGroupsResponse = { throttleTimeMs: 0, results };
  const reply: ShareDeletionReply<DeleteGroupsResponse> = { response, toDelete };
  d.out.replies.push({ ticket: command.ticket, response: reply });
}

function findNotDeletable(d: Decision, groupId: string): ErrorCode {
  if (!hasGroup(d, groupId)) return ErrorCode.GROUP_ID_NOT_FOUND;
  return isEmptyGroup(d, groupId) ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP;
}

/** Returns true if a group with this id exists and is empty. */
export function isEmptyGroup({ hard, soft }: Decision, groupId: string): boolean {
  const classic = soft.groupById.get(groupId);
  if (classic !== undefined) return classic.state === 'Empty';
  return findModernGroup(hard, groupId)?.memberById.size === 0;
}

function statesToDelete(
  d: Decision,
  { areStatesDeleted }: DeleteGroupsCommand,
  groupId: string,
): readonly SharePartitionRef[] {
  if (areStatesDeleted || !d.hard.shareGroupById.has(groupId)) return [];
  return startDeletingAll(openShareWorkingState(d, groupId));
}

/**
 * Deletes a group of any type, but not its committed offsets. If a damaged log has given the id to groups of two types,
 * it deletes the one that `isEmptyGroup` examines.
 */
export function removeAnyGroup(d: Decision, groupId: string): void {
  const group = d.soft.groupById.get(groupId);
  if (group !== undefined) {
    removeGroup(d, group);
  } else if (d.hard.consumerGroupById.has(groupId)) {
    emitGroupTombstones(openConsumerWorkingState(d, groupId));
    forgetModernSoft(d, groupId);
  } else if (d.hard.shareGroupById.has(groupId)) {
    emitShareGroupTombstones(openShareWorkingState(d, groupId));
    forgetModernSoft(d, groupId);
    d.soft.shareSoftByGroup.delete(groupId);
  } else {
    removeStreamsGroup(d, d.hard.streamsGroupById.get(groupId)!);
  }
}

export function removeGroup(d: Decision, group: ClassicGroup): void {
  assert(group.memberById.size === 0, 'only an empty group is deleted');
  d.out.records.push({ kind: 'groupMetadata', groupId: group.groupId, value: null });
  for (const pending of group.pendingMemberById.values()) d.soft.timers.cancel(pending.session);
  d.soft.timers.cancel(group.joinTimer);
  d.soft.timers.cancel(group.syncTimer);
  d.soft.groupById.delete(group.groupId);
}
