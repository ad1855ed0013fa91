/**
 * `group().ready()` waits for the positions of the members. The members here look up their offsets only when the test
 * says so. `test/suites/clients/testing/ready.js` checks the same promise with real clients.
 */
import { afterAll, beforeAll, expect, it } from 'vitest';

import { Client } from '../../src/client/client.ts';
import { fetchCommittedOffsets } from '../../src/client/committed-offsets.ts';
import { newTopicReader } from '../../src/client/consumer/topic-reader.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { fetchOffsets } from '../../src/client/partition-offsets.ts';
import { ShareConsumer } from '../../src/client/share/share-consumer.ts';
import {
  writeConsumerProtocolAssignment,
  writeConsumerProtocolSubscription,
} from '../../src/protocol/generated/consumer-protocol.ts';
import { LATEST_TIMESTAMP } from '../../src/protocol/list-offsets-timestamps.ts';
import { WireWriter } from '../../src/protocol/wire-writer.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';
import { TcpClient } from '../support/tcp-client.ts';

const NOW = { timeoutMs: 0, positions: true };
const clients: Client[] = [];
let kafka: TestBroker;

beforeAll(async () => {
  const topics = { eager: { partitions: 2 }, twice: {}, lag: {}, idle: {}, jobs: {} };
  const config = {
    'offsets.topic.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
  };
  kafka = await startTestBroker({ topics, config, timeoutMs: 60_000 });
  // Load the group coordinator, because a raw JoinGroup request is not retried.
  await kafka.group('loaded').reset({ topics: ['idle'] });
});

afterAll(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await kafka.stop();
});

function newClient(): Client {
  clients.push(new Client(kafka));
  return clients.at(-1)!;
}

async function fetch(client: Client, name: string, partitions: number[]): Promise<void> {
  const reader = newTopicReader(client, await client.getTopic(name, false), { maxWaitMs: 0 });
  reader.assign(partitions.map((partition) => ({ topic: name, partition, nextOffset: 0 })));
  await reader.pollRecords();
}

async function join(groupId: string, topic: string) {
  const client = newClient();
  const member = new GroupMember(client, groupId, [topic]);
  await member.join();
  const listOffsets = async (partitions: number[]) => {
    await fetchOffsets(
      client,
      await client.getTopic(topic, false),
      partitions,
      LATEST_TIMESTAMP,
      false,
    );
  };
  return { member, listOffsets, fetch: (partitions: number[]) => fetch(client, topic, partitions) };
}

it('waits for a position in every partition, and again after an eager rebalance', async () => {
  const group = kafka.group('eager');
  const { member, fetch } = await join('eager', 'eager');
  await expect(group.ready(NOW)).rejects.toThrow('no position in eager-0, eager-1');
  await fetch([0]);
  await expect(group.ready(NOW)).rejects.toThrow('no position in eager-1 (');
  await fetch([1]);
  expect(await group.ready(NOW)).toHaveLength(1);
  await member.leave();
  await join('eager', 'eager');
  await expect(group.ready(NOW)).rejects.toThrow('no position in eager-0, eager-1');
});

it('does not mistake another group with the same client id for the member', async () => {
  const first = await join('first', 'twice');
  await first.fetch([0]);
  const second = await join('second', 'twice');
  await expect(kafka.group('second').ready(NOW)).rejects.toThrow('no position in twice-0');
  expect(await kafka.group('first').ready(NOW)).toHaveLength(1);
  await second.fetch([0]);
  expect(await kafka.group('second').ready(NOW)).toHaveLength(1);
});

it('is ready in the end if a member lists its offsets and never fetches', async () => {
  const { listOffsets } = await join('lag', 'lag');
  await listOffsets([0]);
  expect(await kafka.group('lag').ready({ positions: true })).toHaveLength(1);
});

it('times out on a member that does not poll, but not on one that has begun to look up its offsets', async () => {
  const group = kafka.group('idle');
  await join('idle', 'idle');
  expect(await group.ready({ timeoutMs: 4000 })).toHaveLength(1);
  await expect(group.ready(NOW)).rejects.toThrow('no position in idle-0');
  await fetchCommittedOffsets(newClient(), 'idle', [{ topic: 'idle', partition: 0 }]);
  await expect(group.ready({ timeoutMs: 0 })).rejects.toThrow('no position in idle-0');
});

it('waits until the leader has initialized the start offset of a share group', async () => {
  const group = kafka.group('workers');
  const consumer = new ShareConsumer(newClient(), 'workers', ['jobs']);
  await consumer.join();
  await group.ready({ positions: false });
  await expect(group.ready(NOW)).rejects.toThrow('no position in jobs-0');
  const received = (async () => {
    for (;;) if ((await consumer.poll()).length > 0) return;
  })();
  await group.ready({ positions: true });
  await kafka.produce('jobs', { value: 'a' });
  await received;
});

it('waits for the second round of a cooperative rebalance', async () => {
  const raw = await TcpClient.open(kafka.listeners[0]!.port);
  const versioned = (write: (writer: WireWriter) => void): Buffer => {
    const writer = new WireWriter();
    writer.int16(1);
    write(writer);
    return writer.toBuffer();
  };
  let memberId = '';
  const rebalance = async (owned: number[], assigned: number[]): Promise<void> => {
    const ownedPartitions = [{ topic: 'eager', partitions: owned }];
    const subscription = {
      topics: ['eager'],
      userData: null,
      ownedPartitions,
      generationId: -1,
      rackId: null,
    };
    const metadata = versioned((w) => writeConsumerProtocolSubscription(w, subscription, 1));
    const timeouts = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 300_000 };
    const protocol = {
      protocolType: 'consumer',
      protocols: [{ name: 'cooperative-sticky', metadata }],
    };
    const joined = await raw.request('JoinGroup', 3, {
      groupId: 'rounds',
      memberId,
      ...timeouts,
      ...protocol,
    });
    ({ memberId } = joined);
    const partitions = {
      assignedPartitions: [{ topic: 'eager', partitions: assigned }],
      userData: null,
    };
    const assignments = [
      { memberId, assignment: versioned((w) => writeConsumerProtocolAssignment(w, partitions, 1)) },
    ];
    await raw.request('SyncGroup', 2, {
      groupId: 'rounds',
      memberId,
      generationId: joined.generationId,
      assignments,
    });
  };
  const group = kafka.group('rounds');
  await rebalance([], [0, 1]);
  const partitions = [0, 1].map((partition) => ({ partition, fetchOffset: 0 }));
  await raw.request('Fetch', 4, { replicaId: -1, topics: [{ topic: 'eager', partitions }] });
  await rebalance([0, 1], [0]);
  await expect(group.ready(NOW)).rejects.toThrow('the rebalance has not reassigned eager-1');
  await rebalance([0], [0]);
  expect(await group.ready(NOW)).toMatchObject([{ assignment: { eager: [0] } }]);
  await raw.close();
});

it('lists the existing groups when a group does not exist', async () => {
  await using own = await startTestBroker({ topics: { orders: {} }, timeoutMs: 60_000 });
  for (const name of ['idle', 'eager']) await own.group(name).reset({ topics: ['orders'] });
  const listed = 'there is no such group (existing groups: eager, idle)';
  const group = own.group('eagre');
  await expect(group.ready({ timeoutMs: 0 })).rejects.toThrow(listed);
  await expect(group.caughtUp({ timeoutMs: 0 })).rejects.toThrow(listed);
  await expect(group.reset()).rejects.toThrow(listed);
});
