// `odradek run` and `start --detach` on Windows, from the npm package and from the single executable.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { accepts } from '../../support/accepts.js';
import { checkSeededStack } from '../../support/seeded-stack.js';
import { until } from '../../support/until.js';
import { odradek } from './broker-process.js';

const LAUNCHER = resolve('node_modules/odradek/bin/odradek.js');

/** The command is a batch file that is found on the PATH, as `npm` and `mvn` are. */
export async function runBatchFile(directory) {
  mkdirSync(directory);
  const script = `@"${process.execPath}" "${LAUNCHER}" topics list\r\n@exit /b %1\r\n`;
  writeFileSync(join(directory, 'my-tests.cmd'), script);
  const others = Object.entries(process.env).filter(([name]) => name.toUpperCase() !== 'PATH');
  const env = { ...Object.fromEntries(others), PATH: `${directory};${process.env.PATH}` };
  const words = [LAUNCHER, 'run', '--topic', 'orders', '--', 'my-tests', '3'];
  await assert.rejects(promisify(execFile)(process.execPath, words, { env }), {
    code: 3,
    stdout: /orders/,
  });
}

export async function killRunOfExecutable(cacheDirectory) {
  const code = 'console.log(process.env.KAFKA_BROKERS); process.stdin.resume()';
  const run = spawn(resolve('odradek.exe'), ['run', '--', process.execPath, '-e', code], {
    env: { ...process.env, ODRADEK_CACHE: cacheDirectory },
  });
  const [line] = await Promise.race([once(run.stdout, 'data'), once(run.stderr, 'data')]);
  const address = String(line).trim();
  const wasAccepting = await accepts(address).finally(() => run.kill('SIGKILL'));
  assert.ok(wasAccepting, address);
  await until('the broker to stop', 60_000, async () => !(await accepts(address)));
}

export function seedStackFromExecutable(cwd) {
  mkdirSync(cwd);
  const executable = resolve('odradek.exe');
  const run = async (args) => (await promisify(execFile)(executable, args, { cwd })).stdout;
  return checkSeededStack(cwd, run, [executable]);
}

export async function detachAndStop(dataDir) {
  const started = await odradek(
    'start',
    '--detach',
    '--json',
    '--port=0',
    '--topic=a',
    '--data-dir',
    dataDir,
  );
  const { bootstrapServers } = JSON.parse(started);
  const status = await odradek('status').finally(() => odradek('stop'));
  assert.ok(status.includes(bootstrapServers), status);
  assert.ok(existsSync(join(dataDir, '.kafka_cleanshutdown')));
  assert.equal(await accepts(bootstrapServers), false);
}
