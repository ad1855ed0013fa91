/** The rules behind a project's broker, without its processes. */
import { cpSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { problemsIn } from '../../../src/cli/start/log-lines.ts';
import { startBroker } from '../../../src/index.ts';
import { isWithin } from '../../../src/platform/files/path-containment.ts';
import { storedNodeIds } from '../../../src/start/cluster-directories.ts';
import { deleteLogDirs } from '../../../src/start/delete-data.ts';
import { lastLines } from '../../../src/start/detached/log-files.ts';
import { wantsQuickRestart } from '../../../src/start/development-defaults.ts';
import { nodeProperties } from '../../../src/start/node-properties.ts';
import {
  ofNearestDirectory,
  projectDirectories,
} from '../../../src/start/project/project-directories.ts';
import { TcpClient } from '../../support/tcp-client.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';

let top = '';
beforeEach(() => {
  top = temporaryDirectory();
});

function write(...paths: string[]): void {
  for (const path of paths.map((it) => join(top, it))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
  }
}

const listing = (): string[] => readdirSync(top, { recursive: true, encoding: 'utf8' }).sort();

async function startWithTopic(dataDir: string) {
  const broker = await startBroker({ port: 0, dataDir });
  const client = await TcpClient.open(broker.listeners[0]!.port);
  const topics = [{ name: 'orders', numPartitions: 2, replicationFactor: 1 }];
  const response = await client.request('CreateTopics', 7, { topics, timeoutMs: 60_000 });
  await client.close();
  expect(response.topics).toMatchObject([{ errorCode: 0 }]);
  return broker;
}

it.each([
  ['the repository, above the build file of a package', ['a/.git', 'a/b/package.json'], 'a'],
  ['the nearest repository', ['a/.git', 'a/b/.git'], join('a', 'b')],
  ['the nearest build file outside a repository', ['pom.xml', 'a/go.mod'], 'a'],
  ['never the temporary directory', [], ''],
])("a project's root is %s", (_, marks, root) => {
  write(...marks);
  expect(relative(top, projectDirectories(join(top, 'a/b/c')).at(-1)!)).toBe(root);
});

it("--fresh deletes all of a broker's files and no others, and the broker starts beside those", async () => {
  const broker = await startWithTopic(top);
  await expect(deleteLogDirs([top])).rejects.toThrow('is in use');
  await broker.stop();
  const others = ['app.log', 'ca.pem', join('sprint-1', 'plan.md')];
  const copy = '00000000000000000000.log.bak';
  write(...others, join('orders-0', copy), join('orders-1', '.DS_Store'));
  const [stray = ''] = (await deleteLogDirs([top])).map((it) => relative(top, it));
  expect(stray).toMatch(/^orders-0\.\w{32}-stray$/);
  expect(listing()).toEqual([...others, stray, join(stray, copy), 'sprint-1'].sort());
  await (await startWithTopic(top)).stop();
});

it('--fresh deletes the directories of a cluster, but no snapshot and nothing unformatted', async () => {
  await (await startWithTopic(join(top, 'broker-1'))).stop();
  cpSync(join(top, 'broker-1'), join(top, 'broker-2'), { recursive: true });
  await deleteLogDirs([top]);
  expect(listing()).toEqual([]);
  write('orders-0/00000000000000000000.log');
  await deleteLogDirs([top]);
  write('meta.properties', 'odradek-snapshot.json');
  await expect(deleteLogDirs([top])).rejects.toThrow('is a saved snapshot');
  expect(listing()).toHaveLength(4);
});

it('--fresh leaves the directories alone whose names only begin like those of a cluster', async () => {
  const others = ['data/broker-1.bak', 'data/broker-1-old', 'data/broker-01', 'data2/broker-1'];
  write(...[...others, 'data/broker-2'].map((it) => `${it}/meta.properties`));
  await deleteLogDirs([join(top, 'data')]);
  const left = listing().filter((it) => it.endsWith('meta.properties'));
  expect(left).toEqual(others.map((it) => join(it, 'meta.properties')).sort());
  expect(storedNodeIds(join(top, 'data'))).toEqual([]);
});

it('--fresh can be repeated after an error, because meta.properties goes last', async () => {
  // The journal of pending changes cannot be read if it is a folder.
  write('meta.properties', '.pending-changes/file');
  await expect(deleteLogDirs([top])).rejects.toThrow('EISDIR');
  expect(listing()).toContain('meta.properties');
});

it("a broker in a directory with a longer or shorter name is not the project's", () => {
  const brokers = ['shop', 'shop2', 'sho', 'shop/sub'].map((it) => ({ directory: join(top, it) }));
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(join(top, 'shop'));
  onTestFinished(() => cwd.mockRestore());
  expect(ofNearestDirectory(brokers)).toEqual([brokers[0]]);
  expect(ofNearestDirectory(brokers.slice(1))).toEqual([]);
});

it.each([
  ['data', true],
  ['data/a', true],
  ['data/..a', true],
  ['data2', false],
  ['dat', false],
  ['data/../data2', false],
])('the path %s is within the directory data: %s', (path, expected) => {
  expect(isWithin(join(top, 'data'), join(top, path))).toBe(expected);
});

it('the quick restart is the default of a local start only, and a config decides otherwise', () => {
  expect(wantsQuickRestart({ memory: true, brokers: 3 }, {})).toBe(true);
  for (const flag of ['strict', 'testing', 'config', 'container'])
    expect(wantsQuickRestart({ [flag]: true }, {})).toBe(false);
  for (const name of ['CI', 'GITHUB_ACTIONS', 'TF_BUILD', 'TEAMCITY_VERSION', 'CODEBUILD_BUILD_ID'])
    expect(wantsQuickRestart({}, { [name]: 'true' })).toBe(false);
  const QUICK_RESTART_CONFIG = 'odradek.group.quick.restart';
  const valueWith = (quickRestart: boolean, configs: Record<string, string>) =>
    nodeProperties({ quickRestart, overrides: new Map(Object.entries(configs)) }).get(
      QUICK_RESTART_CONFIG,
    );
  expect(valueWith(true, {})).toBe('true');
  expect(valueWith(false, {})).toBeUndefined();
  expect(valueWith(true, { 'odradek.strict': 'true' })).toBeUndefined();
  expect(valueWith(true, { [QUICK_RESTART_CONFIG]: 'false' })).toBe('false');
});

it('--detach repeats each warning, error and line of text in the log once', () => {
  const log = [
    '{"level":"info","time":"t","msg":"ready"}',
    '{"level":"warn","time":"t","msg":"announced"}',
    'broker 2 | {"level":"error","time":"t","topic":"a","msg":"damaged\\u001b"}',
    '(node:1) OdradekWarning: text',
  ];
  expect(problemsIn(log.join('\n'), ['announced'])).toEqual([
    'odradek: announced',
    'odradek: broker 2 | error: damaged\\x1b topic="a"',
    '(node:1) OdradekWarning: text',
  ]);
});

it.each([
  ['', 1, ''],
  ['a\nb\n', 0, ''],
  ['a\nb\n', 1, 'b\n'],
  ['a\nb', 1, 'b'],
  ['a\nb\n', 5, 'a\nb\n'],
])('the log %j ends with %i lines', (text, count, expected) => {
  writeFileSync(join(top, 'log'), text);
  expect(lastLines(join(top, 'log'), count)).toBe(expected);
});
