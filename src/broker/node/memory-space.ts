/**
 * Keeps the data of a broker with `odradek.memory` within its limit. At the limit, only the records of producers
 * are rejected. Replication, commits, transaction markers and metadata go on, because they are needed to consume and delete.
 *
 * Near the limit, deleted data does not wait for `log.retention.check.interval.ms` and `file.delete.delay.ms`.
 */
import type { RateLimitedWarnings } from '../../base/rate-limited-warnings.ts';
import type { DiskSpace } from '../log/disk.ts';
import type { LogManager } from '../log/manager/log-manager.ts';

const RECLAIM_INTERVAL_MS = 500;
const NEARLY_FULL = 3 / 4;
/** The limit for one tick. */
const ROLLS_MAX = 100;

export class MemorySpace {
  /** The error message for a rejected batch. */
  readonly fullMessage: string;
  nextDeadlineMs: number = Infinity;
  private readonly space: DiskSpace;
  private readonly logs: LogManager;
  private readonly warnings: RateLimitedWarnings;

  constructor(space: DiskSpace, logs: LogManager, warnings: RateLimitedWarnings) {
    this.space = space;
    this.logs = logs;
    this.warnings = warnings;
    this.fullMessage = space.isFixed
      ? `the broker's memory is full: its data has reached odradek.memory.bytes (${space.measureLimit()}). ` +
        'Delete topics or records, raise that limit, or use a data directory'
      : "the broker's memory is full: its container or machine has almost no memory left. " +
        'Delete topics or records, add memory, use a data directory, or set odradek.memory.bytes';
  }

  /** Returns whether a producer may append records. */
  hasRoom(nowMs: number): boolean {
    const fraction = this.check(nowMs);
    // A producer can fill the rest before the next interval, and would not retry its error.
    if (fraction >= NEARLY_FULL) this.logs.removeDeleted(nowMs);
    return fraction < 1;
  }

  /** Starts to reclaim memory if it is nearly full. Returns the used fraction. */
  check(nowMs: number): number {
    const fraction = this.usedFraction();
    if (fraction >= NEARLY_FULL && this.nextDeadlineMs === Infinity) this.nextDeadlineMs = nowMs;
    return fraction;
  }

  onRejected(nowMs: number): void {
    this.warnings.warn(nowMs, this.fullMessage, {});
  }

  advance(nowMs: number, wallMs: number): void {
    if (nowMs < this.nextDeadlineMs) return;
    this.nextDeadlineMs = Infinity;
    if (this.usedFraction() < NEARLY_FULL) return;
    this.nextDeadlineMs = nowMs + RECLAIM_INTERVAL_MS;
    this.rollDeletedSegments(wallMs);
    this.logs.onClockSet(nowMs);
    this.logs.removeDeleted(nowMs);
  }

  /** Retention never removes an active segment for the records that DeleteRecords has deleted from it. */
  private rollDeletedSegments(wallMs: number): void {
    let count = 0;
    for (const log of this.logs.logs()) {
      if (log.isOffline || log.logStartOffset <= log.segments.active.baseOffset) continue;
      log.roll(wallMs);
      if (++count === ROLLS_MAX) return;
    }
  }

  private usedFraction(): number {
    return this.space.measure() / this.space.measureLimit();
  }
}
