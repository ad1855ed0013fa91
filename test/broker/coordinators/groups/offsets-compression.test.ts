/** Group coordinators write and reload their log with the codec of `offsets.topic.compression.codec`. */
import { expect, it } from 'vitest';
import { compressionNames } from '../../../../src/protocol/compression/compression.ts';
import { compressionType } from '../../../../src/protocol/records/record-batch.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import type { SimConnection } from '../../../simulator/sim-net.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

function committedOffsets(sim: SimBroker, connection: SimConnection): number[] {
  const groups = [{ groupId: 'g', topics: null }];
  const fetched = sim.request(connection, 'OffsetFetch', 8, { groups });
  return fetched.groups[0]!.topics.flatMap(({ partitions }) =>
    partitions.map(({ committedOffset }) => committedOffset),
  );
}

it.each([0, 1, 2, 3, 4])(
  'writes and reloads committed offsets with compression codec %i',
  (codec) => {
    const properties = {
      'offsets.topic.compression.codec': String(codec),
      'offsets.topic.num.partitions': '1',
    };
    const sim = new SimBroker({ properties });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 5);
    sim.request(connection, 'FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['g'] });
    const partitions = [0, 1, 2, 3, 4].map((partitionIndex) => {
      return { partitionIndex, committedOffset: 10 + partitionIndex, committedMetadata: 'm' };
    });
    const topics = [{ name: 't', partitions }];
    const committed = sim.request(connection, 'OffsetCommit', 8, { groupId: 'g', topics });
    expect(committed.topics[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([
      0, 0, 0, 0, 0,
    ]);
    const log = sim.broker.partitions.find('__consumer_offsets', 0)!.log!;
    const read = log.read(0, 1024, log.logEndOffset, true);
    if (read.kind !== 'data') throw new Error(read.kind);
    expect(compressionNames[compressionType(Buffer.concat(read.chunks), 0)]).toBe(
      compressionNames[codec],
    );
    sim.restart('clean');
    const after = sim.connect();
    sim.runFor(1000);
    expect(committedOffsets(sim, after)).toEqual([10, 11, 12, 13, 14]);
  },
);
