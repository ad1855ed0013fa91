/**
 * Every committed record of a share group is accepted once or becomes one dead letter, with its own value, while transactions,
 * tiering, compaction and restarts change the log around it.
 */
import { describe, expect, it, vi } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import { AcknowledgeType } from '../../../../src/protocol/acknowledge-type.ts';
import { ErrorCode } from '../../../../src/protocol/error-codes.ts';
import { batchPositions, flipBits } from '../../../simulator/file-damage.ts';
import { TIERED_BROKER } from '../../../simulator/sim-object-store.ts';
import { batchesOf, batchOf, fetch, produce, valuesOf } from '../../../simulator/topics.ts';
import { seedsOf } from '../../../support/seeds.ts';
import { DELIVERY_LIMIT, LogBench } from './log-bench.ts';
import { ENABLE, TOPIC } from './queue-bench.ts';
import { GROUP, Member, type Said } from './share-bench.ts';

const { ACCEPT, RELEASE, REJECT, GAP } = AcknowledgeType;
const { NONE } = ErrorCode;

/** Returns each acquired offset. It has no value if the response has no data record there. */
function poll(member: Member, fields: object = {}) {
  const data = member.fetch([], { maxWaitMs: 100, ...fields }).responses[0]?.partitions[0];
  if (data === undefined) return [];
  expect(data.errorCode).toBe(NONE);
  const records = batchesOf(data).flatMap((it) => (it.isControlBatch ? [] : it.records));
  return data.acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => {
      const offset = firstOffset + i;
      return {
        offset,
        deliveryCount,
        value: records.find((it) => it.offset === offset)?.value?.toString(),
      };
    }),
  );
}

const SCRIPT = 'xxx 1 1+ 11 2 x 1 | 2- xx 1 1- 111 22 1+ 2 | 1 22 1- 2+ 2 xxx | 2- 1 x';
const COMMITTED = [0, 1, 2, 3, 8, 11, 12, 15, 16, 17, 18, 19, 21, 23, 24, 28, 29, 30];

describe.each<[string, () => LogBench]>([
  ['in memory', () => new LogBench().write(SCRIPT)],
  [
    'on disk, without their indexes',
    () => {
      const bench = new LogBench().write(SCRIPT);
      bench.restartWithoutIndexes();
      return bench;
    },
  ],
  [
    'in the remote tier',
    () => {
      const bench = new LogBench(TIERED_BROKER).write(SCRIPT);
      bench.tier();
      bench.restartWithoutIndexes();
      return bench;
    },
  ],
])('transactions %s', (_, open) => {
  it('a member that takes all it can gets exactly the committed records', () => {
    const member = new Member(open(), 'm');
    const polls = Array.from({ length: 8 }, () => poll(member, { maxRecords: 100 }));
    expect(polls.flat().flatMap(({ value }) => value ?? [])).toEqual(COMMITTED.map(String));
  });

  it.each(seedsOf(2, 50))('each committed record has one outcome, seed %i', (seed) => {
    const prng = new Prng(seed);
    const bench = open();
    const [accepted, dead]: [number[], number[]] = [[], []];
    const counts = new Map<number, number>();
    let member = new Member(bench, 'm');
    for (let step = 0; step < 60; step++) {
      const limits = {
        maxRecords: 1 + prng.below(8),
        maxBytes: 1 + prng.below(500),
        shareAcquireMode: prng.below(2),
      };
      const said = poll(member, limits).map(({ offset, value, deliveryCount }): Said => {
        if (value === undefined) return [offset, offset, GAP];
        expect([value, deliveryCount]).toEqual([String(offset), (counts.get(offset) ?? 0) + 1]);
        counts.set(offset, deliveryCount);
        const type = [ACCEPT, RELEASE, RELEASE, REJECT][prng.below(4)]!;
        if (type === ACCEPT) accepted.push(offset);
        else if (type === REJECT || deliveryCount === DELIVERY_LIMIT) dead.push(offset);
        return [offset, offset, type];
      });
      if (said.length === 0) continue;
      expect(member.acknowledge(...said)).toBe(NONE);
      if (prng.chance(0.7)) continue;
      // The broker unloads the share partition, and the next member starts from the stored state.
      member.connection.cut();
      bench.sim.runUntil(() => [...bench.sim.broker.sharePartitions.values()].length === 0);
      member = new Member(bench, `m${step}`);
    }
    expect([...accepted, ...dead].sort((a, b) => a - b)).toEqual(COMMITTED);
    expect(bench.letters.sort()).toEqual(dead.map((it) => `${it} ${it}`).sort());
  });
});

it('a member gets an error instead of a record whose abort marker is damaged', () => {
  const bench = new LogBench().write('1 | 1- x | x');
  const { path } = bench.log.segments.at(1)!.file;
  flipBits(bench.sim.disk, path, batchPositions(bench.sim.disk.readFile(path)!)[1]! - 2, 1);
  bench.restartWithoutIndexes();
  expect(new Member(bench, 'm').fetch().responses[0]!.partitions).toMatchObject([
    { errorCode: ErrorCode.CORRUPT_MESSAGE, acquiredRecords: [] },
  ]);
});

