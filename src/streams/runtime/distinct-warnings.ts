import { nowMs } from '../../platform/real-time.ts';
import type { Logger } from '../api/running-application.ts';

const PERIOD_MS = 10_000;
const WARNINGS_PER_PERIOD_MAX = 20;

/**
 * Logs each message once in a period, and at most 20 different ones, so that a topic full of bad records or an outage cannot
 * flood the log. The broker's `RateLimitedWarnings` does not fit: it lets the repeats of one message crowd out the others, and
 * needs a debug level, which an application's logger lacks.
 */
export class DistinctWarnings {
  private readonly logger: Logger;
  private readonly logged: Set<string> = new Set();
  private periodEndMs = 0;
  private omittedCount = 0;
  private isClosed = false;

  constructor(logger: Logger) {
    this.logger = logger;
  }

  readonly add = (message: string): void => {
    if (this.isClosed) return;
    if (nowMs() >= this.periodEndMs) this.endPeriod();
    if (this.logged.has(message)) return;
    if (this.logged.size >= WARNINGS_PER_PERIOD_MAX) {
      this.omittedCount++;
      return;
    }
    this.logged.add(message);
    this.logger.warn(message);
  };

  close(): void {
    this.endPeriod();
    this.isClosed = true;
  }

  private endPeriod(): void {
    if (this.omittedCount > 0) this.logger.warn(`${this.omittedCount} more warnings were omitted`);
    this.omittedCount = 0;
    this.logged.clear();
    this.periodEndMs = nowMs() + PERIOD_MS;
  }
}
