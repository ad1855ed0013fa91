/**
 * The topology of a Kafka Streams application, as its first heartbeat reports it and `__consumer_offsets` stores it,
 * and its resolution against the cluster's topics: the number of tasks and the internal topics to create (KIP-1071,
 * StreamsTopology and ConfiguredTopology).
 */

import { inHashOrder } from '../../../../base/text/java-hash.ts';
import type { CreateTopicsRequestCreatableTopic } from '../../../../protocol/generated/create-topics.ts';
import type {
  StreamsGroupTopologyValue,
  StreamsGroupTopologyValueSubtopology,
} from '../../../../protocol/generated/streams-group-records.ts';
import { StreamsStatus } from '../../../../protocol/streams-status.ts';
import {
  countInternalPartitions,
  countTasks,
  PartitionCountError,
  sourcesOf,
} from './partition-counts.ts';

/** A stored topology. The heartbeat's `topology` field has the same shape and is stored unchanged. */
export type Topology = Readonly<StreamsGroupTopologyValue>;
export type Subtopology = Readonly<StreamsGroupTopologyValueSubtopology>;

/** Returns a topic's partition count, or `undefined` if the topic does not exist. */
export type FindPartitionCount = (topic: string) => number | undefined;

export type TopologyStatus = { readonly statusCode: number; readonly statusDetail: string };

export type ConfiguredSubtopology = {
  /** The number of tasks, which are numbered from 0. An individual source topic may have fewer partitions. */
  readonly numberOfTasks: number;
  /** True if the subtopology has changelog topics. Only stateful subtopologies get standby tasks. */
  readonly isStateful: boolean;
  /** The distinct source topics, both external and repartition topics. */
  readonly sourceTopics: readonly string[];
};

export type ConfiguredTopology = {
  readonly topologyEpoch: number;
  /**
   * The subtopologies in ascending order of id, or `null` while source topics are missing or incorrectly partitioned.
   */
  readonly subtopologyById: ReadonlyMap<string, ConfiguredSubtopology> | null;
  /** The missing internal topics, in CreateTopics format. A replication factor of -1 selects the broker's default. */
  readonly internalTopicsToCreate: readonly CreateTopicsRequestCreatableTopic[];
  /** The reason why no tasks can be assigned yet, or `null` if the topology is ready. */
  readonly status: TopologyStatus | null;
};

/** Returns the topics that must exist before any task can run. */
export function requiredTopics({ subtopologies }: Topology): ReadonlySet<string> {
  const topics: Set<string> = new Set();
  for (const { sourceTopics, repartitionSourceTopics, stateChangelogTopics } of subtopologies) {
    for (const topic of sourceTopics) topics.add(topic);
    for (const { name } of repartitionSourceTopics) topics.add(name);
    for (const { name } of stateChangelogTopics) topics.add(name);
  }
  return topics;
}

/**
 * Returns the message for STREAMS_INVALID_TOPOLOGY if the topology is invalid regardless of which topics exist, and
 * null otherwise. An example is a repartition topic that no subtopology writes, or that is written only in a cycle. The
 * caller must have checked that copartition groups refer to sources of their subtopology.
 */
