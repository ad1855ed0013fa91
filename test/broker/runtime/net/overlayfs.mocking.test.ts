/** The page cache on overlayfs, where cachestat succeeds and finds no page. Mounting one would need privileges. */
import { closeSync, ftruncateSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { HAS_LINUX_CALLS, loadLinuxCalls } from '../../../../src/broker/runtime/net/linux-calls.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';

type Koffi = { load(library: null): { func(prototype: string): unknown } };

vi.mock('../../../../src/base/load-package.ts', async (importOriginal) => {
  const { loadPackage } = await importOriginal<{ loadPackage(name: string): Koffi }>();
  return {
    loadPackage(name: string): Koffi {
      const libc = loadPackage(name).load(null);
      const func = (prototype: string): unknown =>
        prototype.includes(' syscall(') ? () => 0 : libc.func(prototype);
      return { load: () => ({ func }) };
    },
  };
});

const MIB = 1024 * 1024;

it(
  HAS_LINUX_CALLS ? 'written pages count as cached, and others do not' : 'the calls need Linux',
  () => {
    if (!HAS_LINUX_CALLS) return expect(loadLinuxCalls).toThrow();
    const path = join(temporaryDirectory(), 'segment');
    const file = openSync(path, 'w+');
    onTestFinished(() => closeSync(file));
    writeSync(file, Buffer.alloc(4 * MIB, 'a'));
    ftruncateSync(file, 64 * MIB);
    const { isCached } = loadLinuxCalls();
    expect(isCached(file, 4000, MIB)).toBe(true);
    expect(isCached(file, 4 * MIB - 1, 1)).toBe(true);
    expect(isCached(file, 4 * MIB - 1, 2)).toBe(false);
    expect(isCached(file, 32 * MIB, MIB)).toBe(false);
    expect(readFileSync('/proc/self/maps', 'utf8')).not.toContain(path);
  },
);
