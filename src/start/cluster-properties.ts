/**
 * The properties of the nodes of a local cluster (`odradek start --brokers 3` and `startCluster`). All nodes run on one
 * host, and the first ones are also controllers, so that a cluster of three survives the loss of any node.
 */
import { UserError } from '../base/user-error.ts';
import { ANONYMOUS_PRINCIPAL } from '../broker/connections/request-context.ts';
import { findFreePorts } from '../platform/net/free-ports.ts';
import { ConfigError } from '../protocol/config/config-value.ts';
import {
  DEFAULT_HOST,
  hostAndPortText,
  isAnyHost,
  parseAdminListener,
} from '../protocol/config/endpoints.ts';
import { differsIn, modeOf } from '../protocol/config/strict-mode.ts';
import { controllerCountOf } from './cluster-size.ts';
import { SHORT_CLUSTER_TIMEOUTS } from './development-defaults.ts';
import { IPV6_LOOPBACK, WILDCARD_ADVERTISED_HOST } from './node-properties.ts';
import type { ClusterSecurity } from './security/node-security.ts';

export type ClusterLayout = {
  /** The address that the nodes bind to. Undefined selects the loopback addresses. */
  readonly host: string | undefined;
  readonly clusterId: string;
  readonly members: readonly ClusterMember[];
};

export type ClusterMember = {
  readonly nodeId: number;
  readonly port: number;
  /** The port of the controller listener. Null if the node is only a broker. */
  readonly controllerPort: number | null;
};

/**
 * Returns the ports for `layOut`. `wanted` is the first of consecutive ports, or a list with the client port of each
 * broker. Port 0 stands for any free port, which is also what the controllers get if `wanted` is a list.
 */
export async function clusterPorts(
  host: string,
  wanted: number | readonly number[],
  brokers: number,
): Promise<number[]> {
  const count = brokers + controllerCountOf(brokers);
  if (typeof wanted !== 'number') return withFreePorts(host, wanted, count);
  if (wanted === 0) return findFreePorts(host, count);
  const firstPort = wanted;
  const lastPort = firstPort + count - 1;
  if (lastPort <= 65_535) return Array.from({ length: count }, (_, at) => firstPort + at);
  throw new UserError(
    `the cluster needs ports ${firstPort} to ${lastPort}, but the highest port is 65535`,
  );
}

async function withFreePorts(
  host: string,
  ports: readonly number[],
  count: number,
): Promise<number[]> {
  const found = await findFreePorts(host, count + ports.length);
  const free = found.filter((port) => !ports.includes(port));
  return Array.from({ length: count }, (_, at) => ports[at] || free[at]!);
}

/** Returns the id of the first broker: 1, or 0 with `node.id=0`, which is how Kafka's own test clusters count. */
export function firstNodeIdOf(overrides: ReadonlyMap<string, string>): number {
  const given = overrides.get('node.id')?.trim() ?? '1';
  if (given === '0' || given === '1') return Number(given);
  const message = 'in a local cluster, node.id is the id of the first broker and must be 0 or 1';
  throw new ConfigError('node.id', given, message, '0 or 1');
}

/** Assigns node ids and ports. `ports` has one port per broker, followed by one per controller. */
export function layOut(
  host: string | undefined,
  clusterId: string,
  brokers: number,
  ports: readonly number[],
  firstNodeId: number = 1,
): ClusterLayout {
  const controllers = controllerCountOf(brokers);
  const members = Array.from({ length: brokers }, (_, at) => ({
    nodeId: firstNodeId + at,
    port: ports[at]!,
    controllerPort: at < controllers ? ports[brokers + at]! : null,
  }));
  return { host, clusterId, members };
}

/**
 * The configs that a local cluster sets for each node. Users may not override them, because that would break the
 * cluster.
 */
const LAYOUT_CONFIGS: readonly string[] = [
  'process.roles',
  'listeners',
  'advertised.listeners',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
  'log.dir',
  'log.dirs',
];

/**
 * Returns the broker configs of one node of a local cluster. The user's `overrides` take precedence over defaults.
 * Throws a `ConfigError` if they set a config that the cluster must set itself (`LAYOUT_CONFIGS`).
 */
