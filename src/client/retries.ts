/** Retries of retriable failures: for how long, and how soon. */
import { nowMs } from '../platform/real-time.ts';
import { sleep } from '../platform/timers.ts';
import { ErrorCode, isRetriable } from '../protocol/error-codes.ts';
import { KafkaError, LostBrokerError } from './kafka-error.ts';

const RETRY_MS = 30_000;
/** `retry.backoff.ms` of Kafka's clients. */
export const RETRY_BACKOFF_MS = 100;
/** The number of attempts for a request whose response has a retriable error code. */
const RETRIES_MAX = 20;
/** A broker reports a topic as missing to the request that creates it, and usually has it a few milliseconds later. */
export const CREATION_BACKOFFS_MS: readonly number[] = [1, 4, 15, 40];
export const TOPIC_BACKOFFS_MS: readonly number[] = [
  ...CREATION_BACKOFFS_MS,
  ...Array<number>(RETRIES_MAX).fill(RETRY_BACKOFF_MS),
];

type Closable = { readonly isOpen: boolean };

/** The time that one operation may spend on retries, counted from its first failure. */
export class RetryBudget {
  private readonly client: Closable;
  private readonly retryMs: number;
  private firstFailureAtMs: number | null = null;

  constructor(client: Closable, retryMs: number = RETRY_MS) {
    this.client = client;
    this.retryMs = retryMs;
  }

  /** The time since the first failure. */
  get spentMs(): number {
    return this.firstFailureAtMs === null ? 0 : nowMs() - this.firstFailureAtMs;
  }

  /** Records a failure and returns whether the operation should be retried. */
  allowsRetry(error: unknown): boolean {
    this.firstFailureAtMs ??= nowMs();
    const isTemporary = error instanceof KafkaError && error.retriable;
    return isTemporary && this.client.isOpen && this.spentMs < this.retryMs;
  }
}

/** Repeats `attempt` while it throws a retriable `KafkaError`, for up to `retryMs` (default: 30 s). */
export function withRetries<Result>(
  client: Closable,
  attempt: () => Promise<Result>,
  retryMs?: number,
): Promise<Result> {
  const budget = new RetryBudget(client, retryMs);
  return retryWhile((error) => budget.allowsRetry(error), RETRY_BACKOFF_MS, attempt);
}

/** Repeats `attempt` every `delayMs` while it throws an error for which `shouldRetry` returns true. */
export async function retryWhile<Result>(
  shouldRetry: (error: unknown) => boolean,
  delayMs: number,
  attempt: () => Promise<Result>,
): Promise<Result> {
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (!shouldRetry(error)) throw error;
    }
    await sleep(delayMs);
  }
}

/**
 * Repeats a request for about two seconds while its error code is retriable or its broker is lost, as in a
 * rolling restart. Returns the last response.
 */
export async function retry<Response>(
  ask: () => Promise<Response>,
  errorOf: (response: Response) => number,
): Promise<Response> {
  const endMs = nowMs() + RETRIES_MAX * RETRY_BACKOFF_MS;
  for (let tries = 1; ; tries++) {
    try {
      const response = await ask();
      const errorCode = errorOf(response);
      if (errorCode === ErrorCode.NONE || !isRetriable(errorCode) || tries >= RETRIES_MAX) {
        return response;
      }
    } catch (error) {
      if (!(error instanceof LostBrokerError) || nowMs() >= endMs) throw error;
    }
    await sleep(RETRY_BACKOFF_MS);
  }
}
