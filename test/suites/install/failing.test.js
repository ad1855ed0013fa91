// The first two tests fail on purpose, to check that vitest prints the broker's report with each failure. The others check
// what the fixtures assume about Vitest's attempts and scopes.
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { ownBroker, ownTopics } from 'odradek/vitest';
import { afterAll, test as base, expect } from 'vitest';

const record = mkdtempSync(join(tmpdir(), 'odradek-recordings-'));
afterAll(() => rmSync(record, { recursive: true }));

const test = base.extend({
  own: ownBroker(),
  shared: ownTopics(),
  recorded: ownBroker({ record }),
  ofFile: [ownBroker(), { scope: 'file' }],
});

async function send({ bootstrapServers }, topic) {
  const client = new Kafka({ brokers: [bootstrapServers], logLevel: logLevel.NOTHING });
  const producer = client.producer();
  await producer.connect();
  await producer.send({ topic, messages: [{ value: 'a' }] });
  await producer.disconnect();
}

test('with a broker of its own', async ({ own }) => {
  await send(own, 'orders');
  throw new Error('as it should');
}, 30_000);

test('with topics of its own', async ({ shared }) => {
  await send(shared, shared.name('orders'));
  throw new Error('as it should');
}, 30_000);

let attempts = 0;

test('retried', { retry: 2, timeout: 30_000 }, async ({ recorded }) => {
  await recorded.produce('orders', { value: 'a' });
  expect(++attempts).toBe(3);
});

test('only the failed attempts have left a recording', () => {
  expect(readdirSync(record).sort()).toEqual([
    expect.stringMatching(/^retried-\w+$/),
    expect.stringMatching(/^retried-\w+\.2$/),
  ]);
});

for (const count of [1, 2]) {
  test(`record ${count} in the broker of the file`, async ({ ofFile }) => {
    await ofFile.produce('orders', { value: 'a' });
    expect(await ofFile.records('orders')).toHaveLength(count);
  }, 30_000);
}
