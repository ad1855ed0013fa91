/** The checks of produced, stored, copied and tiered records let sound records pass. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { CompressionType } from '../../../src/protocol/compression/compression.ts';
import { SimDisk } from '../../simulator/sim-disk.ts';
import { SimObjectStore, TIERED_BROKER, TIERED_TOPIC } from '../../simulator/sim-object-store.ts';
import { batchOf } from '../../simulator/topics.ts';
import { alarmsOf, QuietCluster, reassign } from './quiet-cluster.ts';

it('a batch that decompresses to twenty times max.message.bytes is accepted', () => {
  const cluster = new QuietCluster({ nodes: 1 }).create([1]);
  cluster.produce(batchOf(['x'.repeat(20 * 2 ** 20)], { compressionType: CompressionType.GZIP }));
  expect(alarmsOf(cluster)).toEqual([]);
});

it('the retries of five batches are acknowledged at once, also after a rolling restart', () => {
  const cluster = new QuietCluster().create([1, 2, 3]);
  const send = (): void => {
    for (const [baseSequence, value] of [...'abcde'].entries())
      cluster.produce(
        batchOf([value], { producerId: 7, producerEpoch: 0, baseSequence }, cluster.clock.wallMs),
      );
  };
  send();
  send();
  cluster.roll();
  send();
  expect(cluster.read()).toBe('abcde');
  expect(alarmsOf(cluster)).toEqual([]);
});

it('reads and the scrubber find no damage in a compacted log with several leader epochs', () => {
  const properties = {
    'odradek.read.trust.ms': '0',
    'odradek.scrub.interval.ms': '1000',
    'log.cleaner.backoff.ms': '100',
  };
  const cluster = new QuietCluster({ nodes: 1, properties });
  cluster.create([1], { 'cleanup.policy': 'compact', 'internal.segment.bytes': '150' });
  for (const values of ['abc', 'de']) {
    cluster.write(values);
    cluster.runFor(500);
    cluster.roll();
  }
  expect(cluster.read()).toMatch(/^d/);
  const { scrubber } = cluster.broker(1).logs.soundness;
  cluster.runUntil(() => scrubber.progress.passCount > 0, 'a pass of the scrubber');
  expect(alarmsOf(cluster)).toEqual([]);
});

it("producers do not wait for the fsync of a reassignment's copy, which completes under load", () => {
  const newDisk = (nodeId: number) =>
    new SimDisk(new Prng(nodeId), { writeLaterProbability: 0, delayMax: 3 });
  const cluster = new QuietCluster({ newDisk }).create([1]);
  cluster.write('abc');
  const target = cluster.findController()!.nodeId === 2 ? 3 : 2;
  reassign(cluster, [1, target]);
  const { disk, broker } = cluster.node(target).sim;
  cluster.runUntil(() => broker.partitions.find('t', 0)!.log?.logEndOffset === 3, 'the copy');
  const { takeCompletions } = disk;
  disk.takeCompletions = () => [];
  for (let count = 0; count < 20; count++) cluster.produce(batchOf(['d']), 1);
  const partition = cluster.broker(1).partitions.find('t', 0)!;
  expect(partition.isrCount).toBe(1);
  disk.takeCompletions = takeCompletions;
  for (let count = 0; count < 100; count++) cluster.produce(batchOf(['e']), 1);
  expect(partition.isrCount).toBe(2);
  expect(alarmsOf(cluster)).toEqual([]);
});

it.each([1, 3])(
  '%i node(s) serve, upload and expire a tiered topic after a rolling restart',
  (nodes) => {
    const objectStore = new SimObjectStore();
    const properties = {
      ...TIERED_BROKER,
      'rlmm.config.remote.log.metadata.topic.replication.factor': String(nodes),
      'rlmm.config.remote.log.metadata.topic.min.isr': '1',
    };
    const cluster = new QuietCluster({ nodes, properties, objectStore });
    const ids = cluster.nodes.map(({ nodeId }) => nodeId);
    const awaitUploads = () =>
      cluster.runUntil(
        () => ids.every((it) => cluster.log(it).segments.count === 1),
        'local retention',
      );
    cluster
      .create(ids, { ...TIERED_TOPIC, 'internal.segment.bytes': '100', 'retention.bytes': '250' })
      .write('abc');
    awaitUploads();
    const uploaded = [...objectStore.objects.keys()];
    cluster.roll();
    // A single node holds its requests until it has read the metadata of its remote segments.
    cluster.runUntil(() => !cluster.broker(1).tier!.holdsRequests, 'the metadata');
    expect(cluster.read()).toBe('a');
    cluster.write('defg');
    awaitUploads();
    cluster.runUntil(() => !objectStore.objects.has(uploaded[0]!), 'remote retention');
    expect(alarmsOf(cluster)).toEqual([]);
  },
);

it('a claim on the tier that keeps failing is still reported', () => {
  const properties = { ...TIERED_BROKER, 'rlmm.config.remote.log.metadata.topic.min.isr': '3' };
  const cluster = new QuietCluster({ properties, objectStore: new SimObjectStore() });
  cluster.create([1], TIERED_TOPIC).runFor(2000);
  cluster.stopCleanly(3);
  cluster.runFor(6000);
  expect(alarmsOf(cluster)).toContain('cannot renew the claim on the remote tier');
});
