/** What a replica does when it starts without part of a segment, its topic id or its whole directory. */
import { describe, expect, it } from 'vitest';
import { formatWithChecksum } from '../../../src/broker/log/checkpoints.ts';
import type { Disk } from '../../../src/broker/log/disk.ts';
import { offsetName } from '../../../src/broker/log/file-names.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { decodeBatches } from '../../../src/protocol/records/decode-batch.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import {
  batchOf,
  fetch,
  PRODUCE_BY_NAME,
  produce,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';

const TOPIC_ID = '/data/t-0/partition.metadata';
const UNCLEAN = 'registers as after an unclean shutdown';
const VALUES = ['a', 'b', 'c'];
const HIGH_WATERMARK_CHECKPOINT_MS = 5000;

const logOf = (sim: SimBroker) => sim.broker.logs.findLog('t', 0)!;
const causesOf = (sim: SimBroker) => [...sim.broker.findings.values()].map(({ cause }) => cause);

function cutSegment(disk: Disk, baseOffset: number, sizeBytes = 0): void {
  const file = disk.open(`/data/t-0/${offsetName(baseOffset)}.log`, false);
  disk.truncate(file, sizeBytes);
  disk.close(file);
}

function storedValues(sim: SimBroker): string[] {
  return logOf(sim)
    .segments.all.flatMap(({ file }) => decodeBatches(sim.disk.readFile(file.path) ?? Buffer.of()))
    .flatMap(({ records }) => records.map(({ value }) => String(value)));
}

/** Returns a broker with one segment for each value. */
function soleReplica(): SimBroker {
  const sim = new SimBroker();
  const connection = sim.connect();
  createSimTopic(sim, connection, 't');
  for (const value of VALUES) {
    logOf(sim).roll(sim.clock.wallMs);
    produce(sim, connection, 't', 0, batchOf([value]));
  }
  return sim;
}

/** Creates the topic and writes one segment for each value. */
function fill(cluster: SimCluster, replicas: number[], values: string[], policy = 'delete'): void {
  const configs = { 'cleanup.policy': policy, 'min.insync.replicas': '2' };
  createSimClusterTopic(cluster, 1, 't', { replicas: [replicas], configs });
  cluster.runFor(500);
  for (const value of values) {
    for (const { isUp, sim } of cluster.nodes) if (isUp) logOf(sim)?.roll(cluster.clock.wallMs);
    const request = produceRequest('t', 0, batchOf([{ key: value, value }]));
    const { responses } = requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, request);
    expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
  }
}

function waitForIsr(cluster: SimCluster, count: number, nodeId = 2): void {
  const { sim } = cluster.node(nodeId);
  cluster.runUntil(() => sim.broker.partitions.find('t', 0)?.isrCount === count, 'the ISR');
}

it.each([
  { policy: 'delete', emptied: [1] },
  { policy: 'delete', emptied: [1, 2] },
  { policy: 'compact', emptied: [1] },
])(
  'a follower copies the lost segments $emptied before it rejoins the ISR ($policy)',
  ({ policy, emptied }) => {
    const cluster = new SimCluster().start();
    fill(cluster, [1, 2, 3], VALUES, policy);
    const { sim } = cluster.node(2);
    cluster.kill(2);
    for (const baseOffset of emptied) cutSegment(sim.disk, baseOffset);
    cluster.restart(2);
    waitForIsr(cluster, 3);
    expect(storedValues(sim)).toEqual(VALUES);
    expect(logOf(sim).gapStartOffset).toBe(-1);
    expect(causesOf(sim)).toEqual([]);
  },
);

it('a replica keeps its gap unresolved, also through a clean restart, until there is a leader', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  const { sim } = cluster.node(2);
  cluster.kill(2);
  waitForIsr(cluster, 1, 1);
  cluster.stopCleanly(1);
  cutSegment(sim.disk, 1);
  cluster.restart(2);
  cluster.start().stopCleanly(2);
  cluster.restart(2);
  cluster.start();
  expect(storedValues(sim)).toEqual(['a', 'c']);
  expect(logOf(sim).gapStartOffset).toBe(1);
  expect(sim.linesWith(`${UNCLEAN}, because t-0 lacks offsets 1 to 1`)).toHaveLength(1);
  cluster.restart(1);
  waitForIsr(cluster, 2);
  expect(storedValues(sim)).toEqual(VALUES);
});

