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
