/** A follower sets aside what it truncates, and reports it if the records were committed. */
import { expect, it } from 'vitest';
import { requestNode } from '../../simulator/request-node.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { CLEANING } from './damage/compacted-cluster.ts';
import { logFilesIn, ReplicaCluster } from './replica-cluster.ts';

const BATCH_BYTES = batchOf(['a']).length;

function findingsOf(cluster: ReplicaCluster, nodeId: number): string[] {
  const findings = [...cluster.node(nodeId).sim.broker.findings.values()];
  return findings.filter(({ cause }) => cause === 'recordsSetAside').map((it) => it.sentence);
}

/** Returns a cluster in which leader 1 and follower 2 have committed `abcd`. */
function committed(properties: Record<string, string> = {}): ReplicaCluster {
  const cluster = new ReplicaCluster([1, 2], {}, properties);
  cluster.write(1, 'abcd');
  cluster.runUntil(() => cluster.log(2).highWatermark === 4, 'the high watermark');
  return cluster;
}

/** Returns the leader to an earlier state within its epoch, as restoring a virtual machine does. */
function rollBack(cluster: ReplicaCluster, offset: number, newValues = ''): void {
  const log = cluster.log(1);
  const { leader, leaderEpoch } = cluster.replica(1)!;
  log.truncateTo(offset, cluster.clock.wallMs);
  log.onLeaderEpoch(leaderEpoch);
  leader!.highWatermark = offset;
  leader!.find(2)!.logEndOffset = offset;
  for (const value of newValues) log.appendAsLeader(batchOf([value]), leaderEpoch, 0);
  cluster.runFor(1500);
}

/** Kills a leader that has not replicated `values`, and restarts it once `successor` leads. */
function failOver(
  cluster: ReplicaCluster,
  leader: number,
  successor: number,
  values: string,
): void {
  cluster.partition([leader]);
  cluster.write(leader, values, 1);
  cluster.kill(leader);
  cluster.heal();
  cluster.runUntil(() => cluster.replica(successor)!.leaderId === successor, 'the failover');
  cluster.restart(leader);
  cluster.runUntil(() => cluster.replica(leader)?.isrCount === 2, 'the full ISR');
}

it('a truncation after a failover is set aside and logged, without a finding', () => {
  const cluster = committed();
  failOver(cluster, 1, 2, 'xy');
  expect([cluster.stored(1), cluster.setAside(1)]).toEqual(['abcd', 'xy']);
  const { sim } = cluster.node(1);
  expect(sim.linesWith('Set aside offsets 4 to 5 of t-0')).toMatchObject([{ level: 'info' }]);
  expect(findingsOf(cluster, 1)).toEqual([]);
  expect(sim.broker.follower.truncations.committedCount).toBe(0);
});

/** Cuts leader 1 off while it appends `x` with these acks, and then `y` with `acks=all`. Returns once 2 leads. */
function depose(acks: number): ReplicaCluster {
  const cluster = committed();
  cluster.partition([1]);
  const connection = cluster.node(1).sim.connect();
  connection.sendAny('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['x']), acks));
  connection.sendAny('Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['y']), -1));
  cluster.runUntil(() => cluster.replica(2)!.leaderId === 2, 'the failover');
  expect(cluster.stored(1)).toBe('abcdxy');
  return cluster;
}

function rejoin(cluster: ReplicaCluster): void {
  cluster.heal();
  cluster.runUntil(() => cluster.replica(2)!.isrCount === 2, 'the full ISR');
  expect(cluster.stored(1)).toBe('abcd');
}

it('a former leader sets nothing aside that it has neither committed nor acknowledged, and needs no space', () => {
  const cluster = depose(-1);
  const { sim } = cluster.node(1);
  sim.disk.usableSpaceBytes = () => 10;
  rejoin(cluster);
  expect([cluster.setAside(1), sim.linesWith(' aside')]).toEqual(['', []]);
});

it.each([0, 1])('a former leader sets aside what it has accepted with acks=%i', (acks) => {
  const cluster = depose(acks);
  rejoin(cluster);
  expect(cluster.setAside(1)).toBe('xy');
});

it('a former leader sets aside what its successor may have committed and lost in a restart', () => {
  const cluster = depose(-1);
  const { leaderEpoch } = cluster.replica(2)!;
  cluster.kill(2, 'process');
  cluster.restart(2);
  const leadsAgain = () =>
    cluster.replica(2)?.leaderId === 2 && cluster.replica(2)!.leaderEpoch > leaderEpoch;
  cluster.runUntil(leadsAgain, 'another leader epoch');
  rejoin(cluster);
  expect(cluster.setAside(1)).toBe('xy');
});

it('records that a rolled-back disk lacks are set aside and reported until the files are moved away', () => {
  const cluster = committed();
  cluster.stopCleanly(2);
  cluster.stopCleanly(1);
  const { disk } = cluster.node(1).sim;
  disk.truncate(disk.open(logFilesIn(disk, '/data/t-0')[0]!, false), BATCH_BYTES);
  for (const name of ['recovery-point', 'replication'])
    disk.remove(`/data/${name}-offset-checkpoint`);
  cluster.restart(1);
  cluster.runUntil(() => cluster.replica(1)?.leaderId === 1, 'the leader with the older log');
  cluster.restart(2);
  cluster.runUntil(() => cluster.replica(2)?.isrCount === 2, 'the full ISR');
  expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['a', 'bcd']);
  const { sim } = cluster.node(2);
  expect(sim.linesWith('truncated committed records of t-0')).toMatchObject([{ level: 'error' }]);
  expect(sim.broker.follower.truncations.committedCount).toBe(1);
  cluster.kill(2, 'power');
  cluster.restart(2);
  cluster.setClockAhead(2, 8);
  cluster.runFor(11_000);
  expect(cluster.setAside(2)).toBe('bcd');
  expect(findingsOf(cluster, 2)).toEqual([expect.stringContaining('/data/*.t-0.')]);
  sim.disk.remove(logFilesIn(sim.disk, '/data')[0]!);
  cluster.runFor(10_000);
  expect(findingsOf(cluster, 2)).toEqual([]);
});

it('a follower that is ahead within the leader epoch sets aside the offsets that the leader has reused', () => {
  const cluster = committed();
  cluster.log(2).updateHighWatermark(0);
  rollBack(cluster, 1, 'X');
  expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['aX', 'bcd']);
  expect(findingsOf(cluster, 2)).toHaveLength(1);
});

