/** Tests that each fault of chaos does what its sentence says, through the HTTP API and raw requests. */

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { BrokerProcess } from '../../../src/broker/runtime/broker-process.ts';
import { Client } from '../../../src/client/client.ts';
import { GroupMember } from '../../../src/client/group/group-member.ts';
import { ErrorCode, errorName } from '../../../src/protocol/error-codes.ts';
import type { ChaosFault } from '../../../src/testing/verdict/faults/fault-text.ts';
import {
  type ChaosAction,
  type Moment,
  planStream,
} from '../../../src/testing/verdict/faults/schedule.ts';
import {
  batchOf,
  FETCH_BY_NAME,
  fetchRequest,
  PRODUCE_BY_NAME,
  produceRequest,
  valuesOf,
} from '../../simulator/topics.ts';
import { createTopicOverTcp } from '../../support/create-topic.ts';
import { POSTPONED_RETENTION } from '../../support/retention.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { RawClient, TOPIC } from '../audit/raw-clients.ts';
import { brokerWithApi } from '../launch-with-api.ts';

let broker: BrokerProcess;
let raw: TcpClient;
/** The topic and the group of the current test. */
let name = '';
let nameCount = 0;

beforeAll(async () => {
  const overrides = new Map<string, string>(Object.entries(POSTPONED_RETENTION))
    .set('offsets.topic.num.partitions', '1')
    .set('transaction.state.log.num.partitions', '1')
    .set('group.initial.rebalance.delay.ms', '0');
  broker = await brokerWithApi({ overrides });
  raw = await TcpClient.open(broker.listeners[0]!.port);
  await createTopicOverTcp(raw, TOPIC);
});

afterAll(async () => {
  await raw.close();
  await broker.stop();
});

function post(body: object): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  return fetch(`${broker.adminUrl}/testing/chaos`, request);
}

/** Starts chaos with a single fault, which hits the first request of its moment. */
async function inject(moment: Moment, action: ChaosAction): Promise<void> {
  const seed = [...Array(10).keys()].find((it) =>
    planStream(it, moment, 1).some((fault) => fault.position === 1 && fault.action === action),
  );
  expect((await post({ seed, faults: [`${moment}-1-1`] })).status).toBe(204);
}

async function injected(): Promise<ChaosFault[]> {
  const response = await fetch(`${broker.adminUrl}/testing/chaos`);
  return ((await response.json()) as { items: ChaosFault[] }).items;
}

/** Returns the sentences of the injected faults, with NAME for the topic or group. */
async function sentences(): Promise<string[]> {
  return (await injected()).map(({ text }) => text.replaceAll(name, 'NAME'));
}

/** Resolves to the result of a request, or reconnects and resolves to `closed`. */
async function orClosed<Result>(request: Promise<Result>): Promise<Result | 'closed'> {
  try {
    return await request;
  } catch {
    await raw.closed;
    raw = await TcpClient.open(broker.listeners[0]!.port);
    return 'closed';
  }
}

async function produce(value: string): Promise<string> {
  const request = produceRequest(name, 0, batchOf([value]));
  const { responses } = await raw.request('Produce', PRODUCE_BY_NAME, request);
  return errorName(responses[0]!.partitionResponses[0]!.errorCode);
}

/** Resolves to the values from an offset on, or to the name of the error. */
async function read(offset: number = 0): Promise<string> {
  const { responses } = await raw.request('Fetch', FETCH_BY_NAME, fetchRequest(name, 0, offset));
  const partition = responses[0]!.partitions[0]!;
  return partition.errorCode === 0 ? valuesOf(partition).join() : errorName(partition.errorCode);
}

async function newTopic(): Promise<void> {
  name = `orders${++nameCount}`;
  await createTopicOverTcp(raw, name);
  await expect.poll(() => read()).toBe('');
}

/** Creates a topic with the record `a`, and a classic group whose only member has the client id of `raw`. */
async function newMember() {
  await newTopic();
  await produce('a');
  await join();
  const { groups } = await raw.request('DescribeGroups', 3, { groups: [name] });
  const member = { groupId: name, memberId: groups[0]!.members[0]!.memberId, generationId: 1 };
  const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 1 }] }];
  return {
    heartbeat: async () => errorName((await raw.request('Heartbeat', 3, member)).errorCode),
    commit: async () => {
      const request = { ...member, generationIdOrMemberEpoch: 1, topics };
      const response = await raw.request('OffsetCommit', 7, request);
      return errorName(response.topics[0]!.partitions[0]!.errorCode);
    },
  };
}

