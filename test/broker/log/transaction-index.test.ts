import { describe, expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import {
  type AbortedEntry,
  TransactionIndex,
} from '../../../src/broker/log/segments/transaction-index.ts';

/** Returns the aborted transactions of randomly interleaved producers. Half of the transactions abort. */
function abortedOf(prng: Prng, endOffset: number): AbortedEntry[] {
  const openByProducer = new Map<number, number>();
  const entries: AbortedEntry[] = [];
  for (let offset = 0; offset < endOffset; offset++) {
    const producerId = prng.below(4);
    const firstOffset = openByProducer.get(producerId);
    if (firstOffset === undefined) openByProducer.set(producerId, offset);
    if (firstOffset === undefined || prng.chance(0.5)) continue;
    openByProducer.delete(producerId);
    if (prng.chance(0.5)) continue;
    const lastStableOffset = Math.min(offset + 1, ...openByProducer.values());
    entries.push({ producerId, firstOffset, lastOffset: offset, lastStableOffset });
  }
  return entries;
}

function indexOf(entries: readonly AbortedEntry[]): TransactionIndex {
  const index = new TransactionIndex(null);
  for (const entry of entries) index.append(entry);
  return index;
}

function collect(index: TransactionIndex, start: number, end: number): AbortedEntry[] {
  const found: AbortedEntry[] = [];
  index.collect(start, end, found);
  return found;
}

describe('the index of aborted transactions', () => {
  it.each([1, 2, 3])(
    'the transaction index finds the aborted transactions that overlap any range of offsets, seed %i',
    (seed) => {
      const endOffset = 80;
      const entries = abortedOf(new Prng(seed), endOffset);
      const index = indexOf(entries);
      expect(entries.length).toBeGreaterThan(5);
      for (let start = 0; start <= endOffset; start++) {
        for (let end = start; end <= endOffset; end++) {
          const overlapping = entries.filter(
            (entry) => entry.lastOffset >= start && entry.firstOffset < end,
          );
          expect(collect(index, start, end)).toEqual(overlapping);
        }
      }
    },
  );

  it('the transaction index finds the last of many entries', () => {
    const entries = abortedOf(new Prng(4), 100_000);
    const index = indexOf(entries);
    const last = entries.at(-1)!;
    expect(collect(index, last.lastOffset, last.lastOffset + 1)).toEqual([last]);
    expect(entries.length).toBeGreaterThan(10_000);
  });

  it('the transaction index fails the sanity check when its markers are out of order', () => {
    const entries = abortedOf(new Prng(5), 80);
    expect(indexOf(entries).isSane(0)).toBe(true);
    expect(indexOf([...entries.slice(1), entries[0]!]).isSane(0)).toBe(false);
  });
});