it.each([0, 30])(
  'a sole replica serves the segments after one that was cut to %i bytes',
  (sizeBytes) => {
    const sim = soleReplica();
    cutSegment(sim.disk, 1, sizeBytes);
    sim.restart('process');
    expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 1))).toEqual(['c']);
    expect(causesOf(sim)).toEqual(['recordsMissing']);
    sim.restart('process');
    expect(storedValues(sim)).toEqual(['a', 'c']);
    expect(sim.linesWith('leads t-0 without offsets 1 to 1')).toHaveLength(1);
  },
);

it.each([0, 30])(
  'a sole replica reports a torn last segment after one of %i bytes',
  (sizeBytes) => {
    const sim = soleReplica();
    sim.crash('process');
    cutSegment(sim.disk, 1, sizeBytes);
    cutSegment(sim.disk, 2, 30);
    sim.revive();
    expect(storedValues(sim)).toEqual(['a']);
    expect(causesOf(sim)).toEqual(['recordsMissing']);
    expect(sim.linesWith('ends at offset 1, although it had reached 2')).toHaveLength(1);
  },
);

it.each([0, 30])('a kill after a roll and %i bytes of a queued write is no loss', (sizeBytes) => {
  const sim = soleReplica();
  sim.crash('process');
  cutSegment(sim.disk, 1, sizeBytes);
  cutSegment(sim.disk, 2);
  sim.revive();
  expect(storedValues(sim)).toEqual(['a']);
  expect(causesOf(sim)).toEqual([]);
});

describe('a sound batch between a torn header and the first byte of another batch', () => {
  /** Takes the three batches of one segment, and how many bytes of the last one the power loss leaves. */
  function tear(disk: Disk, leftBytes: number, zeroesFirst = true): void {
    const path = `/data/t-0/${offsetName(0)}.log`;
    const bytes = Buffer.from(disk.readFile(path)!);
    const batchBytes = bytes.length / VALUES.length;
    if (zeroesFirst) bytes.fill(0, 0, batchBytes);
    disk.writeFileAtomic(path, bytes.subarray(0, 2 * batchBytes + leftBytes), true);
  }

  function afterTear(leftBytes: number, zeroesFirst?: boolean): SimBroker {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 't');
    for (const value of VALUES) produce(sim, connection, 't', 0, batchOf([value]));
    sim.crash('process');
    tear(sim.disk, leftBytes, zeroesFirst);
    sim.revive();
    return sim;
  }

  it("is reported, because it could as well be a record's value", () => {
    const sim = afterTear(1);
    expect(storedValues(sim)).toEqual([]);
    expect(causesOf(sim)).toEqual(['recordsMissing']);
    expect(sim.linesWith('ends at offset 0, although it had reached 2')).toHaveLength(1);
  });

  it.each([0, 2])('is kept if %i bytes follow instead', (leftBytes) => {
    expect(storedValues(afterTear(leftBytes))).toEqual(['b']);
  });

  it('is kept without a finding if no header is torn', () => {
    const sim = afterTear(1, false);
    expect(storedValues(sim)).toEqual(['a', 'b']);
    expect(causesOf(sim)).toEqual([]);
  });

  it('is copied by a follower without a finding', () => {
    const cluster = new SimCluster().start();
    fill(cluster, [1, 2, 3], []);
    for (const value of VALUES)
      requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf([value])));
    const { sim } = cluster.node(2);
    cluster.kill(2);
    tear(sim.disk, 1);
    cluster.restart(2);
    waitForIsr(cluster, 3);
    expect(storedValues(sim)).toEqual(VALUES);
    expect(causesOf(sim)).toEqual([]);
  });
});

