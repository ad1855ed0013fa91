/**
 * The nodes of one kind of broker in one set-up, each in a process of its own. Besides its listener for the sequences, a node
 * has one for the suite's probes, whose user is a super user, so that no ACL of a sequence hides a state from them.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  GROUP_METADATA_TOPIC_NAME,
  SHARE_GROUP_STATE_TOPIC_NAME,
  TRANSACTION_STATE_TOPIC_NAME,
} from '../../../../src/base/internal-topics.ts';
import { METADATA_TOPIC_ID } from '../../../../src/base/uuid.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { accepts } from '../../../support/accepts.js';
import { authenticateClient } from '../../../support/authenticate.ts';
import { freePort } from '../../../support/free-port.js';
import type { Java } from '../../../support/kafka/java.js';
import { CURRENT_KAFKA } from '../../../support/kafka-releases.js';
import { Cluster } from '../../../support/process/cluster.js';
import { type Node, ONE_REPLICA } from '../../../support/process/node.js';
import { TcpClient } from '../../../support/tcp-client.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { until } from '../../../support/until.js';
import { configsOf, PLAIN, type Setup } from '../setups.ts';
import { Connections } from './connections.ts';
import { archiveClasses, javaOf } from './jvm.ts';

export type BrokerKind = 'kafka' | 'odradek';

/** The probes' user and password, and the client id of the quota with which `metadataArrived` marks the log. */
export const PROBE = 'probe';
export const SETTLE_TIMEOUT_MS = 60_000;
export const POLL_MS = 3;

/** In a cluster, each kind of coordinator has a node of its own, which is the same for both kinds of broker. */
export const CLUSTER_COORDINATORS = { share: 1, group: 2, transaction: 3 } as const;

export class Deployment {
  readonly setup: Setup;
  readonly probes: Connections = new Connections((nodeId) => this.openProbe(nodeId));
  readonly directory: string = temporaryDirectory('differential');
  /** The topics of ended sequences that have not been deleted yet. */
  readonly abandonedTopics: string[] = [];
  private readonly kind: BrokerKind;
  private readonly probePorts = new Map<number, number>();
  private cluster: Cluster | null = null;
  private markerCount = 0;
  private runningMarker: Promise<void> = Promise.resolve();
  private nextMarker: Promise<void> | null = null;

  constructor(kind: BrokerKind, setup: Setup) {
    this.kind = kind;
    this.setup = setup;
  }

  get nodeIds(): number[] {
    return Array.from({ length: this.setup.nodeCount }, (_, index) => index + 1);
  }

  get hasShareGroups(): boolean {
    return this.setup.release === CURRENT_KAFKA;
  }

  node(nodeId: number): Node {
    return this.cluster!.nodes.get(nodeId)!;
  }

  coordinatorOf(kind: keyof typeof CLUSTER_COORDINATORS): number {
    return this.setup.nodeCount > 1 ? CLUSTER_COORDINATORS[kind] : 1;
  }

  /** Downloads a release of Apache Kafka, and prepares its JVM. */
  static prepare(release: string): Promise<void> {
    return archiveClasses(release, async (java) => {
      const kafka = new Deployment('kafka', { ...PLAIN, release });
      await kafka.start(java);
      await kafka.node(1).stop();
      await kafka.stop();
    });
  }

  async start(java?: Java): Promise<void> {
    // Odradek would take the variables that select Kafka's jars for configs.
    const unset = Object.keys(process.env).filter((name) => name.startsWith('KAFKA_'));
    this.cluster = new Cluster(join(this.directory, this.kind), {
      isStatic: true,
      configs: { ...ONE_REPLICA, ...configsOf(this.setup), ...this.ownConfigs() },
      environment: Object.fromEntries(unset.map((name) => [name, undefined])),
      java: java ?? ((...program) => javaOf(this.setup.release)(...program)),
    });
    for (const id of this.nodeIds) {
      const node = await this.cluster.addNode(id, this.kind, 'broker,controller');
      this.probePorts.set(id, await freePort());
      node.configs = this.listenerConfigs(node);
    }
    await this.cluster.formatAll();
    await this.serve();
    if (this.setup.nodeCount > 1) await this.placeCoordinators();
    await this.untilReady();
  }

