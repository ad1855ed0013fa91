/**
 * A seeded simulation of a whole cluster under faults. All kinds of clients run while nodes crash, shut down, lose
 * their disks and are partitioned. The faults then stop, all operations must complete, and the results are checked.
 *
 * With tiered storage, the logs keep only their newest segment, and the object store is slow or fails as well.
 */
import { Prng } from '../../src/base/prng.ts';
import type { Partition } from '../../src/broker/replication/partition.ts';
import { withPendingChanges } from '../../src/broker/runtime/disk/deferring-disk.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../src/protocol/records/decode-batch.ts';
import { ClusterInvariants } from './checkers/cluster-invariants.ts';
import { TierInvariants } from './checkers/tier-invariants.ts';
import {
  type AdminRecord,
  Agent,
  administerForever,
  type CommitterRecord,
  type ConsumerRecord,
  commitForever,
  consumeForever,
  findPartition,
  type ProducerRecord,
  produceForever,
  RoutedConnection,
  transactForever,
} from './cluster-agents.ts';
import type { ApiName, PartialRequest, ResponseOf } from './messages.ts';
import { drawDiskRules } from './restricted-disk.ts';
import { SECURE_NODES } from './secure-nodes.ts';
import { rackOf, SimCluster, type SimNode } from './sim-cluster.ts';
import { SimDisk } from './sim-disk.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from './sim-object-store.ts';
import {
  type ClientWorld,
  PARTITIONS,
  TOPIC as TRANSACTION_TOPIC,
  TransactionClient,
} from './transaction-client.ts';
import { findAnomalies, type HistoryTransaction } from './transaction-history.ts';
import { readCommitted } from './transactions.ts';

type TestTopic = { readonly name: string; readonly partitions: number };

const TOPICS: readonly TestTopic[] = [
  { name: 'a', partitions: 2 },
  { name: 'b', partitions: 1 },
];
const TRANSACTIONS: TestTopic = { name: TRANSACTION_TOPIC, partitions: PARTITIONS };
const LOG_DIR = '/data';
const GROUPS = ['g', 'h'];
const NODE_IDS = [1, 2, 3];
const ROUNDS = 5;
const ROUND_MS_MAX = 15_000;
/** The number of operations that every client must complete after the faults stop. */
const PROGRESS = 3;

export class ClusterSimulation {
  readonly cluster: SimCluster;
  private readonly prng: Prng;
  private readonly producers: ProducerRecord[] = [];
  private readonly consumers: ConsumerRecord[] = [];
  private readonly committers: CommitterRecord[] = [];
  private readonly agents: Agent[] = [];
  private readonly invariants: ClusterInvariants;
  private readonly world: ClientWorld & { readonly transactions: HistoryTransaction[] };
  private readonly admin: AdminRecord = { created: 0, alive: new Set() };
  private readonly transactors: Agent[] = [];
  private readonly tier: {
    readonly store: SimObjectStore;
    readonly invariants: TierInvariants;
  } | null;
  /** True if one replica has lost records that it had acknowledged. */
  private hasLostRecords = false;

  constructor(seed: number, isTiered = false) {
    this.prng = new Prng(seed);
    const { prng } = this;
    const disk = {
      writeLaterProbability: prng.chance(0.5) ? 0.3 : 0.02,
      readLaterProbability: prng.chance(0.5) ? 0.5 : 0,
      delayMax: 3,
      losesDirectoryChanges: isTiered,
    };
    const isSnapshotting = prng.chance(0.6);
    const store = isTiered ? new SimObjectStore(seed) : undefined;
    this.cluster = new SimCluster({
      seed,
      objectStore: store,
      delayMsMax: [0, 3, 40][prng.below(3)]!,
      lossProbability: prng.chance(0.3) ? 0.002 : 0,
      selectsNearReplicas: true,
      hasSendfile: seed % 4 < 2,
      properties: {
        'min.insync.replicas': '2',
        'offsets.topic.num.partitions': '2',
        'transaction.state.log.num.partitions': '2',
        'transaction.state.log.min.isr': '2',
        ...(isTiered ? TIERED_BROKER : {}),
        ...(seed % 2 === 0 ? SECURE_NODES : {}),
        ...(isSnapshotting ? { 'metadata.log.max.record.bytes.between.snapshots': '600' } : {}),
      },
      newDisk: (nodeId) => {
        const diskPrng = new Prng(seed * 10 + nodeId);
        return new SimDisk(diskPrng, { ...disk, rules: drawDiskRules(diskPrng) });
      },
    });
    this.invariants = new ClusterInvariants(this.cluster);
    this.tier =
      store === undefined ? null : { store, invariants: new TierInvariants(this.cluster, store) };
    this.world = {
      prng,
      transactions: [],
      counts: { committed: 0, aborted: 0 },
      now: 0,
      nextValue: 0,
      onSent: () => {},
    };
  }

