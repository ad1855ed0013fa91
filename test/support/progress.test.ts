import { expect, it } from 'vitest';
import { expectToReach, unlessFailed, waitUntil, watchForFailure } from './progress.ts';

it.each([
  [[undefined, 1], 2, 3],
  [['', 'a'], 'abc', 'ax'],
  [
    [[], [1]],
    [1, 2],
    [1, 2, 2],
  ],
])(
  'a wait passes over %j towards %j, and fails at the first sight of %j',
  async (early, right, wrong) => {
    const reach = (...values: unknown[]) => expectToReach(() => values.shift(), right);
    await reach(...early, right);
    await expect(reach(...early, wrong, right)).rejects.toMatchObject({ name: 'AssertionError' });
  },
);

it('a wait resolves to the first truthy value', async () => {
  const values = [null, '', 'found', 'later'];
  expect(await waitUntil(() => values.shift())).toBe('found');
});

it('a failed component ends the waits whose result is missing', async () => {
  watchForFailure(() => 'the task failed');
  await waitUntil(() => true);
  await expect(waitUntil(() => false)).rejects.toThrow('the task failed');
  await expect(unlessFailed(new Promise(() => {}))).rejects.toThrow('the task failed');
});
