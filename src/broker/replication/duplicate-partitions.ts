/**
 * Detects requests that list a partition twice. Apache Kafka stores request partitions in maps, so the last entry wins.
 * No current client sends duplicates on purpose, so the check is optimized for their absence.
 */

/** Returns whether an index occurs twice. Most clients send ascending indexes, possibly rotated, which needs no set. */
export function hasDuplicatePartition<P>(
  partitions: readonly P[],
  indexOf: (partition: P) => number,
): boolean {
  if (partitions.length < 2) return false;
  const first = indexOf(partitions[0]!);
  let previous = first;
  let turns = 0;
  for (let i = 1; i < partitions.length; i++) {
    const index = indexOf(partitions[i]!);
    if (index <= previous) turns++;
    previous = index;
  }
  if (turns === 0 || (turns === 1 && previous < first)) return false;
  return new Set(partitions.map(indexOf)).size < partitions.length;
}
