/** Tests which replica leads after every replica of a partition has lost its claim to be complete. */
import { describe, expect, it, vi } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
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
  start,
  startWithoutReports,
  VALUES,
  whyOffline,
} from './recovery-cluster.ts';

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

describe('after the only in-sync replica has lost its disk', () => {
  function warningsAfterTheLoss(minIsr: string, values: readonly string[]) {
    const properties = { 'metadata.log.dir': '/metadata', ...POSTPONED_RETENTION };
    const cluster = new SimCluster({ properties }).start();
    const configs = { 'min.insync.replicas': minIsr };
    createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 3]], configs });
    cluster.runFor(1000);
    cluster.stopCleanly(3);
    for (const value of values) produce(cluster, 1, value);
    cluster.kill(1, 'power');
    cluster.node(1).sim.disk.rename('/data', '/replaced');
    start(cluster, 1, 3);
    expect(consume(cluster, 2)).toEqual([]);
    return cluster.nodes.flatMap(({ sim }) => sim.linesWith('may have lost acknowledged records'));
  }

  it('the controller warns, although all logs are equally empty', () => {
    expect(warningsAfterTheLoss('1', ['only on broker 1'])).toHaveLength(1);
  });

  it('the controller is silent if no replica could acknowledge records alone', () => {
    expect(warningsAfterTheLoss('2', [])).toEqual([]);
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
