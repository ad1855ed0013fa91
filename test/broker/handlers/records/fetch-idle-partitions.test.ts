/** A fetch in a large session reads only the partitions that have changed, and misses nothing. */
import { expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest, valuesOf } from '../../../simulator/topics.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';
import { idleSession } from './idle-session.ts';

const PARTITIONS = 200;

it('returns only the partition that has received a record, and counts all in the metrics', () => {
  const { sim, send, receive, append } = idleSession(PARTITIONS);
  send(10_000);
  expect(receive()).toBeNull();
  append(7);
  expect(receive()!.map((it) => [it.partitionIndex, valuesOf(it)])).toEqual([[7, ['v']]]);
  sim.clock.nowMs += 500;
  send(0);
  expect(sim.broker.counters.fetchedPartitions).toBe(4 * PARTITIONS);
});

it('delivers every record without a timeout, whenever it arrives', () => {
  const { sim, offsets, send, receive, append } = idleSession(PARTITIONS);
  const prng = new Prng(1);
  for (let round = 0; round < 200; round++) {
    const isParkedFirst = prng.chance(0.5);
    if (isParkedFirst) send(10_000);
    append(prng.below(10));
    if (!isParkedFirst) send(10_000);
    expect(receive(), `round ${round}`).toHaveLength(1);
    if (prng.chance(0.5)) {
      send(0);
      expect(receive()).toEqual([]);
    }
    sim.clock.nowMs += prng.below(100);
  }
  expect(offsets).toEqual(sim.broker.partitions.findTopic('t')!.map((it) => it.highWatermark));
});

it('reports a deleted topic at once', () => {
  const { sim, send, receive } = idleSession(PARTITIONS);
  send(10_000);
  sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  const errorCodes = receive()!.map(({ errorCode }) => errorCode);
  expect(errorCodes).toEqual(Array(PARTITIONS).fill(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
});

it('reports a moved log start offset within half a second', () => {
  const { sim, send, receive, append } = idleSession(PARTITIONS);
  append(3);
  for (let i = 0; i < 2; i++) {
    send(0);
    receive();
  }
  const topics = [{ name: 't', partitions: [{ partitionIndex: 3, offset: 1 }] }];
  sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 5000 });
  sim.clock.nowMs += 500;
  send(0);
  expect(receive()).toMatchObject([{ partitionIndex: 3, logStartOffset: 1 }]);
});

it('detaches a closed session from its partitions', () => {
  const { sim } = idleSession(PARTITIONS);
  const { fetchSessions, partitions, lastFetches, connections } = sim.broker;
  const { idleReaders } = partitions.find('t', 0)!;
  expect(idleReaders!.size).toBe(1);
  const [last] = [...connections.values()].flatMap(
    (it) => lastFetches.find(it.requester.connectionId) ?? [],
  );
  fetchSessions.remove(last!.plan.session!.sessionId);
  expect(idleReaders!.size).toBe(0);
});

it('keeps a follower in the ISR of idle partitions, and replicates to them without a timeout', () => {
  const properties = { 'replica.lag.time.max.ms': '2000' };
  const cluster = new SimCluster({ nodes: 2, properties }).start();
  createSimClusterTopic(cluster, 1, 't', { numPartitions: 140, replicationFactor: 2 });
  cluster.runFor(1500);
  const { broker } = cluster.node(1).sim;
  const led = broker.partitions.findTopic('t')!.filter(({ leaderId }) => leaderId === 1);
  for (let round = 0; round < 60; round++) {
    const startMs = cluster.clock.nowMs;
    const request = produceRequest('t', led[round % 20]!.partitionIndex, batchOf(['v']));
    requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, request);
    expect(cluster.clock.nowMs - startMs).toBeLessThan(100);
    cluster.runFor(60);
  }
  expect(led.at(-1)!.idleReaders!.size).toBe(1);
  const { partitions } = broker.image.topicsByName.get('t')!;
  expect(partitions.filter(({ partitionEpoch }) => partitionEpoch > 0)).toEqual([]);
});
