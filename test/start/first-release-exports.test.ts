// Checks that the exports and options of the first release still work. The type check covers this file too.
import { expect, it } from 'vitest';
import type {
  Broker,
  Cluster,
  ClusterBroker,
  ConfigOptions,
  DurationsView,
  StartBrokerOptions,
  StartClusterOptions,
} from '../../src/index.ts';
import { ConfigError, startBroker, startCluster } from '../../src/index.ts';

const config: ConfigOptions = { 'num.partitions': 3, 'auto.create.topics.enable': false };
const brokerOptions: Required<Pick<StartBrokerOptions, 'port' | 'host' | 'memory' | 'adminPort'>> =
  { port: 0, host: '127.0.0.1', memory: true, adminPort: 0 };
const clusterOptions: StartClusterOptions = { brokers: 1, host: '127.0.0.1', adminPort: 0, config };

it('the startBroker API of the first release still works', async () => {
  const broker: Broker = await startBroker({ ...brokerOptions, config, logLevel: 'silent' });
  const times: DurationsView = broker.tickTimes;
  const [listener] = broker.listeners;
  expect(times).toBeDefined();
  expect(broker.bootstrapServers).toBe(`${listener?.host}:${listener?.port}`);
  expect(listener?.name).toBe('PLAINTEXT');
  expect(broker.adminUrl).toMatch(/^http:\/\/127.0.0.1:\d+$/);
  await broker.stop();
  await expect(startBroker({ port: 0, config: { 'num.partitions': 0 } })).rejects.toThrow(
    ConfigError,
  );
});

it('the startCluster API of the first release still works', async () => {
  const cluster: Cluster = await startCluster(clusterOptions);
  const [broker] = cluster.brokers as [ClusterBroker];
  expect(broker.bootstrapServers).toBe(cluster.bootstrapServers);
  await broker.kill();
  expect(broker.isRunning).toBe(false);
  await broker.restart();
  expect(broker.nodeId).toBe(1);
  await broker.stop();
  await cluster.stop();
});
