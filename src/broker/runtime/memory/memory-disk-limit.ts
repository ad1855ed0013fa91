import { totalmem } from 'node:os';
import type { KafkaConfig } from '../../core/config/kafka-config.ts';

/**
 * Returns `odradek.memory.bytes`. Its default is a quarter of the container's or machine's memory, which leaves room for a
 * cluster of three brokers, or for the tests that use the broker.
 */
export function memoryDiskLimit(config: KafkaConfig): number {
  const limitBytes = config.long('odradek.memory.bytes');
  if (limitBytes > 0) return limitBytes;
  return Math.floor(Math.min(process.constrainedMemory?.() || Infinity, totalmem()) / 4);
}
