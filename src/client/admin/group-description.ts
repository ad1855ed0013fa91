/** Defines `DescribedGroup`, which describes a group of any type, and converts each type's describe response to it. */
import { tryDecodeEmbedded } from '../../protocol/consumer-protocol-bytes.ts';
import type { ConsumerGroupDescribeResponse } from '../../protocol/generated/consumer-group-describe.ts';
import { readConsumerProtocolAssignment } from '../../protocol/generated/consumer-protocol.ts';
import type { DescribeGroupsResponse } from '../../protocol/generated/describe-groups.ts';
import type { ShareGroup } from './share-groups.ts';
import type { StreamsGroup, TaskPartitions } from './streams-groups.ts';

/** `MemberType` of a member that still uses the classic protocol in an upgraded group (KIP-1099). */
const CLASSIC_MEMBER = 0;

export type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

export type TopicPartitions = { readonly topic: string; readonly partitions: readonly number[] };

export type DescribedMember = {
  readonly memberId: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  readonly protocol: GroupType;
  /** The member epoch. Null in a classic group, which has no member epochs. */
  readonly epoch: number | null;
  readonly assignment: readonly TopicPartitions[];
  /** The assignment that the member is reconciling towards. Null in classic and share groups. */
  readonly target: readonly TopicPartitions[] | null;
};

export type DescribedGroup = {
  readonly groupId: string;
  readonly type: GroupType;
  /** The group's state, such as `Stable`. It is `Dead` if the group does not exist. */
  readonly state: string;
  readonly protocolType: string;
  readonly assignor: string;
  readonly coordinatorId: number;
  readonly groupEpoch: number | null;
  readonly assignmentEpoch: number | null;
  readonly members: readonly DescribedMember[];
  /** The topology and tasks of a streams group. */
  readonly streams?: StreamsGroup;
};

export function fromClassicGroup(
  group: DescribeGroupsResponse['groups'][number],
  coordinatorId: number,
): DescribedGroup {
  return {
    groupId: group.groupId,
    type: 'classic',
    state: group.groupState,
    protocolType: group.protocolType,
    assignor: group.protocolData,
    coordinatorId,
    groupEpoch: null,
    assignmentEpoch: null,
    members: group.members.map((member) => ({
      memberId: member.memberId,
      instanceId: member.groupInstanceId,
      clientId: member.clientId,
      host: member.clientHost,
      protocol: 'classic',
      epoch: null,
      assignment: decodeAssignment(member.memberAssignment),
      target: null,
    })),
  };
}

export function fromConsumerGroup(
  group: ConsumerGroupDescribeResponse['groups'][number],
  coordinatorId: number,
): DescribedGroup {
  return {
    ...groupFields('consumer', group, coordinatorId),
    assignor: group.assignorName,
    members: group.members.map((member) => ({
      ...memberFields(member),
      instanceId: member.instanceId,
      protocol: member.memberType === CLASSIC_MEMBER ? 'classic' : 'consumer',
      assignment: byTopicName(member.assignment),
      target: byTopicName(member.targetAssignment),
    })),
  };
}

export function fromShareGroup(group: ShareGroup): DescribedGroup {
  return {
    ...groupFields('share', group, group.coordinatorId),
    assignor: group.assignorName,
    members: group.members.map((member) => ({
      ...memberFields(member),
      instanceId: null,
      protocol: 'share',
      assignment: byTopicName(member.assignment),
      target: null,
    })),
  };
}

export function fromStreamsGroup(
  group: StreamsGroup,
  partitionsOf: TaskPartitions,
): DescribedGroup {
  return {
    ...groupFields('streams', group, group.coordinatorId),
    assignor: group.assignorName ?? '',
    members: group.members.map((member) => ({
      ...memberFields(member),
      instanceId: member.instanceId,
      protocol: 'streams',
      assignment: partitionsOf(member.assignment),
      target: partitionsOf(member.targetAssignment),
    })),
    streams: group,
  };
}

function groupFields(
  type: GroupType,
  group: Pick<ShareGroup, 'groupId' | 'groupState' | 'groupEpoch' | 'assignmentEpoch'>,
  coordinatorId: number,
): Omit<DescribedGroup, 'assignor' | 'members'> {
  const { groupId, groupState: state, groupEpoch, assignmentEpoch } = group;
  return { groupId, type, state, protocolType: type, coordinatorId, groupEpoch, assignmentEpoch };
}

type ShareMember = ShareGroup['members'][number];

function memberFields(
  member: Pick<ShareMember, 'memberId' | 'clientId' | 'clientHost' | 'memberEpoch'>,
): Pick<DescribedMember, 'memberId' | 'clientId' | 'host' | 'epoch'> {
  const { memberId, clientId, clientHost: host, memberEpoch: epoch } = member;
  return { memberId, clientId, host, epoch };
}

function byTopicName({ topicPartitions }: ShareMember['assignment']): TopicPartitions[] {
  return topicPartitions.map(({ topicName: topic, partitions }) => ({ topic, partitions }));
}

/**
 * Decodes a classic member's assignment. Returns no partitions if the bytes are in another format, as in a group of
 * Connect workers.
 */
function decodeAssignment(bytes: Buffer): TopicPartitions[] {
  return tryDecodeEmbedded(bytes, readConsumerProtocolAssignment)?.assignedPartitions ?? [];
}
