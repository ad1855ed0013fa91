/** An entry about assignments must not accept a wrong one of Odradek's, although its cause is present. */
import { expect, it } from 'vitest';
import type { Message } from '../../../support/tcp-client.ts';
import { runInLockstep } from '../lockstep.ts';
import { RecordedPeer } from '../peers/recorded-peer.ts';
import { valuesAt } from '../step.ts';
import { readStoredSequences } from '../stored.ts';
import { ACCEPTED } from './list.ts';

const stored = readStoredSequences();

/** Returns whether the list accepts a broker whose last response is Kafka's after this edit. */
async function acceptsEdit(name: string, edit: (response: Message) => void): Promise<boolean> {
  const { setup, steps } = stored.find((it) => it.name === `accepted/${name}`)!;
  const edited = structuredClone(steps);
  edit(edited.at(-1)!.kafka!);
  const peers = { kafka: new RecordedPeer(steps), odradek: new RecordedPeer(edited) };
  const rules = { setup, accepted: ACCEPTED, restart: async () => {} };
  return (await runInLockstep(steps, peers, rules)).failures.length === 0;
}

const assignmentOf = (partitions: number[]) => ({
  topicPartitions: partitions.length > 0 ? [{ topicId: '~a#1', topicName: '~a', partitions }] : [],
});

it.each([
  ['accepts that the subscriber has all partitions', [0, 1], [], true],
  ['refuses a partition without a consumer', [0], [], false],
  ['refuses a partition for the member whose pattern is unresolved', [1], [0], false],
  ['refuses a partition with two consumers', [0, 1], [1], false],
])('assignment-before-pattern %s', async (_, first, second, isAccepted) => {
  const edit = (response: Message) => {
    for (const member of valuesAt(response, 'groups.members') as Message[])
      member['targetAssignment'] = assignmentOf(member['memberId'] === '~C0' ? first : second);
  };
  expect(await acceptsEdit('assignment-before-pattern', edit)).toBe(isAccepted);
});

it.each([
  ['accepts a partition for that member', { assignment: assignmentOf([0]) }, true],
  ['refuses another epoch', { memberEpoch: 4 }, false],
  ['refuses a missing assignment', { assignment: null }, false],
])('changed-instance-id %s', async (_, fields, isAccepted) => {
  const edit = (response: Message) => Object.assign(response, fields);
  expect(await acceptsEdit('changed-instance-id', edit)).toBe(isAccepted);
});
