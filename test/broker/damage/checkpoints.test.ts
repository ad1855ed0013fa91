/** A wrong number in a checkpoint must not delete or hide records. */
import { expect, it } from 'vitest';
import { offsetLines, parseOffsets, writeLines } from '../../../src/broker/log/checkpoints.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { flipBits } from '../../simulator/file-damage.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, fetch, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

const STARTS = '/data/log-start-offset-checkpoint';

it('no flipped bit or truncation of a checkpoint changes an offset', () => {
  const entries = [
    { topic: 'orders', partition: 0, offset: 1234 },
    { topic: 'orders', partition: 1, offset: 7 },
  ];
  const disk = new MemoryDisk();
  writeLines(disk, '/file', offsetLines(entries), true);
  const content = disk.readFile('/file')!;
  expect(parseOffsets(content)).toEqual(entries);
  for (let bit = 0; bit < 8 * content.length; bit++) {
    const flipped = Buffer.from(content);
    flipped[bit >> 3]! ^= 1 << (bit & 7);
    for (const damaged of [flipped, content.subarray(0, bit >> 3)]) {
      // A checksum with a damaged name is an entry of an unknown topic.
      expect(parseOffsets(damaged)?.slice(0, 2) ?? entries).toEqual(entries);
    }
  }
});

function stoppedWithStartOffset(): SimBroker {
  const sim = new SimBroker();
  createSimTopic(sim, sim.connect(), 't', 1);
  for (const value of 'abcd') produce(sim, sim.connect(), 't', 0, batchOf([value]));
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 1 }] }];
  sim.requestOnce('DeleteRecords', 2, { topics, timeoutMs: 1000 });
  sim.stop();
  return sim;
}

it('a raised log start offset hides no records', () => {
  const sim = stoppedWithStartOffset();
  flipBits(sim.disk, STARTS, sim.disk.readFile(STARTS)!.indexOf('t 0 1') + 4, 2);
  sim.revive();
  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 1))).toEqual([...'bcd']);
  expect(sim.linesWith(`The log start offsets in ${STARTS} are lost`)).toHaveLength(1);
});

it('a log start offset of Apache Kafka that lies beyond the log deletes no records', () => {
  const sim = stoppedWithStartOffset();
  sim.disk.writeFileAtomic(STARTS, Buffer.from('0\n1\nt 0 9\n'), true);
  sim.revive();
  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 1))).toEqual([...'bcd']);
  expect(sim.linesWith(`${STARTS} starts t-0 at 9, beyond its end`)).toHaveLength(1);
});
