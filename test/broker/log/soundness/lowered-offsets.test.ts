/** A lowered base offset that overlaps no sound batch of the same read. */
import { expect, it } from 'vitest';
import { baseOffset } from '../../../../src/protocol/records/record-batch.ts';
import { batchPositions } from '../../../simulator/file-damage.ts';
import { CORRUPT, moveBy, ReadBench, TRUST_MS } from './read-bench.ts';

it.each([
  ['xx xx xx xx', -1, '6 7'],
  ['xx xx xx xx', -2, '6 7'],
  ['xx xx xx | xx', -1, '6 7'],
  ['xx xx xx', -2, ''],
])('in %s, a batch that moves by %i into the damage before it is damage', (script, delta, rest) => {
  for (const restarts of [false, true]) {
    const bench = new ReadBench().write(script).wait(TRUST_MS);
    if (restarts) bench.stop();
    bench.damage(2).damage(4, moveBy(delta));
    (restarts ? bench.start() : bench).evict().scrub();
    expect([0, 3, 5, 6].map((it) => bench.consume(it))).toEqual([
      `0 1 ${CORRUPT}`,
      CORRUPT,
      CORRUPT,
      rest,
    ]);
  }
});

/** Zeroes the first segment up to the end of the base offset of the batch at `offset`, or up to its last byte. */
function zeroedInto(bench: ReadBench, offset: number, zeroedBytes: number): ReadBench {
  return bench.edit(0, '.log', (content) => {
    const at = batchPositions(content).find((it) => baseOffset(content, it) === offset)!;
    return content.fill(0, 0, at + zeroedBytes);
  });
}

it.each([
  ['xx xx xx xx | x', 4, 8],
  ['xx _ _ xx _ xx | x', 4, 8],
  ['xx xx xx xx | x', 4, 11],
  [`xx ${'_ '.repeat(258)}xx xx | x`, 260, 7],
])(
  'zeros that end within a base offset do not move its batch (%#)',
  (script, offset, zeroedBytes) => {
    const bench = new ReadBench({ indexIntervalBytes: 4096 }).write(script).stop();
    zeroedInto(bench, offset, zeroedBytes).start().evict().scrub();
    expect(bench.log.damage).toHaveLength(1);
    expect(bench.log.damage[0]!.range.endOffset).toBeGreaterThan(offset + 1);
    expect([0, offset].map((it) => bench.consume(it))).toEqual([CORRUPT, CORRUPT]);
  },
);

it('after a crash, the last batch does not begin the log because zeros have replaced its base offset', () => {
  const bench = zeroedInto(new ReadBench().write('xx xx xx'), 4, 8).start();
  expect(bench.log.logEndOffset).toBe(0);
});

it.each(['xx xx xx xx | x', 'xx xx xx _ _ xx | x'])(
  'in %s, zeros that end with the leading zeros of a base offset leave its batch readable',
  (script) => {
    const bench = zeroedInto(new ReadBench().write(script).stop(), 4, 7).start();
    expect(bench.evict().scrub().consume(4)).toMatch(/^4 5 /);
  },
);

it('a repeated batch does not make the batches after it look lowered', () => {
  const bench = new ReadBench().write('xx xx xx xx').edit(0, '.log', (content) => {
    const [, second, third] = batchPositions(content);
    return Buffer.concat([content.subarray(0, third), content.subarray(second)]);
  });
  expect(bench.start().consume(4)).toBe('4 5 6 7');
});

it.each(['xx xx xx xx xx | x', 'xx xx xx xx xx x'])(
  'in %s, an index entry of Apache Kafka for several batches does not end the checks of reads',
  (script) => {
    const bench = new ReadBench().write(script).stop();
    // The first entry points to the batch at 4, and has the last offset of the batch at 6.
    bench.edit(0, '.index', (content) => content.fill(7, 3, 4)).start();
    expect(bench.consume(7)).toBe('7 8 9 10');
    expect(bench.manager.store.rebuiltFileCount).toBe(0);
    bench.wait(TRUST_MS).damage(8, moveBy(-1)).evict().unloadIndexes();
    expect(bench.consume(9)).toBe(CORRUPT);
  },
);

it('a read checks its first batch although an earlier suspicion was cleared', () => {
  const bench = new ReadBench().write('xx xx xx xx xx x');
  bench.log.requestCheck(bench.segmentOf(0), true);
  expect(bench.settle().evict().consume(9)).toBe('9 10');
  expect(bench.wait(TRUST_MS).damage(8, moveBy(-1)).evict().consume(9)).toBe(CORRUPT);
});
