/** Consumers that share a topic of four partitions. */
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { Client } from '../../src/client/client.ts';
import { Consumer } from '../../src/client/consumer/consumer.ts';
import type { ConsumerOptions } from '../../src/client/consumer/consumer-options.ts';
import type { Assignor, MemberSubscription } from '../../src/client/group/assignor.ts';
import { GroupMember } from '../../src/client/group/group-member.ts';
import { cooperativeStickyAssignor } from '../../src/client/group/sticky-assignor.ts';
import { startTestBroker, type TestBroker } from '../../src/testing/index.ts';

const WAIT = { timeout: 60_000 };
const PARTITIONS = [0, 1, 2, 3];

let kafka: TestBroker;
let nameCount = 0;
const stops: (() => Promise<void>)[] = [];

beforeAll(async () => {
  const config = {
    'num.partitions': PARTITIONS.length,
    'group.consumer.min.heartbeat.interval.ms': 50,
    'group.consumer.heartbeat.interval.ms': 50,
  };
  kafka = await startTestBroker({ config, timeoutMs: WAIT.timeout });
});
afterEach(async () => {
  kafka.faults.clear();
  await Promise.all(stops.splice(0).map((stop) => stop()));
});
afterAll(() => kafka.stop());

async function newTopic(): Promise<string> {
  const name = `shared-${nameCount++}`;
  await kafka.produce(name, []);
  return name;
}

/** Polls in the background, in a group that is named after the topic. It commits only when it loses partitions. */
function start(topic: string, options: ConsumerOptions, values: string[] = []) {
  const client = new Client(kafka);
  const revocations: { count: number; isLost: boolean }[] = [];
  const consumer: Consumer = new Consumer(client, {
    groupId: topic,
    offsetReset: 'earliest',
    maxWaitMs: 20,
    heartbeatIntervalMs: 50,
    ...options,
    listener: {
      onRevoked: async (partitions, isLost) => {
        revocations.push({ count: partitions.length, isLost });
        if (!isLost) await consumer.commit();
      },
    },
  });
  consumer.subscribe([topic]);
  let isRunning = true;
  const running = (async () => {
    while (isRunning) for (const { value } of await consumer.pollRecords()) values.push(`${value}`);
    await consumer.close();
    await client.close();
  })();
  const stop = (): Promise<void> => {
    isRunning = false;
    return running;
  };
  stops.push(stop);
  const owns = (count: number) =>
    vi.waitFor(() => expect(consumer.assignment).toHaveLength(count), WAIT);
  return { consumer, revocations, stop, owns };
}

describe.each<[string, ConsumerOptions, number]>([
  ['eager', {}, 4],
  ['cooperative', { assignor: cooperativeStickyAssignor }, 2],
  ['KIP-848', { groupProtocol: 'consumer' }, 2],
])('%s rebalancing', (_, options, revokedCount) => {
  it('hands partitions over without losing or repeating a record', async () => {
    const topic = await newTopic();
    const values: string[] = [];
    const written: string[] = [];
    const writeAndRead = async (round: string): Promise<void> => {
      const records = PARTITIONS.map((partition) => ({ partition, value: `${round}${partition}` }));
      written.push(...records.map(({ value }) => value));
      await kafka.produce(topic, records);
      await vi.waitFor(() => expect(values.toSorted()).toEqual(written), WAIT);
    };
    const first = start(topic, options, values);
    await writeAndRead('a');
    const second = start(topic, options, values);
    await Promise.all([first.owns(2), second.owns(2)]);
    expect(first.revocations).toEqual([{ count: revokedCount, isLost: false }]);
    await writeAndRead('b');
    await first.stop();
    await second.owns(4);
    await writeAndRead('c');
  });

  it('reports partitions as lost when the coordinator has removed the member', async () => {
    const topic = await newTopic();
    const { revocations, owns } = start(topic, options);
    await owns(4);
    const api = options.groupProtocol === 'consumer' ? 'ConsumerGroupHeartbeat' : 'Heartbeat';
    const error = api === 'Heartbeat' ? 'ILLEGAL_GENERATION' : 'FENCED_MEMBER_EPOCH';
    kafka.faults.add({ api, group: topic, error, times: 1 });
    await vi.waitFor(() => expect(revocations).toEqual([{ count: 4, isLost: true }]), WAIT);
    await owns(4);
  });
});

it('completes a cooperative handover although the revocation listener throws', async () => {
  const topic = await newTopic();
  const options = { assignor: cooperativeStickyAssignor, heartbeatIntervalMs: 50 };
  const client = new Client(kafka);
  const onRevoked = vi.fn().mockRejectedValueOnce(new Error('the commit failed'));
  const first = new GroupMember(client, topic, [topic], { ...options, listener: { onRevoked } });
  await first.join();
  const second = start(topic, options);
  await vi.waitFor(() => expect(first.mustRejoin).toBe(true), WAIT);
  await expect(first.join()).rejects.toThrow('the commit failed');
  expect(first.mustRejoin).toBe(true);
  expect(await first.join()).toHaveLength(2);
  await second.owns(2);
  await first.leave();
  await client.close();
});

it('passes user data through a custom assignor, without a consumer', async () => {
  const topic = await newTopic();
  const assignor: Assignor = {
    name: 'last-only',
    userData: () => Buffer.from('hello'),
    assign: async ([member], counts) => {
      const partitions = [{ topic, partition: counts.get(topic)! - 1 }];
      return new Map([[member!.memberId, { partitions, userData: member!.userData }]]);
    },
  };
  const client = new Client(kafka);
  const onAssigned = vi.fn();
  const member = new GroupMember(client, topic, [topic], { assignor, listener: { onAssigned } });
  await member.join();
  expect(onAssigned.mock.calls).toEqual([[[{ topic, partition: 3 }], Buffer.from('hello')]]);
  await member.leave();
  await client.close();
});

it('balances with the sticky assignor, and moves as few partitions as possible', async () => {
  const member = (memberId: string, topics: string[], owned: number[]): MemberSubscription => {
    const partitions = owned.map((partition) => ({ topic: 'a', partition }));
    return { memberId, groupInstanceId: null, topics, owned: partitions, userData: null };
  };
  const members = [
    member('x', ['a'], [0, 1, 2, 3]),
    member('y', ['a'], [4, 5]),
    member('z', ['a', 'b'], []),
  ];
  const counts = new Map([
    ['a', 6],
    ['b', 1],
  ]);
  const assigned = await cooperativeStickyAssignor.assign(members, counts);
  const names = [...assigned.values()].map((it) => it.partitions.map((p) => p.topic + p.partition));
  expect(names).toEqual([
    ['a1', 'a2', 'a3'],
    ['a4', 'a5'],
    ['b0', 'a0'],
  ]);
});
