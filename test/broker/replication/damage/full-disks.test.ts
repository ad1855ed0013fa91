/** A copy of a compacted log never costs a broker its disk, and a deleted log does not keep a broker from starting. */
import { describe, expect, it, vi } from 'vitest';
import { FailingPaths } from '../../../simulator/failing-paths.ts';
import { LimitedSpace } from '../../../simulator/limited-space.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import type { SimDisk } from '../../../simulator/sim-disk.ts';
import {
  beginCopy,
  CLEANING,
  COMPACTED,
  copyCount,
  directoriesOf,
  offsetsBelow,
  outliveTombstones,
  withDeletedKey,
} from './compacted-cluster.ts';
import { DamageCluster } from './damage-cluster.ts';

const LARGE_KEYS = Array.from({ length: 20 }, (_, i) => String(i).padEnd(20_000, '.'));
const LARGE_SEGMENTS = {
  ...COMPACTED,
  'internal.segment.bytes': '50000',
  'segment.ms': '5',
  'min.cleanable.dirty.ratio': '0',
};

/** Broker 1 is stopped and needs a copy. Of its log and the leader's, the named one has over 400 KB, and the other is tiny. */
function withLargeLog(owner: 'leader' | 'follower'): DamageCluster {
  const cluster = new DamageCluster(3, CLEANING, LARGE_SEGMENTS);
  for (const key of ['gone', 'kept', ...(owner === 'follower' ? LARGE_KEYS : [])])
    cluster.append(-1, key);
  cluster.awaitInSync();
  cluster.stopCleanly(1);
  cluster.awaitInSync();
  cluster.append(-1, 'gone', true);
  for (const key of LARGE_KEYS) cluster.append(-1, key, owner === 'follower');
  outliveTombstones(cluster);
  return cluster;
}

function expectWaiting(cluster: DamageCluster, copies: number): void {
  const { sim } = cluster.node(1);
  const isWaiting = (): boolean =>
    JSON.stringify(sim.linesWith('cannot replicate')).includes('free space');
  cluster.runUntil(isWaiting, 'the warning about free space');
  cluster.runFor(3000);
  expect(sim.lines.filter(({ level }) => level === 'error')).toEqual([]);
  expect(cluster.log(1).logEndOffset).toBe(4);
  expect(directoriesOf(cluster, 1)).toEqual(['t-0']);
  expect(copyCount(cluster, 1)).toBe(copies);
}

function expectRejoin(cluster: DamageCluster): void {
  cluster.awaitInSync();
  expect(offsetsBelow(cluster, 1, 6)).toEqual([3]);
}

describe('a copy of a compacted log', () => {
  it("waits until the leader's log fits, although the old log is small", () => {
    const cluster = withLargeLog('leader');
    const space = new LimitedSpace(cluster.disk(1), 300_000);
    cluster.restart(1);
    expectWaiting(cluster, 0);
    space.freeBytes = 600_000;
    expectRejoin(cluster);
  });

  it("begins if the leader's log fits, although the old log would not", () => {
    const cluster = withLargeLog('follower');
    const space = new LimitedSpace(cluster.disk(1), 300_000);
    // The cleaner would shrink the old log.
    cluster.restart(1, { 'log.cleaner.threads': '0' });
    expectRejoin(cluster);
    expect(space.refusedCount).toBe(0);
  });

  it('of unknown size is discarded before the disk is full, and is repeated only with more space', () => {
    const cluster = withLargeLog('leader');
    vi.spyOn(cluster.log(2), 'compaction', 'get').mockReturnValue('never');
    const space = new LimitedSpace(cluster.disk(1), 300_000);
    cluster.restart(1);
    cluster.runFor(15_000);
    expectWaiting(cluster, 1);
    expect(space.refusedCount).toBe(0);
    space.freeBytes = 600_000;
    expectRejoin(cluster);
  });

  it('that has stalled gives way when other files fill the disk', () => {
    const cluster = withLargeLog('leader');
    const space = new LimitedSpace(cluster.disk(1), 600_000);
    beginCopy(cluster);
    cluster.runUntil(() => space.freeBytes < 400_000, 'half of the copy');
    cluster.partition([1]);
    cluster.runFor(100);
    space.freeBytes = 5000;
    cluster.runFor(1000);
    expect(space.freeBytes).toBeGreaterThan(150_000);
    expect(cluster.log(1).isOffline).toBe(false);
  });

  it.each([
    'partition.metadata',
    '.log',
    '.timeindex',
    '.snapshot',
    'leader-epoch-checkpoint',
    'offset-gap-checkpoint',
  ])('fails alone if ENOSPC hits its %s file', (file) => {
    const cluster = withDeletedKey();
    const paths = new FailingPaths(cluster.disk(1) as SimDisk);
    paths.fail(new RegExp(`-delete/\\d*${file}$`), 'ENOSPC');
    cluster.restart(1);
    expectWaiting(cluster, 1);
    paths.repair();
    expectRejoin(cluster);
  });

  it('takes its log directory offline on any other I/O error', () => {
    const cluster = withDeletedKey();
    new FailingPaths(cluster.disk(1) as SimDisk).fail(/-delete\/\d+\.log$/, 'EIO');
    cluster.restart(1);
    expect(() => cluster.awaitInSync()).toThrow('EIO');
  });

  it('that a crash has interrupted is freed before the first write', () => {
    const cluster = withLargeLog('leader');
    const space = new LimitedSpace(cluster.disk(1), 600_000);
    beginCopy(cluster);
    cluster.runUntil(() => space.freeBytes < 400_000, 'half of the copy');
    cluster.kill(1);
    space.freeBytes = 0;
    cluster.restart(1);
    expectWaiting(cluster, 1);
  });
});

