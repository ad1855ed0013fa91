/** No broker is left behind when it runs below `npm start` or `npx`, and a taken port fails startup without side effects. */

import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { isForegroundScript } from '../../../src/platform/process/parent-exit.ts';
import { accepts } from '../../support/accepts.js';
import { Child } from '../../support/process/child.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Program } from '../program-process.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const project = temporaryDirectory('with spaces');
const IN_MEMORY = ['--port', '0', '--memory'];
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
  const scripts = { start: start.replace(/^.*&&/, 'node -e 0 &&') };
  writeFileSync(join(project, 'package.json'), JSON.stringify({ scripts }));
  mkdirSync(join(project, 'bin'));
  writeFileSync(
    join(project, 'bin/odradek.js'),
    `require(${JSON.stringify(join(root, 'bin/odradek.js'))});`,
  );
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
  ])('the script %s runs the broker in the foreground: %s', (script, expected) => {
    expect(isForegroundScript({ npm_lifecycle_script: script })).toBe(expected);
  });
});

it('a broker stops when npx is killed', () => {
  const folder = join(project, 'node_modules/.bin');
  mkdirSync(folder, { recursive: true });
  const program = "#!/usr/bin/env node\nrequire('../../bin/odradek.js');";
  writeFileSync(join(folder, 'odradek'), program, { mode: 0o755 });
  writeFileSync(join(folder, 'odradek.cmd'), '@node "%~dp0odradek" %*\r\n');
  const npx = [NPM, 'exec', '--offline', '--', 'odradek', 'start', ...IN_MEMORY];
  return expectNoSurvivor(npx, 'SIGKILL');
});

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
    const program = new Program(['start', ...args]);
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
