/** `odradek start --detach`, `status` and `stop`. Each test has its own temporary directory, and so its own brokers. */

import { execFile } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { accepts } from '../../support/accepts.js';
import { freePorts } from '../../support/free-port.js';
import { addressesIn } from '../../support/process/child.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, Odradek } from '../program-process.ts';

const ODRADEK = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const DETACH = ['start', '--detach', '--port', '0'];
const PATIENT = { timeout: 60_000 };

let directory = '';
const environment = () => {
  // Under a package script, a broker that is not detached shuts down with its parent.
  return {
    ...process.env,
    TMPDIR: directory,
    TEMP: directory,
    npm_lifecycle_script: 'odradek start',
  };
};

beforeAll(buildProgram);
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await odradek(['stop', '--all']);
});

/** Resolves when the command has exited and closed its output, which a detached broker must not hold open. */
function odradek(words: string[], cwd = directory, variables = {}) {
  return new Promise<{ code: unknown; stdout: string; stderr: string }>((resolve) => {
    execFile(
      process.execPath,
      [ODRADEK, ...words],
      { cwd, env: { ...environment(), ...variables } },
      (error, stdout, stderr) => resolve({ code: error?.code ?? 0, stdout, stderr }),
    );
  });
}

async function detach(
  more: string[],
  cwd = directory,
): Promise<{ bootstrapServers: string; pid: number }> {
  return JSON.parse((await odradek([...DETACH, '--json', ...more], cwd)).stdout);
}

function controlFiles(): string[] {
  const name = readdirSync(directory).find((it) => it.startsWith('odradek-detached'));
  return name === undefined ? [] : readdirSync(join(directory, name));
}

it('a detached broker is ready at once, is listed, and shuts down cleanly', async () => {
  const { stdout } = await odradek([...DETACH, '--topic', 'orders']);
  const [address] = addressesIn(stdout);
  expect(await accepts(address!)).toBe(true);
  const [status] = JSON.parse((await odradek(['status', '--json'])).stdout);
  expect(status.bootstrapServers).toBe(address);
  expect(stdout).toContain(`process ${status.pid} logs to ${status.logFile}`);
  expect(await odradek(['stop'])).toEqual({
    code: 0,
    stdout: `odradek: stopped ${address}\n`,
    stderr: '',
  });
  expect(await accepts(address!)).toBe(false);
  expect(existsSync(join(status.dataDirs[0], '.kafka_cleanshutdown'))).toBe(true);
  expect(controlFiles()).toEqual([]);
});

it('a detached broker that cannot start reports the reason', async () => {
  const { code, stderr } = await odradek([...DETACH, '--memory', '-o', 'num.partitions=0']);
  expect([code, stderr]).toEqual([1, expect.stringContaining('Value must be at least 1')]);
  expect(controlFiles()).toEqual([]);
});

it('-d, mistaken for --detach, does not take the next option as the data directory', async () => {
  const { code, stderr } = await odradek([...DETACH, '-d', '--memory']);
  expect([code, stderr]).toEqual([
    1,
    expect.stringContaining("option '-d, --data-dir <dir>' argument missing before '--memory'"),
  ]);
  expect(readdirSync(directory)).toEqual([]);
});

it('status points to the log of a killed broker, and stop prints it before removing it', async () => {
  const { pid, bootstrapServers } = await detach(['--memory', '-o', 'num.partitons=3']);
  const [{ logFile }] = JSON.parse((await odradek(['status', '--json'])).stdout);
  await expect.poll(() => readFileSync(logFile, 'utf8'), PATIENT).toContain('num.partitons');
  process.kill(pid, 'SIGKILL');
  await expect.poll(() => accepts(bootstrapServers), PATIENT).toBe(false);
  const { code, stderr } = await odradek(['status']);
  expect([code, stderr]).toEqual([1, expect.stringContaining(`${pid}.log`)]);
  expect(await odradek(['stop'])).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(/its log ends with:\n.*num\.partitons/),
  });
  expect(controlFiles()).toEqual([]);
});

