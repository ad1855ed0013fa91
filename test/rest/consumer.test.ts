/** Tests a REST consumer instance when a fetch fails or its group rebalances between two reads. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import type { FetchedRecord } from '../../src/client/consumer/fetched-batch.ts';
import { Consumer, type OffsetReset } from '../../src/rest/v2/consumer.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';

let kafka: TestBroker;
const consumers: Consumer[] = [];

beforeEach(async () => {
  kafka = await startTestBroker({ topics: { orders: {}, parcels: {}, letters: {}, notes: {} } });
  for (const topic of ['parcels', 'letters', 'notes']) {
    await kafka.produce(topic, [{ value: 'a' }, { value: 'b' }]);
  }
});
afterEach(async () => {
  for (const consumer of consumers.splice(0)) await consumer.close();
  await kafka.stop();
});

/** Creates a consumer with a high `minBytes`, so that a read waits for more records until it reaches its size limit. */
function newConsumer(groupId: string, offsetReset: OffsetReset = 'earliest'): Consumer {
  const consumer = new Consumer(new Client(kafka), groupId, {
    format: 'binary',
    offsetReset,
    isAutoCommitEnabled: true,
    minBytes: 1000,
    requestTimeoutMs: 5000,
  });
  consumers.push(consumer);
  return consumer;
}

function valuesOf(records: readonly FetchedRecord[]): string[] {
  return records.map(({ value }) => String(value));
}

it('loses no buffered records when the next fetch is rejected', async () => {
  const consumer = newConsumer('billing');
  await kafka.produce(
    'orders',
    ['a', 'b', 'c'].map((value) => ({ value })),
  );
  consumer.assign([{ topic: 'orders', partition: 0 }]);
  expect(valuesOf(await consumer.read(5000, 1))).toEqual(['a']);
  const error = 'TOPIC_AUTHORIZATION_FAILED';
  const fault = kafka.faults.add({ api: 'Fetch', topic: 'orders', error, times: 2 });
  expect(valuesOf(await consumer.read(5000, 1000))).toEqual(['b', 'c']);
  await expect(consumer.read(5000, 1000)).rejects.toThrow(error);
  expect(fault.hits).toBe(2);
});

it('returns no duplicates in a response when its group rebalances', async () => {
  const consumer = newConsumer('shipping');
  const subscription = { kind: 'topics', names: ['parcels'] } as const;
  consumer.subscribe(subscription);
  const reading = consumer.read(60_000, 1000);
  // Once the second fetch has been sent, the pending response already holds the records of the first.
  await vi.waitFor(() => {
    expect(kafka.requests({ api: 'Fetch', topic: 'parcels' }).length).toBeGreaterThan(1);
  }, 60_000);
  consumer.subscribe(subscription);
  const records = await reading;
  expect(valuesOf(records)).toEqual(['a', 'b']);
  consumer.noteRead(records);
  await kafka.produce('parcels', [{ value: 'c' }]);
  expect(valuesOf(await consumer.read(60_000, 1))).toEqual(['c']);
});

it('does not put back records that have been fetched again since', async () => {
  const consumer = newConsumer('returns');
  const subscription = { kind: 'topics', names: ['letters'] } as const;
  consumer.subscribe(subscription);
  const lost = await consumer.read(60_000, 2);
  expect(valuesOf(lost)).toEqual(['a', 'b']);
  consumer.subscribe(subscription);
  expect(valuesOf(await consumer.read(60_000, 1))).toEqual(['a']);
  consumer.putBack(lost);
  expect(valuesOf(await consumer.read(60_000, 2))).toEqual(['a', 'b']);
  await kafka.produce('letters', [{ value: 'c' }]);
  expect(valuesOf(await consumer.read(60_000, 1))).toEqual(['c']);
});

it('returns no records while it rejoins, because they would be delivered twice', async () => {
  const consumer = newConsumer('archive');
  const subscription = { kind: 'topics', names: ['notes'] } as const;
  const readOne = async (): Promise<string[]> => {
    const records = await consumer.read(60_000, 1);
    consumer.noteRead(records);
    return valuesOf(records);
  };
  consumer.subscribe(subscription);
  expect(await readOne()).toEqual(['a']);
  const fault = kafka.faults.add({ api: 'JoinGroup', delayMs: 300, times: 1 });
  consumer.subscribe(subscription);
  consumer.rejoinIfNeeded();
  await vi.waitFor(() => expect(fault.hits).toBe(1), 60_000);
  expect(await readOne()).toEqual(['b']);
  await kafka.produce('notes', [{ value: 'c' }]);
  expect(await readOne()).toEqual(['c']);
});

it('fails every read if there is no committed offset and no reset policy', async () => {
  const consumer = newConsumer('lost', 'none');
  consumer.assign([{ topic: 'notes', partition: 0 }]);
  for (const _ of [1, 2]) {
    await expect(consumer.read(60_000, 1)).rejects.toThrow('no reset policy');
  }
  expect(kafka.requests({ api: 'Fetch' })).toEqual([]);
});

it('seeks to the end during a leader change', async () => {
  const consumer = newConsumer('latecomers');
  const place = { topic: 'letters', partition: 0 };
  consumer.assign([place]);
  const error = 'NOT_LEADER_OR_FOLLOWER';
  const fault = kafka.faults.add({ api: 'ListOffsets', topic: place.topic, error, times: 1 });
  await consumer.seekTo('latest', [place]);
  expect(fault.hits).toBe(1);
  await kafka.produce(place.topic, [{ value: 'last' }]);
  expect(valuesOf(await consumer.read(60_000, 1))).toEqual(['last']);
});
