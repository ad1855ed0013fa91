/** The audit with the real kafkajs: its two losses, and programs that must stay silent. */
import { Kafka, logLevel, Partitioners, type Producer, type ProducerConfig } from 'kafkajs';
import { expect, it, onTestFinished } from 'vitest';
import type { FindingList } from '../../../src/console/monitor/overview-types.ts';
import { startTestCluster, type TestBroker } from '../../../src/testing/index.ts';
import { callApi, tokenOf } from '../../console/api-client.ts';
import { failedRunLines } from './failed-run-lines.ts';
import { found, RawClient, startKafka, TOPIC } from './raw-clients.ts';

type Servers = { readonly bootstrapServers: string };

function clientOf({ bootstrapServers }: Servers, clientId = 'shop'): Kafka {
  const timeouts = { connectionTimeout: 60_000, retry: { initialRetryTime: 5, retries: 10 } };
  return new Kafka({
    brokers: bootstrapServers.split(','),
    clientId,
    logLevel: logLevel.NOTHING,
    ...timeouts,
  });
}

async function producerOf(
  kafka: Servers,
  config: ProducerConfig = {},
  clientId?: string,
): Promise<Producer> {
  const producer = clientOf(kafka, clientId).producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    ...config,
  });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  return producer;
}

/** Returns a function that sends one value with an idempotent producer whose first acknowledgement is lost. */
async function unluckySender(kafka: TestBroker): Promise<(value: string) => Promise<unknown>> {
  const producer = await producerOf(kafka, { idempotent: true, maxInFlightRequests: 1 });
  kafka.faults.add({ api: 'Produce', connection: 'close', when: 'after', times: 1 });
  return (value) => producer.send({ topic: TOPIC, messages: [{ value }] });
}

it('concurrent idempotent sends lose a record after a failure, which the audit, why and the console report', async () => {
  const kafka = await startKafka({ console: true });
  await Promise.all([...'abcde'].map(await unluckySender(kafka)));
  const values = (await kafka.records(TOPIC)).map(({ value }) => value);
  expect(values.toSorted().join('')).toBe('aacde');
  const copy = values.lastIndexOf('a');
  expect(found(kafka)).toEqual(['sequenceReused 0 [0-0] x1', `storedTwice 0 [${copy}-${copy}] x1`]);
  const { losses, risks } = kafka.audit();
  expect(await failedRunLines(kafka.bootstrapServers, true)).toEqual(
    [...losses, ...risks].map((it) => expect.stringContaining(it.sentence)),
  );
  await kafka.time.advance('1m');
  expect(await failedRunLines(kafka.bootstrapServers, false)).toEqual([]);
  const headers = { 'x-odradek-token': await tokenOf(kafka) };
  const shown = async (): Promise<unknown> =>
    (await callApi<FindingList>(kafka, 'GET', 'findings', headers)).body.findings;
  await expect
    .poll(shown, { timeout: 60_000 })
    .toMatchObject([{ name: TOPIC, reasons: [{ cause: 'auditLoss' }, { cause: 'auditRisk' }] }]);
});

it('idempotent sends that are awaited in turn lose nothing', async () => {
  const kafka = await startKafka();
  const send = await unluckySender(kafka);
  for (const value of 'abcde') await send(value);
  expect(await kafka.records(TOPIC)).toHaveLength(5);
  expect(kafka.audit()).toEqual({
    losses: [],
    risks: [],
    accepted: [],
    gaps: [],
    producedRecords: 6,
    fetchedRecords: 0,
  });
});

it('a send that spans brokers drops the records whose leader has moved to a broker that has responded', async () => {
  const topics = { [TOPIC]: { partitions: 3 } };
  const kafka = await startTestCluster({ brokers: 2, topics, timeoutMs: 60_000 });
  onTestFinished(() => kafka.stop());
  for (const [partition, nodeId] of [1, 2, 2].entries())
    await kafka.moveLeader(TOPIC, partition, nodeId);
  const producer = await producerOf(kafka, { retry: { initialRetryTime: 300 } });
  const send = (value: string): Promise<unknown> =>
    producer.send({
      topic: TOPIC,
      acks: 1,
      messages: [0, 1, 2].map((partition) => ({ partition, value: `${value} ${partition}` })),
    });
  await send('before');
  await kafka.records(TOPIC, { count: 3 });
  for (const partition of [1, 2]) await kafka.moveLeader(TOPIC, partition, 1);
  await send('after');
  const values = (await kafka.records(TOPIC, { count: 4 })).map(({ value }) => value);
  expect(values.toSorted()).toEqual(['after 0', 'before 0', 'before 1', 'before 2']);
  expect(found(kafka).toSorted()).toEqual(['notResent 1 [] x1', 'notResent 2 [] x1']);
});

it('a consumer whose offset has been deleted skips to the end', async () => {
  const kafka = await startKafka({
    topics: { [TOPIC]: { records: [...'abcdef'].map((value) => ({ value })) } },
  });
  const admin = await RawClient.open(kafka, 'admin');
  await admin.commit(1);
  await admin.deleteBefore(3);
  const consumer = clientOf(kafka).consumer({ groupId: 'billing', maxWaitTimeInMs: 10 });
  onTestFinished(() => consumer.disconnect());
  await consumer.subscribe({ topic: TOPIC });
  await consumer.run({ eachMessage: async () => {} });
  await expect.poll(() => found(kafka), { timeout: 60_000 }).toEqual(['offsetReset 0 [1-5] x5']);
});

it('keys are split by two partitioners, but not by one, by a choice of partitions, or by a new partition', async () => {
  const topics = Object.fromEntries(
    ['split', 'same', 'chosen', 'grown'].map((name) => [name, { partitions: 3 }]),
  );
  const kafka = await startKafka({ topics });
  const messages = Array.from({ length: 20 }, (_, i) => ({ key: `customer ${i}`, value: 'a' }));
  const first = await producerOf(kafka);
  for (const topic of Object.keys(topics)) await first.send({ topic, messages });
  const admin = clientOf(kafka).admin();
  await admin.createPartitions({ topicPartitions: [{ topic: 'grown', count: 4 }] });
  await admin.disconnect();
  const second = await producerOf(kafka, {}, 'another');
  for (const topic of ['same', 'grown']) await second.send({ topic, messages });
  for (const partition of [0, 1])
    await second.send({ topic: 'chosen', messages: messages.map((it) => ({ ...it, partition })) });
  expect(found(kafka)).toEqual([]);
  await (await producerOf(kafka, { createPartitioner: Partitioners.LegacyPartitioner })).send({
    topic: 'split',
    messages,
  });
  const records = await kafka.records('split');
  const splitCount =
    new Set(records.map(({ key, partition }) => `${key} ${partition}`)).size - messages.length;
  const { risks } = kafka.audit();
  expect(new Set(risks.map(({ kind, topic }) => `${kind} ${topic}`))).toEqual(
    new Set(['keySplit split']),
  );
  expect(risks.reduce((sum, { recordCount }) => sum + recordCount, 0)).toBe(splitCount);
  expect(risks[0]!.sentence).toContain('with murmur2 like Java');
});
