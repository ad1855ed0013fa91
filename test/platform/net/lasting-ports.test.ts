import { expect, it } from 'vitest';
import { lastingRange } from '../../../src/platform/net/lasting-ports.ts';

it.each([
  ['32768\t60999\n', 10_000, 32_768],
  ['49152\t65535\n', 10_000, 32_768],
  ['15000\t61000\n', 10_000, 15_000],
  ['1024\t60999\n', 61_000, 65_536],
  ['2000\t3000\n', 10_000, 65_536],
  // These two leave no room, so only the claims protect a port.
  ['1024\t65535\n', 10_000, 32_768],
  ['10240\t65535\n', 10_000, 32_768],
  ['', 10_000, 32_768],
])('with the ephemeral range %j, ports are picked from %i to below %i', (range, first, end) => {
  expect(lastingRange(range)).toEqual({ first, end });
});
