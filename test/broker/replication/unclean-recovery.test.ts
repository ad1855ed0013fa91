/** Tests which replica leads after every replica of a partition has lost its claim to be complete. */
import { describe, expect, it, vi } from 'vitest';
import { SUPPORTED_FEATURES } from '../../../src/broker/core/metadata/features.ts';
import { offlineReason } from '../../../src/broker/core/why/partition-reasons.ts';
import { topicFacts } from '../../../src/broker/server/diagnostics/partition-facts.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { readTree, removeTree, writeTree } from '../../simulator/cluster/files.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';

const VALUES = ['a', 'b', 'c'];
const SEGMENT = '/data/t-0/00000000000000000000.log';
const PRODUCE_OF_3_6 = 9;
const UNCLEAN_ELECTION = 1;

function clusterWithRecords(replicas = [1, 2, 3], configs = {}, properties = {}) {
  const cluster = new SimCluster({
    properties: {
      'broker.session.timeout.ms': '2000',
      'broker.heartbeat.interval.ms': '500',
      ...POSTPONED_RETENTION,
      ...properties,
    },
  }).start();
  createSimClusterTopic(cluster, 1, 't', {
    replicas: [replicas],
    configs: { 'min.insync.replicas': '2', ...configs },
  });
  for (const value of VALUES) produce(cluster, 1, value);
  return cluster;
}

function produce(cluster: SimCluster, nodeId: number, value: string, acks = -1) {
  const { partitions } = cluster.node(nodeId).sim.broker;
  cluster.runUntil(() => partitions.find('t', 0)?.leaderId === nodeId, 'the leadership');
  const request = produceRequest('t', 0, batchOf([value]), acks);
  const { responses } = requestNode(cluster, nodeId, 'Produce', PRODUCE_OF_3_6, request);
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
}

/** Node 2 runs whenever a test looks at the partition. */
function partitionOf(cluster: SimCluster) {
  return cluster.node(2).sim.broker.image.topicsByName.get('t')!.partitions[0]!;
}

function whyOffline(cluster: SimCluster) {
  const { partitions } = topicFacts(cluster.node(2).sim.broker, 't', cluster.clock.nowMs);
  return offlineReason(partitions[0]!)?.sentence;
}

