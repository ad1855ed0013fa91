/** Each record is written once and in order, even if responses are lost. */
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
  vi,
} from 'vitest';
import { Client } from '../../src/client/client.ts';
import { UnavailableError } from '../../src/client/kafka-error.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import type { ProducerOptions } from '../../src/client/producer/producer-types.ts';
import { createTopics } from '../../src/protocol/generated/create-topics.ts';
import { type ErrorName, startTestCluster, type TestCluster } from '../../src/testing/index.ts';
import { runCommand } from '../cli/run-command.ts';

const PATIENCE_MS = 60_000;

let kafka: TestCluster;
let client: Client;
/** The current test's topic, which has two partitions. */
let topicName: string;
let topicCount = 0;
let sent: string[][];

beforeAll(async () => {
  kafka = await startTestCluster({
    config: { 'num.partitions': 2 },
    topics: { small: { config: { 'max.message.bytes': 1000 } } },
    timeoutMs: PATIENCE_MS,
  });
  client = new Client(kafka);
});
beforeEach(async () => {
  topicName = `orders-${topicCount++}`;
  await kafka.produce(topicName, []);
  sent = [[], []];
});
afterEach(() => kafka.faults.clear());
afterAll(async () => {
  await client.close();
  await kafka.stop();
});

async function newProducer(options: ProducerOptions = {}): Promise<Producer> {
  const topic = await vi.waitFor(() => client.getTopic(topicName, true), { timeout: PATIENCE_MS });
  const producer = new Producer(client, { retryMs: PATIENCE_MS, ...options });
  producer.setTopic(topic);
  return producer;
}

/** Appends two records to each of the two partitions. */
function add(producer: Producer): void {
  for (const partition of [0, 1, 0, 1]) {
    const value = `${sent[partition]!.length}`;
    const record = { key: null, value: Buffer.from(value), headers: [], timestampMs: Date.now() };
    producer.append(topicName, { ...record, partition });
    sent[partition]!.push(value);
  }
}

async function stored(): Promise<unknown[][]> {
  const partitions = [0, 1].map((partition) => kafka.records(topicName, { partition }));
  return (await Promise.all(partitions)).map((records) => records.map(({ value }) => value));
}

