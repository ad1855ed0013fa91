/** Fetches the committed offsets of a group. */

import { ErrorCode } from '../protocol/error-codes.ts';
import type { OffsetFetchResponse } from '../protocol/generated/offset-fetch.ts';
import { offsetFetch } from './apis.ts';
import type { Client } from './client.ts';
import { checkResponse } from './kafka-error.ts';
import { groupByTopic, type TopicPartition } from './partition-offsets.ts';
import { offsetFetchRequest } from './request-builders.ts';
import { retry } from './retries.ts';

export type CommittedOffset = TopicPartition & {
  readonly offset: number;
  /** The leader epoch of the last consumed record, or -1 if the commit did not include it. */
  readonly leaderEpoch: number;
  readonly metadata: string;
};

export type CommittedOffsets = {
  /** The group's error code, or else the first error code of a partition. */
  readonly errorCode: number;
  /** The committed offsets. A partition without one is omitted. */
  readonly offsets: CommittedOffset[];
};

/**
 * Sends one OffsetFetch request. If `partitions` is null, it returns all offsets of the group. For listed partitions,
 * the error is UNSTABLE_OFFSET_COMMIT while an open transaction may still commit one of them (KIP-447), so that a
 * pending offset is never mistaken for a missing one.
 */
export async function sendOffsetFetch(
  client: Client,
  coordinatorId: number,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
): Promise<CommittedOffsets> {
  const topics =
    partitions === null
      ? null
      : [...groupByTopic(partitions)].map(([name, ofTopic]) => ({
          name,
          topicId: '',
          partitionIndexes: ofTopic.map(({ partition }) => partition),
        }));
  const request = offsetFetchRequest([groupId], topics);
  const response = await client.requestFrom(coordinatorId, offsetFetch, request);
  return committedOffsetsOf(response.groups[0] ?? response);
}

/**
 * Sends one OffsetFetch request for all offsets of many groups (KIP-709), and returns them by group id. A broker before
 * Kafka 3.0 reports no group.
 */
export async function sendOffsetFetches(
  client: Client,
  coordinatorId: number,
  groupIds: readonly string[],
): Promise<Map<string, CommittedOffsets>> {
  const request = offsetFetchRequest(groupIds, null);
  const { groups } = await client.requestFrom(coordinatorId, offsetFetch, request);
  return new Map(groups.map((group) => [group.groupId, committedOffsetsOf(group)]));
}

function committedOffsetsOf(
  group: OffsetFetchResponse | OffsetFetchResponse['groups'][number],
): CommittedOffsets {
  let { errorCode } = group;
  const offsets: CommittedOffset[] = [];
  for (const { name: topic, partitions: ofTopic } of group.topics) {
    for (const one of ofTopic) {
      if (errorCode === ErrorCode.NONE) errorCode = one.errorCode;
      const { partitionIndex, committedOffset, committedLeaderEpoch, metadata } = one;
      if (committedOffset < 0) continue;
      offsets.push({
        topic,
        partition: partitionIndex,
        offset: committedOffset,
        leaderEpoch: committedLeaderEpoch,
        metadata: metadata ?? '',
      });
    }
  }
  return { errorCode, offsets };
}

/**
 * Returns a group's committed offsets for `partitions`, or all of them if it is null. Retries retriable errors for
 * about two seconds, and throws a `KafkaError` if an error remains.
 */
export async function fetchCommittedOffsets(
  client: Client,
  groupId: string,
  partitions: readonly TopicPartition[] | null,
): Promise<CommittedOffset[]> {
  const { errorCode, offsets } = await retry(
    async () => {
      const coordinatorId = await client.findGroupCoordinator(groupId);
      return sendOffsetFetch(client, coordinatorId, groupId, partitions);
    },
    (committed) => committed.errorCode,
  );
  checkResponse(`committed offsets of ${groupId}`, errorCode, null);
  return offsets;
}
