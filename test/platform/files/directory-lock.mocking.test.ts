import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  copyFileSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { HaltError } from '../../../src/base/halt.ts';
import {
  checkNotInUse,
  DirectoryInUseError,
  lockDirectories,
} from '../../../src/platform/files/directory-lock.ts';
import { localHostIdentity, processStartTime } from '../../../src/platform/files/lock-file.ts';
import { makeDirectories } from '../../../src/platform/files/make-directories.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let directory = '';
let path = '';
beforeEach(() => {
  directory = temporaryDirectory();
  path = join(directory, '.lock');
});

async function expectFree(): Promise<void> {
  const locks = await lockDirectories([directory]);
  locks.release();
  expect(readdirSync(directory)).toEqual([]);
}

describe('lockDirectories', () => {
  it('lockDirectories refuses a second broker in the same process until the first releases the lock', async () => {
    const first = await lockDirectories([directory]);
    await expect(lockDirectories([directory])).rejects.toThrow(DirectoryInUseError);
    expect(() => checkNotInUse(directory)).toThrow(DirectoryInUseError);
    first.release();
    await expectFree();
  });

  it('lockDirectories refuses a broker from another copy of the module', async () => {
    const first = await lockDirectories([directory]);
    vi.resetModules();
    const copy = await import('../../../src/platform/files/directory-lock.ts');
    await expect(copy.lockDirectories([directory])).rejects.toThrow(copy.DirectoryInUseError);
    first.release();
    (await copy.lockDirectories([directory])).release();
  });

  it('refuses a lock that another live thread holds', async () => {
    const thread = new Worker(
      `const { openSync, writeSync } = require('node:fs');
      const { parentPort, workerData } = require('node:worker_threads');
      writeSync(openSync(workerData.path, 'wx'), workerData.text);
      parentPort.postMessage('locked');
      parentPort.on('message', () => {});`,
      {
        eval: true,
        workerData: { path, text: `${process.pid} ${processStartTime(process.pid)}\n` },
      },
    );
    await once(thread, 'message');
    await expect(lockDirectories([directory])).rejects.toThrow(DirectoryInUseError);
    await thread.terminate();
    await expectFree();
  });

  it('lockDirectories releases all locks if one directory is in use', async () => {
    const first = await lockDirectories([join(directory, 'b')]);
    const both = [join(directory, 'a'), join(directory, 'b')];
    await expect(lockDirectories(both)).rejects.toThrow(DirectoryInUseError);
    first.release();
    (await lockDirectories(both)).release();
  });

  it('lockDirectories skips a directory that cannot be locked, if the broker can run without it', async () => {
    const [good, bad] = [join(directory, 'a'), join(directory, 'b')];
    writeFileSync(bad, 'a file');
    await expect(lockDirectories([good, bad])).rejects.toThrow('EEXIST');
    const locks = await lockDirectories([good, bad], { isOptional: (one) => one === bad });
    await expect(lockDirectories([good], { isOptional: () => true })).rejects.toThrow(
      DirectoryInUseError,
    );
    // The disk may go away while it is in use.
    rmSync(good, { recursive: true });
    locks.release();
  });

  it.each(['', '0 0\n', '999999999 1\n', 'garbage', '999999999 1\n{"not": whole'])(
    'lockDirectories takes over a stale lock: %j',
    async (content) => {
      writeFileSync(path, content);
      await expectFree();
    },
  );

  it('the lock is acquired by exactly one of many brokers that find the same stale lock', async () => {
    writeFileSync(path, '999999999 1\n');
    const all = await Promise.allSettled(
      Array.from({ length: 20 }, () => lockDirectories([directory])),
    );
    const [winner, ...others] = all.flatMap((one) =>
      one.status === 'fulfilled' ? [one.value] : [],
    );
    expect(others).toEqual([]);
    winner!.release();
    await expectFree();
  });
});

/** Writes a lock file as another process would, including the file's own inode. */
function writeLock(processId: number, start: string, place: object = {}): void {
  const file = openSync(path, 'w');
  const { dev: device, ino: inode } = fstatSync(file);
  const text = JSON.stringify({ ...localHostIdentity(), ...place, device, inode });
  writeSync(file, `${processId} ${start}\n${text}\n`);
  closeSync(file);
}

