/** The audit's core: its sets of offsets, and the limits of its memory. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { Audit } from '../../../src/testing/audit/core/audit.ts';
import { FINDINGS_PER_KIND_MAX } from '../../../src/testing/audit/core/finding-log.ts';
import { KEYS_MAX } from '../../../src/testing/audit/core/key-rule.ts';
import * as ranges from '../../../src/testing/audit/core/offset-ranges.ts';
import { PARTITIONS_MAX } from '../../../src/testing/audit/core/partition-history.ts';
import { STORED_BYTES_MAX } from '../../../src/testing/audit/core/produce-rules.ts';
import { READERS_MAX } from '../../../src/testing/audit/core/read-rules.ts';
import { TRANSACTIONAL_IDS_MAX } from '../../../src/testing/audit/core/transaction-rules.ts';
import { UNCONFIRMED_BATCHES_MAX } from '../../../src/testing/audit/core/unconfirmed-batches.ts';
import { batchOf } from '../../simulator/topics.ts';
import { CLIENT, NAME, send } from './core-events.ts';

function times(count: number, act: (index: number) => void): void {
  for (let i = 0; i < count; i++) act(i);
}

it('the operations on ranges agree with those on sets', () => {
  const prng = new Prng(1);
  const all = Array.from({ length: 400 }, (_, i) => i);
  const offsetsOf = (set: ranges.Ranges): number[] =>
    all.filter((it) => set.some(([start, end]) => it >= start && it < end));
  const rangesOf = (offsets: number[]): ranges.Ranges =>
    ranges.union(
      [],
      offsets.map((it) => [it, it + 1]),
    );
  times(10, (round) => {
    const [a = [], b = []] = [0, 1].map(() => all.filter(() => prng.chance(round / 10)));
    const [x, y] = [rangesOf(a), rangesOf(b)];
    expect(offsetsOf(x)).toEqual(a);
    expect(ranges.union(x, y)).toEqual(rangesOf([...a, ...b]));
    expect(ranges.intersection(x, y)).toEqual(rangesOf(a.filter((it) => b.includes(it))));
    expect(ranges.difference(x, y)).toEqual(rangesOf(a.filter((it) => !b.includes(it))));
    const [subset, superset] = [ranges.boundedSubset(x), ranges.boundedSuperset(x)];
    expect([ranges.difference(subset, x), ranges.difference(x, superset)]).toEqual([[], []]);
    expect(Math.max(subset.length, superset.length)).toBeLessThanOrEqual(ranges.RANGES_MAX);
  });
});

it.each<[string, (audit: Audit) => void]>([
  [
    'partitions',
    (audit) =>
      times(PARTITIONS_MAX + 1, (partition) => audit.partitions.of({ ...NAME, partition })),
  ],
  [
    'pairs of a group',
    (audit) =>
      times(READERS_MAX + 1, (i) =>
        audit.reads.onLookup(CLIENT, `${i}`, audit.partitions.of(NAME), 0),
      ),
  ],
  [
    'transactional ids',
    (audit) =>
      times(TRANSACTIONAL_IDS_MAX + 1, (i) => audit.transactions.onProduce(CLIENT, `${i}`, 0)),
  ],
  [
    'keys',
    (audit) =>
      send(
        audit,
        batchOf(Array.from({ length: KEYS_MAX + 1 }, (_, i) => ({ key: `${i}`, value: '' }))),
        { offset: 0 },
      ),
  ],
  [
    'failed batches',
    (audit) =>
      times(UNCONFIRMED_BATCHES_MAX + 1, (i) =>
        send(audit, batchOf([`${i}`]), { errorCode: ErrorCode.NOT_ENOUGH_REPLICAS }),
      ),
  ],
  [
    'its first attempt',
    (audit) => {
      const large = batchOf(['a'.repeat(STORED_BYTES_MAX / 100)], { producerId: 1 });
      times(205, (offset) => send(audit, large, { offset }));
      send(audit, batchOf(['b'], { producerId: 1 }), { offset: 0, isDuplicate: true });
    },
  ],
])('the report says when the audit has forgotten %s', (what, overflow) => {
  const audit = new Audit();
  overflow(audit);
  expect(audit.report(0)).toMatchObject({ losses: [], gaps: [expect.stringContaining(what)] });
});

it('a loss outlasts any number of risks', () => {
  const audit = new Audit();
  const errorCode = ErrorCode.NOT_ENOUGH_REPLICAS;
  send(audit, batchOf(['lost']), { errorCode, acks: 0 });
  times(UNCONFIRMED_BATCHES_MAX + 1, (partition) =>
    send(audit, batchOf([`${partition}`]), { errorCode, partition }),
  );
  const { losses, risks, gaps } = audit.report(0);
  expect([losses.length, risks.length]).toEqual([1, FINDINGS_PER_KIND_MAX]);
  expect(gaps).toContainEqual(expect.stringContaining('findings of the kind notResent'));
});

it('follows a retry from a broker that did not know the topic id yet', () => {
  const audit = new Audit();
  const unknown = { topic: NAME.topicId, topicId: '', partition: 0 };
  send(audit, batchOf(['a']), { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, name: unknown });
  expect(audit.report(0).risks).toMatchObject([{ kind: 'notResent' }]);
  send(audit, batchOf(['a']), { offset: 0 });
  expect(audit.report(0).risks).toEqual([]);
  expect(audit.partitions.of(unknown).name).toEqual(NAME);
});
