/** The subscribed topics and assigned partitions of consumer and share group members. Streams groups assign tasks instead. */
import { isSameList, isSameMap } from '../../../../base/collections/equality.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { ClusterView } from '../cluster-view.ts';

/** Partition numbers by topic id, ascending. */
export type Assignment = ReadonlyMap<Uuid, readonly number[]>;

export const EMPTY_TARGET: Assignment = new Map();

/** An entry of an assignment in records and responses. */
type WirePartitions = { topicId: Uuid; partitions: number[] };

export function wirePartitions(assignment: Assignment): WirePartitions[] {
  return [...assignment].map(([topicId, partitions]) => ({ topicId, partitions: [...partitions] }));
}

export function readPartitions(topics: readonly WirePartitions[]): Assignment {
  return new Map(
    topics.map(({ topicId, partitions }) => [topicId, partitions.sort((a, b) => a - b)]),
  );
}

export function isSameTarget(a: Assignment, b: Assignment | undefined): boolean {
  return a === b || (b !== undefined && isSameMap(a, b, isSameList));
}

/** Returns the ids of the named topics that exist. */
export function topicIdsOf(cluster: ClusterView, ...nameLists: (readonly string[])[]): Set<Uuid> {
  const ids: Set<Uuid> = new Set();
  for (const names of nameLists) {
    for (const name of names) {
      const topic = cluster.findTopicByName(name);
      if (topic !== undefined) ids.add(topic.topicId);
    }
  }
  return ids;
}