it('a follower sets aside leader epochs that the cluster has forgotten', () => {
  const cluster = committed();
  failOver(cluster, 1, 2, '');
  cluster.log(1).appendAsLeader(batchOf(['x']), 9, 0);
  cluster.write(2, 'ef', 1);
  cluster.runFor(3000);
  expect([cluster.stored(1), cluster.setAside(1)]).toEqual(['abcdef', 'x']);
  expect(findingsOf(cluster, 1)).toHaveLength(1);
});

it('a follower whose log starts after the end of the leader restarts there, and sets aside no deleted record', () => {
  const cluster = committed();
  cluster.log(2).deleteRecordsBefore(3);
  rollBack(cluster, 1);
  expect(cluster.log(2).logEndOffset).toBe(1);
  cluster.write(1, 'X');
  expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['X', 'd']);
});

it('a follower sets aside the records after an offset gap before it copies them again', () => {
  const cluster = committed();
  cluster.log(2).roll(cluster.clock.wallMs);
  cluster.write(1, 'e');
  cluster.kill(2);
  const { disk } = cluster.node(2).sim;
  disk.truncate(disk.open(logFilesIn(disk, '/data/t-0')[0]!, false), BATCH_BYTES);
  cluster.restart(2);
  cluster.runUntil(() => cluster.stored(2) === 'abcde', 'the copy');
  expect([cluster.setAside(2), findingsOf(cluster, 2)]).toEqual(['e', []]);
});

it.each([
  ['reports', 4, [expect.stringContaining('up to offset 4, that the leader does not have')]],
  ['does not report', 5, []],
])(
  'a follower that restarts during the repair of a gap %s its last record',
  (_, leaderCount, findings) => {
    const cluster = committed();
    cluster.log(2).roll(cluster.clock.wallMs);
    cluster.write(1, 'e');
    for (const [nodeId, count] of [
      [2, 1],
      [1, leaderCount],
    ] as const) {
      cluster.kill(nodeId);
      const { disk } = cluster.node(nodeId).sim;
      disk.truncate(disk.open(logFilesIn(disk, '/data/t-0')[0]!, false), count * BATCH_BYTES);
      cluster.node(nodeId).sim.intactEpochs = [];
    }
    for (const nodeId of [1, 2]) cluster.restart(nodeId);
    cluster.runUntil(() => cluster.setAside(2) === 'e', 'the truncation');
    const findingsAfterRestart = (): string[] => {
      cluster.kill(2, 'power');
      cluster.restart(2);
      cluster.start().runUntil(() => cluster.replica(2)?.isrCount === 2, 'the full ISR');
      cluster.runFor(100);
      return findingsOf(cluster, 2);
    };
    expect(findingsAfterRestart()).toEqual(findings);
    expect(cluster.node(2).sim.disk.exists('/data/short-log-checkpoint')).toBe(false);
    expect(findingsAfterRestart()).toEqual([]);
  },
);

