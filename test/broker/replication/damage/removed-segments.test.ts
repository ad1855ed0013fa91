/** What happens after someone has removed the oldest segments of a log, for example to free space. */
import { describe, expect, it } from 'vitest';
import { offsetOfName } from '../../../../src/broker/log/file-names.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { EARLIEST_TIMESTAMP } from '../../../../src/protocol/list-offsets-timestamps.ts';
import { requestNode } from '../../../simulator/request-node.ts';
import { DamageCluster, DIRECTORY } from './damage-cluster.ts';

type Removal = 'all files' | '.log files' | 'contents' | 'contents and indexes';
const REMOVALS: Removal[] = ['all files', '.log files', 'contents', 'contents and indexes'];
const START_CHECKPOINT = '/data/log-start-offset-checkpoint';

function filled(nodes: number): DamageCluster {
  const cluster = new DamageCluster(nodes);
  cluster.fill(10);
  return cluster;
}

/** Removes a replica's oldest segments, and returns the base offset of the next one. */
function removeOldest(
  cluster: DamageCluster,
  nodeId: number,
  count: number,
  removal: Removal = 'all files',
): number {
  const disk = cluster.disk(nodeId);
  const names = disk.list(DIRECTORY).map(({ name }) => name);
  const endOffset = offsetOfName(names.filter((it) => it.endsWith('.log')).sort()[count]!);
  for (const name of names.filter((it) => offsetOfName(it) >= 0 && offsetOfName(it) < endOffset)) {
    if (['.log files', 'contents'].includes(removal) && !name.endsWith('.log')) continue;
    disk.remove(`${DIRECTORY}/${name}`);
    if (removal.startsWith('contents')) disk.close(disk.open(`${DIRECTORY}/${name}`, true));
  }
  disk.flushDirectorySync(DIRECTORY);
  return endOffset;
}

/** Checks what a consumer from the beginning gets. */
function expectRecordsFrom(cluster: DamageCluster, nodeId: number, startOffset: number): void {
  const { logStartOffset } = cluster.log(nodeId);
  for (const isCommitted of [true, false]) {
    const values = new Map([...cluster.expected(isCommitted)].filter(([it]) => it >= startOffset));
    expect(cluster.consume(nodeId, isCommitted, logStartOffset)).toEqual({ values, failed: [] });
  }
}

function expectLossBefore(cluster: DamageCluster, nodeId: number, endOffset: number): void {
  expect(cluster.findings(nodeId)).toEqual([
    expect.stringMatching(`^recordsMissing: .*offsets 0 to ${endOffset - 1}\\b`),
  ]);
}

function restart(cluster: DamageCluster, ...nodeIds: number[]): void {
  for (const nodeId of nodeIds) cluster.restart(nodeId);
  cluster.awaitInSync();
}

function deleteRecords(cluster: DamageCluster, offset: number): void {
  const topics = [{ name: 't', partitions: [{ offset }] }];
  requestNode(cluster, cluster.leaderId, 'DeleteRecords', 2, { topics, timeoutMs: 5000 });
}

describe.each(['stopCleanly', 'kill'] as const)('after %s', (stop) => {
  it.each(REMOVALS)(
    'an only replica without the %s of its oldest segments serves the rest',
    (removal) => {
      const cluster = filled(1);
      cluster[stop](1);
      const startOffset = removeOldest(cluster, 1, 2, removal);
      restart(cluster, 1);
      expectRecordsFrom(cluster, 1, startOffset);
      expectLossBefore(cluster, 1, startOffset);
      cluster.stopCleanly(1);
      restart(cluster, 1);
      expectRecordsFrom(cluster, 1, startOffset);
      expect(cluster.findings(1)).toEqual([]);
    },
  );

  it.each(REMOVALS)(
    'a replica without the %s of its oldest segments fetches them from a peer',
    (removal) => {
      const cluster = filled(3);
      cluster[stop](1);
      removeOldest(cluster, 1, 2, removal);
      restart(cluster, 1);
      cluster.electPreferred();
      for (const nodeId of [1, 2, 3]) expectRecordsFrom(cluster, nodeId, 0);
      cluster.awaitRepairs(1);
      expect(cluster.bytesOf(1)).toBe(cluster.bytesOf(2));
      expect(cluster.findings(1)).toEqual([]);
    },
  );
});

it('a running broker whose oldest segments are removed serves the rest', () => {
  const cluster = filled(1);
  const startOffset = removeOldest(cluster, 1, 2, '.log files');
  cluster.evict(1);
  cluster.log(1).closeIdleFiles();
  expect(cluster.fetchFrom(1, 0).errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE);
  expectRecordsFrom(cluster, 1, startOffset);
  expectLossBefore(cluster, 1, startOffset);
});

it('a running broker does not start a consumer in a removed segment, from where it would reset to the end', () => {
  const cluster = filled(1);
  const offset = removeOldest(cluster, 1, 2);
  cluster.log(1).closeIdleFiles();
  const topics = [{ name: 't', partitions: [{ timestamp: EARLIEST_TIMESTAMP }] }];
  const response = requestNode(cluster, 1, 'ListOffsets', 8, { replicaId: -1, topics });
  expect(response.topics[0]!.partitions).toMatchObject([{ offset }]);
  expectLossBefore(cluster, 1, offset);
});