  run(): void {
    const { cluster, prng } = this;
    cluster.start();
    for (const { name, partitions } of [...TOPICS, TRANSACTIONS])
      this.createTopic(name, partitions);
    this.startClients();
    for (let round = 0; round < ROUNDS; round++) {
      this.hasLostRecords = false;
      const endings = this.makeTrouble();
      this.workFor(prng.below(ROUND_MS_MAX));
      for (const end of endings) end();
      if (!this.hasLostRecords && prng.chance(0.4)) this.workFor(prng.below(3000));
      else this.work(() => this.isWhole(), 'three in-sync replicas of everything');
    }
    this.work(() => this.isWhole(), 'three in-sync replicas of everything');
    this.readFromStart();
    this.demandProgress();
    this.transactors.length = 0;
    // No clients run during this wait, because an abandoned transaction stays open until its timeout.
    cluster.runUntil(() => this.areTransactionsOver(), 'the end of all transactions');
    cluster.runUntil(() => this.areLogsEqual(), 'three equal logs');
    this.check();
  }

  /** The number of fetches that a follower in the consumer's rack has served. */
  get followerReads(): number {
    return this.consumers.reduce((sum, consumer) => sum + consumer.nearReads, 0);
  }

  // --- faults ---

  /**
   * Injects one or two faults and returns the functions that end them. Records are acknowledged without being flushed,
   * so the other replicas must not crash when one replica loses power.
   */
  private makeTrouble(): (() => void)[] {
    const { prng, cluster } = this;
    const [victim, other] = shuffled(NODE_IDS, prng);
    const endings = [this.hurt(victim!)];
    if (prng.chance(0.4)) {
      this.workFor(prng.below(4000));
      endings.push(
        this.hasLostRecords || prng.chance(0.5) ? this.separate(other!) : this.restartSoon(other!),
      );
    }
    endings.push(() => cluster.heal(), this.hurtStore());
    return endings;
  }

  private hurtStore(): () => void {
    const { prng, tier } = this;
    if (tier === null) return () => {};
    tier.store.delayMsMax = [5, 100, 2000][prng.below(3)]!;
    tier.store.failureProbability = [0, 0.2, 1][prng.below(3)]!;
    this.startConsumer('b', 0, rackOf(NODE_IDS[prng.below(NODE_IDS.length)]!));
    return () => Object.assign(tier.store, { delayMsMax: 5, failureProbability: 0.02 });
  }

  private hurt(nodeId: number): () => void {
    const { prng, cluster } = this;
    switch (prng.below(6)) {
      case 0:
        cluster.kill(nodeId, 'process');
        return () => cluster.restart(nodeId);
      case 1:
        // Recently crashed replicas may not have rejoined the ISR, so their copies do not count.
        this.hasLostRecords = this.isWhole();
        cluster.kill(nodeId, this.hasLostRecords ? 'power' : 'process');
        return () => cluster.restart(nodeId);
      case 2:
        this.stopCleanly(nodeId);
        return () => cluster.restart(nodeId);
      case 3:
        this.hasLostRecords = this.isWhole();
        cluster.kill(nodeId, 'process');
        if (this.hasLostRecords) this.loseReplicas(nodeId);
        return () => cluster.restart(nodeId);
      case 4:
        cluster.partition([nodeId]);
        return () => cluster.heal();
      default:
        return this.separate(nodeId);
    }
  }

  /** Removes the partition directories while the broker is down, so that it must replicate everything again. */
  private loseReplicas(nodeId: number): void {
    const disk = withPendingChanges(this.cluster.node(nodeId).sim.disk, [LOG_DIR]);
    for (const { name, isDirectory } of disk.list(LOG_DIR)) {
      if (!isDirectory || name.startsWith('__cluster_metadata')) continue;
      for (const file of disk.list(`${LOG_DIR}/${name}`)) {
        disk.remove(`${LOG_DIR}/${name}/${file.name}`);
      }
      disk.removeDirectory(`${LOG_DIR}/${name}`);
    }
  }

