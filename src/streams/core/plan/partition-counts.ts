/** Derives the number of tasks and the partition counts of internal topics from the input topics. */
import { TopologyError } from '../errors.ts';
import {
  changelogTopic,
  groupByShared,
  hasChangelog,
  type Subtopology,
  type Topology,
} from './topology.ts';

export type TaskSpec = {
  /** The task id, `<sub-topology>_<partition>` as in Java, for example `0_2`. */
  readonly id: string;
  readonly subtopology: Subtopology;
  readonly partition: number;
  /**
   * The task's input topics: the sub-topology's source topics that have a partition with the task's partition number.
   */
  readonly inputTopics: readonly string[];
};

export type Layout = {
  /**
   * The partition count of every topic of the application. The runtime updates the count of an output topic when
   * partitions are added.
   */
  readonly partitionCounts: Map<string, number>;
  readonly tasks: readonly TaskSpec[];
};

/**
 * Returns the tasks of a topology and the partition count of each of its topics.
 *
 * @param knownCounts The partition counts of the application's input and output topics.
 * @throws {TopologyError} If joined topics have different partition counts, or partition their keys differently.
 */
export function planLayout(topology: Topology, knownCounts: ReadonlyMap<string, number>): Layout {
  const counts = new Map(knownCounts);
  const { graph, subtopologies } = topology;
  // Repartition topics are listed in creation order, so the counts of their upstream topics are already known,
  // unless a store puts the topic's writer and reader into one sub-topology.
  for (const [topic, { partitions }] of graph.repartitionByTopic) {
    const writers = subtopologies.filter(({ nodes }) => nodes.some((it) => it.sinkTopic === topic));
    const upstream = writers.flatMap(({ sources }) =>
      sources.map((it) => counts.get(it.topic) ?? 0),
    );
    counts.set(topic, partitions ?? Math.max(1, ...upstream));
  }
  for (const groups of groupByShared(graph.copartitioned, (topics) => topics)) {
    copartition(topology, [...new Set(groups.flat())], counts);
  }
  const mismatch = graph.keyMismatches.find(({ topics }) =>
    topics.some((it) => counts.get(it)! > 1),
  );
  if (mismatch !== undefined) throw new TopologyError(mismatch.text);
  const tasks = subtopologies.flatMap((subtopology) => {
    const topics = subtopology.sources.map((source) => source.topic);
    const taskCount = Math.max(...topics.map((topic) => counts.get(topic)!));
    for (const store of subtopology.stores.filter(hasChangelog)) {
      counts.set(changelogTopic(topology.applicationId, store), taskCount);
    }
    return Array.from({ length: taskCount }, (_, partition) => ({
      id: `${subtopology.id}_${partition}`,
      subtopology,
      partition,
      inputTopics: topics.filter((topic) => partition < counts.get(topic)!),
    }));
  });
  return { partitionCounts: counts, tasks };
}

/** Gives the repartition topics of a join the partition count of its other topics. */
function copartition({ graph }: Topology, topics: string[], counts: Map<string, number>): void {
  const fixed = topics.filter((topic) => {
    const repartition = graph.repartitionByTopic.get(topic);
    return repartition === undefined || repartition.partitions !== undefined;
  });
  if (new Set(fixed.map((topic) => counts.get(topic))).size > 1) {
    const list = fixed.map((topic) => `"${topic}" has ${counts.get(topic)}`).join(', ');
    throw new TopologyError(
      `joined topics must have the same number of partitions, but ${list}. Add repartition() to one side.`,
    );
  }
  const count = Math.max(...(fixed.length > 0 ? fixed : topics).map((topic) => counts.get(topic)!));
  for (const topic of topics) counts.set(topic, count);
}
