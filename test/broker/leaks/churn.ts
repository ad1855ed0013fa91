/**
 * Clients that come and go, each with new names: connections, topics, producers, transactions and groups of every kind.
 * Half of them clean up after themselves, and the others just disappear.
 */
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { ApiName, PartialRequest, ResponseOf } from '../../simulator/messages.ts';
import type { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import { batchOf, fetchRequest, produceRequest } from '../../simulator/topics.ts';
import { transactionalBatch } from '../../simulator/transactions.ts';
import { createTopicRequest } from '../../support/create-topic.ts';

export const HOUR_MS = 3_600_000;
const ATTEMPTS_MAX = 300;
/** A topic that outlives all clients. */
const SHARED = 'shared';

const PROPERTIES = {
  'transaction.state.log.num.partitions': '2',
  'transaction.state.log.min.isr': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'share.coordinator.state.topic.min.isr': '1',
  // The logs reach a steady size only if their segments roll, and old ones are deleted or compacted.
  'log.roll.hours': '24',
  'log.retention.hours': '48',
  'metadata.log.segment.ms': String(24 * HOUR_MS),
  'metadata.max.retention.ms': String(48 * HOUR_MS),
  'log.cleaner.min.cleanable.ratio': '0',
  'log.cleaner.dedupe.buffer.size': '2000000',
  'odradek.tail.bytes': '1048576',
};

export class Churn {
  readonly cluster: SimCluster;
  private connections: SimConnection[] = [];
  private count = 0;

  constructor(nodes: number) {
    const properties = {
      ...PROPERTIES,
      'share.coordinator.state.topic.replication.factor': String(nodes),
    };
    this.cluster = new SimCluster({ nodes, properties, delayMsMax: 0 }).start();
    this.connect();
    this.ask('CreateTopics', 7, createTopicRequest(SHARED, { replicationFactor: nodes }));
    const ops = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage'].map((key) => {
      return { key, value: 1e9, remove: false };
    });
    const entity = [{ entityType: 'client-id', entityName: null }];
    this.ask('AlterClientQuotas', 1, { entries: [{ entity, ops }] });
  }

  get sims(): SimBroker[] {
    return this.cluster.nodes.map(({ sim }) => sim);
  }

  /** Lets time pass without ticking through it, as on a machine that is suspended. */
  skip(ms: number): void {
    this.cluster.clock.advance(ms);
    this.cluster.runFor(this.sims.length === 1 ? 300 : 5000);
    for (const { lines } of this.sims) lines.length = 0;
  }

  runClient(): void {
    const name = `n${++this.count}`;
    const isTidy = this.count % 2 === 0;
    this.connect();
    const layout = { replicationFactor: this.sims.length, configs: { 'retention.ms': '9999999' } };
    const { topicId } = this.ask('CreateTopics', 7, createTopicRequest(name, layout)).topics[0]!;
    this.produceAndConsume(name);
    this.transact(name, isTidy);
    this.joinClassicGroup(name, isTidy);
    this.joinConsumerGroup(name, isTidy);
    this.joinShareGroup(name, topicId);
    for (const connection of this.connections) {
      connection.sendAny('Fetch', 12, fetchRequest(name, 0, 1, { minBytes: 1e6, maxWaitMs: 1e6 }));
    }
    this.cluster.step();
    this.connect();
    this.ask('DeleteTopics', 4, { topicNames: [name], timeoutMs: 10_000 });
    for (const connection of this.connections) connection.cut();
  }

  /** Sends a Produce and a Fetch request to each node, without records. */
  visit(): void {
    this.count++;
    this.connect();
    for (const connection of this.connections) {
      connection.sendAny('Produce', 12, produceRequest(SHARED, 0, null), `client-${this.count}`);
      connection.sendAny('Fetch', 12, fetchRequest(SHARED, 0, 0), `client-${this.count}`);
      this.cluster.runUntil(() => connection.inFlight.length === 0, 'the responses');
      connection.cut();
    }
  }

  private produceAndConsume(name: string): void {
    this.ask('GetTelemetrySubscriptions', 0, {});
    const { producerId, producerEpoch } = this.ask('InitProducerId', 4, { transactionalId: null });
    const { wallMs } = this.cluster.clock;
    const batch = batchOf([name], { producerId, producerEpoch, baseSequence: 0 }, wallMs);
    for (const topic of [name, SHARED]) this.ask('Produce', 12, produceRequest(topic, 0, batch));
    this.ask('Fetch', 12, fetchRequest(name, 0, 0, { sessionEpoch: 0 }));
    this.connections[0]!.sendAny('Produce', 12, produceRequest(`no-${name}`, 0, batch), name);
  }

  private transact(name: string, isTidy: boolean): void {
    const transactionalId = `tx-${name}`;
    this.ask('FindCoordinator', 3, { keyType: 1, key: transactionalId });
    const { producerId, producerEpoch } = this.ask('InitProducerId', 4, {
      transactionalId,
      transactionTimeoutMs: 60_000,
    });
    const producer = { transactionalId, producerId, producerEpoch };
    const batch = transactionalBatch(producer, [name]);
    for (const topic of [name, SHARED])
      this.ask('Produce', 12, { ...produceRequest(topic, 0, batch), transactionalId });
    this.ask('FindCoordinator', 3, { key: name });
    const offsets = { groupId: `tx-${name}`, generationId: -1, topics: offsetsOf(name) };
    this.ask('TxnOffsetCommit', 5, { ...producer, ...offsets });
    if (isTidy) this.ask('EndTxn', 5, { ...producer, committed: this.count % 4 === 0 });
  }

  private joinClassicGroup(name: string, isTidy: boolean): void {
    const groupId = `classic-${name}`;
    const { memberId, generationId } = this.ask('JoinGroup', 3, {
      ...{ groupId, sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 30_000, protocolType: 'test' },
      protocols: [{ name: 'p', metadata: Buffer.alloc(1) }],
    });
    const assignments = [{ memberId, assignment: Buffer.alloc(1) }];
    this.ask('SyncGroup', 2, { groupId, memberId, generationId, assignments });
    const member = { groupId, memberId, generationIdOrMemberEpoch: generationId };
    this.ask('OffsetCommit', 8, { ...member, topics: offsetsOf(name) });
    if (isTidy) this.ask('LeaveGroup', 2, { groupId, memberId });
  }

  private joinConsumerGroup(name: string, isTidy: boolean): void {
    const member = { groupId: `consumer-${name}`, memberId: `member-${name}` };
    const { memberEpoch } = this.ask('ConsumerGroupHeartbeat', 1, {
      ...{ ...member, memberEpoch: 0, rebalanceTimeoutMs: 30_000, topicPartitions: [] },
      ...{ subscribedTopicNames: [name, SHARED], subscribedTopicRegex: `${name}.*` },
    });
    const commit = { ...member, generationIdOrMemberEpoch: memberEpoch, topics: offsetsOf(name) };
    this.ask('OffsetCommit', 9, commit);
    if (isTidy) this.ask('ConsumerGroupHeartbeat', 1, { ...member, memberEpoch: -1 });
  }

  /** A share group never expires, so it is always deleted. */
  private joinShareGroup(name: string, topicId: string): void {
    const member = { groupId: `share-${name}`, memberId: `member-${name}` };
    const join = { ...member, memberEpoch: 0, subscribedTopicNames: [name] };
    let { memberEpoch, assignment } = this.ask('ShareGroupHeartbeat', 1, join);
    for (let i = 0; !assignment?.topicPartitions.length; i++) {
      if (i === ATTEMPTS_MAX) throw new Error('the share group gets no assignment');
      this.cluster.runFor(100);
      ({ memberEpoch, assignment } = this.ask('ShareGroupHeartbeat', 1, {
        ...member,
        memberEpoch,
      }));
    }
    const topics = [{ topicId, partitions: [{ partitionIndex: 0 }] }];
    const limits = { maxWaitMs: 20, maxBytes: 1000, maxRecords: 1, batchSize: 1 };
    this.ask('ShareFetch', 1, { ...member, ...limits, shareSessionEpoch: 0, topics });
    this.ask('ShareGroupHeartbeat', 1, { ...member, memberEpoch: -1 });
    this.ask('DeleteGroups', 2, { groupsNames: [member.groupId] });
  }

  private connect(): void {
    for (const connection of this.connections) connection.cut();
    this.connections = this.sims.map((sim) => sim.connect());
  }

  /** Sends a request to one node after the other, until a response has no error code. */
  private ask<A extends ApiName>(api: A, version: number, body: PartialRequest<A>): ResponseOf<A> {
    const { cluster, connections } = this;
    let text = '';
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const connection = connections[attempt % connections.length]!;
      connection.sendAny(api, version, body, `client-${this.count}`);
      cluster.runUntil(() => connection.inFlight.length === 0, `the response to ${api}`);
      const response = connection.replies.splice(0).at(-1)!.body;
      text = JSON.stringify(response);
      if (!new RegExp(`"errorCode":(?!${ErrorCode.NONE})`).test(text))
        return response as ResponseOf<A>;
      if (attempt >= connections.length) cluster.runFor(50);
    }
    throw new Error(`${api} keeps failing: ${text}`);
  }
}

function offsetsOf(topic: string) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1 }];
  return [topic, SHARED].map((name) => ({ name, partitions }));
}
