/** Topic configs, broker configs, and the dynamic defaults of all brokers, which version 3 calls cluster configs. */

import { randomUUID } from 'node:crypto';
import { inBatches } from '../../base/collections/batches.ts';
import type {
  ConfigChange,
  ConfigEntry,
  ConfigResource,
  DescribedConfigs,
} from '../../client/admin/configs.ts';
import { configSourceName, topicResource } from '../../client/admin/configs.ts';
import { ConfigSource } from '../../protocol/config/config-source.ts';
import { ConfigResourceType } from '../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import { fieldsOf, findFlag, findText, getItems, getText } from '../json-body.ts';
import { checkKafkaReply, kafkaReplyError, unprocessable } from '../rest-error.ts';
import { findBroker } from './clusters.ts';
import {
  type Cluster,
  collection,
  type HandlerContext,
  notFound,
  streamedCollection,
} from './resource.ts';
import { findTopic } from './topics.ts';

/**
 * The number of topics in one DescribeConfigs request. It is small, so that a request blocks the broker for only a few
 * milliseconds.
 */
const TOPICS_PER_REQUEST = 50;

type DescribedConfig = Pick<
  ConfigEntry,
  'name' | 'value' | 'readOnly' | 'configSource' | 'isSensitive' | 'synonyms'
>;

/** The topic, broker or cluster that configs belong to. */
type Owner = {
  readonly kind: 'KafkaTopicConfig' | 'KafkaBrokerConfig' | 'KafkaClusterConfig';
  readonly resource: ConfigResource;
  /** The URL's segments below the cluster. */
  readonly path: readonly (string | number)[];
  readonly name: readonly (readonly [string, string | number])[];
  /** The key that precedes a config's name in its Confluent resource name, as in `…/config=retention.ms`. */
  readonly configKind: 'config' | 'broker-config';
  readonly fields: object;
};

export type FindOwner = (asked: HandlerContext) => Owner | Promise<Owner>;

export const ofTopic: FindOwner = async (asked) => {
  const { name } = await findTopic(asked);
  return topicOwner(name!);
};

export const ofBroker: FindOwner = (asked) => brokerOwner(findBroker(asked).nodeId);

export const ofCluster: FindOwner = () => ({
  kind: 'KafkaClusterConfig',
  resource: { type: ConfigResourceType.BROKER, name: '' },
  path: ['broker-configs'],
  name: [],
  configKind: 'broker-config',
  fields: { config_type: 'BROKER' },
});

function topicOwner(topic: string): Owner {
  return {
    kind: 'KafkaTopicConfig',
    resource: topicResource(topic),
    path: ['topics', topic, 'configs'],
    name: [['topic', topic]],
    configKind: 'config',
    fields: { topic_name: topic },
  };
}

function brokerOwner(brokerId: number): Owner {
  return {
    kind: 'KafkaBrokerConfig',
    resource: { type: ConfigResourceType.BROKER, name: String(brokerId) },
    path: ['brokers', brokerId, 'configs'],
    name: [['broker', brokerId]],
    configKind: 'config',
    fields: { broker_id: brokerId },
  };
}

export async function listConfigs(findOwner: FindOwner, asked: HandlerContext): Promise<object> {
  const owner = await findOwner(asked);
  const data = await fetchConfigs(asked, owner, null);
  return collection(`${owner.kind}List`, asked.cluster.url(...owner.path), data);
}

export async function listConfigsOfAllTopics(asked: HandlerContext): Promise<object> {
  const names = await asked.admin.topics.names();
  // Check authorization first by describing one config of every topic. A 403 cannot be sent once the response is
  // streaming.
  for await (const _ of describeTopics(asked, names, ['cleanup.policy']));
  const { cluster } = asked;
  async function* entries(): AsyncGenerator<readonly [Owner, DescribedConfig]> {
    for await (const { resourceName, configs } of describeTopics(asked, names, null)) {
      const owner = topicOwner(resourceName);
      for (const config of sortedByName(configs)) yield [owner, config];
    }
  }
  const url = cluster.url('topics', '-', 'configs');
  return streamedCollection('KafkaTopicConfigList', url, entries(), ([owner, config]) =>
    describeConfig(cluster, owner, config),
  );
}

/**
 * Yields the configs of the named topics, requested in batches. Skips topics that have been deleted since they were
 * listed.
 */
async function* describeTopics(
  { admin }: HandlerContext,
  names: readonly string[],
  keys: string[] | null,
): AsyncGenerator<DescribedConfigs> {
  for (const batch of inBatches(names, TOPICS_PER_REQUEST)) {
    const resources = batch.map((name) => topicOwner(name).resource);
    for (const result of await admin.configs.describe(resources, { keys, includeSynonyms: true })) {
      if (result.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) continue;
      checkKafkaReply(result.errorCode, result.errorMessage, 'describing configs');
      yield result;
    }
  }
}

export async function listConfigsOfAllBrokers(asked: HandlerContext): Promise<object> {
  const data: object[] = [];
  for (const { nodeId } of asked.cluster.metadata.brokers) {
    data.push(...(await fetchConfigs(asked, brokerOwner(nodeId), null)));
  }
  return collection('KafkaBrokerConfigList', asked.cluster.url('brokers', '-', 'configs'), data);
}

