/**
 * The working state of one consumer group during one decision, which is the processing of one coordinator command.
 *
 * Later steps of a decision must see the effects of earlier ones, so `emit` both outputs a record and applies it to a
 * draft: a copy-on-write copy of the group's hard state. The draft is created for the first record. A steady-state
 * heartbeat emits no records and copies nothing. Only consumer groups use copy-on-write, because they may have
 * thousands of members.
 */
import { DraftMap, type MutableMap } from '../../../../base/collections/draft-map.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { ConsumerGroupDraft, ConsumerWorkingState, Decision } from '../group-state.ts';
import { topicIdsOf } from '../modern/assignment.ts';
import { membershipTombstones, memberTombstones } from '../modern/tombstones.ts';
import {
  applyConsumerRecord,
  applyWithOwners,
  type ConsumerGroup,
  type ConsumerGroupView,
  type ConsumerMember,
  type ConsumerMemberMetadata,
  type ConsumerRecord,
  type CurrentAssignment,
  hasRegex,
  newConsumerGroup,
} from './consumer-hard.ts';
import { isReconciledTo } from './consumer-reconcile.ts';

/**
 * Returns the working state of a consumer group for the current command, creating it on first use. If the group does
 * not exist, the working state holds a new, empty group.
 */
export function openConsumerWorkingState(d: Decision, groupId: string): ConsumerWorkingState {
  let work = d.works.get(groupId);
  if (work !== undefined) return work;
  const group = d.hard.consumerGroupById.get(groupId);
  if (group !== undefined) {
    work = { d, groupId, group, draft: null, isNew: false };
  } else {
    const draft = newConsumerGroup(groupId);
    work = { d, groupId, group: draft, draft, isNew: true };
  }
  d.works.set(groupId, work);
  return work;
}

export function emit(work: ConsumerWorkingState, record: ConsumerRecord): void {
  work.d.out.records.push(record);
  if (work.isNew) {
    applyWithOwners(work.draft!, record);
    return;
  }
  const hard = work.d.hard.consumerGroupById.get(work.groupId) as ConsumerGroup;
  work.draft ??= { ...hard };
  work.group = work.draft;
  prepareCopyOnWrite(work.draft, hard, record);
  applyConsumerRecord(work.draft, record);
}

/**
 * Prepares the draft (the working copy of a group) for `record`, by wrapping each map that the record changes in a
 * copy-on-write overlay. The other maps stay shared with the hard state. A full copy would be slow, because a record
 * concerns one member and a group may have thousands. `ownerByPartition` is never wrapped, since one command reconciles
 * only one member.
 */
function prepareCopyOnWrite(
  draft: ConsumerGroupDraft,
  hard: ConsumerGroup,
  record: ConsumerRecord,
): void {
  switch (record.kind) {
    case 'consumerMember':
      draft.memberById = overlay(draft.memberById, hard.memberById);
      draft.memberIdByInstance = overlay(draft.memberIdByInstance, hard.memberIdByInstance);
      draft.memberCountByTopic = overlay(draft.memberCountByTopic, hard.memberCountByTopic);
      draft.memberCountByRegex = overlay(draft.memberCountByRegex, hard.memberCountByRegex);
      return;
    case 'consumerCurrent':
      draft.memberById = overlay(draft.memberById, hard.memberById);
      return;
    case 'consumerTargetMember':
      draft.targetByMember = overlay(draft.targetByMember, hard.targetByMember);
      return;
    case 'consumerRegex':
      draft.regexByPattern = overlay(draft.regexByPattern, hard.regexByPattern);
      return;
    default:
  }
}

function overlay<Key, Value extends NonNullable<unknown>>(
  map: MutableMap<Key, Value>,
  shared: MutableMap<Key, Value>,
): MutableMap<Key, Value> {
  return map === shared ? new DraftMap(shared) : map;
}

/** The state of a consumer group, spelled as Kafka returns it in describe and ListGroups responses. */
export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable';

export function consumerGroupState(group: ConsumerGroupView): ConsumerGroupState {
  if (group.memberById.size === 0) return 'Empty';
  if (group.groupEpoch > group.assignmentEpoch) return 'Assigning';
  for (const member of group.memberById.values()) {
    if (!isReconciledTo(member, group.assignmentEpoch)) return 'Reconciling';
  }
  return 'Stable';
}

export function subscribedTopicNames(group: ConsumerGroupView): Set<string> {
  const names = new Set(group.memberCountByTopic.keys());
  // Add the topics that the subscribed regexes match. A regex that has not been resolved yet adds none.
  for (const pattern of group.memberCountByRegex.keys()) {
    for (const name of group.regexByPattern.get(pattern)?.topics ?? []) names.add(name);
  }
  return names;
}

/** Returns the topics that the member's regular expression matches, or none if it is not resolved yet. */
export function regexTopics(
  group: ConsumerGroupView,
  member: ConsumerMemberMetadata,
): readonly string[] {
  if (!hasRegex(member)) return [];
  return group.regexByPattern.get(member.subscribedTopicRegex!)?.topics ?? [];
}

export function subscribedTopicIds(
  d: Decision,
  group: ConsumerGroupView,
  member: ConsumerMemberMetadata,
): Set<Uuid> {
  return topicIdsOf(d.soft.cluster, member.subscribedTopicNames, regexTopics(group, member));
}

export function memberMetadataOf(member: ConsumerMember): ConsumerMemberMetadata {
  return {
    instanceId: member.instanceId,
    rackId: member.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: member.subscribedTopicNames,
    subscribedTopicRegex: member.subscribedTopicRegex,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    serverAssignor: member.serverAssignor,
    classic: member.classic,
  };
}

export function currentAssignmentOf(member: ConsumerMember): CurrentAssignment {
  const { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation } = member;
  return { memberEpoch, previousMemberEpoch, state, assigned, pendingRevocation };
}

export function emitMember(
  work: ConsumerWorkingState,
  memberId: string,
  value: ConsumerMemberMetadata,
): void {
  emit(work, { kind: 'consumerMember', groupId: work.groupId, memberId, value });
}

export function emitCurrentAssignment(
  work: ConsumerWorkingState,
  memberId: string,
  value: CurrentAssignment,
): void {
  emit(work, { kind: 'consumerCurrent', groupId: work.groupId, memberId, value });
}

/** Emits the tombstones that delete one member. */
export function emitMemberTombstones(work: ConsumerWorkingState, memberId: string): void {
  for (const record of memberTombstones('consumer', work.groupId, memberId)) emit(work, record);
}

/** Emits the tombstones that delete the group. Its committed offsets are not deleted. */
export function emitGroupTombstones(work: ConsumerWorkingState): void {
  const { groupId } = work;
  for (const record of membershipTombstones('consumer', work.group)) emit(work, record);
  for (const pattern of [...work.group.regexByPattern.keys()]) {
    emit(work, { kind: 'consumerRegex', groupId, pattern, value: null });
  }
  emit(work, { kind: 'consumerPartitionMetadata', groupId, isPresent: false });
  emit(work, { kind: 'consumerGroup', groupId, value: null });
}
