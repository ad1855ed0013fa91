/** Reads the offsets of partitions from their leaders, and advances their log start offsets. */
import { ErrorCode } from '../../protocol/error-codes.ts';
import { deleteRecords } from '../../protocol/generated/delete-records.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP } from '../../protocol/list-offsets-timestamps.ts';
import type { Client } from '../client.ts';
import {
  fetchOffsets,
  groupByLeader,
  type ListedOffset,
  listOffsetsAt,
  type PartitionWithLeader,
  partitionsWithLeaders,
  type TopicPartition,
  topicPartitionKey,
} from '../partition-offsets.ts';
import { OPERATION_TIMEOUT_MS } from './requests.ts';

/** The value of `beforeOffset` that deletes all records up to the high watermark. */
export const ALL_RECORDS = -1;

type IsolationOptions = {
  /** `read_committed`: the latest offset is the last stable offset instead of the high watermark. */
  readonly isCommittedOnly?: boolean;
};

/** The log start offsets and end offsets of one topic, by partition. */
export type LogBounds = { readonly start: Map<number, number>; readonly end: Map<number, number> };
export type PartitionOffset = TopicPartition & { readonly offset: number };
/** Offsets by topic and partition. */
export type Offsets = Map<string, Map<number, number>>;
export type OffsetRange = { readonly start: number; readonly end: number };

export type DeletionTarget = PartitionWithLeader & {
  /** The first offset to keep, or `ALL_RECORDS`. */
  readonly beforeOffset: number;
};

export type Deletion = TopicPartition & {
  /** The new log start offset; -1 if the deletion failed. */
  readonly firstOffset: number;
  readonly errorCode: number;
};

export class OffsetAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /**
   * Returns a result for each partition, keyed by `topic-partition`. An unreachable leader is reported as an error code.
   *
   * @param timestamp A time in milliseconds, `EARLIEST_TIMESTAMP` or `LATEST_TIMESTAMP`.
   */
  list(
    partitions: readonly PartitionWithLeader[],
    timestamp: number,
    { isCommittedOnly = false }: IsolationOptions = {},
  ): Promise<Map<string, ListedOffset>> {
    return listOffsetsAt(this.client, partitions, timestamp, isCommittedOnly);
  }

  /**
   * Looks up the offsets for `timestamp` in partitions of one topic, and returns them by partition. Throws if the
   * lookup fails for any partition.
   */
  ofTopic(
    topic: MetadataResponseTopic,
    partitions: readonly number[],
    timestamp: number,
    { isCommittedOnly = false }: IsolationOptions = {},
  ): Promise<Map<number, number>> {
    return fetchOffsets(this.client, topic, partitions, timestamp, isCommittedOnly);
  }

  /** Returns the log start offset and end offset of each partition. Throws if the lookup fails for any partition. */
  async bounds(topic: MetadataResponseTopic, partitions: readonly number[]): Promise<LogBounds> {
    const start = await this.ofTopic(topic, partitions, EARLIEST_TIMESTAMP);
    const end = await this.ofTopic(topic, partitions, LATEST_TIMESTAMP);
    return { start, end };
  }

  /** Returns the start and end offsets of all partitions, keyed by `topic-partition`. Omits partitions that fail. */
  async ranges(topics: readonly MetadataResponseTopic[]): Promise<Map<string, OffsetRange>> {
    const partitions = topics.flatMap((topic) => partitionsWithLeaders(topic));
    const starts = successful(await this.list(partitions, EARLIEST_TIMESTAMP));
    const ends = successful(await this.list(partitions, LATEST_TIMESTAMP));
    const ranges = new Map<string, OffsetRange>();
    for (const [key, start] of starts) {
      const end = ends.get(key);
      if (end !== undefined) ranges.set(key, { start, end });
    }
    return ranges;
  }

  /** Returns end offsets, keyed by `topic-partition`. Omits partitions that do not exist or that fail. */
  async ends(
    partitions: readonly TopicPartition[],
    options?: IsolationOptions,
  ): Promise<Map<string, number>> {
    if (partitions.length === 0) return new Map();
    const wanted = new Set(partitions.map(topicPartitionKey));
    const names = new Set(partitions.map(({ topic }) => topic));
    const { topics } = await this.client.fetchMetadata([...names]);
    const existing = topics
      .flatMap((topic) => partitionsWithLeaders(topic))
      .filter((partition) => wanted.has(topicPartitionKey(partition)));
    return successful(await this.list(existing, LATEST_TIMESTAMP, options));
  }

  /**
   * Returns the end offsets of one topic by partition. Omits partitions that do not exist, and throws if the lookup
   * fails for an existing partition.
   */
  async endsOfTopic(name: string, partitions: readonly number[]): Promise<Map<number, number>> {
    const { topics } = await this.client.fetchMetadata([name]);
    if (topics[0]!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return new Map();
    return this.ofTopic(await this.client.getTopic(name, false), partitions, LATEST_TIMESTAMP);
  }

  /** Deletes the records before an offset. Returns a result for each target, in their order. */
  async deleteRecords(targets: readonly DeletionTarget[]): Promise<Deletion[]> {
    const results = new Map<string, { lowWatermark: number; errorCode: number }>();
    const byLeader = groupByLeader(targets.filter(({ leaderId }) => leaderId >= 0));
    await Promise.all(
      Array.from(byLeader, async ([leaderId, byTopic]) => {
        const response = await this.client.requestFrom(leaderId, deleteRecords, {
          topics: Array.from(byTopic, ([name, ofTopic]) => ({
            name,
            partitions: ofTopic.map(({ partition, beforeOffset }) => {
              return { partitionIndex: partition, offset: beforeOffset };
            }),
          })),
          timeoutMs: OPERATION_TIMEOUT_MS,
        });
        for (const { name: topic, partitions } of response.topics) {
          for (const result of partitions) {
            results.set(topicPartitionKey({ topic, partition: result.partitionIndex }), result);
          }
        }
      }),
    );
    return targets.map(({ topic, partition }) => {
      const result = results.get(topicPartitionKey({ topic, partition }));
      const errorCode = result?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE;
      return { topic, partition, firstOffset: result?.lowWatermark ?? -1, errorCode };
    });
  }
}

export function offsetsByTopic(offsets: Iterable<PartitionOffset>): Offsets {
  const byTopic: Offsets = new Map();
  for (const { topic, partition, offset } of offsets) {
    byTopic.set(topic, (byTopic.get(topic) ?? new Map<number, number>()).set(partition, offset));
  }
  return byTopic;
}

function successful(listed: ReadonlyMap<string, ListedOffset>): Map<string, number> {
  const offsets = new Map<string, number>();
  for (const [key, { offset, errorCode }] of listed) {
    if (errorCode === ErrorCode.NONE) offsets.set(key, offset);
  }
  return offsets;
}
