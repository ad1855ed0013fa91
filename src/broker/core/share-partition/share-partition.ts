/**
 * The state of one partition for one share group (SharePartition, KIP-932): which records are acquired by which member
 * and until when, which are complete, and which are available.
 *
 * An acknowledgement is first recorded as a transition, then persisted by the share coordinator, and takes effect in
 * `complete`. Until then its records cannot be acquired. A lock timeout or a departing member releases records
 * immediately. If that change is not persisted, the records are simply delivered again after a restart.
 *
 * With a dead-letter queue (KIP-1191), a record that is rejected or reaches the delivery count limit becomes ARCHIVING
 * instead of ARCHIVED. That change is always a transition, so a dead letter is written only for a persisted state, which
 * a deposed leader cannot produce. Only `archiveDeadLetters` ends the state.
 *
 * Invariants: `runs` covers `startOffset` to `nextOffset` without gaps; the first run is not complete, unless its state
 * is being persisted; an acquired record has exactly one owner and a lock that expires; the start offset never passes
 * an archiving record.
 */
import { assert } from '../../../base/assert.ts';
import { combineBatches, type StateBatch } from '../share-state/state-batches.ts';
import {
  addInFlightRange,
  changeRanges,
  countOf,
  DeliveryState,
  type InFlightRange,
  isAcquirable,
  isDone,
  NO_BATCH,
  type OffsetRange,
  stateBatchesOf,
  type Transition,
  withholding,
} from './deliveries.ts';

export type SharePartitionConfig = {
  /**
   * `group.share.partition.max.record.locks`: the maximum distance from the start offset to the last delivered record.
   */
  readonly inFlightMax: number;
  readonly deliveryCountMax: number;
  readonly lockMs: number;
  /** `share.renew.acknowledge.enable`: whether members may renew their acquisition locks (KIP-1222). */
  readonly isRenewEnabled: boolean;
  readonly hasDeadLetterQueue: boolean;
};

export type SharePartitionState = {
  startOffset: number;
  /** The offset after the last in-flight batch. No record from here on has been delivered. */
  nextOffset: number;
  runs: readonly InFlightRange[];
  nextTransitionId: number;
};

/** Records that were released without an acknowledgement. */
export type Freed = {
  /** The id to pass to `complete` if some of the records are now archiving, and null otherwise. */
  readonly transitionId: number | null;
  readonly stateBatches: readonly StateBatch[];
};

/** The delay before another attempt to persist that records are archiving. */
export const ARCHIVING_RETRY_MS = 1000;

/** Creates a share-partition from the state that the share coordinator returned. */
export function newSharePartition(
  startOffset: number,
  stateBatches: readonly StateBatch[],
): SharePartitionState {
  const runs: InFlightRange[] = [];
  let nextOffset = startOffset;
  const add = (
    firstOffset: number,
    lastOffset: number,
    state: DeliveryState,
    count: number,
    batchOffset = firstOffset,
  ): void => {
    const batchRecords = lastOffset - firstOffset + 1;
    addInFlightRange(runs, {
      firstOffset,
      lastOffset,
      state,
      deliveryCount: count,
      batchOffset,
      batchRecords,
      ...FREE,
    });
  };
  for (const batch of combineBatches([], stateBatches, startOffset)) {
    const { firstOffset, lastOffset, deliveryState, deliveryCount } = batch;
    // Offsets in a gap between the persisted state batches were never acknowledged, so they are available for delivery.
    if (firstOffset > nextOffset)
      add(nextOffset, firstOffset - 1, DeliveryState.AVAILABLE, 0, NO_BATCH);
    // No acquisition lock survives a reload, so records in any other state are available too.
    const isKept =
      deliveryState === DeliveryState.ACKNOWLEDGED ||
      deliveryState === DeliveryState.ARCHIVING ||
      deliveryState === DeliveryState.ARCHIVED;
    add(firstOffset, lastOffset, isKept ? deliveryState : DeliveryState.AVAILABLE, deliveryCount);
    nextOffset = lastOffset + 1;
  }
  const partition = { startOffset, nextOffset, runs, nextTransitionId: 1 };
  dropDone(partition);
  return partition;
}

