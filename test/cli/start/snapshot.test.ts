/** `odradek snapshot`, through a proxy that disturbs the download. */
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { startTestBroker } from '../../../src/testing/index.ts';
import { waitUntil } from '../../support/progress.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

const root = temporaryDirectory();
const SEGMENT = 'orders-0/00000000000000000000.log';
let adminUrl: string;

beforeAll(async () => {
  buildProgram();
  const broker = new Odradek(['start', '--memory', '--testing', '--port=0', '--admin-port=0']);
  const [address] = await broker.serving();
  await runCommand(['produce', 'orders', 'first', '-b', address!]);
  adminUrl = await waitUntil(() => /http:\/\/[\d.:]+/.exec(broker.output)?.[0], 'the admin URL');
});
afterAll(killAll);

/** Returns the address of a proxy. `onFile` returns the content to send for a file, or null to send no response. */
async function startProxy(onFile: (url: string, body: Buffer) => Buffer | null) {
  const proxy = createServer(async ({ url = '', method }, response) => {
    const original = await fetch(`${adminUrl}${url}`, { method: method! });
    const body = Buffer.from(await original.arrayBuffer());
    const sent = url.includes('/files') ? onFile(url, body) : body;
    if (sent !== null) response.writeHead(original.status).end(sent);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close().closeAllConnections());
  return `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
}

const save = (directory: string, admin: string) =>
  runCommand(['snapshot', directory, '--admin', admin]);

it('refuses a file that is shorter than listed, and leaves the directory empty for a retry', async () => {
  const directory = join(root, 'retried');
  const proxy = await startProxy((url, body) =>
    url.endsWith(SEGMENT) ? body.subarray(0, 3) : body,
  );
  await expect(save(directory, proxy)).rejects.toThrow(`${SEGMENT} has 3 bytes instead of `);
  expect(readdirSync(directory)).toEqual([]);
  await save(directory, adminUrl);
  await using kafka = await startTestBroker({ from: directory });
  expect(await kafka.records('orders')).toMatchObject([{ value: 'first' }]);
});

it('startup and verify refuse what a download leaves if it is killed at any file', async () => {
  const directory = join(root, 'complete');
  const copies: string[] = [];
  const proxy = await startProxy((_, body) => {
    copies.push(join(root, `left-${copies.length}`));
    cpSync(directory, copies.at(-1)!, { recursive: true });
    return body;
  });
  await save(directory, proxy);
  expect(copies.length).toBeGreaterThan(5);
  const message = 'the snapshot is incomplete';
  for (const left of copies) {
    await expect(startTestBroker({ from: left }), left).rejects.toThrow(message);
    await expect(
      startBroker({ port: 0, dataDir: left }).then((it) => it.stop()),
      left,
    ).rejects.toThrow(message);
    await expect(runCommand(['verify', left]), left).rejects.toThrow(message);
  }
});

it('startup and verify refuse a partial download that has meta.properties, until its manifest is deleted', async () => {
  const dataDir = join(root, 'partial');
  const start = () => startBroker({ port: 0, dataDir }).then((it) => it.stop());
  await save(dataDir, adminUrl);
  // Earlier releases wrote the files in alphabetical order.
  for (const name of readdirSync(dataDir).filter((it) => it >= 'orders-0'))
    rmSync(join(dataDir, name), { recursive: true });
  const message = /has 0 of its \d+ bytes: the snapshot is incomplete/;
  onTestFinished(() => {
    process.exitCode = undefined;
  });
  expect(String((await runCommand(['verify', dataDir])).stdout)).toMatch(message);
  expect(process.exitCode).toBe(1);
  await expect(start()).rejects.toThrow(message);
  await expect(start()).rejects.toThrow(message);
  rmSync(join(dataDir, 'odradek-snapshot.json'));
  await start();
});

it('the manifest no longer applies after a broker has run in the directory', async () => {
  const dataDir = join(root, 'used');
  await save(dataDir, adminUrl);
  const first = await startBroker({ port: 0, dataDir });
  await runCommand(['topics', 'delete', 'orders', '-b', first.bootstrapServers]);
  await first.stop();
  await using second = await startBroker({ port: 0, dataDir });
  const { stdout } = await runCommand(['topics', 'list', '-b', second.bootstrapServers]);
  expect(String(stdout)).not.toContain('orders');
});

it("Ctrl-C removes the files and the broker's snapshot", async () => {
  const directory = join(root, 'interrupted');
  let route = '';
  const proxy = await startProxy((url, body) => {
    if (!url.endsWith(SEGMENT)) return body;
    route = url.slice(0, url.indexOf('/files'));
    program.signal('SIGINT');
    return null;
  });
  const program = new Odradek(['snapshot', directory, '--admin', proxy]);
  expect(await program.ended).toBe(process.platform === 'win32' ? 1 : 'SIGINT');
  expect(readdirSync(directory)).toEqual([]);
  expect((await fetch(`${adminUrl}${route}`)).status).toBe(404);
});

it("a snapshot does not inherit the .gitignore of its broker's directory", async () => {
  const [first, second] = [join(root, 'first'), join(root, 'second')];
  await save(first, adminUrl);
  writeFileSync(join(first, '.gitignore'), '*\n');
  await using kafka = await startTestBroker({ from: first });
  await (await kafka.snapshot()).save(second);
  expect(readFileSync(join(second, '.gitignore'), 'utf8')).toBe('!*\n');
});
