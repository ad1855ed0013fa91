/**
 * Constructs the parts of a broker on top of those that every node has (`node-parts.ts`), in dependency order. `Parts`
 * implements `RequestPorts`, the interface that handlers use.
 *
 * To add a part, add a field and a constructor line. A new kind of coordinator must also be listed in `coordinators`.
 */

import { assert } from '../base/assert.ts';
import { VoterWatch } from './controller/voter-watch.ts';
import { EarlyFetches } from './coordinators/groups/early-fetches.ts';
import { GroupHost } from './coordinators/groups/group-host.ts';
import { StreamsTopics } from './coordinators/groups/streams-topics.ts';
import type { Coordinator } from './coordinators/shards/coordinator.ts';
import { SharePartitions } from './coordinators/share-partitions/share-partitions.ts';
import { ShareStateClient } from './coordinators/share-state/share-state-client.ts';
import { ShareStateHost } from './coordinators/share-state/share-state-host.ts';
import { TransactionHost } from './coordinators/transactions/transaction-host.ts';
import { usesTieredStorage } from './core/config/tiered-storage-config.ts';
import type { FindKeyStoreProblem } from './core/config/tls-change.ts';
import { ClientInstances } from './core/telemetry/client-instances.ts';
import { ClientMetrics } from './core/telemetry/client-metrics.ts';
import type { BatchSummarizer } from './handlers/records/batch-summarizer.ts';
import { RefusedBatches } from './handlers/records/refused-batches.ts';
import { type BrokerOptions, NodeParts } from './node-parts.ts';
import { DeleteRecordsPurgatory } from './replication/delete-records-purgatory.ts';
import { DirectoryAssignment } from './replication/directory-assignment.ts';
import { EndOffsets } from './replication/end-offsets.ts';
import { FetchSessions } from './replication/fetch-session.ts';
import { FollowerFetcher } from './replication/follower-fetcher.ts';
import { LastFetches } from './replication/last-fetches.ts';
import { LeaderEndOffsets } from './replication/leader-end-offsets.ts';
import { LogEndReporter } from './replication/leaderless/log-end-reporter.ts';
import { LossReports } from './replication/loss-reports.ts';
import { OffsetSearches } from './replication/offset-searches.ts';
import { PartitionTable } from './replication/partition-table.ts';
import { ProduceCounters } from './replication/produce-counters.ts';
import { ProduceFetchPurgatory } from './replication/produce-fetch-purgatory.ts';
import { Redeliveries } from './replication/redeliveries.ts';
import { MissingRecords } from './replication/repair/missing-records.ts';
import type { ReplicaRepairs } from './replication/repair/replica-repairs.ts';
import { ReplicaManager } from './replication/replica-manager.ts';
import { Replication } from './replication/replication.ts';
import { RegisteredSchemas } from './schemas/registered-schemas.ts';
import type { ApiTable } from './server/api-table.ts';
import { servedApis } from './server/apis.ts';
import { ClientWatch } from './server/client-watch/client-watch.ts';
import type { RequestPorts } from './server/request-ports.ts';
import type { RemoteTier } from './tiering/remote-tier.ts';

/** `MIN_INCREMENTAL_FETCH_SESSION_EVICTION_MS` in KafkaBroker, where it is not configurable either. */
const FETCH_SESSION_EVICTION_MS = 120_000;

export class Parts extends NodeParts implements RequestPorts {
  readonly apis: ApiTable<RequestPorts>;
  readonly clientApis: ApiTable<RequestPorts>;
  readonly findKeyStoreProblem: FindKeyStoreProblem;
  readonly waiting: ProduceFetchPurgatory;
  readonly partitions: PartitionTable;
  readonly endOffsets: EndOffsets;
  readonly leaderEndOffsets: LeaderEndOffsets;
  readonly replication: Replication;
  readonly follower: FollowerFetcher;
  readonly replicas: ReplicaManager;
  readonly missing: MissingRecords;
  readonly repairs: ReplicaRepairs;
  readonly directories: DirectoryAssignment;
  readonly logEnds: LogEndReporter;
  readonly deletions: DeleteRecordsPurgatory;
  readonly fetchSessions: FetchSessions;
  readonly lastFetches: LastFetches;
  readonly earlyFetches: EarlyFetches | null;
  readonly clientWatch: ClientWatch | null;
  readonly redeliveries: Redeliveries;
  readonly produceWatch: ProduceCounters;
  readonly refusedBatches: RefusedBatches = new RefusedBatches();
  /** Null unless the broker has tiered storage. */
  readonly tier: RemoteTier | null;
  readonly searches: OffsetSearches;
  readonly groups: GroupHost;
  readonly streamsTopics: StreamsTopics;
  readonly transactions: TransactionHost;
  readonly shareState: ShareStateHost;
  readonly shareStateClient: ShareStateClient;
  readonly sharePartitions: SharePartitions;
  readonly schemas: RegisteredSchemas;
  readonly coordinators: readonly Coordinator[];
  readonly clientInstances: ClientInstances;
  readonly clientMetrics: ClientMetrics;
  readonly losses: LossReports = new LossReports(this);
  readonly voterWatch: VoterWatch = new VoterWatch(this, this.quorum);
  readonly summarizer: BatchSummarizer | null;

