/** The tail that all logs share, and one log's entries in it. */
import { expect, it } from 'vitest';
import { LogTail } from '../../../src/broker/log/cache/log-tail.ts';
import { Tail } from '../../../src/broker/log/cache/tail.ts';
import { batchOf } from './store.ts';

const MEBIBYTE = 1024 * 1024;

it('the tail cache reads correctly after a truncation into evicted batches', () => {
  const tail = new Tail(6 * MEBIBYTE, () => false);
  const [log, other] = [new LogTail(), new LogTail()];
  const append = (to: LogTail, offset: number, sizeBytes: number): void => {
    const bytes = batchOf(['x'.repeat(sizeBytes)], { baseOffset: offset });
    const entry = tail.append(bytes, offset, offset + 1, 0, 0);
    // Simulate the completed write.
    entry.slab.pins--;
    to.push(entry);
  };
  const readFrom = (offset: number): number | null => {
    const out = { chunks: [], sizeBytes: 0, nextOffset: offset, isToSend: false };
    return log.read(offset, 100, 6, true, out) ? out.nextOffset : null;
  };
  append(other, 0, 70_000);
  append(log, 0, 1);
  append(log, 1, 1.5 * MEBIBYTE);
  for (const offset of [2, 3, 4]) append(log, offset, 1);
  for (let offset = 1; offset <= 5; offset++) append(other, offset, 1_000_000);
  expect([0, 1, 2, 3].map(readFrom)).toEqual([null, 2, null, null]);

  log.truncateTo(3);
  for (const offset of [3, 4, 5]) {
    append(log, offset, 1);
    append(other, 3 + offset, 1);
  }
  expect([1, 2, 3, 4, 5].map(readFrom)).toEqual([2, null, 4, 5, 6]);
});

it('the tail cache stays within its limit while one slab is always pinned', () => {
  const tail = new Tail(8 * MEBIBYTE, () => false);
  const small = batchOf(['x']);
  const stuck = tail.append(small, 0, 1, 0, 0);
  for (let i = 0; i < 40; i++) {
    // Alternate small and large appends, as on a busy broker.
    const entries = [tail.append(small, i, i + 1, 0, 0)];
    const frame = Buffer.alloc(MEBIBYTE);
    tail.offer(frame, 'cached');
    entries.push(tail.append(frame.subarray(100), i, i + 1, 0, 0));
    expect(tail.endOffer()).toBe(true);
    expect(tail.allocatedBytes).toBeLessThanOrEqual(8 * MEBIBYTE);
    for (const { slab } of entries) slab.pins--;
  }
  expect(stuck.slab.buffer.length).toBeGreaterThan(0);
});
