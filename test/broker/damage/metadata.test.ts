/** Damaged metadata logs, snapshots and votes in cases where timing or a second failure matters. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import type { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { repairFiles } from '../../../src/broker/runtime/offline/repair-directory.ts';
import { checkMetadata } from '../../../src/broker/storage/metadata-check.ts';
import { batchPositions, damageFile, flipBits } from '../../simulator/file-damage.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';
import { filesOf, METADATA } from './busy-cluster.ts';

const LOG = `${METADATA}/00000000000000000000.log`;
const SNAPSHOTS = { 'metadata.log.max.record.bytes.between.snapshots': '1000' };
const QUIET = { 'metadata.max.idle.interval.ms': '0' };

const brokerOf = (cluster: SimCluster, id: number) => cluster.node(id).sim.broker;
const diskOf = (cluster: SimCluster, id: number) => cluster.node(id).sim.disk as MemoryDisk;
const hasTopic = (cluster: SimCluster, id: number) =>
  brokerOf(cluster, id).image.topicsByName.has('precious');

function positionOf(disk: SimBroker['disk'], text: string): number {
  const content = disk.readFile(LOG)!;
  return batchPositions(content).findLast((at) => at < content.indexOf(text))!;
}

function snapshotsOf(disk: SimBroker['disk']): string[] {
  return filesOf(disk, METADATA)
    .filter((path) => path.endsWith('.checkpoint'))
    .sort();
}

/** Returns a killed cluster in which only the voters `a` and `b` have the committed topic `precious`. */
function committedOnTwo(): { cluster: SimCluster; a: number; b: number; behind: number } {
  const cluster = new SimCluster({ properties: QUIET }).start();
  const a = cluster.findController()!.nodeId;
  const [b, behind] = [1, 2, 3].filter((id) => id !== a) as [number, number];
  cluster.kill(behind);
  createSimClusterTopic(cluster, a, 'precious', { replicas: [[a, b]] });
  for (const id of [a, b]) cluster.kill(id);
  return { cluster, a, b, behind };
}

describe('a voter that has lost committed records', () => {
  it.each<[string, (disk: MemoryDisk, at: number) => void]>([
    ['a flipped bit', (disk: MemoryDisk, at: number) => flipBits(disk, LOG, at + 70, 1)],
    [
      'a truncation between batches',
      (disk: MemoryDisk, at: number) => disk.truncate(disk.open(LOG, false), at),
    ],
    ['a removal', (disk: MemoryDisk) => disk.remove(LOG)],
  ])('to %s elects no leader with a voter that never had them', (_, damage) => {
    const { cluster, a, b, behind } = committedOnTwo();
    damage(diskOf(cluster, b), positionOf(diskOf(cluster, b), 'precious'));
    for (const id of [b, behind]) cluster.restart(id);
    expect(
      cluster.node(b).sim.linesWith('will be fetched from the quorum again')[0]!.message,
    ).toContain(METADATA);
    // A second restart finds no damage, and must still remember the loss.
    cluster.restart(b);
    cluster.runFor(5000);
    expect(cluster.findController()).toBeUndefined();
    expect([...brokerOf(cluster, b).findings.values()]).toEqual([
      { cause: 'notVoter', sentence: expect.stringContaining('has lost metadata records') },
    ]);
    cluster.restart(a);
    cluster.runUntil(() => [1, 2, 3].every((id) => hasTopic(cluster, id)), 'the topic');
    cluster.runUntil(() => brokerOf(cluster, b).quorum.missingVote === null, 'the vote');
    cluster.kill(a);
    cluster.runUntil(() => cluster.findController() !== undefined, 'a leader without the third');
  });

  it('blocks even a unanimous election if no copy is left, until an operator accepts the loss', () => {
    const { cluster, a, b } = committedOnTwo();
    for (const id of [a, b])
      flipBits(diskOf(cluster, id), LOG, positionOf(diskOf(cluster, id), 'precious') + 70, 1);
    for (const id of [1, 2, 3]) cluster.restart(id);
    cluster.runFor(5000);
    expect(cluster.findController()).toBeUndefined();
    for (const id of [a, b]) {
      cluster.kill(id);
      repairFiles(diskOf(cluster, id), '/data');
      cluster.restart(id);
    }
    cluster.start();
    expect(hasTopic(cluster, a)).toBe(false);
  });
});

it('a voter with a damaged quorum-state counts only after it has caught up', () => {
  const { cluster, a, b, behind } = committedOnTwo();
  const path = `${METADATA}/quorum-state`;
  flipBits(
    diskOf(cluster, b),
    path,
    diskOf(cluster, b).readFile(path)!.indexOf('"leaderEpoch":') + 14,
    1,
  );
  for (const id of [b, behind]) cluster.restart(id);
  expect(cluster.node(b).sim.linesWith(`${path} is damaged`)).toHaveLength(1);
  cluster.runFor(5000);
  expect(cluster.findController()).toBeUndefined();
  cluster.restart(a);
  cluster.runUntil(() => brokerOf(cluster, b).quorum.missingVote === null, 'the vote');
});