describe('the lock of another process', () => {
  let other: ChildProcess;
  beforeEach(() => {
    other = spawn(process.execPath, ['-e', 'process.stdin.resume()'], { stdio: 'pipe' });
  });

  async function end(): Promise<void> {
    const ended = new Promise((resolve) => other.once('exit', resolve));
    other.kill('SIGKILL');
    await ended;
  }

  it.each([
    ['this release', () => writeLock(other.pid!, processStartTime(other.pid!))],
    ['release 0.1.0', () => writeFileSync(path, `${other.pid} ${processStartTime(other.pid!)}\n`)],
  ])(
    'the lock of another process is valid while that process runs, when written by %s',
    async (_, write) => {
      write();
      const why = `${directory} is in use by process ${other.pid}`;
      await expect(lockDirectories([directory], { waitMs: 600_000 })).rejects.toThrow(why);
      expect(() => checkNotInUse(directory)).toThrow(why);
      await end();
      await expectFree();
    },
  );

  it('the lock of another process does not apply to a copy of the directory', async () => {
    writeLock(other.pid!, processStartTime(other.pid!));
    const copy = join(directory, 'copy');
    makeDirectories(copy);
    copyFileSync(path, join(copy, '.lock'));
    checkNotInUse(copy);
    (await lockDirectories([copy])).release();
    await end();
  });
});

describe('the lock of a process that is not visible to this one', () => {
  const container = { hostName: 'other', pidNamespace: 'pid:[1]' };
  const who = 'a broker in another container or on another host (process 1 on other)';

  it('the lock of an invisible process is valid while it is touched, and is waited for', async () => {
    writeLock(1, '1', container);
    const touching = setInterval(() => utimesSync(path, new Date(), new Date()), 300);
    const waits: string[] = [];
    const options = { waitMs: 2000, onWait: (message: string) => waits.push(message) };
    try {
      const message = `${directory} is in use by ${who}`;
      await expect(lockDirectories([directory], options)).rejects.toThrow(message);
      expect(waits).toEqual([`${message}: waiting for the lock to be released`]);
      expect(() => checkNotInUse(directory)).toThrow(message);
    } finally {
      clearInterval(touching);
    }
  });

  it('the lock of an invisible process is acquired as soon as it is released', async () => {
    writeLock(1, '1', container);
    const locks = await lockDirectories([directory], {
      waitMs: 600_000,
      onWait: () => rmSync(path),
    });
    locks.release();
  });

  it('the lock of an invisible process is taken over when it is no longer touched', async () => {
    writeLock(1, '1', container);
    await expectFree();
  });

  it('the lock of an invisible process is taken over immediately when its kernel lock is gone', async () => {
    writeLock(1, '1', container);
    appendFileSync(path, 'guarded\n');
    const waits: string[] = [];
    const locks = await lockDirectories([directory], { onWait: (message) => waits.push(message) });
    locks.release();
    // Without flock(1), the broker must wait to see that the lock is no longer touched.
    expect(waits.length).toBe(hasFlock() ? 0 : 1);
  });

  it.runIf(process.platform === 'linux')('is stale after a reboot', async () => {
    writeLock(1, '1', { hostName: 'other', bootId: 'an earlier one' });
    const onWait = (message: string): never => expect.unreachable(message);
    (await lockDirectories([directory], { onWait })).release();
  });

  it('the lock of an invisible process is no longer waited for when startup is cancelled', async () => {
    writeLock(1, '1', container);
    const checkWait = (): never => {
      throw new Error('called off');
    };
    await expect(lockDirectories([directory], { checkWait })).rejects.toThrow('called off');
  });
});

describe('a holder whose lock has been taken', () => {
  it('a holder that lost its lock is notified, and leaves the new lock in place', async () => {
    const locks = await lockDirectories([directory]);
    const lost = new Promise<Error>((resolve) => locks.keep(resolve));
    writeLock(1, '1', { hostName: 'other' });
    expect(await lost).toEqual(
      new HaltError(`another broker has taken over the lock on ${directory}`),
    );
    locks.release();
    expect(readFileSync(path, 'utf8')).toMatch(/^1 1\n/);
  });

  it('a holder that lost its lock is notified before it writes anything after a long suspend', async () => {
    const locks = await lockDirectories([directory]);
    locks.keep((error) => expect.unreachable(error.message));
    writeLock(1, '1', { hostName: 'other' });
    locks.check(Date.now());
    expect(() => locks.check(Date.now() + 60_000)).toThrow(HaltError);
    locks.release();
  });
});

function hasFlock(): boolean {
  return spawnSync('flock', ['--help']).error === undefined;
}

describe('makeDirectories', () => {
  it('makeDirectories creates missing directories and accepts existing ones', () => {
    const path = join(directory, 'a', 'b', 'c');
    makeDirectories(path);
    makeDirectories(path);
    writeFileSync(join(path, 'file'), '');
    expect(() => makeDirectories(join(path, 'file', 'd'))).toThrow(/ENOTDIR|ENOENT|EEXIST/);
    expect(() => makeDirectories(join(path, 'file'))).toThrow(/EEXIST/);
  });

  it.runIf(process.platform === 'linux')('terminates where no directory can be created', () => {
    expect(() => makeDirectories('/proc/odradek/data')).toThrow(/ENOENT/);
  });
});