  private separate(nodeId: number): () => void {
    this.cluster.partitionOneWay(nodeId, this.prng.chance(0.5));
    return () => this.cluster.heal();
  }

  /** Stops a node and restarts it immediately, while another node has a fault. */
  private restartSoon(nodeId: number): () => void {
    const { cluster, prng } = this;
    if (!cluster.node(nodeId).isUp) return () => {};
    if (prng.chance(0.5)) cluster.kill(nodeId, 'process');
    else this.stopCleanly(nodeId);
    this.workFor(prng.below(500));
    cluster.restart(nodeId);
    return () => {};
  }

  private stopCleanly(nodeId: number): void {
    this.cluster.stopCleanly(nodeId, () => this.act());
  }

  // --- workload ---

  private startConsumer(topic: string, index: number, rackId: string): void {
    const { cluster } = this;
    const record = { topic, index, seen: new Map(), nextOffset: 0, rackId, nearReads: 0 };
    this.consumers.push(record);
    const name = `read ${topic}${index} ${rackId}`;
    this.agents.push(new Agent(cluster, name, consumeForever(cluster, record)));
  }

  private startClients(): void {
    const { cluster } = this;
    for (const { name, partitions } of TOPICS) {
      for (let index = 0; index < partitions; index++) {
        const producer = { topic: name, index, acknowledged: [], sent: 0 };
        this.producers.push(producer);
        const id = `${name}${index}`;
        this.agents.push(new Agent(cluster, id, produceForever(cluster, id, producer)));
        const rackId = rackOf(NODE_IDS[this.prng.below(NODE_IDS.length)]!);
        this.startConsumer(name, index, '');
        this.startConsumer(name, index, rackId);
      }
    }
    for (const group of GROUPS) {
      const committer = { group, attempted: 0, acknowledged: 0 };
      this.committers.push(committer);
      this.agents.push(new Agent(cluster, group, commitForever(cluster, 'a', committer)));
    }
    this.agents.push(new Agent(cluster, 'admin', administerForever(cluster, this.admin)));
    for (const name of ['x', 'y']) {
      const connection = new RoutedConnection();
      const options = { name, transactionalId: `tx-${name}`, isNew: true };
      const client = new TransactionClient(this.world, options, connection);
      const script = transactForever(cluster, client, connection);
      this.transactors.push(new Agent(cluster, name, script));
    }
  }

  private act(): void {
    this.world.now = this.cluster.clock.nowMs;
    for (const agent of this.agents) agent.act();
    for (const agent of this.transactors) agent.act();
    this.invariants.check();
    this.tier?.invariants.check();
  }

  private work(condition: () => boolean, what: string): void {
    this.cluster.runUntil(() => {
      this.act();
      return condition();
    }, what);
  }

  private workFor(ms: number): void {
    const endMs = this.cluster.clock.nowMs + ms;
    this.work(() => this.cluster.clock.nowMs >= endMs, 'the time');
  }

  /** Lets new consumers read the remote records of every partition, and checks that they skip none. */
  private readFromStart(): void {
    if (this.tier === null) return;
    this.tier.store.failureProbability = 0;
    for (const [topic, index] of this.partitions()) {
      const localStart = (): number => this.findLeader(topic, index)?.log?.localLogStartOffset ?? 0;
      this.work(() => localStart() > 0, 'the deletion of an uploaded segment');
      const endOffset = localStart();
      this.startConsumer(topic, index, '');
      const consumer = this.consumers.at(-1)!;
      this.work(() => consumer.nextOffset >= endOffset, 'the remote records');
      if (consumer.seen.size !== consumer.nextOffset)
        throw new Error(`${topic}-${index} has a gap`);
    }
  }

  /** Checks that no client hangs: every client must make progress after the faults stop. */
  private demandProgress(): void {
    const counts = (): number[] => [
      ...this.producers.map(({ acknowledged }) => acknowledged.length),
      ...this.consumers.map(({ nextOffset }) => nextOffset),
      ...this.committers.map(({ acknowledged }) => acknowledged),
      this.world.counts.committed,
      this.admin.created,
    ];
    const before = counts();
    this.work(
      () => counts().every((count, i) => count >= before[i]! + PROGRESS),
      'the progress of every client',
    );
  }

  // --- final checks ---

