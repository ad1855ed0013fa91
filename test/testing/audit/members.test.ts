/** How the audit follows group members and their commits on the wire. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { waitUntil } from '../../support/progress.ts';
import { found, RawClient, startKafka, TOPIC } from './raw-clients.ts';

const groupId = 'billing';
const offsets = (committedOffset: number) => [
  { name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset }] },
];

async function open(config: Record<string, string> = {}) {
  const kafka = await startKafka({ topics: { [TOPIC]: { config } } });
  const client = await RawClient.open(kafka);
  await client.lookUp();
  return { kafka, client, write: () => kafka.produce(TOPIC, { key: 'k', value: 'a' }) };
}

/** Joins with the consumer protocol (KIP-848), and waits for the partition. */
async function join({ tcp }: RawClient) {
  const member = { groupId, memberId: 'member', memberEpoch: 0 };
  const subscription = {
    rebalanceTimeoutMs: 600_000,
    subscribedTopicNames: [TOPIC],
    topicPartitions: [],
  };
  await waitUntil(async () => {
    const { memberEpoch, assignment } = await tcp.request('ConsumerGroupHeartbeat', 1, {
      ...member,
      ...subscription,
    });
    member.memberEpoch = memberEpoch;
    return assignment?.topicPartitions.length;
  }, 'an assignment');
  return member;
}

it.each([
  ['stored', 'delete', ['commitAhead 0 [1-1] x1']],
  ['stored', 'compact', []],
  ['refused', 'delete', []],
])(
  'a %s commit past an unread record, with cleanup.policy=%s, gives %j',
  async (fate, policy, expected) => {
    const { kafka, client, write } = await open({ 'cleanup.policy': policy });
    const { memberId, memberEpoch } = await join(client);
    await write();
    await client.fetch(0);
    await write();
    // Another application's fetch does not count for the member.
    await (await RawClient.open(kafka, 'other')).fetch(0);
    const generationIdOrMemberEpoch = memberEpoch + (fate === 'refused' ? 1 : 0);
    await client.tcp.request('OffsetCommit', 9, {
      groupId,
      memberId,
      generationIdOrMemberEpoch,
      topics: offsets(2),
    });
    expect(found(kafka)).toEqual(expected);
  },
);

it.each([
  ['unsubscribes', []],
  ['is fenced', ['offsetReset 0 [0-0] x1']],
  ['is fenced and leaves', ['restartSkipped 0 [0-0] x1']],
])(
  'a member without a commit that %s, and rejoins at the end, gives %j',
  async (step, expected) => {
    const { kafka, client, write } = await open();
    const member = await join(client);
    const heartbeat = (memberEpoch: number) =>
      client.tcp.request('ConsumerGroupHeartbeat', 1, { ...member, memberEpoch });
    await client.startReading();
    await write();
    if (step !== 'unsubscribes') await heartbeat(99);
    if (step !== 'is fenced') await heartbeat(-1);
    await join(client);
    await client.startReading();
    expect(found(kafka)).toEqual(expected);
  },
);

it.each([
  [true, ['commitAhead 0 [1-1] x1']],
  [false, []],
])(
  'an offset in a transaction counts only once EndTxn has committed it: %s',
  async (commits, expected) => {
    const { kafka, client, write } = await open();
    await write();
    await client.fetch(0);
    const { transactionalId = '', producerId = 0, producerEpoch = 0 } = await client.init();
    const producer = { transactionalId, producerId, producerEpoch };
    await client.tcp.request('AddOffsetsToTxn', 1, { ...producer, groupId });
    await client.tcp.request('TxnOffsetCommit', 1, { ...producer, groupId, topics: offsets(2) });
    const refused = await client.tcp.request('EndTxn', 1, {
      ...producer,
      producerId: 99,
      committed: true,
    });
    expect([refused.errorCode, found(kafka)]).toEqual([ErrorCode.INVALID_PRODUCER_ID_MAPPING, []]);
    await client.end(producer, commits);
    expect(found(kafka)).toEqual(expected);
  },
);
