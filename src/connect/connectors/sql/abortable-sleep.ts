import { clearTimeout, setTimeout } from '../../../platform/real-time.ts';

/** Resolves after a delay, or as soon as the signal is aborted. */
export function abortableSleep(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      signal.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, signal.aborted ? 0 : Math.min(ms, 2 ** 31 - 1));
    signal.addEventListener('abort', end);
  });
}
