/**
 * Tracks the logs whose retention or compaction is due after a test has moved the clock, and repeats both until none is left.
 * Only records from before the jump count, so that busy producers cannot prolong the wait.
 */
import type { LogCleaner } from '../cleaner/log-cleaner.ts';
import type { Log } from '../log.ts';
import type { LogStore } from '../state/log-store.ts';
import type { Task } from '../tasks/task.ts';
import { Cost } from '../tasks/tick-budget.ts';
import { findDueSegments } from './retention.ts';

/** The checks that follow each other at once. Later ones wait for a slow disk, each twice as long as the last. */
const QUICK_CHECKS = 4;
const DELAY_MS_MAX = 5000;

export class ClockCatchUp {
  /** The logs that may have due work, with their end offsets at the jump. */
  readonly endOffsets: Map<Log, number> = new Map();
  private readonly store: LogStore;
  private readonly cleaner: LogCleaner;
  /** The checks since the remaining logs last changed. `state` is a sum of their offsets. */
  private checkCount = 0;
  private state = 0;

  constructor(store: LogStore, cleaner: LogCleaner) {
    this.store = store;
    this.cleaner = cleaner;
  }

  begin(logs: Iterable<Log>): void {
    this.checkCount = 0;
    for (const log of logs) {
      const isEmpty = log.segments.first.baseOffset === log.logEndOffset;
      if (!log.isMetadataLog && !isEmpty) this.endOffsets.set(log, log.logEndOffset);
    }
  }

  /** Drops the logs that have no due work. Returns the delay until the others should be tried again. */
  *check(): Task<number> {
    const { endOffsets } = this;
    let state = 0;
    for (const [log, endOffset] of endOffsets) {
      if (this.isBehind(log, endOffset))
        state += log.segments.first.baseOffset + log.cleanedEndOffset + 2;
      else endOffsets.delete(log);
      yield (1 + log.segments.count) * Cost.visit;
    }
    this.checkCount = state === this.state ? this.checkCount + 1 : 0;
    this.state = state;
    const slowCount = this.checkCount - QUICK_CHECKS;
    return slowCount < 0 ? 0 : Math.min(2 ** slowCount, DELAY_MS_MAX);
  }

  private isBehind(log: Log, endOffset: number): boolean {
    const { store } = this;
    if (log.isDeleted || log.isOffline || log.segments.first.baseOffset >= endOffset) return false;
    if (log.isBeingRewritten || store.lateRolls.has(log.segments.active)) return true;
    store.retentionWaits = false;
    const { segments, needsRoll } = findDueSegments(log, store.wallMs, 1);
    if (segments.length > 0 || needsRoll || store.retentionWaits) return true;
    return this.cleaner.hasWorkBefore(log, endOffset);
  }
}
