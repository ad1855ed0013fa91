/**
 * AlterReplicaLogDirs moves logs between directories while producers write to them. A crash at any point must leave
 * every record exactly once.
 */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import type { SimConnection } from '../../simulator/sim-net.ts';
import { batchOf, fetch, produce, valuesOf } from '../../simulator/topics.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';

const PROPERTIES = {
  'log.dirs': '/a,/b,/c',
  'metadata.log.dir': '/meta',
  'cordoned.log.dirs': '/c',
};
const FAST = { writeLaterProbability: 0, delayMax: 0 };

function start(disk: SimDisk, properties: Record<string, string> = PROPERTIES): SimBroker {
  return new SimBroker({ disk, properties });
}

function alter(
  sim: SimBroker,
  connection: SimConnection,
  topic: string,
  partition: number,
  path: string,
): number {
  const { results } = sim.request(connection, 'AlterReplicaLogDirs', 2, {
    dirs: [{ path, topics: [{ name: topic, partitions: [partition] }] }],
  });
  expect(results).toHaveLength(1);
  expect(results[0]!.topicName).toBe(topic);
  return results[0]!.partitions[0]!.errorCode;
}

type Replica = { logDir: string; size: number; lag: number; isFuture: boolean };

function replicasOf(sim: SimBroker, connection: SimConnection, topic: string): Replica[] {
  const { results } = sim.request(connection, 'DescribeLogDirs', 4, { topics: null });
  return results.flatMap(({ logDir, topics }) =>
    topics
      .filter(({ name }) => name === topic)
      .flatMap(({ partitions }) => partitions)
      .map(({ partitionSize: size, offsetLag: lag, isFutureKey: isFuture }) => {
        return { logDir, size, lag, isFuture };
      }),
  );
}

/** Returns the directory that holds the log, then the other directory. */
function placesOf(sim: SimBroker, topic: string): [string, string] {
  const { path } = sim.broker.partitions.find(topic, 0)!.log!.logDirectory;
  return [path, path === '/a' ? '/b' : '/a'];
}

function fill(sim: SimBroker, connection: SimConnection, from: number, count: number): void {
  for (let i = from; i < from + count; i++) {
    const { errorCode } = produce(sim, connection, 't', 0, batchOf([`v${i}${'.'.repeat(2000)}`]));
    expect(errorCode).toBe(0);
  }
}

function numbersIn(sim: SimBroker, connection: SimConnection): number[] {
  const numbers: number[] = [];
  const { log } = sim.broker.partitions.find('t', 0)!;
  while (numbers.length < log!.logEndOffset) {
    const values = valuesOf(fetch(sim, connection, 't', 0, numbers.length));
    if (values.length === 0) break;
    for (const value of values) numbers.push(Number.parseInt(value!.slice(1), 10));
  }
  return numbers;
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, i) => i);

function assignedDirectory(sim: SimBroker): string | undefined {
  return sim.broker.image.topicsByName.get('t')?.partitions[0]?.directories[0];
}

