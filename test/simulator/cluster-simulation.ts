/**
 * A seeded simulation of a whole cluster under faults. All kinds of clients run while nodes crash, shut down, lose
 * their disks and are partitioned. The faults then stop, all operations must complete, and the results are checked.
 * An acknowledged record may be missing only if a fault has removed it from every disk, or if no disk was left with all
 * the records before it. It then does not fit into the elected log, and must have been set aside.
 *
 * With tiered storage, the logs keep only their newest segment, and the object store is slow or fails as well.
 */
import { Prng } from '../../src/base/prng.ts';
import type { Disk } from '../../src/broker/log/disk.ts';
import type { Partition } from '../../src/broker/replication/partition.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { type DecodedBatch, decodeBatches } from '../../src/protocol/records/decode-batch.ts';
import { ClusterInvariants } from './checkers/cluster-invariants.ts';
import type { Copies } from './checkers/committed-log.ts';
import { setAsideBatches, settledView, storedBatches } from './checkers/stored-batches.ts';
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
  pollForever,
  produceForever,
  RoutedConnection,
  transactForever,
} from './cluster-agents.ts';
import { ClusterFaults } from './cluster-faults.ts';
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
import { findAnomalies, type HistoryTransaction, type Poll } from './transaction-history.ts';
import { readCommitted } from './transactions.ts';

type TestTopic = { readonly name: string; readonly partitions: number };