async function crash({ pid, bootstrapServers }: { bootstrapServers: string; pid: number }) {
  process.kill(pid, 'SIGKILL');
  await expect.poll(() => accepts(bootstrapServers), PATIENT).toBe(false);
}

it('restart starts a killed broker with its options and data, and a plain start names its registry', async () => {
  const first = await detach(['--fresh', '--yes', '--schema-registry', '0']);
  writeFileSync(join(directory, 'note.avsc'), '"string"');
  await odradek(['schemas', 'register', 'notes-value', 'note.avsc']);
  await crash(first);
  expect((await odradek(['restart', '--fresh', '--yes'])).stderr).toContain('needs a new start');
  const other = join(directory, 'other');
  mkdirSync(join(other, '.git'), { recursive: true });
  expect((await odradek(['restart'], other)).stderr).toContain('no detached broker is running');
  expect((await odradek(['stop'], other)).stderr).toContain(
    `process ${first.pid} in ${realpathSync(directory)} had already failed`,
  );
  const restarted = await odradek(['restart', '--json'], directory, { KAFKA_NUM_PARTITIONS: 'x' });
  expect(restarted.stderr).not.toContain('has schemas');
  const { pid: _, brokers: __, ...addresses } = first as typeof first & { brokers: unknown };
  expect(JSON.parse(restarted.stdout)).toMatchObject(addresses);
  const listed = await odradek(['schemas', 'list']);
  expect(listed.stdout, listed.stderr).toContain('notes-value');
  await odradek(['stop']);
  expect(controlFiles()).toEqual([]);
  expect((await odradek(DETACH)).stderr).toContain('has schemas: start with --schema-registry');
  await odradek(['stop']);
});