export function memberProperties(
  layout: ClusterLayout,
  member: ClusterMember,
  overrides: ReadonlyMap<string, string>,
  security?: ClusterSecurity,
): Map<string, string> {
  const decided = LAYOUT_CONFIGS.find((key) => overrides.has(key));
  if (decided !== undefined) {
    const message = 'a local cluster sets this config itself for each broker';
    throw new ConfigError(decided, overrides.get(decided)!, message, 'not set');
  }
  const nodePrincipal = security?.nodePrincipal ?? null;
  if (layout.members.length > 1 && nodePrincipal === null) checkSuperUsers(overrides);
  const { host = DEFAULT_HOST, clusterId, members } = layout;
  const reached = isAnyHost(host) ? WILDCARD_ADVERTISED_HOST : host;
  const { nodeId, port, controllerPort } = member;
  const voters = members.filter((it) => it.controllerPort !== null);
  const listenersAt = (at: string): string => {
    const listeners = [`${security?.protocol ?? 'PLAINTEXT'}://${hostAndPortText(at, port)}`];
    if (controllerPort !== null) {
      listeners.push(`CONTROLLER://${hostAndPortText(at, controllerPort)}`);
    }
    return listeners.join(',');
  };
  const replicas = String(Math.min(3, members.length));
  const minIsr = members.length >= 3 ? '2' : '1';
  const mode = modeOf(overrides);
  const topicDefaults: (readonly [string, string])[] = [
    ['default.replication.factor', replicas],
    ['min.insync.replicas', minIsr],
  ];
  return new Map([
    ['process.roles', controllerPort === null ? 'broker' : 'broker,controller'],
    ['odradek.cluster.id', clusterId],
    ['odradek.quorum.bootstrap.unanimous', 'true'],
    ['odradek.quorum.static.endpoints', 'true'],
    ['listeners', listenersAt(host)],
    ['advertised.listeners', listenersAt(reached)],
    ['controller.listener.names', 'CONTROLLER'],
    [
      'controller.quorum.voters',
      voters.map((it) => `${it.nodeId}@${hostAndPortText(reached, it.controllerPort!)}`).join(','),
    ],
    ['offsets.topic.replication.factor', replicas],
    ['transaction.state.log.replication.factor', replicas],
    ['transaction.state.log.min.isr', minIsr],
    ['share.coordinator.state.topic.replication.factor', replicas],
    ['share.coordinator.state.topic.min.isr', minIsr],
    ...(differsIn(mode, 'clusterReplicas') ? topicDefaults : []),
    ...(differsIn(mode, 'clusterTimeouts') ? SHORT_CLUSTER_TIMEOUTS : []),
    [IPV6_LOOPBACK, String(layout.host === undefined)],
    ...(security?.properties ?? []),
    ...overrides,
    ['node.id', String(nodeId)],
    ...superUserProperties(overrides, nodePrincipal),
    ...adminProperties(overrides, members.indexOf(member)),
  ]);
}

/**
 * Throws if an authorizer is set and the anonymous principal is not a super user. The nodes connect to each other
 * anonymously, so no leader would be elected, with no visible reason.
 */
function checkSuperUsers(overrides: ReadonlyMap<string, string>): void {
  if ((overrides.get('authorizer.class.name') ?? '') === '') return;
  const superUsers = overrides.get('super.users') ?? '';
  if (superUsers.split(';').some((user) => user.trim() === ANONYMOUS_PRINCIPAL)) return;
  const message =
    `the nodes of a local cluster connect to each other as ${ANONYMOUS_PRINCIPAL}, ` +
    'which must be a super user if an authorizer is set';
  throw new ConfigError(
    'super.users',
    superUsers,
    message,
    `a list that includes ${ANONYMOUS_PRINCIPAL}`,
  );
}

/** Adds the principal of authenticated nodes to the super users. */
function superUserProperties(
  overrides: ReadonlyMap<string, string>,
  nodePrincipal: string | null,
): [string, string][] {
  if (nodePrincipal === null) return [];
  const others = overrides.get('super.users')?.trim();
  return [['super.users', others ? `${others};${nodePrincipal}` : nodePrincipal]];
}

/** Returns the admin listener of one node. The nodes use consecutive ports, starting at the configured one. */
function adminProperties(overrides: ReadonlyMap<string, string>, at: number): [string, string][] {
  const key = 'odradek.admin.listener';
  const text = overrides.get(key);
  if (text === undefined) return [];
  const { host, port } = parseAdminListener(text);
  return [[key, hostAndPortText(host, port === 0 ? 0 : port + at)]];
}
