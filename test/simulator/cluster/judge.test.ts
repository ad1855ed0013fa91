/** The judge must convict each kind of anomaly, and acquit what the durability page allows. */
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { RecordBatchBuilder } from '../../../src/protocol/records/record-batch-builder.ts';
import { Disks } from './judge/disks.ts';
import type { Finding } from './judge/findings.ts';
import { Judge, type JudgedTopic } from './judge/judge.ts';
import type { Transaction } from './judge/transactions.ts';

const PLACE = { topic: 't', topicId: 'id', index: 0, nodeIds: [1, 2], startOffset: 0 };

/** Returns a segment. A letter is a record of the key `k`, a capital one is in a transaction, `+` commits, and `_` is a gap. */
function segment(text: string): Buffer {
  const batches = [...text].flatMap((id, baseOffset) => {
    if (id === '_') return [];
    const isControlBatch = id === '+';
    const isTransactional = id === id.toUpperCase();
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: 0 };
    const builder = new RecordBatchBuilder({
      baseOffset,
      isTransactional,
      isControlBatch,
      ...producer,
    });
    const key = isControlBatch ? Buffer.of(0, 0, 0, 1) : Buffer.from('k');
    builder.append(0, key, Buffer.from(id), [{ key: 'id', value: Buffer.from(id) }]);
    return builder.build();
  });
  return Buffer.concat(batches);
}

/**
 * Takes the log of each node, after a space what it has set aside, after another one a stray directory without a topic id, and
 * after `@` its checkpointed high watermark. A log that begins with `?` has no topic id.
 */
function disks(...logs: string[]): Disks {
  const files = logs.map((text, i) => {
    const [stored = '', highWatermark = 0] = text.split('@');
    const [log = '', aside = '', stray = ''] = stored.split(' ');
    const entries = {
      '/data/meta.properties': Buffer.of(),
      '/data/replication-offset-checkpoint': Buffer.from(`0\n1\nt 0 ${highWatermark}\n`),
      '/data/t-0/0.log': segment(log.replace('?', '')),
      '/data/t-0.id-stray/0.log': segment(stray),
      ...(log.startsWith('?') ? {} : { '/data/t-0/partition.metadata': Buffer.from('topic_id') }),
      '/data/0.t-0.id.1.committed.log': segment(aside),
    };
    return [i + 1, new Map(Object.entries(entries))] as const;
  });
  return new Disks(new Map(files), new Map());
}

function findingOf(cause: string, details: object = {}): Finding {
  return { cause, sentence: '', topic: 't', records: { partition: 't-0', ...details } };
}

const noDisks = (): Disks => disks();

/** Returns a judge that has seen these records sent in order, and acknowledged at consecutive offsets. */
function judgeOf(ids: string, rules: Omit<JudgedTopic, 'name'> = {}) {
  const clock = { nowMs: 1000 };
  const judge = new Judge(
    { nowMs: () => clock.nowMs, note: () => {} },
    [{ name: 't', ...rules }],
    2,
  );
  const ledger = judge.ledger('t', 'id', 0);
  const transaction: Transaction = judge.transactions.begin('tx', 1);
  const session = {};
  for (const [offset, id] of [...ids].entries()) {
    const own = id === id.toUpperCase() ? transaction : null;
    ledger.onSent({
      id,
      key: 'k',
      isTombstone: false,
      timestamp: 1000,
      sizeBytes: 1,
      session,
      transaction: own,
    });
    ledger.onAcknowledged([id], offset, 1);
  }
  const check =
    (...logs: string[]) =>
    () =>
      judge.checkReplicas(disks(...logs), PLACE);
  return { judge, ledger, transaction, clock, check };
}

