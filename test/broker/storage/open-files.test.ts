/** A broker under Windows' rename rules, and with few file descriptors. */
import { describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import type { DiskRules } from '../../simulator/restricted-disk.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetch,
  PRODUCE_BY_NAME,
  produce,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

const JOURNAL = '/data/.pending-changes';
const HIGH_WATERMARKS = '/data/replication-offset-checkpoint';

/** Every write is asynchronous, so files stay open across ticks. */
function start(rules: DiskRules, properties: Record<string, string> = {}): SimBroker {
  const disk = new SimDisk(new Prng(1), { writeLaterProbability: 1, delayMax: 5, rules });
  return new SimBroker({ disk, properties });
}

function write(sim: SimBroker, value: string): void {
  expect(produce(sim, sim.connect(), 't', 0, batchOf([value])).errorCode).toBe(ErrorCode.NONE);
}

function read(sim: SimBroker): string[] {
  return valuesOf(fetch(sim, sim.connect(), 't', 0, 0));
}

function deleteTopic(sim: SimBroker): void {
  sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
}

function namesIn(sim: SimBroker, directory: string): string[] {
  return sim.disk.list(directory).map(({ name }) => name);
}

function errorsOf(sim: SimBroker): string[] {
  return sim.lines.filter(({ level }) => level === 'error').map(({ message }) => message);
}

describe('a file that another program has open', () => {
  it('a file that another program has open postpones the checkpoint, with one warning, and leaves nothing behind', () => {
    const heldPaths = new Set([HIGH_WATERMARKS]);
    const sim = start({ windowsRenames: true, heldPaths });
    createSimTopic(sim, sim.connect(), 't');
    write(sim, 'a');
    sim.runFor(6000);
    const checkpoint = (): string => String(sim.disk.readFile(HIGH_WATERMARKS));
    for (let i = 0; i < 20; i++) {
      write(sim, 'b');
      sim.runFor(6000);
    }
    expect(checkpoint()).not.toContain('t 0 21');
    expect(namesIn(sim, '/data').length).toBeLessThan(12);
    expect(sim.linesWith(`Cannot replace ${HIGH_WATERMARKS}`)).toHaveLength(1);
    heldPaths.clear();
    sim.runUntil(() => checkpoint().includes('t 0 21'), 'the checkpoint');
    expect(namesIn(sim, '/data').filter((name) => /\.(tmp|pending)$/.test(name))).toEqual([]);
    expect(errorsOf(sim)).toEqual([]);
  });

  it('a file that another program has open does not make a controller forget its vote', () => {
    const heldPaths = new Set<string>();
    const sim = start({ heldPaths });
    heldPaths.add('/data/__cluster_metadata-0/quorum-state');
    const epochs = (['process', 'power', 'clean'] as const).map((kind) => {
      sim.restart(kind);
      return sim.broker.quorum.leadership.leaderEpoch;
    });
    expect(new Set(epochs).size).toBe(3);
    heldPaths.clear();
    sim.restart('process');
    const { leaderEpoch } = sim.broker.quorum.leadership;
    const state = sim.disk.readFile('/data/__cluster_metadata-0/quorum-state');
    expect(JSON.parse(String(state))).toMatchObject({ leaderEpoch });
    expect(errorsOf(sim)).toEqual([]);
  });

  it('a file that another program has open does not keep a topic from being deleted and created again', () => {
    const heldPaths = new Set(['/data/t-0/00000000000000000000.log']);
    const sim = start({ windowsRenames: true, heldPaths });
    createSimTopic(sim, sim.connect(), 't');
    write(sim, 'old');
    deleteTopic(sim);
    createSimTopic(sim, sim.connect(), 't');
    write(sim, 'new');
    sim.restart('process');
    expect(read(sim)).toEqual(['new']);
    sim.runFor(70_000);
    heldPaths.clear();
    sim.runFor(70_000);
    expect(namesIn(sim, '/data').filter((name) => /^t-0|\.pending$/.test(name))).toEqual(['t-0']);
    write(sim, 'newer');
    sim.restart('clean');
    expect(read(sim)).toEqual(['new', 'newer']);
    expect(errorsOf(sim)).toEqual([]);
  });

  it('a file that another program has open stops neither formatting, nor metadata snapshots, nor compaction', () => {
    const sim = start(
      { windowsRenames: true, scanProbability: 1 },
      {
        'metadata.log.max.record.bytes.between.snapshots': '500',
        'metadata.max.retention.bytes': '0',
        'log.cleaner.backoff.ms': '100',
      },
    );
    const connection = sim.connect();
    const configs = {
      'cleanup.policy': 'compact',
      'segment.ms': '1',
      'min.cleanable.dirty.ratio': '0',
    };
    createSimTopic(sim, connection, 't', 1, configs);
    for (let i = 0; i < 5; i++) {
      createSimTopic(sim, connection, `other-${i}`);
      const record = { key: 'k', value: `v${i}`, timestamp: sim.clock.wallMs + 10 * i };
      produce(sim, connection, 't', 0, batchOf([record]));
    }
    sim.runUntil(() => read(sim)[0] === 'v3', 'the compaction');
    sim.restart('process');
    expect(read(sim)[0]).toBe('v3');
    expect(sim.broker.image.topicsByName.size).toBe(6);
    expect(errorsOf(sim)).toEqual([]);
  });
});

describe("a directory that contains the broker's own open files", () => {
  it('a directory with open files is deleted while a write is in flight', () => {
    const sim = start({ windowsRenames: true });
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    const log = sim.broker.logs.findLog('t', 0)!;
    connection.send('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['a'])));
    sim.runUntil(() => log.writes.isInFlight, 'the write');
    sim.broker.logs.deleteLog(log);
    expect(sim.disk.exists(JOURNAL)).toBe(true);
    sim.runFor(70_000);
    expect(namesIn(sim, '/data').filter((name) => name.startsWith('t-0'))).toEqual([]);
    expect(errorsOf(sim)).toEqual([]);
  });

  it('a directory with open files is moved to another log directory', () => {
    const sim = start({ windowsRenames: true }, { 'log.dirs': '/a,/b' });
    createSimTopic(sim, sim.connect(), 't');
    write(sim, 'a');
    const pathOf = (): string => sim.broker.logs.findLog('t', 0)!.logDirectory.path;
    const path = pathOf() === '/a' ? '/b' : '/a';
    sim.requestOnce('AlterReplicaLogDirs', 2, {
      dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }],
    });
    sim.runUntil(() => pathOf() === path, 'the move');
    expect(namesIn(sim, path)).toContain('t-0');
    write(sim, 'b');
    expect(read(sim)).toEqual(['a', 'b']);
    expect(errorsOf(sim)).toEqual([]);
  });
});

