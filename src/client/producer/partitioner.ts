/** Chooses partitions as the default partitioner of Kafka's Java producer does: by the murmur2 hash of the key. */
import { murmur2 } from '../../protocol/murmur2.ts';

export function partitionOfKey(key: Buffer, partitionCount: number): number {
  return (murmur2(key) & 0x7fffffff) % partitionCount;
}

/**
 * Picks the partition for a record without a key, round-robin: the first partition from index `turn` on that has a
 * leader, or the one at `turn` if none has.
 */
export function roundRobinPartition(
  partitions: readonly { readonly leaderId: number }[],
  turn: number,
): number {
  const { length } = partitions;
  for (let i = 0; i < length; i++) {
    const partition = (turn + i) % length;
    if (partitions[partition]!.leaderId >= 0) return partition;
  }
  return turn % length;
}
