/**
 * Maps a group id or transactional id to a partition of the coordinator's topic, exactly as Apache Kafka does:
 * Utils.abs of the key's hash code, modulo the partition count.
 */
import { javaHashCode } from '../../../base/text/java-hash.ts';

const INT_MIN = -2147483648;

export function coordinatorPartition(key: string, partitionCount: number): number {
  const hash = javaHashCode(key);
  // Integer.MIN_VALUE has no positive counterpart in Java, so Utils.abs maps it to 0.
  return (hash === INT_MIN ? 0 : Math.abs(hash)) % partitionCount;
}
