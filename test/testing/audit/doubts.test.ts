/** The audit's core where it has seen only a part of the history, or cannot tell two clients apart. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import { STORED_BYTES_MAX } from '../../../src/testing/verdict/model/stored-batches.ts';
import { batchOf } from '../../simulator/topics.ts';
import { CLIENT, commit, deliver, NAME, send } from './core-events.ts';

/** Plays steps on one partition. A write has one record for each letter, and names its offset, partition and topic. */
function play(script: string): string {
  const audit = new Audit();
  const history = audit.model.partitions.of(NAME);
  let client = CLIENT;
  const writing =
    (errorCode: number | null) =>
    (letters: string, offset: string, partition = '0', topic = '') =>
      send(audit, batchOf([...letters]), {
        offset: +offset,
        errorCode,
        partition: +partition,
        name: topic ? { ...NAME, topic, topicId: topic } : NAME,
      });
  const steps: Record<string, (...words: string[]) => unknown> = {
    write: writing(ErrorCode.NONE),
    unanswered: writing(null),
    refuse: (letters) =>
      send(audit, batchOf([...letters]), { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS }),
    reconnect: () => (client = { ...CLIENT, connection: { isOpen: true } }),
    lookup: (offset, group = 'g') =>
      audit.apply({
        type: 'lookedUp',
        client,
        groupId: group,
        name: history.name,
        offset: +offset,
      }),
    list: (end, offset) =>
      audit.apply({
        type: 'listed',
        client,
        name: history.name,
        end: end as 'latest',
        offset: +offset,
      }),
    fetch: (from, to) => {
      audit.apply({ type: 'fetched', client, name: history.name, offset: +from });
      if (to === 'fails') audit.model.reads.onOutOfRange(client, history);
      else deliver(audit, client, history.name, +(to ?? -1), true);
    },
    join: () => audit.model.reads.onMembership('g', 'joined'),
    assign: (id) =>
      audit.model.commits.onAssigned(
        'g',
        audit.model.commits.members.of('g', id, client),
        [history],
        false,
      ),
    commit: (offset, memberId = '') =>
      commit(audit, {
        client,
        groupId: 'g',
        memberId,
        history,
        offset: +offset,
        wallMs: 0,
        isCompacted: () => false,
      }),
    rewind: () => audit.onRewind(),
  };
  for (const [name, ...words] of script.split(', ').map((it) => it.split(' ')))
    steps[name!]!(...words);
  const { losses, risks } = audit.report(0);
  return [...losses, ...risks].map(({ kind, recordCount }) => `${kind} ${recordCount}`).join();
}

const FIVE = 'write abcde 0';
const AT_END = 'join, lookup -1, list latest 0, fetch 0, write ab 0';
const SKIP = 'lookup -1, list latest 2, fetch 2';

// biome-ignore format: one case a line
it.each([
  ['a reset over records from before the audit', 'lookup 0, fetch 0 fails, fetch 2', 'offsetReset 2'],
  ['a reset over one such offset, perhaps a marker', 'lookup 0, fetch 0 fails, fetch 1', ''],
  ['a reset after two attempts', `${FIVE}, lookup 0, fetch 0 fails, fetch 0 fails, fetch 2`, 'offsetReset 2'],
  ['two resets', `${FIVE}, lookup 0, fetch 0 fails, fetch 1 2, fetch 2 fails, fetch 5`, 'offsetReset 4'],
  ['a reset before a snapshot is restored', `${FIVE}, lookup 0, fetch 0 fails, fetch 2, rewind`, 'offsetReset 2'],
  ['a reset on a new connection', `${FIVE}, lookup 0, fetch 0 2, reconnect, fetch 2 fails, fetch 5`, 'offsetReset 3'],
  ['a reset to the listed start', `${FIVE}, lookup 0, list earliest 2, fetch 2`, 'offsetReset 2'],
  ['a reset over truncated records', `${FIVE}, write x 1, lookup 0, fetch 0 fails, fetch 5`, 'offsetReset 2'],
  ['a reset by one of two groups', `${FIVE}, lookup 0, lookup 0 h, fetch 0 fails, fetch 5`, ''],
  ['a seek from a valid offset to the end', `${FIVE}, lookup 0, list earliest 0, list latest 5, fetch 5`, ''],
  ['a rebalance without a commit', `${AT_END}, join, ${SKIP}`, 'offsetReset 2'],
  ['a lookup without a rebalance', `${AT_END}, ${SKIP}`, ''],
  ["kafkajs's seek to the end", `${AT_END}, commit -1, join, ${SKIP}`, ''],
  ['a commit by a member whose assignment is unknown', `${FIVE}, assign a, fetch 0 5, commit 3 b`, ''],
  ['a lower commit on a new connection', `${FIVE}, assign a, fetch 0 5, commit 5 a, reconnect, commit 3 a`, ''],
  ['a retry of one of two equal records', 'refuse aa, write a 0', 'notResent 1'],
  ['a retry of both equal records', 'refuse aa, write aa 0', ''],
  ['a retry of stored records', 'unanswered ab 0, write ab 2', 'storedTwice 2'],
  ['a retry of truncated records', 'unanswered a 0, unanswered b 1, write ab 1', 'storedTwice 1'],
  ['an unconfirmed record in another partition', 'unanswered a 0, write a 0 1', ''],
  ['an unconfirmed record in another topic', 'unanswered a 0, write a 0 0 other', ''],
])('the audit judges %s', (_name, script, expected) => expect(play(script)).toBe(expected));

it('a duplicate is compared with a recent first attempt, and one that is too old is a gap', () => {
  const audit = new Audit();
  const large = batchOf(['a'.repeat(STORED_BYTES_MAX / 4)], { producerId: 1 });
  for (let offset = 0; offset < 6; offset++) send(audit, large, { offset });
  for (const offset of [0, 2])
    send(audit, batchOf(['b'], { producerId: 1 }), { offset, isDuplicate: true });
  expect(audit.report(0)).toMatchObject({
    losses: [{ offsets: [{ first: 2 }] }],
    gaps: [expect.stringContaining('too old')],
  });
});

it('a fix names no library if two share the client id', () => {
  const audit = new Audit();
  for (const name of ['sarama', 'kgo']) audit.model.libraries.onApiVersions('shop', 3, name);
  send(audit, batchOf(['a']), { acks: 0, errorCode: ErrorCode.NOT_ENOUGH_REPLICAS });
  expect(audit.report(0).losses[0]!.fix).toContain('Set acks=all,');
});

it('a transaction is disconnected once all its connections are closed, until it ends', () => {
  const { transactions } = new Audit().model;
  const connections = [{ isOpen: true }, { isOpen: true }];
  for (const connection of connections)
    transactions.onProduce({ clientId: 'shop', connection }, 'pay', 0);
  connections[1]!.isOpen = false;
  expect(transactions.disconnectedIds()).toEqual([]);
  connections[0]!.isOpen = false;
  transactions.onEnded('pay', 'failed');
  expect(transactions.disconnectedIds()).toEqual(['pay']);
  transactions.onEnded('pay', 'aborted');
  expect(transactions.disconnectedIds()).toEqual([]);
});
