/** A replica deletes records only for a reason that is durable and current. */
import { expect, it } from 'vitest';
import {
  CLEAN_SHUTDOWN_FILE,
  offsetName,
  RECOVERY_POINT_FILE,
} from '../../../src/broker/log/file-names.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { batchOf, produce } from '../../simulator/topics.ts';
import { createSimTopic } from '../../support/create-topic.ts';
import { logFilesIn, ReplicaCluster, valuesIn } from './replica-cluster.ts';

const EAGER = {
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '200',
};

function reassign(cluster: ReplicaCluster, replicas: number[]): void {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
  requestNode(cluster, 1, 'AlterPartitionReassignments', 0, { timeoutMs: 5000, topics });
  cluster.runUntil(() => cluster.replica(1)!.log === null, 'the removal of the old replica');
}

it.each(['delete', 'compact,delete'])(
  'a follower whose clock is eight days ahead deletes only what its leader has deleted (%s)',
  (policy) => {
    const cluster = new ReplicaCluster([1, 2, 3], { 'cleanup.policy': policy }, EAGER);
    cluster.write(1, [{ key: 'k', value: 'a' }]);
    cluster.restart(2);
    cluster.setClockAhead(2, 8);
    cluster.start().runFor(4000);
    expect(cluster.stored(2)).toBe('a');
    cluster.setClockAhead(1, 8);
    cluster.runFor(5000);
    expect([1, 2, 3].map((id) => cluster.stored(id))).toEqual(['', '', '']);
  },
);

it('a replica of a partition without a leader deletes nothing by time', () => {
  const cluster = new ReplicaCluster([1, 2], {}, EAGER);
  cluster.write(1, 'ab');
  cluster.runUntil(() => cluster.log(2).highWatermark === 2, 'the high watermark');
  cluster.stopCleanly(2);
  cluster.kill(1);
  cluster.restart(2);
  cluster.runUntil(() => cluster.replica(2)?.leaderId === -1, 'the offline partition');
  cluster.setClockAhead(2, 8);
  cluster.runFor(3000);
  expect(cluster.stored(2)).toBe('ab');
});

it('a follower with smaller segments does not delete by size what its leader has', () => {
  const cluster = new ReplicaCluster([1, 2], { 'retention.bytes': '1' }, EAGER);
  cluster.write(1, 'a');
  cluster.log(2).roll(cluster.clock.wallMs);
  cluster.write(1, 'b');
  cluster.runFor(3000);
  expect([cluster.stored(1), cluster.stored(2)]).toEqual(['ab', 'ab']);
});

it('a reassignment removes the old replica only after the new one is fsynced', () => {
  const cluster = new ReplicaCluster([1]);
  cluster.write(1, 'abc');
  const { disk } = cluster.node(2).sim;
  const takeCompletions = disk.takeCompletions.bind(disk);
  let ticks = 0;
  // The new replica's disk is slower than the controller.
  disk.takeCompletions = () => (++ticks % 30 === 0 ? takeCompletions() : []);
  reassign(cluster, [2]);
  expect(cluster.log(2).flushedEndOffset).toBe(3);
  cluster.kill(2, 'power');
  expect(cluster.stored(2)).toBe('abc');
});

it('the remaining replica is fsynced when a reassignment removes the other', () => {
  const cluster = new ReplicaCluster([1, 2]);
  cluster.write(1, 'abc');
  reassign(cluster, [2]);
  cluster.runFor(1000);
  expect(cluster.log(2).flushedEndOffset).toBe(3);
});

it.each(['directory', 'records'])(
  'a future log is kept as stray if its source has lost its %s',
  (lost) => {
    const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b', 'metadata.log.dir': '/meta' } });
    const { disk } = sim;
    createSimTopic(sim, sim.connect(), 't', 1);
    produce(sim, sim.connect(), 't', 0, batchOf(['a', 'b']));
    sim.runFor(1000);
    sim.stop();
    const [from, to] = disk.exists('/a/t-0') ? (['/a', '/b'] as const) : (['/b', '/a'] as const);
    const future = `${to}/t-0.${'0'.repeat(32)}-future`;
    disk.rename(`${from}/t-0`, future);
    if (lost === 'records') {
      disk.makeDirectory(`${from}/t-0`);
      const topicId = disk.readFile(`${future}/partition.metadata`)!;
      disk.writeFileAtomic(`${from}/t-0/partition.metadata`, topicId, true);
    }
    expect(logFilesIn(disk, future)).toHaveLength(1);
    sim.revive();
    sim.runFor(1000);
    const strays = disk.list(to).filter(({ name }) => name.endsWith('-stray'));
    expect(strays.map(({ name }) => valuesIn(disk, `${to}/${name}`))).toEqual([['a', 'b']]);
    expect(sim.linesWith('left offsets 0 to 1 of t-0')).toMatchObject([{ level: 'warn' }]);
  },
);

it("a move starts again if its future log has the records of its source's offset gap", () => {
  const sim = new SimBroker({ properties: { 'log.dirs': '/a,/b', 'metadata.log.dir': '/meta' } });
  const { disk } = sim;
  const logOf = () => sim.broker.logs.findLog('t', 0)!;
  createSimTopic(sim, sim.connect(), 't', 1);
  for (const value of 'abc') {
    if (value === 'c') logOf().roll(sim.broker.logs.store.wallMs);
    produce(sim, sim.connect(), 't', 0, batchOf([value]));
  }
  sim.runFor(1000);
  const { directory } = logOf();
  const to = directory.startsWith('/a') ? '/b' : '/a';
  sim.stop();
  const future = `${to}/t-0.${'0'.repeat(32)}-future`;
  disk.makeDirectory(future);
  for (const { name } of disk.list(directory))
    disk.writeFileAtomic(`${future}/${name}`, disk.readFile(`${directory}/${name}`)!, true);
  // A power loss just after the roll leaves these files.
  const first = `${directory}/${offsetName(0)}.log`;
  disk.writeFileAtomic(first, disk.readFile(first)!.subarray(0, batchOf(['a']).length), true);
  for (const root of ['/a', '/b'])
    for (const name of [CLEAN_SHUTDOWN_FILE, RECOVERY_POINT_FILE])
      if (disk.exists(`${root}/${name}`)) disk.remove(`${root}/${name}`);
  sim.revive();
  sim.runUntil(() => logOf().directory === `${to}/t-0`, 'the end of the move');
  expect(sim.linesWith('leads t-0 without offsets 1 to 1')).toHaveLength(1);
  expect(valuesIn(disk, `${to}/t-0`)).toEqual(['a', 'c']);
  const strays = disk.list(to).filter(({ name }) => name.endsWith('-stray'));
  expect(strays.map(({ name }) => valuesIn(disk, `${to}/${name}`))).toEqual([['a', 'b', 'c']]);
});

it.each([
  ['min.compaction.lag.ms', 'b', 'abc'],
  ['delete.retention.ms', null, 'nullc'],
])('a follower whose clock jumps ahead keeps what %s protects', (name, value, kept) => {
  const configs = {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
    [name]: '86400000',
  };
  const cluster = new ReplicaCluster([1, 2, 3], configs, EAGER);
  const follower = cluster.findController()!.nodeId === 2 ? 3 : 2;
  const writeSegment = (key: string, text: string | null): void => {
    cluster.write(1, [{ key, value: text }]);
    cluster.log(follower).roll(cluster.clock.wallMs);
    cluster.runFor(1500);
  };
  writeSegment('k', 'a');
  writeSegment('k', value);
  cluster.setClockAhead(follower, 8);
  writeSegment('other', 'c');
  expect(cluster.stored(follower)).toBe(kept);
});
