/** `kafkaVersion` and `--kafka-version`: a broker that offers only what an older release of Apache Kafka has. */
import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { describeTopicConfigs } from '../../src/broker/core/config/config-description.ts';
import { validateTopicConfig } from '../../src/broker/core/config/config-validation.ts';
import { Client } from '../../src/client/client.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { startBroker } from '../../src/index.ts';
import { apiName } from '../../src/protocol/api-keys.ts';
import { ConfigResourceType } from '../../src/protocol/config/resource-type.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import type { ApiVersionsResponse } from '../../src/protocol/generated/api-versions.ts';
import { describeTopicPartitions } from '../../src/protocol/generated/describe-topic-partitions.ts';
import { KAFKA_RELEASE } from '../../src/protocol/generated/kafka-version.ts';
import { releaseRows } from '../../src/protocol/generated/release-rows.ts';
import { startTestBroker, startTestCluster } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';
import { callApi, tokenOf } from '../console/api-client.ts';
import { SimBroker } from '../simulator/sim-broker.ts';
import { createSimTopic } from '../support/create-topic.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const SOFTWARE = { clientSoftwareName: 'test', clientSoftwareVersion: '1' };

function brokerOf(release: string): SimBroker {
  return new SimBroker({ properties: { 'odradek.kafka.version': release } });
}

function offerOf(sim: SimBroker, version: number = 3): ApiVersionsResponse {
  return sim.request(sim.connect(), 'ApiVersions', version, SOFTWARE);
}

