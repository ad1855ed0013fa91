/** Reads and changes the configs of a topic or a broker. */
import type { Admin } from '../client/admin/admin.ts';
import {
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  configSourceLabel,
} from '../client/admin/configs.ts';
import { checkResponse } from '../client/kafka-error.ts';
import { BadRequestError, NotFoundError } from '../http/query.ts';
import { ConfigSource } from '../protocol/config/config-source.ts';
import { ConfigResourceType } from '../protocol/config/resource-type.ts';
import type { BrokerChange, BrokerView, ConfigChanges, ConfigView } from './api-types.ts';

const OWN_SOURCES: readonly number[] = [
  ConfigSource.DYNAMIC_TOPIC_CONFIG,
  ConfigSource.DYNAMIC_BROKER_CONFIG,
  ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
];

/** Returns the configs of a resource: its dynamic overrides first, then the other configs that have been set. */
export async function describeConfigs(
  admin: Admin,
  resource: ConfigResource,
): Promise<ConfigView[]> {
  const { errorCode, errorMessage, configs } = await admin.configs.describeOne(resource, {
    includeSynonyms: true,
  });
  checkResponse('describing configs', errorCode, errorMessage);
  const isTopic = resource.type === ConfigResourceType.TOPIC;
  const isOwn = (source: number): boolean =>
    isTopic ? source === ConfigSource.DYNAMIC_TOPIC_CONFIG : OWN_SOURCES.includes(source);
  const rank = ({ configSource }: { readonly configSource: number }): number =>
    isOwn(configSource) ? 0 : configSource === ConfigSource.DEFAULT_CONFIG ? 2 : 1;
  return configs
    .sort((a, b) => rank(a) - rank(b) || (a.name < b.name ? -1 : 1))
    .map((it) => ({
      name: it.name,
      value: it.isSensitive ? null : it.value,
      source: configSourceLabel(it.configSource),
      isOwn: isOwn(it.configSource),
      ...(isOwn(it.configSource) && fallbackOf(it)),
      ...(it.readOnly && { isReadOnly: true }),
      ...(it.isSensitive && { isSensitive: true }),
      ...(it.configSource === ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG && {
        isClusterWide: true,
      }),
    }));
}

/** The synonyms are in their order of precedence, and the first is the value in effect. */
function fallbackOf({
  synonyms: [, next],
  isSensitive,
}: ConfigEntry): Pick<ConfigView, 'fallback'> {
  if (next === undefined) return {};
  const value = isSensitive ? null : next.value;
  return { fallback: { name: next.name, value, source: configSourceLabel(next.source) } };
}

export async function alterConfigs(
  admin: Admin,
  resource: ConfigResource,
  configs: ConfigChanges,
): Promise<void> {
  const changes = Object.entries(configs).map(([name, value]): ConfigChange => {
    return { name, operation: value === null ? 'delete' : 'set', value };
  });
  const { errorCode, errorMessage } = await admin.configs.alterOne(resource, changes);
  checkResponse('altering configs', errorCode, errorMessage);
}

/** Returns the configs of a broker. If `name` is empty, the broker with the lowest id is chosen. */
export async function describeBroker(admin: Admin, name: string): Promise<BrokerView> {
  const { brokerId, brokerIds } = await findBroker(admin, name);
  const resource = { type: ConfigResourceType.BROKER, name: String(brokerId) };
  return { brokerId, brokerIds, configs: await describeConfigs(admin, resource) };
}

export async function changeBroker(
  admin: Admin,
  name: string,
  { configs, isClusterWide }: BrokerChange,
): Promise<void> {
  if (Object.keys(configs).length === 0)
    throw new BadRequestError('nothing to change: set configs');
  const { brokerId } = await findBroker(admin, name);
  const resource = { type: ConfigResourceType.BROKER, name: isClusterWide ? '' : String(brokerId) };
  await alterConfigs(admin, resource, configs);
}

async function findBroker(admin: Admin, name: string): Promise<Omit<BrokerView, 'configs'>> {
  const brokerIds = (await admin.cluster.brokers()).map((it) => it.nodeId).sort((a, b) => a - b);
  const brokerId = brokerIds.find((it) => name === '' || String(it) === name);
  if (brokerId !== undefined) return { brokerId, brokerIds };
  if ((await admin.cluster.registeredBrokers()).some(({ nodeId }) => String(nodeId) === name))
    throw new BadRequestError(`broker ${name} is down: only a running broker reports its configs`);
  throw new NotFoundError(`there is no broker ${name}`);
}
