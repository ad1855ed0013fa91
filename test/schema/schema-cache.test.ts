import { expect, it, vi } from 'vitest';
import { SchemaCache } from '../../src/schema/schema-cache.ts';

const loaderOf = (textChars: number) => vi.fn(async () => ({ textChars }));

it('the schema cache loads a schema once for concurrent callers, and again after a failure', async () => {
  const cache = new SchemaCache();
  const load = loaderOf(10).mockRejectedValueOnce(new Error('no registry'));
  await expect(cache.get(1, load)).rejects.toThrow('no registry');
  const [first, second] = await Promise.all([cache.get(1, load), cache.get(1, load)]);
  expect(second).toBe(first);
  expect(cache.get(1, load)).toBe(first);
  expect(load).toHaveBeenCalledTimes(2);
});

it('the schema cache keeps many small schemas, but only a few large ones', async () => {
  const keepsFirst = async (chars: number): Promise<boolean> => {
    const cache = new SchemaCache();
    for (let id = 0; id <= 100; id++) await cache.get(id, loaderOf(chars));
    return cache.peek(0) !== undefined;
  };
  expect([await keepsFirst(1000), await keepsFirst(150_000)]).toEqual([true, false]);
});
