/**
 * Rate-limits warnings that any client can trigger, such as for a malformed request. The first few per minute are
 * logged as warnings and the rest at debug level. The next warning reports how many were suppressed.
 */
import { LogRateLimit } from './log-rate-limit.ts';
import type { BrokerLogger } from './logger.ts';

const WARNINGS_PER_MINUTE = 10;

export class RateLimitedWarnings {
  private readonly logger: BrokerLogger;
  private readonly limit: LogRateLimit;

  constructor(logger: BrokerLogger) {
    this.logger = logger;
    this.limit = new LogRateLimit(WARNINGS_PER_MINUTE);
  }

  /** Logs a warning, or a debug line if the limit is reached. `nowMs` is monotonic time. */
  warn(nowMs: number, message: string, fields: object): void {
    if (!this.limit.take(nowMs)) {
      this.logger.debug(message, fields);
      return;
    }
    const likeItBefore = this.limit.takeSuppressedCount();
    this.logger.warn(message, likeItBefore === 0 ? fields : { ...fields, likeItBefore });
  }
}
