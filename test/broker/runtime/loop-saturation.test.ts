import { expect, it } from 'vitest';
import { LoopSaturation } from '../../../src/broker/runtime/loop-saturation.ts';

/** A share of a core. For the rest of the time, the loop waits for events, unless `waitsForCore` says otherwise. */
type Window = number | { readonly runs: number; readonly waitsForCore: number };

/** Returns the result after each window. */
function resultsOf(
  windows: Window[],
  sizeBytes = 2e6,
  coreCount = 2,
  endUtilization?: number,
): boolean[] {
  let [nowMs, activeMs, cpuMs] = [0, 0, 0];
  const saturation = new LoopSaturation({
    ...(endUtilization === undefined ? {} : { endUtilization }),
    gauges: {
      nowMs: () => nowMs,
      activeMs: () => activeMs,
      threadCpuMs: () => cpuMs,
      coreCount: () => coreCount,
    },
  });
  saturation.note(0);
  return windows.map((it) => {
    const { runs, waitsForCore } = typeof it === 'number' ? { runs: it, waitsForCore: 0 } : it;
    nowMs += 50;
    activeMs += 50 * (runs + waitsForCore);
    cpuMs += 50 * runs;
    return saturation.note(sizeBytes);
  });
}

it('asks for a second thread from 90 % of a core until below 50 %', () => {
  expect(resultsOf([0.8, 0.95, 0.6, 0.4, 0.6, 1])).toEqual([false, true, true, false, false, true]);
});

it('asks for a second thread if a client takes turns with the loop on its core', () => {
  expect(resultsOf([{ runs: 0.7, waitsForCore: 0.3 }])).toEqual([true]);
});

it.each([
  ['has time to wait for events', { runs: 0.7, waitsForCore: 0.1 }],
  ['gets only half of a core', { runs: 0.5, waitsForCore: 0.5 }],
])('asks for no second thread if the loop %s', (_, window) => {
  expect(resultsOf([window, window])).toEqual([false, false]);
});

it('asks for no second thread if other work keeps the loop busy', () => {
  expect(resultsOf([1, 1], 600_000)).toEqual([false, false]);
});

it('asks for no second thread on one core', () => {
  expect(resultsOf([1, 1], 2e6, 1)).toEqual([false, false]);
});

it('ends the help at the given utilization', () => {
  expect(resultsOf([1, 0.3, 0.1], 2e6, 2, 0.2)).toEqual([true, true, false]);
});
