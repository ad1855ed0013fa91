/**
 * Constructs the parts that every node has, whether controller or broker, in dependency order: each constructor
 * receives the parts that it needs, all created on earlier lines. `parts.ts` adds the parts of a broker.
 *
 * `NodeParts` also implements `NodeView`, the read-only view of the node that every part may use.
 */

import type { BrokerLogger } from '../base/logger.ts';
import type { Prng } from '../base/prng.ts';
import { RateLimitedWarnings } from '../base/rate-limited-warnings.ts';
import { randomUuid } from '../base/uuid.ts';
import type { AnnouncedServices } from '../protocol/describe-diagnostics.ts';
import type { CreateTopicsResponse } from '../protocol/generated/create-topics.ts';
import { Connections, queueLimits } from './connections/connections.ts';
import type { Transport } from './connections/transport.ts';
import { type BrokerIdentity, BrokerLifecycle } from './controller/broker-lifecycle.ts';
import { ControllerChannel, type ControllerTag } from './controller/controller-channel.ts';
import { ControllerHost } from './controller/controller-host.ts';
import { ControllerRegistrar } from './controller/controller-registrar.ts';
import type { DeadLetterTag } from './coordinators/share-partitions/dead-letter-writer.ts';
import type { ShareStateTag } from './coordinators/share-state/share-state-client.ts';
import type { TransactionTag } from './coordinators/transactions/peer-transaction-channel.ts';
import type { KafkaConfig } from './core/config/kafka-config.ts';
import type { FindKeyStoreProblem } from './core/config/tls-change.ts';
import { IntactReplicas } from './core/controller/partitions/intact-replicas.ts';
import type { ClientEventListener } from './core/hints/client-events.ts';
import { newAuthorizer } from './core/metadata/authorizer.ts';
import { latestMetadataVersion } from './core/metadata/features.ts';
import type { EndPoint, MetadataImageView } from './core/metadata/image.ts';
import type { MetadataRecord } from './core/metadata/metadata-record.ts';
import type { BatchSummarizer } from './handlers/records/batch-summarizer.ts';
import type { Disk } from './log/disk.ts';
import type { LogManager } from './log/manager/log-manager.ts';
import type { Sendfile } from './log/sendfile.ts';
import { TICK_BUDGET_MICROS, type TickBudget } from './log/tasks/tick-budget.ts';
import type { AuditPort } from './node/audit-port.ts';
import { BrokerCounters } from './node/broker-counters.ts';
import { IneffectiveConfigs } from './node/ineffective-configs.ts';
import { InternalTickets } from './node/internal-tickets.ts';
import { MemorySpace } from './node/memory-space.ts';
import { NodeFindings } from './node/node-findings.ts';
import type { NodeView } from './node/node-view.ts';
import { ResponseQueue } from './node/response-queue.ts';
import { type FrameMemory, type OpenNode, openNode } from './open-node.ts';
import { PeerAuthenticator } from './peers/peer-authenticator.ts';
import { Peers } from './peers/peers.ts';
import { MetadataLoader } from './quorum/metadata-loader.ts';
import { QuorumHost } from './quorum/quorum-host.ts';
import { quorumPorts, type RaftTag } from './quorum/quorum-ports.ts';
import { ScramCredentials } from './quorum/scram-credentials.ts';
import { ConnectionAdmission } from './quotas/connection-admission.ts';
import { QuotaHost } from './quotas/quota-host.ts';
import type { Stopwatch } from './quotas/request-time.ts';
import type { EndOffsetTag } from './replication/end-offsets.ts';
import type { FollowerTag } from './replication/follower-requests.ts';
import type { LeaderEndOffsetsTag } from './replication/leader-end-offsets.ts';
import type { LogEndProbeTag } from './replication/leaderless/log-end-probe.ts';
import type { LostStartTag } from './replication/repair/lost-starts.ts';
import type { RepairTag } from './replication/repair/replica-repairs.ts';
import type { SchemasTag } from './schemas/fetch-schemas.ts';
import { Authenticator } from './security/authentication/authenticator.ts';
import type { SaslWorker } from './security/authentication/sasl-worker.ts';
import type { Secrets } from './security/authentication/secrets.ts';
import { Access } from './security/authorization/access.ts';
import type { FaultPort } from './server/fault-port.ts';
import { RecentClientErrors } from './server/recent-client-errors.ts';
import type { FollowUp } from './server/request-ports.ts';
import { readBootstrapRecords, type Storage } from './storage/storage-format.ts';
import type { NewRemoteTier, TierTag } from './tiering/remote-tier.ts';

