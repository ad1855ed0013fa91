/** The `.gitignore` of the default data directory. */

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
  'Git ignores the default data directory that %s creates',
  async (_, create) => {
    await create();
    expect(ignoreFiles()).toEqual([IGNORE]);
    expect(fs.readFileSync(IGNORE, 'utf8')).toBe('*\n');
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
