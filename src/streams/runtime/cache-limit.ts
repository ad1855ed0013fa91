/**
 * Limits the record caches of a topology that has async steps.
 *
 * A commit flushes the caches, and waits for the async calls that the flushed updates start. Without a limit, the
 * updates of a backlog can take longer than the transaction timeout or the rebalance timeout, in which case the
 * instance rolls back and repeats the same work forever. The limit starts small and at most doubles with each commit.
 */

const LIMIT_BYTES_MIN = 4096;
/** The time that a flush may take in addition to the slowest possible call of each async step. */
const FLUSH_MS = 1000;

export class CacheLimit {
  /** The instance commits as soon as its caches take more memory than this. */
  bytes: number;
  private readonly targetMs: number;

  /** @param asyncStepsMs The longest time that one record can spend in async steps, or 0 if there are none. */
  constructor(asyncStepsMs: number) {
    this.bytes = asyncStepsMs === 0 ? Infinity : LIMIT_BYTES_MIN;
    this.targetMs = asyncStepsMs + FLUSH_MS;
  }

  /** Adapts the limit to the speed of the latest flush. */
  adapt(flushedBytes: number, flushMs: number): void {
    if (this.bytes === Infinity || flushedBytes <= 0) return;
    const feasibleBytes = (flushedBytes * this.targetMs) / flushMs;
    const grownBytes = Math.max(this.bytes, 2 * flushedBytes);
    this.bytes = Math.max(LIMIT_BYTES_MIN, Math.min(feasibleBytes, grownBytes));
  }
}
