/** Whole nodes whose metadata histories fork, because voters continue from an older copy of their disks. */
import { describe, expect, it, vi } from 'vitest';
import { HaltError } from '../../../src/base/halt.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';

const ALL = [1, 2, 3];
const METADATA = '/data/__cluster_metadata-0';
const COMMITTED_OFFSET = `${METADATA}/committed-offset`;
const BACKUP = { 'log.dirs': '/backup' };
const SNAPSHOTS = { 'metadata.log.max.record.bytes.between.snapshots': '200' };
const HALT = expect.objectContaining({
  name: HaltError.name,
  message: expect.stringMatching(/another metadata history.*restored or rolled back.*To recover/),
});

const diskOf = (cluster: SimCluster, nodeId: number) => cluster.node(nodeId).sim.disk;
const brokerOf = (cluster: SimCluster, nodeId: number) => cluster.node(nodeId).sim.broker;

function copy(disk: Disk, from: string, to: string): void {
  disk.makeDirectory(to);
  for (const { name, isDirectory } of disk.list(from)) {
    if (isDirectory) copy(disk, `${from}/${name}`, `${to}/${name}`);
    else disk.writeFileAtomic(`${to}/${name}`, disk.readFile(`${from}/${name}`)!, true);
  }
}

/** Starts the nodes, commits a new topic on all of them, and kills them. */
function live(cluster: SimCluster, nodeIds: number[], topic: string, changed = {}): void {
  for (const nodeId of nodeIds) cluster.restart(nodeId, changed);
  cluster.start();
  createSimClusterTopic(cluster, nodeIds[0]!, topic, { replicas: [nodeIds] });
  const hasTopic = (nodeId: number) => brokerOf(cluster, nodeId).image.topicsByName.has(topic);
  cluster.runUntil(() => nodeIds.every(hasTopic), 'the topic');
  cluster.runFor(100);
  for (const nodeId of nodeIds) cluster.kill(nodeId);
}

/** Returns a stopped cluster with a backup of each node, and with the topic `late` only outside the backups. */
function backedUpCluster(properties: Record<string, string> = {}): SimCluster {
  const cluster = new SimCluster({ properties });
  live(cluster, ALL, 'early');
  for (const nodeId of ALL) copy(diskOf(cluster, nodeId), '/data', '/backup');
  live(cluster, ALL, 'late');
  return cluster;
}

function expectNode3ToHalt(cluster: SimCluster): void {
  const disk = diskOf(cluster, 3);
  const stored = () => [
    disk.readFile(`${METADATA}/${'0'.repeat(20)}.log`)!.toString('hex'),
    disk.list('/data').flatMap(({ name, isDirectory }) => (isDirectory ? [name] : [])),
  ];
  const before = stored();
  cluster.restart(3);
  expect(() => cluster.runFor(8000)).toThrow(HALT);
  cluster.kill(3);
  expect(stored()).toEqual(before);
  expect(before[1]).toContain('late-0');
  cluster.runUntil(() => cluster.findController() !== undefined, 'a leader of the restored voters');
}

describe('two of three voters are restored from a backup', () => {
  it.each([
    ['with a shorter log in the same epoch', 0, {}],
    ['with a longer log in later epochs', 3, {}],
    ['with snapshots', 1, SNAPSHOTS],
  ])('the third halts unchanged beside a quorum %s', (_, restartCount, properties) => {
    const cluster = backedUpCluster(properties);
    for (let i = 0; i < restartCount; i++) live(cluster, [1, 2], `other${i}`, BACKUP);
    for (const nodeId of [1, 2]) cluster.restart(nodeId, BACKUP);
    expectNode3ToHalt(cluster.start());
  });

  it('the third halts beside a quorum of an earlier epoch, instead of taking it over', () => {
    const cluster = backedUpCluster();
    for (const topic of ['later', 'latest']) live(cluster, ALL, topic);
    for (const nodeId of [1, 2]) cluster.restart(nodeId, BACKUP);
    expectNode3ToHalt(cluster.start());
  });

  it('the third halts even if it has lost its committed-offset file', () => {
    const cluster = backedUpCluster();
    diskOf(cluster, 3).remove(COMMITTED_OFFSET);
    for (const nodeId of [1, 2]) cluster.restart(nodeId, BACKUP);
    expectNode3ToHalt(cluster.start());
  });
});

describe('a fork at the end of an epoch', () => {
  it('a voter halts rather than truncate what it had applied, if a stale voter leads', () => {
    const cluster = new SimCluster().start();
    cluster.runFor(100);
    copy(diskOf(cluster, 1), '/data', '/backup');
    copy(diskOf(cluster, 2), '/data', '/backup');
    createSimClusterTopic(cluster, 3, 'late', { replicas: [ALL] });
    cluster.runFor(100);
    for (const nodeId of ALL) cluster.kill(nodeId);
    for (const nodeId of [1, 2]) cluster.restart(nodeId, BACKUP);
    expectNode3ToHalt(cluster.start());
  });
});

describe('histories that have not forked', () => {
  it.each([
    ['all nodes are restored', ALL, ['early']],
    ['one node is restored', [1], ['early', 'late']],
  ])('no node halts if %s', (_, restoredIds, topics) => {
    const cluster = backedUpCluster();
    for (const nodeId of [3, 2, 1])
      cluster.restart(nodeId, restoredIds.includes(nodeId) ? BACKUP : {});
    cluster.start().runFor(3000);
    for (const nodeId of ALL)
      expect([...brokerOf(cluster, nodeId).image.topicsByName.keys()]).toEqual(topics);
  });

  it.each([
    ['is empty', () => ''],
    ['is torn', (text: string) => text.slice(0, 25)],
    ['names a record beyond the log', (text: string) => `00000000000000999999${text.slice(20)}`],
  ])('a node ignores a committed-offset file that %s', (_, damage) => {
    const cluster = backedUpCluster();
    const disk = diskOf(cluster, 3);
    const text = damage(String(disk.readFile(COMMITTED_OFFSET)));
    disk.writeFileAtomic(COMMITTED_OFFSET, Buffer.from(text), true);
    live(cluster, ALL, 'next');
    expect(String(disk.readFile(COMMITTED_OFFSET))).toMatch(/^0{17}\d{3} \d{10} \d{10}\n$/);
  });
});

it('a node that cannot write committed-offset warns once, and keeps running', () => {
  const cluster = new SimCluster().start();
  const { sim } = cluster.node(3);
  const open = sim.disk.open.bind(sim.disk);
  vi.spyOn(sim.disk, 'open').mockImplementation((path, create) => {
    if (path === COMMITTED_OFFSET) throw new Error('EACCES');
    return open(path, create);
  });
  for (const topic of ['a', 'b']) createSimClusterTopic(cluster, 3, topic);
  expect(sim.linesWith(`cannot write ${COMMITTED_OFFSET}`)).toMatchObject([{ level: 'warn' }]);
});
