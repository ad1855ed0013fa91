/** A cluster in this process, whose nodes share faults, a virtual clock and a network, and take snapshots together. */

import { KafkaConfig } from '../../broker/core/config/kafka-config.ts';
import type { AdminServer, ReachableProcess } from '../../broker/inspect/process-view.ts';
import type { BrokerProcess, BrokerProcessOptions } from '../../broker/runtime/broker-process.ts';
import { Client } from '../../client/client.ts';
import { withRealNextTick } from '../../platform/real-time.ts';
import { listenError } from '../../platform/start-errors.ts';
import { hostAndPortText } from '../../protocol/config/endpoints.ts';
import type { NodeAddresses } from '../../start/addresses.ts';
import { CLUSTER_ID_CONFIG } from '../../start/cluster-configs.ts';
import { type Launch, type LaunchPlan, prepareLaunch } from '../../start/launch.ts';
import { LocalCluster } from '../../start/local-cluster.ts';
import type { NodeContext } from '../../start/nodes.ts';
import { checkOptions } from '../../start/option-validation.ts';
import { CLIENT_ID } from '../client-id.ts';
import {
  type ClusterControl,
  type ControlSettings,
  newTestTarget,
  type TestTarget,
} from '../control/test-target.ts';
import { TestFaults } from '../faults/faults.ts';
import { WAIT_OPTION_TYPES, WAIT_TIMEOUT_MS } from '../wait.ts';
import { ClusterMembers } from './cluster-members.ts';
import { type ClusterSnapshot, findClusterSnapshot } from './cluster-snapshot.ts';
import { clusterView } from './cluster-view.ts';
import { moveLeader } from './move-leader.ts';

const ADMIN_CONFIG = /^odradek\.(?:admin\.listener$|console(?:\.|$))/;

/** A cluster that starts from a snapshot takes its cluster id and its node ids from there. */
export async function prepareControlledCluster(
  plan: LaunchPlan,
  settings: ControlSettings,
): Promise<Launch<ControlledCluster>> {
  const from = settings.from === undefined ? null : await findClusterSnapshot(settings.from);
  const overrides = new Map(plan.overrides);
  if (from !== null) overrides.set(CLUSTER_ID_CONFIG, from.clusterId);
  if (from !== null && 'brokers' in plan.cluster!)
    overrides.set('node.id', String(from.nodeIds[0]));
  return prepareLaunch(
    { ...plan, overrides },
    (context) => new ControlledCluster(context, settings, from),
  );
}

export class ControlledCluster extends LocalCluster {
  readonly target: TestTarget;
  restoreCount: number = 0;
  private readonly members: ClusterMembers;
  private readonly serveApi: ControlSettings['serveApi'];
  private ownClient: Client | null = null;
  /** The admin server with the testing API. It keeps running whichever broker is killed. */
  private admin: AdminServer | null = null;
  private view: ReachableProcess | null = null;

  constructor(
    context: NodeContext,
    { timeoutMs = WAIT_TIMEOUT_MS, serveApi }: ControlSettings,
    from: ClusterSnapshot | null,
  ) {
    super(context);
    const faults = new TestFaults(timeoutMs);
    const members = new ClusterMembers(faults, from);
    const running = () => members.running();
    faults.events.attach({ running, moveLeader: (...move) => moveLeader(this.client, ...move) });
    this.members = members;
    this.serveApi = serveApi;
    this.target = newTestTarget(context, {
      faults,
      clock: members.clock,
      cluster: this.newControl(timeoutMs),
      view: () => this.view!,
      serving: () => members.requireNotStopped(),
      running,
      brokers: () => this.brokers,
      snapshot: () => members.snapshot(),
      restore: (snapshot) => members.restore(snapshot).finally(() => this.restoreCount++),
      cutPower: () =>
        Promise.reject(new Error('a power cut requires a single broker: kill one instead')),
    });
  }

  /** The client of the controls and the helpers. It has the rights of a node. */
  get client(): Client {
    const { security, spec } = this.context;
    const properties = security.cluster?.nodeClient ?? spec.nodeClient?.properties;
    this.ownClient ??= new Client({
      bootstrapServers: this.clusterServers,
      properties,
      clientId: CLIENT_ID,
    });
    return this.ownClient;
  }

  override get addresses(): NodeAddresses {
    if (this.admin === null) return super.addresses;
    const { brokers, dataDirs } = super.addresses;
    const { url } = this.admin;
    return {
      brokers,
      dataDirs,
      adminUrl: url,
      consoleUrl: this.config.boolean('odradek.console') ? url : null,
    };
  }

  override async start(): Promise<void> {
    await super.start();
    await this.members.follow(this.brokers);
    if (this.serveApi === undefined) return;
    this.view = clusterView(this, () => this.members.running());
    const { host, port } = this.config.adminListener!;
    this.admin = await this.serveApi(this.target, host, port).catch((error: unknown) => {
      throw listenError('odradek.admin.listener', hostAndPortText(host, port), error);
    });
  }

  override stop(): Promise<void> {
    return withRealNextTick(() => this.end(() => super.stop()));
  }

  override kill(): Promise<void> {
    return withRealNextTick(() => this.end(() => super.kill()));
  }

  protected override newProcess(options: BrokerProcessOptions): BrokerProcess {
    if (this.serveApi === undefined) return this.members.newProcess(options);
    const { staticProperties, hostName } = options.config;
    const properties = new Map([...staticProperties].filter(([key]) => !ADMIN_CONFIG.test(key)));
    return this.members.newProcess({ ...options, config: new KafkaConfig(properties, hostName) });
  }

  private async end(endNodes: () => Promise<void>): Promise<void> {
    const { admin } = this;
    this.admin = null;
    await admin?.close();
    await this.ownClient?.close('the cluster has stopped');
    await endNodes();
    this.members.releaseMemory();
  }

  private newControl(defaultTimeoutMs: number): ClusterControl {
    const { members, brokers } = this;
    return {
      brokers,
      partition: (...sides) => {
        members.requireNotStopped().network.partition(sides);
        // Point the client at the largest side of a network partition: an isolated broker has stale metadata.
        const preferred = members.preferredServer();
        if (preferred !== null) this.client.preferBroker(preferred);
      },
      heal: () => members.network.heal(),
      moveLeader: async (topic, partition, nodeId, wait = {}) => {
        checkOptions('moveLeader', wait, WAIT_OPTION_TYPES);
        await moveLeader(this.client, topic, partition, nodeId, wait.timeoutMs ?? defaultTimeoutMs);
      },
      preferredServer: () => members.preferredServer(),
    };
  }
}