it('records that a compacted log has given up are not logged as damaged or repaired', () => {
  const cluster = new DamageCluster(1, {}, { 'cleanup.policy': 'compact' });
  for (let i = 0; i < 40; i++) cluster.append(-1, `key ${i}`);
  cluster.stopCleanly(1);
  const offset = removeOldest(cluster, 1, 1);
  restart(cluster, 1);
  cluster.awaitRepairs(1);
  expectLossBefore(cluster, 1, offset);
  expect(JSON.stringify(cluster.node(1).sim.lines)).not.toMatch(/Repaired|damaged records/);
});

it('a killed broker notices the removal in a log that no checkpoint lists, as after a move', () => {
  const cluster = filled(1);
  cluster.kill(1);
  cluster.disk(1).remove('/data/topic-id-checkpoint');
  const offset = removeOldest(cluster, 1, 2);
  restart(cluster, 1);
  expectLossBefore(cluster, 1, offset);
});

it('fetched segments keep to segment.bytes, because a file cannot exceed 2 GiB', () => {
  const cluster = filled(3);
  cluster.stopCleanly(1);
  removeOldest(cluster, 1, 4);
  restart(cluster, 1);
  expectRecordsFrom(cluster, 1, 0);
  const sizes = cluster.log(1).segments.all.map(({ sizeBytes }) => sizeBytes);
  expect(Math.max(...sizes)).toBeLessThanOrEqual(2000);
});

it('a removed segment is fetched although the log starts inside one of its batches', () => {
  const cluster = filled(3);
  deleteRecords(cluster, 3);
  cluster.stopCleanly(1);
  removeOldest(cluster, 1, 2);
  restart(cluster, 1);
  cluster.awaitRepairs(1);
  expectRecordsFrom(cluster, 1, 3);
});

it('a replica does not fetch or miss the records that were deleted while it was stopped', () => {
  const cluster = filled(3);
  cluster.stopCleanly(1);
  cluster.awaitInSync();
  const startOffset = removeOldest(cluster, 1, 2) - 10;
  deleteRecords(cluster, startOffset);
  restart(cluster, 1);
  cluster.awaitRepairs(1);
  expectRecordsFrom(cluster, 1, startOffset);
  expect(cluster.findings(1)).toEqual([]);
});

it('the leader gives up only what every replica lacks, and only once all have responded', () => {
  const cluster = filled(3);
  for (const nodeId of [3, 2, 1]) cluster.stopCleanly(nodeId);
  const [, , startOffset] = [3, 2, 1].map((count, i) => removeOldest(cluster, i + 1, count));
  restart(cluster, 1, 2);
  cluster.runFor(5000);
  expect(cluster.log(cluster.leaderId).logStartOffset).toBe(0);
  expect(cluster.findings(cluster.leaderId).join()).toContain('broker 3 is down');
  const warning = 'removed first segments of t-0, because broker 3 does not respond';
  expect(cluster.node(cluster.leaderId).sim.linesWith(warning)).toHaveLength(1);
  restart(cluster, 3);
  for (const nodeId of [1, 2, 3]) cluster.awaitRepairs(nodeId);
  for (const nodeId of [1, 2, 3]) expectRecordsFrom(cluster, nodeId, startOffset!);
  expectLossBefore(cluster, cluster.leaderId, startOffset!);
});

it('a compacted log remembers its removed segments through a restart, and fetches them', () => {
  const cluster = new DamageCluster(3, {}, { 'cleanup.policy': 'compact' });
  for (let i = 0; i < 40; i++) cluster.append(-1, `key ${i}`);
  cluster.awaitInSync();
  cluster.stopCleanly(1);
  removeOldest(cluster, 1, 2);
  cluster.restart(1);
  const { partitions } = cluster.node(1).sim.broker;
  cluster.runUntil(() => partitions.find('t', 0) !== undefined, 'the opened log');
  cluster.kill(1, 'power');
  restart(cluster, 1);
  expectRecordsFrom(cluster, 1, 0);
});

it.each<[string, (cluster: DamageCluster) => void]>([
  ['the start checkpoint is missing', (cluster) => cluster.disk(1).remove(START_CHECKPOINT)],
  [
    'Apache Kafka has written the checkpoints',
    (cluster) => {
      const content = Buffer.from(`0\n1\nt 0 ${cluster.log(1).logEndOffset}\n`);
      cluster.disk(1).writeFileAtomic('/data/recovery-point-offset-checkpoint', content, true);
    },
  ],
])('a late first segment is no loss if %s', (_, change) => {
  const cluster = filled(1);
  cluster.stopCleanly(1);
  const startOffset = removeOldest(cluster, 1, 2);
  change(cluster);
  restart(cluster, 1);
  expectRecordsFrom(cluster, 1, startOffset);
  expect(cluster.findings(1)).toEqual([]);
});
