/** Turns the description of a cluster into the config and the data directory of each node, wherever the nodes will run. */

import { join } from 'node:path';
import { assert } from '../base/assert.ts';
import { KafkaConfig } from '../broker/core/config/kafka-config.ts';
import { checkPortFree } from '../platform/net/free-ports.ts';
import type { PortClaims } from '../platform/net/lasting-ports.ts';
import { newUuid } from '../platform/new-uuid.ts';
import { DEFAULT_HOST, DEFAULT_PORT, hostAndPortText } from '../protocol/config/endpoints.ts';
import {
  findClusterDirectories,
  findClusterId,
  makeClusterDirectories,
} from './cluster-directories.ts';
import { clusterPorts, firstNodeIdOf, layOut, memberProperties } from './cluster-properties.ts';
import { addDockerListener } from './docker-listener.ts';
import type { LaunchSpec } from './launch-spec.ts';
import { DEFAULT_DATA_DIR, userProperties } from './node-properties.ts';
import type { ConfigContext, NodeContext } from './nodes.ts';
import { ALL_WAITS, shortWaitConfigs, wantsEarlyFetchResponse } from './short-waits.ts';

type Properties = ReadonlyMap<string, string>;

export const CLUSTER_ID_CONFIG = 'odradek.cluster.id';

/**
 * Returns the configs of all nodes, after the launch has reviewed them and their directories have been created. It adds the
 * ports of their listeners to `claims`.
 */
export async function prepareCluster(
  context: NodeContext,
  claims: PortClaims,
): Promise<KafkaConfig[]> {
  const { spec } = context;
  const configs = await clusterConfigs(context, false);
  await claims.add(configs.flatMap(({ listeners }) => listeners.map(({ port }) => port)));
  await context.review(configs);
  if (clusterDataDir(spec) !== null) makeClusterDirectories(configs.flatMap((it) => it.logDirs));
  return configs;
}

/** Writes nothing. With `isFresh`, the layout need not match that of the stored data. */
export async function clusterConfigs(
  context: ConfigContext,
  isFresh: boolean,
): Promise<KafkaConfig[]> {
  const { spec } = context;
  assert(spec.cluster !== undefined, 'the description has a cluster');
  return 'nodes' in spec.cluster
    ? configsOfNodes(spec, spec.cluster.nodes)
    : layOutConfigs(context, spec.cluster.brokers, isFresh);
}

/** Returns the directory that holds those of the nodes, or null for a cluster in memory. */
export function clusterDataDir({ memory, dataDir = DEFAULT_DATA_DIR }: LaunchSpec): string | null {
  return memory === true ? null : dataDir;
}

/** Whether the layout uses free ports, which another process can take before a node binds them. */
export function picksPorts(spec: LaunchSpec): boolean {
  const wanted = wantedPorts(spec);
  return 'brokers' in spec.cluster! && (wanted === 0 || typeof wanted !== 'number');
}

/** Returns the address at which clients, or for a controller the other nodes, reach a node. */
export function addressOf(config: KafkaConfig): string {
  const { host, port } = config.advertisedListeners[0] ?? config.controllerListeners[0]!;
  return hostAndPortText(host, port);
}

/** Returns the configs of nodes that have their own properties. `joinedId` is the id of the running cluster that they join. */
export function configsOfNodes(
  spec: LaunchSpec,
  nodes: readonly Properties[],
  joinedId?: string,
): KafkaConfig[] {
  assert(
    spec.users === undefined && spec.tls === undefined,
    'nodes with their own properties secure their own listeners',
  );
  const given = userProperties(spec);
  const all = nodes
    .map((own) => new Map([...own, ...given]))
    .map((it) =>
      withStorage(new Map([...shortWaitConfigs(it, [], spec.environment), ...it]), spec),
    );
  const dataDirs = clusterDataDir(spec) === null ? [] : all.map((it) => it.get('log.dirs')!);
  const givenId = all.map((it) => it.get(CLUSTER_ID_CONFIG)).find((it) => it !== undefined);
  const clusterId = joinedId ?? givenId ?? findClusterId(dataDirs) ?? newUuid();
  return all.map(
    (it) => new KafkaConfig(new Map([[CLUSTER_ID_CONFIG, clusterId], ...it]), spec.hostName),
  );
}

function wantedPorts({
  cluster,
  port,
  defaultPort = DEFAULT_PORT,
}: LaunchSpec): number | readonly number[] {
  return ('ports' in cluster! ? cluster.ports : undefined) ?? port ?? defaultPort;
}

async function layOutConfigs(
  { spec, security }: ConfigContext,
  brokers: number,
  isFresh: boolean,
): Promise<KafkaConfig[]> {
  const given = userProperties(spec);
  const firstNodeId = firstNodeIdOf(given);
  const dataDir = clusterDataDir(spec);
  const stored =
    dataDir === null || isFresh ? null : findClusterDirectories(dataDir, brokers, firstNodeId);
  const [host, wanted] = [spec.host ?? DEFAULT_HOST, wantedPorts(spec)];
  // `checkConfigs` reports these ports together with all others.
  if (typeof wanted !== 'number' && spec.checkConfigs === undefined)
    for (const port of wanted) await checkPortFree('listeners', host, port);
  const ports = await clusterPorts(host, wanted, brokers);
  const layout = layOut(spec.host, stored?.clusterId ?? newUuid(), brokers, ports, firstNodeId);
  const waits = ALL_WAITS.filter((it) => it !== 'earlyFetch' || wantsEarlyFetchResponse(spec));
  const defaults = shortWaitConfigs(given, waits, spec.environment);
  return layout.members.map((member, index) => {
    const properties = new Map([
      ...defaults,
      ...memberProperties(layout, member, given, security.cluster),
    ]);
    if (spec.docker !== undefined) addDockerListener(properties, spec.docker, index);
    return new KafkaConfig(withStorage(properties, spec));
  });
}

function withStorage(properties: Map<string, string>, spec: LaunchSpec): Properties {
  const dataDir = clusterDataDir(spec);
  const name = `broker-${Number(properties.get('node.id') ?? properties.get('broker.id'))}`;
  if (dataDir === null) properties.set('odradek.memory', 'true');
  return properties.set('log.dirs', join(dataDir ?? '', name));
}
