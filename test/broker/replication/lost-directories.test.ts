/** Tests the elections and findings after a log directory was replaced or emptied. */
import { describe, expect, it } from 'vitest';
import { readTree, removeTree, writeTree } from '../../simulator/cluster/files.ts';
import { requestNode } from '../../simulator/request-node.ts';
import type { SimCluster } from '../../simulator/sim-cluster.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import {
  awaitWarning,
  clusterWithRecords,
  consume,
  electUncleanly,
  findingsOf,
  keepRecords,
  killAll,
  partitionOf,
  produce,
  SEGMENT,
  start,
  startWithoutReports,
  VALUES,
  whyOffline,
} from './recovery-cluster.ts';

describe('a replica whose log directory is gone', () => {
  function withoutTheVolume(properties = {}) {
    const cluster = clusterWithRecords([1], {}, properties);
    cluster.kill(1, 'power');
    cluster.node(1).sim.disk.rename('/data', '/unmounted');
    return cluster;
  }

  it.each([
    ['with ELR', {}],
    ['without ELR', { 'odradek.kafka.version': '3.9' }],
    ['without directory ids', { 'odradek.kafka.version': '3.6' }],
  ])(
    'continues in a new leader epoch if it was the only one, and reports the loss, %s',
    (_, properties) => {
      const cluster = withoutTheVolume(properties);
      start(cluster, 1);
      cluster.runFor(1000);
      expect(partitionOf(cluster)).toMatchObject({ leader: 1, leaderEpoch: 2 });
      produce(cluster, 1, 'new');
      expect(consume(cluster, 1)).toEqual(['new']);
      expect(findingsOf(cluster, 1, 'recordsMissing')).toEqual([
        expect.stringMatching(/leads t-0 with an empty log.* from 0 on are assigned again/),
      ]);
    },
  );

  it('continues if the only one is on a broker that sends no reports, and the controller warns', () => {
    const cluster = withoutTheVolume();
    startWithoutReports(cluster, 1);
    cluster.runFor(1000);
    expect(partitionOf(cluster).leader).toBe(1);
    expect(
      cluster.nodes.flatMap(({ sim }) => sim.linesWith('has replaced the log directory')),
    ).toHaveLength(1);
  });

  it('is reported before the metadata names the new directory, after which a restart could not tell', () => {
    const cluster = withoutTheVolume(SEPARATE_METADATA);
    cluster.runFor(5000);
    const [former] = partitionOf(cluster).directories;
    cluster.restart(1);
    cluster.runUntil(() => findingsOf(cluster, 1, 'recordsMissing').length > 0, 'the finding');
    expect(partitionOf(cluster).directories).toEqual([former]);
  });

  function withReusedOffsets() {
    const cluster = withoutTheVolume(SEPARATE_METADATA);
    start(cluster, 1);
    for (const value of 'wxyz') produce(cluster, 1, value);
    cluster.stopCleanly(1);
    return cluster;
  }

  it('is served again if its directory returns in place, with a finding about the reused offsets', () => {
    const cluster = withReusedOffsets();
    cluster.restart(1, { 'log.dirs': '/unmounted' });
    cluster.start().runFor(1000);
    expect(consume(cluster, 1)).toEqual(VALUES);
    expect(findingsOf(cluster, 1, 'recordsMissing')).toEqual([
      expect.stringMatching(/t-0 from its former log directory \/unmounted.*offsets 0 to 2/),
    ]);
  });

  it('reports nothing if the stopped broker was copied to a directory with a new id', () => {
    const cluster = clusterWithRecords([1], {}, SEPARATE_METADATA);
    createSimClusterTopic(cluster, 1, 'empty', { replicas: [[1]] });
    cluster.runFor(1000);
    cluster.stopCleanly(1);
    const { disk } = cluster.node(1).sim;
    const lines = String(disk.readFile('/data/meta.properties')).replace(/^#.*\n/gm, '');
    const formatted = lines.replace(/directory\.id=.*/, 'directory.id=bmV3IGRpcmVjdG9yeSBpZA');
    disk.writeFileAtomic('/data/meta.properties', Buffer.from(formatted), true);
    start(cluster, 1);
    cluster.runFor(1000);
    expect(consume(cluster, 1)).toEqual(VALUES);
    expect(partitionOf(cluster).directories).toEqual(['bmV3IGRpcmVjdG9yeSBpZA']);
    expect(findingsOf(cluster, 1, 'recordsMissing')).toEqual([]);
  });

  it('reports the loss if a backup has replaced the directory of an only replica', () => {
    const cluster = clusterWithRecords([1]);
    cluster.stopCleanly(1);
    const { disk } = cluster.node(1).sim;
    const backup = readTree(disk, ['/data']);
    start(cluster, 1);
    produce(cluster, 1, 'later');
    cluster.kill(1);
    removeTree(disk, ['/data']);
    writeTree(disk, backup);
    start(cluster, 1);
    expect(consume(cluster, 1)).toEqual(VALUES);
    expect(findingsOf(cluster, 1, 'recordsMissing')).toEqual([
      expect.stringMatching(/t-0 from an older copy of \/data.* from offset 3 on are missing/),
    ]);
  });

  it('is set aside if its directory returns beside a longer log, with a finding about the reused offsets', () => {
    const cluster = withReusedOffsets();
    const { disk } = cluster.node(1).sim;
    const former = disk.readFile(SEGMENT.replace('/data', '/unmounted'));
    cluster.restart(1, { 'log.dirs': '/unmounted,/data' });
    cluster.start().runFor(70_000);
    expect(consume(cluster, 1)).toEqual([...'wxyz']);
    const [sentence = ''] = findingsOf(cluster, 1, 'recordsSetAside');
    expect(sentence).toContain('offsets 0 to 2');
    const [stray] = /\/unmounted\S+-stray/.exec(sentence)!;
    expect(disk.readFile(SEGMENT.replace('/data/t-0', stray))).toEqual(former);
  });

  function emptyLogDirectory(cluster: SimCluster, nodeId: number) {
    const { disk } = cluster.node(nodeId).sim;
    disk.rename('/data', '/lost');
    disk.makeDirectory('/data');
    disk.rename('/lost/meta.properties', '/data/meta.properties');
  }

  it('is reported after a recovery from one survivor, although the directory ids are the former ones', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    createSimClusterTopic(cluster, 1, 'single', { replicas: [[3]] });
    createSimClusterTopic(cluster, 1, 'empty', { replicas: [[1, 3, 2]] });
    cluster.runFor(1000);
    killAll(cluster, 'power');
    for (const nodeId of [1, 3]) emptyLogDirectory(cluster, nodeId);
    start(cluster, 2, 1);
    start(cluster, 3);
    expect(consume(cluster, 2)).toEqual([]);
    const sentences = [1, 2, 3].flatMap((nodeId) => findingsOf(cluster, nodeId, 'recordsMissing'));
    expect(sentences.map((it) => /leads (\S+)/.exec(it)![1]).sort()).toEqual(['single-0', 't-0']);
  });

  it('is reported once, although its broker restarts before the election', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    killAll(cluster, 'power');
    for (const nodeId of [1, 3]) emptyLogDirectory(cluster, nodeId);
    start(cluster, 2, 1);
    cluster.kill(1, 'power');
    cluster.runFor(20_000);
    start(cluster, 3);
    cluster.kill(3, 'power');
    start(cluster, 1, 3);
    expect(consume(cluster, 2)).toEqual([]);
    const findings = () => [1, 3].flatMap((id) => findingsOf(cluster, id, 'recordsMissing'));
    expect(findings()).toEqual([expect.stringContaining('leads t-0 with an empty log')]);
    cluster.runFor(5000);
    killAll(cluster);
    start(cluster, 1, 2, 3);
    expect(consume(cluster, 2)).toEqual([]);
    expect(findings()).toEqual([]);
  });

  it('is forgotten once it has been refilled, or its topic has been deleted', () => {
    const cluster = clusterWithRecords([1, 2], {}, SEPARATE_METADATA);
    createSimClusterTopic(cluster, 1, 'offline', { replicas: [[3, 1]] });
    cluster.runFor(1000);
    cluster.kill(1, 'power');
    cluster.runFor(8000);
    cluster.kill(3);
    emptyLogDirectory(cluster, 1);
    start(cluster, 1);
    cluster.runUntil(() => partitionOf(cluster).isr.includes(1), 'the refill');
    cluster.runFor(1000);
    cluster.stopCleanly(1);
    start(cluster, 1);
    const { sim } = cluster.node(1);
    expect(sim.linesWith('may still lack')).toMatchObject([
      { message: expect.stringContaining('offline-0') },
    ]);
    requestNode(cluster, 2, 'DeleteTopics', 4, { topicNames: ['offline'], timeoutMs: 5000 });
    cluster.runUntil(() => !sim.disk.exists('/data/short-log-checkpoint'), 'an empty list');
  });

  /** Restarts brokers 1 and 3 on new log directories. They keep their metadata. */
  function replaceBothDisks(cluster: SimCluster) {
    for (const nodeId of [1, 3]) cluster.kill(nodeId);
    for (const nodeId of [1, 3]) cluster.restart(nodeId, { 'log.dirs': '/new' });
    cluster.start();
    awaitWarning(cluster, 'its replicas, on brokers 1 and 3, are empty');
  }
  const SEPARATE_METADATA = { 'metadata.log.dir': '/metadata' };

  it('stays offline across restarts if all were replaced, until a former directory returns', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    replaceBothDisks(cluster);
    for (const nodeId of [1, 2, 3]) start(cluster, nodeId);
    cluster.runFor(1000);
    expect(partitionOf(cluster).leader).toBe(-1);
    cluster.restart(3, { 'log.dirs': '/data' });
    cluster.start();
    expect(consume(cluster, 2)).toEqual(VALUES);
  });

  it('continues without records after an unclean election if all were replaced', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    replaceBothDisks(cluster);
    electUncleanly(cluster);
    expect(consume(cluster, 2)).toEqual([]);
    const directories = [1, 3].map(
      (nodeId) => cluster.node(nodeId).sim.broker.logs.findLog('t', 0)!.logDirectory.directoryId,
    );
    cluster.runUntil(
      () => String(partitionOf(cluster).directories) === String(directories),
      'the new directories in the metadata',
    );
  });

  function reassign(cluster: SimCluster, replicas: number[]) {
    const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }];
    requestNode(cluster, 2, 'AlterPartitionReassignments', 0, { timeoutMs: 5000, topics });
    cluster.runFor(5000);
  }

  it.each([
    [[[2, 3]]],
    [
      [
        [2, 3],
        [3, 1],
      ],
    ],
  ])(
    'stays offline if all were replaced and it is reassigned to %j, until a former directory returns',
    (targets) => {
      const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
      replaceBothDisks(cluster);
      for (const replicas of targets) reassign(cluster, replicas);
      expect(partitionOf(cluster).leader).toBe(-1);
      cluster.restart(3, { 'log.dirs': '/data' });
      cluster.start();
      expect(consume(cluster, 2)).toEqual(VALUES);
    },
  );

  it('is reported after an unclean election, although a reassignment prefers a new replica', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    replaceBothDisks(cluster);
    reassign(cluster, [2, 3]);
    expect(whyOffline(cluster)).toContain('its replicas, on brokers 1 and 3, are empty');
    electUncleanly(cluster);
    expect(consume(cluster, 2)).toEqual([]);
    expect(findingsOf(cluster, 3, 'recordsMissing')).toEqual([
      expect.stringContaining('leads t-0 with an empty log'),
    ]);
  });

  it('is reported if the directories were emptied, although a reassignment has added a replica', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    for (const nodeId of [1, 3]) cluster.kill(nodeId, 'power');
    for (const nodeId of [1, 3]) emptyLogDirectory(cluster, nodeId);
    start(cluster, 1);
    reassign(cluster, [2, 1, 3]);
    start(cluster, 3);
    expect(consume(cluster)).toEqual([]);
    expect([1, 3].flatMap((id) => findingsOf(cluster, id, 'recordsMissing'))).toEqual([
      expect.stringContaining('leads t-0 with an empty log'),
    ]);
  });

  it('does not keep an empty partition offline while another replica has its directory', () => {
    const cluster = clusterWithRecords([1, 3], {}, SEPARATE_METADATA);
    killAll(cluster);
    keepRecords(cluster, 3, 0);
    cluster.restart(1, { 'log.dirs': '/new' });
    start(cluster, 2, 3);
    expect(consume(cluster, 2)).toEqual([]);
  });

  /** Stops broker 1 cleanly, and returns the log directory that holds the partition and the one that does not. */
  function stopWithTwoDirectories(cluster: SimCluster) {
    const { path } = cluster.node(1).sim.broker.partitions.find('t', 0)!.log!.logDirectory;
    cluster.stopCleanly(1);
    return { used: path, other: path === '/a' ? '/b' : '/a' };
  }
  const TWO_DIRECTORIES = { 'log.dirs': '/a,/b', 'metadata.log.dir': '/metadata' };

  it('is not an eligible leader, although its broker shut down cleanly', () => {
    const cluster = clusterWithRecords([1, 3], { 'min.insync.replicas': '1' }, TWO_DIRECTORIES);
    cluster.stopCleanly(3);
    const { other } = stopWithTwoDirectories(cluster);
    start(cluster, 3);
    expect(partitionOf(cluster).elr).toEqual([1]);
    cluster.restart(1, { 'log.dirs': other });
    cluster.start().runFor(1000);
    cluster.stopCleanly(1);
    start(cluster, 1);
    expect(consume(cluster, 2)).toEqual(VALUES);
  });

  it('leads again if the operator has moved its files to another log directory', () => {
    const cluster = clusterWithRecords([1], {}, TWO_DIRECTORIES);
    const { used, other } = stopWithTwoDirectories(cluster);
    cluster.node(1).sim.disk.rename(`${used}/t-0`, `${other}/t-0`);
    cluster.restart(1, { 'log.dirs': other });
    cluster.start().runFor(1000);
    expect(partitionOf(cluster).leader).toBe(1);
    expect(consume(cluster, 1)).toEqual(VALUES);
    expect(findingsOf(cluster, 1, 'recordsMissing')).toEqual([]);
  });
});
