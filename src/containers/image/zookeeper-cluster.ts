/**
 * Turns brokers that were configured for ZooKeeper into a KRaft cluster. ZooKeeper told them of each other, so the
 * settings of one container rarely name the others. `controller.quorum.voters` alone supplies that, and everything else
 * is derived. The voters are never guessed: the first of several brokers has the same settings as a single one, which
 * must not wait for others.
 */
import { UserError } from '../../base/user-error.ts';
import { isLoopback } from '../../services/client-listener.ts';
import type { Warn } from './container-files.ts';
import { entriesOf, findVoterPort, hostOf, nodeIdOf } from './container-listeners.ts';

const VOTERS = 'controller.quorum.voters';
const PROTOCOL_MAP = 'listener.security.protocol.map';
const OFFSETS_REPLICAS = 'offsets.topic.replication.factor';
const ONE_REPLICA = 'KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1';
/** Each node adds its id to this port, because containers may share the host's network. */
export const CONTROLLER_PORT_BASE = 19200;
const USUAL_VOTER_COUNT = 3;
const ANONYMOUS = 'User:ANONYMOUS';

export type NodeFacts = {
  readonly hostName: string;
  /** Whether the data directory is unformatted, holds a single-node cluster, or is that of a node of a larger one. */
  readonly storage: 'new' | 'single' | 'member';
};

/**
 * Completes the quorum configs of a node that sets neither `process.roles` nor a controller listener. Throws a
 * `UserError` if the settings describe several brokers, and the node would otherwise start a cluster of its own.
 */
export function completeQuorum(
  properties: Map<string, string>,
  facts: NodeFacts,
  warn: Warn,
): void {
  if (properties.has(VOTERS)) {
    joinVoters(properties, facts);
    return;
  }
  if (!properties.has('zookeeper.connect')) return;
  const replicas = Number(properties.get(OFFSETS_REPLICAS) ?? 1);
  const id = Number(nodeIdOf(properties));
  const listener = interBrokerListener(properties);
  const hostById = numberedHosts(hostOf(listener) || facts.hostName, id);
  // Brokers that reach both ZooKeeper and each other on localhost share the host's network, which has no service names.
  const isOnHost =
    isLoopback(hostOf(listener)) && isLoopback(properties.get('zookeeper.connect')!.split(':')[0]!);
  const lines = linesToAdd(properties, listener, isOnHost ? () => hostOf(listener) : hostById);
  // A single broker may have Kafka's default factor of 3, or any id. Only a later broker of a cluster has both.
  if (id > 1 && id <= replicas && facts.storage === 'new') {
    throw new UserError(
      `broker ${id} with ${OFFSETS_REPLICAS}=${replicas} is one of several brokers, but zookeeper.connect cannot ` +
        `connect them: Odradek does not use ZooKeeper. For a single broker, set ${ONE_REPLICA}. Otherwise ${lines}`,
    );
  }
  const alone = 'ZooKeeper is not used, so this broker is a cluster of its own';
  const advice = `If other brokers share ${properties.get('zookeeper.connect')}, ${lines}`;
  properties.set('odradek.advice.replication', `${alone}. ${advice}`);
  // These are the usual settings of a single broker. If there are others, they print the advice.
  if (properties.has(OFFSETS_REPLICAS) && replicas === 1 && id === 1) {
    warn(alone, 'note');
    return;
  }
  const groups =
    replicas > 1 ? `Its consumer groups do not work until you set ${ONE_REPLICA}. ` : '';
  warn(`${alone}. ${groups}${advice}`);
}

function linesToAdd(
  properties: ReadonlyMap<string, string>,
  listener: string,
  hostById: ((id: number) => string) | null,
): string {
  const id = Number(nodeIdOf(properties));
  const count = Math.max(USUAL_VOTER_COUNT, id);
  const isKnown = hostById !== null && count < 10;
  const voters = isKnown
    ? votersText(Math.min(id, 1), count, hostById)
    : votersText(1, USUAL_VOTER_COUNT, (it) => `SERVICE${it}`);
  const hasId = properties.has('broker.id') || properties.has('node.id');
  return [
    'remove the volumes of all brokers, ' +
      'and add this to the environment of every broker, with an entry ID@SERVICE:PORT for each:',
    ...(hasId ? [] : ['  KAFKA_BROKER_ID: 1    # 2, 3 and so on for the others']),
    `  KAFKA_CONTROLLER_QUORUM_VOTERS: ${voters}`,
    ...(isKnown
      ? []
      : [
          `Each must advertise an address of its own that the others can reach. This one advertises ${listener}`,
        ]),
  ].join('\n');
}

function votersText(firstId: number, count: number, hostById: (id: number) => string): string {
  const ids = Array.from({ length: count }, (_, at) => firstId + at);
  return ids.map((id) => `${id}@${hostById(id)}:${CONTROLLER_PORT_BASE + id}`).join(',');
}

