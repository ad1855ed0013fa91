/** Merging state batches must give the same result as tracking the state of each offset separately. */
import { describe, expect, it } from 'vitest';
import { Prng } from '../../../../src/base/prng.ts';
import {
  combineBatches,
  type StateBatch,
} from '../../../../src/broker/core/share-state/state-batches.ts';

const OFFSETS = 40;

function batch(
  firstOffset: number,
  lastOffset: number,
  deliveryState: number,
  deliveryCount: number,
): StateBatch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount };
}

/** Returns `count * 10 + state` for each offset, or null if no batch covers it. */
function byOffset(batches: readonly StateBatch[], startOffset: number): (number | null)[] {
  return Array.from({ length: OFFSETS }, (_, offset) => {
    if (offset < startOffset) return null;
    const covering = batches.filter((it) => it.firstOffset <= offset && offset <= it.lastOffset);
    if (covering.length === 0) return null;
    return Math.max(...covering.map((it) => it.deliveryCount * 10 + it.deliveryState));
  });
}

describe('state batches', () => {
  it.each([
    [
      'merge when they are adjacent and have the same state',
      [batch(0, 4, 2, 1)],
      [batch(5, 9, 2, 1)],
      -1,
      [batch(0, 9, 2, 1)],
    ],
    [
      'keep gaps',
      [batch(0, 4, 2, 1)],
      [batch(6, 9, 2, 1)],
      -1,
      [batch(0, 4, 2, 1), batch(6, 9, 2, 1)],
    ],
    [
      'are overridden by a higher delivery count',
      [batch(0, 9, 0, 1)],
      [batch(3, 5, 0, 2)],
      -1,
      [batch(0, 2, 0, 1), batch(3, 5, 0, 2), batch(6, 9, 0, 1)],
    ],
    [
      'do not return to an earlier state',
      [batch(0, 9, 2, 1)],
      [batch(3, 5, 0, 1)],
      -1,
      [batch(0, 9, 2, 1)],
    ],
    [
      'begin at the start offset',
      [batch(0, 4, 2, 1), batch(5, 9, 0, 1)],
      [],
      7,
      [batch(7, 9, 0, 1)],
    ],
  ])('combines state batches: %s', (_name, known, newer, startOffset, expected) => {
    expect(combineBatches(known, newer, startOffset)).toEqual(expected);
  });

  it('combined state batches are correct for every offset, sorted, and fully merged', () => {
    const prng = new Prng(932);
    for (let round = 0; round < 2000; round++) {
      const random = (): StateBatch => {
        const first = prng.below(OFFSETS);
        const last = first + prng.below(OFFSETS - first);
        return batch(first, last, [0, 2, 4][prng.below(3)]!, 1 + prng.below(3));
      };
      const some = (): StateBatch[] => Array.from({ length: prng.below(6) }, random);
      const known = combineBatches([], some(), -1);
      const newer = some();
      const startOffset = prng.below(OFFSETS) - 1;
      const combined = combineBatches(known, newer, startOffset);
      expect(byOffset(combined, 0)).toEqual(byOffset([...known, ...newer], startOffset));
      for (let i = 1; i < combined.length; i++) {
        const [before, after] = [combined[i - 1]!, combined[i]!];
        expect(after.firstOffset).toBeGreaterThan(before.lastOffset);
        const isSame =
          before.deliveryCount === after.deliveryCount &&
          before.deliveryState === after.deliveryState;
        if (isSame) expect(after.firstOffset).toBeGreaterThan(before.lastOffset + 1);
      }
    }
  });
});
