/** Lists, describes, creates and deletes topics, and adds partitions to them. */
import { ZERO_UUID } from '../../base/uuid.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import {
  type CreatePartitionsResponse,
  createPartitions,
} from '../../protocol/generated/create-partitions.ts';
import { type CreateTopicsResponse, createTopics } from '../../protocol/generated/create-topics.ts';
import { deleteTopics } from '../../protocol/generated/delete-topics.ts';
import {
  type DescribeTopicPartitionsResponse,
  describeTopicPartitions,
} from '../../protocol/generated/describe-topic-partitions.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import type { Client } from '../client.ts';
import { OPERATION_TIMEOUT_MS } from './requests.ts';
import type { Result } from './result.ts';

/** Selects `num.partitions` or `default.replication.factor` of the broker. */
const BROKER_DEFAULT = -1;
/** `max.request.partition.size.limit` of Kafka's admin client. */
const PARTITIONS_PER_RESPONSE = 2000;
/** The page size of `iterate`. A broker describes this many partitions in a few milliseconds. */
const PARTITIONS_PER_PAGE = 500;

export type ReplicaAssignment = { readonly partitionIndex: number; readonly brokerIds: number[] };

export type NewTopic = {
  readonly name: string;
  /** The number of partitions. Default: the broker's `num.partitions`. */
  readonly partitions?: number | undefined;
  /** The number of replicas of each partition. Default: the broker's `default.replication.factor`. */
  readonly replicationFactor?: number | undefined;
  /** The replicas of each partition, in place of `partitions` and `replicationFactor`. */
  readonly assignments?: readonly ReplicaAssignment[];
  /** The topic's configs as pairs of name and value: a `Map`, or `Object.entries(...)`. */
  readonly configs?: Iterable<readonly [name: string, value: string | null]>;
};

export type NewPartitions = {
  readonly name: string;
  /** The total number of partitions afterwards. */
  readonly count: number;
  /** The replicas of each added partition. By default the controller chooses them. */
  readonly assignments?: readonly (readonly number[])[] | undefined;
};

export type CreatedTopic = CreateTopicsResponse['topics'][number];
export type DeletedTopic = Result & { readonly name: string };
export type TopicDetails = DescribeTopicPartitionsResponse['topics'][number];

export class TopicAdmin {
  private readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns all topics, internal ones included, sorted by name and partition. */
  async list(): Promise<MetadataResponseTopic[]> {
    return sorted((await this.client.fetchMetadata(null)).topics);
  }

  /**
   * Like `list`, but fetches a page at a time (KIP-966), so that no single response keeps a broker busy for long. A topic that
   * is created or deleted meanwhile may be missing or included. A broker older than Kafka 3.8 sends all topics at once.
   */
  async *iterate(): AsyncGenerator<MetadataResponseTopic> {
    const connection = await this.client.connectionToAny();
    if (connection.supportsApi(describeTopicPartitions))
      yield* this.followCursor([], PARTITIONS_PER_PAGE);
    else yield* await this.list();
  }

  /** Returns the names of all topics, sorted. It fetches them a page at a time with `iterate`. */
  async names(): Promise<string[]> {
    const names: string[] = [];
    for await (const { name } of this.iterate()) names.push(name!);
    return names;
  }

  /**
   * Returns the current metadata of the topics, sorted by name and partition, without waiting for leaders. An unknown
   * topic has an error code.
   */
  async describe(names: readonly string[]): Promise<MetadataResponseTopic[]> {
    return sorted((await this.client.fetchMetadata(names)).topics);
  }

  /** Like `describe`, for one topic. */
  async describeOne(name: string): Promise<MetadataResponseTopic> {
    return (await this.describe([name]))[0]!;
  }

  /** Like `describe`, with `topicAuthorizedOperations` filled in (KIP-430). */
  async describeWithOperations(names: readonly string[]): Promise<MetadataResponseTopic[]> {
    return sorted((await this.client.fetchMetadata(names, false, true)).topics);
  }

  /**
   * Returns a topic's metadata once all its partitions have leaders. Throws if the topic does not exist, or if a
   * partition still has no leader after about two seconds.
   */
  withLeaders(name: string): Promise<MetadataResponseTopic> {
    return this.client.getTopic(name, false);
  }

  /** Like `withLeaders`, for several topics. */
  allWithLeaders(names: readonly string[]): Promise<MetadataResponseTopic[]> {
    return this.client.getTopics(names);
  }

