/** A real broker starts on a disk that has no room even for its lock file, if a deleted topic holds the space. */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { REMOVAL_DIGITS } from '../../../../src/broker/log/file-names.ts';
import { FileDisk } from '../../../../src/broker/runtime/disk/file-disk.ts';
import { startBroker } from '../../../../src/index.ts';
import { lockDirectories } from '../../../../src/platform/files/directory-lock.ts';
import {
  findClusterDirectories,
  makeClusterDirectories,
} from '../../../../src/start/cluster-directories.ts';
import { runCommand } from '../../../cli/run-command.ts';

/** The disk is full while this file has content. */
const hog = vi.hoisted(() => ({ path: '' }));

vi.mock('node:fs', async (importOriginal) => {
  const real = await importOriginal<typeof import('node:fs')>();
  const writeSync = (...args: Parameters<typeof real.writeSync>): number => {
    if (real.existsSync(hog.path) && real.statSync(hog.path).size > 0)
      throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    return real.writeSync(...args);
  };
  return { ...real, writeSync };
});

it('startup on a full disk frees a deleted topic, but not the other files behind its symbolic link', async () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'odradek-full-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [dataDir, target] = [join(root, 'data'), join(root, 'elsewhere')];
  const findDeleted = (): string[] =>
    fs.readdirSync(dataDir).filter((it) => it.endsWith('-delete'));
  {
    await using broker = await startBroker({ port: 0, dataDir });
    await runCommand(['produce', 't', '-b', broker.bootstrapServers], [Buffer.from('a\n')]);
    await runCommand(['topics', 'delete', 't', '-b', broker.bootstrapServers]);
  }
  const link = join(dataDir, findDeleted()[0]!);
  fs.renameSync(link, target);
  fs.symlinkSync(target, link, 'junction');
  fs.writeFileSync(join(target, 'notes.txt'), 'not ours');
  hog.path = join(target, '00000000000000000000.log');
  expect(fs.existsSync(hog.path)).toBe(true);
  await using _ = await startBroker({ port: 0, dataDir });
  expect(findDeleted()).toEqual([]);
  expect(fs.readdirSync(target)).toEqual(['notes.txt']);
});

it('startup on a full disk frees the segments that retention has deleted', async () => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'odradek-full-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  {
    await using broker = await startBroker({ port: 0, dataDir });
    await runCommand(['produce', 't', '-b', broker.bootstrapServers], [Buffer.from('a\n')]);
  }
  hog.path = join(dataDir, 't-0', '00000000000000000000.log.deleted');
  fs.writeFileSync(hog.path, 'old records');
  await using broker = await startBroker({ port: 0, dataDir });
  const words = `consume t --from-beginning --exit --format %s -b ${broker.bootstrapServers}`.split(
    ' ',
  );
  expect(String((await runCommand(words)).stdout)).toBe('a');
});

it("a local cluster frees every broker's deleted topics before the first broker writes", async () => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'odradek-full-'));
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }));
  const directories = findClusterDirectories(dataDir, 3);
  const deleted = join(
    dataDir,
    'broker-3',
    `t-0.${REMOVAL_DIGITS.unneeded.padEnd(32, '0')}-delete`,
  );
  fs.mkdirSync(deleted, { recursive: true });
  // A running broker's directory of this kind may be a copy in progress.
  const locks = await lockDirectories([join(dataDir, 'broker-3')]);
  makeClusterDirectories(directories.dataDirs);
  locks.release();
  expect(fs.existsSync(deleted)).toBe(true);
  makeClusterDirectories(directories.dataDirs);
  expect(fs.existsSync(deleted)).toBe(false);
});

it('a linked segment that a full disk cannot take back keeps its link, and leaves no partial copy', () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'odradek-full-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const link = join(root, '00000000000000000000.log');
  hog.path = join(root, 'moved');
  fs.writeFileSync(hog.path, 'abc');
  fs.symlinkSync(hog.path, link, 'file');
  const disk = new FileDisk(() => {});
  const file = disk.open(link, true);
  expect(() => disk.writeSync(file, 3, Buffer.of(1))).toThrow(
    expect.objectContaining({ code: 'ENOSPC', message: expect.stringContaining(link) }),
  );
  disk.close(file);
  expect([fs.readlinkSync(link), fs.readdirSync(root).length]).toEqual([hog.path, 2]);
});
