/** `snapshot.save()` on a case-insensitive file system. */
import { readdirSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { startTestBroker } from '../../src/testing/index.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const existsSync = (path: string): boolean =>
    fs.existsSync(path) || fs.existsSync(path.replace(/[^/\\]*$/, (name) => name.toLowerCase()));
  return { ...fs, existsSync };
});

it('refuses topics that differ only in case, and writes nothing', async () => {
  const directory = temporaryDirectory();
  await using kafka = await startTestBroker();
  await kafka.produce('orders', { value: 'a' });
  const harmless = await kafka.snapshot();
  await kafka.produce('Orders', { value: 'b' });
  await expect((await kafka.snapshot()).save(directory)).rejects.toThrow(
    /partitions orders-0 and orders-0 differ only in case/i,
  );
  expect(readdirSync(directory)).toEqual([]);
  await harmless.save(directory);
  expect(readdirSync(directory)).toContain('orders-0');
});