/** If a host name such as `kafka-2` contains the node's id once, returns the function from an id to its host name. */
function numberedHosts(host: string, id: number): ((id: number) => string) | null {
  const isAddress = /^[\d.]+$|:/.test(host);
  const isContainerId = /^[0-9a-f]{12}$/.test(host);
  const [match, other] = [...host.matchAll(/\d+/g)].filter(([digits]) => Number(digits) === id);
  if (isAddress || isContainerId || match === undefined || other !== undefined) return null;
  const [before, after] = [host.slice(0, match.index), host.slice(match.index + match[0].length)];
  const width = match[0].startsWith('0') ? match[0].length : 1;
  return (it) => `${before}${String(it).padStart(width, '0')}${after}`;
}

export function interBrokerName(properties: ReadonlyMap<string, string>): string {
  const name =
    properties.get('inter.broker.listener.name') ??
    properties.get('security.inter.broker.protocol');
  return (name ?? 'PLAINTEXT').trim().toUpperCase();
}

function interBrokerListener(properties: ReadonlyMap<string, string>): string {
  const listeners = entriesOf(
    properties.get('advertised.listeners') ?? properties.get('listeners'),
  );
  const prefix = `${interBrokerName(properties)}://`;
  return listeners.find((it) => it.toUpperCase().startsWith(prefix)) ?? '';
}

/** Makes the node a controller if it is one of the voters, and otherwise only a broker. */
function joinVoters(properties: Map<string, string>, { storage }: NodeFacts): void {
  const port = findVoterPort(properties);
  const isOnlyVoter = port !== null && entriesOf(properties.get(VOTERS)).length === 1;
  if (storage === 'single' && !isOnlyVoter) {
    throw new UserError(
      'the data directory holds a single-node cluster, which cannot join the cluster of KAFKA_CONTROLLER_QUORUM_VOTERS: ' +
        'remove that variable to keep the data, or remove the volume',
    );
  }
  if (!isOnlyVoter) {
    properties.set('process.roles', port === null ? 'broker' : 'broker,controller');
    properties.set('node.id', nodeIdOf(properties));
  }
  properties.set('controller.listener.names', 'CONTROLLER');
  const listeners = entriesOf(properties.get('listeners'));
  if (port !== null && !listeners.some((it) => it.startsWith('CONTROLLER://'))) {
    properties.set('listeners', [...listeners, `CONTROLLER://0.0.0.0:${port}`].join(','));
  }
  secureController(properties);
  if (port !== null && !isOnlyVoter) requireSuperUser(properties);
}

/** Throws if the voters would deny each other's requests: until they have elected a leader, they have no ACLs. */
function requireSuperUser(properties: ReadonlyMap<string, string>): void {
  if (!properties.get('authorizer.class.name')?.trim()) return;
  const users = (properties.get('super.users') ?? '')
    .split(';')
    .map((it) => it.trim())
    .filter((it) => it !== '');
  const isPlaintext = entriesOf(properties.get(PROTOCOL_MAP)).includes('CONTROLLER:PLAINTEXT');
  if (isPlaintext ? users.includes(ANONYMOUS) : users.length > 0) return;
  throw new UserError(
    [
      'with an authorizer, the controllers can elect a leader only as super users. Set this on every broker:',
      `  KAFKA_SUPER_USERS: ${[...users, isPlaintext ? ANONYMOUS : 'User:NAME'].join(';')}`,
      isPlaintext
        ? 'ACLs then do not restrict clients that do not authenticate. To avoid that, use SASL between the brokers'
        : 'NAME is the principal as which the brokers authenticate to each other',
    ].join('\n'),
  );
}

/** Gives the controller listener the security of the inter-broker listener, because it accepts admin requests too. */
function secureController(properties: Map<string, string>): void {
  const name = interBrokerName(properties);
  const given = entriesOf(properties.get(PROTOCOL_MAP));
  if (given.some((it) => it.startsWith('CONTROLLER:'))) return;
  const map =
    given.length > 0
      ? given
      : ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].map((it) => `${it}:${it}`);
  const protocol = map.find((it) => it.toUpperCase().startsWith(`${name}:`))?.split(':')[1];
  properties.set(PROTOCOL_MAP, [...map, `CONTROLLER:${protocol ?? 'PLAINTEXT'}`].join(','));
  const prefix = `listener.name.${name.toLowerCase()}.`;
  for (const [key, value] of [...properties].filter(([it]) => it.startsWith(prefix))) {
    properties.set(`listener.name.controller.${key.slice(prefix.length)}`, value);
  }
  const mechanism = properties.get('sasl.mechanism.inter.broker.protocol');
  if (mechanism !== undefined) properties.set('sasl.mechanism.controller.protocol', mechanism);
}
