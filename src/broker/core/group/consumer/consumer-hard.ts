/**
 * The hard state of a consumer group (KIP-848), as replayed from `__consumer_offsets`: its epochs, its members, their
 * target and current assignments, and its resolved regular expressions.
 *
 * `applyConsumerRecord` is the only writer. Only records with a value create groups and members, tombstones never do,
 * so any legal compaction of the log rebuilds the same state. A member and the maps inside it are immutable: a record
 * replaces them, so a draft of the group (consumer-working-state.ts) can share them.
 */
import { unreachable } from '../../../../base/assert.ts';
import type { MutableMap } from '../../../../base/collections/draft-map.ts';
import type { Uuid } from '../../../../base/uuid.ts';

/** Partition numbers by topic id, ascending. */
export type Assignment = ReadonlyMap<Uuid, readonly number[]>;
/** The epoch in which each partition was assigned to a member, by topic id and then by partition number. */
export type PartitionEpochs = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export const EMPTY_TARGET: Assignment = new Map();
export const NO_PARTITIONS: PartitionEpochs = new Map();

/** Kafka's MemberState, with the values that the CurrentMemberAssignment record stores. */
export const MemberState = {
  STABLE: 0,
  UNREVOKED_PARTITIONS: 1,
  UNRELEASED_PARTITIONS: 2,
} as const;

/** Special values of `memberEpoch` in ConsumerGroupHeartbeat: join, leave, and temporary leave of a static member. */
export const JOIN_GROUP_EPOCH = 0;
export const LEAVE_GROUP_EPOCH = -1;
export const LEAVE_GROUP_STATIC_EPOCH = -2;

/** The additional metadata of a consumer group member that uses the classic protocol. */
export type ClassicDetails = {
  readonly sessionTimeoutMs: number;
  readonly protocols: readonly { readonly name: string; readonly metadata: Buffer }[];
};

/** A consumer group member's identity and subscription, as stored in ConsumerGroupMemberMetadataValue. */
export type ConsumerMemberMetadata = {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** The subscribed topic names, sorted and without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  /** The subscribed regular expression. Empty or null means that there is none. */
  readonly subscribedTopicRegex: string | null;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  readonly classic: ClassicDetails | null;
};

/** A member's epoch, state and current partitions, as stored in ConsumerGroupCurrentMemberAssignmentValue. */
export type CurrentAssignment = {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly state: number;
  readonly assigned: PartitionEpochs;
  readonly pendingRevocation: PartitionEpochs;
};

export type ConsumerMember = ConsumerMemberMetadata &
  CurrentAssignment & { readonly memberId: string };

export type ResolvedRegex = {
  readonly topics: readonly string[];
  /** The version of the cluster metadata that the expression was resolved against. */
  readonly version: number;
  readonly timestampMs: number;
};

export type ConsumerGroup = {
  readonly groupId: string;
  groupEpoch: number;
  metadataHash: bigint;
  assignmentEpoch: number;
  assignmentTimestampMs: number;
  /** True if the log has a partition metadata record from an older Kafka version, which still needs a tombstone. */
  hasPartitionMetadata: boolean;
  readonly memberById: MutableMap<string, ConsumerMember>;
  readonly memberIdByInstance: MutableMap<string, string>;
  readonly targetByMember: MutableMap<string, Assignment>;
  readonly regexByPattern: MutableMap<string, ResolvedRegex>;
  /**
   * The number of members subscribed to each topic and to each regular expression. Both are derived from the members.
   */
  readonly memberCountByTopic: MutableMap<string, number>;
  readonly memberCountByRegex: MutableMap<string, number>;
  /**
   * The id of the member that owns each partition, whether assigned or pending revocation. Derived from the members.
   */
  readonly ownerByPartition: Map<Uuid, Map<number, string>>;
};

export type ConsumerGroupView = Readonly<{
  groupId: string;
  groupEpoch: number;
  metadataHash: bigint;
  assignmentEpoch: number;
  assignmentTimestampMs: number;
  hasPartitionMetadata: boolean;
  memberById: ReadonlyMap<string, ConsumerMember>;
  memberIdByInstance: ReadonlyMap<string, string>;
  targetByMember: ReadonlyMap<string, Assignment>;
  regexByPattern: ReadonlyMap<string, ResolvedRegex>;
  memberCountByTopic: ReadonlyMap<string, number>;
  memberCountByRegex: ReadonlyMap<string, number>;
  ownerByPartition: ReadonlyMap<Uuid, ReadonlyMap<number, string>>;
}>;

