/** Fetch requests whose minBytes is close to their size limits. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { SimDisk } from '../../../simulator/sim-disk.ts';
import {
  batchesOf,
  batchOf,
  FETCH_BY_NAME,
  fetch,
  fetchRequest,
  produce,
  valuesOf,
} from '../../../simulator/topics.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

describe('a long poll for minBytes', () => {
  it('returns immediately when its size limit is reached, even below minBytes', () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    for (let i = 0; i < 5; i++) produce(sim, connection, 't', 0, batchOf(['x'.repeat(400)]));
    const startMs = sim.clock.nowMs;
    const limits = { maxWaitMs: 60_000, minBytes: 1000 };
    const topics = [
      { topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] },
    ];
    expect(batchesOf(fetch(sim, connection, 't', 0, 0, { ...limits, topics }))).toHaveLength(2);
    expect(
      batchesOf(fetch(sim, connection, 't', 0, 0, { ...limits, maxBytes: 1000 })),
    ).toHaveLength(2);
    expect(sim.clock.nowMs - startMs).toBeLessThan(1000);
  });

  it('reads from disk until it has minBytes', () => {
    const disk = new SimDisk(new Prng(1), {
      writeLaterProbability: 0,
      readLaterProbability: 0,
      delayMax: 0,
    });
    const sim = new SimBroker({ disk });
    const before = sim.connect();
    createSimTopic(sim, before, 't', 4);
    for (let i = 0; i < 4; i++) produce(sim, before, 't', i, batchOf(['x'.repeat(900_000)]));
    sim.restart('clean');
    const connection = sim.connect();
    const partitions = [0, 1, 2, 3].map((partition) => {
      return { partition, fetchOffset: 0, partitionMaxBytes: 1_000_000 };
    });
    const limits = { minBytes: 3_000_000, maxWaitMs: 60_000 };
    const request = { ...fetchRequest('t', 0, 0, limits), topics: [{ topic: 't', partitions }] };
    const startMs = sim.clock.nowMs;
    for (let i = 0; i < 2; i++) {
      const { responses } = sim.request(connection, 'Fetch', FETCH_BY_NAME, request);
      expect(responses[0]!.partitions.map((it) => valuesOf(it).length)).toEqual([1, 1, 1, 1]);
    }
    expect(sim.clock.nowMs - startMs).toBeLessThan(1000);
  });
});
