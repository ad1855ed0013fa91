/** The buffers of remote blocks are reused after their eviction, but never while anything still reads them. */
import { expect, it } from 'vitest';
import { ErrorCode } from '../../../src/protocol/error-codes.ts';
import { FETCH_BY_NAME, fetchRequest, valuesOf } from '../../simulator/topics.ts';
import { TieredBench } from './tiered-bench.ts';

const MEBIBYTE = 1024 * 1024;
const CACHE_BLOCKS = 8;
/** Most batches span two blocks, and the segment is more than three times as large as the cache. */
const VALUES = Array.from({ length: 40 }, (_, offset) => `${offset},`.padEnd(700_000, `${offset}`));
const ONE_BATCH = { maxWaitMs: 5000, maxBytes: 1 };

function tiered(): TieredBench {
  const properties = { 'rsm.config.fetch.chunk.cache.size': `${CACHE_BLOCKS * MEBIBYTE}` };
  return new TieredBench({}, properties).fill([VALUES]).untilTiered();
}

/** Returns the offset of each value, or -1 for a damaged one. A failure would print the values themselves in full. */
const offsetsOf = (values: readonly string[]): number[] => values.map((it) => VALUES.indexOf(it));

function readAll(bench: TieredBench): void {
  for (const offset of VALUES.keys())
    expect(offsetsOf(valuesOf(bench.fetch(offset, ONE_BATCH)))).toEqual([offset]);
}

/** Returns the memory that the broker has offered with each read of a block. */
function targetsOf({ store }: TieredBench): ArrayBufferLike[] {
  return store.requests.flatMap((it) => (it.kind === 'get' && it.target?.buffer) || []);
}

it.each([true, false])(
  'a catch-up read reuses its buffers (the store uses them: %s)',
  (usesTargets) => {
    const bench = tiered();
    bench.store.usesTargets = usesTargets;
    readAll(bench);
    readAll(bench);
    expect(targetsOf(bench).length).toBeGreaterThan(6 * CACHE_BLOCKS);
    expect(new Set(targetsOf(bench)).size).toBeLessThan(targetsOf(bench).length / 2);
  },
);

it('a consumer that does not read keeps its response intact while others turn the cache over', () => {
  const bench = tiered();
  const slow = bench.sim.connect();
  slow.isReading = false;
  slow.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 1, ONE_BATCH));
  bench.sim.runUntil(() => slow.unsentBytes > 0);
  const held = slow.unsent.flatMap((it) => ('buffer' in it ? it.buffer : []));
  expect(held.filter((it) => targetsOf(bench).includes(it))).toHaveLength(2);
  readAll(bench);
  readAll(bench);
  slow.isReading = true;
  bench.sim.runUntil(() => slow.replies.length > 0);
  expect(offsetsOf(valuesOf(slow.takeReply('Fetch').responses[0]!.partitions[0]!))).toEqual([1]);
});

it('the batches that the broker parses itself stay intact after their block is reused', () => {
  const bench = tiered();
  const { tier, partitions } = bench.sim.broker;
  bench.fetch(0, ONE_BATCH);
  const read = tier!.read(partitions.find('t', 0)!, {
    offset: 0,
    endOffset: 1,
    sizeBytesMax: MEBIBYTE,
    atLeastOne: true,
    isReadCommitted: false,
    isParsed: true,
  });
  readAll(bench);
  const records = read.kind === 'data' ? read.chunks : null;
  expect(offsetsOf(valuesOf({ records }))).toEqual([0]);
});

it('the buffer of a failed read is not reused, because the store may still write to it', () => {
  const bench = tiered();
  bench.fetch(0, ONE_BATCH);
  bench.sim.runFor(100);
  const countBefore = targetsOf(bench).length;
  bench.store.failureProbability = 1;
  const consumer = bench.sim.connect();
  consumer.send('Fetch', FETCH_BY_NAME, fetchRequest('t', 0, 20, ONE_BATCH));
  bench.sim.runFor(100);
  const failed = targetsOf(bench).slice(countBefore);
  expect(failed.length).toBeGreaterThan(0);
  bench.store.failureProbability = 0;
  readAll(bench);
  const later = targetsOf(bench).slice(countBefore + failed.length);
  expect(later.filter((it) => failed.includes(it))).toHaveLength(0);
});

it.each([
  ['first', MEBIBYTE - 1],
  ['second', MEBIBYTE],
])('a wrong byte in the %s block of a batch that spans two is an error', (_, position) => {
  const bench = tiered();
  bench.store.objects.get(bench.store.keysWith('.log')[0]!)![position]! ^= 1;
  expect(bench.fetch(1, ONE_BATCH).errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR);
  expect(offsetsOf(valuesOf(bench.fetch(2, ONE_BATCH)))).toEqual([2]);
});
