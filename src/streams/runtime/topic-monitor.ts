/** The background checks and cleanup of an instance's topics. */

import type { Admin } from '../../client/admin/admin.ts';
import type { FetchedBatch } from '../../client/consumer/fetched-batch.ts';
import { checkResponse } from '../../client/kafka-error.ts';
import { partitionOfKey } from '../../client/producer/partitioner.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { MetadataResponseTopic } from '../../protocol/generated/metadata.ts';
import { StreamsError } from '../core/errors.ts';
import type { Layout } from '../core/plan/partition-counts.ts';
import { matchPatterns } from '../core/plan/topic-patterns.ts';
import type { Topology } from '../core/plan/topology.ts';
import { recordsOf } from './batch-records.ts';
import type { RunningTask } from './task-set.ts';

/**
 * The number of records per joined topic that are checked for being in their key's murmur2 partition. The first record
 * of each batch is sampled.
 */
const SAMPLES_PER_TOPIC = 20;

type MonitorEvents = {
  readonly warn: (message: string) => void;
  /** Called when an output topic has gained partitions. The producer must know them before it gets records for them. */
  readonly onOutputGrown: (topic: MetadataResponseTopic) => void;
  /** Called when the patterns match other topics than the layout has. */
  readonly onMatchesChanged: () => void;
};

export class TopicMonitor {
  /** The warning for each joined topic that is not partitioned by murmur2, by topic name. */
  readonly partitionerWarnings: Map<string, string> = new Map();
  private readonly admin: Admin;
  private readonly topology: Topology;
  private readonly layout: Layout;
  private readonly events: MonitorEvents;
  private readonly samplesLeftByTopic: Map<string, number>;

  constructor(admin: Admin, topology: Topology, layout: Layout, events: MonitorEvents) {
    this.admin = admin;
    this.topology = topology;
    this.layout = layout;
    this.events = events;
    const sources = topology.subtopologies.flatMap((it) => it.sources);
    const joined = new Set(topology.graph.copartitioned.filter((it) => it.length > 1).flat());
    const checked = sources.filter(
      ({ topic, keyCodec }) => joined.has(topic) && !keyCodec.windowBytes,
    );
    this.samplesLeftByTopic = new Map(checked.map(({ topic }) => [topic, SAMPLES_PER_TOPIC]));
  }

  /**
   * Warns if a sampled record of a joined topic is not in its key's murmur2 partition. This is not an error, because a
   * join also works if all its topics use the same custom partitioner.
   */
  checkPartitioner(batch: FetchedBatch): void {
    const { topic, partition } = batch;
    const samplesLeft = this.samplesLeftByTopic.get(topic);
    if (!samplesLeft) return;
    this.samplesLeftByTopic.set(topic, samplesLeft - 1);
    const [first] = recordsOf(batch);
    if (
      !first?.key ||
      partitionOfKey(first.key, this.layout.partitionCounts.get(topic)!) === partition
    )
      return;
    const warning =
      `Topic "${topic}" is joined, but is not partitioned by murmur2 of the key, so the join may miss records. ` +
      'Producers that use librdkafka need partitioner=murmur2_random; otherwise add repartition().';
    this.samplesLeftByTopic.delete(topic);
    this.partitionerWarnings.set(topic, warning);
    this.events.warn(warning);
  }

  /**
   * Deletes the processed records of repartition topics, which have unlimited retention, and refreshes the partition
   * counts of output topics. Throws if an input or repartition topic has gained partitions.
   */
  async run(tasks: readonly RunningTask[]): Promise<void> {
    const { repartitionByTopic } = this.topology.graph;
    const { internalTopics, patterns } = this.topology;
    if (patterns.length > 0) {
      const matched = [
        ...matchPatterns(this.topology, await this.admin.topics.names()).values(),
      ].flat();
      if (String(matched) !== String(this.layout.matchedTopics))
        return this.events.onMatchesChanged();
    }
    const inputTopics = [...this.topology.inputTopics, ...this.layout.matchedTopics];
    const isInternal = (topic: string): boolean => internalTopics.some((it) => it.name === topic);
    const outputTopics = [...this.layout.partitionCounts.keys()].filter((it) => !isInternal(it));
    const targets = tasks.flatMap(({ task: { partition }, committed }) =>
      [...committed]
        .filter(([topic]) => repartitionByTopic.has(topic))
        .map(([topic, beforeOffset]) => ({ topic, partition, beforeOffset })),
    );
    const topics = await this.admin.topics.describe([
      ...new Set([...inputTopics, ...outputTopics, ...repartitionByTopic.keys()]),
    ]);
    const partitionsByTopic = new Map(topics.map(({ name, partitions }) => [name!, partitions]));
    for (const metadata of topics) {
      const topic = metadata.name!;
      const { length } = metadata.partitions;
      const known = this.layout.partitionCounts.get(topic)!;
      if (length <= known) continue;
      if (!outputTopics.includes(topic) || inputTopics.includes(topic)) {
        throw new StreamsError(
          `topic "${topic}" has grown from ${known} to ${length} partitions: restart the application`,
        );
      }
      this.events.onOutputGrown(metadata);
      this.layout.partitionCounts.set(topic, length);
    }
    const led = targets.map((it) => ({
      ...it,
      leaderId: partitionsByTopic.get(it.topic)?.[it.partition]?.leaderId ?? -1,
    }));
    for (const { topic, errorCode } of await this.admin.offsets.deleteRecords(led)) {
      if (errorCode !== ErrorCode.OFFSET_OUT_OF_RANGE)
        checkResponse(`deleting processed records of "${topic}"`, errorCode);
    }
  }
}