async function join(): Promise<void> {
  const bootstrapServers = `127.0.0.1:${broker.listeners[0]!.port}`;
  const client = new Client({ bootstrapServers, clientId: 'conf' });
  await new GroupMember(client, name, [name]).join();
  await client.close();
}

async function committedOffset(): Promise<number> {
  const request = { groupId: name, topics: [{ name, partitionIndexes: [0] }] };
  return (await raw.request('OffsetFetch', 5, request)).topics[0]!.partitions[0]!.committedOffset;
}

describe('a repeated delivery', () => {
  const listOffsets = (timestamp: number) => () =>
    raw.request('ListOffsets', 2, {
      replicaId: -1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
    });

  it.each([
    ['counts after a lookup of the committed offset', committedOffset, 'conf', 'fetched'],
    ['counts after a reset to the earliest offset', listOffsets(-2), 'conf', 'fetched'],
    ['is not the fetch of another client id', committedOffset, 'monitor', undefined],
    ['does not count if the member keeps its position', listOffsets(-1), 'conf', undefined],
  ])('%s', async (_, lookUp, clientId, reach) => {
    const member = await newMember();
    const targets = [{ name: `${name} ${name}`, position: 1 }];
    await post({ seed: 0, kind: 'redeliver', targets, form: { timing: 'immediate' } });
    expect(await read()).toBe('a');
    expect(await member.commit()).toBe('UNKNOWN_MEMBER_ID');
    await join();
    await lookUp();
    const reader = await TcpClient.open(broker.listeners[0]!.port, '127.0.0.1', clientId);
    await reader.request('Fetch', FETCH_BY_NAME, fetchRequest(name, 0, 0));
    await reader.close();
    expect((await injected()).map((it) => it.reach)).toEqual([reach]);
  });
});

describe('a write', () => {
  const write = 'the 1st write of client conf to NAME';

  it.each<[ChaosAction, string, string]>([
    ['loseAck', 'a,b', `The broker handled ${write}, but the acknowledgement was lost.`],
    ['dropConnection', 'b', `The connection dropped during ${write}.`],
  ])('%s closes the connection, and leaves %s in the log', async (action, values, sentence) => {
    await newTopic();
    await inject('write', action);
    expect([await orClosed(produce('a')), await produce('b')]).toEqual(['closed', 'NONE']);
    expect(await read()).toBe(values);
    expect(await sentences()).toEqual([sentence]);
  });

  it('a former leader refuses pipelined writes too, until the client has refreshed its metadata', async () => {
    await newTopic();
    await inject('write', 'moveLeader');
    const refused = await Promise.all([produce('a'), produce('b')]);
    expect(refused).toEqual(['NOT_LEADER_OR_FOLLOWER', 'NOT_LEADER_OR_FOLLOWER']);
    expect(await injected()).toMatchObject([{ isLastWrite: true }]);
    await raw.request('Metadata', 9, { topics: [{ name }] });
    expect([await produce('c'), await read()]).toEqual(['NONE', 'c']);
    expect(await injected()).toMatchObject([{ isLastWrite: false }]);
    expect(await sentences()).toEqual([
      `The leader of NAME-0 moved away and back during ${write}.`,
    ]);
  });
});

it('a single broker loses the acknowledgement of a transactional write without closing the connection', async () => {
  const shop = await RawClient.open({ bootstrapServers: `127.0.0.1:${broker.listeners[0]!.port}` });
  const producer = await shop.init();
  await shop.begin(producer);
  const endOffset = await shop.list('latest');
  await inject('write', 'loseAck');
  expect(await shop.produce(['a'], producer)).toBe(ErrorCode.REQUEST_TIMED_OUT);
  expect(await shop.list('latest')).toBe(endOffset + 1);
  await inject('write', 'dropConnection');
  expect(await shop.produce(['a'], producer)).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
});

it.each<[ChaosAction, string, string, string]>([
  [
    'moveLeader',
    'NOT_LEADER_OR_FOLLOWER',
    'NONE',
    'The leader of NAME-0 moved away and back during',
  ],
  ['evictAfter', 'a', 'UNKNOWN_MEMBER_ID', 'Client conf was evicted from group NAME just after'],
  ['rebalance', 'a', 'REBALANCE_IN_PROGRESS', 'Group NAME rebalanced just after'],
])('%s hits the first fetch with records', async (action, result, heartbeat, sentence) => {
  const member = await newMember();
  await inject('read', action);
  expect([await read(1), await member.heartbeat()]).toEqual(['', 'NONE']);
  expect([await read(), await member.heartbeat()]).toEqual([result, heartbeat]);
  expect(await read()).toBe('a');
  expect(await sentences()).toEqual([`${sentence} the 1st fetch that returned records of NAME.`]);
});