/** Lists the configs that a new topic with this name would have. */
export async function listDefaultConfigs(asked: HandlerContext): Promise<object> {
  const topic = asked.params['topic']!;
  const { cluster } = asked;
  // A validate-only CreateTopics fails for an existing topic, so retry with a random name, which has the same defaults.
  const configs = (await fetchDefaults(asked, topic)) ?? (await fetchDefaults(asked, randomUUID()));
  const owner = topicOwner(topic);
  const data = (configs ?? []).map((config) => describeConfig(cluster, owner, config));
  const url = cluster.url('topics', topic, 'default-configs');
  return collection(`${owner.kind}List`, url, data);
}

/**
 * Returns the configs that a new topic would get, from a validate-only CreateTopics request. Returns null if the topic
 * exists.
 */
async function fetchDefaults(
  { admin }: HandlerContext,
  name: string,
): Promise<DescribedConfig[] | null> {
  const { errorCode, errorMessage, configs } = await admin.topics.createOne(
    { name },
    { validateOnly: true },
  );
  if (errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return null;
  checkKafkaReply(errorCode, errorMessage, `describing the default configs of ${name}`);
  return (configs ?? []).map((config) => ({ ...config, synonyms: [] }));
}

export async function getConfig(findOwner: FindOwner, asked: HandlerContext): Promise<object> {
  const owner = await findOwner(asked);
  const [config] = await fetchConfigs(asked, owner, [asked.params['name']!]);
  if (config === undefined) throw notFound();
  return config;
}

export async function updateConfig(findOwner: FindOwner, asked: HandlerContext): Promise<void> {
  const value = findText(fieldsOf(asked.request.body, ['value']), 'value');
  await alter(asked, findOwner, [changeOf(asked.params['name']!, 'SET', value)], false);
}

export async function resetConfig(findOwner: FindOwner, asked: HandlerContext): Promise<void> {
  await alter(asked, findOwner, [changeOf(asked.params['name']!, 'DELETE', null)], false);
}

export async function alterConfigs(findOwner: FindOwner, asked: HandlerContext): Promise<void> {
  const fields = fieldsOf(asked.request.body, ['data', 'validate_only']);
  const changes = getItems(fields, 'data').map(readChange);
  await alter(asked, findOwner, changes, findFlag(fields, 'validate_only'));
}

/**
 * Alters the configs of several topics. A failure for one topic does not stop the others, and is listed in a 207
 * response.
 */
export async function alterConfigsOfTopics({
  admin,
  request,
  reply,
}: HandlerContext): Promise<object | undefined> {
  const fields = fieldsOf(request.body, ['data', 'validate_only']);
  const resources = getItems(fields, 'data').map((json) => {
    const topic = fieldsOf(json, ['topic_name', 'configs'], 'a topic');
    const changes = getItems(topic, 'configs').map(readChange);
    return { ...topicResource(getText(topic, 'topic_name')), changes };
  });
  const validateOnly = findFlag(fields, 'validate_only');
  const failures = (await admin.configs.alter(resources, { validateOnly }))
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(({ resourceName, errorCode, errorMessage }) => {
      const error = kafkaReplyError(errorCode, errorMessage, 'altering configs');
      return { topic_name: resourceName, error_code: error.errorCode, message: error.message };
    });
  if (failures.length === 0) return;
  reply.code(207);
  return { failures };
}

function readChange(json: string): ConfigChange {
  const change = fieldsOf(json, ['name', 'value', 'operation'], 'a config');
  const operation = findText(change, 'operation') ?? 'SET';
  return changeOf(getText(change, 'name'), operation.toUpperCase(), findText(change, 'value'));
}

function changeOf(name: string, operation: string, value: string | null): ConfigChange {
  if (operation === 'SET') return { name, operation: 'set', value };
  if (operation === 'DELETE') return { name, operation: 'delete' };
  throw unprocessable('operation must be SET or DELETE');
}

async function alter(
  asked: HandlerContext,
  findOwner: FindOwner,
  changes: ConfigChange[],
  validateOnly: boolean,
): Promise<void> {
  const { resource } = await findOwner(asked);
  const { errorCode, errorMessage } = await asked.admin.configs.alterOne(resource, changes, {
    validateOnly,
  });
  checkKafkaReply(errorCode, errorMessage, 'altering configs');
}

async function fetchConfigs(
  { admin, cluster }: HandlerContext,
  owner: Owner,
  keys: string[] | null,
): Promise<object[]> {
  const { errorCode, errorMessage, configs } = await admin.configs.describeOne(owner.resource, {
    keys,
    includeSynonyms: true,
  });
  checkKafkaReply(errorCode, errorMessage, 'describing configs');
  return sortedByName(configs).map((config) => describeConfig(cluster, owner, config));
}

function sortedByName(configs: readonly DescribedConfig[]): DescribedConfig[] {
  return configs.toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function describeConfig(
  cluster: Cluster,
  owner: Owner,
  { name, value, ...config }: DescribedConfig,
): object {
  const title = [...owner.name, [owner.configKind, name] as const];
  return cluster.resource(owner.kind, cluster.url(...owner.path, name), title, {
    ...owner.fields,
    name,
    value,
    is_default: config.configSource === ConfigSource.DEFAULT_CONFIG,
    is_read_only: config.readOnly,
    is_sensitive: config.isSensitive,
    source: configSourceName(config.configSource),
    synonyms: config.synonyms.map((it) => ({ ...it, source: configSourceName(it.source) })),
  });
}
