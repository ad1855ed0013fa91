/** `odradek start --testing --with-parent`, as tests in other languages start it. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, beforeAll, expect, it } from 'vitest';
import { startTestBroker } from '../../../src/testing/index.ts';
import { accepts } from '../../support/accepts.js';
import { Child } from '../../support/process/child.js';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const ONE = ['start', '--port', '0', '--memory', '--testing'];

const ODRADEK = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const scratch = temporaryDirectory();

beforeAll(buildProgram);
afterEach(killAll);

it('serves the testing API on a port that it announces', async () => {
  const program = new Odradek(ONE);
  await program.serving();
  const [, adminUrl] = /, admin on (\S+)$/m.exec(program.output) ?? [];
  const response = await fetch(`${adminUrl}/testing/faults`);
  expect(await response.json()).toEqual({ items: [] });
});

it.each([
  ['a broker', []],
  ['a cluster', ['--brokers', '3']],
])('shuts down %s when its parent is killed', async (_name, more) => {
  const words = JSON.stringify([ODRADEK, ...ONE, ...more, '--with-parent']);
  const code = `require('child_process').spawn(process.execPath, ${words}, { stdio: 'inherit' })`;
  const parent = new Child(process.execPath, ['-e', code], { stdio: ['ignore', 'pipe', 'ignore'] });
  const [address] = await parent.serving();
  expect(await accepts(address!)).toBe(true);
  // This waits for the pipe to close, which it does when the broker, its last writer, has exited.
  await parent.kill();
  expect(await accepts(address!)).toBe(false);
});

type Addresses = {
  readonly bootstrapServers: string;
  readonly adminUrl: string;
  readonly schemaRegistryUrl: string;
  readonly restUrl: string;
  readonly pid: number;
  readonly brokers: readonly { readonly bootstrapServers: string }[];
};

/** Starts `odradek start --json --with-stdin`. Disposing of the result closes its stdin and expects a clean exit. */
async function startJson(...words: string[]): Promise<Addresses & AsyncDisposable> {
  const all = [ODRADEK, 'start', '--port', '0', '--json', '--with-stdin', ...words];
  const child = spawn(process.execPath, all, { stdio: ['pipe', 'pipe', 'ignore'] });
  const closed = once(child, 'close');
  const lines: string[] = [];
  const reader = createInterface({ input: child.stdout }).on('line', (line) => lines.push(line));
  await Promise.race([once(reader, 'line'), closed]);
  const addresses = JSON.parse(lines[0]!);
  expect(addresses.pid).toBe(child.pid);
  return Object.defineProperty(addresses, Symbol.asyncDispose, {
    value: async () => {
      child.stdin.end();
      expect(await closed).toEqual([0, null]);
      expect(lines).toHaveLength(1);
    },
  });
}

async function post(url: string, body: object = {}): Promise<number> {
  const headers = { 'content-type': 'application/json' };
  return (await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })).status;
}

async function valuesOf({ adminUrl }: Addresses, topic: string): Promise<unknown[]> {
  const response = await fetch(`${adminUrl}/testing/records/${topic}?timeoutMs=60000`);
  const { items } = (await response.json()) as { items: { value: unknown }[] };
  return items.map(({ value }) => value);
}

const URL_TEXT = expect.stringMatching(/^http:\/\/127\.0\.0\.1:\d+$/);

it('prints all addresses as one line of JSON, and shuts down when stdin closes', async () => {
  await using started = await startJson('--memory', '--testing', '--schema-registry=0', '--rest=0');
  const { bootstrapServers, pid } = started;
  expect(started).toEqual({
    bootstrapServers,
    adminUrl: URL_TEXT,
    schemaRegistryUrl: URL_TEXT,
    restUrl: URL_TEXT,
    connectUrl: null,
    consoleUrl: null,
    caFile: null,
    pid,
    brokers: [{ nodeId: 1, bootstrapServers }],
    warnings: [],
  });
  expect(await accepts(bootstrapServers)).toBe(true);
});

it('supports --json and --with-stdin with one process per broker', async () => {
  await using started = await startJson('--memory', '--brokers', '2');
  expect(started).toMatchObject({ adminUrl: null, brokers: [{ nodeId: 1 }, { nodeId: 2 }] });
  expect(await accepts(started.brokers[1]!.bootstrapServers)).toBe(true);
});

it('creates the topics of --topic unless they exist', async () => {
  const dataDir = ['--data-dir', join(scratch, 'topics')];
  await (await startJson(...dataDir, '--topic', 'first'))[Symbol.asyncDispose]();
  await using started = await startJson(...dataDir, '--topic', 'first', '--topic', 'second');
  const { stdout } = await runCommand(['topics', 'list', '-b', started.bootstrapServers]);
  expect(stdout.toString()).toMatch(/first.*second/s);
});

it.each([
  [['--topic', 'a b'], 'creating topic a b'],
  [['--topic', 'a', '-o', 'default.replication.factor=3'], 'creating topic a'],
])('fails startup with %j', async (words, message) => {
  const all = [ODRADEK, ...ONE, '--log-level', 'error', ...words];
  await expect(promisify(execFile)(process.execPath, all)).rejects.toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining(`odradek: ${message}`),
  });
});

it('starts a broker from a saved snapshot, also without --testing', async () => {
  await using kafka = await startTestBroker({ topics: { saved: { records: [{ value: 'a' }] } } });
  const directory = join(scratch, 'broker');
  await (await kafka.snapshot()).save(directory);
  await using started = await startJson('--from', directory);
  const words = ['topics', 'list', '-b', started.bootstrapServers];
  expect((await runCommand(words)).stdout.toString()).toContain('saved');
});

it('saves a cluster, starts from it, and serves its registry while broker 1 is killed', async () => {
  const directory = join(scratch, 'cluster');
  {
    await using first = await startJson(
      '--memory',
      '--testing',
      '--brokers=3',
      '--schema-registry=0',
    );
    const topic = { name: 'saved', valueSchema: { schema: '"long"' }, records: [{ value: 7 }] };
    expect(await post(`${first.adminUrl}/testing/topics?timeoutMs=60000`, topic)).toBe(201);
    await runCommand(['snapshot', directory, '--admin', first.adminUrl]);
  }
  await using copy = await startJson('--testing', '--from', directory, '--schema-registry=0');
  expect(copy.brokers).toHaveLength(3);
  expect(await valuesOf(copy, 'saved')).toEqual([{ base64: 'AAAAAAEO' }]);
  expect(await post(`${copy.adminUrl}/testing/brokers/1/kill`)).toBe(204);
  expect(await accepts(copy.brokers[0]!.bootstrapServers)).toBe(false);
  const subjects = async () => (await fetch(`${copy.schemaRegistryUrl}/subjects`)).json();
  await expect.poll(subjects, { timeout: 60_000 }).toEqual(['saved-value']);
});

it.each([
  [['--from', 'missing'], '--from: missing is not a data directory'],
  [['--from', 'a', '--data-dir', 'b'], '--from cannot be combined with --data-dir'],
])('rejects %j', async (words, message) => {
  const program = new Odradek(['start', '--port', '0', ...words]);
  expect(await program.ended).toBe(1);
  expect(program.output).toContain(message);
});
