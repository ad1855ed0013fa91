// A cluster of Odradek or Apache Kafka whose nodes are processes that can be killed and frozen.
import { Admin } from '../../../dist/client/admin/admin.js';
import { Client } from '../../../dist/client/client.js';
import { Consumer } from '../../../dist/client/consumer/consumer.js';
import { checkResponse } from '../../../dist/client/kafka-error.js';
import { Producer } from '../../../dist/client/producer/producer.js';
import { withRetries } from '../../../dist/client/retries.js';
import { Cluster as Nodes } from '../../support/process/cluster.js';
import { until, untilSucceeds } from '../../support/until.js';

export const TIMEOUT_MS = 20 * 60_000;

export class Cluster {
  /** `target` is 'odradek' or 'kafka'. */
  static async start(target, directory, size) {
    const nodes = await Nodes.combined(target, directory, size, () => configsOf(size));
    await nodes.formatAll();
    nodes.startAll();
    const cluster = new Cluster(nodes);
    await cluster.untilComplete();
    return cluster;
  }

  constructor({ all, bootstrap }) {
    this.nodes = all;
    this.bootstrapServers = bootstrap;
    this.client = new Client({ bootstrapServers: bootstrap });
  }

  /** Waits until every broker is up and every replica is in the ISR. */
  untilComplete() {
    return until('all brokers to be in sync', TIMEOUT_MS, async () => {
      for (const node of this.nodes) node.process.assertAlive();
      const metadata = await this.client.fetchMetadata(null).catch(() => null);
      const partitions = metadata?.topics.flatMap((topic) => topic.partitions) ?? [];
      return (
        metadata?.brokers.length === this.nodes.length &&
        partitions.every((it) => it.isrNodes.length === it.replicaNodes.length)
      );
    });
  }

  async stop() {
    await this.client.close();
    await Promise.all(this.nodes.map((node) => node.kill()));
  }
}

function configsOf(replicas) {
  return {
    'default.replication.factor': replicas,
    'min.insync.replicas': Math.min(2, replicas),
    'offsets.topic.num.partitions': 3,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.num.partitions': 3,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': Math.min(2, replicas),
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
    'group.initial.rebalance.delay.ms': 0,
    'group.streams.initial.rebalance.delay.ms': 0,
    'group.streams.num.standby.replicas': 1,
    'group.streams.min.session.timeout.ms': 6000,
    'group.streams.session.timeout.ms': 6000,
    'group.streams.min.heartbeat.interval.ms': 500,
    'group.streams.heartbeat.interval.ms': 500,
  };
}

export async function createTopics(client, names, partitions) {
  const results = await withRetries(client, () =>
    new Admin(client).topics.create(names.map((name) => ({ name, partitions }))),
  );
  for (const { name, errorCode, errorMessage } of results)
    checkResponse(name, errorCode, errorMessage);
  for (const name of names)
    await untilSucceeds(`topic ${name}`, TIMEOUT_MS, () => client.getTopic(name, false));
}

/** `records` yields `[key, value, timestamp]`, with strings for key and value. */
export async function produce(client, topic, records) {
  const producer = new Producer(client, { retryMs: TIMEOUT_MS, batchBytes: 256 * 1024 });
  await withRetries(client, () => producer.loadTopic(topic), TIMEOUT_MS);
  for (const [key, value, timestampMs] of records) {
    producer.append(topic, {
      key: Buffer.from(key),
      value: Buffer.from(value),
      headers: [],
      timestampMs,
      partition: null,
    });
    if (producer.isFull) await producer.waitForBufferSpace();
  }
  await producer.flush();
  await producer.close();
}

/** Passes the committed records of the topics to `take`, until `stop` is called. */
export function follow(bootstrapServers, topics, partitions, take) {
  const client = new Client({ bootstrapServers });
  const consumer = new Consumer(client, { isCommittedOnly: true, maxWaitMs: 200 });
  consumer.assign(
    topics.flatMap((topic) =>
      Array.from({ length: partitions }, (_, partition) => ({ topic, partition, nextOffset: 0 })),
    ),
  );
  let isStopped = false;
  const reading = (async () => {
    while (!isStopped)
      for (const record of await withRetries(client, () => consumer.pollRecords(), TIMEOUT_MS))
        take(record);
  })();
  reading.catch(() => {});
  return {
    /** Reads to the end first, so that a late duplicate is seen too. */
    async drain() {
      const ends = await withRetries(client, () => consumer.endOffsets(consumer.assignment));
      const isRead = () =>
        consumer.assignment.every(
          (it) => consumer.position(it) >= (ends.get(`${it.topic}-${it.partition}`) ?? 0),
        );
      await Promise.race([reading, until('the end of the output', TIMEOUT_MS, isRead)]);
    },
    async stop() {
      isStopped = true;
      await client.close();
    },
  };
}
