/** A committed offset is stored with its topic id, even if the client sent only the topic name. */
import { expect, it } from 'vitest';
import { ZERO_UUID } from '../../../../src/base/uuid.ts';
import { decodeGroupRecord } from '../../../../src/broker/core/group/group-record-codec.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import { createSimClusterTopic, createSimTopic } from '../../../support/create-topic.ts';

it.each([2, 9])('stores the topic id with the offset: OffsetCommit version %i', (version) => {
  const sim = new SimBroker({ properties: { 'offsets.topic.num.partitions': '1' } });
  const connection = sim.connect();
  createSimTopic(sim, connection, 't', 1);
  sim.request(connection, 'FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
  const partitions = [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }];
  const topics = [{ name: 't', partitions }];
  const committed = sim.request(connection, 'OffsetCommit', version, { groupId: 'g', topics });
  expect(committed.topics[0]!.partitions).toEqual([{ partitionIndex: 0, errorCode: 0 }]);
  const log = sim.broker.partitions.find('__consumer_offsets', 0)!.log!;
  const read = log.read(0, 4096, log.logEndOffset, true);
  if (read.kind !== 'data') throw new Error(read.kind);
  const records = decodeBatches(Buffer.concat(read.chunks)).flatMap((batch) => batch.records);
  const { topicId } = sim.broker.image.topicsByName.get('t')!;
  expect(records.map(({ key, value }) => decodeGroupRecord(key!, value, -1))).toMatchObject([
    { kind: 'offsetCommit', topic: 't', value: { offset: 5, topicId } },
  ]);
});

const COMMIT = {
  groupId: 'g',
  retentionTimeMs: 3_600_000,
  topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5 }] }],
};
const FETCH = { groupId: 'g', topics: [{ name: 't', partitionIndexes: [0] }] };

it.each([
  ['survives a restart of its coordinator', false, 5],
  ['does not apply to a topic that was recreated while its coordinator was down', true, -1],
])('an offset with a retention time %s', (_, isRecreated, committedOffset) => {
  const cluster = new SimCluster({ properties: { 'offsets.topic.num.partitions': '1' } }).start();
  createSimClusterTopic(cluster, 1, '__consumer_offsets', { replicas: [[3]] });
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1]] });
  const fetched = () => requestNode(cluster, 3, 'OffsetFetch', 5, FETCH);
  cluster.runFor(1000);
  requestNode(cluster, 3, 'OffsetCommit', 2, COMMIT);
  expect(fetched().topics[0]!.partitions).toMatchObject([{ committedOffset: 5 }]);
  cluster.stopCleanly(3);
  if (isRecreated) {
    requestNode(cluster, 1, 'DeleteTopics', 4, { topicNames: ['t'], timeoutMs: 30_000 });
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1]] });
  }
  cluster.restart(3);
  cluster.start();
  cluster.runUntil(() => fetched().errorCode === 0, 'the coordinator');
  expect(fetched().topics[0]!.partitions).toMatchObject([{ committedOffset }]);
  expect(cluster.node(3).sim.linesWith('no topic id')).toEqual([]);
});

it('warns once when a group reads an offset that was stored without a topic id', () => {
  const sim = new SimBroker({ properties: { 'offsets.topic.num.partitions': '1' } });
  createSimTopic(sim, sim.connect(), 't', 1);
  sim.requestOnce('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
  // An older release stores what this one does for a topic without an id.
  const topic = sim.broker.image.topicsByName.get('t')!;
  const { topicId } = topic;
  Object.assign(topic, { topicId: ZERO_UUID });
  sim.requestOnce('OffsetCommit', 2, COMMIT);
  Object.assign(topic, { topicId });
  sim.restart('clean');
  const fetched = () => sim.requestOnce('OffsetFetch', 5, FETCH).topics[0]?.partitions[0];
  sim.runUntil(() => fetched() !== undefined);
  expect([fetched(), fetched()]).toMatchObject([{ committedOffset: 5 }, { committedOffset: 5 }]);
  expect(sim.linesWith('no topic id')).toMatchObject([{ fields: { groupId: 'g', topics: ['t'] } }]);
  sim.requestOnce('OffsetCommit', 2, COMMIT);
  sim.restart('clean');
  sim.runUntil(() => fetched() !== undefined);
  expect(sim.linesWith('no topic id')).toHaveLength(1);
});
