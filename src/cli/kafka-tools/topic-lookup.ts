/** Resolves the `--topic` option, a name or a pattern, to topics. */

import { javaHashCode } from '../../base/text/java-hash.ts';
import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { TopicPartition } from '../../client/partition-offsets.ts';
import { topicPattern } from '../topic-selection.ts';
import type { ToolOptions } from './tool-options.ts';

/**
 * Returns the sorted names of the topics that `--topic` matches. Throws if none matches, except with `--if-exists` or
 * `--list`.
 */
export async function findTopics(admin: Admin, options: ToolOptions): Promise<string[]> {
  const wanted = options.find('topic');
  // Kafka's tools also accept a comma-separated list.
  const pattern = wanted === undefined ? null : topicPattern(wanted.trim().replaceAll(',', '|'));
  const topics = await admin.topics.list();
  const names = topics
    .filter(({ isInternal }) => !(isInternal && options.has('exclude-internal')))
    .map(({ name }) => name!)
    .filter((name) => pattern?.test(name) ?? true);
  const mustExist = !options.has('if-exists') && !options.has('list');
  if (names.length === 0 && wanted && mustExist) {
    throw new UserError(`Topic '${wanted}' does not exist as expected`);
  }
  return names;
}

/** Computes `TopicPartition.hashCode`, which determines the order in which Kafka's tools print partitions. */
export function partitionHashCode({ topic, partition }: TopicPartition): number {
  return (Math.imul(31, 31 + partition) + javaHashCode(topic)) | 0;
}