export type ConsumerRecord =
  | {
      readonly kind: 'consumerGroup';
      readonly groupId: string;
      readonly value: { readonly groupEpoch: number; readonly metadataHash: bigint } | null;
    }
  /** A legacy record that the metadata hash replaces (KIP-1101). It is read, but only its tombstone is written. */
  | {
      readonly kind: 'consumerPartitionMetadata';
      readonly groupId: string;
      readonly isPresent: boolean;
    }
  | {
      readonly kind: 'consumerMember';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: ConsumerMemberMetadata | null;
    }
  | {
      readonly kind: 'consumerTarget';
      readonly groupId: string;
      readonly value: {
        readonly assignmentEpoch: number;
        readonly assignmentTimestampMs: number;
      } | null;
    }
  | {
      readonly kind: 'consumerTargetMember';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: Assignment | null;
    }
  | {
      readonly kind: 'consumerCurrent';
      readonly groupId: string;
      readonly memberId: string;
      readonly value: CurrentAssignment | null;
    }
  | {
      readonly kind: 'consumerRegex';
      readonly groupId: string;
      readonly pattern: string;
      readonly value: ResolvedRegex | null;
    };

const NO_CURRENT: CurrentAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: MemberState.STABLE,
  assigned: NO_PARTITIONS,
  pendingRevocation: NO_PARTITIONS,
};

const NO_METADATA: ConsumerMemberMetadata = {
  instanceId: null,
  rackId: null,
  clientId: '',
  clientHost: '',
  subscribedTopicNames: [],
  subscribedTopicRegex: '',
  rebalanceTimeoutMs: -1,
  serverAssignor: null,
  classic: null,
};

export function newConsumerGroup(groupId: string): ConsumerGroup {
  return {
    groupId,
    // Start at epoch 1, as Kafka does. The group's epoch record may be replayed after its other records.
    groupEpoch: 1,
    metadataHash: 0n,
    assignmentEpoch: 0,
    assignmentTimestampMs: 0,
    hasPartitionMetadata: false,
    memberById: new Map(),
    memberIdByInstance: new Map(),
    targetByMember: new Map(),
    regexByPattern: new Map(),
    memberCountByTopic: new Map(),
    memberCountByRegex: new Map(),
    ownerByPartition: new Map(),
  };
}

/** Returns a new member with default metadata and no assignment. */
export function newConsumerMember(memberId: string): ConsumerMember {
  return { memberId, ...NO_METADATA, ...NO_CURRENT };
}

export function replayConsumer(
  groupById: Map<string, ConsumerGroup>,
  record: ConsumerRecord,
): void {
  const { groupId } = record;
  let group = groupById.get(groupId);
  if (group === undefined) {
    if (isTombstone(record)) return;
    group = newConsumerGroup(groupId);
    groupById.set(groupId, group);
  }
  if (record.kind === 'consumerGroup' && record.value === null) {
    groupById.delete(groupId);
    return;
  }
  applyWithOwners(group, record);
}

export function applyWithOwners(group: ConsumerGroup, record: ConsumerRecord): void {
  if (record.kind !== 'consumerMember' && record.kind !== 'consumerCurrent') {
    applyConsumerRecord(group, record);
    return;
  }
  const before = group.memberById.get(record.memberId);
  if (before !== undefined) releaseAll(group, before);
  applyConsumerRecord(group, record);
  const after = group.memberById.get(record.memberId);
  if (after !== undefined) ownAll(group, after);
}

function isTombstone(record: ConsumerRecord): boolean {
  return record.kind === 'consumerPartitionMetadata' ? !record.isPresent : record.value === null;
}

