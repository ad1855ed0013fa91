/**
 * The hard state that consumer, share and streams groups have in common. This folder calls the three "modern" groups,
 * after Kafka's ModernGroup: the coordinator computes their assignments, and members follow them by heartbeat.
 *
 * A change of membership or topics bumps the group epoch. The assignment epoch catches up when a new target assignment
 * is computed, and each member's epoch catches up when the member is reconciled with its target.
 *
 * Only records with a value create groups and members, tombstones never do, so any legal compaction of the log rebuilds
 * the same state. The values in a group's maps are immutable: a record replaces them.
 */
import type { MutableMap } from '../../../../base/collections/draft-map.ts';

export type ModernGroupType = 'consumer' | 'share' | 'streams';

/** Special values of `memberEpoch` in a heartbeat: join, leave, and temporary leave of a static member. */
export const JOIN_GROUP_EPOCH = 0;
export const LEAVE_GROUP_EPOCH = -1;
export const LEAVE_GROUP_STATIC_EPOCH = -2;

/** The member states of consumer and share groups, with the values that their records store (Kafka's MemberState). */
export const MemberState = {
  STABLE: 0,
  UNREVOKED_PARTITIONS: 1,
  UNRELEASED_PARTITIONS: 2,
} as const;

/** A member's progress towards its target assignment. */
export type MemberProgress = {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: number;
};

/** The group epoch, with the hash of the topic metadata that it is based on (KIP-1101). */
export type GroupEpoch = { readonly groupEpoch: number; readonly metadataHash: bigint };

/** The group epoch for which the target assignment was computed, and the time of that computation. */
export type TargetEpoch = {
  readonly assignmentEpoch: number;
  readonly assignmentTimestampMs: number;
};

export type ModernGroup = {
  readonly groupId: string;
  groupEpoch: number;
  metadataHash: bigint;
  assignmentEpoch: number;
  assignmentTimestampMs: number;
};

export type ModernGroupView<Member = MemberProgress, Target = unknown> = Readonly<ModernGroup> & {
  readonly memberById: ReadonlyMap<string, Member>;
  readonly targetByMember: ReadonlyMap<string, Target>;
};

/** A record whose key is a group id. */
export type RecordOfGroup<Kind extends string, Value> = {
  readonly kind: Kind;
  readonly groupId: string;
  /** The record's value, or null for a tombstone. */
  readonly value: Value | null;
};

/** A record whose key is a group id and a member id. */
export type RecordOfMember<Kind extends string, Value> = RecordOfGroup<Kind, Value> & {
  readonly memberId: string;
};

/** Returns the member of a consumer or streams group that holds this instance id. */
export function findStaticMember<Member>(
  group: ModernGroupView<Member> & { readonly memberIdByInstance: ReadonlyMap<string, string> },
  instanceId: string | null,
): Member | undefined {
  const memberId = instanceId === null ? undefined : group.memberIdByInstance.get(instanceId);
  return memberId === undefined ? undefined : group.memberById.get(memberId);
}

/** Returns the group that a record applies to, and creates it unless the record is a tombstone. */
export function groupToReplay<Group>(
  groupById: Map<string, Group>,
  groupId: string,
  isTombstone: boolean,
  newGroup: (groupId: string) => Group,
): Group | undefined {
  if (!isTombstone && !groupById.has(groupId)) groupById.set(groupId, newGroup(groupId));
  return groupById.get(groupId);
}

export function applyTargetEpoch(group: ModernGroup, value: TargetEpoch | null): void {
  group.assignmentEpoch = value?.assignmentEpoch ?? -1;
  group.assignmentTimestampMs = value?.assignmentTimestampMs ?? 0;
}

/** Adds `change` to a count. A count of zero has no entry. */
export function addCount(counts: MutableMap<string, number>, key: string, change: 1 | -1): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