it('a follower copies its torn last segments without a finding', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2, 3], VALUES);
  const { sim } = cluster.node(2);
  cluster.kill(2);
  for (const baseOffset of [1, 2]) cutSegment(sim.disk, baseOffset, 30);
  cluster.restart(2);
  waitForIsr(cluster, 3);
  expect(storedValues(sim)).toEqual(VALUES);
  expect(causesOf(sim)).toEqual([]);
});

it('a follower reports the records after its gap that the elected leader does not have', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  const { sim } = cluster.node(2);
  for (const nodeId of [1, 2]) cluster.kill(nodeId);
  cutSegment(cluster.node(1).sim.disk, 2);
  cutSegment(sim.disk, 1);
  for (const nodeId of [1, 2]) cluster.restart(nodeId);
  waitForIsr(cluster, 2);
  expect(storedValues(sim)).toEqual(['a', 'b']);
  expect(causesOf(sim)).toEqual(['recordsSetAside']);
  const { name } = sim.disk.list('/data').find((it) => it.name.endsWith('.unconfirmed.log'))!;
  expect(String(decodeBatches(sim.disk.readFile(`/data/${name}`)!)[0]!.records[0]!.value)).toBe(
    'c',
  );
});

it('a replica keeps the records after its gap while its leader is down but not yet fenced', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  const { sim } = cluster.node(2);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  for (const baseOffset of [1, 2]) cutSegment(cluster.node(1).sim.disk, baseOffset);
  cutSegment(sim.disk, 1);
  for (const nodeId of [2, 3]) cluster.restart(nodeId);
  cluster.start();
  expect(sim.broker.partitions.find('t', 0)!.leaderId).toBe(1);
  cluster.restart(1);
  waitForIsr(cluster, 2);
  for (const nodeId of [1, 2]) expect(storedValues(cluster.node(nodeId).sim)).toEqual(['a', 'c']);
});

it('a follower repairs its gap although its principal may not describe the topic', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  const { sim } = cluster.node(2);
  cluster.node(1).sim.broker.access.isAllowedOnTopic = () => false;
  cluster.kill(2);
  cutSegment(sim.disk, 1);
  cluster.restart(2);
  waitForIsr(cluster, 2);
  expect(storedValues(sim)).toEqual(VALUES);
});

it('the finding of missing records ends after a day', () => {
  const sim = soleReplica();
  cutSegment(sim.disk, 1);
  sim.restart('process');
  expect(causesOf(sim)).toContain('recordsMissing');
  sim.clock.nowMs += 86_400_000;
  sim.runFor(100);
  expect(causesOf(sim)).not.toContain('recordsMissing');
});

it('the metadata log ends at its first gap', () => {
  const cluster = new SimCluster().start();
  const nodeId = (cluster.findController()!.nodeId % 3) + 1;
  const { sim } = cluster.node(nodeId);
  const log = sim.broker.logs.findLog('__cluster_metadata', 0)!;
  for (const topic of ['first', 'second']) {
    log.roll(cluster.clock.wallMs);
    createSimClusterTopic(cluster, nodeId, topic);
    cluster.runFor(500);
  }
  cluster.kill(nodeId);
  sim.disk.truncate(sim.disk.open(log.segments.at(1)!.file.path, false), 0);
  cluster.restart(nodeId);
  cluster.start();
  expect([...sim.broker.image.topicsByName.keys()]).toEqual(['first', 'second']);
});

it.each<[string, (disk: Disk) => void]>([
  ['missing', (disk) => disk.remove(TOPIC_ID)],
  ['empty', (disk) => disk.writeFileAtomic(TOPIC_ID, Buffer.of(), true)],
  [
    'missing, in a directory of an earlier release',
    (disk) => {
      for (const path of [TOPIC_ID, '/data/topic-id-checkpoint'])
        if (disk.exists(path)) disk.remove(path);
    },
  ],
])(
  "a recreated topic has none of the deleted topic's records if partition.metadata is %s",
  (_, damage) => {
    const cluster = new SimCluster().start();
    fill(cluster, [1, 2, 3], ['old']);
    const { sim } = cluster.node(2);
    cluster.kill(2);
    waitForIsr(cluster, 2, 1);
    requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
    fill(cluster, [1, 2, 3], VALUES);
    damage(sim.disk);
    cluster.restart(2);
    waitForIsr(cluster, 3);
    expect(storedValues(sim)).toEqual(VALUES);
    expect(sim.disk.list('/data').filter(({ name }) => name.endsWith('-stray'))).toHaveLength(1);
  },
);

