import { expect, it } from 'vitest';
import { until, untilSucceeds } from './until.js';

it('until resolves to the first truthy value', async () => {
  const values = [null, 0, 'found', 'later'];
  expect(await until('a value', 60_000, () => values.shift(), 1)).toBe('found');
});

it('until fails at the deadline with what it waited for and the last value', async () => {
  let count = 0;
  const what = (): string => `a leader (${count > 0 ? 'polled' : 'not polled'})`;
  await expect(until(what, 5, () => void count++, 1)).rejects.toThrow(
    'timed out after 5 ms waiting for a leader (polled); last value: undefined',
  );
});

it('until does not retry an error', async () => {
  const error = new Error('the broker has exited');
  await expect(until('a leader', 5, () => Promise.reject(error))).rejects.toBe(error);
});

it('untilSucceeds retries errors, and fails at the deadline with the last one', async () => {
  let count = 0;
  const third = async (): Promise<number> =>
    ++count < 3 ? Promise.reject(new Error('no')) : count;
  expect(await untilSucceeds('a port', 60_000, third, 1)).toBe(3);
  const cause = new Error('refused');
  await expect(untilSucceeds('a port', 5, () => Promise.reject(cause), 1)).rejects.toMatchObject({
    message: 'timed out after 5 ms waiting for a port; last error: Error: refused',
    cause,
  });
});
