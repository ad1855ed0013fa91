import { expect, it, vi } from 'vitest';
import { SchemaCache } from '../../src/schema/schema-cache.ts';

const loaderOf = (chars: number) =>
  vi.fn(async () => ({ stored: { schema: 'x'.repeat(chars) }, references: [] }));

it('the schema cache loads a schema once for concurrent callers, and again after a failure', async () => {
  const cache = new SchemaCache<string>();
  const load = loaderOf(10).mockRejectedValueOnce(new Error('no registry'));
  const get = () => cache.get('1', load, () => 'codec');
  await expect(get()).rejects.toThrow('no registry');
  expect([...(await Promise.all([get(), get()])), await get()]).toEqual([
    'codec',
    'codec',
    'codec',
  ]);
  expect(load).toHaveBeenCalledTimes(2);
});

it('the schema cache keeps many small schemas, but only a few large ones', async () => {
  const loadsOfFirst = async (chars: number): Promise<number> => {
    const [cache, first] = [new SchemaCache<number>(), loaderOf(chars)];
    await cache.get('first', first, () => 0);
    for (let i = 0; i < 100; i++) await cache.get(`${i}`, loaderOf(chars), () => i);
    await cache.get('first', first, () => 0);
    return first.mock.calls.length;
  };
  expect([await loadsOfFirst(1000), await loadsOfFirst(150_000)]).toEqual([1, 2]);
});
