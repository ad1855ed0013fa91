/** Acquires records of a share-partition for a member (SharePartition.acquire). */
import { assert } from '../../../base/assert.ts';
import {
  addInFlightRange,
  changeRanges,
  DeliveryState,
  type InFlightRange,
  isAcquirable,
} from './deliveries.ts';
import {
  archived,
  archiveMissing,
  dropDone,
  type SharePartitionConfig,
  type SharePartitionState,
} from './share-partition.ts';

export type OffsetRange = { readonly firstOffset: number; readonly lastOffset: number };
export type AcquiredRecords = OffsetRange & { readonly deliveryCount: number };

export type Acquisition = {
  readonly memberId: string;
  /** The maximum number of records to acquire. Unless `isStrict` is set, it is exceeded to complete a batch. */
  readonly recordsMax: number;
  /** If true, `recordsMax` is a hard limit, even in the middle of a batch (KIP-1206). */
  readonly isStrict: boolean;
  /**
   * The target number of records in each range of newly acquired records. A range ends only at a record batch boundary
   * of the log.
   */
  readonly batchRecords: number;
  /** The offset at which the log was read. `fetched` holds the offset ranges of the batches that the read returned. */
  readonly fetchOffset: number;
  readonly fetched: readonly OffsetRange[];
  /** The fetched batches that belong to aborted transactions. Empty with `read_uncommitted`. */
  readonly aborted: readonly OffsetRange[];
};

/**
 * Records are redelivered in smaller batches only after at least this many delivery attempts, even if the delivery
 * count limit is low.
 */
const REDELIVERY_THROTTLE_ATTEMPTS_MIN = 2;

export function acquire(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  acquisition: Acquisition,
  nowMs: number,
): readonly AcquiredRecords[] {
  const { fetchOffset, fetched, aborted, recordsMax } = acquisition;
  const first = fetched[0];
  const last = fetched.at(-1);
  if (first === undefined || last === undefined || recordsMax <= 0) return [];
  if (fetchOffset < first.firstOffset) {
    archiveMissing(partition, fetchOffset, first.firstOffset - 1);
  }
  const taking = new RecordAcquirer(partition, config, acquisition, nowMs);
  taking.takeKnown(Math.max(first.firstOffset, partition.startOffset), last.lastOffset);
  taking.takeNew(first.firstOffset, last.lastOffset);
  return aborted.length === 0
    ? taking.acquired
    : withoutAborted(partition, taking.acquired, aborted);
}

/** Returns about how many of the offsets in [firstOffset, endOffset) a member can acquire. */
export function countAcquirable(
  { runs, startOffset, nextOffset }: SharePartitionState,
  { inFlightMax }: SharePartitionConfig,
  firstOffset: number,
  endOffset: number,
): number {
  const newEndOffset = Math.min(endOffset, startOffset + inFlightMax);
  let count = Math.max(0, newEndOffset - Math.max(firstOffset, nextOffset));
  for (const run of runs) {
    if (!isAcquirable(run)) continue;
    const from = Math.max(run.firstOffset, firstOffset);
    count += Math.max(0, Math.min(run.lastOffset + 1, endOffset) - from);
  }
  return count;
}

class RecordAcquirer {
  readonly acquired: AcquiredRecords[] = [];
  private readonly partition: SharePartitionState;
  private readonly config: SharePartitionConfig;
  private readonly acquisition: Acquisition;
  private readonly lockedUntilMs: number;
  private remaining: number;

  constructor(
    partition: SharePartitionState,
    config: SharePartitionConfig,
    acquisition: Acquisition,
    nowMs: number,
  ) {
    this.partition = partition;
    this.config = config;
    this.acquisition = acquisition;
    this.lockedUntilMs = nowMs + config.lockMs;
    this.remaining = acquisition.recordsMax;
  }

  /** Acquires records that were delivered before and have become available again. */
  takeKnown(firstOffset: number, lastOffset: number): void {
    this.findKnown(firstOffset, lastOffset);
    const { partition, acquisition, lockedUntilMs } = this;
    const { memberId } = acquisition;
    partition.runs = changeRanges(partition.runs, this.acquired, (run, { deliveryCount }) => {
      assert(isAcquirable(run), 'only available records are acquired');
      assert(deliveryCount === run.deliveryCount + 1, 'an acquisition counts as one delivery');
      return { ...run, state: DeliveryState.ACQUIRED, deliveryCount, memberId, lockedUntilMs };
    });
  }

  private findKnown(firstOffset: number, lastOffset: number): void {
    for (const run of this.partition.runs) {
      if (this.remaining <= 0 || run.firstOffset > lastOffset) return;
      if (!isAcquirable(run) || run.lastOffset < firstOffset) continue;
      const from = Math.max(run.firstOffset, firstOffset);
      const together = redeliveryRecordsMax(run, this.config.deliveryCountMax);
      // These records have failed repeatedly, so do not add them to records already acquired. They are delivered
      // separately, so that a poison record cannot make other records fail.
      if (together < Infinity && this.acquired.length > 0) {
        this.remaining = 0;
        return;
      }
      const to = this.endFor(from, Math.min(run.lastOffset, lastOffset));
      const count = Math.min(to - from + 1, together);
      const deliveryCount = run.deliveryCount + 1;
      this.acquired.push({ firstOffset: from, lastOffset: from + count - 1, deliveryCount });
      this.remaining -= count;
      if (together < Infinity) this.remaining = 0;
    }
  }