/** The fields of records that no member holds. */
export const FREE: Pick<InFlightRange, 'memberId' | 'lockedUntilMs' | 'transition' | 'isRejected'> =
  {
    memberId: '',
    lockedUntilMs: Infinity,
    transition: null,
    isRejected: false,
  };

/**
 * Returns the offset to read from for the next acquisition. Returns null if the in-flight limit is reached and no
 * record is available for redelivery.
 */
export function fetchOffset(
  partition: SharePartitionState,
  { inFlightMax }: SharePartitionConfig,
  withheld: readonly OffsetRange[] = [],
): number | null {
  const free = withholding(partition.runs, withheld).find(isAcquirable);
  if (free !== undefined) return free.firstOffset;
  return partition.nextOffset - partition.startOffset < inFlightMax ? partition.nextOffset : null;
}

/**
 * Advances the start offset to the log start offset, dropping earlier records even if they are acquired. It stops at an
 * archiving record, whose dead letter is still due.
 */
export function moveStart(partition: SharePartitionState, logStartOffset: number): void {
  const { startOffset, nextOffset } = partition;
  if (logStartOffset <= startOffset) return;
  const deleted = { firstOffset: startOffset, lastOffset: logStartOffset - 1 };
  const runs = [
    ...changeRanges(partition.runs, [deleted], (run) =>
      run.state === DeliveryState.ARCHIVING ? run : archived(run),
    ),
  ];
  if (nextOffset < logStartOffset) {
    const unread = { ...deleted, firstOffset: nextOffset, deliveryCount: 0, batchRecords: 1 };
    runs.push({ ...unread, ...FREE, batchOffset: NO_BATCH, state: DeliveryState.ARCHIVED });
    partition.nextOffset = logStartOffset;
  }
  partition.runs = runs;
  dropDone(partition);
}

/** Archives the available records in a range that compaction has removed from the log. */
export function archiveMissing(
  partition: SharePartitionState,
  firstOffset: number,
  lastOffset: number,
): void {
  partition.runs = changeRanges(partition.runs, [{ firstOffset, lastOffset }], (run) =>
    run.state === DeliveryState.AVAILABLE ? archived(run) : run,
  );
  dropDone(partition);
}

export function archived(run: InFlightRange): InFlightRange {
  return { ...run, ...FREE, state: DeliveryState.ARCHIVED };
}

/**
 * Returns a copy of the offset range without its acquisition lock. Its records are available again, or archived (archiving
 * with a dead-letter queue) if they have reached the delivery count limit.
 */
export function released(
  run: InFlightRange,
  { deliveryCountMax, hasDeadLetterQueue }: SharePartitionConfig,
): InFlightRange {
  const spent = hasDeadLetterQueue ? DeliveryState.ARCHIVING : DeliveryState.ARCHIVED;
  const state = run.deliveryCount >= deliveryCountMax ? spent : DeliveryState.AVAILABLE;
  return { ...run, ...FREE, state };
}

/**
 * Returns the number of acknowledged or archived records at or after the start offset. This count is persisted with
 * each state change.
 */
export function deliveryCompleteCountOf({ runs }: SharePartitionState): number {
  let count = 0;
  for (const run of runs) if (isDone(run)) count += countOf(run);
  return count;
}

/** Releases the records whose acquisition locks have expired. Returns the state batches to persist. */
export function expireLocks(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  nowMs: number,
): Freed {
  return free(partition, config, ({ lockedUntilMs }) => lockedUntilMs <= nowMs);
}

/** Releases the records of a member that has left. Returns the state batches to persist. */
export function releaseMember(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  memberId: string,
): Freed {
  return free(partition, config, (run) => run.memberId === memberId);
}

