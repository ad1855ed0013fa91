/** An exponential backoff without jitter: the delay starts at `initialMs`, and doubles with each failure up to `maxMs`. */
export type Backoff = { readonly initialMs: number; readonly maxMs: number };

/** Returns the delay after `failures` consecutive failures, counted from 1. */
export function backoffMs({ initialMs, maxMs }: Backoff, failures: number): number {
  // The power overflows after 1,024 failures, and 0 times Infinity is NaN.
  return initialMs === 0 ? 0 : Math.min(initialMs * 2 ** (failures - 1), maxMs);
}