describe('records are written once and in order', () => {
  it('writes records once and in order when half of the responses are lost', async () => {
    const fault = kafka.faults.add({
      api: 'Produce',
      connection: 'close',
      when: 'after',
      probability: 0.5,
      times: 6,
    });
    const producer = await newProducer();
    while (fault.hits < 6) {
      add(producer);
      await producer.flush();
    }
    expect(await stored()).toEqual(sent);
    const [first, second] = [0, 1].map((partition) =>
      producer.deliveries(topicName).get(partition),
    );
    expect([first!.lastOffset, second!.lastOffset]).toEqual(sent.map(({ length }) => length - 1));
  });

  it('writes records once and in order when the leader moves during retries', async () => {
    await kafka.moveLeader(topicName, 0, 1);
    const fault = kafka.faults.add({ api: 'Produce', connection: 'close', when: 'after' });
    const producer = await newProducer();
    add(producer);
    const flushed = producer.flush();
    await fault.hit({ count: 2 });
    await kafka.moveLeader(topicName, 0, 2);
    fault.remove();
    await flushed;
    add(producer);
    await producer.flush();
    expect(await stored()).toEqual(sent);
  });

  it.each<ErrorName>(['REQUEST_TIMED_OUT', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'])(
    'after a retriable error: %s',
    async (error) => {
      const fault = kafka.faults.add({ api: 'Produce', error, times: 2 });
      const producer = await newProducer();
      add(producer);
      await producer.flush();
      expect(fault.hits).toBe(2);
      expect(await stored()).toEqual(sent);
    },
  );

  it('writes records once and in order when there is no leader for a while', async () => {
    const producer = await newProducer();
    kafka.faults.add({ api: 'Produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
    const error = 'LEADER_NOT_AVAILABLE';
    const fault = kafka.faults.add({ api: 'Metadata', topic: topicName, error, times: 3 });
    add(producer);
    await producer.flush();
    expect(fault.hits).toBe(3);
    expect(await stored()).toEqual(sent);
  });

  it('writes records once and in order when retries take a while, and the producer reports why', async () => {
    const fault = kafka.faults.add({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS' });
    const told: string[] = [];
    const onTrouble = ({ message }: Error): void => {
      told.push(message);
      fault.remove();
    };
    const producer = await newProducer({ onTrouble });
    add(producer);
    await producer.flush();
    expect(told).toEqual([expect.stringContaining('NOT_ENOUGH_REPLICAS')]);
    expect(await stored()).toEqual(sent);
  });

  it('writes records once and in order when the leader returns DUPLICATE_SEQUENCE_NUMBER', async () => {
    const error = 'DUPLICATE_SEQUENCE_NUMBER';
    kafka.faults.add({ api: 'Produce', error, when: 'after', partition: 0, times: 1 });
    const producer = await newProducer();
    add(producer);
    await producer.flush();
    expect(await stored()).toEqual(sent);
    expect(producer.deliveries(topicName).get(0)).toMatchObject({ count: 2, firstOffset: -1 });
  });

  it.each<ErrorName>([
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    'UNKNOWN_PRODUCER_ID',
    'INVALID_PRODUCER_EPOCH',
  ])(
    'writes records once and in order when the leader does not know the producer: %s',
    async (error) => {
      const fault = kafka.faults.add({ api: 'Produce', error, partition: 0, times: 1 });
      const producer = await newProducer();
      for (let i = 0; i < 2; i++) {
        add(producer);
        await producer.flush();
      }
      expect(fault.hits).toBe(1);
      expect(await stored()).toEqual(sent);
    },
  );
});

it('uses the other known brokers when the bootstrap server is gone', async () => {
  const clientId = 'left-alone';
  const other = new Client({ ...kafka.brokers[0]!, clientId });
  await other.fetchMetadata([]);
  kafka.faults.add({ broker: 1, clientId, connection: 'close' });
  await expect(other.fetchMetadata([])).rejects.toThrow(UnavailableError);
  expect((await other.fetchMetadata([])).brokers).toHaveLength(3);
  await other.close();
});

describe('a producer id', () => {
  const count = (): number => kafka.requests({ api: 'InitProducerId' }).length;

  it('a producer id is reused by consecutive producers', async () => {
    for (let i = 0; i < 2; i++) {
      const before = count();
      for (let j = 0; j < 3; j++) {
        const producer = await newProducer();
        add(producer);
        await producer.flush();
      }
      expect(count() - before).toBeLessThanOrEqual(i === 0 ? 1 : 0);
    }
    expect(await stored()).toEqual(sent);
  });

  it('a producer id is not requested without acks=all or without idempotence', async () => {
    const before = count();
    for (const options of [{ acks: 1 }, { isIdempotent: false }] as const) {
      const producer = await newProducer(options);
      add(producer);
      await producer.flush();
    }
    expect(count()).toBe(before);
    expect(await stored()).toEqual(sent);
  });

  it('a producer id is not required when the principal is not authorized to get one', async () => {
    const other = new Client(kafka);
    const error = 'CLUSTER_AUTHORIZATION_FAILED';
    const fault = kafka.faults.add({ api: 'InitProducerId', error });
    const producer = new Producer(other);
    add(producer);
    await producer.flush();
    await other.close();
    expect(fault.hits).toBe(1);
    expect(await stored()).toEqual(sent);
  });
});

it('sends smaller batches to a topic with a small max.message.bytes', async () => {
  const producer = new Producer(client);
  const values = Array.from({ length: 500 }, (_, i) => `v${i}`);
  for (const value of values) {
    const record = { key: null, value: Buffer.from(value), headers: [], timestampMs: Date.now() };
    producer.append('small', { ...record, partition: 0 });
  }
  await producer.flush();
  expect((await kafka.records('small')).map(({ value }) => value)).toEqual(values);
  const delivery = { count: 500, firstOffset: 0, lastOffset: 499 };
  expect(producer.deliveries('small').get(0)).toEqual(delivery);
});

it('does not hold keyless records for a partition without a leader', async () => {
  const name = 'half-there';
  const assignments = [[2], [1]].map((brokerIds, at) => ({ partitionIndex: at, brokerIds }));
  const created = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  const request = { topics: [created], timeoutMs: PATIENCE_MS, validateOnly: false };
  expect((await client.request(createTopics, request)).topics).toMatchObject([{ errorCode: 0 }]);
  await kafka.brokers[1]!.stop();
  onTestFinished(async () => {
    await kafka.brokers[1]!.restart();
    await kafka.moveLeader(name, 0, 2);
  });
  await vi.waitFor(
    async () => {
      const { partitions } = await client.openTopic(name);
      expect(partitions.map(({ leaderId }) => leaderId)).toEqual([-1, 1]);
    },
    { timeout: PATIENCE_MS },
  );
  const words = ['produce', '-b', kafka.brokers[0]!.bootstrapServers, name, 'a'];
  const { stderr } = await runCommand(words);
  expect(stderr).toBe(`1 record to ${name}-1 at offset 0\n`);
});
