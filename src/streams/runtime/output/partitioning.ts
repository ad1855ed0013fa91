import { partitionOfKey } from '../../../client/producer/partitioner.ts';
import { BY_KEY, type OutputRecord } from '../../core/message.ts';

/**
 * Returns the partition of an output record: the explicit one, or murmur2 of the key. A record without a key uses its
 * task's partition number, which keeps such records in order and spreads them evenly.
 */
export function partitionOf(
  { partition, key, windowBytes }: Pick<OutputRecord, 'partition' | 'key' | 'windowBytes'>,
  partitionCount: number,
  taskPartition: number,
): number {
  if (partition !== BY_KEY) return partition;
  if (key === null) return taskPartition % partitionCount;
  if (partitionCount === 1) return 0;
  return partitionOfKey(windowBytes === 0 ? key : key.subarray(0, -windowBytes), partitionCount);
}
