/** No broker is left behind when it runs below `npm start` or `npx`, and a taken port fails startup without side effects. */

import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isForegroundScript } from '../../../src/platform/process/parent-exit.ts';
import { accepts } from '../../support/accepts.js';
import { Child } from '../../support/process/child.js';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const project = temporaryDirectory('with spaces');
const IN_MEMORY = ['--port', '0', '--memory'];
/** A command of `odradek run` that names its broker as `odradek start` does, and keeps running. */
const SERVING_COMMAND =
  "console.log('odradek: serving on', process.env.KAFKA_BROKERS, 'now'), setInterval(Date.now, 1000)";
/** Run through Node, because `npm` is a batch file on Windows. */
const NPM = [
  process.env['npm_execpath'] ?? '',
  join(dirname(process.execPath), '../lib/node_modules/npm/bin/npm-cli.js'),
  join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js'),
].find((path) => path.endsWith('npm-cli.js') && existsSync(path))!;

/** A project with this repository's `start` script, with an empty command in place of its install step. */
beforeAll(() => {
  buildProgram();
  const { start } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).scripts;
  const scripts = {
    start: start.replace(/^.*&&/, 'node -e 0 &&'),
    'below-run': 'odradek run -- node tests.cjs',
    'after-command': 'odradek random-uuid && node tests.cjs',
  };
  writeFileSync(join(project, 'package.json'), JSON.stringify({ scripts }));
  mkdirSync(join(project, 'bin'));
  writeFileSync(
    join(project, 'bin/odradek.js'),
    `require(${JSON.stringify(join(root, 'bin/odradek.js'))});`,
  );
  const folder = join(project, 'node_modules/.bin');
  mkdirSync(folder, { recursive: true });
  const program = "#!/usr/bin/env node\nrequire('../../bin/odradek.js');";
  writeFileSync(join(folder, 'odradek'), program, { mode: 0o755 });
  writeFileSync(join(folder, 'odradek.cmd'), '@node "%~dp0odradek" %*\r\n');
  copyFileSync(join(import.meta.dirname, 'background-brokers.cjs'), join(project, 'tests.cjs'));
});
afterEach(killAll);

/** Kills the process once the broker below it serves, and waits until no process holds the output pipe. */
async function expectNoSurvivor(args: readonly string[], signal: NodeJS.Signals): Promise<void> {
  const env = { ...process.env, npm_config_update_notifier: 'false' };
  const child = new Child(process.execPath, args, {
    cwd: project,
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const [address] = await child.serving();
  expect(await accepts(address!)).toBe(true);
  await child.stop(signal);
  expect(await accepts(address!)).toBe(false);
}

describe('npm start', () => {
  it.each(['SIGTERM', 'SIGKILL'] as const)('stops the broker on %s', (signal) =>
    expectNoSurvivor([NPM, 'start', '--', ...IN_MEMORY], signal),
  );

  it('stops a cluster on SIGTERM', () =>
    expectNoSurvivor([NPM, 'start', '--', ...IN_MEMORY, '--brokers', '2'], 'SIGTERM'));

  it.each([
    ['"odradek"', true],
    ["'odradek'", true],
    ['odradek start --port 1 2>&1', true],
    ['tsc && DEBUG=1 node bin/odradek.js start', true],
    ['odradek start &', false],
    ['odradek start & odradek topics list', false],
    ['pm2 start odradek -- start', false],
    ['vitest run', false],
    ['odradek $COMMAND', true],
    ['odradek topics list && odradek start', true],
    ['odradek topics create orders && ./helper.sh', false],
    ['odradek start --detach --port 1; ./helper.sh', false],
    ['odradek start && docker compose up --detach', true],
  ])('the script %s runs the broker in the foreground: %s', (script, expected) => {
    expect(isForegroundScript({ npm_lifecycle_script: script }, 'start')).toBe(expected);
  });
});

it.each([
  ['start', [...IN_MEMORY]],
  ['run', ['--', 'node', '-e', SERVING_COMMAND]],
])('the broker of npx odradek %s stops when npx is killed', (command, args) =>
  expectNoSurvivor([NPM, 'exec', '--offline', '--', 'odradek', command, ...args], 'SIGKILL'),
);

it.each(['exec --offline -- odradek run -- node tests.cjs', 'run below-run', 'run after-command'])(
  'under npm %s, a broker outlives the helper that has started it',
  async (line) => {
    const results = temporaryDirectory();
    const brokerOf = (name: string) => JSON.parse(readFileSync(join(results, name), 'utf8'));
    const env = { ...process.env, npm_config_update_notifier: 'false', RESULTS: results };
    const npm = new Child(process.execPath, [NPM, ...line.split(' ')], { cwd: project, env });
    expect(await npm.ended, npm.output).toBe(0);
    const [free, owned] = [brokerOf('free'), brokerOf('owned')];
    onTestFinished(async () => {
      if (await accepts(free.bootstrapServers)) process.kill(free.pid, 'SIGKILL');
    });
    // The second broker has lost its helper later, so the first has had the time to notice too.
    await waitUntil(async () => !(await accepts(owned.bootstrapServers)));
    expect(await accepts(free.bootstrapServers)).toBe(true);
  },
);

it('--with-parent stops the broker when the process that ran npx is killed', () => {
  const npx = [
    NPM,
    'exec',
    '--offline',
    '-c',
    `node bin/odradek.js start --with-parent ${IN_MEMORY.join(' ')}`,
  ];
  const test = `require('child_process').spawn(process.execPath, JSON.parse(process.argv[1]), { stdio: 'inherit' })`;
  return expectNoSurvivor(['-e', test, JSON.stringify(npx)], 'SIGKILL');
});

describe('a port in use', () => {
  async function takePort(): Promise<string> {
    const server = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    return String((server.address() as AddressInfo).port);
  }

  async function expectFailure(args: readonly string[]): Promise<void> {
    const program = new Odradek(['start', ...args]);
    await once(program.child, 'close');
    expect(await program.ended).toBe(1);
    expect(program.output).toContain('the port is in use');
    expect(program.output).not.toContain('serving on');
  }

  it.each([
    ['--port'],
    ['--brokers', '2', '--port'],
    ['--port', '0', '--schema-registry'],
    ['--port', '0', '--rest'],
  ])(
    'a port in use fails startup before the data directory is created (%s %s %s)',
    async (...args) => {
      const dataDir = join(project, 'data');
      await expectFailure(['--data-dir', dataDir, ...args, await takePort()]);
      expect(existsSync(dataDir)).toBe(false);
    },
  );

  it('a schema registry port in use fails startup before "serving on" is printed', async () => {
    await expectFailure([...IN_MEMORY, '--schema-registry', await takePort()]);
  });
});
