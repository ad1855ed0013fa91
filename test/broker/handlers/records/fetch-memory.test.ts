/** Fetches while the memory for responses is scarce. The test sets the pressure. */
import { describe, expect, it, vi } from 'vitest';
import { MemoryPressure } from '../../../../src/broker/connections/memory-limits.ts';
import type { MemoryUsage } from '../../../../src/broker/connections/transport.ts';
import { FileRange } from '../../../../src/protocol/file-range.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { SimCluster } from '../../../simulator/sim-cluster.ts';
import { batchOf, fetch, fetchRequest, produce, valuesOf } from '../../../simulator/topics.ts';
import { createSimClusterTopic, createSimTopic } from '../../../support/create-topic.ts';
import { Bench, Member } from '../../coordinators/share-partitions/share-bench.ts';

const VALUES = Array.from({ length: 6 }, (_, i) => String(i).repeat(400_000));

function setPressure(sim: SimBroker, pressure: MemoryPressure): { starvedCount: number } {
  const seen = { starvedCount: 0 };
  sim.net.memory = {
    usage: {} as MemoryUsage,
    pressure: () => pressure,
    onStarved: () => seen.starvedCount++,
    onQueued: () => {},
  };
  return seen;
}

function filledBroker(hasSendfile: boolean) {
  const sim = new SimBroker({ hasSendfile });
  if (sim.sendfile !== undefined)
    Object.assign(sim.sendfile, { isZeroCopy: false, coldProbability: 0 });
  const connection = sim.connect();
  createSimTopic(sim, connection, 't', 2);
  for (const value of VALUES) produce(sim, connection, 't', 0, batchOf([value]));
  produce(sim, connection, 't', 1, batchOf(['small']));
  return { sim, connection };
}

