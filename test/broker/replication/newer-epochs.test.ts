/** Fetch responses from a broker that has lost leadership in the meantime (KAFKA-18723). */
import { expect, it } from 'vitest';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const LEADER = 1;
const FOLLOWER = 2;

it('a follower skips batches with a newer leader epoch than its own', () => {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, LEADER, 't', { replicas: [[LEADER, FOLLOWER]] });
  const partitionOf = (nodeId: number): Partition | undefined =>
    cluster.node(nodeId).sim.broker.partitions.find('t', 0);
  cluster.runUntil(() => partitionOf(LEADER)?.isrCount === 2, 'both replicas');
  const produce = { ...produceRequest('t', 0, batchOf(['a'])), timeoutMs: 3000 };
  requestNode(cluster, LEADER, 'Produce', PRODUCE_BY_NAME, produce);
  const leader = partitionOf(LEADER)!;
  const { clock } = cluster;
  const old = leader.log!.appendAsLeader(batchOf(['b']), leader.leaderEpoch, clock.wallMs);
  const successors = batchOf(['c']);
  const newer = leader.log!.appendAsLeader(successors, leader.leaderEpoch + 1, clock.wallMs);
  expect([old.firstOffset, newer.firstOffset]).toEqual([1, 2]);
  cluster.runFor(3000);
  expect(leader.log!.writtenEndOffset).toBe(3);
  expect(partitionOf(FOLLOWER)!.log!.logEndOffset).toBe(2);
});
