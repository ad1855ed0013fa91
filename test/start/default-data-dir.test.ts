/** The `.gitignore` and the permissions of the default data directory. */

import * as fs from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { type StartBrokerOptions, startBroker } from '../../src/index.ts';
import { deleteLogDirs } from '../../src/start/delete-data.ts';
import { openSecurity } from '../../src/start/security/security.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { buildProgram, killAll, Odradek } from '../cli/program-process.ts';
import { runCommand } from '../cli/run-command.ts';
import { temporaryDirectory } from '../support/temporary-directory.js';

const DATA = 'odradek-data';
const IGNORE = join(DATA, '.gitignore');
const origin = process.cwd();
let project = '';

beforeAll(buildProgram);
beforeEach(() => {
  project = temporaryDirectory();
  process.chdir(project);
});
afterEach(async () => {
  await killAll();
  process.chdir(origin);
});

async function run(options: StartBrokerOptions = {}): Promise<void> {
  await (await startBroker({ port: 0, memory: false, ...options })).stop();
}

const modeOf = (path: string): number => fs.statSync(path).mode & 0o777;
const ignoreFiles = (): string[] =>
  fs.readdirSync('.', { recursive: true, encoding: 'utf8' }).filter((it) => /gitignore$/.test(it));

it.each([
  ['a broker', run],
  ['a broker that stores a certificate first', () => openSecurity({ tls: 'stored' })],
  [
    'a cluster',
    async () => {
      const program = new Odradek(['start', '--port', '0', '--brokers', '2']);
      await program.serving();
      await program.stop();
    },
  ],
  [
    'format',
    () => {
      fs.writeFileSync('node.properties', '');
      const line = 'format -t MkU3OEVBNTcwNTJENDM2Qg -c node.properties --no-initial-controllers';
      return runCommand(line.split(' '));
    },
  ],
])(
  'Git and other users do not see the default data directory that %s creates',
  async (_, create) => {
    await create();
    expect(ignoreFiles()).toEqual([IGNORE]);
    expect(fs.readFileSync(IGNORE, 'utf8')).toBe('*\n');
    if (process.platform !== 'win32') expect(modeOf(DATA)).toBe(0o700);
  },
  60_000,
);

it.each<StartBrokerOptions>([
  { dataDir: '.' },
  { dataDir: DATA },
  { config: { 'log.dirs': `./${DATA}` } },
  { config: { 'log.dir': 'data' } },
  { config: { 'odradek.memory': true } },
  { memory: true },
])('a broker with %j writes no .gitignore', async (options) => {
  await run(options);
  expect(ignoreFiles()).toEqual([]);
});

it('an existing default data directory gets no .gitignore, and keeps its own', async () => {
  fs.mkdirSync(DATA);
  await run();
  expect(ignoreFiles()).toEqual([]);
  fs.writeFileSync(IGNORE, '!*\n');
  await run();
  expect(fs.readFileSync(IGNORE, 'utf8')).toBe('!*\n');
});

it('an existing or a named data directory has the usual permissions', async () => {
  for (const it of [DATA, 'usual']) fs.mkdirSync(it);
  await run();
  await run({ dataDir: 'named' });
  expect([modeOf(DATA), modeOf('named')]).toEqual([modeOf('usual'), modeOf('usual')]);
});

it.runIf(process.platform === 'linux').each([
  ['--user alice:hunter2', 'odradek start --port 0 --user ***'],
  ['--user=alice:hunter2 -o ssl.key.password=hunter2', 'odradek start --port 0 *** -o ***'],
  ['--user alice', 'odradek.js start --port 0 --user alice'],
])('with %s, other users see the command line %s', async (options, shown) => {
  const env = { ...process.env, ODRADEK_PASSWORD: 'hunter2' };
  const program = new Odradek(`start --port 0 ${options}`.split(' '), { env });
  await program.serving();
  const line = fs.readFileSync(`/proc/${program.child.pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  expect(line.trimEnd().slice(-shown.length)).toBe(shown);
});

it('the .gitignore outlasts --fresh, and does not hide a snapshot of the directory', async () => {
  await run();
  await using broker = await startTestBroker({ from: DATA });
  await (await broker.snapshot()).save('saved');
  expect(fs.readFileSync('saved/.gitignore', 'utf8')).toBe('!*\n');
  await run({ dataDir: 'saved' });
  await deleteLogDirs([DATA]);
  expect(fs.readdirSync(DATA)).toEqual(['.gitignore']);
  await run();
});
