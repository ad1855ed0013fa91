/** The holds of `refused-batches.ts` refuse no producer whose batches are in order. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const { MESSAGE_TOO_LARGE, NONE, NOT_ENOUGH_REPLICAS, NOT_LEADER_OR_FOLLOWER } = ErrorCode;
const KAFKAJS = 7;
const JAVA = 12;
const OVERSIZED = 'x'.repeat(2000);

function start(replicas: number[], apiVersion = JAVA, minIsr = 1) {
  const properties = {
    'producer.id.expiration.ms': '2000',
    'producer.id.expiration.check.interval.ms': '500',
    'message.max.bytes': '1000',
    'auto.leader.rebalance.enable': 'false',
  };
  const cluster = new SimCluster({ nodes: replicas.length, properties }).start();
  const configs = { 'min.insync.replicas': String(minIsr) };
  createSimClusterTopic(cluster, 1, 't', { replicas: [replicas], configs });
  const replica = (nodeId: number) => cluster.node(nodeId).sim.broker.partitions.find('t', 0)!;
  const produce = (nodeId: number, baseSequence: number, values = ['a']) => {
    const partitionLeaderEpoch = apiVersion === KAFKAJS ? 0 : -1;
    const producer = { producerId: 7, producerEpoch: 0, baseSequence, partitionLeaderEpoch };
    const request = produceRequest('t', 0, batchOf(values, producer, cluster.clock.wallMs));
    const { responses } = requestNode(cluster, nodeId, 'Produce', apiVersion, request);
    return responses[0]!.partitionResponses[0]!.errorCode;
  };
  const expire = (nodeId: number) =>
    cluster.runUntil(() => replica(nodeId).log!.producers.count === 0, 'the expiry');
  return { cluster, replica, produce, expire };
}

it('an expired producer continues after a restart of the only replica', () => {
  const { cluster, produce, expire } = start([1]);
  expect(produce(1, 0)).toBe(NONE);
  cluster.stopCleanly(1);
  cluster.restart(1);
  cluster.start();
  expire(1);
  expect(produce(1, 1)).toBe(NONE);
});

it('an expired producer continues in a new epoch of the same leader', () => {
  const { cluster, replica, produce, expire } = start([1, 2, 3]);
  expect(produce(1, 0)).toBe(NONE);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { topics, timeoutMs: 5000 });
  expire(1);
  expect(replica(1).leaderEpoch).toBe(1);
  expect(produce(1, 1)).toBe(NONE);
});

it.each([
  ['Java producer continues five minutes', JAVA, 300_000],
  ['KafkaJS producer continues right', KAFKAJS, 0],
])('an expired %s after a leader change', (_, apiVersion, waitMs) => {
  const { cluster, produce, expire } = start([1, 2, 3], apiVersion);
  expect(produce(1, 0)).toBe(NONE);
  cluster.stopCleanly(1);
  expire(2);
  // Long steps make the wait cheap.
  for (let ms = 0; ms < waitMs; ms += 200) {
    cluster.clock.nowMs += 200;
    cluster.step();
  }
  expect(produce(2, 1)).toBe(NONE);
});

it('a KafkaJS producer continues at a new leader that has restarted since the expiry', () => {
  const { cluster, replica, produce, expire } = start([1, 2, 3], KAFKAJS);
  expect(produce(1, 0)).toBe(NONE);
  expire(2);
  cluster.stopCleanly(2);
  cluster.restart(2);
  cluster.runUntil(() => replica(1).isrCount === 3, 'the full ISR');
  cluster.stopCleanly(1);
  expect(produce(2, 1)).toBe(NONE);
});

it('an expired producer is not held behind a batch that it has retried', () => {
  const { cluster, replica, produce, expire } = start([1, 2, 3], JAVA, 3);
  cluster.node(1).sim.broker.logs.updateProducerExpiration(20_000);
  expect(produce(1, 0)).toBe(NONE);
  cluster.stopCleanly(3);
  expect(produce(1, 1)).toBe(NOT_ENOUGH_REPLICAS);
  cluster.restart(3);
  cluster.runUntil(() => replica(1).isrCount === 3, 'the full ISR');
  expect(produce(1, 1)).toBe(NONE);
  expire(1);
  expect(produce(1, 2)).toBe(NONE);
});

it('an expired producer is not held behind a batch that it has retried at another leader', () => {
  const { cluster, produce, expire } = start([1, 2, 3], KAFKAJS);
  expect([produce(1, 0), produce(2, 1), produce(1, 1)]).toEqual([
    NONE,
    NOT_LEADER_OR_FOLLOWER,
    NONE,
  ]);
  expire(2);
  cluster.stopCleanly(1);
  expect(produce(2, 2)).toBe(NONE);
});

it('an expired producer is not held at a former leader whose log was longer at the refusal', () => {
  const { cluster, replica, produce, expire } = start([1, 2, 3], KAFKAJS);
  expect(produce(1, 0)).toBe(NONE);
  cluster.partition([1]);
  const tail = { ...produceRequest('t', 0, batchOf([...'uncommitted'])), acks: 1 };
  requestNode(cluster, 1, 'Produce', JAVA, tail);
  expect(produce(1, 1, [OVERSIZED, 'a'])).toBe(MESSAGE_TOO_LARGE);
  cluster.runUntil(() => replica(2).leaderId === 2, 'another leader');
  expect([produce(2, 1), produce(2, 2)]).toEqual([NONE, NONE]);
  cluster.heal();
  cluster.runUntil(() => replica(2).isrCount === 3, 'the full ISR');
  expire(1);
  cluster.stopCleanly(2);
  expect(produce(1, 3)).toBe(NONE);
});

it.each([
  ['has written here since', [2]],
  ['has been idle since', []],
])('an expired producer that %s is not held behind a retry at a brief leader', (_, sequences) => {
  const { cluster, replica, produce, expire } = start([1, 2, 3], KAFKAJS);
  expect([produce(1, 0), produce(2, 1), produce(1, 1)]).toEqual([
    NONE,
    NOT_LEADER_OR_FOLLOWER,
    NONE,
  ]);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { topics, timeoutMs: 5000 });
  cluster.runUntil(() => replica(2).leaderId === 2, 'the new leader');
  for (const sequence of sequences) expect(produce(2, sequence)).toBe(NONE);
  // A record's own timestamp decides the expiry, which can therefore come at any time.
  if (sequences.length > 0) replica(2).log!.producers.removeExpired(Infinity);
  else expire(2);
  expect(produce(2, 2 + sequences.length)).toBe(NONE);
});

it('a producer continues at once after an oversized first record', () => {
  const { produce } = start([1]);
  expect([produce(1, 0, [OVERSIZED]), produce(1, 1)]).toEqual([MESSAGE_TOO_LARGE, NONE]);
});

it('a producer that does not split its oversized first batch continues with one retry', () => {
  const { produce } = start([1]);
  expect(produce(1, 0, [OVERSIZED, 'a'])).toBe(MESSAGE_TOO_LARGE);
  expect([produce(1, 2), produce(1, 2)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE]);
});

it('a refusal in a deleted topic holds nothing in a new topic of the same name', () => {
  const { cluster, replica, produce } = start([1, 2], KAFKAJS);
  cluster.runUntil(() => replica(2) !== undefined, 'the follower');
  expect([produce(2, 0), produce(1, 0)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE]);
  requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  createSimClusterTopic(cluster, 2, 't', { replicas: [[2, 1]] });
  cluster.runUntil(
    () => cluster.node(2).sim.broker.partitions.find('t', 0)?.leaderId === 2,
    'the new topic',
  );
  expect(produce(2, 1)).toBe(NONE);
});
