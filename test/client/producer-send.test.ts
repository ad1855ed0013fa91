/** Concurrent `send` calls: each record is written once and in order, even if responses are lost. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { UnavailableError } from '../../src/client/kafka-error.ts';
import { Producer } from '../../src/client/producer/producer.ts';
import type { SentRecord } from '../../src/client/producer/producer-types.ts';
import { createPartitions } from '../../src/protocol/generated/create-partitions.ts';
import { type ErrorName, startTestBroker, type TestBroker } from '../../src/testing/index.ts';

const OPTIONS = { allowAutoTopicCreation: true, keylessPartitioning: 'round-robin' } as const;

let kafka: TestBroker;
let client: Client;
let producer: Producer;

beforeAll(async () => {
  kafka = await startTestBroker({
    topics: {
      orders: { partitions: 2 },
      lost: {},
      growing: { partitions: 1 },
      small: { config: { 'max.message.bytes': 1000 } },
      tiny: { config: { 'max.message.bytes': 1000 } },
      keyed: { config: { 'cleanup.policy': 'compact' } },
    },
  });
  client = new Client(kafka);
  producer = new Producer(client, OPTIONS);
});
afterAll(async () => {
  await client.close();
  await kafka.stop();
});

function send(topic: string, value: string, key: string | null = null): Promise<SentRecord> {
  return producer.send(topic, {
    key: key === null ? null : Buffer.from(key),
    value: Buffer.from(value),
    headers: [],
    timestampMs: Date.now(),
    partition: 0,
  });
}

async function valuesIn(topic: string): Promise<unknown[]> {
  return (await kafka.records(topic)).map(({ value }) => value);
}

describe('records', () => {
  it('records share batches, and each gets its own offset', async () => {
    const values = Array.from({ length: 500 }, (_, i) => `v${i}`);
    const sent = await Promise.all(values.map((value) => send('orders', value)));
    expect(sent.map(({ offset }) => offset)).toEqual(values.map((_, i) => i));
    expect(await valuesIn('orders')).toEqual(values);
    const produces = kafka.requests({ api: 'Produce', topic: 'orders' });
    expect(produces.length).toBeLessThan(5);
  });

  it('records are written once when the response is lost', async () => {
    const fault = kafka.faults.add({
      api: 'Produce',
      topic: 'lost',
      connection: 'close',
      when: 'after',
      times: 1,
    });
    expect(await Promise.all([send('lost', 'a'), send('lost', 'b')])).toMatchObject([
      { offset: 0 },
      { offset: 1 },
    ]);
    await send('lost', 'c');
    expect(fault.hits).toBe(1);
    expect(await valuesIn('lost')).toEqual(['a', 'b', 'c']);
  });

  it.each<ErrorName>([
    'OUT_OF_ORDER_SEQUENCE_NUMBER',
    'UNKNOWN_PRODUCER_ID',
    'INVALID_PRODUCER_EPOCH',
  ])('records are written once when the leader does not know the producer: %s', async (error) => {
    await send(error, 'a');
    const fault = kafka.faults.add({ api: 'Produce', topic: error, error, times: 1 });
    for (const value of ['b', 'c']) await send(error, value);
    expect(fault.hits).toBe(1);
    expect(await valuesIn(error)).toEqual(['a', 'b', 'c']);
  });

  it('records are not resent without a producer id when the response is lost', async () => {
    const other = new Client({ ...kafka, clientId: 'without-id' });
    const error = 'CLUSTER_AUTHORIZATION_FAILED';
    kafka.faults.add({ api: 'InitProducerId', clientId: 'without-id', error });
    const fault = { api: 'Produce', topic: 'unsure', connection: 'close', when: 'after' } as const;
    kafka.faults.add({ ...fault, times: 1 });
    const record = { key: null, value: Buffer.from('a'), headers: [], partition: 0 };
    const sent = new Producer(other, OPTIONS).send('unsure', {
      ...record,
      timestampMs: Date.now(),
    });
    await expect(sent).rejects.toMatchObject({
      retriable: false,
      cause: expect.any(UnavailableError),
    });
    await other.close();
    expect(await valuesIn('unsure')).toEqual(['a']);
  });

  it('records without a key go to partitions that have a leader', async () => {
    const answer = { errorCode: 0, baseOffset: 0, logAppendTimeMs: -1, recordErrors: [] };
    const response = {
      responses: [
        { name: 'orders', partitionResponses: [0, 2].map((index) => ({ ...answer, index })) },
      ],
    };
    const connection = { supportsApi: () => false, request: async () => response };
    const partitions = [1, -1, 2].map((leaderId, partitionIndex) => ({ partitionIndex, leaderId }));
    const fake = {
      isOpen: true,
      openTopic: async () => ({ name: 'orders', errorCode: 0, partitions }),
      connectionTo: async () => connection,
      connectionToAny: async () => connection,
    };
    const other = new Producer(fake as unknown as Client, OPTIONS);
    const record = { key: null, value: null, headers: [], timestampMs: 0, partition: null };
    const sent = await Promise.all([1, 2, 3, 4].map(() => other.send('orders', record)));
    expect(sent.map(({ partition }) => partition)).toEqual([0, 2, 0, 2]);
  });

  it('records can go to a newly added partition', async () => {
    const to = (partition: number): Promise<SentRecord> => {
      const record = { key: null, value: null, headers: [], timestampMs: Date.now(), partition };
      return producer.send('growing', record);
    };
    await to(0);
    await expect(to(1)).rejects.toThrow('partition 1 does not exist: growing has 1 partition');
    const topics = [{ name: 'growing', count: 2, assignments: null }];
    const request = { topics, timeoutMs: 30_000, validateOnly: false };
    const { results } = await client.request(createPartitions, request);
    expect(results).toMatchObject([{ errorCode: 0 }]);
    expect(await to(1)).toMatchObject({ partition: 1, offset: 0 });
  });

  it('records are sent in smaller batches when the topic limits the batch size', async () => {
    const values = Array.from({ length: 20 }, (_, i) => `${i}`.padEnd(200));
    const tooLarge = send('small', 'x'.repeat(2000));
    const sent = Promise.all(values.map((value) => send('small', value)));
    await expect(tooLarge).rejects.toMatchObject({ errorCode: 10 });
    expect((await sent).map(({ offset }) => offset)).toEqual(values.map((_, i) => i));
    expect(await valuesIn('small')).toEqual(values);
  });

  it('tiny records are also sent in smaller batches', async () => {
    const sent = await Promise.all(
      Array.from({ length: 500 }, (_, i) => send('tiny', `${i % 10}`)),
    );
    expect(sent.map(({ offset }) => offset)).toEqual(sent.map((_, i) => i));
  });

  it('rejected records do not fail the other records of their batch', async () => {
    const sent = await Promise.allSettled([
      send('keyed', 'a', 'k1'),
      send('keyed', 'without a key'),
      send('keyed', 'b', 'k2'),
    ]);
    expect(sent.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect(await valuesIn('keyed')).toEqual(['a', 'b']);
  });
});
