/** Fetches in the old message formats from the remote tier, under memory pressure, and with extreme values. */
import { expect, it } from 'vitest';
import { MemoryPressure } from '../../../src/broker/connections/memory-limits.ts';
import type { MemoryUsage } from '../../../src/broker/connections/transport.ts';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, fetchRequest, produceRequest } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { TieredBench, VALUES } from '../tiering/tiered-bench.ts';
import { consumed } from './message-sets.ts';

const OLD = { 'odradek.kafka.version': '3.9' };

function setPressure(sim: SimBroker, pressure: MemoryPressure): void {
  sim.net.memory = {
    usage: {} as MemoryUsage,
    pressure: () => pressure,
    onStarved: () => {},
    onQueued: () => {},
  };
}

function fetchSet(sim: SimBroker, version: number, offset: number): Buffer {
  const { responses } = sim.requestOnce(
    'Fetch',
    version,
    fetchRequest('t', 0, offset, { maxWaitMs: 500 }),
  );
  expect(responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE);
  return responses[0]!.partitions[0]!.records as Buffer;
}

/** Reads up to the first empty response. */
function readAll(sim: SimBroker, version: number, setBytesMax = Infinity): string[] {
  const values: string[] = [];
  for (let offset = 0; ; ) {
    const set = fetchSet(sim, version, offset);
    if (set.length === 0) return values;
    expect(set.length).toBeLessThanOrEqual(setBytesMax);
    for (const message of consumed(set)) {
      values.push(`${message.value}`);
      offset = message.offset + 1;
    }
  }
}

function produce(sim: SimBroker, batch: Buffer): void {
  const { responses } = sim.requestOnce('Produce', 9, produceRequest('t', 0, batch));
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
}

function brokerWith(...batches: Buffer[]): SimBroker {
  const sim = new SimBroker({ properties: OLD, hasSendfile: true });
  createSimTopic(sim, sim.connect(), 't');
  for (const it of batches) produce(sim, it);
  return sim;
}

it.each([0, 3])(
  'Fetch %i reads the remote tier, past segments that have only a marker',
  (version) => {
    const bench = new TieredBench({}, OLD);
    const { sim } = bench;
    for (const [producerId, value] of VALUES.entries()) {
      sim.requestOnce('WriteTxnMarkers', 1, {
        markers: [{ producerId, topics: [{ name: 't', partitionIndexes: [0] }] }],
      });
      bench.roll();
      produce(sim, batchOf([value]));
      if (value !== 'last') bench.roll();
    }
    expect(bench.untilTiered().storedOffsets()).toHaveLength(2 * VALUES.length - 1);
    setPressure(sim, MemoryPressure.exhausted);
    expect(readAll(sim, version)).toEqual([]);
    for (const pressure of [MemoryPressure.high, MemoryPressure.none]) {
      setPressure(sim, pressure);
      expect(readAll(sim, version)).toEqual(VALUES);
    }
  },
);

it.each(['NONE', 'GZIP'] as const)(
  'an old fetch of codec %s stays within the allowance of exhausted memory',
  (codec) => {
    const values = Array.from({ length: codec === 'NONE' ? 2000 : 6000 }, (_, i) => `${i % 10}`);
    const sim = brokerWith(
      batchOf(
        values.map((value, timestamp) => ({ value, timestamp })),
        { compressionType: CompressionType[codec] },
      ),
    );
    setPressure(sim, MemoryPressure.exhausted);
    expect(readAll(sim, 2, 32 * 1024).join('')).toBe(values.join(''));
  },
);

it('an old fetch of large records on disk waits for memory, and then gets a megabyte at a time', () => {
  const values = [...'abcd'].map((it) => it.repeat(400_000));
  const sim = brokerWith(...values.map((it) => batchOf([it])));
  sim.restart('clean');
  setPressure(sim, MemoryPressure.exhausted);
  expect(readAll(sim, 2)).toHaveLength(0);
  setPressure(sim, MemoryPressure.high);
  expect(readAll(sim, 2, 2 ** 20).join() === values.join()).toBe(true);
});

it("old requests can carry Java's largest timestamp", () => {
  const sim = brokerWith(batchOf(['a'], {}, 2 ** 63));
  expect(consumed(fetchSet(sim, 2, 0))).toMatchObject([{ timestamp: 2 ** 63 }]);
  sim.requestOnce('FindCoordinator', 0, { key: 'g' });
  sim.settle();
  const topics = [{ name: 't', partitions: [{ committedOffset: 1, commitTimestamp: 2 ** 63 }] }];
  expect(
    sim.requestOnce('OffsetCommit', 1, { groupId: 'g', topics }).topics[0]!.partitions,
  ).toMatchObject([{ errorCode: ErrorCode.NONE }]);
});
