/**
 * Computes the partition counts of a topology's internal topics (Kafka's RepartitionTopics, CopartitionedTopicsEnforcer
 * and ChangelogTopics). Unless the application sets its count, a repartition topic gets that of the largest source of
 * the subtopology that writes it, or that of the topics it is co-partitioned with. A changelog topic gets one partition
 * per task.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import { inHashOrder } from '../../../../base/text/java-hash.ts';
import type { StreamsGroupTopologyValueSubtopology } from '../../../../protocol/generated/streams-group-records.ts';
import { JavaQueue } from './java-order.ts';

type Subtopology = Readonly<StreamsGroupTopologyValueSubtopology>;
type CountOf = (topic: string) => number;

/** Thrown when partition counts are inconsistent or cannot be determined. */
export class PartitionCountError extends Error {}

/**
 * Returns the partition count of each internal topic. `countExternal` returns the partition count of an existing topic.
 * Throws `PartitionCountError` if the counts are inconsistent or cannot be determined.
 */
export function countInternalPartitions(
  subtopologies: readonly Subtopology[],
  countExternal: (topic: string) => number | undefined,
): ReadonlyMap<string, number> {
  const counts = countRepartitionTopics(subtopologies, countExternal);
  const countOf: CountOf = (topic) => countExternal(topic) ?? counts.get(topic)!;
  copartition(subtopologies, countOf, counts);
  for (const subtopology of subtopologies) {
    const count = countTasks(subtopology, countOf);
    for (const { name } of subtopology.stateChangelogTopics) counts.set(name, count);
  }
  return counts;
}

/** Returns the number of tasks of a subtopology, which is the partition count of its largest source topic. */
export function countTasks(subtopology: Subtopology, countOf: CountOf): number {
  return sourcesOf(subtopology).reduce((most, topic) => Math.max(most, countOf(topic)), 0);
}

/** Returns a subtopology's distinct source topics, both external and repartition topics. */
export function sourcesOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...new Set([...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)])];
}

/**
 * Returns the partition count of each repartition topic. Unless the application sets the count, it is the largest known
 * count among the sources of the subtopology that writes the topic. As in Kafka, it is fixed as soon as any of those
 * sources has a count, even if a larger source gets its count later. Kafka repeats full passes over the subtopologies;
 * this function keeps that order, but revisits a subtopology only when one of its sources gets a count.
 */
function countRepartitionTopics(
  subtopologies: readonly Subtopology[],
  countExternal: (topic: string) => number | undefined,
): Map<string, number> {
  const counts: Map<string, number> = new Map();
  const readersByTopic: Map<string, number[]> = new Map();
  subtopologies.forEach(({ repartitionSourceTopics }, index) => {
    for (const { name, partitions } of repartitionSourceTopics) {
      if (partitions !== 0) counts.set(name, partitions);
      getOrMake(readersByTopic, name, () => []).push(index);
    }
  });
  const largestSource = (index: number): number => {
    const { sourceTopics, repartitionSourceTopics } = subtopologies[index]!;
    const known = repartitionSourceTopics.map(({ name }) => counts.get(name) ?? 0);
    return [...known, ...sourceTopics.map((topic) => countExternal(topic) ?? 0)].reduce(
      (a, b) => Math.max(a, b),
      0,
    );
  };
  const places = subtopologies.map((_, index) => index);
  const turns = new JavaQueue(
    places.filter((index) => largestSource(index) > 0),
    (turn) => turn,
  );
  for (let turn = turns.poll(); turn !== undefined; turn = turns.poll()) {
    const index = turn % subtopologies.length;
    const written = subtopologies[index]!.repartitionSinkTopics.filter((it) => !counts.has(it));
    const count = written.length === 0 ? 0 : largestSource(index);
    for (const topic of written) {
      counts.set(topic, count);
      for (const reader of readersByTopic.get(topic) ?? []) {
        const isPassed = reader <= index;
        turns.add(turn - index + reader + (isPassed ? subtopologies.length : 0));
      }
    }
  }
  checkAllCounted(subtopologies, counts);
  return counts;
}

function checkAllCounted(
  subtopologies: readonly Subtopology[],
  counts: ReadonlyMap<string, number>,
): void {
  const failed = 'Failed to compute number of partitions for all repartition topics';
  for (const { repartitionSinkTopics } of subtopologies) {
    if (repartitionSinkTopics.every((topic) => counts.has(topic))) continue;
    const why = 'There may be loops in the topology that cannot be resolved.';
    throw new PartitionCountError(`${failed}. ${why}`);
  }
  for (const { repartitionSourceTopics } of subtopologies) {
    if (repartitionSourceTopics.every(({ name }) => counts.has(name))) continue;
    const why = 'because a repartition source topic is never used as a sink topic.';
    throw new PartitionCountError(`${failed}, ${why}`);
  }
}

/**
 * Enforces equal partition counts for co-partitioned topics: repartition topics are adjusted, others must already
 * match.
 */
function copartition(
  subtopologies: readonly Subtopology[],
  countOf: CountOf,
  counts: Map<string, number>,
): void {
  const repartition = subtopologies.flatMap((it) => it.repartitionSourceTopics);
  const all = new Set(repartition.map(({ name }) => name));
  const fixed = new Set(
    repartition.filter(({ partitions }) => partitions !== 0).map(({ name }) => name),
  );
  const fixedCounts = new Set([...fixed].map(countOf));
  for (const topics of subtopologies.flatMap(copartitionGroups)) {
    const made = inHashOrder(topics.filter((topic) => all.has(topic)));
    const external = topics.filter((topic) => !all.has(topic));
    let wanted: number;
    if (external.length > 0) wanted = sameCount(new Set(external.map(countOf)), external, countOf);
    // Kafka requires all repartition topics with a fixed count to agree, even across copartition groups.
    else if (fixed.size > 0) wanted = sameCount(fixedCounts, made, countOf);
    else wanted = made.reduce((most, topic) => Math.max(most, countOf(topic)), 0);
    for (const topic of made) {
      const count = countOf(topic);
      counts.set(topic, wanted);
      if (!fixed.has(topic) || count === wanted) continue;
      const own = `Number of partitions [${count}] of repartition topic [${topic}]`;
      const others = `number of partitions [${wanted}] of the source topic`;
      throw new PartitionCountError(`${own} doesn't match ${others}.`);
    }
  }
}

/** Returns the topic names of each non-empty copartition group. */
function copartitionGroups(subtopology: Subtopology): string[][] {
  const { sourceTopics, repartitionSourceTopics, copartitionGroups: groups } = subtopology;
  return groups
    .map((group) => [
      ...group.sourceTopics.map((index) => sourceTopics[index]!),
      ...group.repartitionSourceTopics.map((index) => repartitionSourceTopics[index]!.name),
    ])
    .filter((topics) => topics.length > 0);
}

function sameCount(
  counts: ReadonlySet<number>,
  topics: readonly string[],
  countOf: CountOf,
): number {
  const [count, ...others] = counts;
  if (others.length === 0) return count!;
  const list = [...new Set(topics)].sort().map((topic) => `${topic}=${countOf(topic)}`);
  throw new PartitionCountError(
    `Following topics do not have the same number of partitions: [{${list.join(', ')}}]`,
  );
}