export type BrokerOptions = {
  readonly config: KafkaConfig;
  readonly disk: Disk;
  readonly transport: Transport;
  readonly prng: Prng;
  readonly secrets: Secrets;
  /**
   * The worker for this node's authentication to peers. It is separate so that inbound authentications cannot delay it.
   */
  readonly peerLoginWorker: SaslWorker;
  /** The worker for the authentication of inbound connections. */
  readonly saslWorker: SaslWorker;
  readonly logger: BrokerLogger;
  readonly stopwatch: Stopwatch;
  readonly findKeyStoreProblem: FindKeyStoreProblem;
  /** The advertised endpoint of each broker listener, with the port that was actually bound. */
  readonly endPoints: readonly EndPoint[];
  /** The advertised endpoints of this node's controller. */
  readonly controllerEndPoints: readonly EndPoint[];
  /** The absolute path of each entry of `log.dirs`, by which clients know the directory. Default: the entry itself. */
  readonly absoluteLogDirs?: ReadonlyMap<string, string> | undefined;
  /** The last `Broker.intactEpochs`, if there is evidence that only that broker's process has died. Default: none. */
  readonly intactEpochs?: readonly number[] | undefined;
  /** Creates the part for tiered storage. It is required if the config enables that. */
  readonly newTier?: NewRemoteTier | null;
  /** The fault injection hook of a test. Null or absent means no fault injection. */
  readonly faultPort?: FaultPort | null;
  /** Receives the events from which a test's hints are derived. Default: the broker does not watch its clients. */
  readonly onClientEvent?: ClientEventListener | undefined;
  /** Decompresses produced batches in advance. Default: none. */
  readonly summarizer?: BatchSummarizer | undefined;
  /** The simulator lowers the budget of a tick, so that its small jobs run in slices too. */
  readonly tickBudgetMicros?: number | undefined;
};

/**
 * Identifies the component that sent a request to another node. `tick.ts` uses the tag to route the response or failure
 * back to that component.
 */
export type PeerTag =
  | ControllerTag
  | DeadLetterTag
  | FollowerTag
  | EndOffsetTag
  | LeaderEndOffsetsTag
  | LogEndProbeTag
  | RepairTag
  | LostStartTag
  | RaftTag
  | SchemasTag
  | ShareStateTag
  | TierTag
  | TransactionTag;

export class NodeParts implements NodeView {
  readonly logger: BrokerLogger;
  readonly findings: NodeFindings;
  config: KafkaConfig;
  /**
   * Whether dynamic broker configs were applied. It is set even if no value changed, because a file that a config
   * names, such as a key store, may have new contents.
   */
  hasSetConfigs = false;
  nowMs: number;
  /** When the next tick is due, as the last tick returned it. */
  dueAtMs: number;
  wallMs: number;
  isStopping = false;
  /** Whether this broker is registered and unfenced, and its partitions have their logs. */
  isReady: boolean;
  /**
   * Whether the node reads new requests. It is false in the last phase of shutdown, when unread requests are discarded
   * with their connections.
   */
  takesRequests = true;
  announcedServices: AnnouncedServices = { brokerPorts: [] };