  /** Like `describe`, with the eligible leader replicas (KIP-966), which are null before Kafka 3.8. Reads all pages. */
  async describeInDetail(
    names: readonly string[],
    responsePartitionLimit: number = PARTITIONS_PER_RESPONSE,
  ): Promise<TopicDetails[]> {
    if (!(await this.client.connectionToAny()).supportsApi(describeTopicPartitions)) {
      const unknown = { eligibleLeaderReplicas: null, lastKnownElr: null };
      return (await (names.length === 0 ? this.list() : this.describe(names))).map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((partition) => ({ ...partition, ...unknown })),
      }));
    }
    const topics: TopicDetails[] = [];
    for await (const topic of this.followCursor(names, responsePartitionLimit)) topics.push(topic);
    return topics;
  }

  /**
   * Pages through DescribeTopicPartitions and yields each topic once, with all its partitions. An empty `names` selects
   * all topics.
   */
  private async *followCursor(
    names: readonly string[],
    responsePartitionLimit: number,
  ): AsyncGenerator<TopicDetails> {
    let cursor: DescribeTopicPartitionsResponse['nextCursor'] = null;
    /** The topic whose remaining partitions are on the next page. */
    let split: TopicDetails | undefined;
    /**
     * The topics already returned with an error. Kafka repeats an unauthorized topic on each page until the cursor has
     * passed it.
     */
    const failed = new Set<string | null>();
    do {
      const first = cursor?.topicName ?? '';
      const topics = names.filter((name) => name >= first).map((name) => ({ name }));
      const page: DescribeTopicPartitionsResponse = await this.client.request(
        describeTopicPartitions,
        { topics, responsePartitionLimit, cursor },
      );
      cursor = page.nextCursor;
      for (const topic of page.topics) {
        if (failed.has(topic.name)) continue;
        if (topic.errorCode !== ErrorCode.NONE) failed.add(topic.name);
        if (topic.name === split?.name)
          topic.partitions = split.partitions.concat(topic.partitions);
        if (topic.name === cursor?.topicName) split = topic;
        else yield topic;
      }
    } while (cursor !== null);
  }

  /** Creates topics, and returns a result for each. Other brokers may learn of a new topic a moment later. */
  async create(
    topics: readonly NewTopic[],
    { validateOnly = false }: { readonly validateOnly?: boolean } = {},
  ): Promise<CreatedTopic[]> {
    const response = await this.client.request(createTopics, {
      topics: topics.map((topic) => ({
        name: topic.name,
        numPartitions: topic.partitions ?? BROKER_DEFAULT,
        replicationFactor: topic.replicationFactor ?? BROKER_DEFAULT,
        assignments: [...(topic.assignments ?? [])],
        configs: Array.from(topic.configs ?? [], ([name, value]) => ({ name, value })),
      })),
      timeoutMs: OPERATION_TIMEOUT_MS,
      validateOnly,
    });
    return response.topics;
  }

  /** Like `create`, for one topic. */
  async createOne(
    topic: NewTopic,
    options?: { readonly validateOnly?: boolean },
  ): Promise<CreatedTopic> {
    return (await this.create([topic], options))[0]!;
  }

  /** Deletes topics, and returns a result for each. */
  async delete(names: readonly string[]): Promise<DeletedTopic[]> {
    if (names.length === 0) return [];
    const { responses } = await this.client.request(deleteTopics, {
      topics: names.map((name) => ({ name, topicId: ZERO_UUID })),
      topicNames: [...names],
      timeoutMs: OPERATION_TIMEOUT_MS,
    });
    return responses.map(({ name, errorCode, errorMessage }) => {
      return { name: name ?? '', errorCode, errorMessage };
    });
  }

  /** Increases the partition counts of topics, and returns a result for each topic. */
  async addPartitions(
    topics: readonly NewPartitions[],
  ): Promise<CreatePartitionsResponse['results']> {
    const { results } = await this.client.request(createPartitions, {
      topics: topics.map(({ name, count, assignments }) => ({
        name,
        count,
        assignments: assignments?.map((brokerIds) => ({ brokerIds: [...brokerIds] })) ?? null,
      })),
      timeoutMs: OPERATION_TIMEOUT_MS,
      validateOnly: false,
    });
    return results;
  }
}

function sorted(topics: MetadataResponseTopic[]): MetadataResponseTopic[] {
  for (const { partitions } of topics) {
    partitions.sort((a, b) => a.partitionIndex - b.partitionIndex);
  }
  return topics.sort((a, b) => (a.name! < b.name! ? -1 : 1));
}