it('a dead letter copies a record of an open transaction, and never a marker', () => {
  const bench = new LogBench().write('1 1+ 1 x');
  bench.alter(GROUP, { 'share.isolation.level': 'read_uncommitted' });
  expect(bench.member.take()).toBe('0-3 x1');
  bench.member.acknowledge([0, 3, REJECT]);
  expect(bench.lettersAt(4)).toEqual(['0 0', '1 null', '2 2', '3 3']);
});

it.each(['local', 'remote'])(
  'a %s batch that is larger than a read is delivered and copied whole',
  (place) => {
    const bench = new LogBench({ ...TIERED_BROKER, 'message.max.bytes': '9000000' });
    const values = ['a', 'b'.repeat(1_200_000), 'c'];
    bench.produce(...values);
    bench.write('| x');
    if (place === 'remote') bench.tier();
    expect(poll(bench.member).map(({ value }) => value?.length)).toEqual(
      values.map((it) => it.length),
    );
    bench.member.acknowledge([0, 2, REJECT, ACCEPT, REJECT]);
    expect(bench.lettersAt(3)).toEqual(['0 a', '2 c']);
  },
);

describe('compaction', () => {
  it('released records that remain are delivered again', () => {
    const bench = new LogBench();
    bench.writeKeys('a', 'b', 'c', 'a', 'c');
    bench.member.take();
    bench.member.acknowledge([0, 4, RELEASE]);
    bench.compact();
    expect(poll(bench.member).flatMap(({ value }) => value ?? [])).toEqual(['b', 'a', 'c']);
    bench.member.acknowledge([1, 4, ACCEPT]);
    expect([...bench.sim.broker.sharePartitions.values()]).toMatchObject([
      { state: { startOffset: 5 } },
    ]);
  });

  it('the gap after a held record completes neither it nor the next one', () => {
    const bench = new LogBench();
    bench.writeKeys('b', 'a', 'b', 'b', 'c');
    bench.compact();
    expect(bench.member.take([], { maxRecords: 1 })).toBe('1-1 x1');
    expect(bench.member.take()).toBe('3-4 x1');
    expect(bench.member.acknowledge([3, 4, RELEASE, ACCEPT])).toBe(NONE);
    bench.sim.restart('process');
    expect(poll(new Member(bench, 'm')).flatMap(({ value }) => value ?? [])).toEqual(['a', 'b']);
  });

  it('a removed record still gets its dead letter, without the value of another', () => {
    const bench = new LogBench();
    bench.alter(TOPIC, { [ENABLE]: 'false' });
    bench.writeKeys('a', 'a', 'a', 'bab', 'c');
    bench.member.take();
    bench.member.acknowledge([0, 0, RELEASE], [1, 1, REJECT], [3, 5, REJECT]);
    bench.compact();
    bench.member.take();
    expect(bench.member.acknowledge([2, 2, REJECT], [6, 6, ACCEPT])).toBe(NONE);
    bench.alter(TOPIC, { [ENABLE]: 'true' });
    expect(bench.lettersAt(7)).toEqual(['1 null', '2 null', '3 null', '4 a', '5 b']);
  });
});

it('a deletion inside a batch drops only the deleted records', () => {
  const bench = new LogBench().write('xxxx');
  bench.member.take();
  bench.member.acknowledge([0, 2, RELEASE]);
  bench.log.deleteRecordsBefore(2);
  expect([bench.member.take(), bench.member.take()]).toEqual(['nothing', '2-2 x2']);
  expect(bench.member.acknowledge([0, 2, REJECT], [3, 3, REJECT])).toBe(NONE);
  expect(bench.lettersAt(4)).toEqual(['2 2', '3 3']);
});

it('a member gets an error, and no records, if the aborted transactions cannot be read', () => {
  const bench = new LogBench().write('1 1- x');
  vi.spyOn(bench.log, 'findAbortedTransactions').mockReturnValue(null);
  expect(bench.member.fetch().responses[0]!.partitions).toMatchObject([
    { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, acquiredRecords: [] },
  ]);
});

it('transactions that abort in reverse order hide only their own records', () => {
  const { member } = new LogBench().write('1 1+ 1 x 2 2- 1- 2 2+');
  expect(poll(member).flatMap(({ value }) => value ?? [])).toEqual(['0', '3', '7']);
});

it.each<[string, Said[]]>([
  [
    'overlap',
    [
      [0, 1, ACCEPT],
      [1, 2, RELEASE],
    ],
  ],
  [
    'are out of order',
    [
      [2, 2, ACCEPT],
      [0, 1, REJECT],
    ],
  ],
  ['lack a type', [[0, 2, RELEASE, ACCEPT]]],
])('acknowledgements that %s complete no record', (_, said) => {
  const { member } = new LogBench().write('xxx');
  member.take();
  expect(member.acknowledge(...said)).toBe(ErrorCode.INVALID_REQUEST);
  expect(member.take([[0, 2, RELEASE]])).toBe('0-2 x2');
});

