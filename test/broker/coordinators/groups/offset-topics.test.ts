/** A committed offset is stored with its topic id, even if the client sent only the topic name. */
import { expect, it } from 'vitest';
import { decodeGroupRecord } from '../../../../src/broker/core/group/group-record-codec.ts';
import { decodeBatches } from '../../../../src/protocol/records/decode-batch.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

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
