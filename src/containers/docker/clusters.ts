/**
 * Groups the brokers of a project into clusters, and gives those that shared a ZooKeeper a KRaft quorum. What it finds in
 * scripts decides a broker's image, so a change to that hides stored records: neither image reads those of the other.
 */
import type { HostAndPort } from '../../protocol/config/endpoints.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { addressedHosts, type PlannedService } from '../compose/roles.ts';
import { peerListsOf, scriptText } from '../compose/script-text.ts';
import { imageOf } from '../compose/service-image.ts';
import { entriesOf, hostOf, listenerNameOf, protocolsOf } from '../image/container-listeners.ts';
import { parseServers, parseZookeeperConnect } from '../image/server-list.ts';
import { CONTROLLER_PORT_BASE } from '../image/zookeeper-cluster.ts';
import { ZOOKEEPER_VARIABLES } from '../stack/services/service-settings.ts';
import { zookeeperPortOf } from '../stack/services/zookeeper.ts';

type Services = readonly PlannedService[];

export type Cluster = {
  readonly brokers: Services;
  readonly zookeepers: Services;
};

/** ZooKeeper numbers the brokers without an id from here on. */
const FIRST_GENERATED_ID = 1001;
const FAILOVER_VOTERS_MIN = 3;

/** Returns a config from a broker's variables. `name` is the variable without its prefix, such as `BROKER_ID`. */
export function settingOf({ environment }: PlannedService, name: string): string {
  return (environment.get(`KAFKA_CFG_${name}`) || environment.get(`KAFKA_${name}`) || '').trim();
}

/** Returns `zookeeper.connect`, or the empty string for a broker that uses KRaft. */
export function zookeeperConnectOf(broker: PlannedService): string {
  return settingOf(broker, 'PROCESS_ROLES') ? '' : settingOf(broker, 'ZOOKEEPER_CONNECT');
}

/** Returns whether a client has no other way to the brokers than ZooKeeper, as the tools of Kafka 2 and old registries. */
export function needsZookeeper(
  client: PlannedService,
  script: string = scriptText(client),
): boolean {
  const { environment } = client;
  const hasOnlyOld = [...ZOOKEEPER_VARIABLES].some(
    ([name, successor]) => environment.get(name) && !environment.get(successor),
  );
  return hasOnlyOld || /\bkafka-[\w.-]+\s(?:.|\\\n)*--zookeeper\b/.test(script);
}

/** Two servers belong together if one names the other as its ZooKeeper, a controller, a seed or a member of its ensemble. */
export function findClusters(brokers: Services, zookeepers: Services): Cluster[] {
  const servers = [...brokers, ...zookeepers];
  const peersOf = (server: PlannedService): Services =>
    zookeepers.includes(server)
      ? zookeepers.filter((it) => addressedHosts(server).some((host) => it.hosts.includes(host)))
      : [
          ...peerAddresses(server).flatMap((it) => locate(it, server, servers) ?? []),
          ...zookeepers.filter(
            ({ name }) => imageIsUnknown(server) && server.dependsOn.includes(name),
          ),
        ];
  let groups = servers.map((it) => [it]);
  for (const server of servers) {
    const linked = [server, ...peersOf(server)];
    const joined = groups.filter((group) => group.some((it) => linked.includes(it)));
    groups = [...groups.filter((it) => !joined.includes(it)), joined.flat()];
  }
  return groups
    .map((group) => ({
      brokers: brokers.filter((it) => group.includes(it)),
      zookeepers: zookeepers.filter((it) => group.includes(it)),
    }))
    .filter((it) => it.brokers.length > 0);
}

/** Returns a ZooKeeper or a controller that the project does not contain. Its cluster may have real brokers and data. */
export function findOutsidePeer(broker: PlannedService, cluster: Cluster): string | undefined {
  const servers = [...cluster.brokers, ...cluster.zookeepers];
  const peers = peerAddresses(broker);
  const isOwnController = peers.length === 1 && settingOf(broker, 'PROCESS_ROLES').includes(',');
  const isOwn = (host: string): boolean => isLoopback(host) || /^(?:0\.0\.0\.0)?$/.test(host);
  if (isOwnController) return undefined;
  return peers.find((it) => !isOwn(it.host) && locate(it, broker, servers) === undefined)?.host;
}

/** Returns the variables that connect the brokers which shared a ZooKeeper and a path in it. */
export function quorumVariables(
  broker: PlannedService,
  { brokers }: Cluster,
  all: Services,
): Record<string, string> {
  const members = sharersOf(broker, brokers);
  if (members.length === 0) return {};
  const idOf = (it: PlannedService): string =>
    /^\d+$/.exec(settingOf(it, 'BROKER_ID') || settingOf(it, 'NODE_ID'))?.[0] ??
    String(FIRST_GENERATED_ID + members.indexOf(it));
  const addressOf = (it: PlannedService): string => {
    const host = members.length === 1 || it.networkMode === 'host' ? 'localhost' : it.name;
    return `${idOf(it)}@${host}:${CONTROLLER_PORT_BASE + 1 + brokers.indexOf(it)}`;
  };
  const prefix = broker.environment.has('KAFKA_CFG_BROKER_ID') ? 'KAFKA_CFG' : 'KAFKA';
  return {
    [`${prefix}_BROKER_ID`]: idOf(broker),
    KAFKA_CONTROLLER_QUORUM_VOTERS: votersAmong(members, all).map(addressOf).join(),
  };
}

