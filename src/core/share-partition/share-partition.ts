/**
 * One partition as one share group reads it (SharePartition, KIP-932): which records are with whom and until when,
 * which are done, and which may be given out.
 *
 * What a consumer says of its records is first noted, then stored with the share coordinator, and holds when that has
 * been done (`complete`); until then nobody else is given them. A time-out or the end of a member frees records at
 * once: should that not be stored, they are given out again after a restart, as if it had never been.
 *
 * Invariants: `runs` reaches from `startOffset` to `nextOffset` without a gap; the first run is not done, unless its
 * state is being stored; an acquired record has one member, whose lock ends.
 */
import { assert } from '../../base/assert.ts';
import type { StateBatch } from '../share-state/state-batches.ts';
import {
  addRun,
  changeRanges,
  countOf,
  DeliveryState,
  isDone,
  isFree,
  type Run,
  stateBatchesOf,
  type Transition,
} from './deliveries.ts';

export type SharePartitionConfig = {
  /** `group.share.partition.max.record.locks`: between the start and the last record given out. */
  readonly inFlightMax: number;
  readonly deliveryCountMax: number;
  readonly lockMs: number;
  /** `share.renew.acknowledge.enable` (KIP-1222). */
  readonly isRenewEnabled: boolean;
};

export type SharePartitionState = {
  startOffset: number;
  /** The first that nobody has been given. */
  nextOffset: number;
  runs: readonly Run[];
  nextTransitionId: number;
};

/** What the share coordinator has said. */
export function newSharePartition(
  startOffset: number,
  stateBatches: readonly StateBatch[],
): SharePartitionState {
  const runs: Run[] = [];
  let nextOffset = startOffset;
  const add = (firstOffset: number, lastOffset: number, state: number, count: number): void => {
    const batchRecords = lastOffset - firstOffset + 1;
    addRun(runs, {
      firstOffset,
      lastOffset,
      state: state as DeliveryState,
      deliveryCount: count,
      batchRecords,
      ...FREE,
    });
  };
  for (const { firstOffset, lastOffset, deliveryState, deliveryCount } of stateBatches) {
    // Who had these had not said anything of them yet: they are given out again.
    if (firstOffset > nextOffset) add(nextOffset, firstOffset - 1, DeliveryState.AVAILABLE, 0);
    add(firstOffset, lastOffset, deliveryState, deliveryCount);
    nextOffset = lastOffset + 1;
  }
  const partition = { startOffset, nextOffset, runs, nextTransitionId: 1 };
  dropDone(partition);
  return partition;
}

const FREE = { memberId: '', lockedUntilMs: Infinity, transition: null } as const;

/** Where to read for whoever comes next; null: everything that may be given out is with somebody. */
export function fetchOffset(
  partition: SharePartitionState,
  { inFlightMax }: SharePartitionConfig,
): number | null {
  const free = partition.runs.find(isFree);
  if (free !== undefined) return free.firstOffset;
  return partition.nextOffset - partition.startOffset < inFlightMax ? partition.nextOffset : null;
}

/** The log begins later now: what was before is gone, whoever has it. */
export function moveStart(partition: SharePartitionState, logStartOffset: number): void {
  if (logStartOffset <= partition.startOffset) return;
  partition.startOffset = logStartOffset;
  partition.nextOffset = Math.max(partition.nextOffset, logStartOffset);
  partition.runs = partition.runs
    .filter(({ lastOffset }) => lastOffset >= logStartOffset)
    .map((run) =>
      run.firstOffset >= logStartOffset ? run : { ...run, firstOffset: logStartOffset },
    );
  dropDone(partition);
}

/** Compaction has removed these records: nobody can be given them. */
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

export function archived(run: Run): Run {
  return { ...run, ...FREE, state: DeliveryState.ARCHIVED };
}

/** Free again, or done with when they have been tried often enough. */
export function released(run: Run, { deliveryCountMax }: SharePartitionConfig): Run {
  const isSpent = run.deliveryCount >= deliveryCountMax;
  const state = isSpent ? DeliveryState.ARCHIVED : DeliveryState.AVAILABLE;
  return { ...run, ...FREE, state };
}

/** What is stored with a change: from the start on so many records need nothing more. */
export function doneCount({ runs }: SharePartitionState): number {
  let count = 0;
  for (const run of runs) if (isDone(run)) count += countOf(run);
  return count;
}

/** Locks that have ended. Returns what is to be stored of them. */
export function expireLocks(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  nowMs: number,
): StateBatch[] {
  return free(partition, config, ({ lockedUntilMs }) => lockedUntilMs <= nowMs);
}

/** A member has gone. Returns what is to be stored. */
export function releaseMember(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  memberId: string,
): StateBatch[] {
  return free(partition, config, (run) => run.memberId === memberId);
}

function free(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  isMeant: (run: Run) => boolean,
): StateBatch[] {
  const freed: Run[] = [];
  const runs: Run[] = [];
  for (const run of partition.runs) {
    if (run.state === DeliveryState.ACQUIRED && isMeant(run)) {
      const next = released(run, config);
      freed.push(next);
      addRun(runs, next);
    } else {
      addRun(runs, run);
    }
  }
  partition.runs = runs;
  dropDone(partition);
  return stateBatchesOf(freed);
}

export function nextLockEndMs({ runs }: SharePartitionState): number {
  let atMs = Infinity;
  for (const { lockedUntilMs } of runs) atMs = Math.min(atMs, lockedUntilMs);
  return atMs;
}

/** What `acknowledge` has begun is stored, or could not be: then it is as before, unless the lock has ended meanwhile. */
export function complete(
  partition: SharePartitionState,
  config: SharePartitionConfig,
  transitionId: number,
  isStored: boolean,
  nowMs: number,
): void {
  const runs: Run[] = [];
  for (const run of partition.runs) {
    const { transition } = run;
    if (transition?.id !== transitionId) addRun(runs, run);
    else if (isStored) addRun(runs, { ...run, transition: null });
    else addRun(runs, takenBack(run, transition, config, nowMs));
  }
  partition.runs = runs;
  dropDone(partition);
}

function takenBack(
  run: Run,
  { memberId, lockedUntilMs }: Transition,
  config: SharePartitionConfig,
  nowMs: number,
): Run {
  const acquired = {
    ...run,
    state: DeliveryState.ACQUIRED,
    memberId,
    lockedUntilMs,
    transition: null,
  };
  return lockedUntilMs <= nowMs ? released(acquired, config) : acquired;
}

/** The start moves over everything that is done, and for whose state nobody waits. */
export function dropDone(partition: SharePartitionState): void {
  const end = partition.runs.findIndex((run) => !isDone(run) || run.transition !== null);
  const doneRuns = end === -1 ? partition.runs.length : end;
  if (doneRuns === 0) return;
  const last = partition.runs[doneRuns - 1];
  assert(last !== undefined);
  partition.startOffset = last.lastOffset + 1;
  partition.runs = partition.runs.slice(doneRuns);
}
