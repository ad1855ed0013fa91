/** Requests whose outcome depends on the other replicas, or on a leader on another broker. */
import { describe, expect, it } from 'vitest';
import type { NodeView } from '../../../src/broker/node/node-view.ts';
import type { ResponseQueue } from '../../../src/broker/node/response-queue.ts';
import { EndOffsets } from '../../../src/broker/replication/end-offsets.ts';
import { ApiKey } from '../../../src/protocol/api-keys.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { LATEST_TIMESTAMP } from '../../../src/protocol/list-offsets-timestamps.ts';
import { requestNode } from '../../simulator/request-node.ts';
import {
  batchOf,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { ReplicaCluster } from './replica-cluster.ts';

const { NONE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

function deleteRequest(offset: number, timeoutMs: number) {
  return { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset }] }], timeoutMs };
}

/** Keeps a broker from fetching, while its heartbeats continue. */
function stopFetching(cluster: ReplicaCluster, nodeId: number): void {
  cluster.node(nodeId).sim.broker.follower.onDeadlines = () => {};
  cluster.runFor(600);
}

it('a write wakes the waiting fetch of a follower', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'a');
  const startMs = cluster.clock.nowMs;
  cluster.write(1, 'bcd');
  // A fetch that is not woken returns after replica.fetch.wait.max.ms of simulated time.
  expect(cluster.clock.nowMs - startMs).toBeLessThan(500);
});

it('a follower serves neither DeleteRecords nor OffsetForLeaderEpoch', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'ab');
  const { topics } = requestNode(cluster, 2, 'DeleteRecords', 2, deleteRequest(1, 1000));
  expect(topics[0]!.partitions).toMatchObject([{ errorCode: NOT_LEADER_OR_FOLLOWER }]);
  expect(cluster.log(2).logStartOffset).toBe(0);
  const epochs = requestNode(cluster, 2, 'OffsetForLeaderEpoch', 4, {
    topics: [{ topic: 't', partitions: [{ partition: 0, leaderEpoch: 0 }] }],
  });
  expect(epochs.topics[0]!.partitions).toMatchObject([
    { errorCode: NOT_LEADER_OR_FOLLOWER, leaderEpoch: -1, endOffset: -1 },
  ]);
});

it('DeleteRecords that waits for a follower ends with its timeout, or with the topic', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'ab');
  stopFetching(cluster, 2);
  const { topics } = requestNode(cluster, 1, 'DeleteRecords', 2, deleteRequest(1, 100));
  expect(topics[0]!.partitions).toMatchObject([
    { errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark: 0 },
  ]);
  const connection = cluster.node(1).sim.connect();
  connection.send('DeleteRecords', 2, deleteRequest(2, 60_000));
  requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
  cluster.runFor(100);
  const partitions = [{ errorCode: UNKNOWN_TOPIC_OR_PARTITION, lowWatermark: -1 }];
  expect(connection.replies).toMatchObject([{ body: { topics: [{ partitions }] } }]);
});

it('a new leader returns no end offset until its high watermark has reached its epoch (KIP-207)', () => {
  const cluster = new ReplicaCluster([1, 2, 3]);
  cluster.write(1, 'a');
  stopFetching(cluster, 3);
  cluster.write(1, 'b', 1);
  cluster.runUntil(() => cluster.log(2).logEndOffset === 2, 'the record on broker 2');
  cluster.stopCleanly(1);
  cluster.runUntil(() => cluster.replica(2)!.leaderId === 2, 'the new leader');
  for (const { sim } of cluster.nodes) expect(sim.broker.controller.uncleanElectionCount).toBe(0);
  const list = (version: number, timestamp: number, replicaId = -1) => {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, timestamp }] }];
    const response = requestNode(cluster, 2, 'ListOffsets', version, { replicaId, topics });
    const { errorCode, offset } = response.topics[0]!.partitions[0]!;
    return errorCode === NONE ? `offset ${offset}` : errorCode;
  };
  expect(list(5, LATEST_TIMESTAMP)).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
  expect(list(4, LATEST_TIMESTAMP)).toBe(ErrorCode.LEADER_NOT_AVAILABLE);
  expect(list(5, 2 ** 50)).toBe(ErrorCode.OFFSET_NOT_AVAILABLE);
  expect(list(5, 0)).toBe('offset 0');
  expect(list(5, LATEST_TIMESTAMP, 3)).toBe('offset 2');
});

