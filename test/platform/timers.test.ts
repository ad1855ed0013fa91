import { getEventListeners } from 'node:events';
import { expect, it } from 'vitest';
import { sleep, waitAtMost } from '../../src/platform/timers.ts';

it('sleeps beyond the range of a timer until the signal is aborted', async () => {
  const controller = new AbortController();
  const sleeping = sleep(Infinity, controller.signal);
  expect(await waitAtMost(sleeping, 20)).toBe(false);
  controller.abort();
  await sleeping;
  await sleep(Infinity, controller.signal);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
});

it('waits for work with a timeout beyond the range of a timer', async () => {
  expect(await waitAtMost(sleep(20), 2 ** 31)).toBe(true);
  await expect(waitAtMost(Promise.reject(new Error('failed')), 2 ** 31)).rejects.toThrow('failed');
});
