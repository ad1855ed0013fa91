/** Checks an application's topics at startup, creates its internal topics, and deletes them for a reset. */

import type { Admin } from '../../client/admin/admin.ts';
import type { Client } from '../../client/client.ts';
import { checkResponse, KafkaError } from '../../client/kafka-error.ts';
import { withRetries } from '../../client/retries.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import { type Layout, planLayout } from '../core/plan/partition-counts.ts';
import { allStores, type InternalTopic, type Topology } from '../core/plan/topology.ts';
import type { Settings } from './settings.ts';

const quoted = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(', ');

/**
 * Checks the application's topics, creates the missing internal topics, and returns the tasks and partition counts.
 *
 * @throws {TopologyError} If a topic is missing, or the partition counts do not fit the topology.
 */
export async function prepareTopics(
  client: Client,
  admin: Admin,
  topology: Topology,
  settings: Settings,
): Promise<Layout> {
  const existing = await admin.topics.list();
  const counts = new Map(existing.map(({ name, partitions }) => [name!, partitions.length]));
  const { inputTopics, outputTopics, internalTopics } = topology;
  for (const name of new Set([...inputTopics, ...outputTopics])) {
    if (!counts.get(name))
      counts.set(name, await findTopic(client, name, outputTopics.includes(name)));
  }
  if (!settings.ignoresUnusedChangelogs)
    await rejectUnusedChangelogs(admin, topology, [...counts.keys()]);
  const layout = planLayout(topology, new Map([...counts].filter(([, count]) => count > 0)));

  for (const { text } of topology.graph.keyMismatches)
    settings.logger.warn(`${text} The join works only with one partition.`);

  const missing = internalTopics.filter(({ name }) => !counts.get(name));
  const create = async (): Promise<void> => {
    const results = await admin.topics.create(
      missing.map(({ name, config }) => ({
        name,
        partitions: layout.partitionCounts.get(name),
        replicationFactor: settings.replicationFactor,
        configs: Object.entries(config),
      })),
    );
    for (const { name, errorCode, errorMessage } of results) {
      if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
      checkResponse(`creating internal topic "${name}"`, errorCode, errorMessage);
    }
  };
  if (missing.length > 0) await withRetries(client, create);
  await warnOfOtherConfigs(
    admin,
    topology,
    internalTopics.filter((it) => !missing.includes(it)),
    settings,
  );
  for (const { name } of internalTopics) {
    const actual = counts.get(name) || (await awaitCreated(client, name));
    const wanted = layout.partitionCounts.get(name);
    if (actual === wanted) continue;
    throw new TopologyError(
      `internal topic "${name}" has ${actual} partitions, but the input topics require ${wanted}. ` +
        'State cannot be repartitioned: reset the application.',
    );
  }
  return layout;
}

/** Warns if an existing internal topic lacks a config that the application sets, because configs apply only on creation. */
async function warnOfOtherConfigs(
  admin: Admin,
  topology: Topology,
  existing: readonly InternalTopic[],
  { logger }: Settings,
): Promise<void> {
  const configs = [
    topology.graph.options.topicConfig,
    ...allStores(topology).map((it) => it.settings?.changelog || {}),
  ];
  const keys = configs.flatMap(Object.keys);
  if (keys.length === 0) return;
  const resources = existing.map(({ name }) => ({ type: ConfigResourceType.TOPIC, name }));
  for (const { resourceName, configs: actual } of await admin.configs.describe(resources, {
    keys,
  })) {
    const { config } = existing.find((it) => it.name === resourceName)!;
    for (const { name, value } of actual) {
      if ((config[name] ?? value) === value) continue;
      logger.warn(
        `topic "${resourceName}" exists with ${name}=${value} instead of ${config[name]}: alter the topic`,
      );
    }
  }
}

const isUnknownTopic = (error: unknown): boolean =>
  error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;

/**
 * Returns the partition count of an input or output topic, and throws if the topic does not exist. As in Java, the
 * broker may auto-create an output topic.
 */
