import { expect, it } from 'vitest';
import { backoffMs } from '../../src/base/backoff.ts';

it('doubles the delay with each failure, and stays at the maximum', () => {
  const backoff = { initialMs: 100, maxMs: 500 };
  const delays = [1, 2, 3, 4, 5000].map((failures) => backoffMs(backoff, failures));
  expect(delays).toEqual([100, 200, 400, 500, 500]);
});
