/** A search by timestamp waits while a large segment without timestamps is verified, and fails if the disk does. */
import { describe, expect, it, vi } from 'vitest';
import { openRequests } from '../../../src/broker/inspect/open-requests.ts';
import type { TimestampSearchResult } from '../../../src/broker/replication/offset-searches.ts';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { ConfigResourceType } from '../../../src/protocol/config/resource-type.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import { MAX_TIMESTAMP } from '../../../src/protocol/list-offsets-timestamps.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, produce } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { Bench, GROUP, Member } from '../coordinators/share-partitions/share-bench.ts';
import { SEGMENTS, TieredBench } from '../tiering/tiered-bench.ts';

const UNTIMED_COUNT = 20;

function logOf(sim: SimBroker, partition = 0) {
  return sim.broker.partitions.find('t', partition)!.log!;
}

/** Appends two closed segments without timestamps, and then one record with the current time. Returns its offset. */
function fill(sim: SimBroker, partition = 0): number {
  const connection = sim.connect();
  for (let i = 1; i <= 2 * UNTIMED_COUNT; i++) {
    produce(sim, connection, 't', partition, batchOf(['x'.repeat(1000)], {}, -1));
    if (i % UNTIMED_COUNT === 0) logOf(sim, partition).roll(sim.clock.wallMs);
  }
  produce(sim, connection, 't', partition, batchOf(['timed'], {}, sim.clock.wallMs));
  return logOf(sim, partition).logEndOffset - 1;
}

/** Restarts the broker, to which every segment is then too large for a check within one tick. */
function restart(sim: SimBroker): void {
  sim.restart('clean');
  forbidChecksInTick(sim);
}

function forbidChecksInTick(sim: SimBroker): void {
  Object.defineProperty(logOf(sim).store, 'untimedCheckBytesLeft', { get: () => -1, set() {} });
}

function requestOf(timestamp: number, indexes = [0]) {
  const partitions = indexes.map((partitionIndex) => ({ partitionIndex, timestamp }));
  return { replicaId: -1, topics: [{ name: 't', partitions }] };
}

function restarted(partitionCount = 1) {
  const sim = new SimBroker();
  const timestamp = sim.clock.wallMs;
  createSimTopic(sim, sim.connect(), 't', partitionCount);
  for (let partition = 0; partition < partitionCount; partition++) fill(sim, partition);
  restart(sim);
  return { sim, timestamp };
}

it.each([1, 7, 11])('ListOffsets %i waits for the checks of all its partitions', (version) => {
  const { sim, timestamp } = restarted(2);
  const { topics } = sim.requestOnce('ListOffsets', version, requestOf(timestamp, [0, 1]));
  const found = { errorCode: ErrorCode.NONE, offset: 2 * UNTIMED_COUNT };
  expect(topics[0]!.partitions).toMatchObject([found, found]);
});

it('a search for the largest timestamp waits for the checks', () => {
  const { sim } = restarted();
  const { topics } = sim.requestOnce('ListOffsets', 7, requestOf(MAX_TIMESTAMP));
  expect(topics[0]!.partitions).toMatchObject([{ errorCode: 0, offset: 2 * UNTIMED_COUNT }]);
});

it('a search that has waited applies the record limit', () => {
  const sim = new SimBroker();
  createSimTopic(sim, sim.connect(), 't', 1);
  fill(sim);
  const timestamp = sim.clock.wallMs + 1;
  const large = batchOf(['x'.repeat(400)], { compressionType: 1 }, timestamp);
  produce(sim, sim.connect(), 't', 0, large);
  const configs = [{ name: 'max.decompressed.message.bytes', value: '300' }];
  const resources = [{ resourceType: ConfigResourceType.TOPIC, resourceName: 't', configs }];
  sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
  restart(sim);
  const { topics } = sim.requestOnce('ListOffsets', 7, requestOf(timestamp));
  expect(topics[0]!.partitions).toMatchObject([{ errorCode: ErrorCode.INVALID_RECORD }]);
});

it('a search of a tiered log waits for the checks of its local segments', () => {
  const bench = new TieredBench().fill(SEGMENTS).untilTiered();
  const { sim, store } = bench;
  store.holds = ({ kind, key }) => kind !== 'get' && key.endsWith('.log');
  sim.clock.advance(60_000);
  const timestamp = sim.clock.wallMs;
  const offset = fill(sim);
  restart(sim);
  expect(bench.log.hasRemoteRecords).toBe(true);
  const startMs = sim.clock.nowMs;
  expect(bench.offsetOf(timestamp, 30_000)).toBe(offset);
  expect(sim.clock.nowMs - startMs).toBeLessThan(1000);
});