it.each(['unchanged', 'rewritten'])(
  "a deleted topic's checkpoint is no sign that its successor has lost records, with the topic ids %s",
  (topicIds) => {
    const cluster = new SimCluster().start();
    fill(cluster, [1], VALUES);
    cluster.runFor(HIGH_WATERMARK_CHECKPOINT_MS);
    const { sim } = cluster.node(1);
    // The first write to a new partition after a startup rewrites `topic-id-checkpoint`.
    if (topicIds === 'rewritten') {
      cluster.kill(1);
      cluster.restart(1);
      cluster.runUntil(() => sim.broker.partitions.find('t', 0)?.leaderId === 1, 'the restart');
    }
    requestNode(cluster, 2, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
    cluster.runUntil(() => !sim.disk.exists('/data/t-0'), 'the deletion');
    createSimClusterTopic(cluster, 1, 'other', { replicas: [[1]] });
    cluster.runUntil(
      () => sim.broker.partitions.find('other', 0)?.leaderId === 1,
      'the other topic',
    );
    requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('other', 0, batchOf(['a'])));
    cluster.kill(1);
    expect(String(sim.disk.readFile('/data/replication-offset-checkpoint'))).toContain('t 0 3');
    const topics = [
      { name: 't', numPartitions: -1, replicationFactor: -1, assignments: [{ brokerIds: [1] }] },
    ];
    requestNode(cluster, 2, 'CreateTopics', 7, { topics, timeoutMs: 30_000 });
    cluster.restart(1);
    cluster.runUntil(() => sim.broker.partitions.find('t', 0)?.leaderId === 1, 'the new topic');
    cluster.runFor(100);
    expect(causesOf(sim)).toEqual([]);
  },
);

it('a second crash does not report the new end of a short log as another loss', () => {
  const sim = soleReplica();
  produce(sim, sim.connect(), 't', 0, batchOf(['d']));
  sim.runFor(HIGH_WATERMARK_CHECKPOINT_MS + 100);
  cutSegment(sim.disk, 2);
  for (const causes of [['recordsMissing'], []]) {
    sim.restart('process');
    produce(sim, sim.connect(), 't', 0, batchOf(['new']));
    expect(causesOf(sim)).toEqual(causes);
  }
});

it('a sole replica keeps its records if a power loss removes partition.metadata', () => {
  const sim = soleReplica();
  sim.disk.remove(TOPIC_ID);
  sim.restart('process');
  expect(storedValues(sim)).toEqual(VALUES);
});

it.each<[string, (disk: Disk) => void]>([
  ['the log of t-0 is missing', (disk) => disk.rename('/data/t-0', '/data/elsewhere')],
  ['t-0 ends at offset 2 instead of 3', (disk) => cutSegment(disk, 2)],
  ['t-0 has records but no topic id', (disk) => disk.remove(TOPIC_ID)],
])('the last leader is not trusted after a clean shutdown if %s', (reason, damage) => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  const { sim } = cluster.node(1);
  cluster.stopCleanly(2);
  cluster.stopCleanly(1);
  damage(sim.disk);
  cluster.restart(1);
  cluster.start().restart(2);
  waitForIsr(cluster, 2);
  expect(storedValues(sim)).toEqual(VALUES);
  expect(sim.linesWith(`${UNCLEAN}, because ${reason}`)).toHaveLength(1);
  expect(causesOf(sim)).toEqual([]);
});

