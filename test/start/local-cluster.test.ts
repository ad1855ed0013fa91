/** Tests a cluster of several brokers in this process, on real sockets. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  type Cluster,
  type ClusterBroker,
  type StartClusterOptions,
  startBroker,
  startCluster,
} from '../../src/index.ts';
import type { DecodedBatch } from '../../src/protocol/records/decode-batch.ts';
import { batchesOf, batchOf, fetchRequest, produceRequest } from '../simulator/topics.ts';
import { createTopicOverTcp } from '../support/create-topic.ts';
import { waitUntil } from '../support/progress.ts';
import { POSTPONED_RETENTION } from '../support/retention.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const clusters: Cluster[] = [];

afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.stop()));
});

async function start(options: StartClusterOptions = {}): Promise<Cluster> {
  const cluster = await startCluster({
    ...options,
    config: { ...POSTPONED_RETENTION, ...options.config },
  });
  clusters.push(cluster);
  return cluster;
}

/** Runs `work` with a client that is connected to any running broker. */
async function withClient<T>(
  cluster: Cluster,
  work: (client: TcpClient) => Promise<T>,
): Promise<T> {
  const { bootstrapServers } = cluster.brokers.find(({ isRunning }) => isRunning)!;
  return withBroker(bootstrapServers, work);
}

