/** Tests which directories `--fresh` empties, and what stops it. The log directories have only the names of a broker's files. */
import { existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { deleteBeforeStart } from '../../src/cli/start/fresh-data.ts';
import { lockDirectories } from '../../src/platform/files/directory-lock.ts';
import { runCommand } from '../cli/run-command.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const LOG_DIRS = ['a', 'b', 'cluster/broker-1', 'cluster/broker-2'];
const SEGMENT = 'orders-0/00000000000000000000.log';

let top: string;
const at = (...paths: string[]): string => join(top, ...paths);

beforeEach(() => {
  top = temporaryDirectory();
  for (const logDir of LOG_DIRS) for (const it of [SEGMENT, 'meta.properties']) write(logDir, it);
});

function write(...path: string[]): void {
  mkdirSync(dirname(at(...path)), { recursive: true });
  writeFileSync(at(...path), '');
}

const link = (target: string, path: string): void => symlinkSync(at(target), at(path), 'junction');
const emptied = (): string[] => LOG_DIRS.filter((it) => !existsSync(at(it, SEGMENT)));

type Setting = {
  /** The user's answer on a terminal. Without it, the input is a pipe that says yes. */
  readonly answer?: string;
  readonly ofStack?: string[];
  readonly check?: () => Promise<void>;
};

function fresh(options: object, { answer, ofStack, check = async () => {} }: Setting = {}) {
  return runCommand([], [Buffer.from(answer ?? 'yes\n')], () => {
    Object.assign(process.stdin, { isTTY: answer !== undefined });
    const all = { override: [], user: [], connectPlugin: [], yes: true, ...options };
    return deleteBeforeStart(all, check, ofStack);
  });
}

it.each<[string, () => object, string[]]>([
  ['--data-dir', () => ({ dataDir: at('a') }), ['a']],
  ['a cluster', () => ({ dataDir: at('cluster'), brokers: 2 }), LOG_DIRS.slice(2)],
  ['several log.dirs', () => ({ override: [`log.dirs=${at('a')},${at('b')}`] }), ['a', 'b']],
  [
    'metadata.log.dir',
    () => ({ dataDir: at('a'), override: [`metadata.log.dir=${at('b')}`] }),
    ['a', 'b'],
  ],
  ['odradek.memory', () => ({ override: [`log.dirs=${at('a')}`, 'odradek.memory=true'] }), []],
  ['a directory that does not exist', () => ({ dataDir: at('absent') }), []],
  ['the directory above the data', () => ({ dataDir: top }), []],
])('--fresh with %s empties only its own directories', async (_, options, expected) => {
  const { stderr } = await fresh(options());
  expect(emptied()).toEqual(expected);
  expect(stderr.includes('deleted the data')).toBe(expected.length > 0);
  expect(['a', 'b', 'cluster'].every((it) => existsSync(at(it)))).toBe(true);
});

it("--fresh empties a stack's directories in place of --data-dir", async () => {
  await fresh({ dataDir: at('a') }, { ofStack: [at('b'), at('absent')] });
  expect(emptied()).toEqual(['b']);
});

it("--fresh leaves a node's directory that is not formatted", async () => {
  write('cluster/broker-3', SEGMENT);
  await fresh({ dataDir: at('cluster') });
  expect(emptied()).toEqual(LOG_DIRS.slice(2));
  expect(existsSync(at('cluster/broker-3', SEGMENT))).toBe(true);
});

it('--fresh without --yes asks on a terminal, and only if there is data', async () => {
  const options = { dataDir: at('a'), yes: undefined };
  await expect(fresh(options)).rejects.toThrow('add --yes');
  await expect(fresh(options, { answer: '\n' })).rejects.toThrow('nothing was deleted');
  expect(emptied()).toEqual([]);
  expect((await fresh(options, { answer: ' y\n' })).stderr).toContain(`${at('a')}? [y/N]`);
  expect(emptied()).toEqual(['a']);
  expect((await fresh(options)).stderr).toBe('');
});

it('--fresh deletes nothing if the broker would not start, or if one node is running', async () => {
  const options = { dataDir: at('cluster') };
  const check = () => Promise.reject(new Error('the port is taken'));
  await expect(fresh(options, { check })).rejects.toThrow('the port is taken');
  const locks = await lockDirectories([at('cluster/broker-2')]);
  await expect(fresh(options, { check }).finally(() => locks.release())).rejects.toThrow('in use');
  expect(emptied()).toEqual([]);
});

it('--fresh follows only a link that the user has named', async () => {
  link('a', 'to-a');
  link('cluster', 'to-cluster');
  mkdirSync(at('nodes'));
  link('b', 'nodes/broker-1');
  for (const path of ['to-a', 'to-cluster'])
    await expect(fresh({}, { ofStack: [at(path)] })).rejects.toThrow('is a symbolic link');
  await expect(fresh({ dataDir: at('nodes') })).rejects.toThrow('is a symbolic link');
  link('b', 'a/__cluster_metadata-0');
  await expect(fresh({ dataDir: at('a') })).rejects.toThrow('is a symbolic link');
  expect(emptied()).toEqual([]);
  await fresh({ dataDir: at('to-cluster') });
  expect(emptied()).toEqual(LOG_DIRS.slice(2));
});

it("--fresh deletes nothing if a node's directory is a broken link, whose data may return", async () => {
  link('absent', 'cluster/broker-3');
  await expect(fresh({ dataDir: at('cluster') })).rejects.toThrow('broker-3 is a symbolic link');
  expect(emptied()).toEqual([]);
});

it('--fresh says of linked partitions only that it has kept their records', async () => {
  for (const it of ['a/orders-0', 'b/orders-0']) write(it, 'partition.metadata');
  link('b/orders-0', 'a/orders-1');
  link('b/orders-0', 'a/shortcut');
  const { stderr } = await fresh({ dataDir: at('a') });
  expect(stderr.match(/(?<=kept the records in ).*(?=, because)/g)).toEqual([at('b/orders-0')]);
  expect(emptied()).toEqual(['a']);
});

it.each([
  [['--fresh', '--yes', 'server.properties'], 'unexpected argument server.properties'],
  [['--yes'], '--yes requires --fresh'],
])('start %j deletes nothing', async (words, message) => {
  const start = runCommand(['start', '--port', '0', '--data-dir', at('a'), ...words]);
  await expect(start).rejects.toThrow(message);
  expect(emptied()).toEqual([]);
});