  async restart(): Promise<void> {
    this.probes.closeAll();
    await Promise.all(this.nodeIds.map((id) => this.node(id).stop()));
    await this.serve();
    await this.untilReady();
  }

  async stop(): Promise<void> {
    this.probes.closeAll();
    await this.cluster?.killAll();
    rmSync(this.directory, { recursive: true, force: true });
  }

  logTails(): string {
    return this.cluster?.logTails() ?? '';
  }

  /**
   * Resolves when every node has applied the metadata that was committed before the call. Kafka shows new metadata before
   * its logs and coordinators have it, so only a second marker proves that they have the first.
   */
  async metadataArrived(): Promise<void> {
    await this.passMarker();
    await this.passMarker();
  }

  /** The sequences that ask while a marker is on its way share the next one. */
  private passMarker(): Promise<void> {
    this.nextMarker ??= this.runningMarker.then(() => {
      this.nextMarker = null;
      this.runningMarker = this.writeMarker();
      return this.runningMarker;
    });
    return this.nextMarker;
  }

  private async writeMarker(): Promise<void> {
    const value = 1e12 + ++this.markerCount;
    const entity = [{ entityType: 'client-id', entityName: PROBE }];
    const entries = [{ entity, ops: [{ key: 'producer_byte_rate', value }] }];
    await this.probes.request(1, 'AlterClientQuotas', 1, { entries });
    const filter = { components: [{ entityType: 'client-id', match: PROBE }], strict: true };
    for (const id of this.nodeIds) {
      await this.until('a change of a quota', async () => {
        const described = await this.probes.request(id, 'DescribeClientQuotas', 1, filter);
        return described.entries?.[0]?.values[0]?.value === value;
      });
    }
  }

  until(
    what: string,
    condition: () => Promise<boolean>,
    intervalMs: number = POLL_MS,
  ): Promise<unknown> {
    return until(`${what} on ${this.kind}`, SETTLE_TIMEOUT_MS, condition, intervalMs);
  }

  private async serve(): Promise<void> {
    await this.cluster!.serveAll();
    for (const port of this.probePorts.values())
      await this.until('the listener for probes', () => accepts(`127.0.0.1:${port}`), 25);
  }

  private ownConfigs(): object {
    if (this.kind === 'kafka') return {};
    const { release } = this.setup;
    return {
      'odradek.strict': true,
      ...(release !== CURRENT_KAFKA && { 'odradek.kafka.version': release }),
    };
  }

  private listenerConfigs({ id, bootstrap, address }: Node): object {
    const advertised = `PLAINTEXT://${bootstrap},PROBE://127.0.0.1:${this.probePorts.get(id)}`;
    const login = `org.apache.kafka.common.security.plain.PlainLoginModule required user_${PROBE}="${PROBE}";`;
    return {
      listeners: `${advertised},CONTROLLER://${address}`,
      'advertised.listeners': advertised,
      'listener.security.protocol.map':
        'PLAINTEXT:PLAINTEXT,PROBE:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.probe.plain.sasl.jaas.config': login,
      'super.users': `User:${PROBE}`,
    };
  }

  private async openProbe(nodeId: number): Promise<TcpClient> {
    const client = await TcpClient.open(this.probePorts.get(nodeId)!, '127.0.0.1', PROBE);
    const { errorCode, errorMessage } = await authenticateClient(client, 'PLAIN', PROBE, PROBE);
    if (errorCode !== ErrorCode.NONE) throw new Error(`the probe cannot log in: ${errorMessage}`);
    return client;
  }

