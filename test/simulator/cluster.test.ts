import { describe, expect, it } from 'vitest';
import type { Partition } from '../../src/broker/replication/partition.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../src/protocol/records/decode-batch.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import type { ResponseOf } from './messages.ts';
import { requestNode } from './request-node.ts';
import { SimCluster } from './sim-cluster.ts';
import type { SimConnection } from './sim-net.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from './topics.ts';

const REPLICATED = { replicationFactor: 3, configs: { 'min.insync.replicas': '2' } };

function findPartition(cluster: SimCluster, nodeId: number, topic: string): Partition | undefined {
  return cluster.node(nodeId).sim.broker.partitions.find(topic, 0);
}

/** Returns the node that considers itself the leader in the highest epoch, or undefined if there is none. */
function findLeader(cluster: SimCluster, topic: string): number | undefined {
  let best: Partition | undefined;
  for (const { nodeId, isUp, sim } of cluster.nodes) {
    if (!isUp || !sim.broker.isReady) continue;
    const partition = findPartition(cluster, nodeId, topic);
    if (partition === undefined || partition.leaderId !== nodeId) continue;
    if (best === undefined || partition.leaderEpoch > best.leaderEpoch) best = partition;
  }
  return best?.leaderId;
}

function valuesOf(cluster: SimCluster, nodeId: number, topic: string): string[] {
  const { log } = findPartition(cluster, nodeId, topic)!;
  const values: string[] = [];
  for (let offset = log!.logStartOffset; offset < log!.writtenEndOffset; ) {
    const read = log!.read(offset, 1_000_000, log!.writtenEndOffset, true);
    if (read.kind === 'pending') {
      cluster.step();
      continue;
    }
    if (read.kind !== 'data') throw new Error(read.kind);
    for (const { lastOffset, records } of decodeBatches(Buffer.concat(read.chunks))) {
      for (const { value } of records) values.push(String(value));
      offset = lastOffset + 1;
    }
  }
  return values;
}

/** Produces one batch at a time to the current leader. An acknowledged record must never be lost. */
class Producer {
  readonly acknowledged: string[] = [];
  private readonly cluster: SimCluster;
  private readonly topic: string;
  private connection: SimConnection | null = null;
  private inFlight: string | null = null;
  private count = 0;
  private retryAtMs = 0;

  constructor(cluster: SimCluster, topic: string) {
    this.cluster = cluster;
    this.topic = topic;
  }

  /** Produces until `count` more records have been acknowledged. */
  produce(count: number): void {
    const wanted = this.acknowledged.length + count;
    this.cluster.runUntil(() => {
      this.act();
      return this.acknowledged.length >= wanted;
    }, `${wanted} acknowledgements`);
  }

  act(): void {
    const { cluster, topic } = this;
    if (this.connection !== null && (this.connection.isClosed || this.takeReply())) this.reset();
    if (this.connection !== null || cluster.clock.nowMs < this.retryAtMs) return;
    const leaderId = findLeader(cluster, topic);
    if (leaderId === undefined) return;
    this.connection = cluster.node(leaderId).sim.connect();
    this.inFlight = `record ${this.count++}`;
    const request = produceRequest(topic, 0, batchOf([this.inFlight]));
    this.connection.send('Produce', PRODUCE_BY_NAME, { ...request, timeoutMs: 3000 });
  }

  private takeReply(): boolean {
    const reply = this.connection!.replies.pop();
    if (reply === undefined) return false;
    const body = reply.body as ResponseOf<'Produce'>;
    const { errorCode } = body.responses[0]!.partitionResponses[0]!;
    if (errorCode === 0) this.acknowledged.push(this.inFlight!);
    else this.retryAtMs = this.cluster.clock.nowMs + 20;
    return true;
  }

  private reset(): void {
    if (!this.connection!.isClosed) this.connection!.cut();
    this.connection = null;
  }
}

function isInSync(cluster: SimCluster, topic: string, count: number): boolean {
  return cluster.nodes.every(({ nodeId, isUp }) => {
    if (!isUp) return true;
    const image = cluster.node(nodeId).sim.broker.image.topicsByName.get(topic);
    return image?.partitions[0]?.isr.length === count;
  });
}

function haveSame(cluster: SimCluster, topic: string): boolean {
  const logs = cluster.nodes.map(({ nodeId }) => findPartition(cluster, nodeId, topic)?.log);
  const [first] = logs;
  return logs.every(
    (log) => log?.logEndOffset === first?.logEndOffset && log?.highWatermark === log?.logEndOffset,
  );
}

