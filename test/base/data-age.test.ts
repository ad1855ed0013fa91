import { expect, it } from 'vitest';
import { ageMs } from '../../src/base/data-age.ts';

it.each([
  ['without any', [], 90],
  ['what was there before', [{ fromMs: 20, toMs: 50 }], 60],
  ['what has come meanwhile', [{ fromMs: 0, toMs: 50 }], 50],
  ['what has come since', [{ fromMs: 0, toMs: 5 }], 90],
  ['one that the clock was set back in', [{ fromMs: 50, toMs: 20 }], 90],
  [
    'one after the other',
    [
      { fromMs: 20, toMs: 50 },
      { fromMs: 60, toMs: 70 },
    ],
    50,
  ],
])('ageMs excludes periods spent in a snapshot: %s', (_, standstills, expected) => {
  expect(ageMs(10, 100, standstills)).toBe(expected);
});