it.each<[string, number, (disk: Disk) => void]>([
  ['its directory', 0, (disk) => disk.rename('/data/t-0', '/data/elsewhere')],
  ['its last segment', 2, (disk) => cutSegment(disk, 2)],
  [
    'its topic id',
    0,
    (disk) => {
      for (const path of [TOPIC_ID, '/data/topic-id-checkpoint']) disk.remove(path);
    },
  ],
])('a sole replica that has lost %s in a crash reports it', (_, endOffset, damage) => {
  const sim = soleReplica();
  sim.runFor(HIGH_WATERMARK_CHECKPOINT_MS);
  sim.crash('process');
  damage(sim.disk);
  sim.revive();
  expect(causesOf(sim)).toEqual(['recordsMissing']);
  expect(sim.linesWith(`ends at offset ${endOffset}, although it had reached 3`)).toHaveLength(1);
});

it.each<[string, (disk: Disk) => void]>([
  ['its last segment', (disk) => cutSegment(disk, 2)],
  ['its directory', (disk) => disk.rename('/data/t-0', '/elsewhere')],
])('a replica that has lost %s reports it once, also after further restarts', (_, damage) => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  cluster.runFor(2 * HIGH_WATERMARK_CHECKPOINT_MS);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  // Alone, a node gets no election, but it replaces its checkpoints.
  for (const nodeId of [1, 2]) {
    damage(cluster.node(nodeId).sim.disk);
    cluster.restart(nodeId);
    cluster.runFor(2 * HIGH_WATERMARK_CHECKPOINT_MS);
    cluster.stopCleanly(nodeId);
  }
  for (let round = 0; round < 2; round++) {
    for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
    waitForIsr(cluster.start(), 2);
    cluster.runFor(500);
    expect(cluster.nodes.flatMap(({ sim }) => sim.linesWith('had reached 3'))).toHaveLength(1);
    for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  }
});

it('a follower that alone knows of a loss reports it, although it crashes after the election', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2], VALUES);
  cluster.runFor(2 * HIGH_WATERMARK_CHECKPOINT_MS);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  const [leader, follower] = [cluster.node(1).sim, cluster.node(2).sim];
  cutSegment(leader.disk, 2);
  for (const name of ['recovery-point', 'replication'])
    leader.disk.writeFileAtomic(
      `/data/${name}-offset-checkpoint`,
      formatWithChecksum(['t 0 1']),
      true,
    );
  follower.disk.rename('/data/t-0', '/elsewhere');
  for (const nodeId of [1, 2, 3]) cluster.restart(nodeId);
  cluster.runUntil(() => {
    const partition = follower.broker.partitions.find('t', 0);
    return partition?.leaderId === 1 && partition.leaderEpoch > 0;
  }, 'the election');
  cluster.kill(2);
  cluster.runFor(12_000);
  cluster.restart(2);
  waitForIsr(cluster.start(), 2);
  expect(follower.linesWith('had committed records of t-0 up to offset 2')).toHaveLength(1);
});

it("a deleted topic's checkpoint does not count as a loss of the next topic of its name", () => {
  const sim = soleReplica();
  sim.runFor(HIGH_WATERMARK_CHECKPOINT_MS);
  sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  sim.restart('process');
  createSimTopic(sim, sim.connect(), 't');
  sim.restart('process');
  expect(sim.linesWith('had reached')).toEqual([]);
});

it('a broker of a cluster that has lost its metadata reports the partitions that no topic owns', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2, 3], VALUES);
  for (const { nodeId, sim } of cluster.nodes) {
    cluster.kill(nodeId);
    sim.disk.rename('/data/__cluster_metadata-0', '/elsewhere');
  }
  for (const { nodeId } of cluster.nodes) cluster.restart(nodeId);
  const { sim } = cluster.start().node(2);
  expect(causesOf(sim)).toEqual(['recordsSetAside']);
  expect(sim.linesWith('/data/t-0 belongs to no partition')).toHaveLength(1);
});

