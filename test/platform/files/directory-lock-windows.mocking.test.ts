/** The directory lock where there is neither /dev/fd nor /proc, and where open files cannot be renamed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const refusals = vi.hoisted(() => ({ left: 0 }));

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const fail = (code: string): never => {
    throw Object.assign(new Error(code), { code });
  };
  return {
    ...fs,
    readdirSync: (path: string): unknown =>
      path === '/dev/fd' ? fail('ENOENT') : fs.readdirSync(path),
    readFileSync: (...args: Parameters<typeof fs.readFileSync>): unknown =>
      String(args[0]).startsWith('/proc/') ? fail('ENOENT') : fs.readFileSync(...args),
    renameSync: (from: string, to: string): void =>
      refusals.left-- > 0 ? fail('EPERM') : fs.renameSync(from, to),
  };
});

let directory = '';
beforeEach(() => {
  directory = temporaryDirectory();
});

it('a directory lock is denied to another thread, which has its own copy of the module', async () => {
  const locks = await lockDirectories([directory]);
  vi.resetModules();
  const other = await import('../../../src/platform/files/directory-lock.ts');
  await expect(other.lockDirectories([directory])).rejects.toThrow(
    `is in use by process ${process.pid}`,
  );
  locks.release();
  (await other.lockDirectories([directory])).release();
});

it('lockDirectories replaces a stale lock that a virus scanner has open for a moment', async () => {
  const path = join(directory, '.lock');
  writeFileSync(path, '999999999 1\n');
  refusals.left = 1;
  const locks = await lockDirectories([directory]);
  expect(readFileSync(path, 'utf8')).toMatch(new RegExp(`^${process.pid} `));
  locks.release();
});
