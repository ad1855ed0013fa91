/** Limits the log lines of one kind per minute, so that a client that can trigger them at will cannot fill the disk. */

const MINUTE_MS = 60_000;

export class LogRateLimit {
  private readonly linesPerMinute: number;
  private minuteEndMs: number;
  private linesInMinute: number;
  private suppressedCount: number;

  constructor(linesPerMinute: number) {
    this.linesPerMinute = linesPerMinute;
    this.minuteEndMs = -Infinity;
    this.linesInMinute = 0;
    this.suppressedCount = 0;
  }

  /**
   * Counts one log line against the per-minute limit, and returns whether it may be written. `nowMs` is monotonic time.
   */
  take(nowMs: number): boolean {
    if (nowMs >= this.minuteEndMs) {
      this.minuteEndMs = nowMs + MINUTE_MS;
      this.linesInMinute = 0;
    }
    if (this.linesInMinute === this.linesPerMinute) {
      this.suppressedCount++;
      return false;
    }
    this.linesInMinute++;
    return true;
  }

  /** Returns the number of lines suppressed since the last call, to be reported in the next line. */
  takeSuppressedCount(): number {
    const { suppressedCount } = this;
    this.suppressedCount = 0;
    return suppressedCount;
  }
}