const TOPICS: readonly TestTopic[] = [
  { name: 'a', partitions: 2 },
  { name: 'b', partitions: 1 },
];
const TRANSACTIONS: TestTopic = { name: TRANSACTION_TOPIC, partitions: PARTITIONS };
const GROUPS = ['g', 'h'];
const NODE_IDS = [1, 2, 3];
const ROUNDS = 5;
const ROUND_MS_MAX = 15_000;
const WAIT_MS_MAX = 180_000;
/** How long the clients run at full speed before and after the start of a fault. */
const BURST_MS = 150;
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
  private readonly admin: AdminRecord = { created: 0, alive: new Set(), deleted: new Set() };
  private readonly transactors: Agent[] = [];
  private readonly tier: {
    readonly store: SimObjectStore;
    readonly invariants: TierInvariants;
  } | null;
  private readonly polls: Poll[] = [];
  /** False once every replica has lost committed state of transactions. They may then be torn, or stay open. */
  private areTransactionsIntact = true;
  /** The acknowledged values of which every copy lies beyond a gap. */
  private readonly stranded: Set<string> = new Set();
  private readonly seenFindings: WeakSet<object> = new WeakSet();
  private burstUntilMs = 0;

  constructor(seed: number, isTiered = false) {
    this.prng = new Prng(seed);
    const { prng } = this;
    const disk = {
      writeLaterProbability: prng.chance(0.5) ? 0.3 : 0.02,
      readLaterProbability: prng.chance(0.5) ? 0.5 : 0,
      // A slow fsync widens the time after a roll in which a power loss leaves a gap.
      delayMax: seed % 3 === 2 ? 25 : 3,
      losesDirectoryChanges: true,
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
        'odradek.flush.before.ack': String(prng.chance(0.2)),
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
    const faults = new ClusterFaults(cluster, prng, {
      act: () => this.act(),
      workFor: (ms) => this.workFor(ms),
      destroy: (fault) => this.destroy(fault),
    });
    for (let round = 0; round < ROUNDS; round++) {
      this.burstUntilMs = cluster.clock.nowMs + 2 * BURST_MS;
      this.workFor(BURST_MS);
      faults.inject();
      const repairStore = this.hurtStore();
      this.workFor(prng.below(ROUND_MS_MAX));
      faults.end();
      repairStore();
      if (!faults.hasWiped && prng.chance(0.4)) this.workFor(prng.below(3000));
      else this.work(() => this.isWhole(), 'three in-sync replicas of everything');
    }
    this.work(() => this.isWhole(), 'three in-sync replicas of everything');
    this.readFromStart();
    this.demandProgress();
    this.transactors.length = 0;
    // No clients run during this wait, because an abandoned transaction stays open until its timeout.
    cluster.runUntil(
      () => !this.areTransactionsIntact || this.areTransactionsOver(),
      'the end of all transactions',
    );
    cluster.runUntil(() => this.areLogsEqual(), 'three equal logs');
    this.check();
  }

  /** The number of fetches that a follower in the consumer's rack has served. */
  get followerReads(): number {
    return this.consumers.reduce((sum, consumer) => sum + consumer.nearReads, 0);
  }

  // --- faults ---

  /** Runs a fault, and excuses what it has removed from every disk. The disks are read before any recovery. */
  private destroy(fault: () => void): void {
    const { committed } = this.invariants;
    this.act();
    let disks = this.disks();
    const copiesOf = (name: string): Copies => disks.map((it) => storedBatches(it, name));
    const valuesOf = (name: string): Set<string> =>
      valuesIn([...copiesOf(name).flat(), ...disks.flatMap((it) => setAsideBatches(it, name))]);
    const names = this.producers.map(({ topic, index }) => `${topic}-${index}`);
    const copiesBefore = Array.from(committed.keys(), copiesOf);
    const valuesBefore = names.map(valuesOf);
    fault();
    disks = this.disks();
    // The clients take the responses that arrived before the fault.
    this.act();
    for (const [i, [name, log]] of [...committed].entries()) {
      const endOffset = log.onFault(copiesBefore[i]!, copiesOf(name));
      if (endOffset !== null) this.rewindClients(name, endOffset);
    }
    for (const [i, { acknowledged }] of this.producers.entries()) {
      const left = valuesOf(names[i]!);
      for (const value of valuesBefore[i]!) if (!left.has(value)) acknowledged.delete(value);
    }
  }

  private rewindClients(name: string, endOffset: number): void {
    const isAffected = ({ topic, index }: ProducerRecord | ConsumerRecord): boolean =>
      name === `${topic}-${index}`;
    const producer = this.producers.find(isAffected);
    if (producer !== undefined) producer.lossCount++;
    else if (!name.startsWith('__remote_log_metadata')) this.areTransactionsIntact = false;
    for (const [value, offset] of producer?.acknowledged ?? []) {
      if (offset >= endOffset) this.stranded.add(value);
    }
    for (const consumer of this.consumers.filter(isAffected)) {
      while (consumer.nextOffset > endOffset) consumer.seen.delete(--consumer.nextOffset);
    }
  }

  /** A leader that reports a gap, even of unacknowledged records, rejects the retries of the records in it. */
  private noteReportedGaps(): void {
    for (const { sim } of this.cluster.nodes) {
      for (const finding of sim.broker.findings.values()) {
        if (finding.cause !== 'recordsMissing' || this.seenFindings.has(finding)) continue;
        this.seenFindings.add(finding);
        const name = new RegExp(`\\b${finding.topic}-\\d+`).exec(finding.sentence)![0];
        // A log that is only short excuses nothing. The disks show which of its records are lost.
        if (finding.sentence.includes('although it had reached')) continue;
        this.tier?.invariants.noteGaps(name, finding.sentence);
        const producer = this.producers.find((it) => name === `${it.topic}-${it.index}`);
        if (producer !== undefined) producer.lossCount++;
      }
    }
  }

  private disks(): Disk[] {
    return this.cluster.nodes.map(({ sim }) => settledView(sim.disk));
  }

  private hurtStore(): () => void {
    const { prng, tier } = this;
    if (tier === null) return () => {};
    tier.store.delayMsMax = [5, 100, 2000][prng.below(3)]!;
    tier.store.failureProbability = [0, 0.2, 1][prng.below(3)]!;
    this.startConsumer('b', 0, rackOf(NODE_IDS[prng.below(NODE_IDS.length)]!));
    return () => Object.assign(tier.store, { delayMsMax: 5, failureProbability: 0.02 });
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
        const producer = { topic: name, index, acknowledged: new Map(), lossCount: 0, sent: 0 };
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
    for (let index = 0; index < PARTITIONS; index++) {
      this.agents.push(
        new Agent(cluster, `poll ${index}`, pollForever(cluster, index, this.polls)),
      );
    }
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
    this.noteReportedGaps();
    const isBurst = this.world.now < this.burstUntilMs;
    for (const agent of this.agents) agent.act(isBurst);
    for (const agent of this.transactors) agent.act(isBurst);
    this.invariants.check();
    this.tier?.invariants.check();
  }

  private work(condition: () => boolean, what: string): void {
    const { clock } = this.cluster;
    const deadlineMs = clock.nowMs + WAIT_MS_MAX;
    this.cluster.runUntil(() => {
      if (clock.nowMs > deadlineMs) throw new Error(`${what} does not come`);
      this.act();
      return condition();
    }, what);
  }

  private workFor(ms: number): void {
    const endMs = this.cluster.clock.nowMs + ms;
    this.work(() => this.cluster.clock.nowMs >= endMs, 'the time');
  }

  /** Lets new consumers read the remote records of every partition. */
  private readFromStart(): void {
    if (this.tier === null) return;
    this.tier.store.failureProbability = 0;
    for (const [topic, index] of this.partitions()) {
      const localStart = (): number => this.findLeader(topic, index)?.log?.localLogStartOffset ?? 0;
      const lastGap = Math.max(0, ...(this.tier.invariants.gaps.get(`${topic}-${index}`) ?? []));
      this.work(() => localStart() > lastGap, 'the deletion of an uploaded segment');
      const endOffset = localStart();
      this.startConsumer(topic, index, '');
      const consumer = this.consumers.at(-1)!;
      this.work(() => consumer.nextOffset >= endOffset, 'the remote records');
    }
  }

  /** Checks that no client hangs: every client must make progress after the faults stop. */
  private demandProgress(): void {
    const counts = (): number[] => [
      ...this.producers.map(({ acknowledged }) => acknowledged.size),
      ...this.consumers.map(({ nextOffset }) => nextOffset),
      ...this.committers.map(({ acknowledged }) => acknowledged),
      ...(this.areTransactionsIntact ? [this.world.counts.committed] : []),
      this.admin.created,
    ];
    const before = counts();
    this.burstUntilMs = this.cluster.clock.nowMs + BURST_MS;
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
      this.checkProduced(topic, index, first!);
      this.checkConsumed(topic, index, first!);
    }
    for (const committer of this.committers) this.checkCommitted(committer);
    if (this.areTransactionsIntact) this.checkTransactions();
    this.checkTopics();
  }

  /** Checks that every broker has the same topics: those that were created and not deleted. */
  private checkTopics(): void {
    const { alive, deleted } = this.admin;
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
      for (const name of deleted) {
        if (names.includes(name)) throw new Error(`${nodeId} still knows ${name}`);
        if (logs.findLog(name, 0) !== undefined) throw new Error(`${nodeId} still has ${name}`);
      }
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
    // `ends` is empty, because `run` has waited until no transaction is open.
    const anomalies = findAnomalies({
      transactions,
      reads,
      polls: this.polls,
      offsetReads,
      ends: [],
    });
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
  private checkProduced(topic: string, index: number, log: ReadonlyMap<number, string>): void {
    const name = `${topic}-${index}`;
    const { acknowledged, lossCount } = this.producers.find(
      (it) => it.topic === topic && it.index === index,
    )!;
    const setAside = valuesIn(this.disks().flatMap((it) => setAsideBatches(it, name)));
    for (const [value, offset] of acknowledged) {
      if (log.get(offset) === value || (this.stranded.has(value) && setAside.has(value))) continue;
      throw new Error(
        `${name}: ${value} was acknowledged at ${offset}, there is ${log.get(offset)}`,
      );
    }
    let last = -1;
    for (const [offset, value] of log) {
      const order = Number(value.replace(`${topic}${index}-`, ''));
      const isNext = lossCount === 0 ? order === last + 1 && order === offset : order > last;
      if (!isNext) throw new Error(`${name}: ${value} at ${offset} follows record ${last}`);
      last = order;
    }
  }

  /** Checks that each consumer has read exactly the records before its position. */
  private checkConsumed(topic: string, index: number, log: ReadonlyMap<number, string>): void {
    for (const { seen, nextOffset } of this.consumers.filter(
      (it) => it.topic === topic && it.index === index,
    )) {
      const wanted = [...log].filter(([offset]) => offset < nextOffset);
      demandEqual([...seen], wanted, `what was read from ${topic}-${index}`);
    }
  }

  private checkCommitted({ group, attempted, acknowledged }: CommitterRecord): void {
    const committed = this.committedOffset(group, 'a');
    if (committed >= acknowledged && committed <= attempted) return;
    throw new Error(`${group} has ${committed}, between ${acknowledged} and ${attempted} is right`);
  }

  private read(node: SimNode, topic: string, index: number): Map<number, string> {
    const log = findPartition(this.cluster, node.nodeId, topic, index)!.log!;
    const values = new Map<number, string>();
    for (const { records } of this.tier?.invariants.remoteBatches(log) ?? []) {
      for (const record of records) values.set(record.offset, String(record.value));
    }
    for (let offset = log.localLogStartOffset; offset < log.writtenEndOffset; ) {
      const read = log.read(offset, 1_000_000, log.writtenEndOffset, true);
      if (read.kind === 'pending') {
        this.cluster.step();
        // Local retention may have deleted the segment during that step.
        if (offset < log.localLogStartOffset) return this.read(node, topic, index);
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
    const settings = {
      ...(this.tier === null ? {} : TIERED_TOPIC),
      'internal.segment.bytes': '1024',
    };
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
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

function valuesIn(batches: readonly DecodedBatch[]): Set<string> {
  return new Set(batches.flatMap(({ records }) => records.map(({ value }) => String(value))));
}

function demandEqual(found: readonly unknown[], wanted: readonly unknown[], what: string): void {
  const length = Math.max(found.length, wanted.length);
  for (let i = 0; i < length; i++) {
    if (String(found[i]) === String(wanted[i])) continue;
    throw new Error(`${what}: ${found[i]} where ${wanted[i]} belongs, at ${i} of ${length}`);
  }
}
