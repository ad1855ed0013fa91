/**
 * The in-flight records of a share-partition, from its start offset to the first record never delivered (KIP-932;
 * InFlightBatch, InFlightState). They are stored as runs: a run is an immutable range of consecutive offsets with the
 * same delivery state. A list of runs has no gaps or overlaps.
 */
import type { StateBatch } from '../share-state/state-batches.ts';

/** Apache Kafka's RecordState, with the values used in records and requests. */
export const DeliveryState = {
  AVAILABLE: 0,
  ACQUIRED: 1,
  ACKNOWLEDGED: 2,
  /** The records will not be delivered again, and are archived once their dead letters are written (KIP-1191). */
  ARCHIVING: 3,
  ARCHIVED: 4,
} as const;
export type DeliveryState = (typeof DeliveryState)[keyof typeof DeliveryState];

/** A state change that is being persisted, with the previous owner and lock to restore if the write fails. */
export type Transition = {
  readonly id: number;
  readonly memberId: string;
  readonly lockedUntilMs: number;
};

/** The `batchOffset` of records that have never been acquired, such as those between two persisted state batches. */
export const NO_BATCH = -1;

export type InFlightRange = {
  readonly firstOffset: number;
  /** The last offset of this range of records, inclusive. */
  readonly lastOffset: number;
  readonly state: DeliveryState;
  readonly deliveryCount: number;
  /** The member that has acquired the records, or '' if they are free, or wait for a retry of their archiving. */
  readonly memberId: string;
  /** The time at which the acquisition lock expires, or `Infinity` if the records are not acquired. */
  readonly lockedUntilMs: number;
  /** The state change that is being persisted, or null if there is none. */
  readonly transition: Transition | null;
  /** The first offset of the in-flight batch, in which these records were first acquired or were loaded, or NO_BATCH. */
  readonly batchOffset: number;
  /**
   * The number of records in that batch. A batch is redelivered as a whole and, after repeated failures, in ever smaller
   * fractions of this size.
   */
  readonly batchRecords: number;
  /** Whether the records are archiving because a member rejected them. This is not persisted. */
  readonly isRejected: boolean;
};

export function countOf({
  firstOffset,
  lastOffset,
}: Pick<InFlightRange, 'firstOffset' | 'lastOffset'>): number {
  return lastOffset - firstOffset + 1;
}

/** Returns true if the records are acknowledged or archived, so they will not be delivered again. */
export function isDone({ state }: InFlightRange): boolean {
  return state === DeliveryState.ACKNOWLEDGED || state === DeliveryState.ARCHIVED;
}

/** Returns true if the records can be acquired now. */
export function isAcquirable({ state, transition }: InFlightRange): boolean {
  return state === DeliveryState.AVAILABLE && transition === null;
}

export type OffsetRange = { readonly firstOffset: number; readonly lastOffset: number };

/** Returns `runs` as a fetch sees them that may not acquire `withheld`, which must be sorted and disjoint. */
export function withholding(
  runs: readonly InFlightRange[],
  withheld: readonly OffsetRange[],
): readonly InFlightRange[] {
  if (withheld.length === 0) return runs;
  return changeRanges(runs, withheld, (run) => ({ ...run, state: DeliveryState.ACQUIRED }));
}

/**
 * Returns a copy of `runs` (offset ranges with one delivery state each) in which `change` is applied to the offsets
 * within `ranges`. Runs are split at the range boundaries, and adjacent runs with equal state are merged. `ranges` must
 * be sorted and disjoint.
 */
export function changeRanges<Range extends OffsetRange>(
  runs: readonly InFlightRange[],
  ranges: readonly Range[],
  change: (run: InFlightRange, range: Range) => InFlightRange,
): readonly InFlightRange[] {
  const changed: InFlightRange[] = [];
  let at = 0;
  for (const run of runs) {
    let from = run.firstOffset;
    while (at < ranges.length && ranges[at]!.lastOffset < from) at++;
    for (let next = ranges[at]; next !== undefined && next.firstOffset <= run.lastOffset; ) {
      const firstOffset = Math.max(next.firstOffset, from);
      const lastOffset = Math.min(next.lastOffset, run.lastOffset);
      if (firstOffset > from)
        addInFlightRange(changed, { ...run, firstOffset: from, lastOffset: firstOffset - 1 });
      addInFlightRange(changed, change({ ...run, firstOffset, lastOffset }, next));
      from = lastOffset + 1;
      if (next.lastOffset > run.lastOffset) break;
      next = ranges[++at];
    }
    if (from <= run.lastOffset)
      addInFlightRange(changed, from === run.firstOffset ? run : { ...run, firstOffset: from });
  }
  return changed;
}

export function addInFlightRange(runs: InFlightRange[], next: InFlightRange): void {
  const last = runs.at(-1);
  if (last !== undefined && isSame(last, next)) {
    runs[runs.length - 1] = { ...last, lastOffset: next.lastOffset };
  } else {
    runs.push(next);
  }
}

function isSame(a: InFlightRange, b: InFlightRange): boolean {
  return (
    a.state === b.state &&
    a.deliveryCount === b.deliveryCount &&
    a.memberId === b.memberId &&
    a.lockedUntilMs === b.lockedUntilMs &&
    a.transition === b.transition &&
    (isDone(a) || (a.batchOffset === b.batchOffset && a.batchRecords === b.batchRecords)) &&
    a.isRejected === b.isRejected
  );
}

/**
 * Converts in-flight offset ranges (`runs`) to the state batches that the share coordinator persists. Adjacent ranges
 * with the same state and delivery count are merged.
 */
export function stateBatchesOf(runs: readonly InFlightRange[]): StateBatch[] {
  const batches: StateBatch[] = [];
  for (const { firstOffset, lastOffset, state, deliveryCount } of runs) {
    const last = batches.at(-1);
    const isNext =
      last !== undefined &&
      last.lastOffset + 1 === firstOffset &&
      last.deliveryState === state &&
      last.deliveryCount === deliveryCount;
    if (isNext) batches[batches.length - 1] = { ...last, lastOffset };
    else batches.push({ firstOffset, lastOffset, deliveryState: state, deliveryCount });
  }
  return batches;
}
