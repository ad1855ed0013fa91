import { expect, it } from 'vitest';
import { IdlePace } from '../../../../src/connect/worker/tasks/idle-pace.ts';

it('only the idle tasks of a large worker wait longer', () => {
  const delayOf = (taskCount: number, busyAtMs: number) =>
    Object.assign(new IdlePace(), { taskCount }).delayMs(busyAtMs, 50);
  expect([delayOf(8, -Infinity), delayOf(50, -Infinity), delayOf(500, Infinity)]).toEqual([
    50, 300, 50,
  ]);
  for (const taskCount of [500, 10_000]) {
    expect(delayOf(taskCount, -Infinity)).toBeGreaterThanOrEqual(3000);
    expect(delayOf(taskCount, -Infinity)).toBeLessThanOrEqual(3251);
  }
});

it("an idle sink's fetch is long only in a large worker, and ends within its session timeout", () => {
  const waitOf = (taskCount: number, sessionTimeoutMs: number) =>
    Object.assign(new IdlePace(), { taskCount }).fetchWaitMs(-Infinity, sessionTimeoutMs);
  expect([waitOf(50, 45_000), waitOf(500, 45_000), waitOf(500, 10_000)]).toEqual([
    900, 27_000, 10_000,
  ]);
});