describe('a running leader', () => {
  function joinEmpty(cluster: SimCluster, leader: number, path: string): void {
    const joiner = (leader % 3) + 1;
    cluster.restart(joiner, { 'log.dirs': '/empty' });
    cluster.runUntil(() => hasTopic(cluster, joiner), 'the metadata on the new disk');
    expect(cluster.findController()!.nodeId).toBe(leader);
    const [line, ...others] = cluster
      .node(leader)
      .sim.linesWith('replacing it with a new snapshot');
    expect(line!.message).toContain(path);
    expect(others).toEqual([]);
  }

  it.each(['flip', 'truncate', 'remove'] as const)(
    'writes a damaged snapshot again for a new node: %s',
    (kind) => {
      const cluster = new SimCluster({ properties: { ...SNAPSHOTS, ...QUIET } }).start();
      createSimClusterTopic(cluster, 1, 'precious', { replicas: [[1, 2, 3]] });
      cluster.runFor(1000);
      const leader = cluster.findController()!.nodeId;
      const path = snapshotsOf(diskOf(cluster, leader)).at(-1)!;
      damageFile(diskOf(cluster, leader), path, kind, new Prng(1));
      joinEmpty(cluster, leader, path);
    },
  );

  it.each<[string, number]>([
    ['a record', 70],
    ['a base offset', 7],
    ['a leader epoch', 15],
  ])('replaces a log in which %s is damaged with a snapshot', (_, at) => {
    const cluster = new SimCluster({ properties: QUIET }).start();
    createSimClusterTopic(cluster, 1, 'precious', { replicas: [[1, 2, 3]] });
    // After a restart, the leader reads its log from the disk.
    for (const id of [1, 2, 3]) cluster.kill(id);
    for (const id of [1, 2, 3]) cluster.restart(id);
    cluster.start();
    const leader = cluster.findController()!.nodeId;
    const disk = diskOf(cluster, leader);
    flipBits(disk, LOG, positionOf(disk, 'precious') + at, 2);
    const { logs } = brokerOf(cluster, leader);
    logs.store.coldReads.forget(logs.findLog('__cluster_metadata', 0)!);
    joinEmpty(cluster, leader, LOG);
    cluster.restart(leader);
    cluster.start();
    expect(hasTopic(cluster, leader)).toBe(true);
  });
});

describe('a single node', () => {
  function withTopics(properties: Record<string, string> = {}, disk?: SimDisk): SimBroker {
    const sim = new SimBroker({ properties: { ...QUIET, ...properties }, ...(disk && { disk }) });
    for (const name of ['first', 'precious', 'third']) createSimTopic(sim, sim.connect(), name, 1);
    return sim;
  }
  const topicsOf = (sim: SimBroker): string[] => [...sim.broker.image.topicsByName.keys()];

  it.each(['clean', 'kill'])(
    'changes nothing and names the next step if it has lost records: %s',
    (stop) => {
      const sim = withTopics();
      if (stop === 'clean') sim.stop();
      flipBits(sim.disk, LOG, positionOf(sim.disk, 'precious') + 70, 1);
      const read = () => filesOf(sim.disk).map((path) => sim.disk.readFile(path));
      const before = read();
      expect(() => sim.revive()).toThrow(
        /0\.log is damaged: offsets \d+ to .*odradek verify --repair \/data/,
      );
      expect(read()).toEqual(before);
      repairFiles(sim.disk, '/data');
      sim.revive();
      expect(topicsOf(sim)).toEqual(['first']);
      expect(sim.disk.readFile(`${LOG}.damaged`)!.includes('third')).toBe(true);
    },
  );

  it('finds a flipped bit after a kill even without flushed-offset, which Apache Kafka does not write', () => {
    const sim = withTopics();
    sim.disk.remove(`${METADATA}/flushed-offset`);
    flipBits(sim.disk, LOG, positionOf(sim.disk, 'precious') + 70, 1);
    expect(() => sim.revive()).toThrow(`${LOG} is damaged`);
  });

  it('loses nothing to damage that a snapshot covers, wherever a crash interrupts the repair', () => {
    for (let changeCount = 0, isDone = false; !isDone; changeCount++) {
      const disk = new SimDisk(new Prng(changeCount), {
        writeLaterProbability: 0,
        delayMax: 0,
        losesDirectoryChanges: true,
      });
      const sim = withTopics({ 'metadata.log.max.record.bytes.between.snapshots': '700' }, disk);
      const { snapshotEndOffset, end } = checkMetadata(disk, '/data', true)!;
      expect(snapshotEndOffset).toBeGreaterThan(0);
      expect(end.endOffset).toBeGreaterThan(snapshotEndOffset);
      sim.crash('process');
      flipBits(disk, LOG, 70, 1);
      disk.stopAfter(changeCount);
      expect(() => sim.revive()).toThrow();
      isDone = !disk.exists(LOG);
      sim.crash('power');
      sim.revive();
      expect(topicsOf(sim)).toEqual(['first', 'precious', 'third']);
    }
  });

  it('corrects any flipped bit of meta.properties', () => {
    const sim = withTopics();
    const path = '/data/meta.properties';
    const before = sim.disk.readFile(path)!;
    for (const text of ['node.id=', 'directory.id=', 'cluster.id=']) {
      for (const at of [0, text.length]) {
        sim.stop();
        flipBits(sim.disk, path, before.indexOf(text) + at, 2);
        sim.revive();
        expect(sim.disk.readFile(path)).toEqual(before);
      }
    }
  });

  it('accepts an edited meta.properties with a warning', () => {
    const sim = withTopics();
    const path = '/data/meta.properties';
    sim.stop();
    const edited = String(sim.disk.readFile(path)).replace(/cluster.id=.*/, 'cluster.id=other');
    sim.disk.writeFileAtomic(path, Buffer.from(edited), true);
    sim.revive();
    expect(sim.broker.storage.clusterId).toBe('other');
    expect(sim.linesWith(`${path} does not match its checksum`)).toHaveLength(1);
  });
});
