/** The conversion of a classic group with members to a consumer group, and the rules that refuse it (KIP-848). */
import { expect, it } from 'vitest';
import type { GroupCommand } from '../../../../src/broker/core/group/group-command.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import type { JoinGroupResponse } from '../../../../src/protocol/generated/join-group.ts';
import { FakeCluster, topicIdOf } from './fake-cluster.ts';
import { defaultGroupConfig, GroupHarness } from './group-harness.ts';
import { TRANSCRIPT_REQUESTS, TranscriptLine } from './transcript-requests.ts';

function command(name: string, args: Record<string, string>): GroupCommand {
  return TRANSCRIPT_REQUESTS[name]!(new TranscriptLine(new Map(Object.entries(args)), 1));
}

/** Encodes a ConsumerProtocolAssignment of one topic with a name of one letter. */
function assignment(topic: string, partitions: number[], userData = 'ffffffff'): Buffer {
  const int32 = (value: number): string => value.toString(16).padStart(8, '0');
  const name = `0001${Buffer.from(topic).toString('hex')}`;
  const list = int32(partitions.length) + partitions.map(int32).join('');
  return Buffer.from(`0000${int32(1)}${name}${list}${userData}`, 'hex');
}

/** Returns a stable classic group with one member for each assignment. */
function classicGroup(assigned: Buffer[], type = 'consumer', maxSize = 10) {
  const cluster = new FakeCluster();
  cluster.setTopic('t', 3);
  const consumer = { ...defaultGroupConfig.consumer, maxSize };
  const harness = new GroupHarness({ ...defaultGroupConfig, consumer }, 1, cluster);
  for (const _ of assigned) harness.run(command('join', { v: '3', type }));
  harness.advanceTo(6000);
  const joined = harness.replies.map(({ response }) => response as JoinGroupResponse);
  const memberIds = joined.map(({ memberId }) => memberId);
  const assignments = memberIds.map((memberId, i) => ({ memberId, assignment: assigned[i]! }));
  harness.run({ ...command('sync', { member: joined[0]!.leader }), assignments } as GroupCommand);
  const beat = (args: Record<string, string> = {}): object => {
    harness.run(command('beat', { member: 'new', ...args }));
    return harness.replies.at(-1)!.response;
  };
  return { harness, memberIds, beat };
}

const ONE = assignment('t', [0]);

it.each([
  ['does not use the consumer embedded protocol', [ONE], 'connect', 10],
  ['exceeds the consumer group maximum size', [ONE, ONE], 'consumer', 2],
  ['an unsupported custom assignor', [assignment('t', [0], '0000000107')], 'consumer', 10],
  ['is malformed', [Buffer.from(ONE).fill(0xff, 0, 2)], 'consumer', 10],
])('the upgrade is refused with "%s"', (message, assigned, type, maxSize) => {
  const { harness, beat } = classicGroup(assigned, type, maxSize);
  expect(beat()).toMatchObject({
    errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
    errorMessage: expect.stringContaining(message),
  });
  expect(harness.soft.groupById.get('g')!.state).toBe('Stable');
});

it.each([false, true])('an invalid heartbeat converts no group; empty: %s', (isEmpty) => {
  const { harness, memberIds, beat } = classicGroup([ONE]);
  if (isEmpty) harness.run(command('leave', { members: memberIds[0]! }));
  expect(beat({ regex: '(' })).toMatchObject({ errorCode: ErrorCode.INVALID_REGULAR_EXPRESSION });
  expect(harness.soft.groupById.has('g')).toBe(true);
  expect(harness.hard.consumerGroupById.size).toBe(0);
});

it('a member of a full classic group may upgrade it', () => {
  const { memberIds, beat } = classicGroup([ONE, ONE], 'consumer', 2);
  expect(beat({ member: memberIds[0]! })).toMatchObject({ errorCode: ErrorCode.NONE });
});

it('the upgrade gives a partition one owner, and drops unknown topics', () => {
  const { harness, memberIds, beat } = classicGroup(
    [assignment('t', [0, 1], '00000000'), assignment('t', [1, 2]), ONE, assignment('x', [0])],
    'consumer',
    5,
  );
  expect(beat()).toMatchObject({ errorCode: ErrorCode.NONE });
  const { memberById } = harness.hard.consumerGroupById.get('g')!;
  const owned = memberIds.map((memberId) =>
    [...memberById.get(memberId)!.assigned].map(([id, epochs]) => [id, ...epochs.keys()]),
  );
  const t = topicIdOf('t');
  expect(owned).toEqual([[[t, 0, 1]], [[t, 2]], [], []]);
});
