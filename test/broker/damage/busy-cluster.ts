/** A simulated cluster that has used every feature that stores state, and whose disks can be restored to that point. */
import { expect } from 'vitest';
import type { Broker } from '../../../src/broker/broker.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import type { Log } from '../../../src/broker/log/log.ts';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ApiName, PartialRequest, ResponseOf } from '../../simulator/messages.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from '../../simulator/sim-object-store.ts';
import {
  batchesOf,
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { transactionalBatch } from '../../simulator/transactions.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

export const METADATA = '/data/__cluster_metadata-0';
export const VALUES: string[] = Array.from({ length: 12 }, (_, i) => `value ${i}`);
/** DeleteRecords has removed the records of `plain` before this offset, which is inside a segment. */
export const START_OFFSET = 5;
export const COMMITTED_OFFSET = 3000;
export const SHARE_START_OFFSET = 7;
const HEALTHY_WITHIN_MS = 60_000;
const TOPICS = ['plain', 'compacted', 'tiered', 'transactional', 'last'];

export type Stop = 'clean' | 'kill';

/** What a client gets. A string stands for an error that has lasted. */
export type Observed = {
  readonly topics: readonly string[];
  readonly plain: readonly string[];
  readonly compacted: readonly string[];
  readonly tiered: readonly string[];
  readonly committedOffset: number | 'error';
  readonly transactionState: string;
  readonly shareStartOffset: number | 'error';
};

export const EXPECTED: Observed = {
  topics: TOPICS,
  plain: VALUES.slice(START_OFFSET),
  compacted: VALUES.slice(7),
  tiered: VALUES,
  committedOffset: COMMITTED_OFFSET,
  transactionState: 'CompleteAbort',
  shareStartOffset: SHARE_START_OFFSET,
};

export class BusyCluster {
  readonly store: SimObjectStore = new SimObjectStore();
  readonly cluster: SimCluster;
  readonly ids: number[];
  /** The leader of each topic when the disks were saved. */
  readonly savedLeaders: Map<string, number> = new Map();
  private plainId = '';
  private readonly saved: Map<Stop, { disks: MemoryDisk[]; objects: Map<string, Buffer>[] }> =
    new Map();

  constructor(nodes: number) {
    const replicas = String(nodes);
    const properties = {
      ...TIERED_BROKER,
      'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
      'rlmm.config.remote.log.metadata.topic.replication.factor': replicas,
      'rlmm.config.remote.log.metadata.topic.min.isr': '1',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.min.isr': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': replicas,
      'share.coordinator.state.topic.min.isr': '1',
      'metadata.log.max.record.bytes.between.snapshots': '3000',
      'log.cleaner.backoff.ms': '200',
      'odradek.tier.verify': 'false',
    };
    this.cluster = new SimCluster({ nodes, properties, objectStore: this.store }).start();
    this.ids = this.cluster.nodes.map(({ nodeId }) => nodeId);
    this.fillTopics();
    this.fillCoordinators();
    // A second epoch and a second segment in the metadata log.
    for (const id of this.ids) this.metadataLog(id).roll(this.cluster.clock.wallMs);
    this.stop('clean');
    this.restart();
    this.untilHealthy();
    this.createTopic('last');
    this.cluster.runFor(5000);
    expect(this.observe()).toEqual(EXPECTED);
    for (const topic of this.broker(1).image.topicsByName.keys())
      this.savedLeaders.set(topic, this.leaderOf(topic));
    this.save('kill');
    this.stop('clean');
    this.save('clean');
  }

  broker(nodeId: number): Broker {
    return this.cluster.node(nodeId).sim.broker;
  }

  disk(nodeId: number): MemoryDisk {
    return this.cluster.node(nodeId).sim.disk as MemoryDisk;
  }

  metadataLog(nodeId: number): Log {
    return this.broker(nodeId).logs.findLog('__cluster_metadata', 0)!;
  }

  /** Returns the warnings and errors of a node since `restore`. */
  warnings(nodeId: number): string[] {
    const { lines } = this.cluster.node(nodeId).sim;
    return lines.filter(({ level }) => level !== 'info').map(({ message }) => message);
  }

  /** Leaves all nodes stopped, with the disks and the tier as they were after such a stop. */
  restore(stop: Stop): void {
    const { disks, objects } = this.saved.get(stop)!;
    for (const { nodeId, isUp, sim } of this.cluster.nodes) {
      if (isUp) this.cluster.kill(nodeId);
      this.disk(nodeId).takeContentOf(disks[nodeId - 1]!);
      this.disk(nodeId).handOver(() => {});
      sim.lines.length = 0;
    }
    for (const [i, target] of [this.store.objects, this.store.claims].entries()) {
      target.clear();
      for (const [key, bytes] of objects[i]!) target.set(key, Buffer.from(bytes));
    }
  }

  restart(): void {
    for (const id of this.ids) {
      this.disk(id).handOver(() => {});
      this.cluster.restart(id);
    }
  }

  /** Waits until every node votes, and every partition has a leader and a full ISR. */
  untilHealthy(): void {
    const { cluster, ids } = this;
    const isHealthy = (id: number): boolean => {
      const { isReady, quorum, image } = this.broker(id);
      const partitions = [...image.topicsById.values()].flatMap((it) => it.partitions);
      const isInSync = partitions.every(
        ({ leader, isr }) => leader >= 0 && isr.length === ids.length,
      );
      return isReady && quorum.missingVote === null && isInSync;
    };
    const endMs = cluster.clock.nowMs + HEALTHY_WITHIN_MS;
    cluster.runUntil(() => ids.every(isHealthy) || cluster.clock.nowMs > endMs, 'the time');
    if (ids.every(isHealthy)) return;
    const warnings = ids.flatMap((id) => this.warnings(id).map((it) => `node ${id}: ${it}`));
    throw new Error(`the cluster is not healthy:\n${[...new Set(warnings)].join('\n')}`);
  }

  /** Asks each coordinator and reads each topic, and repeats a request that fails for up to `retryMs`. */
  observe(retryMs = 30_000): Observed {
    const retrying = <Result>(attempt: () => Result | null): Result | 'error' => {
      const endMs = this.cluster.clock.nowMs + retryMs;
      for (; this.cluster.clock.nowMs <= endMs; this.cluster.runFor(200)) {
        const result = attempt();
        if (result !== null) return result;
      }
      return 'error';
    };
    const read = (topic: string): string[] => {
      const values: string[] = [];
      const log = () => this.broker(this.leaderOf(topic)).logs.findLog(topic, 0)!;
      for (let offset = log().logStartOffset; offset < log().logEndOffset; ) {
        const answer = retrying(() => this.fetch(topic, offset));
        if (answer === 'error') return [...values, answer];
        values.push(...answer.values);
        offset = answer.nextOffset;
      }
      return values;
    };
    const { topicsByName } = this.broker(1).image;
    return {
      topics: TOPICS.filter((name) => topicsByName.has(name)),
      plain: read('plain'),
      compacted: read('compacted'),
      tiered: read('tiered'),
      committedOffset: retrying(() => this.fetchOffset()),
      transactionState: retrying(() => this.describeTransaction()),
      shareStartOffset: retrying(() => this.readShareState()),
    };
  }

  createTopic(name: string, configs: Record<string, string> = {}): string {
    const { cluster, ids } = this;
    const up = cluster.nodes.filter(({ isUp }) => isUp).map(({ nodeId }) => nodeId);
    const id = createSimClusterTopic(cluster, up[0]!, name, { replicas: [ids], configs });
    cluster.runUntil(() => up.every((it) => this.broker(it).image.topicsByName.has(name)), name);
    return id;
  }

  leaderOf(topic: string): number {
    const { nodeId } = this.cluster.nodes.find(({ isUp }) => isUp)!;
    const leader = this.broker(nodeId).image.topicsByName.get(topic)?.partitions[0]?.leader ?? -1;
    return leader < 0 ? nodeId : leader;
  }

  private ask<A extends ApiName>(
    topic: string,
    apiName: A,
    version: number,
    request: PartialRequest<A>,
  ): ResponseOf<A> {
    return requestNode(this.cluster, this.leaderOf(topic), apiName, version, request);
  }

  private fetch(topic: string, offset: number): { values: string[]; nextOffset: number } | null {
    const request = fetchRequest(topic, 0, offset, { maxWaitMs: 100 });
    const answer = this.ask(topic, 'Fetch', FETCH_BY_NAME, request).responses[0]!.partitions[0]!;
    const last = batchesOf(answer).at(-1);
    return last === undefined
      ? null
      : { values: valuesOf(answer), nextOffset: last.lastOffset + 1 };
  }

  private fetchOffset(): number | null {
    const request = { groupId: 'g', topics: [{ name: 'plain', partitionIndexes: [0] }] };
    const { errorCode, topics } = this.ask('__consumer_offsets', 'OffsetFetch', 5, request);
    return errorCode === ErrorCode.NONE ? topics[0]!.partitions[0]!.committedOffset : null;
  }

  private describeTransaction(): string | null {
    const request = { transactionalIds: ['tx'] };
    const [state] = this.ask(
      '__transaction_state',
      'DescribeTransactions',
      0,
      request,
    ).transactionStates;
    if (state!.errorCode === ErrorCode.TRANSACTIONAL_ID_NOT_FOUND) return 'not found';
    return state!.errorCode === ErrorCode.NONE ? state!.transactionState : null;
  }

  private readShareState(): number | null {
    const topics = [{ topicId: this.plainId, partitions: [{ partition: 0, leaderEpoch: -1 }] }];
    const { results } = this.ask('__share_group_state', 'ReadShareGroupStateSummary', 0, {
      groupId: 'share',
      topics,
    });
    const { errorCode, startOffset } = results[0]!.partitions[0]!;
    return errorCode === ErrorCode.NONE ? startOffset : null;
  }

  /** Repeats a request until its error code is NONE. */
  private insist(what: string, attempt: () => number): void {
    for (let count = 0; attempt() !== ErrorCode.NONE; count++) {
      if (count > 100) throw new Error(`${what} fails`);
      this.cluster.runFor(50);
    }
  }

  private produce(topic: string, batch: Buffer, transactionalId: string | null = null): void {
    const request = { transactionalId, ...produceRequest(topic, 0, batch) };
    this.insist('Produce', () => {
      const { responses } = this.ask(topic, 'Produce', PRODUCE_BY_NAME, request);
      return responses[0]!.partitionResponses[0]!.errorCode;
    });
  }

  private roll(topic: string): void {
    for (const id of this.ids)
      this.broker(id).logs.findLog(topic, 0)!.roll(this.cluster.clock.wallMs);
  }

  private fillTopics(): void {
    const { cluster, ids } = this;
    const kept = { 'retention.ms': '-1' };
    this.plainId = this.createTopic('plain', kept);
    this.createTopic('compacted', { 'cleanup.policy': 'compact', 'internal.segment.bytes': '330' });
    this.createTopic('tiered', { ...TIERED_TOPIC, ...kept });
    for (const [i, value] of VALUES.entries()) {
      for (const topic of ['plain', 'compacted', 'tiered']) {
        if (i % 4 === 0) this.roll(topic);
        this.produce(topic, batchOf([{ key: 'key', value }]));
      }
    }
    const topics = [{ name: 'plain', partitions: [{ partitionIndex: 0, offset: START_OFFSET }] }];
    this.ask('plain', 'DeleteRecords', 2, { topics, timeoutMs: 5000 });
    const isDone = (id: number): boolean => {
      const { logs } = this.broker(id);
      return (
        logs.findLog('tiered', 0)!.segments.count === 1 &&
        logs.findLog('compacted', 0)!.cleanedEndOffset === 8
      );
    };
    cluster.runUntil(() => ids.every(isDone), 'uploads and a compaction');
  }

  private fillCoordinators(): void {
    const keys = ['g', 'tx', `share:${this.plainId}:0`];
    for (const [keyType, key] of keys.entries()) {
      const request = { keyType, coordinatorKeys: [key] };
      this.insist(
        key,
        () => this.ask('plain', 'FindCoordinator', 6, request).coordinators[0]!.errorCode,
      );
    }
    for (const committedOffset of [1000, 2000, COMMITTED_OFFSET]) {
      const topics = [{ name: 'plain', partitions: [{ partitionIndex: 0, committedOffset }] }];
      const request = { groupId: 'g', generationIdOrMemberEpoch: -1, topics };
      this.insist('OffsetCommit', () => {
        const response = this.ask('__consumer_offsets', 'OffsetCommit', 8, request);
        return response.topics[0]!.partitions[0]!.errorCode;
      });
    }
    for (const [stateEpoch, startOffset] of [5, 6, SHARE_START_OFFSET].entries()) {
      const topics = [
        { topicId: this.plainId, partitions: [{ partition: 0, stateEpoch, startOffset }] },
      ];
      this.insist('InitializeShareGroupState', () => {
        const request = { groupId: 'share', topics };
        const { results } = this.ask(
          '__share_group_state',
          'InitializeShareGroupState',
          0,
          request,
        );
        return results[0]!.partitions[0]!.errorCode;
      });
    }
    this.abortTransaction();
  }

  private abortTransaction(): void {
    this.createTopic('transactional', { 'retention.ms': '-1' });
    const producer = { transactionalId: 'tx', producerId: -1, producerEpoch: -1 };
    this.insist('InitProducerId', () => {
      const request = { transactionalId: 'tx', transactionTimeoutMs: 60_000 };
      const { errorCode, producerId, producerEpoch } = this.ask(
        '__transaction_state',
        'InitProducerId',
        4,
        request,
      );
      Object.assign(producer, { producerId, producerEpoch });
      return errorCode;
    });
    this.produce('transactional', transactionalBatch(producer, ['aborted']), 'tx');
    this.insist('EndTxn', () => {
      return this.ask('__transaction_state', 'EndTxn', 5, { committed: false, ...producer })
        .errorCode;
    });
  }

  /** Stops all nodes at once, as a local cluster does. */
  private stop(stop: Stop): void {
    const { cluster, ids } = this;
    if (stop === 'clean') {
      const brokers = ids.map((id) => this.broker(id));
      for (const it of brokers) it.beginControlledShutdown(true);
      for (const it of brokers) it.beginStop();
      cluster.step();
      for (const it of brokers) it.beginClose();
      cluster.runUntil(() => brokers.every((it) => it.hasShutDown), 'the shutdown');
      for (const it of brokers) it.close();
    }
    for (const id of ids) cluster.kill(id);
  }

  private save(stop: Stop): void {
    const objects = [new Map(this.store.objects), new Map(this.store.claims)];
    this.saved.set(stop, { disks: this.ids.map((id) => this.disk(id).fork()), objects });
  }
}

const shared = new Map<number, BusyCluster>();

/** Returns a cluster that the tests of one process share. Each test must begin with `restore`. */
export function busyCluster(nodes: number): BusyCluster {
  if (!shared.has(nodes)) shared.set(nodes, new BusyCluster(nodes));
  return shared.get(nodes)!;
}

/** Returns the paths of all files below a directory. */
export function filesOf(disk: Disk, directory = '/data'): string[] {
  return disk.list(directory).flatMap(({ name, isDirectory }) => {
    const path = `${directory}/${name}`;
    return isDirectory ? filesOf(disk, path) : [path];
  });
}

/** Returns a path without its numbers and, for a partition of a topic, without its directory. */
export function kindOf(path: string): string {
  const relative = path.replace('/data/', '').replace(/\d{20}(-\d{10})?/, '*');
  return relative.startsWith('__cluster_metadata')
    ? relative
    : relative.replace(/^.*\//, 'PARTITION/');
}
