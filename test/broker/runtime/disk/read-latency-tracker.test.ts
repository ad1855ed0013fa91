import { describe, expect, it } from 'vitest';
import { ReadLatencyTracker } from '../../../../src/broker/runtime/disk/read-latency-tracker.ts';

/** Returns how many synchronous reads of `tookMs` it takes to switch to the thread pool. */
function readsUntilSlow(pace: ReadLatencyTracker, tookMs: number, countMax = 10_000): number {
  for (let count = 0; count < countMax; count++) {
    if (!pace.isFast) return count;
    pace.onReadInLoop(tookMs);
  }
  return Infinity;
}

function readsUntilFast(pace: ReadLatencyTracker): number {
  let count = 0;
  for (; !pace.isFast; count++) pace.onReadInPool();
  return count;
}

describe('read latency tracking', () => {
  it('reads stay on the event loop while the page cache serves them, even if a single read is slow', () => {
    const pace = new ReadLatencyTracker();
    for (let i = 0; i < 1000; i++) {
      pace.onReadInLoop(i % 20 === 0 ? 10 : 0.15);
      expect(pace.isFast).toBe(true);
    }
  });

  it('reads move to the thread pool after a few slow ones, and return with exponential backoff', () => {
    const pace = new ReadLatencyTracker();
    expect(readsUntilSlow(pace, 10)).toBeLessThanOrEqual(2);
    let last = readsUntilFast(pace);
    for (let i = 0; i < 5; i++) {
      // One slow read is now enough to switch back.
      expect(readsUntilSlow(pace, 10)).toBe(1);
      const count = readsUntilFast(pace);
      expect(count).toBe(last * 2);
      last = count;
    }
  });

  it('the backoff is reset after many fast reads', () => {
    const pace = new ReadLatencyTracker();
    readsUntilSlow(pace, 100);
    const first = readsUntilFast(pace);
    readsUntilSlow(pace, 100);
    readsUntilFast(pace);
    expect(readsUntilSlow(pace, 0.1)).toBe(Infinity);
    readsUntilSlow(pace, 100);
    expect(readsUntilFast(pace)).toBe(first);
  });
});
