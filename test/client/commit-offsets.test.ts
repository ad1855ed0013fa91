/** Offset commits that the coordinator rejects for some partitions. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { commitOffsets } from '../../src/client/commit-offsets.ts';
import { fetchCommittedOffsets } from '../../src/client/committed-offsets.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';

let kafka: TestBroker;
let client: Client;

beforeEach(async () => {
  kafka = await startTestBroker({ topics: { orders: {}, parcels: {} } });
  client = new Client(kafka);
});
afterEach(async () => {
  await client.close();
  await kafka.stop();
});

const offsets = ['orders', 'parcels'].map((topic) => ({ topic, partition: 0, offset: 7 }));

it('retries after a retriable error on any partition', async () => {
  const error = 'UNKNOWN_TOPIC_OR_PARTITION';
  const fault = kafka.faults.add({ api: 'OffsetCommit', topic: 'parcels', error, times: 1 });
  await commitOffsets(client, 'billing', offsets);
  expect(fault.hits).toBe(1);
  expect(await fetchCommittedOffsets(client, 'billing', offsets)).toMatchObject(offsets);
});

it('does not retry after a non-retriable error', async () => {
  const error = 'TOPIC_AUTHORIZATION_FAILED';
  const fault = kafka.faults.add({ api: 'OffsetCommit', topic: 'parcels', error });
  await expect(commitOffsets(client, 'shipping', offsets)).rejects.toThrow(error);
  expect(fault.hits).toBe(1);
});
