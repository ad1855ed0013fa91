/**
 * Merges the state batches of a share-partition (PersisterStateBatchCombiner). A batch covers consecutive offsets at or
 * after the start offset that have the same state. Where two batches overlap, the higher delivery count wins, then the
 * higher state, because a state only moves forward within one delivery.
 */
import { assert } from '../../../base/assert.ts';

export type StateBatch = {
  readonly firstOffset: number;
  /** The last offset of the batch, inclusive. */
  readonly lastOffset: number;
  /** The delivery state of the records: 0 (available), 2 (acknowledged), 3 (archiving) or 4 (archived). */
  readonly deliveryState: number;
  readonly deliveryCount: number;
};

/**
 * Returns the `known` batches merged with the `newer` ones, sorted, without offsets below `startOffset` (-1 keeps all).
 * The batches in `newer` may overlap each other. Invalid batches, which only a damaged log holds, are dropped.
 */
export function combineBatches(
  known: readonly StateBatch[],
  newer: readonly StateBatch[],
  startOffset: number,
): readonly StateBatch[] {
  return trim(
    overlay(known.filter(isValidBatch), disjoint(newer.filter(isValidBatch))),
    startOffset,
  );
}

/** Returns true if the batch is a range of offsets that a log can have. Larger numbers would be rounded. */
export function isValidBatch({
  firstOffset,
  lastOffset,
}: Pick<StateBatch, 'firstOffset' | 'lastOffset'>): boolean {
  return 0 <= firstOffset && firstOffset <= lastOffset && lastOffset < Number.MAX_SAFE_INTEGER;
}

function trim(batches: readonly StateBatch[], startOffset: number): readonly StateBatch[] {
  const [first] = batches;
  if (first === undefined || first.firstOffset >= startOffset) return batches;
  return batches
    .filter(({ lastOffset }) => lastOffset >= startOffset)
    .map((it) => (it.firstOffset >= startOffset ? it : { ...it, firstOffset: startOffset }));
}

function disjoint(batches: readonly StateBatch[]): readonly StateBatch[] {
  if (batches.length <= 1) return batches;
  const middle = batches.length >> 1;
  return overlay(disjoint(batches.slice(0, middle)), disjoint(batches.slice(middle)));
}

/** Merges two lists of batches. Each must be sorted and free of overlaps. */
function overlay(left: readonly StateBatch[], right: readonly StateBatch[]): readonly StateBatch[] {
  const merged: StateBatch[] = [];
  let fromOffset = 0;
  let i = 0;
  let j = 0;
  while (i < left.length || j < right.length) {
    const a = left[i];
    const b = right[j];
    if (a !== undefined && a.lastOffset < fromOffset) {
      i++;
    } else if (b !== undefined && b.lastOffset < fromOffset) {
      j++;
    } else {
      const aFirst = a === undefined ? Infinity : Math.max(a.firstOffset, fromOffset);
      const bFirst = b === undefined ? Infinity : Math.max(b.firstOffset, fromOffset);
      const firstOffset = Math.min(aFirst, bFirst);
      const holds = aFirst === bFirst ? later(a!, b!) : aFirst < bFirst ? a! : b!;
      // The merged batch extends to the next point where either batch starts or ends.
      const lastOffset =
        aFirst === bFirst
          ? Math.min(a!.lastOffset, b!.lastOffset)
          : Math.min(holds.lastOffset, Math.max(aFirst, bFirst) - 1);
      add(merged, { ...holds, firstOffset, lastOffset });
      fromOffset = lastOffset + 1;
    }
  }
  return merged;
}

function later(a: StateBatch, b: StateBatch): StateBatch {
  if (a.deliveryCount !== b.deliveryCount) return a.deliveryCount > b.deliveryCount ? a : b;
  return a.deliveryState >= b.deliveryState ? a : b;
}

function add(batches: StateBatch[], next: StateBatch): void {
  const last = batches.at(-1);
  assert(next.firstOffset > (last?.lastOffset ?? -1), 'state batches do not overlap');
  const isSame =
    last !== undefined &&
    last.lastOffset + 1 === next.firstOffset &&
    last.deliveryState === next.deliveryState &&
    last.deliveryCount === next.deliveryCount;
  if (isSame) batches[batches.length - 1] = { ...last, lastOffset: next.lastOffset };
  else batches.push(next);
}
