/** The commands that take a data directory, on the directory of a local cluster. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { loadSnapshot } from '../../../src/cli/start/from-snapshot.ts';
import { startCluster } from '../../../src/index.ts';
import { makeClusterDirectories } from '../../../src/start/cluster-directories.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { runCommand } from '../run-command.ts';

const root = temporaryDirectory();
const original = join(root, 'original');
const data = join(root, 'data');
const node = (id: number): string => join(data, `broker-${id}`);

beforeAll(async () => {
  await using cluster = await startCluster({ dataDir: original });
  const target = ['-b', cluster.bootstrapServers];
  await runCommand(['topics', 'create', '__unused', '--partitions', '3', ...target]);
  for (const value of ['first', 'second'])
    await runCommand(['produce', 'orders', value, ...target]);
});
beforeEach(() => {
  rmSync(data, { recursive: true, force: true });
  cpSync(original, data, { recursive: true });
});

async function verify(...options: string[]) {
  const text = String((await runCommand(['verify', ...options, data])).stdout);
  const { exitCode = 0 } = process;
  process.exitCode = undefined;
  return { text, verdict: text.trimEnd().split('\n').at(-1), exitCode };
}

function empty(directory: string): void {
  rmSync(directory, { recursive: true });
  mkdirSync(directory);
}

it('verify checks and repairs each node, and ends with the verdict', async () => {
  const sound = { verdict: 'no damage found in 3 directories', exitCode: 0 };
  expect(await verify()).toMatchObject(sound);
  const segment = join(node(2), 'orders-0', `${'0'.repeat(20)}.log`);
  writeFileSync(segment, readFileSync(segment, 'latin1').replace('first', 'fixst'), 'latin1');
  const found = await verify();
  expect(found).toMatchObject({ verdict: `damage found in ${node(2)}`, exitCode: 1 });
  expect(found.text).toContain(`clean shutdown\n  damaged: ${segment}`);
  expect(found.text).not.toContain('__unused-0:');
  expect(JSON.parse((await verify('--json')).text)).toMatchObject(
    [1, 2, 3].map((id) => ({ directory: node(id), problems: id === 2 ? [{ path: segment }] : [] })),
  );
  const repaired = await verify('--repair', '--execute');
  expect(repaired).toMatchObject(sound);
  expect(repaired.text).toContain(`dropped offsets 0 to 0 of ${segment}`);
});

it('verify reports a node whose directory is missing or empty, also after a repair', async () => {
  rmSync(node(1), { recursive: true });
  empty(node(3));
  const expected = { verdict: `damage found in ${node(1)}, ${node(3)}`, exitCode: 1 };
  expect(await verify()).toMatchObject(expected);
  expect(await verify('--repair', '--execute')).toMatchObject(expected);
});

it('verify reports the missing directory of the last broker', async () => {
  rmSync(node(3), { recursive: true });
  expect(await verify()).toMatchObject({ verdict: `damage found in ${node(3)}`, exitCode: 1 });
});

it('verify refuses a directory in which it finds no node', async () => {
  for (const id of [1, 2, 3]) empty(node(id));
  await expect(verify()).rejects.toThrow('is not a data directory');
  cpSync(original, join(data, 'backup-1'), { recursive: true });
  await expect(verify()).rejects.toThrow('is not a data directory');
});

it('dump-log prints the files of each node, and warns about a directory without any', async () => {
  empty(node(3));
  const { stdout, stderr } = await runCommand(['dump-log', data]);
  expect(String(stdout).match(/node\.id=\d/g)).toEqual(['node.id=1', 'node.id=2']);
  expect(stderr).toContain(`${node(3)} has no file that dump-log can read`);
});

it('--from refuses a cluster that lacks a node', async () => {
  rmSync(node(2), { recursive: true });
  await expect(loadSnapshot(data, undefined)).rejects.toThrow('it has no broker-2');
});

it('--from warns about the missing directory of the last broker', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  await loadSnapshot(data, undefined);
  rmSync(node(3), { recursive: true });
  await loadSnapshot(data, undefined);
  expect(warn.mock.calls).toEqual([[expect.stringContaining('has no broker-3'), 'OdradekWarning']]);
});

it('verify reports a node without meta.properties', async () => {
  rmSync(join(node(1), 'meta.properties'));
  expect(await verify()).toMatchObject({ verdict: `damage found in ${node(1)}`, exitCode: 1 });
});

it("format refuses to turn the cluster's directory into that of a node", async () => {
  const file = join(root, 'server.properties');
  const sample = readFileSync(new URL('../../../config/single.properties', import.meta.url));
  writeFileSync(file, `${sample}\nlog.dirs=${data.replaceAll('\\', '/')}\n`);
  const words = ['format', '-c', file, '-t', 'JiImPahPSx-3hHSsc5pWWw', '--standalone'];
  await expect(runCommand(words)).rejects.toThrow('contains the data directories of other nodes');
  expect(await verify()).toMatchObject({ verdict: 'no damage found in 3 directories' });
});

// The next startup takes the cluster's size from them, also after an interrupted one.
it('the directories of all nodes exist before any node starts', () => {
  rmSync(data, { recursive: true });
  makeClusterDirectories([1, 2, 3].map(node));
  expect(readdirSync(data).sort()).toEqual(['broker-1', 'broker-2', 'broker-3']);
});