  constructor(options: BrokerOptions, nowMs: number, wallMs: number) {
    super(options, nowMs, wallMs);
    const { config, prng } = options;
    const { access, responses, channel, counters, logs, peers, tickets } = this;
    this.summarizer = options.summarizer ?? null;
    this.apis = servedApis;
    this.clientApis =
      config.kafkaRelease === null ? servedApis : servedApis.forRelease(config.kafkaRelease);
    this.findKeyStoreProblem = options.findKeyStoreProblem;
    this.waiting = new ProduceFetchPurgatory();
    this.partitions = new PartitionTable(config);
    const { partitions } = this;
    this.endOffsets = new EndOffsets(this, partitions, peers, responses);
    this.leaderEndOffsets = new LeaderEndOffsets(this, partitions, peers);
    this.replication = new Replication(this, partitions, channel, tickets, counters);
    this.missing = new MissingRecords(this, logs, partitions, this.lifecycle, peers, this.losses);
    this.repairs = this.missing.repairs;
    this.follower = newFollower(this);
    const { replication, losses } = this;
    this.replicas = newReplicas(this);
    const { replicas } = this;
    this.directories = new DirectoryAssignment(this, logs, partitions, replicas, channel, tickets);
    this.logEnds = new LogEndReporter(
      this,
      partitions,
      this.lifecycle,
      peers,
      this.intactReplicas,
      losses,
    );
    this.deletions = new DeleteRecordsPurgatory(this, partitions, replication, responses);
    const slotsMax = config.int('max.incremental.fetch.session.cache.slots');
    this.fetchSessions = new FetchSessions(slotsMax, FETCH_SESSION_EVICTION_MS, prng.split());
    this.lastFetches = new LastFetches();
    const early = config.string('odradek.fetch.early.response').toLowerCase();
    this.earlyFetches = early === 'false' ? null : new EarlyFetches(this, early === 'true');
    this.clientWatch = options.onClientEvent ? new ClientWatch(this, options.onClientEvent) : null;
    this.redeliveries = new Redeliveries();
    this.produceWatch = new ProduceCounters();
    this.tier = newTier(this, options);
    this.searches = new OffsetSearches(this, this.tier, responses);

    this.groups = new GroupHost(this, access, partitions, channel, responses, prng.split());
    this.streamsTopics = new StreamsTopics(this);
    const { groups } = this;
    this.transactions = newTransactions(this);
    this.shareState = new ShareStateHost(this, partitions, channel, responses);
    this.shareStateClient = new ShareStateClient(this, this.shareState, peers, tickets, responses);
    const { shareState, shareStateClient } = this;
    this.sharePartitions = new SharePartitions(this, shareStateClient, tickets, responses);
    this.schemas = new RegisteredSchemas(this, partitions, peers, responses);
    const { transactions, sharePartitions, schemas, tier } = this;
    const all = [groups, transactions, shareState, tier, sharePartitions, schemas];
    this.coordinators = all.filter((it) => it !== null);
    this.clientInstances = new ClientInstances(prng.split());
    this.clientMetrics = new ClientMetrics();
  }

  reply(ticket: number, response: object): void {
    this.responses.put(ticket, response);
  }
}

function newFollower(node: Parts): FollowerFetcher {
  const { partitions, logs, waiting, peers, counters, missing } = node;
  const { asFollower } = node.quotas;
  return new FollowerFetcher(node, partitions, logs, waiting, peers, asFollower, counters, missing);
}

function newReplicas(node: Parts): ReplicaManager {
  const { logs, partitions, waiting, replication, follower, losses, missing } = node;
  return new ReplicaManager(
    node,
    logs,
    partitions,
    waiting,
    replication,
    follower,
    losses,
    missing,
  );
}

function newTransactions(node: Parts): TransactionHost {
  const { partitions, groups, peers, channel, tickets, responses, losses } = node;
  return new TransactionHost(node, partitions, groups, peers, channel, tickets, responses, losses);
}

function newTier(node: Parts, options: BrokerOptions): RemoteTier | null {
  if (!usesTieredStorage(options.config)) return null;
  assert(options.newTier != null, 'a broker with tiered storage needs an object store');
  const { partitions, waiting, follower, replication, quorum, peers, channel, responses } = node;
  return options.newTier({
    node,
    partitions,
    waiting,
    follower,
    replication,
    losses: node.losses,
    quorum,
    peers,
    channel,
    responses,
    isHeld: node.logs.store.options.isHeld,
    prng: options.prng.split(),
  });
}