  readonly disk: Disk;
  readonly transport: Transport;
  readonly warnings: RateLimitedWarnings;
  readonly clientErrors: RecentClientErrors;
  readonly counters: BrokerCounters = new BrokerCounters();
  readonly absoluteLogDirs: ReadonlyMap<string, string>;
  readonly ineffectiveConfigs: IneffectiveConfigs;
  readonly responses: ResponseQueue;
  readonly faultPort: FaultPort | null;
  readonly tickets: InternalTickets<FollowUp>;
  readonly connections: Connections;
  readonly storage: Storage;
  readonly logs: LogManager;
  readonly budget: TickBudget;
  readonly memorySpace: MemorySpace | null;
  /** Sends requests to other nodes. */
  readonly peers: Peers<PeerTag>;
  readonly metadata: MetadataLoader;
  readonly intactReplicas: IntactReplicas;
  readonly isNewToCluster: boolean;
  readonly hasStartedBlank: boolean;
  readonly mayHaveLostWrites: boolean;
  private readonly cleanBrokerEpoch: number;
  readonly access: Access;
  readonly authenticator: Authenticator;
  readonly quotas: QuotaHost;
  readonly admission: ConnectionAdmission;
  readonly quorum: QuorumHost;
  readonly controller: ControllerHost;
  /** Sends requests to the active controller, local or remote. */
  readonly channel: ControllerChannel;
  /** The responses to `createTopics` interventions that their caller has not taken yet. Null stands for a timeout. */
  readonly ownTopicCreations: (CreateTopicsResponse | null)[] = [];
  readonly lifecycle: BrokerLifecycle | null;
  readonly registrar: ControllerRegistrar | null;

  /** Loads all state from disk. */
  constructor(options: BrokerOptions, nowMs: number, wallMs: number) {
    const { config, disk, transport, prng, logger } = options;
    this.logger = logger;
    this.findings = initialFindings(options);
    this.config = config;
    this.nowMs = nowMs;
    this.dueAtMs = nowMs;
    this.wallMs = wallMs;
    this.isReady = !config.isBroker;

    this.disk = disk;
    this.transport = transport;
    this.warnings = new RateLimitedWarnings(logger);
    this.clientErrors = new RecentClientErrors();
    this.absoluteLogDirs = options.absoluteLogDirs ?? new Map();
    this.ineffectiveConfigs = new IneffectiveConfigs(logger, config.kafkaRelease);
    this.responses = new ResponseQueue();
    this.faultPort = options.faultPort ?? null;
    this.tickets = new InternalTickets(this.responses);
    this.connections = new Connections(transport, queueLimits(config), nowMs, sendfileOf(options));
    const { responses, tickets, connections, warnings } = this;
    const node = openNode(disk, config, prng, logger, nowMs, wallMs, frameMemory(this));
    this.storage = node.storage;
    this.logs = node.logs;
    this.cleanBrokerEpoch = node.cleanBrokerEpoch;
    // A killed broker leaves no clean shutdown marker, so one that appears was restored from a backup.
    const intactEpochs = node.cleanBrokerEpoch >= 0 ? [] : (options.intactEpochs ?? []);
    this.intactReplicas = new IntactReplicas(config.nodeId, intactEpochs);
    this.metadata = new MetadataLoader(this.intactReplicas);
    this.budget = node.logs.store.budget;
    this.budget.limitMicros = options.tickBudgetMicros ?? TICK_BUDGET_MICROS;
    this.memorySpace = disk.space ? new MemorySpace(disk.space, node.logs, warnings) : null;
    const peerLogins = new PeerAuthenticator(this, options.secrets, options.peerLoginWorker);
    this.peers = new Peers(transport, `odradek-${config.nodeId}`, peerLogins, logger);
    this.access = new Access(newAuthorizer(config), this, logger);
    this.quotas = new QuotaHost(this, connections, options.stopwatch);
    this.admission = new ConnectionAdmission(this, connections);
    const { peers, logs } = this;
    const ports = quorumPorts(this, peers, responses);
    const { metadataLog, quorumOptions } = node;
    this.isNewToCluster = metadataLog.logEndOffset === 0;
    this.mayHaveLostWrites = node.cleanBrokerEpoch < 0 && intactEpochs.length === 0;
    const isEmpty = [...logs.logs()].every((it) => it.isMetadataLog);
    this.hasStartedBlank = !config.isStandalone && this.mayHaveLostWrites && isEmpty;
    this.quorum = new QuorumHost(this, disk, metadataLog, quorumOptions, ports, prng.split());
    const { quorum } = this;
    const bootstrap = config.isController ? this.findBootstrapRecords() : [];
    this.authenticator = new Authenticator(
      this,
      connections,
      transport,
      responses,
      warnings,
      options.secrets,
      options.saslWorker,
      new ScramCredentials(this.metadata, quorum, bootstrap),
    );
    this.controller = new ControllerHost(this, responses, quorum, prng.split(), bootstrap, logs);
    const { controller } = this;
    this.channel = new ControllerChannel(this, quorum, controller, peers, connections, responses);
    const { channel } = this;
    const identity = brokerIdentity(node, options, intactEpochs);
    this.lifecycle = config.isBroker
      ? new BrokerLifecycle(this, logs, channel, tickets, identity)
      : null;
    const { controllerEndPoints } = options;
    this.registrar = config.isController
      ? new ControllerRegistrar(this, channel, tickets, randomUuid(prng), controllerEndPoints)
      : null;
  }

