/** The node of a broker's container. Its data lives until the container is removed, so that one audit spans its restarts. */
import { hasSameEntries } from '../../../base/collections/equality.ts';
import { messageOf } from '../../../base/error-message.ts';
import type { Login } from '../../../client/caller-authorization.ts';
import { RefusalError } from '../../../interpreter/errors.ts';
import { KAFKA_VERSION_CONFIG } from '../../../protocol/kafka-release.ts';
import type { ServiceSpec } from '../../../start/services/service-spec.ts';
import { MOUNTED_CONFIGS } from '../../image/container-options.ts';
import { entryVariables } from '../../image/entry/entry-variables.ts';
import { createListedTopics } from '../../image/listed-topics.ts';
import type { Endpoint, KafkaAccess, Properties, ServerCall } from '../../shell/machine.ts';
import { NO_SERVER } from '../container-ports.ts';
import type { NetworkHost } from '../network.ts';
import { type Server, type ServerContext, untilFound } from '../server.ts';
import { startZookeeper } from '../services/zookeeper.ts';
import { type BrokerPlan, planBroker } from './broker-plan.ts';
import { Cluster } from './cluster.ts';
import { failureOf, type Launched, launchNodes, type Node } from './launched.ts';
import { embeddedZookeeperPort, findMembership, type Membership } from './membership.ts';
import { INNER_LISTENER, innerClient, newNodeLogin, singleProperties } from './node-layout.ts';
import { logNewTopics } from './redpanda-topic-log.ts';
import { strictWarnings } from './strict-warnings.ts';
import { createUsers } from './users.ts';

type Broker = NonNullable<Node['broker']>;

/** These addresses are the container's. A service beside the broker gets its own from the launcher. */
const SERVICE_ADDRESS = /_(?:LISTENERS|BOOTSTRAP_SERVERS)$/;

export class ContainerBroker {
  private readonly clusters: Set<Cluster>;
  private readonly login: Login = newNodeLogin();
  private single: { readonly launched: Launched; readonly properties: Properties } | null = null;
  private member: {
    readonly cluster: Cluster;
    readonly membership: Membership;
    readonly container: NetworkHost;
  } | null = null;

  constructor(clusters: Set<Cluster>) {
    this.clusters = clusters;
  }

  async start(given: ServerCall, context: ServerContext): Promise<Server> {
    const call = withEntryVariables(given, context);
    const plan = planBroker(call, context);
    const membership = this.single
      ? null
      : (this.member?.membership ?? (await findMembership(plan, context)));
    for (const it of strictWarnings(plan, call, membership === null, context)) context.warn(it);
    const node = await (membership
      ? this.startMember(plan, membership, context)
      : this.startSingle(plan, context));
    try {
      return await this.serve(node, plan, context);
    } catch (error) {
      await node.stop(true);
      throw error;
    }
  }

  async remove(): Promise<void> {
    const { single, member } = this;
    this.single = null;
    this.member = null;
    await single?.launched.remove();
    await member?.cluster.remove(member.container);
    if (member?.cluster.isEmpty) this.clusters.delete(member.cluster);
  }

  /** A single node keeps running behind the closed ports of a stopped container. */
  private async startSingle(plan: BrokerPlan, context: ServerContext): Promise<Node> {
    const login = plan.isSecured ? this.login : null;
    const properties = singleProperties(plan, login);
    const target = this.single?.launched.target;
    // A snapshot flushes everything, so the power cut restarts the broker without a loss.
    const from = await target?.snapshot();
    if (this.single !== null && hasSameEntries(properties, this.single.properties))
      await target?.cutPower();
    else {
      await this.remove();
      const nodes = { overrides: properties, from, requiresAdmin: plan.isRedpanda };
      this.single = {
        properties,
        launched: await launchNodes(nodes, context.container.name, login, context),
      };
    }
    const { launched } = this.single;
    const process = launched.launch.nodes.process!;
    const ended = launched.ended ?? failureOf(process);
    return {
      nodeId: process.config.nodeId,
      broker: { launched, process },
      ended,
      stop: async () => {},
    };
  }

  private async startMember(
    plan: BrokerPlan,
    membership: Membership,
    context: ServerContext,
  ): Promise<Node> {
    const { container } = context;
    // A node that knows no other container cannot tell whether its cluster has already been founded.
    await untilFound(context, 'none of its controllers exists', () => membership.peers()[0]);
    const clusters = [...this.clusters];
    const isAlone = (peer: NetworkHost): boolean =>
      [...peer.ports.endpoints.values()].some(({ kafka }) => kafka) &&
      !clusters.some((it) => it.has(peer));
    const alone = membership.peers().find(isAlone);
    if (alone !== undefined)
      throw new RefusalError(
        `it joins ${alone.hostName}, which has started as a single broker before this container was created`,
      );
    const cluster =
      this.member?.cluster ??
      clusters.find((it) => it.isClusterOf(membership)) ??
      new Cluster(membership);
    this.clusters.add(cluster);
    this.member = { cluster, membership, container };
    return cluster.start(plan, membership, context);
  }

