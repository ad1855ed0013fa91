/** Applies `max.retries`, `retry.backoff.ms` and `flush.timeout.ms` to the worker's retries, which have no limit. */
import { backoffMs } from '../../../base/backoff.ts';
import { nowMs } from '../../../platform/real-time.ts';
import { ConnectError, RetriableError } from '../../data/errors.ts';
import type { ElasticsearchConfig } from './elasticsearch-settings.ts';

const DELAY_MAX_MS = 24 * 3_600_000;

type Outage = {
  readonly error: RetriableError;
  readonly failureCount: number;
  readonly startMs: number;
  readonly retryAtMs: number;
};

export class RetryLimits {
  readonly #config: ElasticsearchConfig;
  #outage: Outage | null = null;

  constructor(config: ElasticsearchConfig) {
    this.#config = config;
  }

  /** Before the backoff has elapsed, it repeats the last error instead of waiting, so that the task can rebalance. */
  async run(attempt: () => Promise<void>): Promise<void> {
    if (this.#outage !== null && nowMs() < this.#outage.retryAtMs) throw this.#outage.error;
    const attemptMs = nowMs();
    try {
      await attempt();
      this.reset();
    } catch (error) {
      throw error instanceof RetriableError ? this.#count(error, attemptMs) : error;
    }
  }

  /** Starts counting again, because the server has accepted records. */
  reset(): void {
    this.#outage = null;
  }

  #count(error: RetriableError, attemptMs: number): ConnectError {
    const {
      'max.retries': retriesMax,
      'retry.backoff.ms': initialMs,
      'flush.timeout.ms': timeoutMs,
    } = this.#config;
    const failureCount = (this.#outage?.failureCount ?? 0) + 1;
    const startMs = this.#outage?.startMs ?? attemptMs;
    if (retriesMax !== null && failureCount > retriesMax)
      return new ConnectError(`max.retries=${retriesMax} is exhausted: ${error.message}`);
    if (timeoutMs !== null && nowMs() - startMs >= timeoutMs)
      return new ConnectError(`flush.timeout.ms=${timeoutMs} has elapsed: ${error.message}`);
    const delayMs = backoffMs(
      { initialMs, maxMs: DELAY_MAX_MS },
      retriesMax === null ? 1 : Math.min(failureCount, 64),
    );
    this.#outage = { error, failureCount, startMs, retryAtMs: nowMs() + delayMs };
    return error;
  }
}