describe('a fetch under memory pressure', () => {
  it.each(['in the tail', 'unverified on disk'])('records %s are sent as a range', (where) => {
    const { sim } = filledBroker(true);
    if (where !== 'in the tail') sim.restart('clean');
    setPressure(sim, MemoryPressure.exhausted);
    const consumer = sim.connect();
    consumer.isReading = false;
    consumer.send('Fetch', 12, fetchRequest('t', 0, 0));
    sim.runUntil(() => consumer.unsentBytes > 0);
    const copied = consumer.unsent.filter((it) => !(it instanceof FileRange));
    expect(Buffer.concat(copied as Buffer[]).length).toBeLessThan(100);
    consumer.isReading = true;
    sim.runUntil(() => consumer.replies.length > 0);
    const values = valuesOf(consumer.takeReply('Fetch').responses[0]!.partitions[0]!);
    expect(values.join() === VALUES.join()).toBe(true);
  });

  it('without ranges, high pressure limits a response to a megabyte', () => {
    const { sim, connection } = filledBroker(false);
    setPressure(sim, MemoryPressure.high);
    expect(valuesOf(fetch(sim, connection, 't', 0, 0))).toHaveLength(2);
  });

  it('without ranges, large records wait for memory, and small ones do not', () => {
    const { sim, connection } = filledBroker(false);
    const seen = setPressure(sim, MemoryPressure.exhausted);
    const consumers = [sim.connect(), sim.connect()];
    for (const it of consumers) it.send('Fetch', 12, fetchRequest('t', 0, 0, { maxWaitMs: 9000 }));
    expect(valuesOf(fetch(sim, connection, 't', 1, 0))).toEqual(['small']);
    produce(sim, connection, 't', 0, batchOf(['wakes no starved fetch']));
    expect(seen.starvedCount).toBe(2);
    expect(valuesOf(fetch(sim, connection, 't', 0, 0, { maxWaitMs: 100 }))).toEqual([]);
    expect(consumers.map(({ replies }) => replies.length)).toEqual([0, 0]);
    setPressure(sim, MemoryPressure.none);
    expect(sim.tick()).toBe(sim.clock.nowMs);
    expect(consumers.map(({ replies }) => replies.length)).toEqual([1, 0]);
    sim.tick();
    const { responses } = consumers[1]!.takeReply('Fetch');
    expect(valuesOf(responses[0]!.partitions[0]!)).toHaveLength(VALUES.length + 1);
  });

  it('a client that does not read gets no further response while the memory is exhausted', () => {
    const { sim, connection } = filledBroker(false);
    connection.isReading = false;
    connection.send('Fetch', 12, fetchRequest('t', 0, 0, { maxBytes: 1 }));
    sim.settle();
    const { unsentBytes } = connection;
    setPressure(sim, MemoryPressure.exhausted);
    connection.send('ApiVersions', 0, {});
    sim.settle();
    expect(connection.unsentBytes).toBe(unsentBytes);
    setPressure(sim, MemoryPressure.high);
    sim.settle();
    expect(connection.unsentBytes).toBeGreaterThan(unsentBytes);
  });

  it('consumers that queue many disk reads get few of them at a time, and all get records', () => {
    const sim = new SimBroker({ properties: { 'odradek.buffer.bytes': String(32 << 20) } });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 48);
    const batch = batchOf(['x'.repeat(100_000)]);
    for (let i = 0; i < 48; i++) produce(sim, connection, 't', i, batch);
    sim.restart('clean');
    setPressure(sim, MemoryPressure.none);
    vi.spyOn(sim.disk, 'tryRead').mockReturnValue(null);
    const consumers = [0, 12, 24, 36].map((first) => {
      const partitions = Array.from({ length: 12 }, (_, i) => {
        return { partition: first + i, partitionMaxBytes: 1 << 20 };
      });
      const consumer = sim.connect();
      consumer.send('Fetch', 12, fetchRequest('t', 0, 0, { topics: [{ topic: 't', partitions }] }));
      return consumer;
    });
    const { coldReads } = sim.broker.logs.store;
    let peakBytes = 0;
    sim.runUntil(() => {
      peakBytes = Math.max(peakBytes, coldReads.allocatedBytes);
      return coldReads.pendingCount === 0 && consumers.every(({ replies }) => replies.length > 0);
    });
    expect(peakBytes).toBeLessThan(3 << 20);
    for (const consumer of consumers) {
      const { partitions } = consumer.takeReply('Fetch').responses[0]!;
      expect(partitions.flatMap((it) => valuesOf(it)).length).toBeGreaterThan(0);
    }
    sim.tick();
    expect(coldReads.isScarce).toBe(false);
  });

  it('a share fetch acquires nothing until there is memory', () => {
    const bench = new Bench();
    const member = new Member(bench, 'a');
    bench.produce('1');
    const seen = setPressure(bench.sim, MemoryPressure.exhausted);
    member.connection.send('ShareFetch', 2, member.request([], { maxWaitMs: 60_000 }));
    bench.sim.runUntil(() => seen.starvedCount > 0);
    expect(member.connection.replies).toEqual([]);
    setPressure(bench.sim, MemoryPressure.high);
    bench.sim.tick();
    const { responses } = member.connection.takeReply('ShareFetch');
    expect(responses[0]!.partitions[0]!.acquiredRecords).toHaveLength(1);
  });

  it('followers replicate while the memory is exhausted', () => {
    const cluster = new SimCluster().start();
    for (const { sim } of cluster.nodes) setPressure(sim, MemoryPressure.exhausted);
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2, 3]] });
    const partitionOn = (nodeId: number) => cluster.node(nodeId).sim.broker.partitions.find('t', 0);
    cluster.runUntil(() => partitionOn(1)?.leader != null, 'a leader');
    const { sim } = cluster.node(1);
    const topicData = [
      { name: 't', partitionData: [{ index: 0, records: batchOf([VALUES[0]!]) }] },
    ];
    const producer = sim.connect();
    producer.send('Produce', 12, { acks: -1, timeoutMs: 1000, topicData });
    cluster.runUntil(() => producer.replies.length > 0, 'the acknowledgement');
    expect([2, 3].map((nodeId) => partitionOn(nodeId)!.log!.logEndOffset)).toEqual([1, 1]);
  });
});