async function withBroker<T>(address: string, work: (client: TcpClient) => Promise<T>): Promise<T> {
  const [host, port] = address.split(':');
  const client = await TcpClient.open(Number(port), host!);
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

function createWithDefaultReplication(cluster: Cluster, name: string): Promise<string> {
  return withClient(cluster, (client) =>
    createTopicOverTcp(client, name, { replicationFactor: -1 }),
  );
}

type PartitionState = { leaderId: number; isrNodes: number[]; replicaNodes: number[] };

/** Returns the state of the topic's only partition, as a running broker reports it. */
function findPartition(cluster: Cluster, topic: string): Promise<PartitionState | null> {
  return withClient(cluster, async (client) => {
    const metadata = await client.request('Metadata', 9, { topics: [{ name: topic }] });
    return metadata.topics[0]?.partitions[0] ?? null;
  });
}

function leaderAmong(
  cluster: Cluster,
  topic: string,
  isIt: (state: PartitionState) => boolean,
): Promise<ClusterBroker> {
  return waitUntil(async () => {
    const state = await findPartition(cluster, topic);
    const isFound = state !== null && state.leaderId > 0 && isIt(state);
    return isFound ? cluster.brokers[state.leaderId - 1]! : null;
  }, 'the leader');
}

function runningLeader(cluster: Cluster, topic: string): Promise<ClusterBroker> {
  return leaderAmong(cluster, topic, ({ leaderId }) => cluster.brokers[leaderId - 1]!.isRunning);
}

/** Produces one record with acks=all, and retries while the partition has no leader. */
async function produce(cluster: Cluster, topic: string, value: string): Promise<void> {
  await waitUntil(async () => {
    const leader = await runningLeader(cluster, topic);
    const request = produceRequest(topic, 0, batchOf([value]));
    const response = await withBroker(leader.bootstrapServers, (client) =>
      client.request('Produce', 9, request),
    );
    return response.responses[0]!.partitionResponses[0]!.errorCode === 0 ? true : null;
  }, `acknowledging ${value}`);
}

async function readValues(cluster: Cluster, topic: string): Promise<string[]> {
  const values: string[] = [];
  for (;;) {
    const batches = await waitUntil(() => fetchFrom(cluster, topic, values.length), 'what to read');
    if (batches.length === 0) return values;
    values.push(...batches.flatMap(({ records }) => records.map(({ value }) => String(value))));
  }
}

/** Fetches from the leader. Returns null if that broker is not yet, or no longer, the leader. */
async function fetchFrom(
  cluster: Cluster,
  topic: string,
  offset: number,
): Promise<DecodedBatch[] | null> {
  const leader = await runningLeader(cluster, topic);
  return withBroker(leader.bootstrapServers, async (client) => {
    const response = await client.request('Fetch', 12, fetchRequest(topic, 0, offset));
    const [partition] = response.responses[0]!.partitions;
    return partition!.errorCode === 0 ? batchesOf(partition!) : null;
  });
}

const isWhole = ({ isrNodes }: PartitionState): boolean => isrNodes.length === 3;

describe('a cluster in one process', () => {
  it('a local cluster has three brokers, and topics of three replicas', async () => {
    const cluster = await start();
    expect(cluster.bootstrapServers.split(',')).toHaveLength(3);
    await createWithDefaultReplication(cluster, 'orders');
    await leaderAmong(cluster, 'orders', isWhole);
    const state = await findPartition(cluster, 'orders');
    expect([...state!.replicaNodes].sort()).toEqual([1, 2, 3]);
    await produce(cluster, 'orders', 'one');
    expect(await readValues(cluster, 'orders')).toEqual(['one']);
  });

  it('a local cluster fails over when the leader is killed, and returns it to the ISR after a restart', async () => {
    const cluster = await start();
    await createWithDefaultReplication(cluster, 'orders');
    const leader = await leaderAmong(cluster, 'orders', isWhole);
    await produce(cluster, 'orders', 'before');
    await leader.kill();
    expect(leader.isRunning).toBe(false);
    await produce(cluster, 'orders', 'without');
    await createWithDefaultReplication(cluster, 'meanwhile');
    await leader.restart();
    await leaderAmong(cluster, 'orders', isWhole);
    await produce(cluster, 'orders', 'after');
    expect(await readValues(cluster, 'orders')).toEqual(['before', 'without', 'after']);
  });

  // Windows has no boot id, so its log directories give no evidence.
  it.each(process.platform === 'win32' ? ['memory'] : ['memory', 'files'])(
    'two killed brokers serve without the stopped third, on %s',
    async (storage) => {
      const cluster = await start(storage === 'files' ? { dataDir: temporaryDirectory() } : {});
      await createWithDefaultReplication(cluster, 'orders');
      await cluster.brokers[2]!.stop();
      await produce(cluster, 'orders', 'before');
      const others = cluster.brokers.slice(0, 2);
      await Promise.all(others.map((it) => it.kill()));
      await Promise.all(others.map((it) => it.restart()));
      await produce(cluster, 'orders', 'after');
      expect(await readValues(cluster, 'orders')).toEqual(['before', 'after']);
    },
  );

  it('a broker hands over its leaderships during controlled shutdown', async () => {
    const cluster = await start();
    await createWithDefaultReplication(cluster, 'orders');
    const leader = await leaderAmong(cluster, 'orders', isWhole);
    await leader.stop();
    const state = await findPartition(cluster, 'orders');
    expect(state!.leaderId).not.toBe(leader.nodeId);
    expect(state!.leaderId).toBeGreaterThan(0);
    expect(state!.isrNodes).not.toContain(leader.nodeId);
  });

  it('a local cluster keeps its data across a restart', async () => {
    const dataDir = temporaryDirectory();
    const first = await start({ dataDir });
    await createWithDefaultReplication(first, 'orders');
    await leaderAmong(first, 'orders', isWhole);
    await produce(first, 'orders', 'one');
    await first.stop();
    expect(existsSync(join(dataDir, 'broker-1', '.kafka_cleanshutdown'))).toBe(true);
    await expect(startCluster({ dataDir, brokers: 5 })).rejects.toThrow(
      `${dataDir} belongs to a cluster of 3 brokers, not 5`,
    );
    await expect(startBroker({ dataDir, port: 0 })).rejects.toThrow(
      `${dataDir} contains the data directories of other nodes, such as broker-1`,
    );
    const second = await start({ dataDir });
    expect(await readValues(second, 'orders')).toEqual(['one']);
  });

  it('a local cluster loses no acknowledged record when all brokers are killed', async () => {
    const cluster = await start({ dataDir: temporaryDirectory() });
    await createWithDefaultReplication(cluster, 'orders');
    await produce(cluster, 'orders', 'one');
    await Promise.all(cluster.brokers.map((broker) => broker.kill()));
    await Promise.all(cluster.brokers.map((broker) => broker.restart()));
    // The records become visible only after the followers have fetched and the high watermark has advanced.
    const values = await waitUntil(async () => {
      const found = await readValues(cluster, 'orders');
      return found.length > 0 ? found : null;
    }, 'what was acknowledged');
    expect(values).toEqual(['one']);
  });

  it('a broker fails to restart while its port is in use, and restarts once it is free', async () => {
    const cluster = await start({ dataDir: temporaryDirectory() });
    const broker = cluster.brokers[0]!;
    await broker.stop();
    const [host, port] = broker.bootstrapServers.split(':');
    const other = createServer().listen(Number(port), host);
    await once(other, 'listening');
    await expect(broker.restart()).rejects.toThrow('the port is in use');
    expect(broker.isRunning).toBe(false);
    other.close();
    await once(other, 'close');
    await broker.restart();
    expect(broker.isRunning).toBe(true);
  });

  it('a local cluster shuts down one broker after another, even when the controller quorum is gone', async () => {
    const cluster = await start();
    for (const broker of cluster.brokers) await broker.stop();
    expect(cluster.brokers.some(({ isRunning }) => isRunning)).toBe(false);
  });

  it('a local cluster works with one broker, and with two', async () => {
    for (const brokers of [1, 2]) {
      const cluster = await start({ brokers });
      await createWithDefaultReplication(cluster, 'orders');
      await produce(cluster, 'orders', 'one');
      expect(await readValues(cluster, 'orders')).toEqual(['one']);
    }
  });
});