describe('three brokers', () => {
  it('three brokers form one cluster, and each of them can create topics', () => {
    const cluster = new SimCluster().start();
    for (const nodeId of [1, 2, 3])
      createSimClusterTopic(cluster, nodeId, `t${nodeId}`, REPLICATED);
    cluster.runUntil(
      () => cluster.nodes.every(({ sim }) => sim.broker.image.topicsByName.size === 3),
      'three topics everywhere',
    );
  });

  it('three brokers find each other through controller.quorum.voters when they listen on all interfaces', () => {
    const listeners = 'PLAINTEXT://:9092,NODES://:9094,CONTROLLER://:9093';
    const cluster = new SimCluster({ properties: { listeners } }).start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
  });

  it('three brokers have the same records, acknowledged only when the whole ISR has them', () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
    const producer = new Producer(cluster, 't');
    producer.produce(20);
    cluster.runUntil(() => haveSame(cluster, 't'), 'three equal logs');
    for (const nodeId of [1, 2, 3]) {
      expect(valuesOf(cluster, nodeId, 't')).toEqual(expect.arrayContaining(producer.acknowledged));
    }
  });

  it('three brokers continue when the controller and the leader crash, and let them rejoin', () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
    const producer = new Producer(cluster, 't');
    producer.produce(10);
    for (const find of [() => cluster.findController()!.nodeId, () => findLeader(cluster, 't')!]) {
      const nodeId = find();
      cluster.kill(nodeId);
      producer.produce(10);
      cluster.restart(nodeId);
      cluster.runUntil(() => isInSync(cluster, 't', 3), 'three in-sync replicas');
      producer.produce(10);
    }
    cluster.runUntil(() => haveSame(cluster, 't'), 'three equal logs');
    expect(valuesOf(cluster, 1, 't')).toEqual(expect.arrayContaining(producer.acknowledged));
    expect(valuesOf(cluster, 2, 't')).toEqual(valuesOf(cluster, 1, 't'));
    expect(valuesOf(cluster, 3, 't')).toEqual(valuesOf(cluster, 1, 't'));
  });

  it('three brokers retain the last five batches of a producer across a rolling restart', () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
    const append = (baseSequence: number): object => {
      cluster.runUntil(() => findLeader(cluster, 't') !== undefined, 'a leader');
      const batch = batchOf([`${baseSequence}`], { producerId: 7, producerEpoch: 0, baseSequence });
      const request = { ...produceRequest('t', 0, batch), timeoutMs: 10_000 };
      const leaderId = findLeader(cluster, 't')!;
      const { responses } = requestNode(cluster, leaderId, 'Produce', PRODUCE_BY_NAME, request);
      return responses[0]!.partitionResponses[0]!;
    };
    for (let i = 0; i < 6; i++) expect(append(i)).toMatchObject({ errorCode: 0, baseOffset: i });
    for (const nodeId of [1, 2, 3]) {
      cluster.runUntil(() => isInSync(cluster, 't', 3), 'three in-sync replicas');
      cluster.stopCleanly(nodeId);
      cluster.restart(nodeId);
    }
    for (let i = 1; i < 6; i++) expect(append(i)).toMatchObject({ errorCode: 0, baseOffset: i });
    expect(append(6)).toMatchObject({ errorCode: 0, baseOffset: 6 });
  });

  it('three brokers have all advanced their log start offset when DeleteRecords succeeds', () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
    const producer = new Producer(cluster, 't');
    producer.produce(5);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }];
    const leaderId = findLeader(cluster, 't')!;
    const response = requestNode(cluster, leaderId, 'DeleteRecords', 2, {
      topics,
      timeoutMs: 10_000,
    });
    expect(response.topics[0]!.partitions[0]).toMatchObject({ lowWatermark: 3, errorCode: 0 });
    for (const nodeId of [1, 2, 3]) {
      expect(findPartition(cluster, nodeId, 't')!.log!.logStartOffset).toBe(3);
    }
  });

  it('three brokers time out DeleteRecords while a replica is unresponsive', () => {
    const cluster = new SimCluster().start();
    createSimClusterTopic(cluster, 1, 't', REPLICATED);
    const producer = new Producer(cluster, 't');
    producer.produce(5);
    const leaderId = findLeader(cluster, 't')!;
    cluster.kill(1 + (leaderId % 3));
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }];
    const response = requestNode(cluster, leaderId, 'DeleteRecords', 2, {
      topics,
      timeoutMs: 1000,
    });
    expect(response.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
  });
});
