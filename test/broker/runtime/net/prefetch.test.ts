/** Loading bytes into the page cache ahead of a consumer. */
import { closeSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { HAS_LINUX_CALLS, loadLinuxCalls } from '../../../../src/broker/runtime/net/linux-calls.ts';
import { SocketSendfile } from '../../../../src/broker/runtime/net/socket-sendfile.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.js';
import { CapturingLogger } from '../../log/store.ts';
import { readFile } from './listener-context.ts';

const MIB = 1024 * 1024;

/** Returns the port on a disk whose loads end only with `finishOne`. `kernel` is what cachestat reports. */
function slowDisk(isCached: boolean | null = false) {
  const kernel = { isCached };
  const started: string[] = [];
  const ends: (() => void)[] = [];
  const calls = {
    sendfile: () => expect.fail('transferred'),
    isCached: () => kernel.isCached,
    load: (file: number, positionBytes: number) => {
      started.push(`${file}@${positionBytes / MIB}`);
      return new Promise<void>((resolve) => ends.push(resolve));
    },
  };
  const sendfile = new SocketSendfile(new Map(), new CapturingLogger(), () => calls, readFile);
  sendfile.prepare(100 * MIB);
  const finishOne = (): Promise<void> => {
    ends.shift()!();
    return setImmediate();
  };
  return { kernel, sendfile, started, ends, finishOne };
}

it('a slow disk occupies two threads of the pool, and has a bounded backlog', async () => {
  const { sendfile, started, ends, finishOne } = slowDisk();
  for (let i = 0; i < 100; i++) sendfile.prefetch({ handle: 5 }, i * MIB, MIB);
  expect(started).toEqual(['5@0', '5@1']);
  await finishOne();
  expect(started).toEqual(['5@0', '5@1', '5@2']);
  while (ends.length > 0) await finishOne();
  expect(started).toHaveLength(2 + 64);
});

it('bytes that are still loading do not count as cached, so that sendfile does not wait for them', async () => {
  const { kernel, sendfile, finishOne } = slowDisk();
  const file = { handle: 5 };
  sendfile.prefetch(file, 2 * MIB, 2 * MIB);
  kernel.isCached = true;
  const reports = () => [1, 1.5, 3.5, 4].map((at) => sendfile.isCached(file, at * MIB, MIB));
  expect(reports()).toEqual([true, false, false, true]);
  expect(sendfile.isCached({ handle: 6 }, 2 * MIB, MIB)).toBe(true);
  await finishOne();
  expect(reports()).toEqual([true, true, true, true]);
});

it.each([true, null])('nothing is loaded if cachestat reports %s', (isCached) => {
  const { sendfile, started } = slowDisk(isCached);
  sendfile.prefetch({ handle: 5 }, 0, MIB);
  expect(started).toEqual([]);
});

it('a queued load follows a file that was reopened, and skips one that was closed', async () => {
  const { sendfile, started, finishOne } = slowDisk();
  const [busy, closed, reopened] = [{ handle: 5 }, { handle: 6 }, { handle: 7 }];
  for (const file of [busy, busy, closed, reopened]) sendfile.prefetch(file, 0, MIB);
  closed.handle = -1;
  reopened.handle = 8;
  await finishOne();
  expect(started).toEqual(['5@0', '5@0', '8@0']);
});

if (HAS_LINUX_CALLS) {
  describe('on a real file', () => {
    /** Returns a file whose bytes after the first are a hole, which is not in the page cache. */
    function sparseFile(): number {
      const path = join(temporaryDirectory(), 'segment');
      const writer = openSync(path, 'w');
      writeSync(writer, 'a');
      ftruncateSync(writer, 200 * MIB);
      closeSync(writer);
      const file = openSync(path, 'r+');
      onTestFinished(() => closeSync(file));
      return file;
    }

    it('a load fills the page cache as a read does, and leaves the file position alone', async () => {
      const { load, isCached } = loadLinuxCalls();
      const file = sparseFile();
      expect(isCached(file, 100 * MIB, 2 * MIB)).not.toBe(true);
      await load(file, 100 * MIB, 2 * MIB);
      const afterLoad = isCached(file, 100 * MIB, 2 * MIB);
      const bytes = Buffer.alloc(2 * MIB);
      // tmpfs caches no hole, and a kernel without cachestat reports nothing.
      readSync(file, bytes, 0, bytes.length, 100 * MIB);
      expect(afterLoad).toBe(isCached(file, 100 * MIB, 2 * MIB));
      readSync(file, bytes, 0, 1, null);
      expect(bytes.toString('latin1', 0, 1)).toBe('a');
    });

    it('a file that is truncated and rewritten during a load has its new bytes', async () => {
      const file = sparseFile();
      const loading = loadLinuxCalls().load(file, 0, 50 * MIB);
      const written = Buffer.alloc(2 * MIB, 'b');
      ftruncateSync(file, 0);
      writeSync(file, written, 0, written.length, 0);
      await loading;
      const read = Buffer.alloc(written.length + 1);
      expect(readSync(file, read, 0, read.length, 0)).toBe(written.length);
      expect(read.subarray(0, -1).equals(written)).toBe(true);
    });

    it('a load of a closed descriptor ends without an error', async () => {
      await expect(loadLinuxCalls().load(1_000_000, 0, MIB)).resolves.toBeUndefined();
    });
  });
}