describe('a restart within file.delete.delay.ms', () => {
  function withRecords(nodes: number): DamageCluster {
    const cluster = new DamageCluster(nodes, {}, { 'internal.segment.bytes': '50000' });
    for (const key of LARGE_KEYS) cluster.append(-1, key);
    cluster.awaitInSync();
    return cluster;
  }

  /** Kills broker 1 once it has renamed its log, and returns the new name. */
  function killAfterRename(cluster: DamageCluster): string {
    cluster.runUntil(() => directoriesOf(cluster, 1)[0]!.endsWith('-delete'), 'the rename');
    cluster.kill(1);
    return directoriesOf(cluster, 1)[0]!;
  }

  function withDeletedTopic(): { cluster: DamageCluster; name: string } {
    const cluster = withRecords(1);
    requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
    return { cluster, name: killAfterRename(cluster) };
  }

  function start(cluster: DamageCluster, freeBytes: number): void {
    const space = new LimitedSpace(cluster.disk(1), freeBytes);
    cluster.restart(1);
    cluster.runUntil(() => cluster.node(1).sim.broker.isReady, 'the startup');
    expect(space.refusedCount).toBe(0);
  }

  it.each([0, 1e9])(
    'frees a deleted topic before the first write, with %d bytes free',
    (freeBytes) => {
      const { cluster } = withDeletedTopic();
      start(cluster, freeBytes);
      expect(directoriesOf(cluster, 1)).toEqual([]);
    },
  );

  it('fsyncs the rename before it removes a file', () => {
    const { cluster } = withDeletedTopic();
    const flush = vi.spyOn(cluster.disk(1), 'flushDirectorySync');
    const remove = vi.spyOn(cluster.disk(1), 'remove');
    start(cluster, 0);
    expect(flush).toHaveBeenNthCalledWith(1, '/data');
    expect(flush).toHaveBeenCalledBefore(remove);
  });

  it.each([
    ['frees', 0, 0],
    ['keeps', 1e9, 1],
  ])('%s a log that Apache Kafka has deleted, with %d bytes free', (_, freeBytes, count) => {
    const { cluster, name } = withDeletedTopic();
    cluster.disk(1).rename(`/data/${name}`, '/data/t-0.5f1c0b7e9d2a4c36b8e0a1d4f7c92e53-delete');
    start(cluster, freeBytes);
    expect(directoriesOf(cluster, 1)).toHaveLength(count);
  });

  it('keeps a replica that was reassigned away, even on a nearly full disk', () => {
    const cluster = withRecords(3);
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }];
    requestNode(cluster, 2, 'AlterPartitionReassignments', 0, { topics, timeoutMs: 5000 });
    const name = killAfterRename(cluster);
    start(cluster, 30_000);
    expect(directoriesOf(cluster, 1)).toEqual([name]);
  });
});
