// Tests the admin server's routes for inspecting the in-flight records of share groups.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { newProgram } from '../../../src/cli/program.ts';
import { Client } from '../../../src/client/client.ts';
import { ShareConsumer, type SharedRecord } from '../../../src/client/share/share-consumer.ts';
import { type Broker, startBroker } from '../../../src/index.ts';
import { AcknowledgeType } from '../../../src/protocol/acknowledge-type.ts';
import { runCommand } from '../../cli/run-command.ts';

let broker: Broker;
let client: Client;

beforeAll(async () => {
  broker = await startBroker({ port: 0, memory: true, adminPort: 0 });
  client = new Client(broker);
  const place = ['-b', broker.bootstrapServers];
  for (const words of [
    ['produce', 'jobs', 'a'],
    ['groups', 'reset-offsets', 'g', '--share', '--topic', 'jobs', '--to-earliest', '--execute'],
  ]) {
    await runCommand([], [], () => newProgram().parseAsync([...words, ...place], { from: 'user' }));
  }
});
afterAll(async () => {
  await client.close();
  await broker.stop();
});

async function get(path: string): Promise<{ status: number; body: Record<string, unknown> }> {
  const response = await fetch(`${broker.adminUrl}${path}`);
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

async function take(consumer: ShareConsumer, count: number): Promise<SharedRecord[]> {
  let records: SharedRecord[] = [];
  while (records.length === 0) records = await consumer.poll(count);
  return records;
}

it('/inspect/share-partitions reports which member has acquired which records, for how long, and their delivery counts', async () => {
  const consumer = new ShareConsumer(client, 'g', ['jobs']);
  await consumer.join();
  const [record] = await take(consumer, 1);
  consumer.acknowledge(record!, AcknowledgeType.RELEASE);
  const [again] = await take(consumer, 1);
  expect(again!.offset).toBe(0);
  const { body } = await get('/inspect/share-partitions?group=g&topic=jobs');
  expect(body).toMatchObject({
    count: 1,
    nextOffset: null,
    sharePartitions: [
      {
        ...{ group: 'g', topic: 'jobs', partition: 0, error: null },
        ...{ startOffset: 0, nextOffset: 1, acquiredRecords: 1, availableRecords: 0 },
        ...{ archivingRecords: 0, deliveryCountMax: 2 },
        members: [{ records: 1, connectionId: expect.any(Number), heldMs: expect.any(Number) }],
      },
    ],
  });
  const { deliveries } = (await get(`${DELIVERIES}?group=g&topic=jobs&partition=0`)).body;
  const [delivery] = deliveries as [{ heldMs: number; lockEndsInMs: number }];
  expect(delivery).toMatchObject({
    ...{ firstOffset: 0, lastOffset: 0, state: 'acquired', isBeingStored: false },
    deliveryCount: 2,
  });
  expect(delivery.heldMs + delivery.lockEndsInMs).toBe(30_000);
  await consumer.close();
});

const DELIVERIES = '/inspect/share-partitions/deliveries';

it('/inspect/share-partitions reports unknown groups and missing parameters', async () => {
  expect((await get('/inspect/share-partitions?group=other')).body).toMatchObject({ count: 0 });
  expect((await get(DELIVERIES)).status).toBe(400);
  expect((await get(`${DELIVERIES}?group=g&topic=jobs`)).status).toBe(400);
  const { status, body } = await get(`${DELIVERIES}?group=other&topic=jobs&partition=0`);
  expect(status).toBe(404);
  expect(body['error']).toBe('share group other does not consume jobs-0 from this broker');
});