it('a broker limited to 3.6 advertises the latest API versions and the features of Apache Kafka 3.6.2', () => {
  const recorded = readFileSync(new URL('../fixtures/kafka-3.6.txt', import.meta.url), 'utf8');
  const { apiKeys, supportedFeatures, finalizedFeatures } = offerOf(brokerOf('3.6'));
  expect([
    ...apiKeys.map(({ apiKey, maxVersion }) => `${apiName(apiKey)} ${maxVersion}`),
    ...supportedFeatures.map(({ name, maxVersion }) => `supported ${name} ${maxVersion}`),
    ...finalizedFeatures.map(({ name, maxVersionLevel }) => `finalized ${name} ${maxVersionLevel}`),
  ]).toEqual(recorded.match(/^[^#\n].*/gm));
});

it('a broker limited to the latest release advertises what an unlimited one does', () => {
  expect(offerOf(brokerOf(KAFKA_RELEASE), 5)).toEqual(offerOf(new SimBroker(), 5));
});

it('every minor release from 3.0 has a row, and new clusters get its features', () => {
  const levels = [...releaseRows.keys()].map((release) => {
    const features = offerOf(brokerOf(release)).finalizedFeatures;
    const texts = features.map((it) => `${it.name.split('.')[0]}=${it.maxVersionLevel}`);
    return [release, ...texts].join(' ');
  });
  expect(levels.slice(0, 14)).toEqual([
    ...['3.0', '3.1', '3.2', '3.3 metadata=7', '3.4 metadata=8', '3.5 metadata=11'],
    ...['3.6 metadata=14', '3.7 metadata=19', '3.8 metadata=20', '3.9 metadata=21 kraft=1'],
    '4.0 metadata=25 group=1 transaction=2 kraft=1',
    '4.1 metadata=27 eligible=1 group=1 transaction=2 kraft=1',
    '4.2 metadata=29 eligible=1 group=1 share=1 streams=1 transaction=2 kraft=1',
    '4.3 metadata=30 eligible=1 group=1 share=1 streams=1 transaction=2 kraft=1',
  ]);
});

it('a limited broker neither describes nor accepts a later topic config', () => {
  const sim = brokerOf('3.6');
  const topic = { numPartitions: 1, replicationFactor: 1 };
  const configs = [{ name: 'compression.lz4.level', value: '3' }];
  const topics = [
    { name: 't', ...topic },
    { name: 'later', ...topic, configs },
  ];
  const [created, refused] = sim.requestOnce('CreateTopics', 7, { topics, timeoutMs: 1000 }).topics;
  const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: 't' };
  const change = { resources: [{ ...resource, configs }] };
  for (const result of [
    refused,
    sim.requestOnce('AlterConfigs', 2, change).responses[0],
    sim.requestOnce('IncrementalAlterConfigs', 1, change).responses[0],
  ]) {
    expect(result).toMatchObject({
      errorCode: ErrorCode.INVALID_CONFIG,
      errorMessage: 'Unknown topic config name: compression.lz4.level',
    });
  }
  const resources = [{ ...resource, configurationKeys: null }];
  const described = sim.requestOnce('DescribeConfigs', 4, { resources }).results[0]!;
  for (const { configs } of [created!, described]) {
    const names = configs!.map(({ name }) => name).filter((it) => it.startsWith('compression.'));
    expect(names).toEqual(['compression.type']);
  }
});

it('a later config that a topic already has is described, and does not block other changes', () => {
  const config = brokerOf('3.6').broker.config;
  const stored = new Map([['compression.lz4.level', '3']]);
  expect(describeTopicConfigs(stored, config, [...stored.keys()])).toMatchObject([{ value: '3' }]);
  const changed = new Map([...stored, ['retention.ms', '7']]);
  expect(validateTopicConfig(changed, config, stored)).toBeNull();
});

// The first leader's bootstrap records set the levels of the whole cluster.
it('the mixed cluster of compose.yaml formats its Odradek node for the release of its other nodes', () => {
  const text = readFileSync(new URL('../../docker/compose.yaml', import.meta.url), 'utf8');
  const { services } = parse(text, { merge: true });
  const [, release] = /apache\/kafka:(\d+\.\d+)/.exec(services['apache-1'].image)!;
  expect(services.beside.environment.STORAGE_FORMAT_ARGS).toBe(`--release-version ${release}`);
});

it('a broker whose metadata has no log directories moves a replica without reporting it', () => {
  const properties = { 'odradek.kafka.version': '3.6', 'log.dirs': '/a,/b' };
  const sim = new SimBroker({ properties });
  createSimTopic(sim, sim.connect(), 't', 1);
  const pathOf = (): string => sim.broker.partitions.find('t', 0)!.log!.logDirectory.path;
  const path = pathOf() === '/a' ? '/b' : '/a';
  const dirs = [{ path, topics: [{ name: 't', partitions: [0] }] }];
  sim.requestOnce('AlterReplicaLogDirs', 2, { dirs });
  sim.runUntil(() => pathOf() === path, 'the move');
  expect(sim.linesWith('AssignReplicasToDirs')).toEqual([]);
});

it('why reports no voter if DescribeQuorum has no fetch times, as in Kafka 3.0', async () => {
  await using broker = await startBroker({ port: 0, kafkaVersion: '3.0' });
  const { stdout } = await runCommand(['why', '-b', broker.bootstrapServers]);
  expect(`${stdout}`).not.toContain('voter');
});

it('a share consumer names the feature that a cluster of Kafka 4.1 lacks', async () => {
  await using kafka = await startTestBroker({ kafkaVersion: '4.1', topics: { jobs: {} } });
  const words = ['consume', 'jobs', '--share', 'workers', '-x', '-b', kafka.bootstrapServers];
  await expect(runCommand(words)).rejects.toThrow('share groups need share.version 1 or higher');
});

it('a limited broker refuses newer APIs, versions and feature levels', async () => {
  await using broker = await startBroker({ port: 0, kafkaVersion: '3.9.1' });
  const open = (): Promise<TcpClient> => TcpClient.open(broker.listeners[0]!.port);
  await expect((await open()).request('Metadata', 13, { topics: [] })).rejects.toThrow('closed');
  await expect((await open()).request('ShareGroupDescribe', 1, {})).rejects.toThrow('closed');
  const client = await open();
  const join = {
    groupId: 'g',
    rebalanceTimeoutMs: 1,
    subscribedTopicNames: ['t'],
    topicPartitions: [],
  };
  const joined = await client.request('ConsumerGroupHeartbeat', 0, join);
  expect(joined.errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  for (const [feature, maxVersionLevel] of [
    ['metadata.version', 22],
    ['group.version', 1],
  ] as const) {
    const featureUpdates = [{ feature, maxVersionLevel, upgradeType: 1 }];
    const { errorCode } = await client.request('UpdateFeatures', 1, { featureUpdates });
    expect(errorCode, feature).toBe(ErrorCode.INVALID_UPDATE_VERSION);
  }
  await client.close();
});

it.each(['2.8', '3', '3.10', '99.0', 'latest', ''])(
  'the Kafka version "%s" is refused',
  async (kafkaVersion) => {
    await expect(startBroker({ port: 0, kafkaVersion })).rejects.toThrow(
      `unknown Kafka version "${kafkaVersion}": expected one of 3.0, 3.1,`,
    );
  },
);

it('a data directory keeps its level without the option, and is refused by an older release', async () => {
  const dataDir = temporaryDirectory();
  await (await startBroker({ port: 0, dataDir, kafkaVersion: '4.3' })).stop();
  await expect(startBroker({ port: 0, dataDir, kafkaVersion: '3.6' })).rejects.toThrow(
    'has metadata.version 30 (4.3-IV0), which Kafka 3.6 does not support. No data was changed',
  );
  await using broker = await startBroker({ port: 0, dataDir });
  const features = async (line: string): Promise<string> =>
    `${(await runCommand(['features', ...line.split(' '), '-b', broker.bootstrapServers])).stdout}`;
  expect(await features('describe')).toMatch(/^metadata\.version +30 /m);
  expect(await features('upgrade --release-version 4.4')).toContain('share.version is now at 2');
});

const COMMANDS = [
  'topics create other',
  'topics list',
  'topics describe orders',
  'consume orders --from-beginning -x --group billing',
  'groups list',
  'groups describe billing',
  'groups reset-offsets billing --topic orders --to-earliest --execute',
  'configs describe --topic orders',
  'features describe',
  'transactions list',
  'why',
  'topics delete other',
];
const CONSOLE_PATHS = [
  ...['overview', 'findings', 'topics', 'topic?name=orders', 'records?topic=orders'],
  ...['groups', 'group?name=billing', 'flow'],
];

it.each([...releaseRows.keys()])(
  'the test library, the commands and the console work with Kafka %s',
  async (kafkaVersion) => {
    await using kafka = await startTestBroker({
      kafkaVersion,
      console: true,
      adminPort: 0,
      timeoutMs: 30_000,
    });
    await kafka.produce('orders', { value: 'a' });
    expect(await kafka.records('orders')).toMatchObject([{ value: 'a' }]);
    for (const line of COMMANDS)
      await runCommand([...line.split(' '), '-b', kafka.bootstrapServers]);
    const headers = { 'x-odradek-token': await tokenOf(kafka) };
    for (const path of CONSOLE_PATHS) {
      expect(await callApi(kafka, 'GET', path, headers), path).toMatchObject({ status: 200 });
    }
  },
);

// The leaders verify the transaction with AddPartitionsToTxn 4, which Kafka 3.0 does not have.
it('a cluster limited to 3.0 replicates a transaction', async () => {
  const topics = { orders: { partitions: 3 } };
  await using kafka = await startTestCluster({ kafkaVersion: '3.0', topics, timeoutMs: 30_000 });
  const client = new Client(kafka);
  onTestFinished(() => client.close());
  const producer = new Producer(client, { transactionalId: 'writer' });
  await producer.initTransactions();
  producer.beginTransaction();
  for (const partition of [0, 1, 2]) {
    const record = { key: null, value: Buffer.from('a'), headers: [], timestampMs: Date.now() };
    await producer.send('orders', { ...record, partition });
  }
  await producer.commitTransaction();
  await expect.poll(() => kafka.records('orders')).toHaveLength(3);
  expect((await client.connectionTo(1)).supportsApi(describeTopicPartitions)).toBe(false);
});
