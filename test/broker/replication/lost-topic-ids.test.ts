/** A directory without a topic id becomes stray. Its replica reports the records that the partition has lost with it. */
import { expect, it } from 'vitest';
import { FINDINGS_PAGE } from '../../../src/broker/core/why/node-facts.ts';
import { factsPage } from '../../../src/broker/server/diagnostics/node-facts.ts';
import { EVERYTHING } from '../../../src/broker/server/diagnostics/visibility.ts';
import type { SimCluster } from '../../simulator/sim-cluster.ts';
import {
  clusterWithRecords,
  consume,
  findingsOf,
  produce,
  start,
  VALUES,
} from './recovery-cluster.ts';

const HIGH_WATERMARK_CHECKPOINT_MS = 5000;

const withTwoReplicas = (): SimCluster =>
  clusterWithRecords([1, 2], { 'min.insync.replicas': '1' });

function loseTopicId(cluster: SimCluster, nodeId: number): void {
  cluster.kill(nodeId);
  const { disk } = cluster.node(nodeId).sim;
  for (const name of ['t-0/partition.metadata', 'topic-id-checkpoint'])
    disk.remove(`/data/${name}`);
}

function lossesOf(cluster: SimCluster): string[] {
  cluster.runFor(500);
  const causes = ['recordsSetAside', 'recordsMissing'];
  return [1, 2].flatMap((nodeId) => causes.flatMap((it) => findingsOf(cluster, nodeId, it)));
}

/** Broker 1 is down, and has these uncommitted records from offset 3 on. Broker 2 has acknowledged `d` there. */
function withOneInSyncReplica(uncommitted: string[]): SimCluster {
  const cluster = withTwoReplicas();
  cluster.partition([1]);
  for (const value of uncommitted) produce(cluster, 1, value, 1);
  cluster.kill(1);
  cluster.heal();
  produce(cluster, 2, 'd');
  return cluster;
}

const REPORT = [expect.stringMatching(/records of t-0, up to offset 3,.* stray directory/)];

it.each([
  ['uncommitted records at the same offsets', ['x', 'y'], HIGH_WATERMARK_CHECKPOINT_MS],
  ['a shorter log, and no checkpoint covers the rest', [], 0],
])(
  'the only in-sync replica reports its records if the elected one has %s',
  (_, uncommitted, idleMs) => {
    const cluster = withOneInSyncReplica(uncommitted);
    cluster.runFor(idleMs);
    loseTopicId(cluster, 2);
    start(cluster, 1, 2);
    expect(consume(cluster, 2)).toEqual([...VALUES, ...uncommitted]);
    expect(lossesOf(cluster)).toEqual(REPORT);
  },
);

it("a finding's fields about its records stay on the node", () => {
  const cluster = withOneInSyncReplica([]);
  loseTopicId(cluster, 2);
  start(cluster, 1, 2);
  consume(cluster, 2);
  expect(lossesOf(cluster)).toEqual(REPORT);
  const { broker } = cluster.node(2).sim;
  const [raised] = broker.findings.values();
  expect(raised!.records).toMatchObject({ partition: 't-0', lastOffset: 3 });
  const page = factsPage(broker, FINDINGS_PAGE, broker.nowMs, broker.wallMs, EVERYTHING);
  expect(page.findings).toEqual([{ cause: 'recordsSetAside', sentence: REPORT[0], topic: 't' }]);
});

it('the report outlasts a power loss before the election', () => {
  const cluster = withOneInSyncReplica(['x', 'y']);
  loseTopicId(cluster, 2);
  start(cluster, 2);
  cluster.kill(2, 'power');
  start(cluster, 1, 2);
  expect(consume(cluster, 2)).toEqual([...VALUES, 'x', 'y']);
  expect(lossesOf(cluster)).toEqual(REPORT);
});

it.each([
  ['leader', 1],
  ['follower', 2],
])('a %s without its topic id reports nothing if its records return', (_, nodeId) => {
  const cluster = withTwoReplicas();
  loseTopicId(cluster, nodeId);
  start(cluster, nodeId);
  expect(cluster.node(nodeId).sim.linesWith('marking it as stray')).toHaveLength(1);
  expect(consume(cluster, 2)).toEqual(VALUES);
  expect(lossesOf(cluster)).toEqual([]);
});
