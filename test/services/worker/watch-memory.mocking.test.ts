import { readFileSync } from 'node:fs';
import { afterEach, expect, it, vi } from 'vitest';
import { watchMemory } from '../../../src/services/worker/watch-memory.ts';

vi.mock('node:fs', () => ({ readFileSync: vi.fn() }));
afterEach(() => vi.restoreAllMocks());

it.each([
  { broker: 100, limit: 341 },
  { broker: 250, limit: 262 },
  { broker: 400, limit: 192 },
  { broker: 'unknown', limit: 341 },
])(
  'allows a service $limit of 512 MB if the broker holds $broker MB',
  async ({ broker, limit }) => {
    vi.mocked(readFileSync).mockImplementation(() => {
      if (typeof broker !== 'number') throw new Error('ENOENT');
      return `Name:\tnode\nRssAnon:\t  ${broker * 1024} kB\nRssFile:\t   46080 kB\n`;
    });
    let megabytes = limit - 2;
    vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => ++megabytes * 2 ** 20);
    const { cause } = await new Promise<{ cause: string }>((resolve) => watchMemory(512, resolve));
    expect(cause).toContain(`more than the ${limit} MB`);
    expect(megabytes).toBe(limit + 1);
  },
);

it('ends a service of constant size when the broker grows, and names the broker', async () => {
  let broker = 100;
  vi.mocked(readFileSync).mockImplementation(() => {
    broker += 50;
    return `RssAnon:\t${broker * 1024} kB\n`;
  });
  vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(270 * 2 ** 20);
  const { cause } = await new Promise<{ cause: string }>((resolve) => watchMemory(512, resolve));
  expect(cause).toMatch(/more than the 262 MB .* while the broker holds 250 MB/);
  expect(readFileSync).toHaveBeenLastCalledWith(`/proc/${process.ppid}/status`, 'latin1');
});
