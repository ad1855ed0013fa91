/**
 * The working state of one share group while the coordinator processes one command. Each emitted record is also applied
 * to a copy of the group, so that later steps see its effect. The copy is made for the first record, so a steady-state
 * heartbeat, which emits none, copies nothing.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { Decision } from '../group-state.ts';
import {
  newShareGroup,
  replayShare,
  type ShareGroup,
  type ShareGroupView,
  type ShareMember,
  type ShareRecord,
} from './share-hard.ts';

export type ShareWorkingState = {
  readonly d: Decision;
  readonly groupId: string;
  /** The group with all records applied that the current command has emitted so far. */
  group: ShareGroupView;
  draft: Map<string, ShareGroup> | null;
};

/** Creates the working state for an existing share group, or for a new one if the id is unknown. */
export function openShareWorkingState(d: Decision, groupId: string): ShareWorkingState {
  const group = d.hard.shareGroupById.get(groupId) ?? newShareGroup(groupId);
  return { d, groupId, group, draft: null };
}

export function emitShare(work: ShareWorkingState, record: ShareRecord): void {
  work.d.out.records.push(record);
  if (work.draft === null) {
    const { memberById, targetByMember } = work.group;
    const group = {
      ...work.group,
      memberById: new Map(memberById),
      targetByMember: new Map(targetByMember),
    };
    work.draft = new Map([[work.groupId, group]]);
    work.group = group;
  }
  replayShare(work.draft, record);
}

export function shareTopicNames(group: ShareGroupView): Set<string> {
  const names: Set<string> = new Set();
  for (const member of group.memberById.values()) {
    for (const name of member.subscribedTopicNames) names.add(name);
  }
  return names;
}

export function shareTopicIds(d: Decision, member: ShareMember): Set<Uuid> {
  const ids: Set<Uuid> = new Set();
  for (const name of member.subscribedTopicNames) {
    const topic = d.soft.cluster.findTopicByName(name);
    if (topic !== undefined) ids.add(topic.topicId);
  }
  return ids;
}

/** Emits the tombstones that delete the group. */
export function emitShareGroupTombstones(work: ShareWorkingState): void {
  const { groupId } = work;
  const memberIds = [...work.group.memberById.keys()];
  for (const memberId of memberIds) {
    emitShare(work, { kind: 'shareCurrent', groupId, memberId, value: null });
  }
  for (const memberId of new Set([...memberIds, ...work.group.targetByMember.keys()])) {
    emitShare(work, { kind: 'shareTargetMember', groupId, memberId, value: null });
  }
  emitShare(work, { kind: 'shareTarget', groupId, value: null });
  for (const memberId of memberIds) {
    emitShare(work, { kind: 'shareMember', groupId, memberId, value: null });
  }
  emitShare(work, { kind: 'shareStates', groupId, value: null });
  emitShare(work, { kind: 'shareGroup', groupId, value: null });
}
