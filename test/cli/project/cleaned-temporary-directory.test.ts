/** macOS and systemd delete old temporary files, also those of a broker that is still running. */
import { execFile } from 'node:child_process';
import {
  existsSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { freePort } from '../../support/free-port.js';
import { writeStack } from '../../support/seeded-stack.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram } from '../program-process.ts';

const ODRADEK = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));

let [cwd, temporary, pid] = ['', '', 0];

beforeAll(buildProgram);
beforeEach(() => {
  [cwd, temporary, pid] = [temporaryDirectory(), temporaryDirectory(), 0];
});
afterEach(({ task }) => {
  if (task.result?.state === 'fail' && pid !== 0) process.kill(pid);
});

async function odradek(...words: string[]): Promise<string> {
  // From version 22 on, Node keeps a cache in that directory, which no broker restores.
  const env = {
    ...process.env,
    TMPDIR: temporary,
    TEMP: temporary,
    NODE_DISABLE_COMPILE_CACHE: '1',
  };
  return (await promisify(execFile)(process.execPath, [ODRADEK, ...words], { cwd, env })).stdout;
}

async function detach(...words: string[]) {
  const started = JSON.parse(await odradek('start', '--detach', '--json', ...words));
  pid = started.pid;
  return started;
}

const listing = (): string[] =>
  readdirSync(temporary, { recursive: true, encoding: 'utf8' }).sort();

/** Deletes all that the broker has in the temporary directory, and waits until it is back. */
async function clean(): Promise<void> {
  const before = listing();
  // The broker may restore a file just before its directory is removed, which then fails.
  for (const name of readdirSync(temporary))
    await vi.waitFor(() => rmSync(join(temporary, name), { recursive: true }), 60_000);
  await expect.poll(listing).toEqual(before);
}

it('a detached broker is still found, keeps its log and its CA, and stops', async () => {
  const { bootstrapServers, caFile } = await detach(
    '--port=0',
    '--memory',
    '--tls',
    '--log-level=info',
  );
  // The broker writes its first lines shortly after startup.
  await expect.poll(() => odradek('logs')).not.toBe('');
  const [ca, startup] = [readFileSync(caFile, 'utf8'), await odradek('logs')];
  for (const topic of ['first', 'second']) {
    await clean();
    await expect.poll(() => readFileSync(caFile, 'utf8')).toBe(ca);
    expect(await odradek('topics', 'create', topic)).toContain(`created ${topic}`);
    expect(await odradek('logs')).toContain(startup);
  }
  expect(await odradek('status')).toContain(bootstrapServers);
  expect(await odradek('stop')).toContain(bootstrapServers);
  expect(await odradek('logs')).toContain('shutting down');
  expect(existsSync(caFile)).toBe(false);
});

it('a broker marks its files as read, so that they are not deleted at all', async () => {
  const { caFile } = await detach('--port', '0', '--memory', '--tls');
  const { ino } = statSync(caFile);
  utimesSync(caFile, 1000, 1000);
  await expect.poll(() => statSync(caFile).atimeMs).toBeGreaterThan(Date.now() - 600_000);
  expect(statSync(caFile).ino).toBe(ino);
  await odradek('stop');
});

it('a new connector of a detached stack produces records', async () => {
  await writeStack(cwd, ['true']);
  const file = join(cwd, 'compose.yaml');
  const { services } = JSON.parse(readFileSync(file, 'utf8'));
  const port = await freePort();
  services.connect.ports = [`127.0.0.1:${port}:8083`];
  writeFileSync(file, JSON.stringify({ services }));
  await detach('--compose', '--memory');
  await clean();
  const config = {
    'connector.class': 'DatagenConnector',
    quickstart: 'users',
    'kafka.topic': 'users',
  };
  const response = await fetch(`http://127.0.0.1:${port}/connectors`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'users', config }),
  });
  expect(response.status).toBe(201);
  await expect
    .poll(() => odradek('consume', 'users', '--from-beginning', '--exit'))
    .toContain('User_');
  await odradek('stop');
});