it.each<[ChaosAction, string, number, string, string]>([
  [
    'evictBefore',
    'UNKNOWN_MEMBER_ID',
    -1,
    'UNKNOWN_MEMBER_ID',
    "just before the group's 1st commit",
  ],
  ['evictAfter', 'NONE', 1, 'UNKNOWN_MEMBER_ID', "just after the group's 1st commit"],
  ['rebalance', 'NONE', 1, 'REBALANCE_IN_PROGRESS', 'Group NAME rebalanced just after'],
  ['loseAck', 'closed', 1, 'NONE', 'handled the 1st commit of group NAME'],
  ['moveCoordinator', 'COORDINATOR_LOAD_IN_PROGRESS', -1, 'NONE', 'The coordinator moved'],
])('%s hits a commit', async (action, result, offset, heartbeat, sentence) => {
  const member = await newMember();
  await inject('commit', action);
  expect(await orClosed(member.commit())).toBe(result);
  await expect.poll(member.heartbeat).toBe(heartbeat);
  expect(await committedOffset()).toBe(offset);
  expect(await sentences()).toEqual([expect.stringContaining(sentence)]);
});

describe('an eviction and a failed write in a transaction', () => {
  /** Starts chaos with an eviction before the next commit, and a fault at the next write. */
  async function prepare() {
    const member = await newMember();
    const bootstrapServers = `127.0.0.1:${broker.listeners[0]!.port}`;
    const shop = await RawClient.open({ bootstrapServers });
    const producer = await shop.init(name);
    await shop.begin(producer);
    const first = (seed: number, moment: Moment) => planStream(seed, moment, 1)[0]!;
    const seed = [...Array(1000).keys()].find((it) => {
      const [commit, write] = [first(it, 'commit'), first(it, 'write')];
      return commit.action === 'evictBefore' && commit.position <= 2 && write.position <= 2;
    })!;
    const [commit, write] = [first(seed, 'commit'), first(seed, 'write')];
    await post({ seed, faults: [commit.id, write.id] });
    const send = () => shop.produce(['a'], producer);
    if (commit.position === 2) await member.commit();
    if (write.position === 2) await send();
    return { commit: member.commit, send };
  }

  it('the write is spared until the member has rejoined', async () => {
    const { commit, send } = await prepare();
    expect([await commit(), await send()]).toEqual(['UNKNOWN_MEMBER_ID', ErrorCode.NONE]);
    expect(await injected()).toMatchObject([{ moment: 'commit' }]);
  });

  it('the write fails after the member has rejoined', async () => {
    const { commit, send } = await prepare();
    await commit();
    await join();
    expect(await send()).not.toBe(ErrorCode.NONE);
    expect(await injected()).toMatchObject([{ moment: 'commit' }, { moment: 'write' }]);
  });

  it('the member is spared until the write has been retried', async () => {
    const { commit, send } = await prepare();
    expect(await send()).not.toBe(ErrorCode.NONE);
    expect(await commit()).toBe('NONE');
    expect(await injected()).toMatchObject([{ moment: 'write' }]);
  });

  it('the member is evicted after the write has been retried', async () => {
    const { commit, send } = await prepare();
    await send();
    await expect.poll(send).toBe(ErrorCode.NONE);
    expect(await commit()).toBe('UNKNOWN_MEMBER_ID');
  });
});

describe('a member that starts at the end of the log', () => {
  async function startAtEnd(): Promise<void> {
    await inject('start', 'evictAfter');
    const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
    await raw.request('ListOffsets', 2, { replicaId: -1, topics });
    await produce('b');
  }

  it('is evicted at its first records, and gets them only after it has rejoined', async () => {
    const member = await newMember();
    await startAtEnd();
    expect([await read(1), await member.heartbeat()]).toEqual(['', 'UNKNOWN_MEMBER_ID']);
    await join();
    expect([await committedOffset(), await read(1)]).toEqual([-1, 'b']);
    expect(await sentences()).toEqual([expect.stringContaining('before its first commit')]);
  });

  it('is left alone if its group has a committed offset', async () => {
    const member = await newMember();
    await member.commit();
    await startAtEnd();
    expect([await read(1), await member.heartbeat()]).toEqual(['b', 'NONE']);
    expect(await sentences()).toEqual([]);
  });
});

it.each([
  [{}, 'seed must be a whole number'],
  [{ seed: 1.5 }, 'seed must be a whole number'],
  [{ seed: 1, faults: 'write-1-1' }, 'faults must be an array'],
  [{ seed: 1, faults: [null] }, 'seed 1 has no fault null'],
])('the body %j is refused', async (body, message) => {
  const response = await post(body);
  expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(message)]);
});
