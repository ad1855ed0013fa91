/** Topics on a broker whose only listener needs credentials, and the warning about a topic that does not exist. */
import { once } from 'node:events';
import { Kafka, logLevel } from 'kafkajs';
import { afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { readRecords } from '../../src/testing/topics/read-records.ts';
import { buildProgram, killAll, Odradek } from '../cli/program-process.ts';

const SASL_ONLY = {
  listeners: 'SASL_PLAINTEXT://127.0.0.1:0',
  'security.inter.broker.protocol': 'SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
};

beforeAll(buildProgram);
afterEach(killAll);

async function partitionCounts(brokers: string[]): Promise<Record<string, number>> {
  const sasl = { mechanism: 'plain', username: 'alice', password: 'secret' } as const;
  const admin = new Kafka({
    brokers,
    sasl,
    connectionTimeout: 60_000,
    logLevel: logLevel.NOTHING,
  }).admin();
  await admin.connect();
  const { topics } = await admin.fetchTopicMetadata().finally(() => admin.disconnect());
  return Object.fromEntries(topics.map(({ name, partitions }) => [name, partitions.length]));
}

it('a test broker with only a SASL listener creates its topics', async () => {
  await using kafka = await startTestBroker({
    config: SASL_ONLY,
    topics: { a: {}, b: { partitions: 3 } },
  });
  expect(await partitionCounts([kafka.bootstrapServers])).toEqual({ a: 1, b: 3 });
});

it.each([
  [{ config: { 'retention.ms': 'long' } }, /creating topic a.*retention\.ms/],
  [{ records: [{ value: '1' }] }, 'topic a: records and schemas require a PLAINTEXT listener'],
])('a test broker with only a SASL listener rejects the topic %j', async (a, message) => {
  await expect(startTestBroker({ config: SASL_ONLY, topics: { a } })).rejects.toThrow(message);
});

it('odradek start creates the topics of --topic with only a SASL listener', async () => {
  const overrides = Object.entries(SASL_ONLY).map(([key, value]) => `-o${key}=${value}`);
  const program = new Odradek(['start', '--memory', '--topic=a', '--topic=b:3', ...overrides]);
  expect(await partitionCounts(await program.serving())).toEqual({ a: 1, b: 3 });
});

it('records() warns of a topic that does not exist, and suggests a similar one', async () => {
  await using kafka = await startTestBroker({ topics: { orders: {} }, timeoutMs: 60_000 });
  const warned = once(process, 'warning');
  expect(await kafka.records('borders')).toEqual([]);
  expect((await warned)[0]).toMatchObject({
    name: 'OdradekWarning',
    message: 'topic borders does not exist, so it has no records: did you mean orders?',
  });
});

it('a read finds a topic that is created just after its lookup, without a warning', async () => {
  await using kafka = await startTestBroker({ timeoutMs: 60_000 });
  const client = new Client({ bootstrapServers: kafka.bootstrapServers });
  onTestFinished(() => client.close());
  const fetchMetadata = client.fetchMetadata.bind(client);
  vi.spyOn(client, 'fetchMetadata').mockImplementationOnce(async (...args) => {
    const response = await fetchMetadata(...args);
    await client.getTopic('orders', true);
    return response;
  });
  const result = await readRecords(
    { client, awaitChange: async () => '' },
    'orders',
    { timeoutMs: 60_000 },
    async () => [],
    1000,
  );
  expect(result).toEqual({ records: [] });
});
