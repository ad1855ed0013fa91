/** The audit's rules for commits and for lost output. test/suites/clients/testing/mistakes.js runs them against real clients. */
import { describe, expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import { batchOf } from '../../simulator/topics.ts';
import { CLIENT as client, commit, deliver, NAME, send } from './core-events.ts';

/** `text` is `KEY[=VALUE[=TIMESTAMP]]`. Every commit happens at time 100. */
function output(audit: Audit, topic: string, text: string, errorCode: number | null) {
  const [key, value = 'bill', createdAt = '50'] = text.split('=');
  const append = errorCode ? null : { firstOffset: 0, lastOffset: 0, isDuplicate: false };
  const name = { topic, topicId: topic, partition: 0 };
  const batch = {
    client,
    name,
    acks: -1,
    bytes: batchOf([{ key: key!, value }], {}, +createdAt),
    transaction: null,
    append,
  };
  audit.apply({
    type: 'answered',
    batch,
    result: {
      errorCode,
      isAcknowledged: !errorCode,
      isAbandoned: errorCode === null,
    },
    wallMs: 0,
  });
}

/** Plays the steps of one group on one partition, such as `write 10, join a, fetch 0 10, send bills b, commit 10`. */
function play(script: string, audit = new Audit()): string[] {
  const history = audit.model.partitions.of(NAME);
  let [memberId, end, isCompacted] = ['', 0, false];
  const commitOf = (offset: string) => {
    return {
      client,
      groupId: 'g',
      memberId,
      history,
      offset: +offset,
      wallMs: 100,
      isCompacted: () => isCompacted,
    };
  };
  const steps: Record<string, (...words: string[]) => unknown> = {
    write: (count) => {
      send(audit, batchOf(Array(+count).fill('order')), { offset: end });
      end += +count;
    },
    marker: () => (history.highWatermark = ++end),
    compact: () => (isCompacted = true),
    as: (id = '') => (memberId = id),
    join: (id) => {
      memberId = id;
      audit.model.commits.onAssigned(
        'g',
        audit.model.commits.members.of('g', id, client),
        [history],
        false,
      );
    },
    revoke: () =>
      audit.model.commits.onAssigned(
        'g',
        audit.model.commits.members.of('g', memberId, client),
        [],
        false,
      ),
    lookup: () =>
      audit.apply({ type: 'lookedUp', client, groupId: 'g', name: history.name, offset: -1 }),
    list: (offset) =>
      audit.apply({ type: 'listed', client, name: history.name, end: 'latest', offset: +offset }),
    fetch: (from, to = '-1') => {
      audit.apply({ type: 'fetched', client, name: history.name, offset: +from });
      deliver(audit, client, history.name, +to, true);
    },
    commit: (...offsets) => offsets.map((it) => commit(audit, commitOf(it))),
    refused: (offset) => audit.model.commits.onRefused(commitOf(offset)),
    transaction: (offset, ending) => {
      audit.model.commits.onStaged('pay', commitOf(offset));
      audit.model.commits.onTransactionEnded('pay', ending === 'commits');
    },
    send: (topic, ...keys) => keys.map((key) => output(audit, topic, key, ErrorCode.NONE)),
    fail: (key) => output(audit, 'bills', key, ErrorCode.INVALID_RECORD),
    abandon: (key) => output(audit, 'bills', key, null),
  };
  for (const [name, ...words] of script.split(', ').map((it) => it.split(' ')))
    steps[name!]!(...words);
  const { losses, risks } = audit.report(0);
  expect(losses).toEqual([]);
  return risks.map(({ kind, offsets }) =>
    `${kind} ${offsets.map((it) => `${it.first}-${it.last}`)}`.trim(),
  );
}

const HALF = 'write 10, join a, fetch 0 5';
const THREE = 'write 3, join a, fetch 0 3';
const ALL = 'write 10, join a, fetch 0 10';

describe('the audit reports', () => {
  it.each([
    ['a commit past the end of the log', `${ALL}, commit 11`, ['commitAhead 10-10']],
    [
      'the record that the next member skips',
      `${ALL}, commit 11, write 10, join b, fetch 11 20`,
      ['commitSkipped 10-10', 'commitAhead 10-10'],
    ],
    [
      'no skip if the record arrives after all',
      `${HALF}, commit 6, fetch 5 10, join b, fetch 6 10`,
      ['commitAhead 5-5'],
    ],
    [
      'a commit of the end offset while reading on',
      `${HALF}, list 10, commit 10, fetch 5 10`,
      ['commitAhead 5-9'],
    ],
    [
      'a consumer that assigns partitions itself',
      'write 10, lookup, fetch 0 10, commit 11',
      ['commitAhead 10-10'],
    ],
    ['a commit in a transaction', `${ALL}, transaction 11 commits`, ['commitAhead 10-10']],
    [
      "commits of each record's own offset",
      'write 3, join a, fetch 0 3, commit 0 1 2',
      ['commitBehind 2-2'],
    ],
    [
      "commits of each batch's last offset",
      `${HALF}, commit 4, fetch 5 10, commit 9`,
      ['commitBehind 9-9'],
    ],
    [
      'commits that are one behind a marker',
      'write 3, marker, join a, fetch 0 4, commit 0 1 2',
      ['commitBehind 2-2'],
    ],
    ['commits of polls from one fetch', `${ALL}, commit 2 5 8 9`, ['commitBehind 9-9']],
    ['commits out of order', `${ALL}, commit 3 1 10`, ['commitBackwards 1-2']],
    [
      "a commit for another member's partition",
      `${ALL}, revoke, join b, as a, commit 5`,
      ['commitNotOwned 5-5'],
    ],
    [
      'a commit after a failed write',
      `${ALL}, fail a, send bills b, commit 10`,
      ['sendErrorIgnored'],
    ],
    [
      'a write that fails after its commit',
      `${THREE}, send bills a b, commit 3, fail c`,
      ['sendErrorIgnored'],
    ],
    [
      'a failed write beside a second output',
      `${THREE}, fail a, send parking a b c, send bills b c, commit 3`,
      ['sendErrorIgnored'],
    ],
    [
      'a failed write before a fetch of the rest',
      `${ALL}, fail a, send bills b, commit 2, fetch 2 10, commit 10`,
      ['sendErrorIgnored'],
    ],
    [
      'a failed write whose key repeats',
      `${THREE}, fail a=1, send bills a=2 a=3, commit 3`,
      ['sendErrorIgnored'],
    ],
    ['a producer that does not wait', 'abandon a', ['notFlushed']],
  ])('%s', (_, script, expected) => expect(play(script)).toEqual(expected));
});

describe('the audit is silent about', () => {
  it.each([
    ['a seek ahead', `${HALF}, fetch 8, commit 8`],
    ['a seek ahead that is committed first', `${HALF}, commit 8, fetch 8 10`],
    ['a seek to the end without a fetch', `${HALF}, list 10, commit 10, join b, fetch 10`],
    ['a seek back', `${ALL}, commit 10, fetch 2 10, commit 3`],
    ['a seek back that is committed first', `${ALL}, commit 10 2, fetch 2 10`],
    ["an administrator's resets", `${HALF}, commit 5, as, commit 2 9, join b, fetch 9 10`],
    ['a member that only resets', `${HALF}, join admin, commit 9, join b, fetch 9 10`],
    ['a commit past a marker', `${ALL}, marker, commit 11`],
    ['a commit past compacted offsets', `${HALF}, compact, commit 8`],
    ['an aborted commit', `${ALL}, transaction 11 aborts`],
    [
      'commits that stop before markers',
      'write 3, marker, join a, fetch 0 4, commit 3, write 3, marker, fetch 4 8, commit 7',
    ],
    ['one commit that is one behind', `${ALL}, commit 9`],
    [
      'a consumer that stops before its last record',
      `${HALF}, commit 1 2 3 4, fetch 5 10, commit 9`,
    ],
    ['the late retry of a commit', `${ALL}, refused 3, commit 4 3`],
    ['a commit during a revocation', `${ALL}, revoke, commit 5, join b`],
    ['a relay that stops after a failed write', `${ALL}, fail c, send bills d, commit 2`],
    [
      'a record that was created after the last commit',
      `${THREE}, send bills a b, commit 3, fail c=bill=200`,
    ],
    ['a retry with a new key', `${THREE}, fail a, send bills x y z, commit 3`],
    ['a test that gives up beside a consumer', `${ALL}, fail a, commit 10`],
    ['a late retry', `${ALL}, fail a, commit 10, send bills a`],
    ['a retry with a new value', `${ALL}, fail a=1, send bills a=2, commit 10`],
    ['a dead letter', `${ALL}, fail a, send unbilled x=y, send bills b, commit 10`],
    ['a redelivery after a failed write', `${ALL}, fail a, join b, fetch 0 10, commit 10`],
    [
      'a producer that is upstream of the group',
      `send bills a, ${ALL}, fail b, send bills c, commit 10`,
    ],
    ['a relay that exits before its commit', `${ALL}, abandon a`],
  ])('%s', (_, script) => expect(play(script)).toEqual([]));
});

it.each([
  [2, '', 'Set acks: -1,'],
  [3, 'kgo', 'Set RequiredAcks(AllISRAcks()),'],
  [3, 'unknown', 'Set acks=all,'],
])(
  'a fix names the setting of the library with ApiVersions %i and the name %j',
  (version, name, fix) => {
    const audit = new Audit();
    audit.model.libraries.onApiVersions('shop', version, name);
    send(audit, batchOf(['a']), { acks: 0, errorCode: ErrorCode.NOT_ENOUGH_REPLICAS });
    expect(audit.report(0).losses[0]!.fix).toContain(fix);
  },
);

it.each([
  ['goes on', 'fail b, commit 2, send bills c, commit 3', 1],
  ['commits once more', 'fail b, commit 2', 1],
  ['commits no more', 'fail b, send bills c', 0],
  ['commits only what it has written', 'send bills b, fail c, commit 2', 0],
  ['writes a dead letter', 'fail b, send dlq b, commit 2', 0],
])('gaps of a relay that %s after a failed write, and stops early', (_, script, count) => {
  const audit = new Audit();
  expect(play(`${ALL}, send bills a, commit 1, ${script}`, audit)).toEqual([]);
  expect(audit.report(0).gaps).toHaveLength(count);
});
