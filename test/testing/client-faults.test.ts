/** Tests `kafka.faults` and `kafka.requests` with a separate Kafka client. */
import { afterEach, beforeEach, expect, it } from 'vitest';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { batchOf, PRODUCE_BY_NAME, produceRequest } from '../simulator/topics.ts';
import { TcpClient } from '../support/tcp-client.ts';

let kafka: TestBroker;
let client: TcpClient;

beforeEach(async () => {
  kafka = await startTestBroker({ topics: { orders: { records: [{ value: 'before' }] } } });
  client = await TcpClient.open(kafka.listeners[0]!.port);
});

afterEach(async () => {
  await client.close();
  await kafka.stop();
});

async function produce(value: string): Promise<number> {
  const request = produceRequest('orders', 0, batchOf([value]));
  const { responses } = await client.request('Produce', PRODUCE_BY_NAME, request);
  return responses[0]!.partitionResponses[0]!.errorCode;
}

it('a fault affects clients, but not the test helpers', async () => {
  const error = 'NOT_LEADER_OR_FOLLOWER';
  const fault = kafka.faults.add({ api: 'Produce', topic: 'orders', error, times: 1 });
  await kafka.produce('orders', { value: 'of the test' });
  expect(fault.hits).toBe(0);
  expect(await produce('refused')).toBe(6);
  await fault.hit({ timeoutMs: 60_000 });
  expect(await produce('written')).toBe(0);
  const records = await kafka.records('orders');
  expect(records.map(({ value }) => value)).toEqual(['before', 'of the test', 'written']);
});

it('the request log has the requests of clients, but not those of the test helpers', async () => {
  await produce('seen');
  const last = kafka.requests({ api: 'Produce', topic: 'orders' }).at(-1);
  expect(last).toMatchObject({ clientId: 'conf', acks: -1, codec: 'none', recordCount: 1 });
  expect(kafka.requests({ clientId: 'odradek-testing' })).toEqual([]);
});

it('a fault stays active after a snapshot is restored', async () => {
  const before = await kafka.snapshot();
  kafka.faults.add({ api: 'Produce', error: 'CORRUPT_MESSAGE', times: 1 });
  await kafka.restore(before);
  expect(await produce('refused')).toBe(2);
});