  private isWhole(): boolean {
    const { cluster } = this;
    if (!cluster.areAllReady || !cluster.nodes.every(({ isUp }) => isUp)) return false;
    return cluster.nodes.every(({ sim }) => {
      for (const { partitions } of sim.broker.image.topicsById.values()) {
        if (partitions.some(({ isr, leader }) => isr.length < 3 || leader < 0)) return false;
      }
      return true;
    });
  }

  private areLogsEqual(): boolean {
    return [...this.partitions()].every(([topic, index]) => {
      const logs = this.cluster.nodes.map(
        ({ nodeId }) => findPartition(this.cluster, nodeId, topic, index)?.log,
      );
      const [first] = logs;
      return logs.every(
        (log) =>
          log?.logEndOffset === first?.logEndOffset && log?.highWatermark === log?.logEndOffset,
      );
    });
  }

  /** Returns whether all transactions have ended, which happens at the latest when they time out. */
  private areTransactionsOver(): boolean {
    for (let index = 0; index < PARTITIONS; index++) {
      const log = this.findLeader(TRANSACTION_TOPIC, index)?.log;
      if (log === undefined || log === null) return false;
      if (log.lastStableOffset < log.logEndOffset) return false;
    }
    return true;
  }

  private findLeader(topic: string, index: number): Partition | undefined {
    return this.cluster.nodes
      .map(({ nodeId }) => findPartition(this.cluster, nodeId, topic, index))
      .find((partition) => partition?.leader !== null);
  }

  private *partitions(): Generator<[string, number]> {
    for (const { name, partitions } of TOPICS) {
      for (let index = 0; index < partitions; index++) yield [name, index];
    }
  }

  private check(): void {
    for (const [topic, index] of this.partitions()) {
      const [first, ...others] = this.cluster.nodes.map((node) => this.read(node, topic, index));
      for (const other of others) {
        demandEqual([...other], [...first!], `the logs of ${topic}-${index}`);
      }
      this.checkProduced(topic, index, [...first!.values()]);
      this.checkConsumed(topic, index, first!);
    }
    for (const committer of this.committers) this.checkCommitted(committer);
    this.checkTransactions();
    this.checkTopics();
  }

  /** Checks that every broker has the same topics: those that were created and not deleted. */
  private checkTopics(): void {
    const { alive, created } = this.admin;
    const offsets = (): Set<number> =>
      new Set(this.cluster.nodes.map(({ sim }) => sim.broker.image.metadataOffset));
    this.cluster.runUntil(() => offsets().size === 1, 'the same metadata everywhere');
    for (const { nodeId, sim } of this.cluster.nodes) {
      const { image, logs } = sim.broker;
      const names = [...image.topicsByName.keys()].filter((name) => name.startsWith('topic-'));
      for (const name of alive) {
        if (!names.includes(name)) throw new Error(`${nodeId} does not know ${name}`);
        if (logs.findLog(name, 0) === undefined) throw new Error(`${nodeId} has no ${name}`);
      }
      // One creation and one deletion may still be in flight.
      const odd = names.filter((name) => !alive.has(name) && name !== `topic-${created}`);
      if (odd.length > 1) throw new Error(`${nodeId} still knows ${odd}`);
    }
  }

  /** Checks that all committed records and no aborted records are visible, and that no group offset is lost. */
  private checkTransactions(): void {
    const reads: string[][] = [];
    for (let index = 0; index < PARTITIONS; index++) {
      const { sim } = this.cluster.node(this.findLeader(TRANSACTION_TOPIC, index)!.leaderId);
      reads.push(readCommitted(sim, sim.connect(), TRANSACTION_TOPIC, index));
    }
    const offsetReads = ['group-x', 'group-y'].map((group) => {
      return { group, at: Infinity, offset: this.committedOffset(group, TRANSACTION_TOPIC) };
    });
    const { transactions } = this.world;
    const anomalies = findAnomalies({ transactions, reads, polls: [], offsetReads, ends: [] });
    const [first] = anomalies;
    if (first !== undefined) throw new Error(`${first.kind}: ${first.value}`);
  }

