/** When a log directory fails, its partitions go offline and are never recreated elsewhere. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, fetch, fetchRequest, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';

const PARTITION_COUNT = 4;

function failing(path: string): Error {
  return Object.assign(new Error(`EIO: ${path}`), { code: 'EIO' });
}

/** Restarts a broker with two log directories so that listing `directory` fails. Returns a function that repairs it. */
function restartWithout(sim: SimBroker, directory: string, more: object = {}): () => void {
  const { disk } = sim;
  const list = disk.list.bind(disk);
  disk.list = (path) => {
    if (path === directory) throw failing(path);
    return list(path);
  };
  sim.restart('clean', { 'log.dirs': '/a,/b', ...more });
  return () => {
    disk.list = list;
  };
}

describe('the directory of a deleted topic', () => {
  it('the directory of a deleted topic is kept for file.delete.delay.ms after the deletion, regardless of the last periodic deadline', () => {
    const sim = new SimBroker();
    createSimTopic(sim, sim.connect(), 't', 1, { 'file.delete.delay.ms': '1000' });
    // The log store's periodic deadline is every 5 s. This time falls between two of them.
    sim.runFor(8000);
    const connection = sim.connect();
    const { responses } = sim.request(connection, 'DeleteTopics', 5, { topicNames: ['t'] });
    expect(responses[0]!.errorCode).toBe(ErrorCode.NONE);
    const isThere = (): boolean => sim.disk.list('/data').some(({ name }) => /^t-0\./.test(name));
    sim.runFor(900);
    expect(isThere()).toBe(true);
    sim.runFor(200);
    expect(isThere()).toBe(false);
  });
});

it.each(['/a', '/b'])(
  'a topic that was recreated while %s was offline keeps its new records',
  (path) => {
    const properties = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/metadata' };
    const sim = new SimBroker({ properties });
    const fill = (value: string): void => {
      const connection = sim.connect();
      createSimTopic(sim, connection, 't', 2);
      for (const index of [0, 1]) produce(sim, connection, 't', index, batchOf([value]));
    };
    fill('old');
    const repair = restartWithout(sim, path, properties);
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'] });
    fill('new');
    repair();
    sim.restart('clean');

    expect(sim.broker.logs.directories.map(({ error }) => error)).toEqual([null, null, null]);
    const values = [0, 1].map((index) => valuesOf(fetch(sim, sim.connect(), 't', index, 0)));
    expect(values).toEqual([['new'], ['new']]);
    expect(sim.disk.list(path).filter(({ name }) => name.endsWith('-stray'))).toHaveLength(1);
  },
);

it('a new log does not take the path of a second log of a deleted topic', () => {
  const properties = (logDirs: string) => ({
    'log.dirs': logDirs,
    'metadata.log.dir': '/metadata',
  });
  const sim = new SimBroker({ properties: properties('/a') });
  // This log makes /b the emptier directory.
  createSimTopic(sim, sim.connect(), 'other');
  for (const next of ['/b', '/c', '/a,/b']) {
    sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'] });
    createSimTopic(sim, sim.connect(), 't');
    produce(sim, sim.connect(), 't', 0, batchOf(['old']));
    sim.restart('clean', properties(next));
  }
  sim.runFor(3000);
  produce(sim, sim.connect(), 't', 0, batchOf(['new']));
  sim.restart('clean');

  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 0))).toEqual(['new']);
});

it('a longer log of a partition that returns with its log directory is reported', () => {
  const properties = (logDirs: string) => ({
    'log.dirs': logDirs,
    'metadata.log.dir': '/metadata',
  });
  const sim = new SimBroker({ properties: properties('/a') });
  createSimTopic(sim, sim.connect(), 't');
  produce(sim, sim.connect(), 't', 0, batchOf(['old', 'old']));
  sim.restart('clean', properties('/b'));
  sim.runFor(3000);
  produce(sim, sim.connect(), 't', 0, batchOf(['new']));
  sim.restart('clean', properties('/a,/b'));

  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 0))).toEqual(['new']);
  expect(sim.linesWith('has a second, longer log of t-0 in /a/t-0.')).toHaveLength(1);
});