  private async placeCoordinators(): Promise<void> {
    await this.until(
      'all brokers',
      async () => {
        const { brokers } = await this.probes.request(1, 'Metadata', 12, { topics: [] });
        return brokers.length === this.setup.nodeCount;
      },
      100,
    );
    const { group, transaction, share } = CLUSTER_COORDINATORS;
    const leaders = [
      [GROUP_METADATA_TOPIC_NAME, group],
      [TRANSACTION_STATE_TOPIC_NAME, transaction],
      [SHARE_GROUP_STATE_TOPIC_NAME, share],
    ] as const;
    const topics = leaders.map(([name, leader]) => ({
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ brokerIds: [leader, ...this.nodeIds.filter((id) => id !== leader)] }],
      configs: [{ name: 'cleanup.policy', value: 'compact' }],
    }));
    await this.probes.request(1, 'CreateTopics', 7, { topics, timeoutMs: SETTLE_TIMEOUT_MS });
    await this.metadataArrived();
  }

  /** Waits until every partition has a leader, each coordinator has loaded, and each node has a block of producer ids. */
  private async untilReady(): Promise<void> {
    const succeeds = (what: string, errorOf: () => Promise<number | undefined>) =>
      this.until(what, async () => (await errorOf()) === ErrorCode.NONE, 50);
    const keys = [
      PROBE,
      PROBE,
      ...(this.hasShareGroups ? [`${PROBE}:${METADATA_TOPIC_ID}:0`] : []),
    ];
    for (const [keyType, key] of keys.entries()) {
      await succeeds(`a coordinator of type ${keyType}`, async () => {
        const found = await this.probes.request(1, 'FindCoordinator', 6, {
          keyType,
          coordinatorKeys: [key],
        });
        return found.coordinators[0]?.errorCode;
      });
    }
    await this.metadataArrived();
    for (const id of this.nodeIds) {
      await succeeds(
        'the groups',
        async () => (await this.probes.request(id, 'ListGroups', 4, {})).errorCode,
      );
      await succeeds(
        'the transactions',
        async () => (await this.probes.request(id, 'ListTransactions', 0, {})).errorCode,
      );
      await succeeds('producer ids', async () => {
        return (await this.probes.request(id, 'InitProducerId', 4, { transactionalId: null }))
          .errorCode;
      });
    }
    if (!this.hasShareGroups) return;
    await this.until('the share states', () => this.hasLoadedShareStates(), 50);
    await Promise.all(this.nodeIds.map((id) => this.shareCoordinatorReached(id)));
  }

  /**
   * A node's first ShareFetch loads classes and connects to the share coordinator, which can outlast the wait of a sequence's
   * fetch. The probes' group has no state, and the error that says so shows that the coordinator has responded.
   */
  private async shareCoordinatorReached(nodeId: number): Promise<void> {
    const names = [
      GROUP_METADATA_TOPIC_NAME,
      TRANSACTION_STATE_TOPIC_NAME,
      SHARE_GROUP_STATE_TOPIC_NAME,
    ];
    await this.until('a ShareFetch', async () => {
      const listed = await this.probes.request(nodeId, 'Metadata', 12, {
        topics: names.map((name) => ({ name })),
      });
      const led = listed.topics.find(({ partitions }) => partitions[0]?.leaderId === nodeId);
      if (led === undefined) return true;
      const { responses } = await this.probes.request(nodeId, 'ShareFetch', 1, {
        groupId: PROBE,
        memberId: PROBE,
        maxWaitMs: 200,
        minBytes: 1,
        maxRecords: 1,
        batchSize: 1,
        topics: [{ topicId: led.topicId, partitions: [{ partitionIndex: 0 }] }],
      });
      return responses[0]?.partitions[0]?.errorCode === ErrorCode.UNKNOWN_SERVER_ERROR;
    });
  }

  private async hasLoadedShareStates(): Promise<boolean> {
    const request = {
      groupId: PROBE,
      topics: [{ topicId: METADATA_TOPIC_ID, partitions: [{ partition: 0 }] }],
    };
    const nodeId = this.coordinatorOf('share');
    const { results } = await this.probes.request(nodeId, 'ReadShareGroupStateSummary', 0, request);
    const code = results[0]?.partitions[0]?.errorCode;
    return code !== ErrorCode.COORDINATOR_LOAD_IN_PROGRESS && code !== ErrorCode.NOT_COORDINATOR;
  }
}
