/**
 * Tests a share group's offsets when the partition leaders, the group coordinator and the share coordinator are on
 * different brokers.
 */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { createSimClusterTopic } from '../support/create-topic.ts';
import { requestNode } from './request-node.ts';
import { GROUP, initializeGroup, leaderOf, STATE_TOPIC } from './share-groups.ts';
import { SimCluster } from './sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from './topics.ts';

const PARTITIONS = 3;

/** Acquires the first `count` records for a member, which accepts all but the first. */
function read(cluster: SimCluster, topicId: string, partitionIndex: number, count: number): void {
  const connection = cluster.node(partitionIndex + 1).sim.connect();
  const ask = <A extends 'ShareFetch' | 'ShareAcknowledge'>(
    apiName: A,
    request: object,
  ): unknown => {
    connection.sendAny(apiName, 2, { groupId: GROUP, memberId: 'a', ...request });
    cluster.runUntil(() => connection.replies.length > 0, `the reply to ${apiName}`);
    return connection.replies.pop()!.body;
  };
  const limits = { maxWaitMs: 5000, minBytes: 1, maxBytes: 100_000, batchSize: count };
  const fetch = { ...limits, maxRecords: count, shareAcquireMode: 1, shareSessionEpoch: 0 };
  const given = ask('ShareFetch', {
    ...fetch,
    topics: [{ topicId, partitions: [{ partitionIndex, acknowledgementBatches: [] }] }],
  });
  const acquired = { firstOffset: 0, lastOffset: count - 1, deliveryCount: 1 };
  expect(given).toMatchObject({ responses: [{ partitions: [{ acquiredRecords: [acquired] }] }] });
  const accepted = { firstOffset: 1, lastOffset: count - 1, acknowledgeTypes: [1] };
  const partitions = [{ partitionIndex, acknowledgementBatches: [accepted] }];
  const said = ask('ShareAcknowledge', { shareSessionEpoch: 1, topics: [{ topicId, partitions }] });
  expect(said).toMatchObject({ responses: [{ partitions: [{ errorCode: ErrorCode.NONE }] }] });
}

it('reports the start offsets and the lag through any broker', () => {
  const properties = { 'share.coordinator.state.topic.num.partitions': '1' };
  const cluster = new SimCluster({ properties }).start();
  const replicas = Array.from({ length: PARTITIONS }, (_, index) => [index + 1]);
  const topicId = createSimClusterTopic(cluster, 1, 't', { replicas });
  initializeGroup(cluster, topicId, PARTITIONS);
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const batch = batchOf(['a', 'b', 'c', 'd', 'e', 'f']);
    const produce = produceRequest('t', partition, batch);
    requestNode(cluster, partition + 1, 'Produce', PRODUCE_BY_NAME, produce);
    read(cluster, topicId, partition, 2 + partition);
  }
  expect([1, 2, 3]).toContain(leaderOf(cluster, STATE_TOPIC));
  const partitions = [0, 1, 2];
  const groups = [{ groupId: GROUP, topics: [{ topicName: 't', partitions }] }];
  // Any broker can be the group coordinator, and each has to query the others.
  for (const { nodeId } of cluster.nodes) {
    const described = requestNode(cluster, nodeId, 'DescribeShareGroupOffsets', 1, { groups });
    expect(described.groups[0]).toMatchObject({
      errorCode: ErrorCode.NONE,
      topics: [
        {
          partitions: [
            { partitionIndex: 0, startOffset: 0, lag: 5, errorCode: ErrorCode.NONE },
            { partitionIndex: 1, startOffset: 0, lag: 4, errorCode: ErrorCode.NONE },
            { partitionIndex: 2, startOffset: 0, lag: 3, errorCode: ErrorCode.NONE },
          ],
        },
      ],
    });
  }
});
