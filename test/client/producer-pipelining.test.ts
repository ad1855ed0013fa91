/** Small batches, so that every test has many requests in flight. */
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Connection } from '../../src/client/connection.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import { ProducerBatch } from '../../src/client/producer/producer-batch.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { produce } from '../../src/protocol/generated/produce.ts';
import { type FaultOptions, startTestBroker, type TestBroker } from '../../src/testing/index.ts';

const VALUES = Array.from({ length: 300 }, (_, i) => `v${i}`);

let kafka: TestBroker;
let client: Client;
let topicCount = 0;

beforeAll(async () => {
  kafka = await startTestBroker({ timeoutMs: 60_000 });
  client = new Client(kafka);
});
afterEach(() => {
  kafka.faults.clear();
  vi.restoreAllMocks();
});
afterAll(async () => {
  await client.close();
  await kafka.stop();
});

async function newTopic(): Promise<string> {
  const name = `topic-${topicCount++}`;
  await kafka.produce(name, []);
  return name;
}

function recordOf(value: string) {
  return {
    key: null,
    value: Buffer.from(value),
    headers: [],
    timestampMs: Date.now(),
    partition: 0,
  };
}

async function stored(topic: string): Promise<unknown[]> {
  return (await kafka.records(topic)).map(({ value }) => value);
}

it.each([
  [true, 5],
  [false, 1],
])('with idempotence %s, has at most %i requests in flight', async (isIdempotent, expected) => {
  const topic = await newTopic();
  const { request } = Connection.prototype;
  const counts = { now: 0, highest: 0 };
  vi.spyOn(Connection.prototype, 'request').mockImplementation(async function (
    this: Connection,
    api,
    message,
  ) {
    if (api.name !== 'Produce') return request.call(this, api, message);
    counts.highest = Math.max(counts.highest, ++counts.now);
    const response = await request.call(this, api, message);
    // The producer starts at most one request per turn of the event loop.
    for (let turn = 0; turn < 20; turn++) await new Promise(setImmediate);
    counts.now--;
    return response;
  });
  const producer = new Producer(client, { batchBytes: 200, isIdempotent });
  for (const value of VALUES) producer.append(topic, recordOf(value));
  await producer.flush();
  expect(counts.highest).toBe(expected);
  expect(await stored(topic)).toEqual(VALUES);
});

it.each<FaultOptions>([
  { connection: 'close', when: 'after' },
  { connection: 'close' },
  { error: 'NOT_LEADER_OR_FOLLOWER' },
  { error: 'REQUEST_TIMED_OUT', when: 'after' },
  { error: 'UNKNOWN_PRODUCER_ID' },
  { error: 'MESSAGE_TOO_LARGE', times: 1 },
  { error: 'RECORD_LIST_TOO_LARGE', times: 1 },
])('writes each record of two topics once and in order despite %o', async (failure) => {
  const topics = [await newTopic(), await newTopic()];
  const fault = kafka.faults.add({
    api: 'Produce',
    probability: 0.3,
    seed: 1,
    times: 5,
    ...failure,
  });
  const producer = new Producer(client, { batchBytes: 200 });
  for (const value of VALUES) for (const topic of topics) producer.append(topic, recordOf(value));
  await producer.flush();
  expect(fault.hits).toBeGreaterThan(0);
  for (const topic of topics) expect(await stored(topic)).toEqual(VALUES);
});

it('gets no later response from a broker that drops one of several pipelined requests', async () => {
  const topic = await newTopic();
  const other = await newTopic();
  const { topics } = await client.fetchMetadata([topic, other]);
  const connection = await client.connectionToAny();
  kafka.faults.add({ api: 'Produce', topic, connection: 'close', when: 'after' });
  const requests = [other, topic, other].map((name) => {
    const batch = new ProducerBatch({ compressionType: 0, isTransactional: false });
    batch.tryAdd(recordOf('a'), undefined, Infinity);
    const { topicId } = topics.find((it) => it.name === name)!;
    const topicData = [{ name, topicId, partitionData: [{ index: 0, records: batch.bytes }] }];
    const request = { transactionalId: null, acks: -1, timeoutMs: 60_000, topicData };
    return connection.request(produce, request).then(
      () => 'acknowledged',
      (error) => error.message,
    );
  });
  const closed = expect.stringMatching(/closed the connection|ECONNRESET/);
  expect(await Promise.all(requests)).toEqual(['acknowledged', closed, closed]);
});

it('leaves no gap when a batch is rejected, and can be used again', async () => {
  const topic = await newTopic();
  const producer = new Producer(client, { batchBytes: 200 });
  const values = VALUES.with(150, 'x'.repeat(2_000_000));
  for (const value of values) producer.append(topic, recordOf(value));
  await expect(producer.flush()).rejects.toMatchObject({ code: ErrorCode.MESSAGE_TOO_LARGE });
  producer.append(topic, recordOf('later'));
  await producer.flush();
  expect(await stored(topic)).toEqual([...VALUES.slice(0, 150), 'later']);
});

it('applies backpressure while the buffer is full', async () => {
  const topic = await newTopic();
  const producer = new Producer(client, { bufferBytes: 500, lingerMs: Infinity });
  let unacknowledgedMax = 0;
  for (const [index, value] of VALUES.entries()) {
    producer.append(topic, recordOf(value));
    const acknowledged = producer.deliveries(topic).get(0)?.count ?? 0;
    unacknowledgedMax = Math.max(unacknowledgedMax, index + 1 - acknowledged);
    if (producer.isFull) await producer.waitForBufferSpace();
  }
  await producer.flush();
  expect(unacknowledgedMax).toBeLessThan(60);
  expect(await stored(topic)).toEqual(VALUES);
});

it('sends without a flush once the linger time has elapsed', async () => {
  const topic = await newTopic();
  new Producer(client, { lingerMs: 20 }).append(topic, recordOf('a'));
  expect(await kafka.records(topic, { count: 1 })).toMatchObject([{ value: 'a' }]);
});
