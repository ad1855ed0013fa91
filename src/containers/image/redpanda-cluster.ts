/**
 * Forms one cluster from Redpanda nodes. A node's RPC address becomes its controller listener, and the seeds are the
 * voters. A node without seeds is its own seed, because other nodes may name it.
 */
import { UserError } from '../../base/user-error.ts';
import { type HostAndPort, hostAndPortText, isAnyHost } from '../../protocol/config/endpoints.ts';
import { isLoopback } from '../../services/client-listener.ts';
import { shortWaitConfigs } from '../../start/short-waits.ts';
import type { Warn } from './container-files.ts';
import { entriesOf, hostOf } from './container-listeners.ts';
import { DEFAULT_CLUSTER_ID } from './data-volumes.ts';

export type RedpandaNode = {
  readonly nodeId: number | undefined;
  /** The RPC address that other nodes can use, if the settings give one. */
  readonly rpc: HostAndPort | undefined;
  readonly rpcPort: number;
  readonly seeds: readonly HostAndPort[];
  readonly hostName: string;
  /** The `meta.properties` of the data directory, or null if it is new. */
  readonly stored: ReadonlyMap<string, string> | null;
};

/** Sets the node's id and its quorum configs. Throws a `UserError` if a new node could not join its seeds. */
export function joinSeeds(properties: Map<string, string>, node: RedpandaNode, warn: Warn): void {
  const { rpc, seeds, stored } = node;
  const advertised = entriesOf(properties.get('advertised.listeners'));
  const ownHosts = [node.hostName, ...advertised.map(hostOf)];
  const position = seeds.findIndex(({ host, port }) => {
    const isOwnHost = host === rpc?.host || ownHosts.includes(host) || isLoopback(host);
    return (isOwnHost || isAnyHost(host)) && port === (rpc?.port ?? node.rpcPort);
  });
  const hasOthers = seeds.length > (position < 0 ? 0 : 1);
  const seedList = seeds.map(({ host, port }) => hostAndPortText(host, port)).join(',');
  const nodeId = node.nodeId ?? (stored === null ? undefined : Number(stored.get('node.id')));
  properties.set('node.id', String(nodeId ?? 0));
  if (stored !== null && stored.get('cluster.id') !== DEFAULT_CLUSTER_ID) {
    if (!hasOthers) return;
    warn(
      `the seeds ${seedList} are ignored, because the data directory holds a single-node cluster. ` +
        'To form one cluster, remove the volumes of all nodes',
    );
    return;
  }
  const reachable = advertised.filter((it) => !isLoopback(hostOf(it)));
  const forPeers = reachable.find((it) => hostOf(it) === rpc?.host) ?? reachable[0];
  if (rpc === undefined || (forPeers === undefined && !isLoopback(rpc.host))) {
    if (hasOthers) explainAddresses(node, seedList, warn);
    return;
  }
  // Only nodes in the same network namespace can join a lone seed on loopback.
  const isLocalSeed = !hasOthers && isLoopback(rpc.host);
  if (isLocalSeed && rpc.port !== node.rpcPort) return;
  properties.set('odradek.cluster.id', DEFAULT_CLUSTER_ID);
  if (forPeers !== undefined)
    properties.set('inter.broker.listener.name', forPeers.split('://')[0]!);
  append(properties, 'listener.security.protocol.map', 'CONTROLLER:PLAINTEXT');
  const ownAddress = hostAndPortText(rpc.host, rpc.port);
  if (!hasOthers || position >= 0) {
    const bound = isLocalSeed ? ownAddress : `0.0.0.0:${node.rpcPort}`;
    append(properties, 'listeners', `CONTROLLER://${bound}`);
    append(properties, 'advertised.listeners', `CONTROLLER://${ownAddress}`);
  }
  for (const [key, value] of shortWaitConfigs(properties, ['rebalanceDelay', 'heartbeats'])) {
    properties.set(key, value);
  }
  properties.set('controller.listener.names', 'CONTROLLER');
  // With explicit roles, the internal topics get up to three replicas, also if the first node creates them.
  properties.set('process.roles', hasOthers && position < 0 ? 'broker' : 'broker,controller');
  if (!hasOthers) {
    properties.set('controller.quorum.bootstrap.servers', ownAddress);
    return;
  }
  if (position < 0) {
    properties.set('node.id', String(nodeId ?? idFromAddress(rpc)));
    properties.set('controller.quorum.bootstrap.servers', seedList);
    return;
  }
  // Redpanda numbers its seeds by their position. Explicit ids are taken to count up in the same order.
  const firstId = (nodeId ?? position) - position;
  if (firstId < 0)
    throw new UserError(`--seeds ${seedList}: list the seeds in the order of their node ids`);
  properties.set('node.id', String(firstId + position));
  const voters = entriesOf(seedList).map((address, at) => `${firstId + at}@${address}`);
  properties.set('controller.quorum.voters', voters.join(','));
}

/** A node without an id may name itself as its seed under another name, so only an id above 0 proves other nodes. */
function explainAddresses(node: RedpandaNode, seedList: string, warn: Warn): void {
  const message = [
    `this node cannot join ${seedList} without addresses at which the nodes reach each other. ` +
      'Give every node these flags, with its service name as SERVICE:',
    `  --advertise-rpc-addr SERVICE:${node.rpcPort}`,
    '  --kafka-addr internal://0.0.0.0:9092,external://0.0.0.0:PORT',
    '  --advertise-kafka-addr internal://SERVICE:9092,external://localhost:PORT',
  ].join('\n');
  const isProven = node.seeds.length > 1 || (node.nodeId ?? 0) > 0 || node.rpc !== undefined;
  if (isProven && node.stored === null) throw new UserError(message);
  warn(message);
}

/** Returns the number at the end of a name such as `redpanda-2`, or else a hash. The first node has id 0. */
function idFromAddress({ host, port }: HostAndPort): number {
  const number = Number(/^[a-z][\w-]*?(\d{1,3})(?:\.|$)/i.exec(host)?.[1] ?? 0);
  if (number > 0) return number;
  const hash = [...host].reduce((sum, it) => (sum * 31 + it.charCodeAt(0)) % 999_983, port);
  return 1000 + hash;
}

function append(properties: Map<string, string>, key: string, entry: string): void {
  properties.set(key, `${properties.get(key)},${entry}`);
}
