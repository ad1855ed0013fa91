/** Group members whose coordinator is briefly unavailable or has moved. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { GroupSession } from '../../src/client/group/group-session.ts';
import { UnavailableError } from '../../src/client/kafka-error.ts';
import { type ErrorName, startTestBroker, type TestBroker } from '../../src/testing/index.ts';

const POSITION = { topic: 'orders', partition: 0, nextOffset: 0 };

let kafka: TestBroker;
let client: Client;

beforeAll(async () => {
  kafka = await startTestBroker({ topics: { orders: {} } });
  client = new Client(kafka);
});
afterAll(async () => {
  await client.close();
  await kafka.stop();
});

it('stays in the group when a commit fails, and commits again', async () => {
  const member = new GroupMember(client, 'committing', ['orders']);
  await member.join();
  const { membership } = member;
  kafka.faults.add({ api: 'OffsetCommit', connection: 'close', times: 1 });
  await expect(member.commit([POSITION])).rejects.toThrow(UnavailableError);
  const errors: ErrorName[] = [
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
  ];
  for (const error of errors) {
    kafka.faults.add({ api: 'OffsetCommit', error, times: 1 });
    expect(await member.commit([POSITION])).toBe(false);
    expect(member.mustRejoin).toBe(false);
  }
  expect(await member.commit([POSITION])).toBe(true);
  expect(member.membership).toEqual(membership);
  kafka.faults.add({ api: 'OffsetCommit', error: 'ILLEGAL_GENERATION', times: 1 });
  expect(await member.commit([POSITION])).toBe(false);
  expect(member.mustRejoin).toBe(true);
  await member.leave();
});

it('leaves the group even if the coordinator connection has just failed', async () => {
  const member = new GroupMember(client, 'leaving', ['orders']);
  await member.join();
  kafka.faults.add({ api: 'OffsetCommit', connection: 'close', times: 1 });
  await expect(member.commit([POSITION])).rejects.toThrow(UnavailableError);
  await member.leave();
  expect(await kafka.group('leaving').ready({ members: 0 })).toEqual([]);
});

it('keeps sending heartbeats until the coordinator no longer knows the member', async () => {
  const session = new GroupSession(client, {
    groupId: 'beating',
    protocol: {
      type: 'test',
      name: 'none',
      metadata: () => Buffer.alloc(0),
      assign: async () => [],
    },
    heartbeatIntervalMs: 10,
  });
  await session.join();
  // Each fault fires twice: a second heartbeat proves that the member handled the first failure.
  const faults = [
    kafka.faults.add({ api: 'Heartbeat', connection: 'close', times: 2 }),
    kafka.faults.add({ api: 'Heartbeat', error: 'NOT_COORDINATOR', times: 2 }),
  ];
  await expect.poll(() => faults.map(({ hits }) => hits)).toEqual([2, 2]);
  expect(session.mustRejoin).toBe(false);
  kafka.faults.add({ api: 'Heartbeat', error: 'UNKNOWN_MEMBER_ID', times: 1 });
  await session.untilLost();
  expect(session.mustRejoin).toBe(true);
  await session.leave('the test ends');
});
