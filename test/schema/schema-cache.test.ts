import { expect, it, vi } from 'vitest';
import { SchemaCache } from '../../src/schema/schema-cache.ts';
import { SchemaChecks } from '../../src/schema/schema-checks.ts';

const loaderOf = (textChars: number) => vi.fn(async () => ({ textChars }));
const agrees = async () => true;

it('the schema cache loads a schema once for concurrent callers, and again after a failure', async () => {
  const cache = new SchemaCache();
  const load = loaderOf(10).mockRejectedValueOnce(new Error('no registry'));
  await expect(cache.get(1, load, agrees)).rejects.toThrow('no registry');
  const [first, second] = await Promise.all([
    cache.get(1, load, agrees),
    cache.get(1, load, agrees),
  ]);
  expect(second).toBe(first);
  expect(cache.get(1, load, agrees)).toBe(first);
  expect(load).toHaveBeenCalledTimes(2);
});

it('the schema cache keeps many small schemas, but only a few large ones', async () => {
  const keepsFirst = async (chars: number): Promise<boolean> => {
    const cache = new SchemaCache();
    for (let id = 0; id <= 100; id++) await cache.get(id, loaderOf(chars), agrees);
    return cache.peek(0) !== undefined;
  };
  expect([await keepsFirst(1000), await keepsFirst(150_000)]).toEqual([true, false]);
});

async function cacheWithClock(count: number) {
  const clock = { ms: 0 };
  const cache = new SchemaCache({ checks: new SchemaChecks({ now: () => clock.ms }) });
  const [load, confirm] = [loaderOf(10), vi.fn(agrees)];
  const get = (id: number) => cache.get(id, load, confirm);
  for (let id = 0; id < count; id++) await get(id);
  return { clock, get, load, confirm };
}

it('the schemas in use take turns to be checked, and are not loaded again', async () => {
  const { clock, get, load, confirm } = await cacheWithClock(10);
  for (; clock.ms <= 100_000; clock.ms += 1000) for (let id = 0; id < 10; id++) await get(id);
  expect(confirm).toHaveBeenCalledTimes(20);
  expect(load).toHaveBeenCalledTimes(10);
});

it('a schema that has changed is loaded again, and the others are checked at once', async () => {
  const { clock, get, confirm } = await cacheWithClock(2);
  const before = [get(0), get(1)];
  clock.ms = 5000;
  confirm.mockResolvedValue(false);
  expect(await get(0)).not.toBe(before[0]);
  expect(await get(1)).not.toBe(before[1]);
});

it('cached schemas stay in use while the registry fails or is silent', async () => {
  const { clock, get, confirm } = await cacheWithClock(2);
  const before = [get(0), get(1)];
  clock.ms = 60_000;
  confirm.mockRejectedValueOnce(new Error('no registry')).mockReturnValue(new Promise(() => {}));
  expect(await get(0)).toBe(before[0]);
  expect(await get(1)).toBe(before[1]);
  clock.ms = 120_000;
  expect(get(0)).toBe(before[0]);
  expect(confirm).toHaveBeenCalledTimes(2);
});
