import { afterEach, expect, it, vi } from 'vitest';

afterEach(() => vi.unstubAllEnvs());

it.each([
  ['SEEDS', '10k'],
  ['SEEDS', '0'],
  ['SEEDS', ''],
  ['SEED', '12x'],
])('rejects %s=%s instead of running no seeds or the wrong ones', async (name, text) => {
  vi.stubEnv(name, text);
  vi.resetModules();
  await expect(import('./tier.ts')).rejects.toThrow(`${name} must be an integer`);
});
