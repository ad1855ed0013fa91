/**
 * The defaults of confluent-local (its `configureDefaults`). The image gives each unset variable its default, even one that
 * contradicts the other variables and so breaks the broker. Here such a default is left out, and the value is derived as for
 * any other image.
 */
import type { Environment } from '../../../platform/config/config-sources.ts';
import { DEFAULT_PORT, isAnyHost } from '../../../protocol/config/endpoints.ts';
import { entriesOf, hostOf, listenerNameOf } from '../container-listeners.ts';
import { parseServers } from '../server-list.ts';

const HOST_LISTENER = 'PLAINTEXT_HOST';
const NAMES: readonly string[] = ['CONTROLLER', 'PLAINTEXT', HOST_LISTENER];
const LISTENERS = `PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,${HOST_LISTENER}://0.0.0.0:9092`;
const ADVERTISED_LISTENERS = `PLAINTEXT://localhost:29092,${HOST_LISTENER}://localhost:9092`;
const INDEPENDENT_DEFAULTS: Environment = {
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1',
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1',
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
};

export type ContainerFacts = {
  /** The container's ports that are published on the host, or null if they are unknown. */
  readonly publishedPorts: readonly number[] | null;
  /** Whether configs are mounted. A default would override them, as every variable does. */
  readonly hasMountedConfigs: boolean;
  /** Whether an option sets the listeners or the advertised listeners, which then refer to those that are derived. */
  readonly isOverridden: boolean;
};

/** Returns the defaults for the variables that are unset or empty. */
export function confluentLocalDefaults(variables: Environment, facts: ContainerFacts): Environment {
  if (facts.hasMountedConfigs) return {};
  const read = (name: string): string | undefined =>
    variables[`KAFKA_${name}`] || variables[`KAFKA_CFG_${name}`] || undefined;
  const listeners = read('LISTENERS') ?? (fitsDefaultListeners(read, facts) ? LISTENERS : '');
  const names = entriesOf(listeners || read('ADVERTISED_LISTENERS')).map(listenerNameOf);
  const onHost = entriesOf(listeners).find((it) => listenerNameOf(it) === HOST_LISTENER);
  const usesDefaultNames = names.includes(HOST_LISTENER) && names.every((it) => NAMES.includes(it));
  // With a protocol map, listeners are complete unless one binds a wildcard address, which cannot be advertised.
  const advertisesItself =
    read('LISTENER_SECURITY_PROTOCOL_MAP') !== undefined && hostOf(onHost ?? '') === '';
  const hasRoles = read('PROCESS_ROLES') !== undefined;
  const defaults: Environment = {
    ...INDEPENDENT_DEFAULTS,
    ...(listeners === LISTENERS && { KAFKA_LISTENERS: LISTENERS }),
    ...(usesDefaultNames && {
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: NAMES.map((it) => `${it}:PLAINTEXT`).join(),
    }),
    // A listener with a host of its own advertises that.
    ...(usesDefaultNames &&
      names.includes('PLAINTEXT') &&
      onHost !== undefined &&
      !advertisesItself &&
      isAnyHost(hostOf(onHost)) && { KAFKA_ADVERTISED_LISTENERS: ADVERTISED_LISTENERS }),
    // A node without roles gets these two, and its quorum, from the defaults of a single node.
    ...(hasRoles && { KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER' }),
    ...(hasRoles && read('BROKER_ID') === undefined && { KAFKA_NODE_ID: '1' }),
  };
  const unset = Object.entries(defaults).filter(([it]) => !read(it.slice('KAFKA_'.length)));
  return Object.fromEntries(unset);
}

function fitsDefaultListeners(
  read: (name: string) => string | undefined,
  { publishedPorts, isOverridden }: ContainerFacts,
): boolean {
  const roles = entriesOf(read('PROCESS_ROLES') ?? 'broker,controller');
  const voters = parseServers(read('CONTROLLER_QUORUM_VOTERS') ?? '1@localhost:29093');
  const hasDefaultQuorum =
    roles.length === 2 &&
    voters.every(({ port }) => port === 29093) &&
    (read('CONTROLLER_LISTENER_NAMES') ?? 'CONTROLLER') === 'CONTROLLER';
  const hasOtherSource =
    read('ZOOKEEPER_CONNECT') ?? read('ADVERTISED_HOST_NAME') ?? read('ADVERTISED_PORT');
  if (!hasDefaultQuorum || hasOtherSource !== undefined) return false;
  const advertised = entriesOf(read('ADVERTISED_LISTENERS'));
  const mapped = entriesOf(read('LISTENER_SECURITY_PROTOCOL_MAP') ?? NAMES.join()).map(
    listenerNameOf,
  );
  if (!NAMES.every((it) => mapped.includes(it))) return false;
  if (advertised.length === 0) return !isOverridden;
  const portByName = new Map(
    advertised.map((it) => [listenerNameOf(it), parseServers(it)[0]?.port]),
  );
  const hostPort = portByName.get(HOST_LISTENER);
  if (hostPort === undefined || portByName.size !== 2 || portByName.get('PLAINTEXT') !== 29092)
    return false;
  // Another advertised port reaches the default listener only as a published port that leads to 9092.
  return (
    hostPort === DEFAULT_PORT ||
    publishedPorts === null ||
    (publishedPorts.includes(DEFAULT_PORT) && !publishedPorts.includes(hostPort))
  );
}