describe('moving a log to another directory', () => {
  it.each(['0', '1'])(
    'continues at once when a throttle of %s bytes per second is raised',
    (rate) => {
      const sim = start(new SimDisk(new Prng(1), FAST));
      const connection = sim.connect();
      const throttle = (value: string) => {
        const name = 'replica.alter.log.dirs.io.max.bytes.per.second';
        const configs = [{ name, configOperation: 0, value }];
        const resources = [{ resourceType: 4, resourceName: '1', configs }];
        sim.request(connection, 'IncrementalAlterConfigs', 1, { resources });
      };
      createSimTopic(sim, connection, 't', 1);
      fill(sim, connection, 0, 700);
      const [from, to] = placesOf(sim, 't');
      throttle(rate);
      expect(alter(sim, connection, 't', 0, to)).toBe(0);
      sim.runFor(5000);
      expect(placesOf(sim, 't')[0]).toBe(from);
      throttle('3000000');
      sim.runFor(2000);
      expect(placesOf(sim, 't')[0]).toBe(to);
    },
  );

  it('moving a log to another directory keeps the log available, reports the future replica, and is permanent', () => {
    const disk = new SimDisk(new Prng(3), { writeLaterProbability: 0.3, delayMax: 3 });
    const sim = start(disk);
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1, { 'segment.bytes': '1048576' });
    fill(sim, connection, 0, 1200);
    const [from, to] = placesOf(sim, 't');
    expect(alter(sim, connection, 't', 0, to)).toBe(0);
    const during = replicasOf(sim, connection, 't');
    expect(during.filter(({ isFuture }) => !isFuture)).toMatchObject([{ logDir: from, lag: 0 }]);
    expect(during.filter(({ isFuture }) => isFuture)).toMatchObject([{ logDir: to }]);
    expect(during.find(({ isFuture }) => isFuture)!.lag).toBeGreaterThan(0);
    let count = 1200;
    sim.runUntil(() => {
      fill(sim, connection, count++, 1);
      return placesOf(sim, 't')[0] === to;
    }, 'the move');
    expect(numbersIn(sim, connection)).toEqual(upTo(count));
    const after = replicasOf(sim, connection, 't');
    expect(after).toMatchObject([{ logDir: to, lag: 0, isFuture: false }]);
    expect(assignedDirectory(sim)).toBe(
      sim.broker.logs.directories.find(({ path }) => path === to)!.directoryId,
    );
    fill(sim, connection, count++, 1);
    sim.runFor(70_000);
    expect(disk.list(from).filter(({ isDirectory }) => isDirectory)).toEqual([]);
    sim.restart('power');
    const again = sim.connect();
    expect(placesOf(sim, 't')[0]).toBe(to);
    expect(numbersIn(sim, again).slice(0, 1200)).toEqual(upTo(1200));
    sim.restart('clean');
    expect(placesOf(sim, 't')[0]).toBe(to);
  });

  it('moving a log to another directory is cancelled by a request for the current directory', () => {
    const sim = start(new SimDisk(new Prng(4), { writeLaterProbability: 0, delayMax: 50 }));
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    fill(sim, connection, 0, 10);
    const [from, to] = placesOf(sim, 't');
    const { directoryId } = sim.broker.partitions.find('t', 0)!.log!.logDirectory;
    sim.runUntil(() => assignedDirectory(sim) === directoryId, 'the assignment');
    expect(alter(sim, connection, 't', 0, to)).toBe(0);
    expect(replicasOf(sim, connection, 't')).toHaveLength(2);
    expect(alter(sim, connection, 't', 0, to)).toBe(0);
    expect(alter(sim, connection, 't', 0, from)).toBe(0);
    expect(replicasOf(sim, connection, 't')).toMatchObject([{ logDir: from, isFuture: false }]);
    sim.runFor(70_000);
    expect(placesOf(sim, 't')[0]).toBe(from);
    expect(assignedDirectory(sim)).toBe(directoryId);
    expect(sim.disk.list(to).filter(({ isDirectory }) => isDirectory)).toEqual([]);
  });

  it('moving a log to another directory resumes after a restart', () => {
    const sim = start(new SimDisk(new Prng(5), { writeLaterProbability: 0, delayMax: 50 }));
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    fill(sim, connection, 0, 800);
    const [, to] = placesOf(sim, 't');
    alter(sim, connection, 't', 0, to);
    sim.restart('clean');
    sim.runUntil(() => placesOf(sim, 't')[0] === to, 'the move');
    expect(numbersIn(sim, sim.connect())).toEqual(upTo(800));
  });

  it('moving a log to another directory preserves the log start offset, compaction and producer state', () => {
    const sim = start(new SimDisk(new Prng(6), FAST));
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    const producer = { producerId: 7, producerEpoch: 0 };
    for (let i = 0; i < 5; i++) {
      produce(
        sim,
        connection,
        't',
        0,
        batchOf([`a${i}`, `b${i}`], { ...producer, baseSequence: 2 * i }),
      );
    }
    sim.request(connection, 'DeleteRecords', 2, {
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }],
      timeoutMs: 1000,
    });
    const [, to] = placesOf(sim, 't');
    alter(sim, connection, 't', 0, to);
    sim.runUntil(() => placesOf(sim, 't')[0] === to, 'the move');
    const { log } = sim.broker.partitions.find('t', 0)!;
    expect([log!.logStartOffset, log!.logEndOffset, log!.highWatermark]).toEqual([3, 10, 10]);
    // Retry the last batch, then send the next one.
    const repeated = batchOf(['a4', 'b4'], { ...producer, baseSequence: 8 });
    expect(produce(sim, connection, 't', 0, repeated).baseOffset).toBe(8);
    const next = batchOf(['a5'], { ...producer, baseSequence: 10 });
    expect(produce(sim, connection, 't', 0, next)).toMatchObject({ errorCode: 0, baseOffset: 10 });
    const gap = batchOf(['a9'], { ...producer, baseSequence: 50 });
    expect(produce(sim, connection, 't', 0, gap).errorCode).toBe(45);
  });

  it('moving a log to another directory fails with the same errors as in Apache Kafka', () => {
    const sim = start(new SimDisk(new Prng(7), FAST));
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    const [, to] = placesOf(sim, 't');
    expect(alter(sim, connection, 't', 0, '/nowhere')).toBe(57);
    expect(alter(sim, connection, 't', 0, 'relative')).toBe(57);
    expect(alter(sim, connection, 't', 5, to)).toBe(3);
    expect(alter(sim, connection, 'new', 0, to)).toBe(3);
    expect(alter(sim, connection, '__cluster_metadata', 0, to)).toBe(3);
    expect(alter(sim, connection, 't', 0, '/c')).toBe(39);
    expect(alter(sim, connection, 'x'.repeat(260), 0, to)).toBe(17);
    // The new topic is created in the directory that was requested for it earlier.
    createSimTopic(sim, connection, 'new', 1);
    expect(placesOf(sim, 'new')[0]).toBe(to);
  });

  it('moving a log to another directory leaves the log in place when the destination disk fails', () => {
    const disk = new SimDisk(new Prng(8), { writeLaterProbability: 0, delayMax: 20 });
    const sim = start(disk);
    const connection = sim.connect();
    createSimTopic(sim, connection, 't', 1);
    fill(sim, connection, 0, 50);
    const [from, to] = placesOf(sim, 't');
    alter(sim, connection, 't', 0, to);
    disk.failNext('flush', 'EIO');
    sim.runFor(1000);
    fill(sim, connection, 50, 5);
    expect(placesOf(sim, 't')[0]).toBe(from);
    expect(numbersIn(sim, connection)).toEqual(upTo(55));
    expect(alter(sim, connection, 't', 0, to)).toBe(56);
  });
});

