/** Time that was skipped before a client wrote a record does not age it, although the client stamps it with the real time. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startTestBroker, startTestCluster, type TestBroker } from '../../../src/testing/index.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { until } from '../../support/until.js';

const DAY_MS = 86_400_000;
const OPTIONS = { topics: { orders: {} }, timeoutMs: 60_000 };

type Kafka = Pick<TestBroker, 'bootstrapServers' | 'records'>;

async function send(kafka: Kafka, value: string, timestampMs = Date.now()): Promise<void> {
  const client = new Client(kafka);
  const record = { key: Buffer.from('k'), value: Buffer.from(value), timestampMs };
  await new Producer(client).send('orders', { ...record, headers: [], partition: 0 });
  await client.close();
}

async function valuesOf(kafka: Kafka): Promise<unknown[]> {
  return (await kafka.records('orders')).map(({ value }) => value);
}

it.each([false, true])("a client's record lives for its retention (frozen: %s)", async (frozen) => {
  await using kafka = await startTestBroker(OPTIONS);
  if (frozen) kafka.time.freeze();
  await send(kafka, 'before');
  await kafka.time.advance('8d');
  const timestamp = Date.now();
  await send(kafka, 'after', timestamp);
  await kafka.time.advance('6d23h');
  expect(await kafka.records('orders')).toMatchObject([{ value: 'after', timestamp }]);
  await kafka.time.advance('2h');
  expect(await valuesOf(kafka)).toEqual([]);
});

it('a timestamp that is old on the clock of its writer still expires', async () => {
  await using kafka = await startTestBroker(OPTIONS);
  await kafka.time.advance('30d');
  await send(kafka, 'client', Date.now() - 8 * DAY_MS);
  await kafka.produce('own', { value: 'a', timestamp: kafka.time.now().getTime() - 8 * DAY_MS });
  await kafka.time.advance('6m');
  expect(await valuesOf(kafka)).toEqual([]);
  expect(await kafka.records('own')).toEqual([]);
});

it('the age of a record survives a power cut, a restore and a saved snapshot', async () => {
  await using kafka = await startTestBroker(OPTIONS);
  await kafka.time.advance('8d');
  await send(kafka, 'after');
  await kafka.time.advance('6d');
  const snapshot = await kafka.snapshot();
  await kafka.cutPower();
  await kafka.time.advance('6m');
  expect(await valuesOf(kafka)).toEqual(['after']);
  const from = join(temporaryDirectory(), 'saved');
  await snapshot.save(from);
  await using copy = await startTestBroker({ from, timeoutMs: 60_000 });
  await copy.time.set(kafka.time.now());
  await kafka.time.advance('30d');
  await kafka.restore(snapshot);
  for (const broker of [kafka, copy]) {
    await broker.time.advance('23h');
    expect(await valuesOf(broker)).toEqual(['after']);
    await broker.time.advance('2h');
    expect(await valuesOf(broker)).toEqual([]);
  }
});

it('a restarted follower that becomes the leader keeps the record', async () => {
  await using kafka = await startTestCluster(OPTIONS);
  await kafka.moveLeader('orders', 0, 1);
  await kafka.time.advance('8d');
  await send(kafka, 'after');
  await kafka.brokers[1]!.stop();
  await kafka.brokers[1]!.restart();
  await kafka.moveLeader('orders', 0, 2);
  await kafka.time.advance('6d');
  expect(await valuesOf(kafka)).toEqual(['after']);
  await kafka.time.advance('2d');
  expect(await valuesOf(kafka)).toEqual([]);
});

it("a client's record rolls a segment, and waits for min.compaction.lag.ms", async () => {
  const config = { 'cleanup.policy': 'compact', 'min.compaction.lag.ms': 10 * DAY_MS };
  await using kafka = await startTestBroker({ ...OPTIONS, topics: { orders: { config } } });
  await kafka.time.advance('30d');
  for (const value of ['1', '2']) await send(kafka, value);
  await kafka.time.advance('8d');
  await send(kafka, '3');
  await kafka.time.advance('1d');
  expect(await valuesOf(kafka)).toEqual(['1', '2', '3']);
  await kafka.time.advance('2d');
  expect(await valuesOf(kafka)).toEqual(['2', '3']);
});

it('an idempotent producer expires a day after its last write', async () => {
  await using kafka = await startTestBroker(OPTIONS);
  await kafka.time.advance('2d');
  await send(kafka, 'after');
  const client = await TcpClient.open(kafka.listeners[0]!.port);
  const producersAfter = async (duration: string) => {
    await kafka.time.advance(duration);
    const request = { topics: [{ name: 'orders', partitionIndexes: [0] }] };
    const { topics } = await client.request('DescribeProducers', 0, request);
    return topics[0]!.partitions[0]!.activeProducers;
  };
  expect(await producersAfter('23h')).toHaveLength(1);
  expect(await producersAfter('2h')).toHaveLength(0);
  await client.close();
});

it('a record is new although the real time has nearly caught up with a frozen clock', async () => {
  const topics = { orders: { config: { 'retention.ms': 2000 } } };
  await using kafka = await startTestBroker({ ...OPTIONS, topics });
  kafka.time.freeze();
  await kafka.time.advance(4000);
  await until('the real time', 5000, () => Date.now() > kafka.time.now().getTime() - 1900);
  await send(kafka, 'after');
  await kafka.time.advance(200);
  expect(await valuesOf(kafka)).toEqual(['after']);
});

it.each([
  ['broker', startTestBroker],
  ['cluster', startTestCluster],
])('data ages again after a restore and a reset of the clock of a %s', async (_, start) => {
  await using kafka = await start(OPTIONS);
  await send(kafka, 'before');
  const snapshot = await kafka.snapshot();
  await kafka.time.advance('8d');
  await kafka.restore(snapshot);
  await kafka.time.set(new Date());
  if ('brokers' in kafka) {
    await kafka.brokers[1]!.stop();
    await kafka.brokers[1]!.restart();
    await kafka.moveLeader('orders', 0, 2);
  }
  await kafka.time.advance('6d');
  expect(await valuesOf(kafka)).toEqual(['before']);
  await kafka.time.advance('2d');
  expect(await valuesOf(kafka)).toEqual([]);
});

it('an old fixture keeps its records if the clock visits the past', async () => {
  await using kafka = await startTestBroker(OPTIONS);
  await kafka.time.set(Date.now() - 30 * DAY_MS);
  await kafka.produce('orders', { value: 'fixture' });
  await using copy = await startTestBroker({ from: await kafka.snapshot(), timeoutMs: 60_000 });
  await copy.time.set(Date.now() - 29 * DAY_MS);
  await copy.time.set(new Date());
  expect(await valuesOf(copy)).toEqual(['fixture']);
});