describe('a dead letter after a transient error', () => {
  const errorCode = ErrorCode.KAFKA_STORAGE_ERROR;

  it('it has the copy of a record that could not be read at first', () => {
    const bench = new LogBench();
    vi.spyOn(bench.log, 'read').mockReturnValueOnce({ kind: 'failed', errorCode });
    bench.reject('a');
    expect(bench.lettersAt(1)).toEqual(['0 a']);
  });

  it('it is appended again if its log has refused it', () => {
    const bench = new LogBench();
    const log = bench.sim.broker.partitions.find(TOPIC, 0)!.log!;
    vi.spyOn(log, 'appendAsLeader').mockReturnValueOnce({ errorCode } as never);
    bench.reject('a');
    expect(bench.lettersAt(1)).toEqual(['0 a']);
  });

  it("it has the copy of a record that a new leader's high watermark has not reached", () => {
    const bench = new LogBench().write('x x');
    bench.member.take();
    bench.log.updateHighWatermark(0);
    bench.member.acknowledge([0, 1, REJECT]);
    expect(bench.lettersAt(2)).toEqual(['0 0', '1 1']);
  });
});

it('a large dead letter keeps its place before a small one of a later range', () => {
  const bench = new LogBench();
  bench.alter(TOPIC, { 'max.message.bytes': '1400' });
  bench.produce('a'.repeat(600), 'b'.repeat(600), 'c', 'd');
  bench.member.take();
  bench.member.acknowledge([0, 3, REJECT, REJECT, ACCEPT, REJECT]);
  expect(bench.lettersAt(4)).toEqual(['0 aaaaa', '1 bbbbb', '3 d']);
});

it('each partition has its own result, and its dead letters go to its number modulo the count', () => {
  const { sim, topicId, member } = new LogBench();
  const counts = [
    { name: 't', count: 4 },
    { name: TOPIC, count: 2 },
  ];
  sim.requestOnce('CreatePartitions', 3, {
    topics: counts.map((it) => ({ ...it, assignments: null })),
    timeoutMs: 1000,
  });
  const topicsWith = (fieldsOf: (partition: number) => object) => [
    { topicId, partitions: [1, 2, 3].map(fieldsOf) },
  ];
  const topics = topicsWith((partition) => ({ partition, stateEpoch: 1, startOffset: 0 }));
  sim.requestOnce('InitializeShareGroupState', 0, { groupId: GROUP, topics });
  for (const partition of [2, 3])
    produce(sim, sim.connect(), 't', partition, batchOf([`p${partition}`]));
  member.fetch([], {
    minBytes: 10_000,
    topics: topicsWith((partitionIndex) => ({ partitionIndex })),
  });
  const acknowledgementBatches = [{ acknowledgeTypes: [REJECT] }];
  const { responses } = member.fetch([], {
    topics: topicsWith((partitionIndex) => ({ partitionIndex, acknowledgementBatches })),
  });
  expect(responses[0]!.partitions.map((it) => it.acknowledgeErrorCode)).toEqual([
    ErrorCode.INVALID_RECORD_STATE,
    NONE,
    NONE,
  ]);
  expect([0, 1].map((it) => valuesOf(fetch(sim, sim.connect(), TOPIC, it, 0)))).toEqual([
    ['p2'],
    ['p3'],
  ]);
});

it.each([
  ['before', 0, ['0 a']],
  ['after', 1, ['0 a', '0 a']],
])('a dead letter does not count if its ISR is too small %s the append', (_, offset, letters) => {
  const bench = new LogBench();
  const target = bench.sim.broker.partitions.find(TOPIC, 0)!;
  const spy = vi
    .spyOn(target, 'isUnderMinIsr', 'get')
    .mockImplementation(() => target.log!.logEndOffset >= offset);
  bench.reject('a');
  expect(bench.waitUntilBlocked()).toContain('NOT_ENOUGH_REPLICAS');
  spy.mockRestore();
  expect(bench.lettersAt(1)).toEqual(letters);
});

it('a member acquires no released record that its response lacks', () => {
  const { member } = new LogBench().write('x x x x');
  member.take();
  member.acknowledge([0, 3, RELEASE, RELEASE, ACCEPT, RELEASE]);
  expect(member.take([], { maxBytes: 1 })).toBe('0-0 x2');
});

it('a dead letter does not count by the high watermark of a later leader epoch', () => {
  const bench = new LogBench();
  const target = bench.sim.broker.partitions.find(TOPIC, 0)!;
  const spy = vi
    .spyOn(bench.sim.broker.sharePartitions.deadLetters, 'advance')
    .mockReturnValue(false);
  bench.reject('a');
  bench.sim.runUntil(() => target.log!.logEndOffset === 1, 'the append');
  // Another broker may have led in between, and replaced the dead letter.
  Object.assign(target, { leaderEpoch: target.leaderEpoch + 2 });
  spy.mockRestore();
  expect(bench.lettersAt(1)).toEqual(['0 a', '0 a']);
});