  private committedOffset(group: string, name: string): number {
    const { nodeId } = this.ask(1, 'FindCoordinator', 3, { key: group, keyType: 0 });
    const topics = [{ name, partitionIndexes: [0] }];
    const request = { groupId: group, topics, requireStable: true };
    for (let attempt = 0; attempt < 100; attempt++) {
      const reply = this.ask(nodeId, 'OffsetFetch', 7, request);
      const { errorCode, committedOffset } = reply.topics[0]!.partitions[0]!;
      if (errorCode === ErrorCode.NONE && reply.errorCode === ErrorCode.NONE)
        return committedOffset;
      this.cluster.runFor(500);
    }
    throw new Error(`the offset of ${group} does not come to rest`);
  }

  /** Checks that every acknowledged record is present and in order, and that there are no duplicates. */
  private checkProduced(topic: string, index: number, values: readonly string[]): void {
    const { acknowledged, sent } = this.producers.find(
      (it) => it.topic === topic && it.index === index,
    )!;
    const wanted = Array.from({ length: sent }, (_, i) => `${topic}${index}-${i}`);
    // The last record may have been appended without the producer getting the acknowledgement.
    const count = Math.max(acknowledged.length, Math.min(values.length, sent));
    demandEqual(values, wanted.slice(0, count), `the records of ${topic}-${index}`);
  }

  private checkConsumed(topic: string, index: number, log: ReadonlyMap<number, string>): void {
    for (const { seen } of this.consumers.filter(
      (it) => it.topic === topic && it.index === index,
    )) {
      for (const [offset, value] of seen) {
        if (log.get(offset) === value) continue;
        throw new Error(`${topic}-${index}: ${value} was read at ${offset} and is not there`);
      }
    }
  }

  private checkCommitted({ group, attempted, acknowledged }: CommitterRecord): void {
    const committed = this.committedOffset(group, 'a');
    if (committed >= acknowledged && committed <= attempted) return;
    throw new Error(`${group} has ${committed}, between ${acknowledged} and ${attempted} is right`);
  }

  private read({ nodeId }: SimNode, topic: string, index: number): Map<number, string> {
    const log = findPartition(this.cluster, nodeId, topic, index)!.log!;
    const values = new Map<number, string>();
    for (const { records } of this.tier?.invariants.remoteBatches(log) ?? []) {
      for (const record of records) values.set(record.offset, String(record.value));
    }
    for (let offset = log.localLogStartOffset; offset < log.writtenEndOffset; ) {
      const read = log.read(offset, 1_000_000, log.writtenEndOffset, true);
      if (read.kind === 'pending') {
        this.cluster.step();
        continue;
      }
      if (read.kind !== 'data') throw new Error(read.kind);
      for (const { lastOffset, records } of decodeBatches(Buffer.concat(read.chunks))) {
        for (const record of records) values.set(record.offset, String(record.value));
        offset = lastOffset + 1;
      }
    }
    return values;
  }

  private createTopic(name: string, numPartitions: number): void {
    const tiering: Record<string, string> =
      this.tier === null ? {} : { ...TIERED_TOPIC, 'internal.segment.bytes': '3000' };
    const configs = Object.entries(tiering).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, numPartitions, replicationFactor: 3, configs }];
    const reply = this.ask(1, 'CreateTopics', 7, { topics, timeoutMs: 10_000 });
    const { errorCode, errorMessage } = reply.topics[0]!;
    // The broker may have forwarded the request again after losing a connection.
    if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return;
    throw new Error(`${errorCode} ${errorMessage}`);
  }

  private ask<A extends ApiName>(
    nodeId: number,
    apiName: A,
    apiVersion: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> {
    const connection = this.cluster.node(nodeId).sim.connect();
    connection.send(apiName, apiVersion, request);
    this.cluster.runUntil(
      () => connection.isClosed || connection.replies.length > 0,
      `the reply to ${apiName}`,
    );
    const body = connection.replies.pop()?.body;
    if (body === undefined) throw new Error(`${apiName}: the connection was closed`);
    connection.cut();
    return body as ResponseOf<A>;
  }
}

function shuffled(ids: readonly number[], prng: Prng): number[] {
  const left = [...ids];
  const drawn: number[] = [];
  while (left.length > 0) drawn.push(...left.splice(prng.below(left.length), 1));
  return drawn;
}

function demandEqual(found: readonly unknown[], wanted: readonly unknown[], what: string): void {
  const length = Math.max(found.length, wanted.length);
  for (let i = 0; i < length; i++) {
    if (String(found[i]) === String(wanted[i])) continue;
    throw new Error(`${what}: ${found[i]} where ${wanted[i]} belongs, at ${i} of ${length}`);
  }
}
