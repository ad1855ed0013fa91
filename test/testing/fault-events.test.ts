import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { UnreplayedRequests } from '../../src/broker/recorder/unreplayed-requests.ts';
import { Client } from '../../src/client/client.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { ErrorCode } from '../../src/protocol/error-codes.ts';
import {
  type FaultOptions,
  openRecording,
  startTestBroker,
  startTestCluster,
  type TestBroker,
} from '../../src/testing/index.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../simulator/topics.ts';
import { waitUntil } from '../support/progress.ts';
import { TcpClient } from '../support/tcp-client.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const { NONE, UNKNOWN_MEMBER_ID, REBALANCE_IN_PROGRESS, NOT_COORDINATOR } = ErrorCode;
const OPTIONS = {
  topics: { orders: { records: [{ value: 'a' }] }, quiet: {}, writes: {} },
  config: { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 },
  timeoutMs: 60_000,
};
const directory = temporaryDirectory();
const record = join(directory, 'events.odr');
let kafka: TestBroker;
let raw: TcpClient;

beforeAll(async () => {
  kafka = await startTestBroker({ ...OPTIONS, record });
  raw = await TcpClient.open(kafka.listeners[0]!.port);
  // Load the group coordinator, because raw requests are not retried.
  await kafka.group('loaded').reset({ topics: ['orders'] });
});

beforeEach(() => kafka.faults.clear());

afterAll(async () => {
  await raw.close();
  await kafka.stop();
  // Every event of this file is in the recording.
  expect(openRecording(record).run()).toEqual({ kind: 'end' });
  expect([...new UnreplayedRequests(record)].length).toBeGreaterThan(0);
});

/** Joins a classic group as its only member, with the client id of `raw`. */
async function joinClassic(
  groupId: string,
  { bootstrapServers }: { bootstrapServers: string } = kafka,
) {
  const client = new Client({ bootstrapServers, clientId: 'conf' });
  await new GroupMember(client, groupId, ['orders']).join();
  await client.close();
}

async function classicMember(groupId: string) {
  await joinClassic(groupId);
  const [member] = await kafka.group(groupId).ready({ positions: false });
  return { groupId, memberId: member!.memberId, generationId: 1 };
}

type Member = Awaited<ReturnType<typeof classicMember>>;

async function heartbeat(member: Member, client: TcpClient = raw): Promise<number> {
  return (await client.request('Heartbeat', 3, member)).errorCode;
}

async function commit(member: Member, committedOffset: number, client = raw): Promise<number> {
  const { topics } = await client.request('OffsetCommit', 7, {
    ...member,
    generationIdOrMemberEpoch: member.generationId,
    topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }],
  });
  return topics[0]!.partitions[0]!.errorCode;
}

async function produce(value: string): Promise<number> {
  const request = produceRequest('writes', 0, batchOf([value]));
  const { responses } = await raw.request('Produce', PRODUCE_BY_NAME, request);
  return responses[0]!.partitionResponses[0]!.errorCode;
}

async function fetchFrom(topic: string, offset: number) {
  const { responses } = await raw.request('Fetch', FETCH_BY_NAME, fetchRequest(topic, 0, offset));
  return responses[0]!.partitions[0]!;
}

describe('selectors', () => {
  it('nth counts every matching request, including those that an older fault hits', async () => {
    kafka.faults.add({ api: 'Produce', nth: 2, error: 'CORRUPT_MESSAGE' });
    kafka.faults.add({ api: 'Produce', nth: 4, times: 2, error: 'INVALID_RECORD' });
    const errors: number[] = [];
    for (const value of 'abcdef') errors.push(await produce(value));
    const { CORRUPT_MESSAGE, INVALID_RECORD } = ErrorCode;
    expect(errors).toEqual([NONE, CORRUPT_MESSAGE, NONE, INVALID_RECORD, INVALID_RECORD, NONE]);
  });

  it('hasRecords skips empty fetches and the records of other topics', async () => {
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const other = kafka.faults.add({ api: 'Fetch', topic: 'quiet', hasRecords: true, error });
    kafka.faults.add({ api: 'Fetch', hasRecords: true, nth: 2, error });
    const errors: number[] = [];
    for (const offset of [1, 0, 1, 0, 0])
      errors.push((await fetchFrom('orders', offset)).errorCode);
    expect(errors).toEqual([NONE, NONE, NONE, ErrorCode[error], NONE]);
    expect(other.hits).toBe(0);
  });
});

