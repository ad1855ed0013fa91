import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { LogManager } from '../../../src/broker/log/manager/log-manager.ts';
import { FileDisk } from '../../../src/broker/runtime/disk/file-disk.ts';
import { verifyDirectory } from '../../../src/broker/runtime/offline/verify-directory.ts';
import { CapturingLogger, WALL_MS } from './store.ts';

it('deleting a partition whose directory is a symbolic link leaves the other files of the target', async () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'odradek-link-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [path, target] = [join(root, 'data'), join(root, 'elsewhere')];
  for (const directory of [path, target]) fs.mkdirSync(directory);
  fs.writeFileSync(join(target, 'notes.txt'), 'not ours');
  fs.writeFileSync(join(target, '00000000000000000000.log'), '');
  fs.symlinkSync(target, join(path, 't-0'), 'junction');
  const [disk, logger] = [new FileDisk(() => {}), new CapturingLogger()];
  const manager = new LogManager(disk, {
    directories: [{ path, directoryId: ZERO_UUID }],
    logger,
    prng: new Prng(1),
  });
  manager.loadAll(0, WALL_MS);
  manager.deleteLog(manager.findLog('t', 0)!);
  manager.removeDeleted(0);
  const tick = (): string[] => {
    manager.onCompletions(disk.takeCompletions());
    manager.advance(0, WALL_MS);
    return fs.readdirSync(path);
  };
  await expect.poll(tick).toEqual([]);
  expect(fs.readdirSync(target)).toEqual(['notes.txt']);
});

it('a link to a user’s folder, a broken link and a plain file are not taken for partitions', () => {
  const root = fs.mkdtempSync(join(tmpdir(), 'odradek-link-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [path, target, empty] = [join(root, 'data'), join(root, 'mine'), join(root, 'empty')];
  for (const directory of [path, target, empty, join(path, 'real-0')]) fs.mkdirSync(directory);
  fs.writeFileSync(join(path, 'real-0', '00000000000000000000.log'), '');
  fs.writeFileSync(join(target, 'notes.log'), 'not ours');
  fs.symlinkSync(join(root, 'gone'), join(target, 'latest'), 'junction');
  fs.symlinkSync(target, join(path, 't-0'), 'junction');
  fs.writeFileSync(join(path, 't-1'), 'not ours');
  const { logs, problems } = verifyDirectory(path);
  expect([logs.map(({ name }) => name), problems]).toEqual([['real-0'], []]);
  const manager = new LogManager(new FileDisk(() => {}), {
    directories: [{ path, directoryId: ZERO_UUID }],
    logger: new CapturingLogger(),
    prng: new Prng(1),
  });
  manager.loadAll(0, WALL_MS);
  fs.symlinkSync(join(root, 'gone'), join(path, 't-2'), 'junction');
  fs.symlinkSync(empty, join(path, 't-3'), 'junction');
  expect([0, 1, 2, 3, 4].map((it) => manager.describeForeignEntry('t', it))).toEqual([
    `${path}/t-0 is a folder with files that are not a broker's, such as latest`,
    `${path}/t-1 is a file`,
    `${path}/t-2 is a broken symbolic link`,
    null,
    null,
  ]);
});
