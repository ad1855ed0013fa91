/**
 * The hard state of a share group (KIP-932). It adds to modern-hard.ts the partitions for which the share coordinator
 * holds state. Members share partitions, so there are no owners and no pending revocations. `replayShare` is the only
 * writer.
 */
import { unreachable } from '../../../../base/assert.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import { type Assignment, EMPTY_TARGET } from '../modern/assignment.ts';
import {
  applyTargetEpoch,
  type GroupEpoch,
  groupToReplay,
  type MemberProgress,
  MemberState,
  type ModernGroup,
  type ModernGroupView,
  type RecordOfGroup,
  type RecordOfMember,
  type TargetEpoch,
} from '../modern/modern-hard.ts';

/** A share group member's identity and subscription, as stored in ShareGroupMemberMetadataValue. */
export type ShareMemberMetadata = {
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** The subscribed topic names, sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[];
};

/** A share group member's epoch and current partitions, as stored in ShareGroupCurrentMemberAssignmentValue. */
export type ShareCurrentAssignment = MemberProgress & {
  readonly assigned: Assignment;
};

export type ShareMember = ShareMemberMetadata &
  ShareCurrentAssignment & { readonly memberId: string };

/** Topic names and ascending partition numbers, by topic id. */
export type StateTopics = ReadonlyMap<
  Uuid,
  { readonly topicName: string; readonly partitions: readonly number[] }
>;

/**
 * The partitions for which a group's share state is being initialized, is initialized or is being deleted
 * (ShareGroupStatePartitionMetadataValue). Only initialized partitions are assigned to members.
 */
export type SharePartitionStates = {
  readonly initializing: StateTopics;
  readonly initialized: StateTopics;
  /** The topics whose share state is being deleted: topic names by topic id. */
  readonly deleting: ReadonlyMap<Uuid, string>;
};

export type ShareGroup = ModernGroup & {
  states: SharePartitionStates;
  readonly memberById: Map<string, ShareMember>;
  readonly targetByMember: Map<string, Assignment>;
};

export type ShareGroupView = ModernGroupView<ShareMember, Assignment> & {
  readonly states: SharePartitionStates;
};

export type ShareRecord =
  | RecordOfGroup<'shareGroup', GroupEpoch>
  | RecordOfGroup<'shareTarget', TargetEpoch>
  | RecordOfGroup<'shareStates', SharePartitionStates>
  | RecordOfMember<'shareMember', ShareMemberMetadata>
  | RecordOfMember<'shareTargetMember', Assignment>
  | RecordOfMember<'shareCurrent', ShareCurrentAssignment>;

export const NO_STATES: SharePartitionStates = {
  initializing: new Map(),
  initialized: new Map(),
  deleting: new Map(),
};

const NO_CURRENT: ShareCurrentAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: MemberState.STABLE,
  assigned: EMPTY_TARGET,
};

export function newShareGroup(groupId: string): ShareGroup {
  return {
    groupId,
    groupEpoch: 1,
    metadataHash: 0n,
    assignmentEpoch: 0,
    assignmentTimestampMs: 0,
    states: NO_STATES,
    memberById: new Map(),
    targetByMember: new Map(),
  };
}

/** Returns a new member with default metadata and no assignment. */
export function newShareMember(memberId: string): ShareMember {
  return {
    memberId,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    ...NO_CURRENT,
  };
}

export function replayShare(groupById: Map<string, ShareGroup>, record: ShareRecord): void {
  const { groupId } = record;
  const group = groupToReplay(groupById, groupId, record.value === null, newShareGroup);
  if (group === undefined) return;
  switch (record.kind) {
    case 'shareGroup':
      if (record.value === null) {
        groupById.delete(groupId);
        return;
      }
      group.groupEpoch = record.value.groupEpoch;
      group.metadataHash = record.value.metadataHash;
      return;
    case 'shareTarget':
      applyTargetEpoch(group, record.value);
      return;
    case 'shareTargetMember':
      if (record.value === null) group.targetByMember.delete(record.memberId);
      else group.targetByMember.set(record.memberId, record.value);
      return;
    case 'shareStates':
      group.states = record.value ?? NO_STATES;
      return;
    case 'shareMember':
      if (record.value === null) group.memberById.delete(record.memberId);
      else putMember(group, record.memberId, record.value);
      return;
    case 'shareCurrent':
      // A tombstone for the current assignment means that the member is leaving. Its metadata tombstone comes later.
      if (record.value !== null) putMember(group, record.memberId, record.value);
      else if (group.memberById.has(record.memberId)) putMember(group, record.memberId, NO_CURRENT);
      return;
    default:
      unreachable(record);
  }
}

function putMember(
  group: ShareGroup,
  memberId: string,
  value: ShareMemberMetadata | ShareCurrentAssignment,
): void {
  const before = group.memberById.get(memberId) ?? newShareMember(memberId);
  group.memberById.set(memberId, { ...before, ...value });
}
