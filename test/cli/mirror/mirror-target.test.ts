/** What a mirrored topic needs in its target: enough replicas, and room for records that were compressed. */

import { randomBytes } from 'node:crypto';
import { expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../../src/client/admin/admin.ts';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { createMissingTopic, readTopicConfig } from '../../../src/client/topic-setup.ts';
import { MIRROR_CONFIG } from '../../../src/connect/connectors/mirror/mirror-config.ts';
import { RemoteTopics } from '../../../src/connect/connectors/mirror/remote-topics.ts';
import { ReplicationPolicy } from '../../../src/connect/connectors/mirror/replication-policy.ts';
import { ClientSettings } from '../../../src/connect/worker/settings/client-settings.ts';
import type { WorkerSettings } from '../../../src/connect/worker/settings/worker-settings.ts';
import { startCluster } from '../../../src/index.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

type Kafka = { readonly bootstrapServers: string };

const LARGE = 'x'.repeat(2_000_000);

function clientOf({ bootstrapServers }: Kafka): Client {
  const client = new Client({ bootstrapServers });
  onTestFinished(() => client.close());
  return client;
}

async function copy(source: Kafka, target: Kafka, ...options: string[]): Promise<string> {
  const servers = ['--from', source.bootstrapServers, '-b', target.bootstrapServers];
  return String((await runCommand(['mirror', 'orders', ...servers, ...options])).stdout);
}

it('copies, replicas and the topics of services get three replicas in a local cluster', async () => {
  await using source = await startTestBroker({ topics: { orders: {} } });
  await using target = await startCluster({ config: { 'offsets.topic.num.partitions': 1 } });
  const client = clientOf(target.brokers[0]!);
  await copy(source, target);
  for (const [name, given] of Object.entries({ usual: {}, two: { 'replication.factor': '2' } })) {
    const config = MIRROR_CONFIG.parse(given);
    const topics = new RemoteTopics(
      config,
      new ReplicationPolicy(config),
      clientOf(source),
      client,
    );
    await topics.create('orders', name, 1);
  }
  await target.brokers[2]!.stop();
  await expect.poll(() => new Admin(client).cluster.brokers(), { timeout: 60_000 }).toHaveLength(2);
  await createMissingTopic(client, { name: 'duringOutage', partitions: 1 });
  const { topics } = await client.fetchMetadata(['orders', 'usual', 'two', 'duringOutage']);
  expect(
    Object.fromEntries(topics.map((it) => [it.name, it.partitions[0]!.replicaNodes.length])),
  ).toEqual({ orders: 3, usual: 3, two: 2, duringOutage: 3 });
});

it('copies into a broker whose default replication factor is too high for it', async () => {
  await using source = await startTestBroker({ topics: { orders: { records: [{ value: 'a' }] } } });
  await using target = await startTestBroker({ config: { 'default.replication.factor': 3 } });
  expect(await copy(source, target)).toBe('copied 1 record of orders\n');
});

it.each(['gzip', 'snappy', 'lz4', 'zstd'])('a copy keeps %s records compressed', async (codec) => {
  await using source = await startTestBroker();
  await using target = await startTestBroker();
  const values = ['a', LARGE, LARGE.slice(0, 900_000), 'b'];
  const options = ['--compression', codec, '-b', source.bootstrapServers];
  await runCommand(['produce', 'orders', ...values, ...options]);
  await copy(source, target);
  expect(await copy(source, target, '--verify')).toBe('verified 4 records of orders\n');
  const orders = [{ topic: 'orders', partitions: [0] }];
  const [directory] = await new Admin(clientOf(target)).cluster.logDirs(1, orders);
  expect(directory!.topics[0]!.partitions[0]!.partitionSize).toBeLessThan(200_000);
});

it("MirrorSourceConnector's producer compresses the records that are too large otherwise", async () => {
  await using target = await startTestBroker({
    topics: { orders: { config: { 'max.message.bytes': 100_000 } } },
  });
  const worker = { producer: new Map() } as unknown as WorkerSettings;
  const config = new Map([
    ['connector.class', 'org.apache.kafka.connect.mirror.MirrorSourceConnector'],
  ]);
  const producer = new Producer(clientOf(target), new ClientSettings(worker, config).producer());
  const send = (value: Buffer) =>
    producer.send('orders', {
      key: null,
      value,
      headers: [],
      partition: 0,
      timestampMs: Date.now(),
    });
  // Only zstd finds repetitions that are this far apart.
  const repeated = randomBytes(60_000).toString('hex').repeat(3);
  const values = ['a', LARGE, 'b', repeated, 'c'];
  await Promise.all(values.map((it) => send(Buffer.from(it))));
  await expect(send(randomBytes(110_000))).rejects.toThrow('MESSAGE_TOO_LARGE');
  expect((await target.records('orders')).map(({ value }) => value)).toEqual(values);
  await producer.close();
});

it('topic configs are replicated into a cluster that tiers every new topic', async () => {
  const tier = temporaryDirectory();
  await using source = await startTestBroker({
    topics: { orders: { config: { 'retention.ms': -1 } } },
  });
  await using target = await startTestBroker({
    config: { 'odradek.tier': tier },
    topics: { 'source.orders': {} },
  });
  const config = MIRROR_CONFIG.parse({ 'source.cluster.alias': 'source' });
  const client = clientOf(target);
  await new RemoteTopics(
    config,
    new ReplicationPolicy(config),
    clientOf(source),
    client,
  ).syncConfigs('orders');
  expect(await readTopicConfig(client, 'source.orders', 'retention.ms')).toBe('-1');
});
