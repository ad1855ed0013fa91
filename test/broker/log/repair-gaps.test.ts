/** Batches with missing offsets are accepted only where compaction explains them. */
import { expect, it } from 'vitest';
import { RangeFetch } from '../../../src/broker/log/repair/range-fetch.ts';
import { hasEveryOffset } from '../../../src/broker/replication/fetched-batches.ts';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { batchOf, newManager, openLog, WALL_MS } from './store.ts';

const batchesAt = (offsets: number[]): Buffer =>
  Buffer.concat(
    offsets.map((baseOffset) => batchOf(['a'], { baseOffset, partitionLeaderEpoch: 1 })),
  );

it.each([
  { offered: [1, 2, 3, 4], allowsGaps: false, taken: [1, 2, 3], fetchOffset: 4, isDense: true },
  { offered: [1, 3], allowsGaps: false, taken: [1], fetchOffset: 2, isDense: true },
  { offered: [1, 4], allowsGaps: false, taken: [1], fetchOffset: 2, isDense: true },
  { offered: [1, 3], allowsGaps: true, taken: [1, 3], fetchOffset: 4, isDense: false },
  { offered: [1, 4], allowsGaps: true, taken: [1], fetchOffset: 4, isDense: false },
  { offered: [1, 1], allowsGaps: true, taken: [1], fetchOffset: 2, isDense: true },
])(
  'a repair of offsets 1 to 3 takes $taken of $offered (gaps allowed: $allowsGaps)',
  ({ offered, allowsGaps, taken, fetchOffset, isDense }) => {
    const log = openLog(newManager(new MemoryDisk()).manager);
    log.appendAsLeader(batchOf([...'abcde']), 1, WALL_MS);
    const fetch = new RangeFetch(log, 1, 4, allowsGaps);
    const records = batchesAt(offered);
    fetch.ask();
    fetch.offer({ records, isInSync: true });
    // The broker reuses the response's memory.
    records.fill(0);
    expect([fetch.batches, fetch.fetchOffset, fetch.isDense]).toEqual([
      batchesAt(taken),
      fetchOffset,
      isDense,
    ]);
  },
);

it('a follower notices a gap before, between and within fetched batches', () => {
  const LAST_OFFSET_DELTA_AT = 23;
  const compacted = batchesAt([1]);
  compacted.writeInt32BE(1, LAST_OFFSET_DELTA_AT);
  const responses = [batchesAt([1, 2]), batchesAt([2]), batchesAt([1, 3]), compacted];
  expect(responses.map((it) => hasEveryOffset(it, 1))).toEqual([true, false, false, false]);
});
