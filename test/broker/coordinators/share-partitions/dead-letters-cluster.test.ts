/** Dead letters (KIP-1191) whose topic is on another broker than their share partition. */
import { expect, it } from 'vitest';
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { ConfigResourceType } from '../../../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  produceRequest,
  recordsOf,
} from '../../../simulator/topics.ts';
import { createSimClusterTopic } from '../../../support/create-topic.ts';

const { NONE } = ErrorCode;
const groupId = 'g';
const LIMITS = { maxWaitMs: 100, minBytes: 1, maxBytes: 100_000, maxRecords: 10, batchSize: 10 };

/** Returns a cluster with two records in topic `t` on node 1, and the group's dead-letter topic on node 3. */
function prepare(): { cluster: SimCluster; topicId: string } {
  const properties = {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.replication.factor': '3',
  };
  const cluster = new SimCluster({ properties }).start();
  const topicId = createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2]] });
  const topicConfigs = { 'errors.deadletterqueue.group.enable': 'true' };
  createSimClusterTopic(cluster, 1, 'dlq.t', { replicas: [[3]], configs: topicConfigs });
  const configs = [
    { name: 'errors.deadletterqueue.topic.name', value: 'dlq.t' },
    { name: 'errors.deadletterqueue.copy.record.enable', value: 'true' },
  ];
  const resources = [{ resourceType: ConfigResourceType.GROUP, resourceName: groupId, configs }];
  requestNode(cluster, 1, 'IncrementalAlterConfigs', 1, { resources });
  const topics = [{ topicId, partitions: [{ partition: 0, stateEpoch: 1, startOffset: 0 }] }];
  cluster.runUntil(() => {
    const coordinatorKeys = [`${groupId}:${topicId}:0`];
    const { nodeId } = requestNode(cluster, 1, 'FindCoordinator', 6, {
      keyType: 2,
      coordinatorKeys,
    }).coordinators[0]!;
    if (nodeId < 0) return false;
    const { results } = requestNode(cluster, nodeId, 'InitializeShareGroupState', 0, {
      groupId,
      topics,
    });
    return results[0]!.partitions[0]!.errorCode === NONE;
  }, 'the share state');
  requestNode(cluster, 1, 'Produce', 12, produceRequest('t', 0, batchOf(['a', 'b'])));
  return { cluster, topicId };
}

it("writes dead letters after an outage of their broker and a change of the share partition's leader", () => {
  const { cluster, topicId } = prepare();
  const member = { groupId, memberId: 'm' };
  const open = {
    ...member,
    ...LIMITS,
    shareSessionEpoch: 0,
    topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }],
  };
  cluster.stopCleanly(3);
  const connection = cluster.node(1).sim.connect();
  const acknowledgementBatches = [
    { firstOffset: 0, lastOffset: 1, acknowledgeTypes: [AcknowledgeType.REJECT] },
  ];
  connection.send('ShareFetch', 2, { ...open, maxWaitMs: 10_000 });
  cluster.runUntil(() => connection.replies.length === 1, 'the records');
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
  connection.send('ShareAcknowledge', 2, { ...member, shareSessionEpoch: 1, topics });
  const { findings } = cluster.node(1).sim.broker;
  const isBlocked = (): boolean =>
    [...findings.values()].some(({ cause }) => cause === 'deadLettersBlocked');
  cluster.runUntil(isBlocked, 'a finding');

  cluster.kill(1);
  cluster.restart(3);
  const leaderOf = (topic: string) =>
    cluster.node(2).sim.broker.partitions.findTopic(topic)![0]!.leaderId;
  cluster.runUntil(() => leaderOf('t') === 2 && leaderOf('dlq.t') === 3, 'new leaders');
  const next = cluster.node(2).sim.connect();
  next.send('ShareFetch', 2, { ...open, maxWaitMs: 10_000 });
  cluster.runUntil(() => next.replies.length === 1, 'the response');
  // The rejected records are not delivered again.
  expect(next.takeReply('ShareFetch').responses[0]!.partitions[0]).toMatchObject({
    errorCode: NONE,
    acquiredRecords: [],
  });
  const { responses } = requestNode(
    cluster,
    3,
    'Fetch',
    FETCH_BY_NAME,
    fetchRequest('dlq.t', 0, 0),
  );
  expect(recordsOf(responses[0]!.partitions[0]!).map(({ value }) => String(value))).toEqual([
    'a',
    'b',
  ]);
});