  private async serve(node: Node, plan: BrokerPlan, context: ServerContext): Promise<Server> {
    const { nodeId, broker } = node;
    const audit = broker?.launched.target?.faults.audit;
    audit?.setReachable(nodeId, true);
    context.signal.addEventListener('abort', () => audit?.setReachable(nodeId, false));
    const kafka = broker === null ? undefined : accessOf(broker, plan);
    const endpoints = new Map<number, Endpoint>();
    if (broker !== null && kafka !== undefined) {
      for (const { port: inner, ...listener } of plan.listeners) {
        const port = boundPort(broker, listener.name);
        endpoints.set(inner, { ...listener, kind: 'kafka', port, kafka });
      }
      const stores = [
        context.container,
        ...context.network.ensembleOf(context.container, plan.zookeeper ?? ''),
      ];
      await createUsers(
        stores.flatMap(({ newUsers }) => newUsers.splice(0)),
        kafka.adminClient,
      );
      await addServices(endpoints, broker, plan, context);
      if (plan.isRedpanda) {
        logNewTopics(broker.process, context);
        const backend = {
          ...broker,
          security: plan.security,
          adminClient: kafka.adminClient,
          signal: context.signal,
        };
        await (await import('./redpanda-http.ts')).proxyHttpPorts(endpoints, backend);
      }
      // In a cluster, the topics wait for their brokers.
      if (plan.topics.length > 0 && this.member !== null) context.onWaiting();
      await createListedTopics(broker.process, plan.topics, context.warn);
    }
    for (const port of plan.controllerPorts)
      endpoints.set(port, { kind: 'controller', port: NO_SERVER });
    const zookeeperPort = embeddedZookeeperPort(plan, context);
    const zookeeper =
      zookeeperPort === undefined ? null : await startZookeeper(zookeeperPort, context.warn);
    const release = (broker?.process.config.staticProperties ?? plan.properties).get(
      KAFKA_VERSION_CONFIG,
    )!;
    const ports = [...plan.controllerPorts, ...plan.listeners.map(({ port }) => port)];
    const readyLines = plan.readyLines({
      nodeId,
      clusterId: broker?.process.broker?.quorum.clusterId ?? '',
      release,
      ports,
      usesZookeeper: plan.zookeeper !== undefined,
    });
    return {
      ...node,
      kafka,
      title: `Kafka ${release}`,
      endpoints: new Map([...endpoints, ...(zookeeper?.endpoints ?? [])]),
      readyLines: [...(zookeeper?.readyLines ?? []), ...readyLines],
      stop: async (isKilled) => {
        await zookeeper?.stop(isKilled);
        await node.stop(isKilled);
      },
    };
  }
}

function withEntryVariables(call: ServerCall, { container, settings }: ServerContext): ServerCall {
  const overridden = [...settings.overrides.keys(), ...(call.overrides?.keys() ?? [])];
  const variables = entryVariables(container.image, Object.fromEntries(call.variables), {
    publishedPorts: [...container.ports.hostPorts.keys()],
    hasMountedConfigs: container.files
      .list(MOUNTED_CONFIGS)
      .some((it) => it.endsWith('.properties')),
    isOverridden: overridden.some((it) => /^(?:advertised\.)?listeners$/.test(it)),
  });
  return {
    ...call,
    variables: new Map(Object.entries(variables).map(([name, it = '']) => [name, it])),
  };
}

function boundPort({ process }: Broker, listener: string): number {
  return process.listeners.find(({ name }) => name === listener)!.port;
}

function accessOf(broker: Broker, { isSecured, zookeeper }: BrokerPlan): KafkaAccess {
  const { launch, login } = broker.launched;
  const adminClient = new Map(innerClient(login)).set(
    'bootstrap.servers',
    `127.0.0.1:${boundPort(broker, INNER_LISTENER)}`,
  );
  const brokerIds = (): number[] =>
    [...(broker.process.broker?.image.brokers ?? [])]
      .flatMap(([id, { fenced }]) => (fenced ? [] : [id]))
      .sort((a, b) => a - b);
  return {
    launch,
    nodeId: broker.process.config.nodeId,
    isSecured,
    zookeeper,
    adminClient,
    brokerIds,
  };
}

/** Adds the ports of the services beside the broker. All of a launch's ports for one kind lead to the same service. */
async function addServices(
  endpoints: Map<number, Endpoint>,
  { launched, process }: Broker,
  plan: BrokerPlan,
  { warn }: ServerContext,
): Promise<void> {
  const { launch, services } = launched;
  const portOf = (url: string): number => Number(new URL(url).port);
  for (const { kind, port, environment: variables = {} } of plan.services) {
    const environment = Object.fromEntries(
      Object.entries(variables).filter(([it]) => !SERVICE_ADDRESS.test(it)),
    );
    // Only the inner listener leads to all brokers of a cluster, and it does not admit the proxy's callers.
    if (plan.security && kind === 'rest' && launch.nodes.clusterServers !== undefined) {
      warn(`no REST proxy on port ${port}: with security, only a single Redpanda broker has one`);
      continue;
    }
    const access = plan.security && accessBehindProxy(kind, plan, launched);
    if (!services.has(kind))
      services.set(kind, launch.addService({ kind, port: 0, environment, access }));
    try {
      endpoints.set(port, {
        kind: kind === 'rest' ? kind : 'schema-registry',
        port: portOf((await services.get(kind)!).url),
      });
    } catch (error) {
      // confluent-local always asks for a REST proxy, and its broker also runs without one.
      if (kind !== 'rest') throw error;
      warn(`no REST proxy on port ${port}: ${messageOf(error)}`);
    }
  }
  if (plan.adminPort !== undefined)
    endpoints.set(plan.adminPort, {
      kind: 'admin',
      launch,
      port: portOf(process.adminUrl ?? launch.addresses.adminUrl!),
    });
}

/** Redpanda's registry is reached as the node's user, and its REST proxy as the caller. */
function accessBehindProxy(
  kind: ServiceSpec['kind'],
  { listeners, properties }: BrokerPlan,
  { login }: Launched,
): ServiceSpec['access'] {
  if (kind !== 'rest') return { listener: INNER_LISTENER, login };
  const needsUser = properties.has('authorizer.class.name');
  const fitting = listeners.findLast((it) => it.securityProtocol.startsWith('SASL') === needsUser);
  return { listener: (fitting ?? listeners[0]!).name, login: null };
}
