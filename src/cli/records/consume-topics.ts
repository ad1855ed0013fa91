/** The topics that a consume command reads: selects them, waits for them, and notices when they change. */
import { UserError } from '../../base/user-error.ts';
import type { Client } from '../../client/client.ts';
import { UnavailableError } from '../../client/kafka-error.ts';
import {
  partitionsWithLeaders,
  type TopicPartition,
  topicPartitionKey,
} from '../../client/partition-offsets.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { selectTopics, type TopicSelection } from '../topic-selection.ts';

export class ConsumeTopics {
  topics: readonly MetadataResponseTopic[] = [];
  private readonly client: Client;
  private readonly selection: TopicSelection;
  private readonly wantedPartitions: readonly number[] | null;
  /** The `topicPartitionKey` of the partitions that existed when the command started. */
  private readonly initial: Set<string> = new Set();

  /**
   * Creates the topic set of a consume command. `wantedPartitions` lists the partitions to read, or is null for all.
   */
  constructor(
    client: Client,
    selection: TopicSelection,
    wantedPartitions: readonly number[] | null,
  ) {
    this.client = client;
    this.selection = selection;
    this.wantedPartitions = wantedPartitions;
  }

  get names(): string[] {
    return this.topics.map(({ name }) => name!);
  }

  /** Returns the partitions to read. Throws if a wanted partition does not exist. */
  partitions(): TopicPartition[] {
    return this.topics.flatMap((topic) => {
      const last = topic.partitions.length - 1;
      const missing = this.wantedPartitions?.find((partition) => partition > last);
      if (missing !== undefined) {
        throw new UserError(
          `${topic.name}: partition ${missing} does not exist: the last partition is ${last}`,
        );
      }
      return partitionsWithLeaders(topic, this.wantedPartitions);
    });
  }

  /**
   * Returns whether the partition existed when the command started. The start options apply only to such partitions; a
   * partition that is added later is read from its beginning.
   */
  isInitial(partition: TopicPartition): boolean {
    return this.initial.has(topicPartitionKey(partition));
  }

  markAsInitial(): void {
    for (const topic of this.topics) {
      for (const partition of partitionsWithLeaders(topic))
        this.initial.add(topicPartitionKey(partition));
    }
  }

  /** Asks the broker to create the missing topics, and returns whether all exist. */
  async create(): Promise<boolean> {
    const names = await selectTopics(this.client, this.selection);
    const { topics } = await this.client.fetchCreatedMetadata(names);
    this.topics = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE);
    return names.length > 0 && this.topics.length === names.length;
  }

  /** Loads the metadata of the selected topics. */
  async load(): Promise<void> {
    const names = await selectTopics(this.client, this.selection);
    if (names.length === 0) {
      const patterns = 'a pattern is a regular expression for the whole name, such as orders.*';
      throw new UserError(`no topic matches: ${patterns}`);
    }
    this.topics = await this.client.lookUpTopics(names);
  }

  /**
   * Returns the partitions of topics that were deleted and recreated, which is detected by a changed topic id. Throws a
   * retriable `UnavailableError` if a topic is missing, because an in-memory broker restarts without its topics.
   */
  async findRecreated(): Promise<TopicPartition[]> {
    const names = await selectTopics(this.client, this.selection);
    const { topics } = await this.client.fetchMetadata(names);
    const missing = topics.find(
      ({ errorCode }) => errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    );
    if (missing !== undefined || names.length === 0) {
      throw new UnavailableError(`topic ${missing?.name ?? ''} does not exist any more`);
    }
    const idByName = new Map(topics.map(({ name, topicId }) => [name, topicId]));
    const recreated = this.topics
      .filter(({ name, topicId }) => (idByName.get(name) ?? topicId) !== topicId)
      .flatMap((topic) => partitionsWithLeaders(topic));
    for (const partition of recreated) this.initial.delete(topicPartitionKey(partition));
    return recreated;
  }
}