describe('a replica that is reassigned to another broker', () => {
  it('a replica that is reassigned to another broker is created in the directory requested on that broker', () => {
    const properties = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/meta' };
    const cluster = new SimCluster({ nodes: 2, properties }).start();
    const indexes = [0, 1, 2, 3];
    createSimClusterTopic(cluster, 1, 't', { replicas: indexes.map(() => [1]) });
    const { partitions } = cluster.node(2).sim.broker;
    cluster.runUntil(() => partitions.find('t', 0) !== undefined, 'the topic on the other broker');
    const dirs = [{ path: '/b', topics: [{ name: 't', partitions: indexes }] }];
    const { results } = requestNode(cluster, 2, 'AlterReplicaLogDirs', 2, { dirs });
    // kafka-reassign-partitions retries after this error and gives up after any other.
    expect(results[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([9, 9, 9, 9]);
    const moved = indexes.map((partitionIndex) => ({ partitionIndex, replicas: [2] }));
    const topics = [{ name: 't', partitions: moved }];
    requestNode(cluster, 1, 'AlterPartitionReassignments', 1, { topics });
    const logs = (): (string | undefined)[] =>
      indexes.map((index) => partitions.find('t', index)?.log?.logDirectory.path);
    cluster.runUntil(() => !logs().includes(undefined), 'the replicas');
    expect(logs()).toEqual(['/b', '/b', '/b', '/b']);
    const again = requestNode(cluster, 2, 'AlterReplicaLogDirs', 2, { dirs });
    expect(again.results[0]!.partitions[0]!.errorCode).toBe(0);
  });
});

describe('a crash while a log is moved', () => {
  it.each([
    ['process', 1],
    ['power', 1],
    ['power', 2],
    ['power', 3],
  ] as const)('a crash while a log is moved leaves the log intact (%s, %i)', (kind, draw) => {
    for (let change = 0, isOver = false; !isOver; change++) {
      const disk = new SimDisk(new Prng(100 * draw + change), FAST);
      const sim = start(disk, { ...PROPERTIES, 'odradek.flush.before.ack': 'true' });
      const connection = sim.connect();
      createSimTopic(sim, connection, 't', 1);
      fill(sim, connection, 0, 5);
      const [, to] = placesOf(sim, 't');
      const before = disk.changeCount;
      disk.stopAfter(change);
      try {
        connection.send('AlterReplicaLogDirs', 2, {
          dirs: [{ path: to, topics: [{ name: 't', partitions: [0] }] }],
        });
        sim.runFor(200);
      } catch {
        // The broker halts when it cannot write its metadata log.
      }
      isOver = disk.changeCount - before < change;
      sim.restart(kind);
      const again = sim.connect();
      // Recovered records are flushed again before the high watermark includes them.
      const { log } = sim.broker.partitions.find('t', 0)!;
      sim.runUntil(() => log!.highWatermark === log!.logEndOffset, 'the flush');
      expect(numbersIn(sim, again), `after ${change} changes`).toEqual(upTo(5));
      sim.runFor(70_000, 200);
      const directories = ['/a', '/b', '/c'].flatMap((path) =>
        disk.list(path).filter(({ isDirectory }) => isDirectory),
      );
      expect(
        directories.map(({ name }) => name),
        `after ${change} changes`,
      ).toEqual(['t-0']);
      fill(sim, again, 5, 1);
      expect(numbersIn(sim, again)).toEqual(upTo(6));
      expect(assignedDirectory(sim)).toBe(
        sim.broker.partitions.find('t', 0)!.log!.logDirectory.directoryId,
      );
      expect(change).toBeLessThan(200);
    }
  });
});
