/**
 * The working state of one share group while the coordinator processes one command. Each emitted record is also applied
 * to a copy of the group, so that later steps see its effect. The copy is made for the first record, so a steady-state
 * heartbeat, which emits none, copies nothing. A share group is small (`group.share.max.size`), so a plain copy
 * replaces the copy-on-write draft of consumer groups.
 */
import { assert } from '../../../../base/assert.ts';
import type { Decision } from '../group-state.ts';
import { membershipTombstones } from '../modern/tombstones.ts';
import {
  newShareGroup,
  replayShare,
  type ShareGroup,
  type ShareGroupView,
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

/** Emits the tombstones that delete the group. */
export function emitShareGroupTombstones(work: ShareWorkingState): void {
  assert(work.group.memberById.size === 0, 'only an empty group is deleted');
  const { groupId } = work;
  for (const record of membershipTombstones('share', work.group)) emitShare(work, record);
  emitShare(work, { kind: 'shareStates', groupId, value: null });
  emitShare(work, { kind: 'shareGroup', groupId, value: null });
}
