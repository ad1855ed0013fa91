/** `kafka.time.advance` resolves when the due work is done, however much there is, or fails and says why. */
import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Client } from '../../../src/client/client.ts';
import { Producer } from '../../../src/client/producer/producer.ts';
import { startTestBroker, startTestCluster } from '../../../src/testing/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const COMPACTED = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': 0 };
const timeoutMs = 60_000;

const recordOf = (text: string) => {
  const [key, value] = [Buffer.from('k'), Buffer.from(text)];
  return { key, value, headers: [], timestampMs: Date.now(), partition: 0 };
};

it('compacts every one of 200 topics', async () => {
  const names = Array.from({ length: 200 }, (_, i) => `table-${i}`);
  const inEach = (key: string, value: string) =>
    [0, 1, 2].map((partition) => ({ partition, key, value }));
  const records = [...inEach('k', 'old'), ...inEach('k', 'new')];
  const topics = Object.fromEntries(
    names.map((name) => [name, { partitions: 3, config: COMPACTED, records }]),
  );
  await using kafka = await startTestBroker({ topics, timeoutMs });
  await kafka.time.advance('8d');
  await Promise.all(names.map((name) => kafka.produce(name, inEach('roll', 'new'))));
  await kafka.time.advance('1m');
  const all = await Promise.all(names.reverse().map((name) => kafka.records(name)));
  expect(all.flat().filter(({ value }) => value === 'old').length).toBe(0);
});

it('resolves beside a producer that always leaves something to compact and to delete', async () => {
  const small = { 'internal.segment.bytes': 200 };
  const topics = {
    table: { config: { ...COMPACTED, ...small } },
    ring: { config: { 'retention.bytes': 1, ...small } },
    week: { records: [{ value: 'old' }] },
  };
  await using kafka = await startTestBroker({ topics, timeoutMs });
  const client = new Client(kafka);
  const producer = new Producer(client);
  const send = (topic: string) => producer.send(topic, recordOf('v'.repeat(100)));
  let isBusy = true;
  const busy = ['table', 'ring'].map(async (topic) => {
    while (isBusy) await send(topic);
  });
  let before = 0;
  while (before < 4) before = (await send('table')).offset;
  await kafka.time.advance('8d');
  const [first] = await kafka.records('table', { count: 1 });
  expect(first!.offset).toBeGreaterThanOrEqual(before - 1);
  expect(await kafka.records('week')).toEqual([]);
  isBusy = false;
  await Promise.all(busy);
  await client.close();
});

it('waits for a slow disk', async () => {
  await using kafka = await startTestBroker({ topics: { week: { records: [{ value: 'old' }] } } });
  kafka.faults.add({ disk: 'slow', delayMs: 20 });
  await kafka.time.advance('8d');
  expect(await kafka.records('week', { timeoutMs })).toEqual([]);
});

it('fails if the disk has stalled, and names the partition', async () => {
  const kafka = await startTestBroker({ topics: { week: { records: [{ value: 'old' }] } } });
  const stall = kafka.faults.add({ disk: 'slow', delayMs: 6000 });
  await expect(kafka.time.advance('8d')).rejects.toThrow(
    'waited 4000 ms for the work that is due at the new time: retention or compaction of week-0 waits for the disk',
  );
  stall.remove();
  await kafka.stop();
});

it('waits for the successors of a coordinator and a leader that have just been killed', async () => {
  const topics = {
    orders: { config: { 'retention.ms': -1 } },
    week: { records: [{ value: 'old' }] },
  };
  await using kafka = await startTestCluster({ topics, timeoutMs });
  const client = new Client(kafka);
  const producer = new Producer(client, { transactionalId: 'shop' });
  await producer.initTransactions();
  producer.beginTransaction();
  await producer.send('orders', recordOf('open'));
  await client.close();
  await kafka.produce('orders', { value: 'later' });
  const coordinatorId = kafka.requests({ api: 'InitProducerId' }).at(-1)!.broker;
  await kafka.moveLeader('week', 0, coordinatorId);
  await kafka.brokers.find(({ nodeId }) => nodeId === coordinatorId)!.kill();
  await kafka.time.advance('8d');
  expect(await kafka.records('orders')).toMatchObject([{ value: 'later' }]);
  expect(await kafka.records('week')).toEqual([]);
});

it('deletes the records that a new leader has inherited above its high watermark', async () => {
  const records = [0, 1, 2].map((partition) => ({ partition, value: 'old' }));
  const topics = { week: { partitions: 3, records } };
  await using kafka = await startTestCluster({ topics, timeoutMs });
  await kafka.produce('week', records);
  await kafka.brokers[1]!.stop();
  await kafka.time.advance('8d');
  expect(await kafka.records('week')).toEqual([]);
});

it('waits for the successor of a new leader that is cut off from its followers', async () => {
  await using kafka = await startTestCluster({ topics: { week: {} }, timeoutMs });
  await kafka.moveLeader('week', 0, 2);
  await kafka.produce('week', { value: 'old' });
  await kafka.moveLeader('week', 0, 1);
  kafka.partition([1], [2, 3]);
  await kafka.time.advance('8d');
  kafka.heal();
  expect(await kafka.records('week')).toEqual([]);
});

it('fails if a cluster cannot replace a leader', async () => {
  await using kafka = await startTestCluster({ topics: { week: { partitions: 3 } } });
  await Promise.all(kafka.brokers.slice(1).map((it) => it.kill()));
  await expect(kafka.time.advance('8d')).rejects.toThrow(/is down, and no controller has moved/);
});

it('applies retention to a tiered topic', async () => {
  const tier = temporaryDirectory();
  await using kafka = await startTestBroker({
    config: { 'odradek.tier': tier, 'rlmm.config.remote.log.metadata.topic.num.partitions': 1 },
    topics: { week: { records: [{ value: 'old' }] } },
    timeoutMs,
  });
  await kafka.time.advance('8d');
  expect(await kafka.records('week')).toEqual([]);
  const files = readdirSync(tier, { recursive: true }).map(String);
  expect(files.filter((name) => name.endsWith('.log'))).toEqual([]);
});