it('a new share group with by_duration waits for the checks', () => {
  const bench = new Bench({}, -1);
  const { sim } = bench;
  const configs = [{ name: 'share.auto.offset.reset', value: 'by_duration:PT1H' }];
  const resources = [{ resourceType: ConfigResourceType.GROUP, resourceName: GROUP, configs }];
  sim.requestOnce('IncrementalAlterConfigs', 1, { resources });
  const firstOffset = fill(sim);
  restart(sim);
  expect(
    new Member(bench, 'm').fetch([], { maxWaitMs: 5000 }).responses[0]!.partitions,
  ).toMatchObject([{ errorCode: ErrorCode.NONE, acquiredRecords: [{ firstOffset }] }]);
});

describe('a search that waits for a check', () => {
  function parked() {
    const { sim, timestamp } = restarted();
    const checks = vi.spyOn(sim.broker.logs.soundness.checks, 'advance').mockReturnValue();
    const connection = sim.connect();
    connection.send('ListOffsets', 7, requestOf(timestamp));
    sim.tick();
    const errorCode = () => {
      sim.runUntil(() => connection.replies.length > 0, 'the response');
      return connection.takeReply('ListOffsets').topics[0]!.partitions[0]!.errorCode;
    };
    return { sim, connection, errorCode, resumeChecks: () => checks.mockRestore() };
  }

  it('delays no other connection, and shows where it waits', () => {
    const { sim, errorCode, resumeChecks } = parked();
    produce(sim, sim.connect(), 't', 0, batchOf(['meanwhile']));
    expect(openRequests(sim.broker)).toMatchObject([
      { api: 'ListOffsets', place: { kind: 'segmentCheck', partitions: [{ topic: 't' }] } },
    ]);
    resumeChecks();
    expect(errorCode()).toBe(ErrorCode.NONE);
  });

  it('fails if its topic is deleted', () => {
    const { sim, errorCode, resumeChecks } = parked();
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 1000 });
    resumeChecks();
    expect(errorCode()).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('does not delay a shutdown', () => {
    const { sim, errorCode } = parked();
    sim.broker.beginStop();
    expect(errorCode()).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('is dropped when its client disconnects', () => {
    const { sim, connection } = parked();
    const note = vi.fn();
    sim.broker.searches.notePlaces(note);
    connection.cut();
    sim.tick();
    sim.broker.searches.notePlaces(note);
    expect(note).toHaveBeenCalledOnce();
  });
});

describe.each([
  ['a local log', false, false],
  ['a local log that waits for a check', false, true],
  ['a tiered log', true, false],
  ['a tiered log that waits for a check', true, true],
])('a disk error at any read of a search in %s', (_, isTiered, isParked) => {
  /** Calls `ask` with an error in its first read, then in its second, and so on. Only the last call finds the record. */
  function expectFailures(ask: (bench: TieredBench, timestamp: number) => unknown): void {
    const topic = { 'remote.storage.enable': String(isTiered) };
    const bench = new TieredBench(topic, {
      'log.dirs': '/data,/more',
      'metadata.log.dir': '/meta',
    });
    const { sim, store } = bench;
    if (isTiered) bench.fill(SEGMENTS).untilTiered();
    store.holds = ({ kind, key }) => kind !== 'get' && key.endsWith('.log');
    sim.clock.advance(60_000);
    const timestamp = sim.clock.wallMs;
    const offset = fill(sim);
    sim.stop();
    const disk = sim.disk as MemoryDisk;
    const stopped = disk.fork();
    const readSync = disk.readSync.bind(disk);
    for (let count = 0; ; count++) {
      disk.takeContentOf(stopped);
      sim.restart('process');
      if (isParked) forbidChecksInTick(sim);
      let readsLeft = count;
      const read = vi.spyOn(disk, 'readSync').mockImplementation((...args) => {
        if (readsLeft-- === 0) throw Object.assign(new Error('EIO'), { code: 'EIO' });
        return readSync(...args);
      });
      const result = ask(bench, timestamp);
      read.mockRestore();
      if (readsLeft >= 0) {
        expect([count > 0, result]).toEqual([true, offset]);
        return;
      }
      expect(String(result), `read ${count}`).toMatch(
        /^(KAFKA_STORAGE_ERROR|NOT_LEADER_OR_FOLLOWER)$/,
      );
    }
  }

  it('fails ListOffsets', () => {
    expectFailures((bench, timestamp) => bench.offsetOf(timestamp, 30_000));
    if (!isTiered) expectFailures((bench) => bench.offsetOf(MAX_TIMESTAMP));
  });

  // A share group takes "no record" to mean the end of the log, and would skip all records before it.
  it('is not passed on as a search without a result', () => {
    expectFailures(({ sim }, timestamp) => {
      const put = vi.spyOn(sim.broker.searches['responses'], 'put').mockReturnValue();
      const partition = sim.broker.partitions.find('t', 0)!;
      sim.broker.searches.run({ ticket: -2, asker: -1, partition, timestamp, remoteTimeoutMs: 0 });
      sim.runUntil(() => put.mock.calls.length > 0, 'the result');
      const { errorCode, found } = put.mock.calls[0]![1] as TimestampSearchResult;
      return errorCode === ErrorCode.NONE ? found?.offset : errorName(errorCode);
    });
  });
});
