/** Lists, describes and deletes groups of any type, and manages the committed offsets and members of consumer groups. */

import { ErrorCode } from '../../protocol/error-codes.ts';
import { consumerGroupDescribe } from '../../protocol/generated/consumer-group-describe.ts';
import { deleteGroups } from '../../protocol/generated/delete-groups.ts';
import { describeGroups } from '../../protocol/generated/describe-groups.ts';
import { type LeaveGroupResponse, leaveGroup } from '../../protocol/generated/leave-group.ts';
import {
  type ListGroupsResponseListedGroup,
  listGroups,
} from '../../protocol/generated/list-groups.ts';
import { offsetDelete } from '../../protocol/generated/offset-delete.ts';
import { shareGroupDescribe } from '../../protocol/generated/share-group-describe.ts';
import { streamsGroupDescribe } from '../../protocol/generated/streams-group-describe.ts';
import type { Client } from '../client.ts';
import { commitOffsets, type NewOffset } from '../commit-offsets.ts';
import { type CommittedOffset, sendOffsetFetch, sendOffsetFetches } from '../committed-offsets.ts';
import { checkResponse, LostBrokerError } from '../kafka-error.ts';
import type { TopicPartition } from '../partition-offsets.ts';
import { leaveGroupRequest } from '../request-builders.ts';
import { retry } from '../retries.ts';
import {
  type DescribedGroup,
  fromClassicGroup,
  fromConsumerGroup,
  fromShareGroup,
  fromStreamsGroup,
  type GroupType,
  type TopicPartitions,
} from './group-description.ts';
import type { Offsets, PartitionOffset } from './offsets.ts';
import { offsetsByTopic } from './offsets.ts';
import { isGroupHidden, isGroupMissing, withGroupCoordinator } from './requests.ts';
import { type ShareGroupAdmin, shareGroupDescribeRequest } from './share-groups.ts';
import { type StreamsGroupAdmin, streamsGroupDescribeRequest } from './streams-groups.ts';

export type ListedGroup = ListGroupsResponseListedGroup & { readonly coordinatorId: number };

export type OffsetDeletion = {
  /** The group-level error code. Unless it is NONE, `partitions` is empty. */
  readonly errorCode: number;
  readonly partitions: readonly (TopicPartition & { readonly errorCode: number })[];
};

/**
 * Identifies a member to remove. A static member is identified by its instance id alone, because its member id changes
 * when it restarts.
 */
export type MemberIdentity = { readonly memberId: string } | { readonly instanceId: string };

export class GroupAdmin {
  private readonly client: Client;
  private readonly shareGroups: ShareGroupAdmin;
  private readonly streamsGroups: StreamsGroupAdmin;

  constructor(client: Client, shareGroups: ShareGroupAdmin, streamsGroups: StreamsGroupAdmin) {
    this.client = client;
    this.shareGroups = shareGroups;
    this.streamsGroups = streamsGroups;
  }

  /** Returns the groups of all coordinators, sorted by id. An empty filter matches every group. */
  async list({
    states = [],
    types = [],
  }: {
    readonly states?: string[];
    readonly types?: string[];
  } = {}): Promise<ListedGroup[]> {
    const { brokers } = await this.client.fetchMetadata([]);
    const request = { statesFilter: states, typesFilter: types };
    const groups: ListedGroup[] = [];
    for (const { nodeId } of brokers) {
      const response = await retry(
        () => this.client.requestFrom(nodeId, listGroups, request),
        ({ errorCode }) => errorCode,
      );
      checkResponse('listing groups', response.errorCode, null);
      for (const group of response.groups) groups.push({ coordinatorId: nodeId, ...group });
    }
    return groups.sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
  }

  /** Describes a group of any type. The state is `Dead` if the group does not exist. */
  async describe(groupId: string): Promise<DescribedGroup> {
    const group = await this.describeConsumerOrStreams(groupId);
    const shareGroup = group.state === 'Dead' ? await this.shareGroups.find(groupId) : null;
    return shareGroup === null ? group : fromShareGroup(shareGroup);
  }

  /**
   * Describes a group that commits offsets: a classic, consumer or streams group. For a share group or a missing group,
   * the returned state is `Dead`.
   */
  async describeConsumerOrStreams(groupId: string): Promise<DescribedGroup> {
    const group = await this.describeConsumers(groupId);
    const streams = group.state === 'Dead' ? await this.streamsGroups.find(groupId) : null;
    if (streams === null) return group;
    return fromStreamsGroup(streams, await this.streamsGroups.taskPartitions(streams));
  }

