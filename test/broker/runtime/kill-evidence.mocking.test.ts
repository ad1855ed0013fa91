/** What a broker's lock files tell the next process about lost writes. The boot id and the file system type are mocked. */
import {
  cpSync,
  existsSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { MemoryDisk } from '../../../src/broker/runtime/disk/memory-disk.ts';
import { lockDirectories } from '../../../src/platform/files/directory-lock.ts';

const [EXT4, NFS] = [0xef53, 0x6969];
const machine = vi.hoisted(() => ({ bootId: '', type: 0 }));

vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>();
  return {
    ...fs,
    statfsSync: (path: string) => ({ type: path === '/' ? EXT4 : machine.type }),
    readFileSync: (path: string, encoding: 'utf8') =>
      String(path).endsWith('/boot_id') && process.platform === 'linux'
        ? machine.bootId
        : fs.readFileSync(path, encoding),
  };
});
vi.mock('../../../src/base/load-package.ts', () => ({
  loadPackage: () => ({ spawnSync: () => ({ status: 0, stdout: `${machine.bootId}\n` }) }),
}));

describe.each(['linux', 'darwin'] as const)('on %s', (platform) => {
  let root: string;
  let directories: string[];

  /** Runs a new process that stores `epochs` and is killed. Returns the epochs that it has found. */
  async function run(epochs?: number[]): Promise<readonly number[]> {
    vi.resetModules();
    const { LockFileEvidence } = await import('../../../src/broker/runtime/kill-evidence.ts');
    const locks = await lockDirectories(directories);
    const evidence = new LockFileEvidence(locks, directories);
    const found = evidence.intactEpochs;
    if (epochs !== undefined) evidence.intactEpochs = epochs;
    locks.release();
    return found;
  }

  beforeEach(async () => {
    vi.spyOn(process, 'platform', 'get').mockReturnValue(platform);
    Object.assign(machine, { bootId: 'first', type: EXT4 });
    root = mkdtempSync(join(tmpdir(), 'odradek-evidence-'));
    directories = [join(root, 'a'), join(root, 'b')];
    await run();
    for (const directory of directories) writeFileSync(join(directory, 'meta.properties'), 'ids');
    await run([7, 12]);
  });

  afterEach(() => {
    vi.restoreAllMocks();
    rmSync(root, { recursive: true });
  });

  it('the epochs outlast an interrupted startup, and a tool that locks the directories', async () => {
    expect(await run()).toEqual([7, 12]);
    (await lockDirectories(directories)).release();
    expect(await run()).toEqual([7, 12]);
  });

  it('a broker that withdraws the epochs leaves no lock file', async () => {
    await run([]);
    expect(existsSync(join(root, 'a/.lock'))).toBe(false);
  });

  const changes: Record<string, () => unknown> = {
    'a reboot': () => Object.assign(machine, { bootId: 'second' }),
    'a run without a boot id': () => Object.assign(machine, { bootId: '' }) && run([20]),
    'a run on a network file system': () => Object.assign(machine, { type: NFS }) && run([20]),
    'the removal of a log directory': () => directories.pop(),
    'the replacement of a lock file by its copy': () => {
      cpSync(join(root, 'b/.lock'), join(root, 'copy'));
      renameSync(join(root, 'copy'), join(root, 'b/.lock'));
    },
    'a restore that overwrites files in place': () => {
      const path = join(root, 'b/meta.properties');
      const { ctimeMs } = statSync(path);
      while (statSync(path).ctimeMs === ctimeMs) writeFileSync(path, 'ids');
    },
  };

  it.each(Object.keys(changes))('there is no evidence after %s', async (name) => {
    await changes[name]!();
    expect(await run()).toEqual([]);
  });
});

it('a disk in memory has no evidence after a power cut', () => {
  const disk = new MemoryDisk();
  disk.intactEpochs = [7];
  disk.takeContentOf(disk.forkFlushed());
  expect(disk.intactEpochs).toEqual([]);
});
