/** What a broker does with the logs that it has loaded, before and when it learns their topics' configs. */
import { expect, it } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimBroker } from '../../simulator/sim-broker.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { batchOf, PRODUCE_BY_NAME, produce, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic, createSimTopic } from '../../support/create-topic.ts';

const STARTS = '/data/log-start-offset-checkpoint';
const EPOCHS = '/data/t-0/leader-epoch-checkpoint';

/** Leaves a stopped broker with what Apache Kafka leaves after it has uploaded and deleted the first segment. */
function withoutFirstSegment(configs: Record<string, string>): SimBroker {
  const sim = new SimBroker({ properties: { 'remote.log.storage.system.enable': 'true' } });
  const connection = sim.connect();
  createSimTopic(sim, connection, 't', 1, configs);
  produce(sim, connection, 't', 0, batchOf(['a', 'b', 'c']));
  sim.broker.logs.findLog('t', 0)!.roll(sim.clock.wallMs);
  produce(sim, connection, 't', 0, batchOf(['d']));
  sim.stop();
  for (const suffix of ['log', 'index', 'timeindex'])
    sim.disk.remove(`/data/t-0/${'0'.repeat(20)}.${suffix}`);
  sim.disk.writeFileAtomic(STARTS, Buffer.from('0\n1\nt 0 0\n'), true);
  return sim;
}

it('startup fails on a log with remote records, and keeps what locates them', () => {
  const sim = withoutFirstSegment({ 'remote.storage.enable': 'true' });
  expect(() => sim.revive()).toThrow('offsets 0 to 2 of t-0 are in tiered storage');
  expect(sim.disk.readFile(STARTS)!.toString()).not.toContain('t 0 3');
  expect(sim.disk.readFile(EPOCHS)!.toString()).toBe('0\n1\n0 0\n');
});

it('a log that is not tiered starts at its first segment, whatever the checkpoint says', () => {
  const sim = withoutFirstSegment({});
  sim.revive();
  const log = sim.broker.logs.findLog('t', 0)!;
  expect(log).toMatchObject({ logStartOffset: 3, highWatermark: 4 });
  expect(log.epochs.list()[0]).toEqual({ leaderEpoch: 0, startOffset: 3 });
});

it('startup fails on a storage plug-in that Odradek does not implement', async () => {
  const config = {
    'remote.log.storage.system.enable': 'true',
    'remote.log.storage.manager.class.name': 'com.example.Tier',
  };
  await expect(startBroker({ port: 0, config })).rejects.toThrow(
    'remote.log.storage.manager.class.name',
  );
});

it('a broker that waits for the controllers does not apply the default retention', () => {
  const properties = { 'log.initial.task.delay.ms': '100' };
  const cluster = new SimCluster({ properties }).start();
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1]], configs: { 'retention.ms': '-1' } });
  const logOf = () => cluster.node(1).sim.broker.logs.findLog('t', 0);
  cluster.runUntil(() => logOf() !== undefined, 'the partition');
  const old = batchOf(['a'], {}, cluster.clock.wallMs - 30 * 86_400_000);
  requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, old));
  cluster.runFor(6000);
  for (const nodeId of [1, 2, 3]) cluster.kill(nodeId);
  cluster.restart(1);
  cluster.runFor(3000);
  expect(logOf()).toMatchObject({ logStartOffset: 0, logEndOffset: 1 });
});

it('a follower reports an error that new metadata will not resolve', () => {
  const cluster = new SimCluster().start();
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2]] });
  const [leader, follower] = [cluster.node(1).sim, cluster.node(2).sim];
  cluster.runFor(2000);
  expect(follower.linesWith('cannot replicate')).toEqual([]);
  leader.broker.logs.findLog('t', 0)!.markDeleted();
  cluster.runFor(2000);
  expect(follower.linesWith('cannot replicate from the leader')[0]).toMatchObject({
    level: 'warn',
    fields: { partition: 't-0', leaderId: 1, error: 'KAFKA_STORAGE_ERROR' },
  });
});
