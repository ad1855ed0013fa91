/**
 * Describes share groups (KIP-932) and manages their offsets. A share group commits nothing. For each partition it has a
 * start offset, before which all records are finished, and a lag (KIP-1226).
 */

import { ErrorCode, errorName } from '../../protocol/error-codes.ts';
import { alterShareGroupOffsets } from '../../protocol/generated/alter-share-group-offsets.ts';
import {
  type DeleteShareGroupOffsetsResponse,
  deleteShareGroupOffsets,
} from '../../protocol/generated/delete-share-group-offsets.ts';
import {
  type DescribeShareGroupOffsetsResponse,
  describeShareGroupOffsets,
} from '../../protocol/generated/describe-share-group-offsets.ts';
import {
  type ShareGroupDescribeRequest,
  type ShareGroupDescribeResponseDescribedGroup,
  shareGroupDescribe,
} from '../../protocol/generated/share-group-describe.ts';
import type { Client } from '../client.ts';
import type { NewOffset } from '../commit-offsets.ts';
import { checkResponse, KafkaError } from '../kafka-error.ts';
import { compareTopicPartitions, groupByTopic, type TopicPartition } from '../partition-offsets.ts';
import type { Offsets } from './offsets.ts';
import { offsetsByTopic } from './offsets.ts';
import { isGroupMissing, withGroupCoordinator } from './requests.ts';

export type ShareGroup = ShareGroupDescribeResponseDescribedGroup & {
  readonly coordinatorId: number;
};

export type ShareOffset = TopicPartition & {
  /**
   * The share-partition start offset: the first record that is not yet acknowledged or archived. Null before the
   * group's first fetch.
   */
  readonly startOffset: number | null;
  readonly leaderEpoch: number | null;
  /** The number of records that the group has not yet acknowledged or archived, or null if it is unknown. */
  readonly lag: number | null;
};

type GroupOffsets = DescribeShareGroupOffsetsResponse['groups'][number];

export function shareGroupDescribeRequest(groupIds: string[]): ShareGroupDescribeRequest {
  return { groupIds, includeAuthorizedOperations: false };
}

export class ShareGroupAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /**
   * Describes a share group. Returns null if there is none with this id, or if the broker does not support share
   * groups.
   */
  async find(groupId: string): Promise<ShareGroup | null> {
    const group = await withGroupCoordinator(this.client, groupId, async (coordinatorId) => {
      const connection = await this.client.connectionTo(coordinatorId);
      if (!connection.supportsApi(shareGroupDescribe)) return null;
      const { groups } = await connection.request(
        shareGroupDescribe,
        shareGroupDescribeRequest([groupId]),
      );
      return { ...groups[0]!, coordinatorId };
    });
    if (group === null || isGroupMissing(group.errorCode)) return null;
    checkResponse(`group ${groupId}`, group.errorCode, group.errorMessage);
    return group;
  }

  /** Returns the offsets sorted by topic and partition; none if the group does not exist. */
  async offsets(groupId: string): Promise<ShareOffset[]> {
    const group = await withGroupCoordinator(this.client, groupId, async (coordinatorId) => {
      return (await this.describeOffsets(coordinatorId, [groupId]))[0]!;
    });
    if (group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return [];
    checkResponse(`offsets of group ${groupId}`, group.errorCode, group.errorMessage);
    checkPartitions(group.topics);
    return offsetsOf(group);
  }

  /**
   * Returns the offsets of many groups of one coordinator, by group id, with one request. Ignores errors, unless
   * `omitsFailed` leaves such groups out.
   */
  async offsetsOfMany(
    coordinatorId: number,
    groupIds: readonly string[],
    omitsFailed: boolean = false,
  ): Promise<Map<string, ShareOffset[]>> {
    if (groupIds.length === 0) return new Map();
    const groups = await this.describeOffsets(coordinatorId, groupIds);
    const hasFailed = (group: GroupOffsets): boolean =>
      [group, ...group.topics.flatMap((it) => it.partitions)].some(
        (it) => it.errorCode !== ErrorCode.NONE,
      );
    const kept = omitsFailed ? groups.filter((it) => !hasFailed(it)) : groups;
    return new Map(kept.map((group) => [group.groupId, offsetsOf(group)]));
  }

  private async describeOffsets(
    coordinatorId: number,
    groupIds: readonly string[],
  ): Promise<GroupOffsets[]> {
    const { groups } = await this.client.requestFrom(coordinatorId, describeShareGroupOffsets, {
      groups: groupIds.map((groupId) => ({ groupId, topics: null })),
    });
    return groups;
  }

  /** Sets the start offsets of a group without members, and creates the group if needed. Throws if a partition fails. */
  async alterOffsets(groupId: string, offsets: readonly NewOffset[]): Promise<void> {
    const topics = Array.from(groupByTopic(offsets), ([topicName, ofTopic]) => ({
      topicName,
      partitions: ofTopic.map(({ partition, offset }) => {
        return { partitionIndex: partition, startOffset: offset };
      }),
    }));
    const response = await withGroupCoordinator(this.client, groupId, (id) =>
      this.client.requestFrom(id, alterShareGroupOffsets, { groupId, topics }),
    );
    if (response.errorCode === ErrorCode.NON_EMPTY_GROUP) {
      const name = errorName(response.errorCode);
      throw new KafkaError(`group ${groupId} has become active: nothing was reset (${name})`);
    }
    checkResponse(`offsets of group ${groupId}`, response.errorCode, response.errorMessage);
    checkPartitions(response.responses);
  }

  /** Deletes the offsets of whole topics: the protocol cannot delete those of single partitions. */
  deleteOffsets(
    groupId: string,
    names: readonly string[],
  ): Promise<DeleteShareGroupOffsetsResponse> {
    const topics = [...new Set(names)].map((topicName) => ({ topicName }));
    return withGroupCoordinator(this.client, groupId, (id) =>
      this.client.requestFrom(id, deleteShareGroupOffsets, { groupId, topics }),
    );
  }
}

/** Returns the start offsets in the form of committed offsets. Omits partitions that the group has not fetched yet. */
export function startOffsets(offsets: readonly ShareOffset[]): Offsets {
  return offsetsByTopic(
    offsets.flatMap(({ topic, partition, startOffset: offset }) =>
      offset === null ? [] : [{ topic, partition, offset }],
    ),
  );
}

type TopicResults = {
  readonly topicName: string;
  readonly partitions: readonly {
    readonly partitionIndex: number;
    readonly errorCode: number;
    readonly errorMessage: string | null;
  }[];
};

function checkPartitions(topics: readonly TopicResults[]): void {
  for (const { topicName, partitions } of topics) {
    for (const { partitionIndex, errorCode, errorMessage } of partitions) {
      checkResponse(`the offset of ${topicName}-${partitionIndex}`, errorCode, errorMessage);
    }
  }
}

function offsetsOf({ topics }: GroupOffsets): ShareOffset[] {
  return topics
    .flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, startOffset, leaderEpoch, lag }) => {
        const ifKnown = (value: number): number | null =>
          startOffset >= 0 && value >= 0 ? value : null;
        return {
          topic,
          partition,
          startOffset: ifKnown(startOffset),
          leaderEpoch: ifKnown(leaderEpoch),
          lag: ifKnown(lag),
        };
      }),
    )
    .sort(compareTopicPartitions);
}
