/**
 * Connections use up all file descriptors, including each one that a file releases. The store must keep working with
 * the descriptors that it has, and must still write its checkpoints.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { FilePool, LogFile, reservedFiles } from '../../../../src/broker/log/file-pool.ts';
import { processDescriptors } from '../../../../src/broker/runtime/descriptor-budget.ts';
import { FileDisk } from '../../../../src/broker/runtime/disk/file-disk.ts';

/** Descriptors that are left. */
const limit = vi.hoisted(() => ({ left: Infinity }));
/** The error code for every open, while another program has locked the files. */
const lock = vi.hoisted(() => ({ code: null as string | null }));

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  const demand = (path: unknown): void => {
    if (lock.code !== null) throw Object.assign(new Error('locked'), { code: lock.code, path });
    if (limit.left <= 0) throw Object.assign(new Error('full'), { code: 'EMFILE' });
  };
  return {
    ...fs,
    openSync: (path: string, flags: string): number => {
      demand(path);
      const file = fs.openSync(path, flags);
      limit.left--;
      return file;
    },
    closeSync: (file: number): void => {
      fs.closeSync(file);
      limit.left++;
    },
    readFileSync: (...args: Parameters<typeof fs.readFileSync>): unknown => {
      demand(args[0]);
      return fs.readFileSync(...args);
    },
    readdirSync: (path: string, options: { withFileTypes: true }): unknown => {
      demand(path);
      return fs.readdirSync(path, options);
    },
  };
});

const roots: string[] = [];

afterEach(() => {
  limit.left = Infinity;
  lock.code = null;
  vi.restoreAllMocks();
  for (const root of roots.splice(0)) rmSync(root, { recursive: true });
});

function newDisk(): { disk: FileDisk; pool: FilePool; root: string } {
  const root = mkdtempSync(`${tmpdir()}/crowded-`);
  roots.push(root);
  const disk = new FileDisk(() => {});
  return { disk, pool: new FilePool(disk, 100), root };
}

/** Replaces the disk's sleep between two retries. */
function onSleep(action: () => void = () => {}) {
  return vi.spyOn(Atomics, 'wait').mockImplementation(() => {
    action();
    return 'timed-out';
  });
}

/** Uses up all remaining descriptors, as accepted connections would. */
function takeAll(): void {
  limit.left = Math.min(limit.left, 0);
}

// This test comes first: the process has not seen EMFILE yet.
it('the log store keeps descriptors for all I/O in flight, whatever other code takes under a high limit', () => {
  const { disk, pool, root } = newDisk();
  limit.left = 100;
  disk.keepSpareFiles();
  const files = Array.from({ length: 3 * pool.inFlightMax }, (_, i) => new LogFile(`${root}/${i}`));
  for (const file of files) {
    takeAll();
    pool.use(file);
    pool.pin(file);
  }
  takeAll();
  disk.writeFileAtomic(`${root}/checkpoint`, Buffer.from('a'), true);
  expect(String(disk.readFile(`${root}/checkpoint`))).toBe('a');
  return disk.abandon();
});

it('the log store writes checkpoints repeatedly when no descriptor is free', () => {
  const { disk, pool, root } = newDisk();
  limit.left = 20;
  disk.keepSpareFiles();
  const file = new LogFile(`${root}/log`);
  pool.pin(file);
  pool.use(file);
  for (let i = 0; i < 20; i++) {
    takeAll();
    disk.writeFileAtomic(`${root}/checkpoint`, Buffer.from(`${i}`), true);
    takeAll();
    expect(disk.readFile(`${root}/checkpoint`)?.toString()).toBe(`${i}`);
    disk.flushDirectorySync(root);
    expect(disk.list(root).map(({ name }) => name)).toEqual(['checkpoint', 'log']);
  }
  pool.unpin(file);
  disk.dropSpareFiles();
});

it('the log store opens any number of files by closing idle ones', () => {
  const { disk, pool, root } = newDisk();
  limit.left = 10;
  disk.keepSpareFiles();
  const files = Array.from({ length: 30 }, (_, i) => new LogFile(`${root}/${i}`));
  for (let round = 0; round < 3; round++) {
    for (const file of files) {
      expect(disk.sizeBytes(pool.use(file))).toBe(0);
      takeAll();
    }
  }
  expect(pool.openCount).toBeGreaterThan(1);
  for (const file of files) pool.close(file);
  disk.dropSpareFiles();
});

it('the log store closes idle files when connections need the descriptors', () => {
  const budget = processDescriptors();
  const isExceeded = vi.spyOn(budget, 'isExceeded').mockReturnValue(false);
  const { disk, pool, root } = newDisk();
  for (let i = 0; i < 100; i++) pool.use(new LogFile(`${root}/${i}`));
  disk.takeCompletions();
  expect(pool.openCount).toBe(100);
  isExceeded.mockReturnValue(true);
  disk.takeCompletions();
  isExceeded.mockRestore();
  expect(pool.openCount).toBe(reservedFiles(disk.openFilesMax));
  return disk.abandon();
});

it('the log store waits for a descriptor that another thread has taken', () => {
  const { disk, root } = newDisk();
  limit.left = 0;
  onSleep(() => limit.left++);
  disk.writeFileAtomic(`${root}/checkpoint`, Buffer.from('a'), true);
  expect(String(disk.readFile(`${root}/checkpoint`))).toBe('a');
});

it('the log store fails when nothing can be closed and no descriptor becomes free', () => {
  onSleep();
  const { disk, pool, root } = newDisk();
  const file = new LogFile(`${root}/log`);
  pool.use(file);
  pool.pin(file);
  limit.left = 0;
  expect(() => disk.writeFileAtomic(`${root}/checkpoint`, Buffer.alloc(1), false)).toThrow('full');
  expect(disk.sizeBytes(pool.use(file))).toBe(0);
  return disk.abandon();
});

describe.each(['EBUSY', 'EPERM'])('a file that another program has locked (%s)', (code) => {
  function newLockedFile(): { disk: FileDisk; path: string } {
    const { disk, root } = newDisk();
    disk.writeFileAtomic(`${root}/file`, Buffer.from('a'), false);
    lock.code = code;
    return { disk, path: `${root}/file` };
  }

  it('a locked file is opened and read once the lock is released', () => {
    const { disk, path } = newLockedFile();
    onSleep(() => {
      lock.code = null;
    });
    expect(disk.sizeBytes(disk.open(path, false))).toBe(1);
    lock.code = code;
    expect(String(disk.readFile(path))).toBe('a');
    return disk.abandon();
  });

  it('opening a file fails if it stays locked', () => {
    const { disk, path } = newLockedFile();
    onSleep();
    expect(() => disk.open(path, false)).toThrow('locked');
  });

  it('a locked file does not block a checkpoint, which can be deferred', () => {
    const { disk, path } = newLockedFile();
    const sleep = onSleep();
    expect(() => disk.writeFileAtomic(path, Buffer.from('b'), false)).toThrow('locked');
    expect(sleep).not.toHaveBeenCalled();
  });
});

it('does not wait for the name of a file whose removal is pending', () => {
  const { disk, root } = newDisk();
  const sleep = onSleep();
  lock.code = 'EPERM';
  expect(() => disk.open(`${root}/removed`, true)).toThrow('locked');
  expect(sleep).not.toHaveBeenCalled();
});
