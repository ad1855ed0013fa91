// Tests a service against a seeded broker, and restores a snapshot after each test.
import { Kafka, logLevel } from 'kafkajs';
import { type Snapshot, startTestBroker } from 'odradek/testing';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';

const kafka = await startTestBroker({
  topics: {
    orders: { partitions: 3, records: [{ key: '1', value: { total: 3 } }] },
    bills: {},
  },
});

/** Writes a bill for each order. */
async function startBilling(bootstrapServers: string) {
  const client = new Kafka({ brokers: bootstrapServers.split(','), logLevel: logLevel.NOTHING });
  const producer = client.producer();
  const consumer = client.consumer({ groupId: 'billing' });
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ message }) => {
      const { total } = JSON.parse(String(message.value));
      const bill = { key: message.key, value: JSON.stringify({ due: total }) };
      await producer.send({ topic: 'bills', messages: [bill] });
    },
  });
  return { stop: () => Promise.all([producer.disconnect(), consumer.disconnect()]) };
}

let empty: Snapshot;
let billing: Awaited<ReturnType<typeof startBilling>>;

beforeAll(async () => {
  empty = await kafka.snapshot();
  billing = await startBilling(kafka.bootstrapServers);
  await kafka.group('billing').ready({ members: 1 });
});

afterEach(async () => {
  await kafka.restore(empty);
  // Wait for the rebalance. Until then the service keeps its old position and could bill twice.
  await kafka.group('billing').ready({ members: 1 });
});

afterAll(async () => {
  await billing?.stop();
  await kafka.stop();
  expect(kafka.audit().losses).toEqual([]);
});

test('an order is billed', async () => {
  const [bill] = await kafka.records('bills', { count: 1 });
  expect(bill).toMatchObject({ key: '1', value: { due: 3 } });
});

test('a second order is billed after the snapshot is restored', async () => {
  await kafka.produce('orders', { key: '2', value: { total: 4 } });
  const bills = await kafka.records('bills', { count: 2 });
  expect(bills.map(({ key }) => key).sort()).toEqual(['1', '2']);
});
