/** A consumer with assigned partitions. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import { LogTruncationError, OutOfRangeError } from '../../src/client/consumer/consumer-errors.ts';
import type { ConsumerOptions } from '../../src/client/consumer/consumer-options.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import type { FetchRequest } from '../../src/protocol/generated/fetch.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';

let kafka: TestBroker;
let client: Client;
let topicCount = 0;

beforeAll(async () => {
  kafka = await startTestBroker({ config: { 'num.partitions': 2 }, timeoutMs: 60_000 });
  client = new Client(kafka);
});
afterEach(() => vi.restoreAllMocks());
afterAll(async () => {
  await client.close();
  await kafka.stop();
});

/** Assigns both partitions of a new topic. */
async function open(options: ConsumerOptions = {}) {
  const topic = `topic-${topicCount++}`;
  await kafka.produce(topic, []);
  const [first, second] = [
    { topic, partition: 0 },
    { topic, partition: 1 },
  ];
  const consumer = new Consumer(client, { maxWaitMs: 10, ...options });
  consumer.assign([first, second].map((it) => ({ ...it, nextOffset: 0 })));
  const write = (partition: number, ...values: string[]) =>
    kafka.produce(
      topic,
      values.map((value) => ({ partition, value })),
    );
  return { topic, first, second, consumer, write };
}

async function read(consumer: Consumer, count: number): Promise<string[]> {
  const values: string[] = [];
  while (values.length < count) {
    for (const { value } of await consumer.pollRecords()) values.push(String(value));
  }
  return values;
}

it('returns whole batches, and only the records at or after the position', async () => {
  const { first, consumer, write } = await open();
  await write(0, 'a', 'b', 'c');
  consumer.seek({ ...first, nextOffset: 1 });
  const batches = await consumer.poll();
  expect(batches).toMatchObject([{ ...first, firstOffset: 1, nextOffset: 3 }]);
  expect(batches[0]!.records().map(({ value }) => String(value))).toEqual(['b', 'c']);
  expect(consumer.position(first)).toBe(3);
});

it('skips a paused partition until it is resumed', async () => {
  const { first, consumer, write } = await open();
  await consumer.poll();
  await write(0, 'paused');
  await write(1, 'other');
  consumer.pause([first]);
  expect(await read(consumer, 1)).toEqual(['other']);
  consumer.resume([first]);
  expect(await read(consumer, 1)).toEqual(['paused']);
});

it('discards a response that arrives after a seek', async () => {
  const { first, consumer, write } = await open();
  await write(0, 'a', 'b');
  const fault = kafka.faults.add({ api: 'Fetch', delayMs: 100, times: 1 });
  const { fetchFrom } = Client.prototype;
  vi.spyOn(client, 'fetchFrom').mockImplementationOnce((...request) => {
    consumer.seek({ ...first, nextOffset: 1 });
    return fetchFrom.apply(client, request);
  });
  expect(await read(consumer, 1)).toEqual(['b']);
  expect(fault.hits).toBe(1);
});

it('reports its lag after the first fetch', async () => {
  const { first, consumer, write } = await open({ maxBytes: 1 });
  await write(0, 'a');
  await write(0, 'b', 'c');
  expect(consumer.lag(first)).toBeNull();
  await read(consumer, 1);
  expect(consumer.lag(first)).toBe(2);
});

it('lists only changed partitions in a fetch session, and replaces a lost session', async () => {
  const { second, consumer, write } = await open();
  const fetches = vi.spyOn(client, 'fetchFrom');
  await write(0, 'a');
  await consumer.poll();
  await consumer.poll();
  consumer.pause([second]);
  await consumer.poll();
  kafka.faults.add({ api: 'Fetch', error: 'FETCH_SESSION_ID_NOT_FOUND', times: 1 });
  await consumer.poll();
  await write(0, 'b');
  expect(await read(consumer, 1)).toEqual(['b']);
  const sent = fetches.mock.calls.map(([, , request]) => {
    const { sessionEpoch, topics, forgottenTopicsData } = request as FetchRequest;
    const listed = topics.flatMap(({ partitions }) => partitions.map((it) => it.partition));
    return [sessionEpoch, listed, forgottenTopicsData.flatMap(({ partitions }) => partitions)];
  });
  expect(sent).toEqual([
    [0, [0, 1], []],
    [1, [0], []],
    [2, [], [1]],
    [3, [], []],
    [0, [0], []],
  ]);
  await consumer.close();
});

it('with read_committed, skips aborted transactions and stops at an open one', async () => {
  const { topic, first, consumer } = await open({ isCommittedOnly: true });
  const producer = new Producer(client, { transactionalId: topic });
  await producer.initTransactions();
  for (const value of ['aborted', 'committed', 'open']) {
    producer.beginTransaction();
    const record = { key: null, headers: [], timestampMs: Date.now(), partition: 0 };
    await producer.send(topic, { ...record, value: Buffer.from(value) });
    if (value === 'aborted') await producer.abortTransaction();
    if (value === 'committed') await producer.commitTransaction();
  }
  expect(await read(consumer, 1)).toEqual(['committed']);
  expect([consumer.position(first), consumer.lag(first)]).toEqual([4, 0]);
  await producer.abortTransaction();
});

it('commits positions and metadata, and resumes there', async () => {
  const { first, second, consumer, write } = await open({ groupId: 'resuming' });
  await write(0, 'a');
  await read(consumer, 1);
  await consumer.commit(consumer.offsets().map((it) => ({ ...it, metadata: 'mine' })));
  await write(0, 'b');
  const next = new Consumer(client, { groupId: 'resuming' });
  next.assign([first, second]);
  expect(await next.committed([first])).toEqual([
    { ...first, offset: 1, leaderEpoch: 0, metadata: 'mine' },
  ]);
  expect(await read(next, 1)).toEqual(['b']);
});

it('throws for an offset that is out of range, or resets it by its policy', async () => {
  const strict = await open();
  strict.consumer.seek({ ...strict.first, nextOffset: 9 });
  await expect(strict.consumer.poll()).rejects.toThrow(OutOfRangeError);
  const { first, consumer, write } = await open({ offsetReset: 'earliest' });
  await write(0, 'a');
  consumer.seek({ ...first, nextOffset: 9 });
  expect(await read(consumer, 1)).toEqual(['a']);
});

it('detects by leader epoch that records it has read were replaced', async () => {
  const { topic, first, consumer, write } = await open();
  const resuming = new Consumer(client, { maxWaitMs: 10, offsetReset: 'latest' });
  resuming.assign([{ ...first, nextOffset: 0 }]);
  await write(0, 'kept');
  const snapshot = await kafka.snapshot();
  await write(0, 'lost');
  for (const one of [consumer, resuming]) expect(await read(one, 2)).toEqual(['kept', 'lost']);
  await kafka.restore(snapshot);
  // The log is longer than the position again, so only the epoch reveals the change.
  await write(0, 'new', 'newer');
  await Promise.all([consumer, resuming].map((it) => it.loadPartitions([{ topic, partition: 0 }])));
  const error = await read(consumer, 1).catch((it) => it);
  expect(error).toBeInstanceOf(LogTruncationError);
  expect(error.divergentOffset).toBe(1);
  expect(await read(resuming, 2)).toEqual(['new', 'newer']);
});

it('reports the lag of an idle partition that is assigned again at the same offset', async () => {
  const { first, consumer } = await open();
  await consumer.poll();
  consumer.assign([]);
  consumer.assign([{ ...first, nextOffset: 0 }]);
  await consumer.poll();
  expect(consumer.lag(first)).toBe(0);
});
