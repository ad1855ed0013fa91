/** The directory lock on a system that has `ps` but no /proc. */
import { spawn } from 'node:child_process';
import { readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { checkNotInUse, lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  return {
    ...fs,
    readFileSync: (...args: Parameters<typeof fs.readFileSync>): unknown => {
      if (!String(args[0]).startsWith('/proc/')) return fs.readFileSync(...args);
      throw Object.assign(new Error('ENOENT'), { code: 'ENOENT' });
    },
  };
});

/** Creates a directory whose lock names a new, suspended process. */
async function lockForSuspendedProcess() {
  const directory = temporaryDirectory();
  const path = join(directory, '.lock');
  const other = spawn(process.execPath, ['-e', 'process.stdin.resume()']);
  onTestFinished(() => {
    other.kill('SIGKILL');
  });
  other.kill('SIGSTOP');
  const locks = await lockDirectories([directory]);
  writeFileSync(path, readFileSync(path, 'utf8').replace(/^\d+/, String(other.pid)));
  locks.release();
  return { directory, path, refusal: `is in use by process ${other.pid}` };
}

describe('without /proc', () => {
  it('a suspended broker keeps its directory lock', async () => {
    const { directory, refusal } = await lockForSuspendedProcess();
    await expect(lockDirectories([directory])).rejects.toThrow(refusal);
  });

  it('a directory lock is stale if its process id now belongs to a newer process', async () => {
    const { directory, path, refusal } = await lockForSuspendedProcess();
    expect(() => checkNotInUse(directory)).toThrow(refusal);
    const anHourAgo = new Date(Date.now() - 3_600_000);
    utimesSync(path, anHourAgo, anHourAgo);
    expect(() => checkNotInUse(directory)).not.toThrow();
  });
});
