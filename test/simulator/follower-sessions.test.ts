/** Tests followers' incremental fetch sessions: each Fetch request lists only the partitions that changed. */
import { expect, it } from 'vitest';
import { type FetchRequest, fetch, readFetchRequest } from '../../src/protocol/generated/fetch.ts';
import { readRequestHeader } from '../../src/protocol/generated/headers.ts';
import { WireReader } from '../../src/protocol/wire-reader.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import { requestNode } from './request-node.ts';
import { framesOf, SimCluster } from './sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from './topics.ts';

const PARTITIONS = 30;

function startCluster(): SimCluster {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, 1, 't', { numPartitions: PARTITIONS, replicationFactor: 3 });
  cluster.runUntil(() => haveSame(cluster, 0), 'replicas everywhere');
  cluster.runFor(3000);
  return cluster;
}

function haveSame(cluster: SimCluster, endOffset: number): boolean {
  return cluster.nodes.every(({ isUp, sim }) => {
    const log = sim.broker.partitions.find('t', 0)?.log;
    return !isUp || (log?.logEndOffset === endOffset && log.highWatermark === endOffset);
  });
}

/** Collects the Fetch requests that a node's replica fetcher sends from now on. */
function watchFetches(cluster: SimCluster, nodeId: number): FetchRequest[] {
  const requests: FetchRequest[] = [];
  const { net } = cluster.node(nodeId).sim;
  const peers = net.peers!;
  const send = (connectionId: number, bytes: Buffer): void => {
    for (const frame of framesOf(bytes)) {
      if (frame.readInt16BE(0) !== fetch.key) continue;
      const reader = new WireReader(frame, 0, frame.length, Number.POSITIVE_INFINITY);
      const request = readFetchRequest(reader, readRequestHeader(reader, 2).requestApiVersion);
      // Only the fetches of the metadata quorum name the cluster.
      if (request.clusterId === null) requests.push(request);
    }
    peers.send(connectionId, bytes);
  };
  net.peers = { ...peers, send };
  return requests;
}

function namedIn(requests: readonly FetchRequest[]): number {
  let count = 0;
  for (const { topics } of requests) {
    for (const { partitions } of topics) count += partitions.length;
  }
  return count;
}

function leaderOf(cluster: SimCluster, partitionIndex: number): number {
  const up = cluster.nodes.find(({ isUp }) => isUp)!;
  return up.sim.broker.image.topicsByName.get('t')!.partitions[partitionIndex]!.leader;
}

it('lists no partitions while idle', () => {
  const cluster = startCluster();
  const requests = watchFetches(cluster, 1);
  cluster.runFor(2000);
  expect(requests.length).toBeGreaterThan(5);
  expect(namedIn(requests)).toBe(0);
  expect(requests.every(({ sessionEpoch }) => sessionEpoch > 0)).toBe(true);
});

it('lists only the partitions that received records or were removed', () => {
  const cluster = startCluster();
  const leaderId = leaderOf(cluster, 0);
  const requests = watchFetches(cluster, leaderId === 1 ? 2 : 1);
  const produce = produceRequest('t', 0, batchOf(['a']));
  requestNode(cluster, leaderId, 'Produce', PRODUCE_BY_NAME, { ...produce, timeoutMs: 3000 });
  cluster.runUntil(() => haveSame(cluster, 1), 'the record everywhere');
  cluster.runFor(2000);
  expect(namedIn(requests)).toBe(1);
  requests.length = 0;
  requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 10_000 });
  cluster.runFor(2000);
  // No partitions are left to fetch, and empty sessions are not kept alive.
  expect(requests.length).toBeLessThan(4);
});

it('lists all partitions again after a leader restarts', () => {
  const cluster = startCluster();
  const leaderId = leaderOf(cluster, 0);
  const followerId = leaderId === 1 ? 2 : 1;
  cluster.kill(leaderId);
  cluster.runUntil(() => ![leaderId, -1].includes(leaderOf(cluster, 0)), 'another leader');
  const requests = watchFetches(cluster, leaderId === 3 ? followerId : 3);
  cluster.restart(leaderId);
  const isBack = (): boolean =>
    cluster.nodes.every(({ sim }) => {
      const topic = sim.broker.image.topicsByName.get('t');
      return topic?.partitions.every(({ isr }) => isr.length === 3) ?? false;
    });
  cluster.runUntil(isBack, 'all replicas in sync');
  const named = namedIn(requests);
  expect(named).toBeLessThan(4 * PARTITIONS);
  cluster.runFor(3000);
  const produce = produceRequest('t', 0, batchOf(['a']));
  const newLeaderId = leaderOf(cluster, 0);
  requestNode(cluster, newLeaderId, 'Produce', PRODUCE_BY_NAME, { ...produce, timeoutMs: 3000 });
  cluster.runUntil(() => haveSame(cluster, 1), 'the record everywhere');
});