function free(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  shouldRelease: (run: InFlightRange) => boolean,
): Freed {
  let transitionId: number | null = null;
  const freed: InFlightRange[] = [];
  const runs: InFlightRange[] = [];
  for (const run of partition.runs) {
    if (run.state === DeliveryState.ACQUIRED && shouldRelease(run)) {
      let next = released(run, config);
      if (next.state === DeliveryState.ARCHIVING) {
        transitionId ??= partition.nextTransitionId++;
        // No member owns the records if the write fails: their lock ends again, which repeats the write.
        next = { ...next, transition: { id: transitionId, memberId: '', lockedUntilMs: 0 } };
      }
      freed.push(next);
      addInFlightRange(runs, next);
    } else {
      addInFlightRange(runs, run);
    }
  }
  partition.runs = runs;
  dropDone(partition);
  return { transitionId, stateBatches: stateBatchesOf(freed) };
}

export function nextLockEndMs({ runs }: SharePartitionState): number {
  let atMs = Infinity;
  for (const { lockedUntilMs } of runs) atMs = Math.min(atMs, lockedUntilMs);
  return atMs;
}

/**
 * Finishes a transition after the share coordinator's write. If the write failed (`isStored` is false), the
 * records are again acquired by the same member, or are released if the acquisition lock has expired meanwhile.
 */
export function complete(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  transitionId: number,
  isStored: boolean,
  nowMs: number,
): void {
  const runs: InFlightRange[] = [];
  for (const run of partition.runs) {
    const { transition } = run;
    if (transition?.id !== transitionId) addInFlightRange(runs, run);
    else if (isStored) addInFlightRange(runs, { ...run, transition: null });
    else addInFlightRange(runs, rolledBack(run, transition, config, nowMs));
  }
  partition.runs = runs;
  dropDone(partition);
}

function rolledBack(
  run: InFlightRange,
  { memberId, lockedUntilMs }: Transition,
  config: SharePartitionConfig,
  nowMs: number,
): InFlightRange {
  assert(run.state !== DeliveryState.ACQUIRED, 'records are not acquired during a state write');
  const acquired = {
    ...run,
    state: DeliveryState.ACQUIRED,
    memberId,
    lockedUntilMs,
    transition: null,
    isRejected: false,
  };
  if (lockedUntilMs > nowMs) return acquired;
  const next = released(acquired, config);
  if (next.state !== DeliveryState.ARCHIVING) return next;
  return { ...acquired, memberId: '', lockedUntilMs: nowMs + ARCHIVING_RETRY_MS };
}

/** Returns the records whose dead letters are due: they are archiving, and that state is persisted. */
export function dueDeadLetters({ runs }: SharePartitionState): InFlightRange[] {
  return runs.filter(isDeadLetterDue);
}

function isDeadLetterDue({ state, transition }: InFlightRange): boolean {
  return state === DeliveryState.ARCHIVING && transition === null;
}

/** Archives the records in `ranges`, whose dead letters are written. Returns the state batches to persist. */
export function archiveDeadLetters(
  partition: SharePartitionState,
  ranges: readonly Pick<InFlightRange, 'firstOffset' | 'lastOffset'>[],
): StateBatch[] {
  const done: InFlightRange[] = [];
  partition.runs = changeRanges(partition.runs, ranges, (run) => {
    assert(isDeadLetterDue(run), 'a dead letter is written only for an archiving record');
    done.push(archived(run));
    return done.at(-1)!;
  });
  dropDone(partition);
  return stateBatchesOf(done);
}

/**
 * Advances the start offset past the leading records that are acknowledged or archived. It stops at records whose
 * acknowledgement is still being persisted.
 */
export function dropDone(partition: SharePartitionState): void {
  const end = partition.runs.findIndex((run) => !isDone(run) || run.transition !== null);
  const doneRuns = end === -1 ? partition.runs.length : end;
  if (doneRuns === 0) return;
  const last = partition.runs[doneRuns - 1];
  assert(last !== undefined);
  partition.startOffset = last.lastOffset + 1;
  partition.runs = partition.runs.slice(doneRuns);
}