/** Waits until the ISR has `isrCount` members, and returns what a consumer reads. */
function consume(cluster: SimCluster, isrCount = 3) {
  cluster.runUntil(() => {
    const { leader, isr } = partitionOf(cluster);
    if (leader < 0 || isr.length < isrCount) return false;
    const { leaderId, log } = cluster.node(leader).sim.broker.partitions.find('t', 0)!;
    return leaderId === leader && log!.highWatermark === log!.logEndOffset;
  }, 'a leader and its ISR');
  const { leader } = partitionOf(cluster);
  const response = requestNode(cluster, leader, 'Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 0));
  return valuesOf(response.responses[0]!.partitions[0]!);
}

function killAll(cluster: SimCluster, kind: 'process' | 'power' = 'process') {
  for (const { nodeId, isUp } of cluster.nodes) if (isUp) cluster.kill(nodeId, kind);
}

function start(cluster: SimCluster, ...nodeIds: number[]) {
  for (const nodeId of nodeIds) cluster.restart(nodeId);
  cluster.start();
}

/** Starts a broker that, like Apache Kafka, neither announces nor sends log end reports. */
function startWithoutReports(cluster: SimCluster, nodeId: number) {
  cluster.restart(nodeId);
  const { channel } = cluster.node(nodeId).sim.broker;
  const send = channel.send.bind(channel);
  channel.send = (ticket, api, request, timeoutMs) =>
    send(ticket, api, { ...request, features: SUPPORTED_FEATURES, logEnds: [] }, timeoutMs);
  cluster.start();
}

function keepRecords(cluster: SimCluster, nodeId: number, count: number) {
  const { disk } = cluster.node(nodeId).sim;
  const kept = disk.readFile(SEGMENT)!.subarray(0, count * batchOf(['a']).length);
  disk.writeFileAtomic(SEGMENT, kept, true);
}

function electUncleanly(cluster: SimCluster) {
  const { replicaElectionResults } = requestNode(cluster, 2, 'ElectLeaders', 2, {
    electionType: UNCLEAN_ELECTION,
    topicPartitions: [{ topic: 't', partitions: [0] }],
    timeoutMs: 5000,
  });
  expect(replicaElectionResults[0]!.partitionResult[0]!.errorCode).toBe(ErrorCode.NONE);
}

function awaitWarning(cluster: SimCluster, text: string) {
  const { sim } = cluster.node(1);
  cluster.runUntil(() => sim.linesWith(text).some(({ level }) => level === 'warn'), text);
}

function findingsOf(cluster: SimCluster, nodeId: number, wanted: string) {
  const findings = [...cluster.node(nodeId).sim.broker.findings.values()];
  return findings.filter(({ cause }) => cause === wanted).map(({ sentence }) => sentence);
}

describe('after all nodes are killed', () => {
  it.each([1, 0])('a last leader with an empty disk does not lead, with ELR at level %i', (elr) => {
    const cluster = clusterWithRecords();
    const feature = 'eligible.leader.replicas.version';
    const featureUpdates = [{ feature, maxVersionLevel: elr, upgradeType: 2 }];
    const { errorCode } = requestNode(cluster, 2, 'UpdateFeatures', 2, { featureUpdates });
    expect(errorCode).toBe(ErrorCode.NONE);
    killAll(cluster);
    cluster.node(1).sim.disk.rename('/data', '/replaced');
    start(cluster, 2, 3);
    start(cluster, 1);
    cluster.runFor(1000);
    start(cluster, 1);
    expect(consume(cluster)).toEqual(VALUES);
  });

  it('the last leader leads if the logs are equal, as in Apache Kafka', () => {
    const cluster = clusterWithRecords();
    killAll(cluster);
    start(cluster, 1, 2);
    cluster.runUntil(() => partitionOf(cluster).leader < 0, 'the fencing of broker 3');
    expect(partitionOf(cluster).lastKnownElr).toEqual([3]);
    start(cluster, 3);
    expect(consume(cluster)).toEqual(VALUES);
    expect(partitionOf(cluster).leader).toBe(3);
  });

  it('the replica that lost the fewest records leads', () => {
    const cluster = clusterWithRecords();
    killAll(cluster);
    keepRecords(cluster, 1, 1);
    keepRecords(cluster, 2, 2);
    start(cluster, 2, 3);
    start(cluster, 1);
    expect(consume(cluster)).toEqual(VALUES);
    expect(partitionOf(cluster).leader).toBe(3);
  });

  it.each([
    ['reports its log', start],
    ['has to be probed', startWithoutReports],
  ])(
    'a newer leader epoch wins over a longer log of uncommitted records, if its broker %s',
    (_, startWinner) => {
      const cluster = clusterWithRecords();
      cluster.partition([1]);
      for (const value of ['x', 'y', 'z']) produce(cluster, 1, value, 1);
      cluster.kill(1);
      cluster.heal();
      produce(cluster, 2, 'd');
      killAll(cluster);
      keepRecords(cluster, 2, 1);
      cluster.restart(1);
      startWinner(cluster, 3);
      start(cluster, 2);
      expect(consume(cluster)).toEqual([...VALUES, 'd']);
    },
  );

  /** Broker 3 has left the ISR, but only its disk still holds all records. */
  function withoutTheCompleteReplica(configs = {}) {
    const cluster = clusterWithRecords([1, 2, 3], configs);
    cluster.stopCleanly(3);
    killAll(cluster, 'power');
    keepRecords(cluster, 1, 1);
    keepRecords(cluster, 2, 2);
    start(cluster, 1, 2);
    return cluster;
  }

  it('the partition waits for a replica that is down, and says so', () => {
    const cluster = withoutTheCompleteReplica();
    const send = vi.spyOn(cluster.node(1).sim.broker.peers, 'send');
    awaitWarning(cluster, 'the controller waits for broker 3');
    expect(whyOffline(cluster)).toMatch(/waits for broker 3.*partitions elect --unclean/);
    // The warning is not repeated when the metadata changes again.
    start(cluster, 2);
    cluster.runFor(3500);
    expect(cluster.node(1).sim.linesWith('the controller waits for broker 3')).toHaveLength(1);
    start(cluster, 3);
    expect(consume(cluster)).toEqual(VALUES);
    // A broker that is down or sends its own reports is not probed.
    expect(send.mock.calls.map(([{ tag }]) => tag.kind)).not.toContain('logEndProbe');
    const lines = cluster.nodes.flatMap(({ sim }) => sim.linesWith('is the most complete'));
    expect(lines.map(({ message }) => message)).toEqual([
      'elected broker 3 as the leader of t-0, because its log is the most complete (broker 1 ends at offset 1 in leader epoch 0, broker 2 ends at offset 2 in leader epoch 0, broker 3 ends at offset 3 in leader epoch 0)',
    ]);
  });

  it('an unclean election picks the most complete replica that is up', () => {
    const cluster = withoutTheCompleteReplica();
    awaitWarning(cluster, 'the controller waits for broker 3');
    electUncleanly(cluster);
    expect(consume(cluster, 2)).toEqual(['a', 'b']);
  });

  it('a topic that allows unclean elections does not wait for a replica that is down', () => {
    const cluster = withoutTheCompleteReplica({ 'unclean.leader.election.enable': 'true' });
    expect(consume(cluster, 2)).toContain('a');
  });
});

describe('while a stopped broker stays away', () => {
  const ALL = [...VALUES, 'd'];

  function withoutBroker3(configs = {}, properties = {}) {
    const cluster = clusterWithRecords([1, 2, 3], configs, properties);
    cluster.stopCleanly(3);
    produce(cluster, 1, 'd');
    return cluster;
  }

  function expectWait(cluster: SimCluster) {
    awaitWarning(cluster, 'the controller waits for broker 3');
    expect(partitionOf(cluster).leader).toBe(-1);
  }

  it.each([
    ['with ELR', {}, {}],
    ['with a min ISR of 1', { 'min.insync.replicas': '1' }, {}],
    ['without ELR and directory ids', {}, { 'odradek.kafka.version': '3.6' }],
  ])('two killed brokers serve every record, %s', (_, configs, properties) => {
    const cluster = withoutBroker3(configs, properties);
    killAll(cluster);
    start(cluster, 1, 2);
    expect(consume(cluster, 2)).toEqual(ALL);
  });

  it('brokers that are killed again before the election still serve', () => {
    const cluster = withoutBroker3();
    killAll(cluster);
    for (const nodeId of [1, 2]) cluster.restart(nodeId);
    const brokers = [1, 2].map((nodeId) => cluster.node(nodeId).sim.broker);
    cluster.runUntil(() => brokers.every((it) => it.brokerEpoch >= 0), 'both registrations');
    killAll(cluster);
    start(cluster, 1, 2);
    expect(consume(cluster, 2)).toEqual(ALL);
  });

  it.each([1, 2])('one killed broker is enough if broker %i has lost power', (nodeId) => {
    const cluster = withoutBroker3();
    cluster.kill(nodeId, 'power');
    killAll(cluster);
    keepRecords(cluster, nodeId, 1);
    start(cluster, 1, 2);
    expect(consume(cluster, 2)).toEqual(ALL);
  });

  it('a start and a kill do not hide an earlier power loss', () => {
    const cluster = withoutBroker3();
    killAll(cluster, 'power');
    start(cluster, 1, 2);
    killAll(cluster);
    start(cluster, 1, 2);
    expectWait(cluster);
  });

  it('a killed broker that had left the ISR before the last commit is not enough', () => {
    const cluster = clusterWithRecords();
    cluster.kill(2);
    produce(cluster, 1, 'd');
    killAll(cluster, 'power');
    cluster.restart(3);
    cluster.restart(2);
    cluster.start().stopCleanly(3);
    keepRecords(cluster, 1, 3);
    start(cluster, 1);
    expectWait(cluster);
    start(cluster, 3);
    expect(consume(cluster)).toEqual(ALL);
  });

  it('killed brokers wait if their logs end below a checkpoint', () => {
    const cluster = withoutBroker3();
    cluster.runFor(6000);
    killAll(cluster);
    for (const nodeId of [1, 2]) keepRecords(cluster, nodeId, 1);
    start(cluster, 1, 2);
    expectWait(cluster);
  });

  it('after a loss that the evidence cannot see, the longest log leads, and the returning replica reports the rest', () => {
    const cluster = clusterWithRecords(
      [1, 2, 3],
      {},
      { 'replica.high.watermark.checkpoint.interval.ms': '600000' },
    );
    cluster.runFor(1000);
    cluster.stopCleanly(3);
    killAll(cluster);
    keepRecords(cluster, 1, 2);
    keepRecords(cluster, 2, 1);
    start(cluster, 1, 2);
    expect(consume(cluster, 2)).toEqual(['a', 'b']);
    start(cluster, 3);
    consume(cluster);
    expect(findingsOf(cluster, 3, 'recordsSetAside')).toEqual([expect.stringContaining('t-0')]);
  });
});

it.each([
  [2, [expect.stringMatching(/Broker 3 had committed records of t-0 up to offset 2 /)]],
  [3, []],
])(
  "a follower's checkpoint reveals whether a leader with %i records has lost any",
  (count, findings) => {
    const cluster = clusterWithRecords(
      [1, 3],
      {},
      { 'replica.high.watermark.checkpoint.interval.ms': '100' },
    );
    cluster.runFor(1000);
    killAll(cluster, 'power');
    keepRecords(cluster, 1, count);
    cluster.node(1).sim.disk.remove('/data/replication-offset-checkpoint');
    keepRecords(cluster, 3, 1);
    start(cluster, 1, 2, 3);
    produce(cluster, 1, 'new', 1);
    cluster.runFor(2000);
    expect(cluster.node(3).sim.broker.logs.findLog('t', 0)!.highWatermark).toBe(count + 1);
    expect([1, 3].flatMap((id) => findingsOf(cluster, id, 'recordsMissing'))).toEqual(findings);
  },
);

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

it.each([
  ['reporting its replica as lost', {}],
  ['asking to be fenced', { 'odradek.kafka.version': '3.6' }],
])('a leader that yields by %s stays if the ISR has shrunk meanwhile', (how, properties) => {
  const cluster = clusterWithRecords(
    [1, 2],
    { 'unclean.leader.election.enable': 'true', 'min.insync.replicas': '1' },
    { 'replica.lag.time.max.ms': '1000', ...properties },
  );
  const { follower, partitions } = cluster.node(2).sim.broker;
  vi.spyOn(follower, 'follow').mockReturnValue();
  follower.forget(partitions.find('t', 0)!);
  produce(cluster, 1, 'd', 1);
  cluster.runUntil(() => partitionOf(cluster).isr.length === 1, 'a smaller ISR');
  const { broker } = cluster.node(1).sim;
  if (how.includes('lost')) broker.repairs.yielded.push(broker.partitions.find('t', 0)!);
  else broker.lifecycle!.requestFencing();
  cluster.runFor(2000);
  expect(consume(cluster, 1)).toEqual([...VALUES, 'd']);
});
