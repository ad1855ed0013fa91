/**
 * The deadline of one helper call. The Kafka client retries with its own budgets, which can add up to minutes while a
 * cluster is unavailable, so every call races this deadline and does not rely on the client's timeouts.
 */
import { clearTimeout, nowMs, setTimeout } from '../platform/real-time.ts';
import { TIMER_MAX_MS } from '../platform/timers.ts';

/** The result of a race that the deadline has won. */
export const TIMED_OUT: unique symbol = Symbol('timed out');

/** How long work that is in flight at the deadline may still take. */
const GRACE_MS = 250;
/**
 * The minimum time that the brokers get to respond at all. With it, a very short timeout means "check once" and
 * reports the real state.
 */
const FIRST_RESPONSE_MS = 1250;
/**
 * The grace period is counted in steps of this length and not by the clock, because a stalled event loop also stalls a
 * broker in this process.
 */
const STEP_MS = 25;

export class Deadline {
  /** Resolves after the deadline has won a race. */
  readonly abandoned: Promise<void>;
  /** What the work waits for, if it can tell. The timeout error names it. */
  state: string | null = null;
  private onAbandoned: () => void = () => {};
  private readonly atMs: number;
  /** The remaining grace period. It starts to run at the deadline. */
  private graceMs: number;

  constructor(timeoutMs: number) {
    this.abandoned = new Promise((resolve) => {
      this.onAbandoned = resolve;
    });
    this.atMs = nowMs() + timeoutMs;
    this.graceMs = Math.max(GRACE_MS, FIRST_RESPONSE_MS - timeoutMs);
  }

  get remainingMs(): number {
    return Math.max(0, this.atMs - nowMs());
  }

  /** Whether the deadline has won a race. Abandoned work checks this before it changes anything. */
  get isAbandoned(): boolean {
    return this.graceMs <= 0;
  }

  /** Records that a large read or write has advanced. A transfer that keeps advancing is not cut off. */
  noteProgress(): void {
    if (!this.isAbandoned) this.graceMs = FIRST_RESPONSE_MS;
  }

  /**
   * Resolves to the result of `work`, or to `TIMED_OUT` shortly after the deadline. The race keeps the process alive,
   * and does not cancel the work.
   */
  race<Result>(work: Promise<Result>): Promise<Result | typeof TIMED_OUT> {
    return new Promise((resolve, reject) => {
      const nextStep = (): NodeJS.Timeout =>
        setTimeout(step, Math.min(Math.max(this.remainingMs, STEP_MS), TIMER_MAX_MS));
      const step = (): void => {
        if (this.remainingMs === 0) this.graceMs -= STEP_MS;
        if (this.isAbandoned) {
          resolve(TIMED_OUT);
          this.onAbandoned();
        } else timer = nextStep();
      };
      let timer = nextStep();
      work.finally(() => clearTimeout(timer)).then(resolve, reject);
    });
  }
}