  private findBootstrapRecords(): readonly MetadataRecord[] {
    const { config, disk, logger, quorum, storage } = this;
    return (
      quorum.bootstrapRecords ??
      readBootstrapRecords(
        disk,
        storage.metadataLogDir,
        quorum.hasMetadata ? logger : null,
        latestMetadataVersion(config.kafkaRelease),
      )
    );
  }

  get audit(): AuditPort | null {
    return this.faultPort?.audit ?? null;
  }

  get nodeId(): number {
    return this.config.nodeId;
  }

  get brokerEpoch(): number {
    return this.lifecycle?.brokerEpoch ?? -1;
  }

  get resumedRun(): NodeView['resumedRun'] {
    const lastEpoch = this.metadata.lastServingEpochs.get(this.nodeId) ?? -1;
    if (
      this.cleanBrokerEpoch < 0 ||
      this.cleanBrokerEpoch > lastEpoch ||
      lastEpoch === this.brokerEpoch
    )
      return 'unknown';
    return this.cleanBrokerEpoch === lastEpoch ? 'last' : 'earlier';
  }

  get image(): MetadataImageView {
    return this.metadata.image;
  }
}

function brokerIdentity(
  node: OpenNode,
  { endPoints, prng }: BrokerOptions,
  intactEpochs: readonly number[],
): BrokerIdentity {
  return {
    clusterId: node.storage.clusterId,
    endPoints,
    previousBrokerEpoch: node.previousBrokerEpoch,
    // The next startup may no longer find these losses.
    intactEpochs: node.logs.store.suspectedLosses.length > 0 ? [] : intactEpochs,
    incarnationId: randomUuid(prng),
  };
}

/** Fault injection delays and cuts responses, for which it needs their bytes. */
function sendfileOf({ transport, faultPort = null }: BrokerOptions): Sendfile | undefined {
  return faultPort === null ? transport.sendfile : undefined;
}

function frameMemory({ responses, connections }: NodeParts): FrameMemory {
  return {
    isHeld: (memory) => responses.holds(memory) || connections.holds(memory),
    releaseFrame: (frame) => connections.release(frame),
    sendfile: connections.sendfile,
  };
}

/** The container image detects an unused volume before the broker exists, and passes the finding as a config. */
function initialFindings({ config, logger }: BrokerOptions): NodeFindings {
  const findings = new NodeFindings(logger);
  const sentence = config.nullableString('odradek.advice.volume');
  if (sentence !== null) findings.raise('', { cause: 'volumeUnused', sentence });
  return findings;
}