describe('DescribeLogDirs', () => {
  it('responds even when the disk space of one directory cannot be read', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    sim.disk.usableSpaceBytes = (path) => {
      if (path === '/b') throw failing(path);
      return 7;
    };
    const { results } = sim.request(sim.connect(), 'DescribeLogDirs', 4, { topics: null });
    expect(results).toMatchObject([
      { logDir: '/a', errorCode: ErrorCode.NONE, usableBytes: 7 },
      { logDir: '/b', errorCode: ErrorCode.KAFKA_STORAGE_ERROR, totalBytes: -1, usableBytes: -1 },
    ]);
  });
});

describe('ListOffsets', () => {
  it('returns KAFKA_STORAGE_ERROR when a timestamp lookup takes the directory offline', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    createSimTopic(sim, sim.connect(), 't', 2);
    const partitionIndex = sim.disk.exists('/b/t-0') ? 0 : 1;
    produce(sim, sim.connect(), 't', partitionIndex, batchOf(['x'], {}, 1000));
    sim.broker.partitions.find('t', partitionIndex)!.log!.tail.clear();
    sim.disk.readSync = () => {
      throw failing('/b');
    };
    const { topics } = sim.request(sim.connect(), 'ListOffsets', 7, {
      replicaId: -1,
      topics: [{ name: 't', partitions: [{ partitionIndex, timestamp: 500 }] }],
    });
    const { errorCode, offset } = topics[0]!.partitions[0]!;
    expect([errorCode, offset]).toEqual([ErrorCode.KAFKA_STORAGE_ERROR, -1]);
  });
});

describe('a directory that fails at startup', () => {
  it('a directory that fails at startup keeps its partitions, which return KAFKA_STORAGE_ERROR until it is repaired', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    createSimTopic(sim, sim.connect(), 't', PARTITION_COUNT);
    const write = (topic: string, partition: number): number => {
      return produce(sim, sim.connect(), topic, partition, batchOf(['x'])).errorCode;
    };
    for (let i = 0; i < PARTITION_COUNT; i++) expect(write('t', i)).toBe(ErrorCode.NONE);
    const inB = sim.disk.list('/b').filter(({ name }) => name.startsWith('t-'));
    expect(inB.length).toBeGreaterThan(0);
    const repair = restartWithout(sim, '/b');
    for (let i = 0; i < PARTITION_COUNT; i++) {
      const isInB = inB.some(({ name }) => name === `t-${i}`);
      expect(write('t', i)).toBe(isInB ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE);
      expect(sim.disk.exists(`/a/t-${i}`)).toBe(!isInB);
      const errors = [5, 6].map((version) => {
        const { responses } = sim.request(sim.connect(), 'Fetch', version, fetchRequest('t', i, 0));
        return responses[0]!.partitions[0]!.errorCode;
      });
      // Old clients do not know KAFKA_STORAGE_ERROR.
      const { NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR } = ErrorCode;
      expect(errors).toEqual(isInB ? [NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR] : [0, 0]);
    }
    // New partitions go to the directory that is online.
    createSimTopic(sim, sim.connect(), 'new', 2);
    expect([write('new', 0), write('new', 1)]).toEqual([0, 0]);
    repair();
    sim.restart('clean', { 'log.dirs': '/a,/b' });
    for (let i = 0; i < PARTITION_COUNT; i++) {
      const response = produce(sim, sim.connect(), 't', i, batchOf(['y']));
      const isInB = inB.some(({ name }) => name === `t-${i}`);
      expect(response).toMatchObject({ errorCode: 0, baseOffset: isInB ? 1 : 2 });
    }
  });

  it('a directory that fails at startup fails startup when it holds the metadata log', () => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b' } });
    expect(() => restartWithout(sim, '/a')).toThrow(/metadata log directory \/a cannot be read/);
  });
});