it('a topic that was deleted while a broker was down is no finding there', () => {
  const cluster = new SimCluster().start();
  fill(cluster, [1, 2, 3], VALUES);
  const { sim } = cluster.node(2);
  cluster.kill(2);
  waitForIsr(cluster, 2, 1);
  requestNode(cluster, 1, 'DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  cluster.restart(2);
  cluster.start();
  expect(sim.linesWith('/data/t-0 belongs to no partition')).toHaveLength(1);
  expect(causesOf(sim)).toEqual([]);
});

it('the steps of the manual restore a stray directory that had no topic id', () => {
  const sim = soleReplica();
  const { disk } = sim;
  sim.crash('process');
  for (const path of [TOPIC_ID, '/data/topic-id-checkpoint']) disk.remove(path);
  sim.revive();
  expect(storedValues(sim)).toEqual([]);
  sim.stop();
  const stray = `/data/${disk.list('/data').find(({ name }) => name.endsWith('-stray'))!.name}`;
  disk.writeFileAtomic(`${stray}/partition.metadata`, disk.readFile(TOPIC_ID)!, true);
  disk.rename('/data/t-0', '/elsewhere');
  disk.rename(stray, '/data/t-0');
  sim.revive();
  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 2))).toEqual(['c']);
  expect(storedValues(sim)).toEqual(VALUES);
});

it('startup points out a stray directory of a current topic, as earlier releases left it for CRLF', () => {
  const sim = soleReplica();
  const { disk } = sim;
  sim.stop();
  const stray = `/data/t-0.${'a'.repeat(32)}-stray`;
  disk.makeDirectory(stray);
  const text = String(disk.readFile(TOPIC_ID)).replace('\n', '\r\n');
  disk.writeFileAtomic(`${stray}/partition.metadata`, Buffer.from(text), true);
  sim.revive();
  expect(sim.linesWith('It belongs to the same topic as /data/t-0')).toHaveLength(1);
});

it('a deleted topic does not make a shutdown unclean, even if Apache Kafka has left its high watermark', () => {
  const sim = soleReplica();
  sim.restart('clean');
  sim.requestOnce('DeleteTopics', 5, { topicNames: ['t'], timeoutMs: 5000 });
  sim.stop();
  sim.disk.writeFileAtomic(
    '/data/replication-offset-checkpoint',
    Buffer.from('0\n1\nt 0 3\n'),
    true,
  );
  sim.revive();
  expect(sim.linesWith(UNCLEAN)).toEqual([]);
});

it('a leader serves the records around an accepted gap, although an old index file describes the gap', () => {
  const sim = soleReplica();
  sim.runUntil(() => logOf(sim).flush.isIdle);
  cutSegment(sim.disk, 1);
  sim.restart('process', { 'odradek.read.trust.ms': '0', 'odradek.scrub.interval.ms': '100' });
  sim.runFor(1000);
  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 1))).toEqual(['c']);
  expect(causesOf(sim)).toEqual(['recordsMissing']);
});

it('a leader accepts a gap that begins before its log start offset', () => {
  const sim = new SimBroker();
  createSimTopic(sim, sim.connect(), 't');
  for (const values of [['a', 'b'], ['c']]) {
    logOf(sim).roll(sim.clock.wallMs);
    produce(sim, sim.connect(), 't', 0, batchOf(values));
  }
  sim.requestOnce('DeleteRecords', 2, { topics: [{ name: 't', partitions: [{ offset: 1 }] }] });
  sim.disk.writeFileAtomic('/data/log-start-offset-checkpoint', Buffer.from('0\n1\nt 0 1\n'), true);
  cutSegment(sim.disk, 0);
  sim.restart('process', { 'odradek.read.trust.ms': '0', 'odradek.scrub.interval.ms': '100' });
  sim.runFor(1000);
  expect(valuesOf(fetch(sim, sim.connect(), 't', 0, 1))).toEqual(['c']);
  expect(causesOf(sim)).toEqual(['recordsMissing']);
});

it('a removed first segment is noticed after a clean shutdown, although a compaction has left its old file', () => {
  const sim = soleReplica();
  sim.stop();
  const path = `/data/t-0/${offsetName(0)}.log`;
  sim.disk.rename(path, `${path}.deleted`);
  sim.restart('process');
  expect(logOf(sim).logStartOffset).toBe(1);
  expect(causesOf(sim)).toEqual(['recordsMissing']);
});