/** Applies a record to the group, except to `ownerByPartition`, which `applyWithOwners` maintains. */
export function applyConsumerRecord(group: ConsumerGroup, record: ConsumerRecord): void {
  switch (record.kind) {
    case 'consumerGroup':
      group.groupEpoch = record.value?.groupEpoch ?? 1;
      group.metadataHash = record.value?.metadataHash ?? 0n;
      return;
    case 'consumerPartitionMetadata':
      group.hasPartitionMetadata = record.isPresent;
      return;
    case 'consumerMember':
      applyMember(group, record.memberId, record.value);
      return;
    case 'consumerTarget':
      group.assignmentEpoch = record.value?.assignmentEpoch ?? -1;
      group.assignmentTimestampMs = record.value?.assignmentTimestampMs ?? 0;
      return;
    case 'consumerTargetMember':
      if (record.value === null) group.targetByMember.delete(record.memberId);
      else group.targetByMember.set(record.memberId, record.value);
      return;
    case 'consumerCurrent': {
      const { memberId, value } = record;
      const member = group.memberById.get(memberId);
      if (value === null) {
        // A tombstone for the current assignment means that the member is leaving. Its metadata tombstone comes later.
        if (member === undefined) return;
        group.memberById.set(memberId, {
          ...member,
          ...NO_CURRENT,
          memberEpoch: LEAVE_GROUP_EPOCH,
        });
      } else {
        group.memberById.set(memberId, { ...(member ?? newConsumerMember(memberId)), ...value });
      }
      return;
    }
    case 'consumerRegex':
      if (record.value === null) group.regexByPattern.delete(record.pattern);
      else group.regexByPattern.set(record.pattern, record.value);
      return;
    default:
      unreachable(record);
  }
}

function applyMember(
  group: ConsumerGroup,
  memberId: string,
  value: ConsumerMemberMetadata | null,
): void {
  const before = group.memberById.get(memberId);
  if (before !== undefined) countSubscriptions(group, before, -1);
  if (before !== undefined && before.instanceId !== null) {
    const isSame = group.memberIdByInstance.get(before.instanceId) === memberId;
    if (isSame) group.memberIdByInstance.delete(before.instanceId);
  }
  if (value === null) {
    group.memberById.delete(memberId);
    return;
  }
  group.memberById.set(memberId, { ...(before ?? newConsumerMember(memberId)), ...value });
  countSubscriptions(group, value, 1);
  if (value.instanceId !== null) group.memberIdByInstance.set(value.instanceId, memberId);
}

function countSubscriptions(
  group: ConsumerGroup,
  member: ConsumerMemberMetadata,
  change: 1 | -1,
): void {
  const { subscribedTopicNames, subscribedTopicRegex } = member;
  for (const name of subscribedTopicNames) count(group.memberCountByTopic, name, change);
  if (hasRegex(member)) count(group.memberCountByRegex, subscribedTopicRegex!, change);
}

function count(counts: MutableMap<string, number>, key: string, change: 1 | -1): void {
  const after = (counts.get(key) ?? 0) + change;
  if (after === 0) counts.delete(key);
  else counts.set(key, after);
}

export function hasRegex(member: ConsumerMemberMetadata): boolean {
  return member.subscribedTopicRegex !== null && member.subscribedTopicRegex !== '';
}

function releaseAll(group: ConsumerGroup, member: ConsumerMember): void {
  for (const partitions of [member.assigned, member.pendingRevocation]) {
    for (const [topicId, epochs] of partitions) {
      const owners = group.ownerByPartition.get(topicId);
      if (owners === undefined) continue;
      for (const partition of epochs.keys()) {
        // Release the partition only if this member is still its owner: in a compacted log, the new owner's record may
        // precede the record in which the old owner revoked the partition.
        if (owners.get(partition) === member.memberId) owners.delete(partition);
      }
      if (owners.size === 0) group.ownerByPartition.delete(topicId);
    }
  }
}

function ownAll(group: ConsumerGroup, member: ConsumerMember): void {
  for (const partitions of [member.assigned, member.pendingRevocation]) {
    for (const [topicId, epochs] of partitions) {
      if (epochs.size === 0) continue;
      let owners = group.ownerByPartition.get(topicId);
      if (owners === undefined) {
        owners = new Map();
        group.ownerByPartition.set(topicId, owners);
      }
      for (const partition of epochs.keys()) owners.set(partition, member.memberId);
    }
  }
}
