/** Lists topics a page at a time. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Admin } from '../../src/client/admin/admin.ts';
import { Client } from '../../src/client/client.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';

/** With three partitions a page, `b` spans three pages, and a page ends exactly after `c`. */
const PARTITIONS = { a: 2, b: 5, c: 2, d: 1 };
const EXPECTED = ['a 0,1', 'b 0,1,2,3,4', 'c 0,1', 'd 0'];

let broker: TestBroker;
let client: Client;
let admin: Admin;

beforeAll(async () => {
  broker = await startTestBroker({ config: { 'max.request.partition.size.limit': 3 } });
  client = new Client({ bootstrapServers: broker.bootstrapServers });
  admin = new Admin(client);
  const topics = Object.entries(PARTITIONS).map(([name, partitions]) => ({ name, partitions }));
  await admin.topics.create(topics.reverse());
  await admin.topics.allWithLeaders(Object.keys(PARTITIONS));
});
afterAll(async () => {
  await client.close();
  await broker.stop();
});

async function iterate(kafka: TestBroker): Promise<{ topics: string[]; requests: string[] }> {
  const reader = new Client({ bootstrapServers: kafka.bootstrapServers, clientId: 'reader' });
  onTestFinished(() => reader.close());
  const topics = [];
  for await (const { name, partitions } of new Admin(reader).topics.iterate()) {
    topics.push(`${name} ${partitions.map((it) => it.partitionIndex)}`);
  }
  const requests = kafka.requests({ clientId: 'reader' }).map(({ api }) => api);
  return { topics, requests: requests.filter((api) => api !== 'ApiVersions') };
}

it('describes each topic once with all its partitions, without an all-topics Metadata request', async () => {
  const requests = Array(4).fill('DescribeTopicPartitions');
  expect(await iterate(broker)).toEqual({ topics: EXPECTED, requests });
});

it('falls back to Metadata on a broker without DescribeTopicPartitions', async () => {
  const topics = Object.fromEntries(
    Object.entries(PARTITIONS).map(([name, partitions]) => [name, { partitions }]),
  );
  await using older = await startTestBroker({ kafkaVersion: '3.6', topics });
  expect(await iterate(older)).toEqual({ topics: EXPECTED, requests: ['Metadata'] });
});

it('describes named topics across pages, and an unknown one with its error', async () => {
  const topics = await admin.topics.describeInDetail(['d', 'b', 'bb']);
  expect(topics.map((it) => [it.name, it.errorCode, it.partitions.length])).toEqual([
    ['b', ErrorCode.NONE, 5],
    ['bb', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 0],
    ['d', ErrorCode.NONE, 1],
  ]);
});