it("a client command does not turn to port 9092 while the project's broker has crashed", async () => {
  const broker = await detach(['--memory']);
  await crash(broker);
  // A command removes this entry once the process is reaped, which not every system does.
  const entries = readdirSync(directory).find((it) => it.startsWith('odradek-brokers'))!;
  rmSync(join(directory, entries, `${broker.pid}.json`));
  expect(await odradek(['topics', 'list'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(
      "this project's broker has failed or was killed: run odradek restart",
    ),
  });
  await odradek(['restart']);
  expect(await odradek(['topics', 'list'])).toMatchObject({ code: 0, stdout: 'no topics\n' });
  await odradek(['stop']);
});

it('a start does not name the registry if that has stored no schema', async () => {
  await detach(['--schema-registry', '0']);
  await odradek(['stop']);
  expect((await odradek(DETACH)).stderr).toBe('');
  await odradek(['stop']);
});

it('stores no password that is inside the value of a setting', async () => {
  await detach(['--memory', '-o', 'metric.options=-Djavax.net.ssl.keyStorePassword=hush']);
  const control = readdirSync(directory).find((it) => it.startsWith('odradek-detached'))!;
  const name = controlFiles().find((it) => it.endsWith('.start'))!;
  const stored = readFileSync(join(directory, control, name), 'utf8');
  expect(stored).not.toContain('hush');
  expect(stored).toContain('the password of metric.options');
  await odradek(['stop']);
});

it('restart does not overwrite the recording of a crash', async () => {
  await crash(await detach(['--memory', '--record', 'run.odr']));
  expect(await odradek(['restart'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('move or delete run.odr'),
  });
  renameSync(join(directory, 'run.odr'), join(directory, 'crash.odr'));
  expect((await odradek(['restart'])).code).toBe(0);
  await odradek(['stop']);
});

it('restart refuses a killed broker that needed secrets, and none is stored', async () => {
  const words = ['--user', 'ann:hush1', '-o', 'ssl.key.password=hush2', '--memory', '--json'];
  writeFileSync(
    join(directory, 'broker.properties'),
    'config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n' +
      // biome-ignore lint/suspicious/noTemplateCurlyInString: This is a config provider's syntax.
      'broker.rack=${env:RACK}\n',
  );
  const variables = { KAFKA_NUM_PARTITIONS: '77377', RACK: 'hush3' };
  const started = await odradek(
    [...DETACH, ...words, '-c', 'broker.properties'],
    directory,
    variables,
  );
  expect(started.code, started.stderr).toBe(0);
  const broker = JSON.parse(started.stdout);
  await crash(broker);
  const control = readdirSync(directory).find((it) => it.startsWith('odradek-detached'))!;
  expect(readFileSync(join(directory, control, `${broker.pid}.start`), 'utf8')).not.toMatch(
    /hush|"77377/,
  );
  expect(await odradek(['restart'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(
      'the password of --user, the password of ssl.key.password, the variable KAFKA_NUM_PARTITIONS, the variable RACK. Run',
    ),
  });
});

it('stop leaves the brokers of other directories alone, unless it gets a port or --all', async () => {
  const other = join(directory, 'other');
  mkdirSync(other);
  const cluster = await detach(['--memory', '--brokers', '3'], other);
  const single = await detach(['--memory'], other);
  const { code, stderr } = await odradek(['stop']);
  expect([code, stderr]).toEqual([1, expect.stringContaining(single.bootstrapServers)]);
  const addresses = cluster.bootstrapServers.split(',');
  const port = addresses[1]!.split(':')[1]!;
  expect((await odradek(['status', port])).stdout.trim().split('\n')).toHaveLength(2);
  expect(await odradek(['stop', port])).toMatchObject({ code: 0 });
  const all = [...addresses, single.bootstrapServers];
  expect(await Promise.all(all.map(accepts))).toEqual([false, false, false, true]);
  expect(await odradek(['stop', port])).toMatchObject({ code: 1 });
  expect(await odradek(['stop', '--all'])).toMatchObject({ code: 0 });
  expect(await accepts(single.bootstrapServers)).toBe(false);
});

it('a broker shuts down if --detach is killed while it waits for the startup', async () => {
  const [adminPort, ...ports] = await freePorts(4);
  // The node waits for a second voter, which never starts.
  const config = [
    `listeners=PLAINTEXT://127.0.0.1:${ports[0]},CONTROLLER://127.0.0.1:${ports[1]}`,
    `controller.quorum.voters=1@127.0.0.1:${ports[1]},2@127.0.0.1:${ports[2]}`,
    'odradek.cluster.id=MkU3OEVBNTcwNTJENDM2Qg',
  ].flatMap((it) => ['-o', it]);
  const words = ['start', '--detach', '--memory', `--admin-port=${adminPort}`, ...config];
  const waiting = new Odradek(words, { cwd: directory, env: environment() });
  const isRunning = () => accepts(`127.0.0.1:${adminPort}`);
  await expect.poll(isRunning, PATIENT).toBe(true);
  await waiting.stop('SIGKILL');
  await expect.poll(isRunning, PATIENT).toBe(false);
  // Windows may list the removed log until the broker's process has exited.
  if (process.platform === 'win32') await expect.poll(controlFiles, PATIENT).toEqual([]);
  expect(controlFiles()).toEqual([]);
});

it('a suspended broker and a shared directory are reported', async () => {
  const { pid } = await detach(['--memory']);
  const [{ logFile }] = JSON.parse((await odradek(['status', '--json'])).stdout);
  process.kill(pid, 'SIGSTOP');
  const suspended = await odradek(['stop']).finally(() => process.kill(pid, 'SIGCONT'));
  expect(suspended).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not respond'),
  });
  expect(await odradek(['stop'])).toMatchObject({ code: 0 });
  chmodSync(dirname(logFile), 0o777);
  expect((await odradek(['status'])).stderr).toContain('other users have access to it');
});