export function findTopologyError({ subtopologies }: Topology): string | null {
  for (const { name, partitions } of subtopologies.flatMap((it) => it.repartitionSourceTopics)) {
    if (partitions >= 0) continue;
    const wanted = 'must have at least one partition, or 0 to derive the count from the topology';
    return `Repartition topic ${name} ${wanted}, but it is set to ${partitions}.`;
  }
  const external = new Set(subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const withoutJoins = subtopologies.map((it) => ({ ...it, copartitionGroups: [] }));
  try {
    countInternalPartitions(withoutJoins, (topic) => (external.has(topic) ? 1 : undefined));
    return null;
  } catch (error) {
    if (error instanceof PartitionCountError) return error.message;
    throw error;
  }
}

/** Resolves the topology against the topics that currently exist (InternalTopicManager). */
export function configureTopology(
  topology: Topology,
  findPartitionCount: FindPartitionCount,
): ConfiguredTopology {
  const none = { topologyEpoch: topology.epoch, subtopologyById: null, internalTopicsToCreate: [] };
  const external = new Set(topology.subtopologies.flatMap(({ sourceTopics }) => sourceTopics));
  const missing = [...external].filter((topic) => findPartitionCount(topic) === undefined).sort();
  if (missing.length > 0) {
    const statusDetail = `Source topics ${listTopics(missing)} are missing.`;
    return { ...none, status: { statusCode: StreamsStatus.MISSING_SOURCE_TOPICS, statusDetail } };
  }
  try {
    return configure(topology, findPartitionCount);
  } catch (error) {
    if (!(error instanceof PartitionCountError)) throw error;
    const statusCode = StreamsStatus.INCORRECTLY_PARTITIONED_TOPICS;
    return { ...none, status: { statusCode, statusDetail: error.message } };
  }
}

function configure(topology: Topology, findPartitionCount: FindPartitionCount): ConfiguredTopology {
  const byId = new Map(topology.subtopologies.map((it) => [it.subtopologyId, it]));
  // Visit subtopologies in Kafka's HashMap order, which affects the partition counts when joins depend on each other.
  const inOrder = inHashOrder(byId.keys()).map((id) => byId.get(id)!);
  const counts = countInternalPartitions(inOrder, findPartitionCount);
  const countOf = (topic: string): number => findPartitionCount(topic) ?? counts.get(topic)!;
  const subtopologyById: Map<string, ConfiguredSubtopology> = new Map();
  for (const id of [...byId.keys()].sort()) {
    const subtopology = byId.get(id)!;
    subtopologyById.set(id, {
      numberOfTasks: countTasks(subtopology, countOf),
      isStateful: subtopology.stateChangelogTopics.length > 0,
      sourceTopics: sourcesOf(subtopology),
    });
  }
  const internalTopicsToCreate = missingInternalTopics(topology, counts, findPartitionCount);
  const names = internalTopicsToCreate.map(({ name }) => name);
  const statusDetail = `Internal topics are missing: ${listTopics(names)}`;
  const status =
    names.length === 0 ? null : { statusCode: StreamsStatus.MISSING_INTERNAL_TOPICS, statusDetail };
  return { topologyEpoch: topology.epoch, subtopologyById, internalTopicsToCreate, status };
}

/**
 * Returns the internal topics to create. Throws `PartitionCountError` if an existing one has the wrong partition count.
 */
function missingInternalTopics(
  topology: Topology,
  counts: ReadonlyMap<string, number>,
  findPartitionCount: FindPartitionCount,
): CreateTopicsRequestCreatableTopic[] {
  const topicByName: Map<string, CreateTopicsRequestCreatableTopic> = new Map();
  for (const { repartitionSourceTopics, stateChangelogTopics } of topology.subtopologies) {
    for (const topic of [...repartitionSourceTopics, ...stateChangelogTopics]) {
      const { name, partitions, replicationFactor, topicConfigs } = topic;
      topicByName.set(name, {
        name,
        numPartitions: partitions === 0 ? counts.get(name)! : partitions,
        replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
        assignments: [],
        configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
      });
    }
  }
  for (const topic of inHashOrder(requiredTopics(topology))) {
    const found = findPartitionCount(topic);
    const expected = topicByName.get(topic)?.numPartitions;
    if (found === undefined || expected === undefined || found === expected) continue;
    const why = `expected ${expected}, found ${found}`;
    throw new PartitionCountError(
      `Existing topic ${topic} has different number of partitions: ${why}`,
    );
  }
  return inHashOrder(topicByName.keys())
    .filter((name) => findPartitionCount(name) === undefined)
    .map((name) => topicByName.get(name)!);
}

function listTopics(topics: readonly string[]): string {
  const rest = topics.length - 3;
  const more = rest > 0 ? ` and ${rest} additional topics` : '';
  return `${topics.slice(0, 3).join(', ')}${more}`;
}