it.each([0, 1])(
  'a new leader shows a consumer no false end (isolation level %i)',
  (isolationLevel) => {
    const cluster = new ReplicaCluster([1, 2, 3]);
    cluster.write(1, 'a');
    stopFetching(cluster, 3);
    cluster.write(1, 'b', 1);
    cluster.runUntil(() => cluster.log(2).logEndOffset === 2, 'the record on broker 2');
    cluster.stopCleanly(1);
    cluster.runUntil(() => cluster.replica(2)!.leaderId === 2, 'the new leader');
    const fetchAt = (offset: number) =>
      requestNode(cluster, 2, 'Fetch', 12, fetchRequest('t', 0, offset, { isolationLevel }))
        .responses[0]!.partitions[0]!;
    expect(valuesOf(fetchAt(0))).toEqual(['a']);
    expect(fetchAt(1)).toMatchObject({ errorCode: NONE, highWatermark: -1, lastStableOffset: -1 });
    cluster.runUntil(() => cluster.log(2).highWatermark === 2, 'the commit');
    expect(valuesOf(fetchAt(1))).toEqual(['b']);
    expect(fetchAt(2)).toMatchObject({ highWatermark: 2, lastStableOffset: 2 });
  },
);

it('a leader removes a lagging follower with one request at a time, and retries after a backoff', () => {
  const cluster = new ReplicaCluster([1, 2], {}, { 'replica.lag.time.max.ms': '1000' });
  const { channel, replication } = cluster.node(1).sim.broker;
  const send = channel.send.bind(channel);
  let attempts = 0;
  channel.send = (ticket, api, ...rest) => {
    if (api.key !== ApiKey.AlterPartition || ++attempts > 1) send(ticket, api, ...rest);
  };
  createSimClusterTopic(cluster, 1, 'u', { replicas: [[1, 2]] });
  cluster.write(1, 'a');
  stopFetching(cluster, 2);
  cluster.write(1, 'b', 1);
  expect(replication.nextDeadlineMs()).toBeGreaterThan(cluster.node(1).sim.broker.nowMs);
  cluster.runUntil(() => attempts === 1, 'the AlterPartition request');
  requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('u', 0, batchOf(['c']), 1));
  cluster.runFor(1600);
  expect(attempts).toBe(1);
  replication.onAltered(null);
  expect(replication.nextDeadlineMs()).toBe(cluster.node(1).sim.broker.nowMs + 50);
  cluster.runUntil(() => cluster.log(1).highWatermark === 2, 'the smaller ISR');
  expect(attempts).toBe(2);
  expect(cluster.replica(1)).toMatchObject({ isrCount: 1, isAtMinIsr: true });
});

describe("the end offset of another broker's partition", () => {
  it('is read for the lag metrics, and forgotten when the leader does not respond', () => {
    const cluster = new ReplicaCluster([1]);
    const refreshed = (nodeId: number): number | undefined => {
      const { leaderEndOffsets } = cluster.node(nodeId).sim.broker;
      leaderEndOffsets.refresh(['t', 'unknown'], cluster.clock.nowMs);
      cluster.runUntil(() => leaderEndOffsets.isSettled, 'the responses');
      return leaderEndOffsets.find(cluster.replica(nodeId)!);
    };
    cluster.write(1, 'ab');
    expect([refreshed(1), refreshed(2)]).toEqual([2, 2]);
    cluster.cuts.add('1:2');
    expect(refreshed(2)).toBeUndefined();
  });

  it.each([
    ['an unknown partition', undefined, null, UNKNOWN_TOPIC_OR_PARTITION],
    ['no leader', -1, null, ErrorCode.LEADER_NOT_AVAILABLE],
    ['a timeout', 2, { kind: 'failed', reason: 'timedOut' }, ErrorCode.REQUEST_TIMED_OUT],
    ['a disconnect', 2, { kind: 'failed', reason: 'disconnected' }, ErrorCode.NETWORK_EXCEPTION],
    ['an empty response', 2, { response: { topics: [] } }, UNKNOWN_TOPIC_OR_PARTITION],
  ])('fails with one response after %s', (_, leaderId, outcome, errorCode) => {
    const node = {
      nodeId: 1,
      image: { brokers: new Map([[2, { endPoints: [{ name: 'NODES' }] }]]) },
      config: { int: () => 30_000, interBrokerListenerName: 'NODES' },
    };
    const responses: unknown[] = [];
    const endOffsets: EndOffsets = new EndOffsets(
      node as unknown as NodeView,
      { find: () => leaderId && { leaderId } } as never,
      { send: ({ tag }) => endOffsets.onOutcome(tag, outcome as never) },
      { put: (...call: unknown[]) => responses.push(call) } as unknown as ResponseQueue,
    );
    endOffsets.lookUp(7, 't', 0);
    expect(responses).toEqual([[7, { errorCode, endOffset: -1 }]]);
  });
});