  /**
   * Returns the last offset to acquire between `from` and `to`: where the record limit is reached, rounded up to the
   * end of a batch unless the limit is strict.
   */
  private endFor(from: number, to: number): number {
    const wanted = from + this.remaining - 1;
    if (wanted >= to) return to;
    const { isStrict, fetched } = this.acquisition;
    return isStrict ? wanted : Math.min(to, endOfBatch(fetched, wanted));
  }

  takeNew(fetchedFrom: number, fetchedTo: number): void {
    const { partition, config, acquisition } = this;
    const { startOffset, nextOffset } = partition;
    const from = Math.max(nextOffset, fetchedFrom);
    const room = Math.min(this.remaining, config.inFlightMax - (nextOffset - startOffset));
    if (room <= 0 || from > fetchedTo) return;
    const wanted = Math.min(fetchedTo, from + room - 1);
    const to = acquisition.isStrict ? wanted : endOfBatch(acquisition.fetched, wanted);
    const runs = [...partition.runs];
    // If compaction has left a gap before the fetched records, archive the gap, or move the start offset past it.
    if (from > nextOffset && runs.length > 0) {
      addInFlightRange(runs, archived(this.newRun(nextOffset, from - 1)));
    } else if (from > nextOffset) {
      partition.startOffset = from;
    }
    for (const { firstOffset, lastOffset } of this.cut(from, to)) {
      runs.push(this.newRun(firstOffset, lastOffset));
      this.acquired.push({ firstOffset, lastOffset, deliveryCount: 1 });
    }
    partition.runs = runs;
    partition.nextOffset = to + 1;
  }

  private newRun(firstOffset: number, lastOffset: number): InFlightRange {
    return {
      firstOffset,
      lastOffset,
      state: DeliveryState.ACQUIRED,
      deliveryCount: 1,
      memberId: this.acquisition.memberId,
      lockedUntilMs: this.lockedUntilMs,
      transition: null,
      batchRecords: lastOffset - firstOffset + 1,
      isRejected: false,
    };
  }

  private *cut(from: number, to: number): Generator<OffsetRange> {
    const { isStrict, batchRecords, fetched } = this.acquisition;
    let firstOffset = from;
    for (const batch of isStrict ? [] : fetched) {
      if (batch.firstOffset > to) break;
      if (batch.firstOffset - firstOffset < Math.max(1, batchRecords)) continue;
      yield { firstOffset, lastOffset: batch.firstOffset - 1 };
      firstOffset = batch.firstOffset;
    }
    yield { firstOffset, lastOffset: to };
  }
}

/**
 * Returns the maximum number of records from this offset range that may be redelivered together. It is `Infinity` until
 * the delivery count reaches half its limit. It then halves with each attempt, and on the last attempt each record is
 * delivered alone.
 */
function redeliveryRecordsMax(
  { deliveryCount, batchRecords }: InFlightRange,
  deliveryCountMax: number,
): number {
  const limit = Math.max(REDELIVERY_THROTTLE_ATTEMPTS_MIN, Math.ceil(deliveryCountMax / 2));
  if (deliveryCount < limit) return Infinity;
  if (deliveryCountMax > REDELIVERY_THROTTLE_ATTEMPTS_MIN && deliveryCount >= deliveryCountMax - 1)
    return 1;
  return Math.max(1, batchRecords >> (deliveryCount - limit + 1));
}

function endOfBatch(batches: readonly OffsetRange[], offset: number): number {
  const batch = batches.find((it) => it.firstOffset <= offset && offset <= it.lastOffset);
  return batch?.lastOffset ?? offset;
}

/** Archives acquired records of aborted transactions and returns the rest. Both lists must be sorted and disjoint. */
function withoutAborted(
  partition: SharePartitionState,
  acquired: readonly AcquiredRecords[],
  aborted: readonly OffsetRange[],
): readonly AcquiredRecords[] {
  const left: AcquiredRecords[] = [];
  const done: OffsetRange[] = [];
  let at = 0;
  for (const one of acquired) {
    let from = one.firstOffset;
    while (at < aborted.length && aborted[at]!.lastOffset < from) at++;
    for (let i = at; i < aborted.length && aborted[i]!.firstOffset <= one.lastOffset; i++) {
      const firstOffset = Math.max(aborted[i]!.firstOffset, from);
      const lastOffset = Math.min(aborted[i]!.lastOffset, one.lastOffset);
      if (firstOffset > from) left.push({ ...one, firstOffset: from, lastOffset: firstOffset - 1 });
      done.push({ firstOffset, lastOffset });
      from = lastOffset + 1;
    }
    if (from <= one.lastOffset) left.push({ ...one, firstOffset: from });
  }
  partition.runs = changeRanges(partition.runs, done, archived);
  dropDone(partition);
  return left;
}