/** Returns whether the other brokers stop working with this one, although they did not with ZooKeeper. */
export function isIndispensable(
  broker: PlannedService,
  { brokers }: Cluster,
  all: Services,
): boolean {
  const members = sharersOf(broker, brokers);
  const voters = members.length > 1 ? votersAmong(members, all) : [];
  return voters.length < FAILOVER_VOTERS_MIN && voters.includes(broker);
}

/** Returns the brokers that share a ZooKeeper and a path in it with `broker`, including itself. */
function sharersOf(broker: PlannedService, brokers: Services): Services {
  const chrootOf = (it: PlannedService): string =>
    parseZookeeperConnect(zookeeperConnectOf(it)).chroot;
  if (zookeeperConnectOf(broker) === '') return [];
  return brokers.filter((it) => zookeeperConnectOf(it) && chrootOf(it) === chrootOf(broker));
}

/** Returns the plaintext listeners at which a client's container reaches the brokers. */
export function innerAddresses({ brokers }: Cluster, client: PlannedService): string[] {
  return brokers.flatMap((broker) => {
    const map = settingOf(broker, 'LISTENER_SECURITY_PROTOCOL_MAP');
    const protocols = protocolsOf(new Map([['listener.security.protocol.map', map]]));
    const host = settingOf(broker, 'ADVERTISED_HOST_NAME') || broker.name;
    const port = settingOf(broker, 'ADVERTISED_PORT') || '9092';
    const listeners =
      settingOf(broker, 'ADVERTISED_LISTENERS') ||
      settingOf(broker, 'LISTENERS') ||
      `PLAINTEXT://${host}:${port}`;
    return entriesOf(listeners)
      .filter((it) => protocols.get(listenerNameOf(it)) === 'PLAINTEXT')
      .filter((it) => !isLoopback(hostOf(it)) || client.networkMode !== '')
      .flatMap((it) => parseServers(it))
      .map((it) => `${it.host || broker.name}:${it.port}`)
      .filter((it) => /^[\w.-]+:\d+$/.test(it))
      .slice(0, 1);
  });
}

/** Returns the services that Compose starts before those in `names`, and these themselves. */
export function withDependencies(names: readonly string[], all: Services): Set<string> {
  const found = new Set(names);
  for (const name of found) {
    const service = all.find((it) => it.name === name);
    if (service === undefined) continue;
    const { dependsOn, links, volumesFrom, networkMode, namespaceOwners = [] } = service;
    for (const it of [...dependsOn, ...links, ...volumesFrom, ...namespaceOwners])
      found.add(it.split(':')[0]!);
    if (networkMode.startsWith('service:')) found.add(networkMode.slice('service:'.length));
  }
  return found;
}

/** No voter is healthy until a majority runs, so a broker that waits for another's health, or for a profile, is no voter. */
function votersAmong(members: Services, all: Services): Services {
  const isLate = ({ name }: PlannedService): boolean => {
    const before = withDependencies([name], all);
    const awaited = all.flatMap((it) => (before.has(it.name) ? it.awaited : []));
    return members.some((it) => withDependencies(awaited, all).has(it.name));
  };
  const early = members.filter((it) => !isLate(it));
  const always = early.filter(({ profiles }) => profiles.length === 0);
  const voters = [always, early, members].find((it) => it.length > 0)!;
  // Several voters would have to be super users, which would change what the file's ACLs allow.
  return members.some((it) => settingOf(it, 'AUTHORIZER_CLASS_NAME')) ? voters.slice(0, 1) : voters;
}

function imageIsUnknown(broker: PlannedService): boolean {
  return broker.isBuilt || imageOf(broker) === null;
}

function peerAddresses(broker: PlannedService): HostAndPort[] {
  const seeds = /(?:--seeds|\s-s)[=\s]+["']?([^\s"']+)/.exec(scriptText(broker))?.[1];
  const lists = [
    zookeeperConnectOf(broker),
    settingOf(broker, 'CONTROLLER_QUORUM_VOTERS'),
    settingOf(broker, 'CONTROLLER_QUORUM_BOOTSTRAP_SERVERS'),
    imageOf(broker)?.kind === 'redpanda'
      ? (seeds ?? broker.environment.get('REDPANDA_SEEDS') ?? '')
      : '',
    ...peerListsOf(broker),
  ];
  return lists.flatMap((it) => parseZookeeperConnect(it).servers);
}

/** Finds a server by its name, or by a port that it has in the host's network or in the caller's. */
function locate(
  { host, port }: HostAndPort,
  caller: PlannedService,
  servers: Services,
): PlannedService | undefined {
  const listensOn = (it: PlannedService): boolean =>
    imageOf(it)?.kind === 'zookeeper'
      ? zookeeperPortOf(it.environment) === port
      : parseServers(settingOf(it, 'LISTENERS')).some((listener) => listener.port === port);
  const isOnHost = (it: PlannedService): boolean =>
    it.networkMode === 'host'
      ? listensOn(it)
      : it.ports.some(({ published }) => published === port);
  const usesHost = !isLoopback(host) || caller.networkMode === 'host';
  // Docker also resolves `SERVICE.NETWORK`.
  const names = [host.toLowerCase(), host.toLowerCase().split('.')[0]!];
  return (
    servers.find((it) => !isLoopback(host) && names.some((name) => it.hosts.includes(name))) ??
    servers.find((it) =>
      usesHost ? isOnHost(it) : caller.networkMode === `service:${it.name}` && listensOn(it),
    )
  );
}
