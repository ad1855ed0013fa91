/** Every replica deletes an uploaded segment, so the leader must upload only what it has verified. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { flipBits } from '../../simulator/file-damage.ts';
import { requestNode } from '../../simulator/request-node.ts';
import { SimCluster } from '../../simulator/sim-cluster.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from '../../simulator/sim-object-store.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../../simulator/topics.ts';
import { createSimClusterTopic } from '../../support/create-topic.ts';
import { TieredBench, timeOf } from '../tiering/tiered-bench.ts';

const SEGMENT = '/data/t-0/00000000000000000000';

it('a leader uploads a damaged segment only after a follower has supplied its records', () => {
  const objectStore = new SimObjectStore();
  const cluster = new SimCluster({ properties: TIERED_BROKER, objectStore }).start();
  createSimClusterTopic(cluster, 1, 't', { replicas: [[1, 2, 3]], configs: TIERED_TOPIC });
  const logs = () => cluster.nodes.map(({ sim }) => sim.broker.logs.findLog('t', 0));
  cluster.runUntil(() => logs().every((log) => log !== undefined), 'the replicas');
  const request = produceRequest('t', 0, batchOf(['first', 'second']));
  const { responses } = requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, request);
  expect(responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE);
  const { disk } = cluster.node(1).sim;
  const sound = disk.readFile(`${SEGMENT}.log`)!;
  flipBits(disk, `${SEGMENT}.log`, sound.indexOf('second'), 1);
  for (const log of logs()) log!.roll(cluster.clock.wallMs);
  requestNode(cluster, 1, 'Produce', PRODUCE_BY_NAME, produceRequest('t', 0, batchOf(['last'])));
  cluster.runUntil(() => logs().every((log) => log!.localLogStartOffset === 2), 'local retention');
  expect(objectStore.keysWith('.log').map((key) => objectStore.objects.get(key))).toEqual([sound]);
});

it('the only replica neither uploads nor deletes a damaged segment', () => {
  const bench = new TieredBench();
  bench.append('first', 'second');
  flipBits(
    bench.sim.disk,
    `${SEGMENT}.log`,
    bench.sim.disk.readFile(`${SEGMENT}.log`)!.indexOf('second'),
    1,
  );
  bench.roll();
  bench.append('last');
  bench.sim.runUntil(() => bench.findings('recordsDamaged').length > 0, 'the finding');
  bench.sim.runFor(3000);
  expect(bench.store.keysWith('')).toEqual([]);
  expect(bench.log.localLogStartOffset).toBe(0);
});

it('a segment that is damaged during its upload does not count as uploaded', () => {
  const bench = new TieredBench();
  const { sim, store } = bench;
  store.holds = ({ kind }) => kind === 'put';
  bench.append('first', 'second');
  bench.roll();
  bench.append('last');
  sim.runUntil(() => store.keysWith('.log').length > 0, 'the start of the upload');
  flipBits(sim.disk, `${SEGMENT}.log`, sim.disk.readFile(`${SEGMENT}.log`)!.indexOf('second'), 1);
  store.holds = () => false;
  sim.runFor(3000);
  expect(bench.log.localLogStartOffset).toBe(0);
  expect(store.keysWith('')).toEqual([]);
  expect(bench.findings('recordsDamaged')).toHaveLength(1);
});

it('a wrong index is rebuilt before its upload', () => {
  const bench = new TieredBench({
    'index.interval.bytes': '1',
    'remote.log.copy.disable': 'true',
    'local.retention.bytes': '-2',
  });
  bench.fill([[...'abcd']]);
  bench.sim.stop();
  // The first entry, of offset 1, gets an earlier timestamp.
  flipBits(bench.sim.disk, `${SEGMENT}.timeindex`, 7, 8);
  bench.sim.revive();
  bench.configure({ 'remote.log.copy.disable': 'false', 'local.retention.bytes': '1' });
  bench.sim.runUntil(() => bench.log.localLogStartOffset >= 4, 'local retention');
  const entry = Buffer.alloc(8);
  entry.writeBigInt64BE(BigInt(timeOf(1)));
  expect(bench.store.objects.get(bench.store.keysWith('.indexes')[0]!)!.includes(entry)).toBe(true);
});