describe('a classic group', () => {
  it('an eviction before a commit makes the coordinator refuse that commit', async () => {
    const member = await classicMember('before');
    const fault = kafka.faults.add({ api: 'OffsetCommit', nth: 2, event: 'evict' });
    // The heartbeat is pipelined, and must not overtake the commit that waits.
    const errors = await Promise.all([commit(member, 0), commit(member, 1), heartbeat(member)]);
    expect(errors).toEqual([NONE, UNKNOWN_MEMBER_ID, UNKNOWN_MEMBER_ID]);
    expect(fault.hits).toBe(1);
    expect(await kafka.group('before').offsets()).toMatchObject([{ offset: 0 }]);
  });

  it('an eviction after a commit keeps that commit', async () => {
    const member = await classicMember('after');
    kafka.faults.add({ api: 'OffsetCommit', when: 'after', event: 'evict' });
    expect(await commit(member, 1)).toBe(NONE);
    expect(await heartbeat(member)).toBe(UNKNOWN_MEMBER_ID);
  });

  it('a Fetch with records evicts the member that is assigned their partition', async () => {
    const member = await classicMember('reads');
    kafka.faults.add({ api: 'Fetch', hasRecords: true, group: 'reads', event: 'evict' });
    await fetchFrom('orders', 1);
    await produce('x');
    await fetchFrom('writes', 0);
    expect(await heartbeat(member)).toBe(NONE);
    expect(valuesOf(await fetchFrom('orders', 0))).toEqual(['a']);
    expect(await heartbeat(member)).toBe(UNKNOWN_MEMBER_ID);
  });

  it('a rebalance at the request of another API lasts until the member rejoins', async () => {
    const member = await classicMember('shuffled');
    kafka.faults.add({ api: 'Produce', group: 'shuffled', event: 'rebalance' });
    expect(await heartbeat(member)).toBe(NONE);
    expect(await produce('x')).toBe(NONE);
    expect(await heartbeat(member)).toBe(REBALANCE_IN_PROGRESS);
    expect(await heartbeat(member)).toBe(REBALANCE_IN_PROGRESS);
  });

  it('a single broker reloads a moved coordinator, with its members and offsets', async () => {
    const member = await classicMember('reloaded');
    expect(await commit(member, 1)).toBe(NONE);
    kafka.faults.add({ api: 'OffsetCommit', event: 'moveCoordinator' });
    expect(await commit(member, 0)).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    expect(await kafka.group('reloaded').offsets()).toMatchObject([{ offset: 1 }]);
    expect(await commit(member, 0)).toBe(NONE);
  });
});

describe.each([
  ['ConsumerGroupHeartbeat', { subscribedTopicNames: ['orders'], topicPartitions: [] }],
  ['ShareGroupHeartbeat', { subscribedTopicNames: ['missing'] }],
  [
    'StreamsGroupHeartbeat',
    {
      ...{ processId: 'one', activeTasks: [], standbyTasks: [], warmupTasks: [] },
      topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders'] }] },
    },
  ],
] as const)('a group of %s', (api, joining) => {
  it('gets a new epoch from a rebalance, and loses an evicted member', async () => {
    const version = api === 'StreamsGroupHeartbeat' ? 0 : 1;
    let memberEpoch = 0;
    const beat = async (more: object = {}): Promise<number> => {
      const request = { groupId: api, memberId: 'one', memberEpoch, ...more };
      const response = await raw.requestAny(api, version, request);
      memberEpoch = response['memberEpoch'] as number;
      return response['errorCode'] as number;
    };
    expect(await beat({ rebalanceTimeoutMs: 60_000, ...joining })).toBe(NONE);
    const first = memberEpoch;
    await kafka.faults.add({ group: api, event: 'rebalance' }).hit();
    await expect.poll(async () => [await beat(), memberEpoch]).toEqual([NONE, first + 1]);
    kafka.faults.add({ api, event: 'evict' });
    expect(await beat()).toBe(UNKNOWN_MEMBER_ID);
  });
});