  /**
   * Describes a classic or consumer (KIP-848) group. For a group of another type or a missing group, the returned state
   * is `Dead`.
   */
  async describeConsumers(groupId: string): Promise<DescribedGroup> {
    const group = await withGroupCoordinator(this.client, groupId, async (coordinatorId) => {
      const { groups } = await this.client.requestFrom(coordinatorId, describeGroups, {
        groups: [groupId],
        includeAuthorizedOperations: false,
      });
      return { ...groups[0]!, coordinatorId };
    });
    const { errorCode, errorMessage, coordinatorId } = group;
    if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) {
      checkResponse(`group ${groupId}`, errorCode, errorMessage);
      if (group.groupState !== 'Dead') return fromClassicGroup(group, coordinatorId);
    }
    const found = await this.findConsumerGroup(coordinatorId, groupId);
    return found ?? fromClassicGroup({ ...group, groupState: 'Dead' }, coordinatorId);
  }

  private async findConsumerGroup(
    coordinatorId: number,
    groupId: string,
  ): Promise<DescribedGroup | null> {
    const connection = await this.client.connectionTo(coordinatorId);
    if (!connection.supportsApi(consumerGroupDescribe)) return null;
    const { groups } = await connection.request(consumerGroupDescribe, {
      groupIds: [groupId],
      includeAuthorizedOperations: false,
    });
    const group = groups[0]!;
    if (isGroupMissing(group.errorCode)) return null;
    checkResponse(`group ${groupId}`, group.errorCode, group.errorMessage);
    return fromConsumerGroup(group, coordinatorId);
  }

  /** Deletes a group of any type, and returns the error code. */
  async delete(groupId: string): Promise<number> {
    let isResponseLost = false;
    const { errorCode } = await withGroupCoordinator(this.client, groupId, async (id) => {
      try {
        const request = { groupsNames: [groupId] };
        return (await this.client.requestFrom(id, deleteGroups, request)).results[0]!;
      } catch (error) {
        if (error instanceof LostBrokerError && error.wasSent) isResponseLost = true;
        throw error;
      }
    });
    // If the response to an earlier attempt was lost, GROUP_ID_NOT_FOUND means that the earlier attempt deleted the
    // group.
    const isDeleted = isResponseLost && errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
    return isDeleted ? ErrorCode.NONE : errorCode;
  }

  /** Returns all committed offsets of a group; none if the group does not exist. */
  async offsets(groupId: string): Promise<CommittedOffset[]> {
    const { errorCode, offsets } = await withGroupCoordinator(this.client, groupId, (id) =>
      sendOffsetFetch(this.client, id, groupId, null),
    );
    if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return [];
    checkResponse(`offsets of group ${groupId}`, errorCode, null);
    return offsets;
  }

  /** Returns all committed offsets of a group, as a map by topic and then by partition. */
  async offsetsByTopic(groupId: string): Promise<Offsets> {
    return offsetsByTopic(await this.offsets(groupId));
  }

  /** Returns the committed offsets of many groups of one coordinator, by group id, with one request (KIP-709). */
  async offsetsOfMany(
    coordinatorId: number,
    groupIds: readonly string[],
  ): Promise<Map<string, PartitionOffset[]>> {
    if (groupIds.length === 0) return new Map();
    const groups = await sendOffsetFetches(this.client, coordinatorId, groupIds);
    return new Map(
      Array.from(groups, ([groupId, { errorCode, offsets }]) => {
        if (!isGroupHidden(errorCode)) {
          checkResponse(`offsets of group ${groupId}`, errorCode, null);
        }
        return [groupId, offsets];
      }),
    );
  }

  /** Describes many groups of one coordinator, with one request for each type. Omits a group that is missing or fails. */
  async describeMany(
    coordinatorId: number,
    listed: readonly ListedGroup[],
  ): Promise<DescribedGroup[]> {
    const ask = async <Group extends { readonly errorCode: number }>(
      type: GroupType,
      send: (groupIds: string[]) => Promise<{ readonly groups: readonly Group[] }>,
    ): Promise<(Group & { readonly coordinatorId: number })[]> => {
      // Brokers before Kafka 3.8 report no type.
      const ofType = listed.filter((it) => (it.groupType.toLowerCase() || 'classic') === type);
      if (ofType.length === 0) return [];
      const { groups } = await send(ofType.map((it) => it.groupId));
      return groups
        .filter((it) => it.errorCode === ErrorCode.NONE)
        .map((it) => ({ ...it, coordinatorId }));
    };
    const { client } = this;
    const common = { includeAuthorizedOperations: false };
    const classic = await ask('classic', (groups) =>
      client.requestFrom(coordinatorId, describeGroups, { groups, ...common }),
    );
    const consumer = await ask('consumer', (groupIds) =>
      client.requestFrom(coordinatorId, consumerGroupDescribe, { groupIds, ...common }),
    );
    const share = await ask('share', (groupIds) =>
      client.requestFrom(coordinatorId, shareGroupDescribe, shareGroupDescribeRequest(groupIds)),
    );
    const streams = await ask('streams', (groupIds) =>
      client.requestFrom(
        coordinatorId,
        streamsGroupDescribe,
        streamsGroupDescribeRequest(groupIds, false),
      ),
    );
    const partitionsOf = await this.streamsGroups.taskPartitionsOfMany(streams);
    return [
      ...classic.map((it) => fromClassicGroup(it, coordinatorId)),
      ...consumer.map((it) => fromConsumerGroup(it, coordinatorId)),
      ...share.map(fromShareGroup),
      ...streams.map((it, at) => fromStreamsGroup(it, partitionsOf[at]!)),
    ].filter(({ state }) => state !== 'Dead');
  }

  /** Returns the partitions that are assigned to the members of many groups of one coordinator, by group id. */
  async assignmentsOfMany(
    coordinatorId: number,
    listed: readonly ListedGroup[],
  ): Promise<Map<string, TopicPartition[]>> {
    const described = (await this.describeMany(coordinatorId, listed)).filter(
      ({ type, protocolType }) => type !== 'classic' || protocolType === 'consumer',
    );
    const partitionsOf = ({ members }: DescribedGroup): TopicPartition[] =>
      members
        .flatMap((it) => it.assignment)
        .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
    return new Map(described.map((it) => [it.groupId, partitionsOf(it)]));
  }

  /** Commits offsets for a group that has no members. Throws if a partition fails. */
  alterOffsets(groupId: string, offsets: readonly NewOffset[]): Promise<void> {
    return commitOffsets(this.client, groupId, offsets);
  }

  /**
   * Describes a group that is about to be reset. If it has members, an empty commit first lets a broker with
   * `odradek.group.quick.restart` remove the disconnected ones. Any other broker ignores that commit.
   */
  private async withoutDisconnected<Group extends { readonly members: readonly unknown[] } | null>(
    groupId: string,
    describe: (groupId: string) => Promise<Group>,
  ): Promise<Group> {
    const group = await describe(groupId);
    if (group === null || group.members.length === 0) return group;
    await commitOffsets(this.client, groupId, []);
    return describe(groupId);
  }

  /** Like `describeConsumerOrStreams`, for a group that must be empty: see `withoutDisconnected`. */
  describeForReset(groupId: string): Promise<DescribedGroup> {
    return this.withoutDisconnected(groupId, (id) => this.describeConsumerOrStreams(id));
  }

  /** Like `ShareGroupAdmin.find`, for a group that must be empty: see `withoutDisconnected`. */
  findShareGroupForReset(groupId: string): ReturnType<ShareGroupAdmin['find']> {
    return this.withoutDisconnected(groupId, (id) => this.shareGroups.find(id));
  }

  /** Deletes committed offsets of topics that the group is not subscribed to (KIP-496). */
  async deleteOffsets(
    groupId: string,
    deleted: readonly TopicPartitions[],
  ): Promise<OffsetDeletion> {
    const topics = deleted.map(({ topic, partitions }) => ({
      name: topic,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
    }));
    const response = await withGroupCoordinator(this.client, groupId, (id) =>
      this.client.requestFrom(id, offsetDelete, { groupId, topics }),
    );
    const partitions = response.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode }) => {
        return { topic, partition, errorCode };
      }),
    );
    return { errorCode: response.errorCode, partitions };
  }

  /**
   * Removes members from a classic or consumer group, and returns a result for each member. Throws if the response has
   * a group-level error.
   */
  async removeMembers(
    groupId: string,
    identities: readonly MemberIdentity[],
    reason: string,
  ): Promise<LeaveGroupResponse['members']> {
    const members = identities.map((member) =>
      'instanceId' in member
        ? { memberId: '', groupInstanceId: member.instanceId, reason }
        : { memberId: member.memberId, groupInstanceId: null, reason },
    );
    const response = await withGroupCoordinator(this.client, groupId, (id) =>
      this.client.requestFrom(id, leaveGroup, leaveGroupRequest(groupId, members)),
    );
    checkResponse(`removing members of group ${groupId}`, response.errorCode, null);
    return response.members;
  }
}