describe('a broker with 14 file descriptors', () => {
  it('writes, flushes and reads 200 partitions at once', () => {
    const sim = start({ openFilesMax: 16 }, { 'odradek.flush.before.ack': 'true' });
    const indexes = Array.from({ length: 200 }, (_, index) => index);
    createSimTopic(sim, sim.connect(), 't', indexes.length);
    const partitionData = indexes.map((index) => ({ index, records: batchOf([`v${index}`]) }));
    const request = { acks: -1, timeoutMs: 3_600_000, topicData: [{ name: 't', partitionData }] };
    const { responses } = sim.requestOnce('Produce', PRODUCE_BY_NAME, request);
    expect(responses[0]!.partitionResponses.filter(({ errorCode }) => errorCode !== 0)).toEqual([]);
    sim.restart('clean');
    const partitions = indexes.map((partition) => ({
      partition,
      fetchOffset: 0,
      partitionMaxBytes: 1000,
    }));
    const fetched = sim.requestOnce('Fetch', FETCH_BY_NAME, {
      replicaId: -1,
      maxWaitMs: 3_600_000,
      minBytes: partitionData.reduce((sum, { records }) => sum + records.length, 0),
      maxBytes: 1_000_000,
      sessionEpoch: -1,
      topics: [{ topic: 't', partitions }],
    });
    expect(fetched.responses[0]!.partitions.flatMap(valuesOf)).toEqual(
      indexes.map((it) => `v${it}`),
    );
    expect(errorsOf(sim)).toEqual([]);
  });
});

describe('a clean shutdown', () => {
  function countFlushes(partitionCount: number): number {
    const sim = start({});
    createSimTopic(sim, sim.connect(), 't', partitionCount);
    write(sim, 'a');
    const methods = [
      'flushSync',
      'flushDirectorySync',
      'requestFlush',
      'requestFlushDirectory',
    ] as const;
    const spies = methods.map((method) => vi.spyOn(sim.disk, method));
    sim.stop();
    return spies.reduce((sum, spy) => sum + spy.mock.calls.length, 0);
  }

  it('flushes nothing for partitions without records', () => {
    expect(countFlushes(50)).toBe(countFlushes(1));
  });

  it('a clean shutdown leaves the directory of an empty partition to be flushed with its first record', () => {
    const sim = start({}, { 'odradek.flush.before.ack': 'true' });
    createSimTopic(sim, sim.connect(), 't');
    sim.restart('clean');
    const flushDirectory = vi.spyOn(sim.disk, 'requestFlushDirectory');
    write(sim, 'a');
    expect(flushDirectory.mock.calls.map(([path]) => path)).toEqual(
      expect.arrayContaining(['/data/t-0', '/data']),
    );
  });
});
