/**
 * Apache Kafka takes a kernel lock on `.lock`, which Node cannot do, so these tests fake `/proc/locks`.
 * test/suites/clients/storage/handover.js tests against the real Kafka.
 */
import { existsSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { HaltError } from '../../../src/base/halt.ts';
import { checkNotInUse, lockDirectories } from '../../../src/platform/files/directory-lock.ts';
import { localHostIdentity } from '../../../src/platform/files/lock-file.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

const machine = vi.hoisted(() => ({ locks: '', waitCount: 0, sleptMs: 0 }));

vi.mock('node:fs', async (original) => {
  const real = await original<typeof import('node:fs')>();
  const readFileSync = (path: string, encoding: 'utf8'): string => {
    if (path !== '/proc/locks') return real.readFileSync(path, encoding);
    machine.waitCount++;
    return machine.locks;
  };
  return { ...real, readFileSync };
});
vi.mock('node:fs/promises', async (original) => {
  const real = await original<typeof import('node:fs/promises')>();
  const readFile = async (path: string, encoding: 'utf8'): Promise<string> =>
    path === '/proc/locks' ? machine.locks : real.readFile(path, encoding);
  return { ...real, readFile };
});
vi.mock('../../../src/platform/real-time.ts', async (original) => ({
  ...(await original<typeof import('../../../src/platform/real-time.ts')>()),
  wallMs: () => 1_700_000_000_000 + machine.sleptMs,
}));

const KAFKA_PROCESS_ID = 4242;

let directory = '';
let path = '';
beforeEach(() => {
  Object.assign(machine, { locks: '', waitCount: 0, sleptMs: 0 });
  directory = temporaryDirectory();
  path = join(directory, '.lock');
});

function startKafka(): void {
  const { dev, ino } = statSync(path);
  const numbers = [(dev >>> 8) & 0xfff, (dev & 0xff) | ((dev >>> 12) & 0xfff00)];
  const device = numbers.map((it) => it.toString(16).padStart(2, '0')).join(':');
  machine.locks = `1: POSIX  ADVISORY  WRITE ${KAFKA_PROCESS_ID} ${device}:${ino} 0 EOF\n`;
}

function writeLock(processId: number, place: object): void {
  writeFileSync(path, '');
  const { dev: device, ino: inode } = statSync(path);
  const text = JSON.stringify({ ...localHostIdentity(), ...place, device, inode });
  writeFileSync(path, `${processId} 1\n${text}\n`);
}

describe('a directory in which Apache Kafka runs', () => {
  it.each([
    ['it has made itself', () => writeFileSync(path, '')],
    ['a broker has left that was killed', () => writeLock(999_999_999, {})],
    ['a broker in a container has left', () => writeLock(1, { pidNamespace: 'pid:[1]' })],
  ])(
    'a directory that Apache Kafka uses cannot be locked, with a lock file that %s',
    async (_, write) => {
      write();
      utimesSync(path, 0, 0);
      startKafka();
      const why = `${directory} is in use by process ${KAFKA_PROCESS_ID} (Apache Kafka)`;
      await expect(lockDirectories([directory])).rejects.toThrow(why);
      expect(() => checkNotInUse(directory)).toThrow(why);
      expect(existsSync(path)).toBe(true);
    },
  );
});

describe('a lock holder', () => {
  it('the lock holder is notified when Apache Kafka starts in the directory, and keeps the lock file', async () => {
    const locks = await lockDirectories([directory]);
    const lost = new Promise<Error>((resolve) => locks.keep(resolve));
    startKafka();
    expect(await lost).toEqual(
      new HaltError(`another broker has taken over the lock on ${directory}`),
    );
    locks.release();
    expect(existsSync(path)).toBe(true);
  });

  it('the lock holder keeps the lock file if Apache Kafka started while the machine was suspended', async () => {
    const locks = await lockDirectories([directory]);
    startKafka();
    machine.sleptMs = 60_000;
    locks.release();
    expect(existsSync(path)).toBe(true);
  });

  it('the lock holder does not block on /proc/locks at startup or shutdown', async () => {
    const locks = await lockDirectories([directory]);
    locks.keep((error) => expect.unreachable(error.message));
    locks.release();
    expect(existsSync(path)).toBe(false);
    expect(machine.waitCount).toBe(0);
  });
});
