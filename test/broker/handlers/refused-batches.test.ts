import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';

const { NONE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

/** Sends the sequences 0 and 1 just before their topic exists. */
function afterRefusal() {
  const sim = new SimBroker();
  const produce = (baseSequence: number, producerId = 7) => {
    const builder = new RecordBatchBuilder({ producerId, producerEpoch: 0, baseSequence });
    builder.append(sim.broker.wallMs, null, null);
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
  sim.runFor(3000);
  expect(produce(2)).toBe(NOT_LEADER_OR_FOLLOWER);
  sim.runFor(2000);
  expect(produce(2)).toBe(NONE);
});
