/** DeleteRecords accepts an offset inside a batch. The batch stays intact, and a new replica starts with it. */
import { expect, it } from 'vitest';
import type { Partition } from '../../../src/broker/replication/partition.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const LEADER = 1;
const NEWCOMER = 3;

it('a new replica replicates a log that starts inside a batch', () => {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, LEADER, 't', { replicas: [[LEADER]] });
  const partitionOf = (nodeId: number): Partition | undefined =>
    cluster.node(nodeId).sim.broker.partitions.find('t', 0);
  cluster.runUntil(() => partitionOf(LEADER)?.isrCount === 1, 'the partition');
  for (const values of [['a', 'b', 'c'], ['d']]) {
    requestNode(
      cluster,
      LEADER,
      'Produce',
      PRODUCE_BY_NAME,
      produceRequest('t', 0, batchOf(values)),
    );
  }
  const deleted = requestNode(cluster, LEADER, 'DeleteRecords', 2, {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }],
    timeoutMs: 1000,
  });
  expect(deleted.topics[0]!.partitions[0]).toMatchObject({ errorCode: 0, lowWatermark: 1 });
  requestNode(cluster, LEADER, 'AlterPartitionReassignments', 0, {
    timeoutMs: 1000,
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [LEADER, NEWCOMER] }] }],
  });
  cluster.runUntil(() => partitionOf(LEADER)?.isrCount === 2, 'the new replica in sync');
  expect(partitionOf(NEWCOMER)!.log).toMatchObject({ logStartOffset: 1, logEndOffset: 4 });
});
