/** How the audit tells a dead letter from a second output, with and without a run to compare with. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import {
  findHiddenWrites,
  findUnknownFates,
} from '../../../src/testing/verdict/rules/output-rules.ts';
import { batchOf } from '../../simulator/topics.ts';
import { CLIENT, commit, deliver, NAME, send } from './core-events.ts';

/** A relay fetches `input`, fails to write its first bill, writes to `other`, and commits `offset`. */
function judge(input: string, other: string, usual: Record<string, number>, offset = 1): string {
  const audit = new Audit();
  audit.model.outputs.observer = {
    onStored: () => {},
    findUsual: (name) => {
      const recordCount = usual[name.split(' ')[0]!];
      return recordCount === undefined
        ? undefined
        : { recordCount, isOutput: true, isOneToOne: recordCount === input.length };
    },
  };
  const history = audit.model.partitions.of(NAME);
  const nameOf = (topic: string) => ({ topic, topicId: topic, partition: 0 });
  send(audit, batchOf([...input]), { offset: 0 });
  audit.model.commits.onAssigned(
    'g',
    audit.model.commits.members.of('g', 'm', CLIENT),
    [history],
    false,
  );
  audit.apply({ type: 'fetched', client: CLIENT, name: history.name, offset: 0 });
  deliver(audit, CLIENT, history.name, input.length, true);
  send(audit, batchOf(['a']), { name: nameOf('bills'), errorCode: ErrorCode.INVALID_RECORD });
  send(audit, batchOf(['a']), { name: nameOf(other), offset: 0 });
  commit(audit, {
    client: CLIENT,
    groupId: 'g',
    memberId: 'm',
    history,
    offset,
    wallMs: 0,
    isCompacted: () => false,
  });
  const { risks, gaps } = audit.report(0);
  return [...risks.map(({ kind }) => kind), ...gaps.map(() => 'gap')].join();
}

it.each([
  ['a', 'journal', { bills: 1, journal: 1 }, 'sendErrorIgnored'],
  ['a', 'parked', { bills: 1 }, ''],
  ['a', 'dlq', { bills: 1, dlq: 1 }, 'gap'],
  ['a', 'journal', {}, 'gap'],
  ['a', 'dlq', {}, ''],
  ['abc', 'journal', { bills: 3, journal: 3 }, 'sendErrorIgnored'],
  ['abc', 'journal', { bills: 2, journal: 3 }, 'gap'],
  ['abc', 'parked', { bills: 3 }, ''],
])(
  'the input %s, a write to %s and the usual counts %j give %j',
  (input, other, usual, expected) => {
    expect(judge(input, other, usual)).toBe(expected);
  },
);

it.each([
  ['review', { bills: 1, review: 1 }, 'sendErrorIgnored'],
  ['parked', { bills: 1, review: 1 }, ''],
  ['review', {}, 'gap'],
])(
  'a router that commits two inputs after a write to %s, with the usual counts %j, gives %j',
  (other, usual, expected) => {
    expect(judge('ab', other, usual, 2)).toBe(expected);
  },
);

/** Groups with one client id fetch two records, a write is refused, and they commit their `offsets`. */
function auditGroups(
  offsets: Record<string, number | null>,
  options: { storedCount?: number; paused?: string; commitsFirst?: boolean } = {},
) {
  const { storedCount = 0, paused, commitsFirst } = options;
  const audit = new Audit();
  const usual = { recordCount: 2, isOutput: true, isOneToOne: true };
  const { commits, partitions, outputs } = audit.model;
  outputs.observer = { onStored: () => {}, findUsual: () => usual };
  if (paused !== undefined) outputs.pausedGroups.add(paused);
  const history = partitions.of(NAME);
  send(audit, batchOf(['a', 'b']), { offset: 0 });
  for (const groupId of Object.keys(offsets))
    commits.onAssigned(groupId, commits.members.of(groupId, 'm', CLIENT), [history], false);
  audit.apply({ type: 'fetched', client: CLIENT, name: history.name, offset: 0 });
  deliver(audit, CLIENT, history.name, 2, true);
  const bills = { topic: 'bills', topicId: 'bills', partition: 0 };
  for (let offset = 0; offset < storedCount; offset++)
    send(audit, batchOf(['z']), { name: bills, offset });
  const refuse = () =>
    send(audit, batchOf(['a']), { name: bills, errorCode: ErrorCode.INVALID_RECORD });
  if (!commitsFirst) refuse();
  const common = { client: CLIENT, memberId: 'm', history, wallMs: 0, isCompacted: () => false };
  for (const [groupId, offset] of Object.entries(offsets))
    if (offset !== null) commit(audit, { ...common, groupId, offset });
  if (commitsFirst) refuse();
  const hidden = findHiddenWrites(audit.model);
  for (const { topic, readers } of hidden) {
    expect(findUnknownFates(audit.model)).toEqual([topic]);
    expect(readers).toEqual(Object.keys(offsets).map((it) => `${NAME.topic} ${it}`));
  }
  return {
    blamed: audit
      .report(0)
      .risks.map(({ kind, group }) => (kind === 'sendErrorIgnored' ? group : kind)),
    hiding: hidden.flatMap(({ groups }) => groups),
  };
}

it.each([
  ['nothing', null, []],
  ['the refused record', 1, ['relay']],
])("a relay that commits %s is judged by that, and not by a test's group", (_, relay, blamed) => {
  expect(auditGroups({ relay, test: 2 }).blamed).toEqual(blamed);
});

it.each([
  [{ test: null, relay: 1 }, {}, [], ['test']],
  [{ test: null, relay: 2, other: null }, {}, [], ['test', 'other']],
  [{ test: null, relay: null }, {}, [], []],
  [{ test: null, relay: 2 }, { commitsFirst: true }, [], ['test']],
  [{ test: null, relay: 1 }, { storedCount: 1 }, [], []],
  [{ test: null, relay: 1 }, { paused: 'test' }, ['relay'], []],
  [{ test: null, relay: 2 }, { paused: 'test' }, ['relay'], []],
  [{ first: 1, second: 1 }, { storedCount: 1 }, [], ['first']],
  [{ first: 1, second: 1 }, { storedCount: 2 }, [], []],
])(
  'the commits %j with %j blame %j, and %j may hide a loss',
  (offsets, options, blamed, hiding) => {
    expect(auditGroups(offsets, options)).toEqual({ blamed, hiding });
  },
);
