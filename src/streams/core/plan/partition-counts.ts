/** Derives the number of tasks and the partition counts of internal topics from the input topics. */

import { TopologyError } from '../errors.ts';
import type { Node, SourceTopic } from './graph.ts';
import { matchPatterns } from './topic-patterns.ts';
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
  /** Returns the sources of a node among `inputTopics`, with one for each topic that a pattern matches. */
  readonly sourcesOf: (node: Node) => SourceTopic[];
};

export type Layout = {
  /**
   * The partition count of every topic of the application. The runtime updates the count of an output topic when
   * partitions are added.
   */
  readonly partitionCounts: Map<string, number>;
  /** The tasks, and the topics that patterns match. The runtime replaces both when other topics match. */
  tasks: readonly TaskSpec[];
  matchedTopics: readonly string[];
};

/**
 * Returns the tasks of a topology and the partition count of each of its topics.
 *
 * @param knownCounts The partition counts of the application's input and output topics, and of the topics that
 * patterns may match.
 * @throws {TopologyError} If joined topics have different partition counts, or partition their keys differently.
 */
export function planLayout(topology: Topology, knownCounts: ReadonlyMap<string, number>): Layout {
  const { graph, subtopologies, inputTopics, outputTopics } = topology;
  const matches = matchPatterns(topology, knownCounts.keys());
  const expand = (topic: string): string[] => matches.get(topic) ?? [topic];
  const topicsOf = ({ sources }: Subtopology): string[] =>
    sources.flatMap((it) => expand(it.topic));
  const matchedTopics = [...matches.values()].flat();
  const counts = new Map(
    [...inputTopics, ...outputTopics, ...matchedTopics].map((it) => [it, knownCounts.get(it)!]),
  );
  // Repartition topics are listed in creation order, so the counts of their upstream topics are already known,
  // unless a store puts the topic's writer and reader into one sub-topology.
  for (const [topic, { partitions }] of graph.repartitionByTopic) {
    const writers = subtopologies.filter(({ nodes }) => nodes.some((it) => it.sinkTopic === topic));
    const upstream = writers.flatMap(topicsOf).map((it) => counts.get(it) ?? 0);
    counts.set(topic, partitions ?? Math.max(1, ...upstream));
  }
  for (const groups of groupByShared(graph.copartitioned, (topics) => topics)) {
    copartition(topology, [...new Set(groups.flat().flatMap(expand))], counts);
  }
  const mismatch = graph.keyMismatches.find(({ topics }) =>
    topics.flatMap(expand).some((it) => counts.get(it)! > 1),
  );
  if (mismatch !== undefined) throw new TopologyError(mismatch.text);
  const tasks = subtopologies.flatMap((subtopology) => {
    const topics = topicsOf(subtopology);
    const taskCount = Math.max(...topics.map((topic) => counts.get(topic)!));
    for (const store of subtopology.stores.filter(hasChangelog)) {
      counts.set(changelogTopic(topology.applicationId, store), taskCount);
    }
    return Array.from({ length: taskCount }, (_, partition) => ({
      id: `${subtopology.id}_${partition}`,
      subtopology,
      partition,
      inputTopics: topics.filter((topic) => partition < counts.get(topic)!),
      sourcesOf: ({ sources = [] }: Node) =>
        sources
          .flatMap((source) =>
            expand(source.topic).map((topic) => (source.pattern ? { ...source, topic } : source)),
          )
          .filter(({ topic }) => partition < counts.get(topic)!),
    }));
  });
  return { partitionCounts: counts, tasks, matchedTopics };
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
