import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { QuietCluster } from '../ordinary/quiet-cluster.ts';

const { NONE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

/** Sends the sequences 0 and 1 just before their topic exists. */
function afterRefusal() {
  const sim = new SimBroker();
  const produce = (baseSequence: number, producerId = 7, recordSizes = [0]) => {
    const builder = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence });
    for (const sizeBytes of recordSizes)
      builder.append(sim.broker.wallMs, null, Buffer.alloc(sizeBytes));
    const topicData = [{ name: 't', partitionData: [{ records: builder.build() }] }];
    return sim.requestOnce('Produce', 9, { acks: 1, topicData }).responses[0]!
      .partitionResponses[0]!.errorCode;
  };
  for (const sequence of [0, 1]) expect(produce(sequence)).toBe(UNKNOWN_TOPIC_OR_PARTITION);
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 1 }];
  sim.requestOnce('CreateTopics', 7, { topics, timeoutMs: 1000 });
  return { sim, produce };
}

it("a batch cannot overtake its producer's refused first batch, and other producers are not held", () => {
  const { produce } = afterRefusal();
  expect(produce(2)).toBe(NOT_LEADER_OR_FOLLOWER);
  expect(produce(5, 8)).toBe(NONE);
  expect(produce(1)).toBe(NOT_LEADER_OR_FOLLOWER);
  expect([produce(0), produce(1), produce(2)]).toEqual([NONE, NONE, NONE]);
});

it('a producer that gives up its first batch can continue after five seconds', () => {
  const { sim, produce } = afterRefusal();
  expect(produce(2)).toBe(NOT_LEADER_OR_FOLLOWER);
  sim.runFor(3000);
  expect(produce(2)).toBe(NOT_LEADER_OR_FOLLOWER);
  sim.runFor(2000);
  expect(produce(2)).toBe(NONE);
});

it('a batch that was delayed for a minute cannot overtake the refused one', () => {
  const { sim, produce } = afterRefusal();
  for (const sequence of [2, 3]) {
    sim.runFor(60_000);
    expect(produce(sequence)).toBe(NOT_LEADER_OR_FOLLOWER);
  }
  expect([0, 1, 2, 3].map((it) => produce(it))).toEqual([NONE, NONE, NONE, NONE]);
});

it('a batch cannot overtake a first batch that its producer has to split', () => {
  const { produce } = afterRefusal();
  expect(produce(0, 8, [600_000, 600_000])).toBe(ErrorCode.MESSAGE_TOO_LARGE);
  for (const sequence of [2, 3]) expect(produce(sequence, 8)).toBe(NOT_LEADER_OR_FOLLOWER);
  expect([0, 1, 2, 3].map((it) => produce(it, 8))).toEqual([NONE, NONE, NONE, NONE]);
});

it("a new leader accepts an unknown producer's later batch only as a retry", () => {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2, 3]] });
  cluster.stopCleanly(1);
  const produce = (producerId: number, sequences: number[]) =>
    sequences.map((baseSequence) => {
      const batch = batchOf(['a'], { producerId, producerEpoch: 0, baseSequence });
      const { responses } = requestNode(cluster, 2, 'Produce', 9, produceRequest('t', 0, batch));
      return responses[0]!.partitionResponses[0]!.baseOffset;
    });
  expect(produce(6, [0, 1])).toEqual([0, 1]);
  // Sequence 0 is still in flight to the former leader.
  expect(produce(7, [1, 2, 0, 1, 2])).toEqual([-1, -1, 2, 3, 4]);
  // This producer's state has expired.
  expect(produce(8, [50, 51, 50, 51])).toEqual([-1, -1, 5, 6]);
});

it.each([7, 9])(
  'a broker that leads from its startup holds a later batch of Produce v%i',
  (version) => {
    const cluster = new SimCluster().start();
    const configs = { 'unclean.leader.election.enable': 'true' };
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2]], configs });
    cluster.stopCleanly(1);
    cluster.stopCleanly(2);
    cluster.restart(1);
    const { partitions } = cluster.node(1).sim.broker;
    cluster.runUntil(() => partitions.find('t', 0)?.leaderId === 1, 'the leadership');
    const offsets = [1, 0, 1].map((baseSequence) => {
      const batch = batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence });
      const { responses } = requestNode(
        cluster,
        1,
        'Produce',
        version,
        produceRequest('t', 0, batch),
      );
      return responses[0]!.partitionResponses[0]!.baseOffset;
    });
    expect(offsets).toEqual([-1, 0, 1]);
  },
);

it.each([
  ['names its software', 0, 'librdkafka', false],
  ['writes no leader epoch, like Java', -1, null, false],
  ['looks like KafkaJS, but was refused here before', 0, null, true],
])(
  'a new leader holds a later batch of Produce v7 if the client %s',
  (_, leaderEpoch, clientSoftwareName, wasRefused) => {
    const cluster = new QuietCluster().create([1, 2, 3]);
    cluster.write('abc');
    cluster.stopCleanly(2);
    cluster.restart(2);
    cluster.settle();
    const { sim } = cluster.node(2);
    const connection = sim.connect();
    if (clientSoftwareName !== null)
      sim.request(connection, 'ApiVersions', 3, {
        clientSoftwareName,
        clientSoftwareVersion: '1.9.2',
      });
    const produce = (baseSequence: number) => {
      const batch = batchOf(['a'], {
        producerId: 7,
        producerEpoch: 0,
        baseSequence,
        partitionLeaderEpoch: leaderEpoch,
      });
      const { responses } = sim.request(connection, 'Produce', 7, produceRequest('t', 0, batch, 1));
      return responses[0]!.partitionResponses[0]!.errorCode;
    };
    if (wasRefused) expect(produce(0)).toBe(NOT_LEADER_OR_FOLLOWER);
    cluster.runFor(1100);
    cluster.stopCleanly(1);
    expect([1, 0, 1].map(produce)).toEqual([NOT_LEADER_OR_FOLLOWER, NONE, NONE]);
  },
);

it('the end of a hold lets no batch overtake another held one', () => {
  const { sim, produce } = afterRefusal();
  for (const sequence of [2, 2, 3]) {
    expect(produce(sequence)).toBe(NOT_LEADER_OR_FOLLOWER);
    sim.runFor(3000);
  }
  expect([produce(2), produce(3)]).toEqual([NONE, NONE]);
});
