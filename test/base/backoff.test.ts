import { expect, it } from 'vitest';
import { backoffMs } from '../../src/base/backoff.ts';

it('doubles the delay with each failure, and stays at the maximum', () => {
  const backoff = { initialMs: 100, maxMs: 500 };
  const delays = [1, 2, 3, 4, 5000].map((failures) => backoffMs(backoff, failures));
  expect(delays).toEqual([100, 200, 400, 500, 500]);
});

it('keeps a delay of 0 after any number of failures', () => {
  expect(backoffMs({ initialMs: 0, maxMs: 500 }, 5000)).toBe(0);
});
