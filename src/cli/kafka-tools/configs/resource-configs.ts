/** Prints and alters the configs of topics, brokers, groups and client metrics for `odradek kafka-configs`. */

import { UserError } from '../../../base/user-error.ts';
import type { Admin } from '../../../client/admin/admin.ts';
import type { ConfigChange } from '../../../client/admin/configs.ts';
import { configSourceName } from '../../../client/admin/configs.ts';
import { checkResult } from '../../../client/admin/result.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { printLine } from '../../output.ts';
import type { ConfigChanges, EntityType } from './config-entities.ts';

export type ResourceEntity = Exclude<EntityType, 'users' | 'clients' | 'ips'>;

const RESOURCE_TYPES: { readonly [type in ResourceEntity]: number } = {
  topics: ConfigResourceType.TOPIC,
  brokers: ConfigResourceType.BROKER,
  'broker-loggers': ConfigResourceType.BROKER_LOGGER,
  'client-metrics': ConfigResourceType.CLIENT_METRICS,
  groups: ConfigResourceType.GROUP,
};

export async function describeResources(
  admin: Admin,
  type: ResourceEntity,
  name: string | undefined,
  isAll: boolean,
): Promise<void> {
  if (name === undefined && type === 'broker-loggers') {
    throw new UserError(`An entity name must be specified with --describe of ${type}`);
  }
  const existing =
    name === '' || (isAll && name !== undefined) ? null : await listNames(admin, type);
  if (name && existing !== null && !existing.includes(name)) {
    printLine(`The ${type.slice(0, -1)} '${name}' doesn't exist and doesn't have dynamic config.`);
    return;
  }
  const names = name !== undefined ? [name] : [...existing!, ...(type === 'brokers' ? [''] : [])];
  for (const one of names) {
    const heading = isAll ? 'All' : 'Dynamic';
    printLine(
      one === ''
        ? `Default configs for ${type} in the cluster are:`
        : `${heading} configs for ${type.slice(0, -1)} ${one} are:`,
    );
    await printConfigs(admin, type, one, isAll);
  }
}

async function listNames(admin: Admin, type: ResourceEntity): Promise<string[]> {
  if (type === 'topics') {
    return (await admin.topics.list()).map(({ name }) => name!);
  }
  if (type === 'brokers' || type === 'broker-loggers') {
    return (await admin.cluster.nodeIds()).map(String).sort();
  }
  const listed = await admin.configs.listResources(RESOURCE_TYPES[type]);
  checkResult(listed);
  const { names } = listed;
  if (type === 'groups') names.push(...(await admin.groups.list()).map(({ groupId }) => groupId));
  return [...new Set(names)].sort();
}

async function printConfigs(
  admin: Admin,
  type: ResourceEntity,
  name: string,
  isAll: boolean,
): Promise<void> {
  const resource = { type: RESOURCE_TYPES[type], name };
  const result = await admin.configs.describeOne(resource, { includeSynonyms: true });
  checkResult(result);
  const dynamicSource = dynamicSourceOf(type, name);
  for (const config of result.configs.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const source = configSourceName(config.configSource);
    if (!isAll && dynamicSource !== null && source !== dynamicSource) continue;
    const synonyms = config.synonyms.map(
      (one) => `${configSourceName(one.source)}:${one.name}=${one.value}`,
    );
    printLine(
      `  ${config.name}=${config.value} sensitive=${config.isSensitive} synonyms={${synonyms.join(', ')}}`,
    );
  }
}

/**
 * Returns the DescribeConfigs source, such as `DYNAMIC_TOPIC_CONFIG`, of configs that are set dynamically on this
 * entity. Returns null for broker loggers, whose configs are shown whatever their source is.
 */
function dynamicSourceOf(type: ResourceEntity, name: string): string | null {
  switch (type) {
    case 'topics':
      return 'DYNAMIC_TOPIC_CONFIG';
    case 'brokers':
      return name === '' ? 'DYNAMIC_DEFAULT_BROKER_CONFIG' : 'DYNAMIC_BROKER_CONFIG';
    case 'client-metrics':
      return 'DYNAMIC_CLIENT_METRICS_CONFIG';
    case 'groups':
      return 'DYNAMIC_GROUP_CONFIG';
    case 'broker-loggers':
      return null;
  }
}

export async function alterResource(
  admin: Admin,
  type: ResourceEntity,
  name: string,
  { added, deleted }: ConfigChanges,
): Promise<void> {
  const changes = [
    ...deleted.map((key): ConfigChange => ({ name: key, operation: 'delete' })),
    ...Array.from(added, ([key, value]): ConfigChange => ({ name: key, operation: 'set', value })),
  ];
  checkResult(await admin.configs.alterOne({ type: RESOURCE_TYPES[type], name }, changes));
}
