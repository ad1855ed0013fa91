/** Acquires records of a share-partition for a member (SharePartition.acquire). */
import { assert } from '../../../base/assert.ts';
import {
  addInFlightRange,
  changeRanges,
  countOf,
  DeliveryState,
  type InFlightRange,
  isAcquirable,
  NO_BATCH,
  type OffsetRange,
  withholding,
} from './deliveries.ts';
import {
  archived,
  archiveMissing,
  dropDone,
  FREE,
  type SharePartitionConfig,
  type SharePartitionState,
} from './share-partition.ts';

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
  /** The available records that this acquisition passes over, sorted and disjoint. */
  readonly withheld?: readonly OffsetRange[];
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
  const taking = new RecordAcquirer(partition, config, acquisition);
  taking.takeKnown(Math.max(first.firstOffset, partition.startOffset), last.lastOffset);
  taking.takeNew(first.firstOffset, last.lastOffset);
  taking.lock(nowMs + config.lockMs);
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

/** Chooses the records to acquire, in ascending order, and then locks them. */
class RecordAcquirer {
  readonly acquired: AcquiredRecords[] = [];
  private readonly partition: SharePartitionState;
  private readonly config: SharePartitionConfig;
  private readonly acquisition: Acquisition;
  private remaining: number;

  constructor(
    partition: SharePartitionState,
    config: SharePartitionConfig,
    acquisition: Acquisition,
  ) {
    this.partition = partition;
    this.config = config;
    this.acquisition = acquisition;
    this.remaining = acquisition.recordsMax;
  }

  /** Takes the available records that are in flight. */
  takeKnown(firstOffset: number, lastOffset: number): void {
    const { partition, acquisition } = this;
    const runs = withholding(partition.runs, acquisition.withheld ?? []);
    for (const available of availableByBatch(runs, firstOffset, lastOffset)) {
      if (this.remaining <= 0) return;
      if (available[0]!.batchOffset !== NO_BATCH) {
        this.takeFromBatch(available);
        continue;
      }
      for (const gap of available) {
        const batches = this.takeFirstTime(gap.firstOffset, gap.lastOffset, this.remaining);
        partition.runs = changeRanges(partition.runs, batches, (_, batch) => batch);
      }
    }
  }

  takeNew(fetchedFrom: number, fetchedTo: number): void {
    const { partition, config } = this;
    const { startOffset, nextOffset } = partition;
    const from = Math.max(nextOffset, fetchedFrom);
    const room = Math.min(this.remaining, config.inFlightMax - (nextOffset - startOffset));
    const batches = this.takeFirstTime(from, fetchedTo, room);
    if (batches.length === 0) return;
    const runs = [...partition.runs];
    // If compaction has left a gap before the fetched records, archive the gap, or move the start offset past it.
    if (from > nextOffset && runs.length > 0) {
      addInFlightRange(runs, archived(newBatch(nextOffset, from - 1)));
    } else if (from > nextOffset) {
      partition.startOffset = from;
    }
    partition.runs = runs.concat(batches);
    partition.nextOffset = batches.at(-1)!.lastOffset + 1;
  }

  lock(lockedUntilMs: number): void {
    const { partition } = this;
    const { memberId } = this.acquisition;
    partition.runs = changeRanges(partition.runs, this.acquired, (run, { deliveryCount }) => {
      assert(isAcquirable(run), 'only available records are acquired');
      assert(deliveryCount === run.deliveryCount + 1, 'an acquisition counts as one delivery');
      return { ...run, state: DeliveryState.ACQUIRED, deliveryCount, memberId, lockedUntilMs };
    });
  }

  /**
   * Takes the available records of one in-flight batch. Records that have failed repeatedly are delivered separately, so
   * that a poison record cannot make other records fail: from half the delivery count limit on, their number halves with
   * each attempt, and on the last attempt each record is delivered alone.
   */
  private takeFromBatch(available: readonly InFlightRange[]): void {
    const { deliveryCountMax } = this.config;
    const limit = Math.max(REDELIVERY_THROTTLE_ATTEMPTS_MIN, Math.ceil(deliveryCountMax / 2));
    const failing = available.find(({ deliveryCount }) => deliveryCount >= limit);
    let left = this.acquisition.isStrict ? this.remaining : Infinity;
    if (failing !== undefined) {
      const fraction = Math.max(1, failing.batchRecords >> (failing.deliveryCount - limit + 1));
      left = this.acquired.length > 0 ? 0 : Math.min(left, fraction);
    }
    for (const run of available) {
      const isLastAttempt =
        deliveryCountMax > REDELIVERY_THROTTLE_ATTEMPTS_MIN &&
        run.deliveryCount >= deliveryCountMax - 1;
      if (isLastAttempt) left = this.acquired.length > 0 ? 0 : 1;
      if (left <= 0) break;
      left -= this.take(run, left);
    }
    if (failing !== undefined) this.remaining = 0;
  }

  /**
   * Takes about `recordsMax` records that have never been delivered, and returns the in-flight batches that they form.
   * These end with a batch of the log, of which a strict limit leaves the rest available.
   */
  private takeFirstTime(from: number, to: number, recordsMax: number): InFlightRange[] {
    if (recordsMax <= 0 || from > to) return [];
    const { isStrict, batchRecords, fetched } = this.acquisition;
    const lastOffset = Math.min(to, endOfBatch(fetched, from + recordsMax - 1));
    const batches: InFlightRange[] = [];
    let firstOffset = from;
    for (const batch of isStrict ? [] : fetched) {
      if (batch.firstOffset > lastOffset) break;
      if (batch.firstOffset - firstOffset < Math.max(1, batchRecords)) continue;
      batches.push(newBatch(firstOffset, batch.firstOffset - 1));
      firstOffset = batch.firstOffset;
    }
    batches.push(newBatch(firstOffset, lastOffset));
    for (const batch of batches) this.take(batch, isStrict ? recordsMax : Infinity);
    return batches;
  }

  /** Returns the number of records that it has taken. */
  private take(run: InFlightRange, countMax: number): number {
    const { firstOffset } = run;
    const count = Math.min(countOf(run), countMax);
    const lastOffset = firstOffset + count - 1;
    this.acquired.push({ firstOffset, lastOffset, deliveryCount: run.deliveryCount + 1 });
    this.remaining -= count;
    return count;
  }
}

function newBatch(firstOffset: number, lastOffset: number): InFlightRange {
  return {
    firstOffset,
    lastOffset,
    state: DeliveryState.AVAILABLE,
    deliveryCount: 0,
    batchOffset: firstOffset,
    batchRecords: lastOffset - firstOffset + 1,
    ...FREE,
  };
}

/** Yields the acquirable records between two offsets, one in-flight batch at a time. */
function* availableByBatch(
  runs: readonly InFlightRange[],
  from: number,
  to: number,
): Generator<InFlightRange[]> {
  let batch: InFlightRange[] = [];
  for (const run of runs) {
    if (run.firstOffset > to) break;
    if (!isAcquirable(run) || run.lastOffset < from) continue;
    if (batch.length > 0 && batch[0]!.batchOffset !== run.batchOffset) {
      yield batch;
      batch = [];
    }
    const firstOffset = Math.max(run.firstOffset, from);
    batch.push({ ...run, firstOffset, lastOffset: Math.min(run.lastOffset, to) });
  }
  if (batch.length > 0) yield batch;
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
