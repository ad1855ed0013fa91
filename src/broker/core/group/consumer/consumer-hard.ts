/**
 * The hard state of a consumer group (KIP-848). It adds to modern-hard.ts what only consumer groups have: static and
 * classic members, regular expressions, and a single owner for each partition.
 *
 * `applyConsumerRecord` is the only writer. Members are immutable, so a draft of the group (consumer-working-state.ts)
 * can share them.
 */
import { unreachable } from '../../../../base/assert.ts';
import type { MutableMap } from '../../../../base/collections/draft-map.ts';
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../modern/assignment.ts';
import {
  addCount,
  applyTargetEpoch,
  type GroupEpoch,
  groupToReplay,
  LEAVE_GROUP_EPOCH,
  type MemberProgress,
  MemberState,
  type ModernGroup,
  type ModernGroupView,
  type RecordOfGroup,
  type RecordOfMember,
  type TargetEpoch,
} from '../modern/modern-hard.ts';

/** The epoch in which each partition was assigned to a member, by topic id and then by partition number. */
export type PartitionEpochs = ReadonlyMap<Uuid, ReadonlyMap<number, number>>;

export const NO_PARTITIONS: PartitionEpochs = new Map();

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
export type CurrentAssignment = MemberProgress & {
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

export type ConsumerGroup = ModernGroup & {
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

export type ConsumerGroupView = ModernGroupView<ConsumerMember, Assignment> & {
  readonly hasPartitionMetadata: boolean;
  readonly memberIdByInstance: ReadonlyMap<string, string>;
  readonly regexByPattern: ReadonlyMap<string, ResolvedRegex>;
  readonly memberCountByTopic: ReadonlyMap<string, number>;
  readonly memberCountByRegex: ReadonlyMap<string, number>;
  readonly ownerByPartition: ReadonlyMap<Uuid, ReadonlyMap<number, string>>;
};

export type ConsumerRecord =
  | RecordOfGroup<'consumerGroup', GroupEpoch>
  | RecordOfGroup<'consumerTarget', TargetEpoch>
  | RecordOfMember<'consumerMember', ConsumerMemberMetadata>
  | RecordOfMember<'consumerTargetMember', Assignment>
  | RecordOfMember<'consumerCurrent', CurrentAssignment>
  | (RecordOfGroup<'consumerRegex', ResolvedRegex> & { readonly pattern: string })
  /** A legacy record that the metadata hash replaces (KIP-1101). It is read, but only its tombstone is written. */
  | {
      readonly kind: 'consumerPartitionMetadata';
      readonly groupId: string;
      readonly isPresent: boolean;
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
  const group = groupToReplay(groupById, groupId, isTombstone(record), newConsumerGroup);
  if (group === undefined) return;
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
      applyTargetEpoch(group, record.value);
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
  for (const name of subscribedTopicNames) addCount(group.memberCountByTopic, name, change);
  if (hasRegex(member)) addCount(group.memberCountByRegex, subscribedTopicRegex!, change);
}

export function hasRegex(member: ConsumerMemberMetadata): boolean {
  return member.subscribedTopicRegex !== null && member.subscribedTopicRegex !== '';
}

/** Returns whether a later record has given one of the member's partitions to another member. Only a lost record causes that. */
export function isDisplaced(group: ConsumerGroupView, member: ConsumerMember): boolean {
  return [...member.assigned].some(([topicId, epochs]) => {
    const owners = group.ownerByPartition.get(topicId);
    return [...epochs.keys()].some(
      (it) => (owners?.get(it) ?? member.memberId) !== member.memberId,
    );
  });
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
      const owners = getOrMake(group.ownerByPartition, topicId, () => new Map());
      for (const partition of epochs.keys()) owners.set(partition, member.memberId);
    }
  }
}
