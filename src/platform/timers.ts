/** Waits on real time. `node:timers/promises` does not fit, because a test's fake timers can replace it. */
import { clearTimeout, setImmediate, setTimeout } from './real-time.ts';

/** The longest delay that `setTimeout` supports. Node fires a timer with a longer delay immediately. */
export const TIMER_MAX_MS: number = 2 ** 31 - 1;

/** Resolves after the delay, or as soon as the signal is aborted. It never rejects. */
export function sleep(delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : Math.min(delayMs, TIMER_MAX_MS));
    signal?.addEventListener('abort', end);
  });
}

/**
 * Waits for `work` for at most `timeoutMs`, and returns whether it finished in time. Rejects if `work` rejects in time.
 * A timeout does not cancel the work.
 */
export function waitAtMost(work: Promise<unknown>, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.min(timeoutMs, TIMER_MAX_MS), false);
    work.finally(() => clearTimeout(timer)).then(() => resolve(true), reject);
  });
}

/** Lets the event loop serve sockets, timers and other tasks. */
export function yieldToEventLoop(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