describe('the judge', () => {
  it('imports nothing from outside its folder', () => {
    const folder = new URL('./judge/', import.meta.url);
    const texts = readdirSync(folder).map((name) => readFileSync(new URL(name, folder), 'utf8'));
    const imported = texts.flatMap((text) =>
      [...text.matchAll(/ from '([^']+)';/g)].map((it) => it[1]!),
    );
    expect(imported).toContain('./ledger.ts');
    expect(imported.filter((path) => !/^\.\/[\w-]+\.ts$/.test(path))).toEqual([]);
  });

  it.each([
    ['ab', 'ab', 'no disk holds c at 2'],
    ['abc', '__c', 'node 2 lacks a at 0'],
    ['abc', 'ab', 'nodes 1 and 2 differ at offset 2'],
    ['abcc', 'abcc', 'holds c at 3 twice, or after a later record'],
    ['abcz', 'abcz', 'holds the foreign record z'],
  ])('convicts the replicas %s and %s', (first, second, message) => {
    const { check } = judgeOf('abc');
    expect(check('abc', 'abc')).not.toThrow();
    expect(check(first, second)).toThrow(message);
  });

  it('convicts two records at one offset, one record at two offsets, and a skipped record', () => {
    const { ledger } = judgeOf('ab');
    expect(() => ledger.onAcknowledged(['b'], 0, 1)).toThrow('b is at 0, but a was at 0');
    expect(() => ledger.onAcknowledged(['b'], 5, 1)).toThrow('b is at 5, but b was at 1');
    expect(() => ledger.onSkipped(1, 2, 1)).toThrow('skip b at 1');
    expect(() => ledger.onOutOfRange(2, 1, 2000)).toThrow('ends before b at 1');
  });

  it('excuses only the records that a fault has removed from every disk', () => {
    const { judge, check } = judgeOf('abc');
    judge.onFault(disks('abc', 'abc'), disks('a', 'ab'));
    expect(check('ab', 'ab')).not.toThrow();
    expect(check('a', 'a')).toThrow('no disk holds b');
  });

  it('demands that a record beyond a gap is kept or set aside', () => {
    const { judge, check } = judgeOf('abc');
    judge.onFault(disks('abc', 'abc'), disks('a_c', 'ab'));
    expect(check('ab __c', 'ab')).not.toThrow();
    expect(check('ab', 'ab')).toThrow('c at 2 was truncated without being set aside');
  });

  it('demands the same of a compacted topic', () => {
    const { judge, check } = judgeOf('abc', { isCompacted: true });
    judge.onFault(disks('abc', 'abc'), disks('a_c', 'ab'));
    expect(check('ab', 'ab')).toThrow('c at 2 was truncated without being set aside');
  });

  it('excuses no wipe after a reassignment while the other replica has the records', () => {
    const { judge, clock, check } = judgeOf('ab');
    const { assignments } = judge.historyOf('t-0');
    assignments.onRequested([3, 1], [1, 2]);
    assignments.onCommitted([1, 2, 3], true, clock.nowMs++);
    assignments.onCommitted([1, 2], false, clock.nowMs++);
    judge.onFault(disks('ab', 'ab', ''), disks('', 'ab', ''), 1);
    expect(check('', '')).toThrow('no disk holds a');
  });

  it('excuses only the remote records of a lost tier that no replica has locally', () => {
    const { ledger, check } = judgeOf('abc');
    const tier = [...disks('ab').of('t-0').copies[0]!.batches];
    ledger.onTierLost({ ...disks('_bc', '_bc').of('t-0'), tier });
    expect(check('_bc', '_bc')).not.toThrow();
    expect(check('__c', '__c')).toThrow('no disk holds b');
  });

  it('lets a wipe reuse the offset of an expired record that only a lost tier still has', () => {
    const reuse = (isTierLost: boolean, nowMs: number) => () => {
      const { ledger, clock } = judgeOf('a', { retentionMs: 500 });
      const tier = [...disks('a').of('t-0').copies[0]!.batches];
      if (isTierLost) ledger.onTierLost({ ...disks('a').of('t-0'), tier });
      clock.nowMs = nowMs;
      const emptied = { ...disks('').of('t-0'), tier };
      ledger.beforeFault(emptied, true)(emptied);
      const record = { key: 'k', isTombstone: false, sizeBytes: 1, transaction: null };
      ledger.onSent({ ...record, id: 'b', timestamp: nowMs, session: {} });
      ledger.onAcknowledged(['b'], 0, 1);
    };
    expect(reuse(false, 2000)).toThrow('b is at 0, but a was at 0');
    expect(reuse(true, 1000)).toThrow('b is at 0, but a was at 0');
    expect(reuse(true, 2000)).not.toThrow();
  });

  it('convicts an alarm without a loss, also if an earlier loss has been dealt with', () => {
    const { judge } = judgeOf('abc');
    const raise = (cause: string) => () => judge.findings.onRaised(1, findingOf(cause), noDisks);
    judge.onFault(disks('abc', 'abc'), disks('a', 'abc'));
    for (const cause of ['recordsMissing', 'recordsSetAside'])
      expect(raise(cause)).toThrow('has lost nothing');
    judge.onFault(disks('a', 'abc'), disks('a', 'ab'));
    expect(raise('recordsMissing')).not.toThrow();
    judge.findings.onDamaged(2, 't-0');
    expect(raise('recordsDamaged')).toThrow('has lost nothing');
    judge.findings.onDamaged(1, 't-0');
    expect(raise('recordsDamaged')).not.toThrow();
    judge.findings.onWhole(() => disks('ab', 'ab'));
    expect(raise('recordsMissing')).toThrow('has lost nothing');
  });

  it('allows retention to leave exactly retention.bytes, although records share the bytes of a batch', () => {
    const skipFirst = (retentionBytes: number) => () => {
      const { ledger } = judgeOf('', { retentionBytes });
      const record = { key: 'k', isTombstone: false, timestamp: 1000, transaction: null };
      for (const [offset, id] of [...'abcdef'].entries()) {
        ledger.onSent({ ...record, id, session: {}, sizeBytes: (offset < 3 ? 115 : 116) / 3 });
        ledger.onAcknowledged([id], offset, 1);
      }
      ledger.onSkipped(0, 3, 1);
    };
    expect(skipFirst(116)).not.toThrow();
    expect(skipFirst(117)).toThrow('skip c at 2');
  });

  it('accepts a late report of damage in an internal topic only if a replica has deleted those records', () => {
    const { findings } = new Judge({ nowMs: () => 0, note: () => {} }, [], 2);
    const finding = findingOf('recordsDamaged', { lastOffset: 1 });
    const raise = (nodeId: number, other: string) => () =>
      findings.onRaised(nodeId, finding, () => disks('a_c', other));
    findings.onDamaged(1, 't-0');
    findings.onWhole(noDisks);
    expect(raise(1, '_bc')).toThrow('has lost nothing');
    expect(raise(1, '')).toThrow('has lost nothing');
    expect(raise(2, '__c')).toThrow('has lost nothing');
    expect(raise(1, '__c')).not.toThrow();
  });

  it('accepts the report of records after a gap only if they were not replicated', () => {
    const { findings } = judgeOf('ab').judge;
    const raise = (lastOffset: number) => () =>
      findings.onRaised(1, findingOf('recordsSetAside', { lastOffset }), noDisks);
    findings.beforeFault(disks('abc', 'ab'));
    expect(raise(1)).toThrow('has lost nothing');
    expect(raise(2)).not.toThrow();
  });

  it('allows the report of a record after a gap only if compaction has kept it from returning', () => {
    const raise = (log: string, mayBeCompacted: boolean) => () => {
      const finding = findingOf('recordsSetAside', { lastOffset: 1, mayBeCompacted });
      judgeOf('abc').judge.findings.onRaised(1, finding, () => disks(log, 'a_c'));
    };
    expect(raise('abc', true)).toThrow('has lost nothing');
    expect(raise('a', true)).toThrow('has lost nothing');
    expect(raise('a_c', false)).toThrow('has lost nothing');
    expect(raise('a_c', true)).not.toThrow();
  });

  it('allows the report of a wiped node only once its peers are wiped too, even if their records had expired', () => {
    const { findings } = judgeOf('').judge;
    const raise = () => findings.onRaised(1, findingOf('recordsMissing'), noDisks);
    findings.onFault(disks('a', 'a'), disks('', 'a'), 1);
    expect(raise).toThrow('has lost nothing');
    findings.onFault(disks('a', 'a'), disks('a', ''), 2);
    expect(raise).toThrow('has lost nothing');
    findings.onFault(disks('', ''), disks('', ''), 2);
    expect(raise).not.toThrow();
  });

  it.each([
    ['a checkpoint covers', 'a@2'],
    ['a later batch reveals', 'a_c'],
  ])('demands a report of a loss that %s', (_, witness) => {
    const { judge } = judgeOf('abc');
    const recover = () => judge.findings.onWhole(() => disks('a', 'a'));
    judge.onFault(disks('abc', 'abc'), disks('a', witness));
    expect(recover).toThrow('no finding reports the loss of b at 1');
    judge.findings.onRaised(2, findingOf('recordsMissing'), noDisks);
    expect(recover).not.toThrow();
  });

  it('demands a report of records whose only copy has lost its topic id', () => {
    const { judge } = judgeOf('abc');
    const recovered = () => disks('a', 'a  abc');
    judge.onFault(disks('a', 'abc'), disks('a', '?abc'), 2);
    expect(() => judge.findings.onWhole(recovered)).toThrow(
      'no finding reports the loss of b at 1',
    );
    judge.findings.onRaised(2, findingOf('recordsSetAside', { lastOffset: 2 }), recovered);
    expect(() => judge.findings.onWhole(recovered)).not.toThrow();
  });

  it('accepts the report of a stray directory only if its last batch has not returned', () => {
    const raise = (nodeId: number, log: string) => () => {
      const finding = findingOf('recordsSetAside', { lastOffset: 2 });
      judgeOf('ab').judge.findings.onRaised(nodeId, finding, () => disks(`${log}  abc`, 'ab'));
    };
    expect(raise(1, 'abc')).toThrow('has lost nothing');
    expect(raise(2, 'ab')).toThrow('has lost nothing');
    expect(raise(1, 'ab')).not.toThrow();
  });

  it('demands no report of a lost end that no checkpoint covers', () => {
    const { judge } = judgeOf('abc');
    judge.onFault(disks('abc', 'abc'), disks('a@1', 'ab@2'));
    expect(() => judge.findings.onWhole(() => disks('ab', 'ab'))).not.toThrow();
  });

  it('allows retention only by the true clock or by that of a leader', () => {
    const { ledger, check } = judgeOf('ab', { retentionMs: 500 });
    expect(check('_b', '_b')).toThrow('no disk holds a');
    ledger.onLeaderClock(1500);
    expect(check('_b', '_b')).not.toThrow();
  });

  it('convicts compaction that has relied on a marker which a power loss removes', () => {
    const { judge } = judgeOf('aB', { isCompacted: true });
    expect(() => judge.onFault(disks('_B+', '_B+'), disks('_B+', '_B'))).not.toThrow();
    expect(() => judge.onFault(disks('_B+', '_B'), disks('_B', '_B'))).toThrow('no disk holds a');
  });

  it.each([
    ['open', ['visible'], 'is open, but its records are visible'],
    ['aborted', ['visible'], 'is aborted, but its records are visible'],
    ['committed', ['hidden'], 'is committed, but its records are hidden'],
    ['committing', ['visible', 'hidden'], 'unlike what was read before'],
  ] as const)('convicts a transaction that is %s and %s', (state, views, message) => {
    const { judge, transaction } = judgeOf('A');
    judge.transactions.onState(transaction, state);
    expect(() => {
      for (const view of views) judge.transactions.onSeen(transaction, view, 'A', 't-0');
    }).toThrow(message);
  });

  it('accepts the abort of a committed transaction only after a loss and its report', () => {
    const {
      judge: { transactions },
    } = judgeOf('');
    const report = () =>
      transactions.onRaised(findingOf('transactionInDoubt', { abortedProducerIds: [2] }));
    const [silent, elsewhere, reported, aborted] = (
      ['committed', 'committed', 'committed', 'aborted'] as const
    ).map((state) => Object.assign(transactions.begin(state, 2), { state }));
    expect(report).toThrow('has lost nothing');
    transactions.onEndLost([2]);
    expect(() => transactions.onSeen(silent!, 'hidden', 'A', 't-0')).toThrow('is committed');
    report();
    transactions.onSeen(reported!, 'hidden', 'A', 't-0');
    expect(() => transactions.onSeen(elsewhere!, 'hidden', 'A', 't-1')).toThrow('is committed');
    expect(() => transactions.onSeen(aborted!, 'visible', 'A', 't-0')).toThrow('is aborted');
  });

  it('convicts a committed offset that has gone back, unless the node may have been deposed', () => {
    const { judge, clock } = judgeOf('');
    for (const _ of [1, 2]) {
      clock.nowMs++;
      judge.groups.onCommitResponse('g', judge.groups.beginCommit('g', 1), true);
    }
    const read = (offset: number, nodeId: number, freshUpToMs: number) => () =>
      judge.groups.onOffsetRead('g', { offset, nodeId, freshUpToMs, startedAtMs: 2000 });
    expect(read(2, 2, 2000)).not.toThrow();
    expect(read(1, 2, -Infinity)).not.toThrow();
    expect(read(1, 2, 2000)).toThrow('returned 1, after 2');
    expect(read(1, 1, -Infinity)).toThrow('returned 1, after 2');
    expect(read(7, 1, 2000)).toThrow('which no client committed');
  });
});
