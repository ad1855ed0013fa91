/** Startup, elections and the quorum suspect no loss after what operators do every day. */
import { describe, expect, it } from 'vitest';
import { requestNode } from '../../simulator/request-node.ts';
import { alarmsOf, QuietCluster, reassign } from './quiet-cluster.ts';

const PROPERTIES = {
  'log.dirs': '/data,/second',
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '100',
  'log.cleaner.backoff.ms': '100',
  'log.flush.offset.checkpoint.interval.ms': '200',
  'replica.high.watermark.checkpoint.interval.ms': '200',
  'metadata.log.max.record.bytes.between.snapshots': '1500',
  'odradek.read.trust.ms': '0',
};

function idsOf({ nodes }: QuietCluster): number[] {
  return nodes.map(({ nodeId }) => nodeId);
}

/** Returns a cluster whose checkpoints cover three records, in a segment each. */
function withRecords(nodes: number, replicas?: number[], configs = {}): QuietCluster {
  const cluster = new QuietCluster({ nodes, properties: PROPERTIES });
  cluster
    .create(replicas ?? idsOf(cluster), { 'internal.segment.bytes': '100', ...configs })
    .write('abc');
  cluster.runFor(600);
  return cluster;
}

function configure(cluster: QuietCluster, name: string, value: string): void {
  const resources = [{ resourceType: 2, resourceName: 't', configs: [{ name, value }] }];
  const { responses } = requestNode(cluster, 1, 'IncrementalAlterConfigs', 1, { resources });
  expect(responses[0]!.errorMessage).toBeNull();
}

function recreate(cluster: QuietCluster): void {
  requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  cluster.create(idsOf(cluster));
}

function deleteRecords(cluster: QuietCluster): void {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }];
  requestNode(cluster, 1, 'DeleteRecords', 2, { topics, timeoutMs: 5000 });
  expect(cluster.log(1).logStartOffset).toBe(3);
}

function expire(cluster: QuietCluster): void {
  configure(cluster, 'retention.ms', '1');
  cluster.runUntil(
    () => cluster.nodes.every((it) => !it.isUp || cluster.log(it.nodeId).sizeBytes === 0),
    'retention on every replica',
  );
  configure(cluster, 'retention.ms', '-1');
}

function compactForAWhile(cluster: QuietCluster): void {
  const { sizeBytes } = cluster.log(1);
  configure(cluster, 'min.compaction.lag.ms', '100');
  configure(cluster, 'cleanup.policy', 'compact');
  cluster.runUntil(
    () => idsOf(cluster).every((it) => cluster.log(it).sizeBytes < sizeBytes),
    'compaction on every replica',
  );
  configure(cluster, 'cleanup.policy', 'delete');
}

function move(cluster: QuietCluster): void {
  const path = cluster.log(1).logDirectory.path === '/data' ? '/second' : '/data';
  requestNode(cluster, 1, 'AlterReplicaLogDirs', 2, {
    dirs: [{ path, topics: [{ name: 't', partitions: [0] }] }],
  });
  cluster.runUntil(() => cluster.log(1).logDirectory.path === path, 'the move');
}

function expectQuiet(cluster: QuietCluster, endOffset: number): void {
  expect(cluster.read(endOffset)).toBe('');
  cluster.write('z');
  expect(cluster.read(endOffset)).toBe('z');
  expect(alarmsOf(cluster)).toEqual([]);
}

describe.each([
  ['a topic was recreated', recreate, 0],
  ['DeleteRecords', deleteRecords, 3],
  ['retention', expire, 3],
  ['a period of compaction', compactForAWhile, 3],
  ['a move to another log directory', move, 3],
])('right after %s', (_, change, endOffset) => {
  it.each([1, 3])('a rolling restart of %i node(s) raises no alarm', (nodes) => {
    const cluster = withRecords(nodes);
    change(cluster);
    cluster.roll();
    expectQuiet(cluster, endOffset);
  });

  it('a killed single node raises no alarm', () => {
    const cluster = withRecords(1);
    change(cluster);
    cluster.restart(1);
    expectQuiet(cluster, endOffset);
  });
});

it.each([
  ['DeleteRecords', deleteRecords],
  ['retention', expire],
])('a follower that was stopped during %s raises no alarm', (_, change) => {
  const cluster = withRecords(3);
  cluster.stopCleanly(3);
  cluster.write('d');
  change(cluster);
  cluster.restart(3);
  cluster.settle();
  cluster.roll();
  expectQuiet(cluster, 4);
});

it('a replica that is reassigned away and back raises no alarm', () => {
  const cluster = withRecords(3, [2]);
  for (const nodeId of [3, 2]) {
    reassign(cluster, [nodeId]);
    expect(cluster.settle()).toBe(nodeId);
    cluster.roll();
  }
  expectQuiet(cluster, 3);
});

it('a broker that is stopped during its startup is not taken for a restored backup', () => {
  const cluster = withRecords(3, [3]);
  for (const isRegistered of [false, true]) {
    cluster.stopCleanly(3);
    cluster.restart(3);
    cluster.runUntil(() => !isRegistered || cluster.broker(3).brokerEpoch >= 0, 'the registration');
    cluster.stopCleanly(3);
    cluster.restart(3);
    cluster.settle();
  }
  expectQuiet(cluster, 3);
});

it('a partition whose replicas were stopped gracefully does not wait for all of them', () => {
  const cluster = new QuietCluster({ nodes: 5 }).create([4, 5], { 'min.insync.replicas': '2' });
  cluster.write('abc');
  for (const nodeId of [4, 5]) cluster.stopCleanly(nodeId);
  // After a reboot, only the record of the clean shutdown speaks for the replica.
  cluster.node(4).sim.intactEpochs = [];
  cluster.restart(4);
  expect(cluster.settle()).toBe(4);
  expect(alarmsOf(cluster)).toEqual([]);
});

it('a voter that has missed the first election counts once it has started', () => {
  const cluster = new QuietCluster();
  cluster.kill(3);
  cluster.create([1, 2]).restart(3);
  // The leader has rightly warned about the absent voter.
  for (const { sim } of cluster.start().nodes) sim.lines.length = 0;
  // A leader that stops gracefully would still vote.
  cluster.kill(cluster.findController()!.nodeId);
  cluster.runUntil(() => cluster.findController() !== undefined, 'the next controller');
  expectQuiet(cluster, 0);
});

it('a cluster whose idle processes were all killed raises no alarm', () => {
  const cluster = withRecords(3);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
  cluster.settle();
  expectQuiet(cluster, 3);
});
