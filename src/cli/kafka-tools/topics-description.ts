/** `odradek kafka-topics --describe`. The output matches Kafka's line for line, because scripts parse it. */

import { UserError } from '../../base/user-error.ts';
import type { Admin } from '../../client/admin/admin.ts';
import type { ConfigEntry } from '../../client/admin/configs.ts';
import { topicResource } from '../../client/admin/configs.ts';
import type { Reassignment } from '../../client/admin/partitions.ts';
import { checkResult } from '../../client/admin/result.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import { ConfigSource } from '../../protocol/config/config-source.ts';
import type { DescribeTopicPartitionsResponsePartition } from '../../protocol/generated/describe-topic-partitions.ts';
import { printLine } from '../output.ts';
import type { ToolOptions } from './tool-options.ts';
import { findTopics } from './topic-lookup.ts';

export const REPORTS: readonly string[] = [
  'under-replicated-partitions',
  'under-min-isr-partitions',
  'at-min-isr-partitions',
  'unavailable-partitions',
];

type Partition = DescribeTopicPartitionsResponsePartition & {
  readonly reassignment: Reassignment | undefined;
};
type Topic = { readonly name: string; readonly id: string; readonly partitions: Partition[] };

export async function describeTopics(admin: Admin, options: ToolOptions): Promise<void> {
  const names = await findDescribed(admin, options);
  if (names.length === 0) return;
  const topics = await fetchTopics(admin, names, options);
  const configsByTopic = await fetchConfigs(admin, names);
  const brokers = await admin.cluster.brokers();
  const liveBrokers = new Set(brokers.map(({ nodeId }) => nodeId));
  const isReport = REPORTS.some((report) => options.has(report));
  const onlyOverridden = options.has('topics-with-overrides');
  for (const topic of topics) {
    const configs = configsByTopic.get(topic.name) ?? [];
    const overridden = configs.filter(
      ({ configSource }) => configSource !== ConfigSource.DEFAULT_CONFIG,
    );
    if (!isReport && (!onlyOverridden || overridden.length > 0)) printTopic(topic, overridden);
    if (onlyOverridden) continue;
    const minIsr = Number(configs.find(({ name }) => name === 'min.insync.replicas')?.value ?? 1);
    for (const partition of topic.partitions) {
      const isPrinted = !isReport || isReported(partition, minIsr, liveBrokers, options);
      if (isPrinted) printPartition(topic.name, partition);
    }
  }
}

async function findDescribed(admin: Admin, options: ToolOptions): Promise<string[]> {
  const id = options.find('topic-id');
  if (id === undefined) return findTopics(admin, options);
  const topics = await admin.topics.list();
  const found = topics.find(({ topicId }) => topicId === id);
  if (found === undefined && !options.has('if-exists')) {
    throw new UserError(`TopicId '${id}' does not exist as expected`);
  }
  return found === undefined ? [] : [found.name!];
}

async function fetchTopics(
  admin: Admin,
  names: readonly string[],
  options: ToolOptions,
): Promise<Topic[]> {
  const listed = await admin.partitions.listReassignments();
  checkResult(listed);
  const reassignments = new Map(listed.reassignments.map((it) => [topicPartitionKey(it), it]));
  const limit = options.findNumber('partition-size-limit-per-response');
  const topics = await admin.topics.describeInDetail(names, limit);
  return topics.map(({ errorCode, name, topicId, partitions }) => {
    checkResult({ errorCode, errorMessage: null });
    const withReassignments = partitions.map((it) => {
      const key = topicPartitionKey({ topic: name!, partition: it.partitionIndex });
      return { ...it, reassignment: reassignments.get(key) };
    });
    return { name: name!, id: topicId, partitions: withReassignments };
  });
}

async function fetchConfigs(
  admin: Admin,
  names: readonly string[],
): Promise<Map<string, readonly ConfigEntry[]>> {
  const results = await admin.configs.describe(names.map(topicResource));
  for (const result of results) checkResult(result);
  return new Map(results.map(({ resourceName, configs }) => [resourceName, configs]));
}

/** Returns the replication factor, without the replicas that a reassignment is adding. */
function replicationFactor({ replicaNodes, reassignment }: Partition): number {
  if (reassignment === undefined) return replicaNodes.length;
  const { replicas, addingReplicas, removingReplicas } = reassignment;
  const changing = new Set([...addingReplicas, ...removingReplicas]);
  const isInProgress = replicaNodes.some((id) => changing.has(id));
  return isInProgress ? replicas.length - addingReplicas.length : replicaNodes.length;
}

function isReported(
  partition: Partition,
  minIsr: number,
  liveBrokers: ReadonlySet<number>,
  options: ToolOptions,
): boolean {
  const { leaderId, isrNodes } = partition;
  const isrCount = isrNodes.length;
  return (
    (options.has('under-replicated-partitions') && replicationFactor(partition) > isrCount) ||
    (options.has('under-min-isr-partitions') && (leaderId < 0 || isrCount < minIsr)) ||
    (options.has('at-min-isr-partitions') && isrCount === minIsr) ||
    (options.has('unavailable-partitions') && !liveBrokers.has(leaderId))
  );
}

function printTopic({ name, id, partitions }: Topic, overridden: readonly ConfigEntry[]): void {
  const configs = overridden.map((config) => `${config.name}=${config.value}`).join(',');
  printFields([
    ['Topic', name],
    ['TopicId', id],
    ['PartitionCount', partitions.length],
    ['ReplicationFactor', partitions[0] === undefined ? 0 : replicationFactor(partitions[0])],
    ['Configs', configs],
  ]);
}

function printPartition(topic: string, partition: Partition): void {
  const { leaderId, replicaNodes, isrNodes, reassignment } = partition;
  const fields: [string, string | number][] = [
    ['\tTopic', topic],
    ['Partition', partition.partitionIndex],
    ['Leader', leaderId < 0 ? 'none' : leaderId],
    ['Replicas', replicaNodes.join(',')],
    ['Isr', isrNodes.join(',')],
  ];
  if (reassignment !== undefined) {
    fields.push(['Adding Replicas', reassignment.addingReplicas.join(',')]);
    fields.push(['Removing Replicas', reassignment.removingReplicas.join(',')]);
  }
  fields.push(['Elr', partition.eligibleLeaderReplicas?.join(',') ?? 'N/A']);
  fields.push(['LastKnownElr', partition.lastKnownElr?.join(',') ?? 'N/A']);
  printFields(fields);
}

function printFields(fields: readonly (readonly [string, string | number])[]): void {
  printLine(fields.map(([name, value]) => `${name}: ${value}`).join('\t'));
}