/**
 * Follower 2 loses `b`, and keeps `c` of the next leader epoch. While it is away, the leader's cleaner removes `c` because of
 * `d`, which the leader has written in the epoch of `c` or in a later one. Returns the follower's findings.
 */
function findingsAfterCompaction(isInSameEpoch: boolean): string[] {
  const configs = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' };
  const cluster = new ReplicaCluster([1, 2], configs, CLEANING);
  const write = (key: string, value: string): void => cluster.write(1, [{ key, value }]);
  const beginEpoch = (): void => {
    cluster.stopCleanly(1);
    cluster.restart(1);
    cluster.start().runUntil(() => cluster.replica(1)?.isrCount === 2, 'the full ISR');
    const election = { electionType: 0, topicPartitions: null, timeoutMs: 5000 };
    requestNode(cluster, 1, 'ElectLeaders', 2, election);
    cluster.runUntil(() => cluster.replica(1)!.leader !== null, 'the preferred leader');
  };
  write('first', 'a');
  write('second', 'b');
  beginEpoch();
  cluster.log(2).roll(cluster.clock.wallMs);
  write('key', 'c');
  cluster.kill(2);
  const { disk } = cluster.node(2).sim;
  const [path] = logFilesIn(disk, '/data/t-0');
  disk.truncate(disk.open(path!, false), batchOf([{ key: 'first', value: 'a' }]).length);
  if (isInSameEpoch) cluster.write(1, [{ key: 'key', value: 'd' }], 1);
  cluster.runUntil(() => cluster.replica(1)!.isrCount === 1, 'the shrunk ISR');
  cluster.stopCleanly(1);
  cluster.restart(1);
  cluster.start().runUntil(() => cluster.replica(1)?.leader != null, 'the next epoch');
  if (!isInSameEpoch) write('key', 'd');
  cluster.log(1).roll(cluster.clock.wallMs);
  cluster.runUntil(() => cluster.stored(1) === 'abd', 'the compaction');
  cluster.restart(2);
  cluster.start().runUntil(() => cluster.replica(2)?.isrCount === 2, 'the full ISR');
  expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['abd', 'c']);
  return findingsOf(cluster, 2);
}

it('a follower does not report a compacted record after a gap if the leader has a later one of its epoch', () => {
  expect(findingsAfterCompaction(true)).toEqual([]);
});

it('a follower does not claim that a record after a gap is lost if compaction has removed its whole epoch', () => {
  expect(findingsAfterCompaction(false)).toEqual([
    expect.stringContaining(
      'offset 2, that the leader does not have, perhaps because it has compacted them',
    ),
  ]);
});

it('routine truncations do not evict committed records from odradek.set.aside.bytes', () => {
  const cluster = committed({ 'odradek.set.aside.bytes': String(3 * BATCH_BYTES) });
  rollBack(cluster, 2);
  failOver(cluster, 1, 2, '');
  failOver(cluster, 2, 1, 'xy');
  cluster.runFor(100);
  expect(cluster.setAside(2)).toBe('cd');
  expect(cluster.node(2).sim.linesWith('odradek.set.aside.bytes is exceeded')).toHaveLength(1);
});

it('committed records that exceed odradek.set.aside.bytes are reported as lost', () => {
  const cluster = committed({ 'odradek.set.aside.bytes': '0' });
  rollBack(cluster, 2);
  expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['ab', '']);
  expect(findingsOf(cluster, 2)).toEqual([expect.stringContaining('None is kept')]);
});

it.each(['odradek.set.aside.ms has passed', 'the topic was deleted'])(
  'records that were set aside are deleted when %s',
  (reason) => {
    const cluster = committed({ 'odradek.set.aside.ms': '5000' });
    rollBack(cluster, 0);
    expect(cluster.setAside(2)).toBe('abcd');
    if (reason.includes('topic')) {
      requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
    }
    cluster.runUntil(() => cluster.setAside(2) === '', 'the deletion');
    expect(cluster.node(2).sim.linesWith(reason)).toMatchObject([{ level: 'warn' }]);
    expect(findingsOf(cluster, 2)).toEqual([]);
  },
);

it.each([10, 600])(
  'a follower with %i free bytes and a reserve of 600 keeps its log and warns until there is space',
  (freeBytes) => {
    const cluster = committed();
    const { disk, lines } = cluster.node(2).sim;
    disk.totalSpaceBytes = () => 12_000;
    disk.usableSpaceBytes = () => freeBytes;
    rollBack(cluster, 2);
    expect(cluster.stored(2)).toBe('abcd');
    expect(JSON.stringify(lines)).toContain('the disk is too full to set aside');
    disk.usableSpaceBytes = () => 1000;
    cluster.runFor(1500);
    expect([cluster.stored(2), cluster.setAside(2)]).toEqual(['ab', 'cd']);
  },
);