/** Repeats a request only while its coordinator is moving, and returns the first other error code. */
async function afterLoad(send: () => Promise<number>): Promise<number> {
  const moving: number[] = [NOT_COORDINATOR, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS];
  const { errorCode } = await waitUntil(async () => {
    const errorCode = await send();
    return !moving.includes(errorCode) && { errorCode };
  });
  return errorCode;
}

it('a transaction survives the reload of its coordinator', async () => {
  const init = { transactionalId: 'pay', transactionTimeoutMs: 60_000 };
  await raw.request('FindCoordinator', 2, { key: 'pay', keyType: 1 });
  let producer = { producerId: -1, producerEpoch: -1, errorCode: -1 };
  await expect
    .poll(async () => {
      producer = await raw.request('InitProducerId', 1, init);
      return producer.errorCode;
    })
    .toBe(NONE);
  const own = { ...producer, transactionalId: 'pay' };
  await raw.request('AddOffsetsToTxn', 1, { ...own, groupId: 'loaded' });
  const end = async (): Promise<number> =>
    (await raw.request('EndTxn', 1, { ...own, committed: true })).errorCode;
  kafka.faults.add({ api: 'EndTxn', event: 'moveCoordinator' });
  expect(await end()).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  expect(await afterLoad(end)).toBe(NONE);
});

it('a coordinator of a cluster moves to another broker before the request is handled', async () => {
  await using cluster = await startTestCluster(OPTIONS);
  await joinClassic('billing', cluster);
  const [joined] = await cluster.group('billing').ready({ positions: false });
  const member = { groupId: 'billing', memberId: joined!.memberId, generationId: 1 };
  const connectTo = (nodeId: number): Promise<TcpClient> => {
    const { bootstrapServers } = cluster.brokers.find((it) => it.nodeId === nodeId)!;
    return TcpClient.open(Number(bootstrapServers.split(':').at(-1)));
  };
  const old = await connectTo(cluster.requests({ api: 'SyncGroup' }).at(-1)!.broker);
  cluster.faults.add({ api: 'OffsetCommit', event: 'moveCoordinator' });
  expect(await commit(member, 1, old)).toBe(NOT_COORDINATOR);
  const next = await connectTo(
    (await old.request('FindCoordinator', 2, { key: 'billing' })).nodeId,
  );
  expect(await afterLoad(() => commit(member, 1, next))).toBe(NONE);
  await Promise.all([old.close(), next.close()]);
});

it.each<[FaultOptions, string]>([
  [{ event: 'evict' }, 'evict requires group'],
  [{ event: 'evict', group: 'nobody' }, 'group nobody has no member'],
  [{ event: 'evict', group: 'a', nth: 2 }, 'evict with nth requires api'],
  [{ event: 'evict', api: 'Produce' }, 'evict at a Produce request requires group'],
  [{ event: 'rebalance', api: 'Fetch', delayMs: 1 }, 'event cannot be combined with delayMs'],
  [{ event: 'moveCoordinator', group: 'a', transactionalId: 'b' }, 'not both'],
  [{ delayMs: 1, nth: 0 }, 'nth must be at least 1'],
  [{ delayMs: 1, hasRecords: true }, 'hasRecords requires api Fetch or ShareFetch'],
  [
    { api: 'Fetch', connection: 'close', hasRecords: true, when: 'before' },
    'depends on the response',
  ],
])('the fault %j is refused', (fault, message) => {
  expect(() => kafka.faults.add(fault)).toThrow(message);
});
