import { clearTimeout, setTimeout } from '../platform/real-time.ts';

/**
 * Waits for `work` for at most `timeoutMs`. Rejects if `work` rejects in time, and resolves on a timeout, without
 * cancelling the work.
 */
export function waitAtMost(work: Promise<unknown>, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, timeoutMs);
    work.finally(() => clearTimeout(timer)).then(() => resolve(), reject);
  });
}