async function findTopic(client: Client, name: string, isOutput: boolean): Promise<number> {
  try {
    return (await client.getTopic(name, isOutput)).partitions.length;
  } catch (error) {
    if (!isUnknownTopic(error)) throw error;
    const role = isOutput ? 'output' : 'input';
    throw new TopologyError(
      `${role} topic "${name}" does not exist: create it before the application starts`,
    );
  }
}

/**
 * Waits until a new topic appears in the metadata, and returns its partition count. Brokers learn of a topic slightly
 * later than the controller.
 */
async function awaitCreated(client: Client, name: string): Promise<number> {
  const attempt = (): Promise<number> =>
    client.getTopic(name, false).then(
      (topic) => topic.partitions.length,
      (error: Error) => {
        throw isUnknownTopic(error) ? new KafkaError(error.message, { retriable: true }) : error;
      },
    );
  return withRetries(client, attempt);
}

/**
 * Throws if the application has a changelog topic that the topology does not use. A store that was renamed would
 * otherwise start empty, without any sign that its state was left behind.
 */
async function rejectUnusedChangelogs(
  admin: Admin,
  topology: Topology,
  topics: string[],
): Promise<void> {
  const prefix = `${topology.applicationId}-`;
  const { internalTopics, inputTopics, outputTopics } = topology;
  const used = new Set([...internalTopics.map((it) => it.name), ...inputTopics, ...outputTopics]);
  const candidates = topics.filter(
    (it) => it.startsWith(prefix) && it.endsWith('-changelog') && !used.has(it),
  );
  if (candidates.length === 0) return;
  // Ignore topics of other applications whose id starts with this one's, such as "shop-eu" for "shop".
  const others = (await admin.groups.list())
    .map((it) => `${it.groupId}-`)
    .filter((it) => it.length > prefix.length);
  const unused = candidates.filter((name) => !others.some((other) => name.startsWith(other)));
  if (unused.length === 0) return;
  throw new TopologyError(
    `the topology has no store for the changelog ${quoted(unused)}. If a step was renamed, its state would be ` +
      'lost: restore the name, delete the topic, or start with "ignoreUnusedChangelogs".',
  );
}

/**
 * Deletes the application's group with its offsets, then its internal topics, and returns the names of the deleted
 * topics. Throws if the group still has members.
 */
export async function resetApplication(admin: Admin, topology: Topology): Promise<string[]> {
  const { applicationId, internalTopics } = topology;
  const errorCode = await admin.groups.delete(applicationId);
  if (errorCode === ErrorCode.NON_EMPTY_GROUP) {
    throw new StreamsError(
      `application "${applicationId}" is still running: stop all its instances before a reset`,
    );
  }
  if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND)
    checkResponse(`deleting group "${applicationId}"`, errorCode);
  const results = await admin.topics.delete(internalTopics.map((it) => it.name));
  const deleted = results.filter((it) => it.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
  for (const it of deleted)
    checkResponse(`deleting topic "${it.name}"`, it.errorCode, it.errorMessage);
  return deleted.map((it) => it.name).sort();
}

/** Plans the tasks again for the topics that the patterns match now. Returns true if it has changed `layout`. */
export async function updateLayout(
  client: Client,
  admin: Admin,
  topology: Topology,
  settings: Settings,
  layout: Layout,
): Promise<boolean> {
  if (topology.patterns.length === 0) return false;
  const { tasks, matchedTopics, partitionCounts } = await prepareTopics(
    client,
    admin,
    topology,
    settings,
  );
  if (String(matchedTopics) === String(layout.matchedTopics)) return false;
  for (const topic of layout.matchedTopics) layout.partitionCounts.delete(topic);
  for (const [topic, count] of partitionCounts) {
    // The monitor updates the counts of output topics, because it also tells the producer.
    if (!layout.partitionCounts.has(topic)) layout.partitionCounts.set(topic, count);
  }
  Object.assign(layout, { tasks, matchedTopics });
  settings.logger.info(`the topic patterns now match ${quoted(matchedTopics)}`);
  return true;
}
