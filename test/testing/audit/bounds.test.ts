/** The audit's core: its sets of offsets, and the limits of its memory. */
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { endOffsetOf } from '../../../src/protocol/records/end-offset.ts';
import { BatchCopies } from '../../../src/testing/audit/batch-copies.ts';
import { Audit } from '../../../src/testing/verdict/audit.ts';
import { FINDINGS_PER_KIND_MAX } from '../../../src/testing/verdict/findings/finding-log.ts';
import { KEYS_MAX, WRITER_RECORDS_MAX } from '../../../src/testing/verdict/model/keys.ts';
import { PARTITIONS_MAX } from '../../../src/testing/verdict/model/partition-history.ts';
import { READERS_MAX } from '../../../src/testing/verdict/model/reads.ts';
import { STORED_BYTES_MAX } from '../../../src/testing/verdict/model/stored-batches.ts';
import { TRANSACTIONAL_IDS_MAX } from '../../../src/testing/verdict/model/transactions.ts';
import { UNCONFIRMED_BATCHES_MAX } from '../../../src/testing/verdict/model/unconfirmed-batches.ts';
import * as ranges from '../../../src/testing/verdict/offset-ranges.ts';
import { batchOf } from '../../simulator/topics.ts';
import { CLIENT, NAME, send } from './core-events.ts';

function times(count: number, act: (index: number) => void): void {
  for (let i = 0; i < count; i++) act(i);
}

/** Stores `count` records with the keys from `first` on in one of two partitions, over a new connection. */
function sendKeys(audit: Audit, first: number, count: number): void {
  const records = Array.from({ length: count }, (_, i) => ({ key: `${first + i}`, value: '' }));
  send(audit, batchOf(records), {
    offset: first,
    client: { ...CLIENT, connection: { isOpen: true } },
  });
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
      times(PARTITIONS_MAX + 1, (partition) => audit.model.partitions.of({ ...NAME, partition })),
  ],
  [
    'pairs of a group',
    (audit) =>
      times(READERS_MAX + 1, (i) =>
        audit.model.reads.onLookup(CLIENT, `${i}`, audit.model.partitions.of(NAME), 0),
      ),
  ],
  [
    'transactional ids',
    (audit) =>
      times(TRANSACTIONAL_IDS_MAX + 1, (i) =>
        audit.model.transactions.onProduce(CLIENT, `${i}`, 0),
      ),
  ],
  [
    'keys',
    (audit) => {
      const share = WRITER_RECORDS_MAX / 2;
      times(KEYS_MAX / share + 1, (i) => sendKeys(audit, i * share, share));
    },
  ],
  [
    'records from each connection',
    (audit) => {
      sendKeys(audit, 0, WRITER_RECORDS_MAX);
      expect(audit.report(0).gaps).toEqual([]);
      sendKeys(audit, WRITER_RECORDS_MAX, 1);
    },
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
  expect(audit.model.partitions.of(unknown).name).toEqual(NAME);
});

it('compares a retry with its own first attempt, although a former leader has used the same offset', () => {
  const audit = new Audit();
  const batch = batchOf(['a'], { producerId: 1 });
  send(audit, batch, { offset: 0, errorCode: null });
  send(audit, batchOf(['b'], { producerId: 2 }), {
    offset: 0,
    errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  });
  send(audit, batch, { offset: 0, isDuplicate: true });
  expect(audit.report(0)).toMatchObject({ losses: [], gaps: [] });
});

it('tells retries from reused sequence numbers in all recent batches, while it reuses their memory', () => {
  const audit = new Audit();
  const prng = new Prng(1);
  const batchAt = (baseSequence: number, value: string): Buffer =>
    batchOf([value], { producerId: 1, baseSequence });
  const batches = Array.from({ length: 80 }, (_, i) =>
    batchAt(i, `${i}`.padEnd(prng.below(1_200_000), '.')),
  );
  for (const [offset, batch] of batches.entries()) send(audit, batch, { offset });
  let offset = batches.length - 1;
  for (let bytes = 0; bytes < STORED_BYTES_MAX; bytes += batches[offset--]!.length)
    send(audit, batches[offset]!, { offset, isDuplicate: true });
  expect(audit.report(0)).toMatchObject({ losses: [], gaps: [] });
  send(audit, batchAt(offset + 1, 'other'), { offset: offset + 1, isDuplicate: true });
  expect(audit.report(0).losses).toMatchObject([{ kind: 'sequenceReused', recordCount: 1 }]);
});

it('the copy of a batch in flight stays intact until it is released', () => {
  const prng = new Prng(1);
  const copies = new BatchCopies();
  const open: { original: Buffer; copy: Buffer }[] = [];
  times(200, (i) => {
    const original = Buffer.alloc(prng.below(i % 40 === 39 ? 8_000_000 : 100_000), i);
    open.push({ original, copy: copies.copy(original) });
    while (open.length > 0 && prng.chance(0.6)) {
      const [ended] = open.splice(prng.below(open.length), 1);
      expect(ended!.copy.equals(ended!.original)).toBe(true);
      copies.release(1);
    }
  });
});

it('finds the last complete batch of a response, wherever its pieces are cut', () => {
  const first = batchOf(['a', 'b']);
  const bytes = Buffer.concat([first, batchOf(['c'], { baseOffset: 2 })]);
  times(bytes.length + 1, (cut) => {
    const [head, rest] = [bytes.subarray(0, cut), bytes.subarray(cut)];
    expect(endOffsetOf([head, rest.subarray(0, 9), rest.subarray(9)])).toBe(3);
    expect(endOffsetOf(head)).toBe(cut < first.length ? -1 : cut < bytes.length ? 2 : 3);
  });
});
