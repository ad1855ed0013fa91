/** Topic partitions, and the lookup of their offsets with one ListOffsets request per leader. */

import { getOrMake } from '../base/collections/maps.ts';
import { countText } from '../base/text/plural.ts';
import { ErrorCode } from '../protocol/error-codes.ts';
import { listOffsets } from '../protocol/generated/list-offsets.ts';
import type { MetadataResponseTopic } from '../protocol/generated/metadata.ts';
import type { Client } from './client.ts';
import { checkResponse, KafkaError } from './kafka-error.ts';

const TIMEOUT_MS = 30_000;

export type TopicPartition = { readonly topic: string; readonly partition: number };

/** The offsets of a partition from `start` up to, but not including, `end`. */
export type Range = TopicPartition & { readonly start: number; readonly end: number };

/** Where a consumer reads next in a partition. */
export type Position = TopicPartition & {
  nextOffset: number;
  /** The leader epoch of the record before `nextOffset`, if it is known. */
  leaderEpoch?: number | undefined;
  /** The id of the topic to which `nextOffset` refers, if it is known. */
  topicId?: string | undefined;
};

export type PartitionWithLeader = TopicPartition & { readonly leaderId: number };

/** Returns `topic-partition`, as Kafka prints it. It is unique, because only a number follows the last dash. */
export function topicPartitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

/** Returns an error message such as `partition 3 does not exist: orders has 1 partition`. */
export function noPartitionText({ topic, partition }: TopicPartition, count: number): string {
  return `partition ${partition} does not exist: ${topic} has ${countText(count, 'partition')}`;
}

/** Returns the topic's partitions with their leaders: all of them, or the `wanted` ones. */
export function partitionsWithLeaders(
  topic: MetadataResponseTopic,
  wanted: readonly number[] | null = null,
): PartitionWithLeader[] {
  const isWanted = wanted === null ? null : new Set(wanted);
  return topic.partitions
    .filter(({ partitionIndex }) => isWanted?.has(partitionIndex) ?? true)
    .map(({ partitionIndex, leaderId }) => ({
      topic: topic.name!,
      partition: partitionIndex,
      leaderId,
    }));
}

/** Orders partitions by topic name and then by partition number. */
export function compareTopicPartitions(a: TopicPartition, b: TopicPartition): number {
  if (a.topic === b.topic) return a.partition - b.partition;
  return a.topic < b.topic ? -1 : 1;
}

export function groupByTopic<Place extends TopicPartition>(
  places: readonly Place[],
): Map<string, Place[]> {
  const byTopic: Map<string, Place[]> = new Map();
  for (const place of places) getOrMake(byTopic, place.topic, () => []).push(place);
  return byTopic;
}

/** Groups partitions by leader and then by topic, as requests need them. */
export function groupByLeader<Led extends PartitionWithLeader>(
  partitions: readonly Led[],
): Map<number, Map<string, Led[]>> {
  const byLeader: Map<number, Map<string, Led[]>> = new Map();
  for (const partition of partitions) {
    const byTopic = getOrMake(byLeader, partition.leaderId, () => new Map<string, Led[]>());
    getOrMake(byTopic, partition.topic, () => []).push(partition);
  }
  return byLeader;
}

export type ListedOffset = {
  /** The offset found, or -1 if no record has the requested timestamp or a later one. */
  readonly offset: number;
  readonly errorCode: number;
};

/**
 * Looks up the offset for `timestamp` in every partition, keyed by `topicPartitionKey`. A partition without a reachable
 * leader gets LEADER_NOT_AVAILABLE, so that the other results are not lost.
 */
export async function listOffsetsAt(
  client: Client,
  partitions: readonly PartitionWithLeader[],
  timestamp: number,
  isCommittedOnly: boolean = false,
): Promise<Map<string, ListedOffset>> {
  const listed: Map<string, ListedOffset> = new Map();
  const askLeader = async (leaderId: number, byTopic: Map<string, PartitionWithLeader[]>) => {
    const response = await client.requestFrom(leaderId, listOffsets, {
      replicaId: -1,
      isolationLevel: isCommittedOnly ? 1 : 0,
      timeoutMs: TIMEOUT_MS,
      topics: [...byTopic].map(([name, ofTopic]) => ({
        name,
        partitions: ofTopic.map(({ partition }) => ({
          partitionIndex: partition,
          currentLeaderEpoch: -1,
          timestamp,
        })),
      })),
    });
    for (const { name, partitions: answers } of response.topics) {
      for (const { partitionIndex, errorCode, offset } of answers) {
        listed.set(topicPartitionKey({ topic: name, partition: partitionIndex }), {
          offset,
          errorCode,
        });
      }
    }
  };
  const byLeader = groupByLeader(partitions.filter(({ leaderId }) => leaderId >= 0));
  await Promise.all(
    [...byLeader].map(async ([leaderId, topics]) => {
      try {
        await askLeader(leaderId, topics);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
      }
    }),
  );
  for (const partition of partitions) {
    const place = topicPartitionKey(partition);
    if (!listed.has(place)) {
      listed.set(place, { offset: -1, errorCode: ErrorCode.LEADER_NOT_AVAILABLE });
    }
  }
  return listed;
}

/** Returns the offsets of one topic by partition. Throws if the lookup fails for any of them. */
export async function fetchOffsets(
  client: Client,
  topic: MetadataResponseTopic,
  partitions: readonly number[],
  timestamp: number,
  isCommittedOnly: boolean,
): Promise<Map<number, number>> {
  const wanted = partitionsWithLeaders(topic, partitions);
  const listed = await listOffsetsAt(client, wanted, timestamp, isCommittedOnly);
  return new Map(
    wanted.map((partition) => {
      const place = topicPartitionKey(partition);
      const { offset, errorCode } = listed.get(place)!;
      checkResponse(`offsets of ${place}`, errorCode, null);
      return [partition.partition, offset];
    }),
  );
}
