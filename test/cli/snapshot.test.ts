/** `odradek snapshot`, through a proxy that disturbs the download. */
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { startBroker } from '../../src/index.ts';
import { startTestBroker } from '../../src/testing/index.ts';
import { until } from '../support/until.js';
import { buildProgram, killAll, Program } from './program-process.ts';
import { runCommand } from './run-command.ts';

const root = mkdtempSync(join(tmpdir(), 'odradek-download-'));
const SEGMENT = 'orders-0/00000000000000000000.log';
let adminUrl: string;

beforeAll(async () => {
  buildProgram();
  const broker = new Program(['start', '--memory', '--testing', '--port=0', '--admin-port=0']);
  const [address] = await broker.serving();
  await runCommand(['produce', 'orders', 'first', '-b', address!]);
  adminUrl = await until(
    'the admin URL',
    60_000,
    () => /http:\/\/[\d.:]+/.exec(broker.output)?.[0],
  );
});
afterAll(async () => {
  await killAll();
  rmSync(root, { recursive: true });
});

/** Saves a snapshot. `sendSegment` responds to the request for the segment of `orders`. */
async function save(
  directory: string,
  sendSegment: (response: ServerResponse, body: Buffer) => void,
) {
  const proxy = createServer(async ({ url, method }, response) => {
    const original = await fetch(`${adminUrl}${url}`, { method: method! });
    const body = Buffer.from(await original.arrayBuffer());
    if (url!.endsWith(SEGMENT)) sendSegment(response, body);
    else response.writeHead(original.status).end(body);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close().closeAllConnections());
  const { port } = proxy.address() as AddressInfo;
  return runCommand(['snapshot', directory, '--admin', `127.0.0.1:${port}`]);
}

it('refuses a file that is shorter than listed, and leaves the directory empty for a retry', async () => {
  const directory = join(root, 'retried');
  await expect(
    save(directory, (response, body) => response.end(body.subarray(0, 3))),
  ).rejects.toThrow(`${SEGMENT} has 3 bytes instead of `);
  expect(readdirSync(directory)).toEqual([]);
  await save(directory, (response, body) => response.end(body));
  await using kafka = await startTestBroker({ from: directory });
  expect(await kafka.records('orders')).toMatchObject([{ value: 'first' }]);
});

it('no broker starts from the files that a killed download leaves', async () => {
  const [directory, left] = [join(root, 'complete'), join(root, 'left')];
  await save(directory, (response, body) => {
    cpSync(directory, left, { recursive: true });
    response.end(body);
  });
  await expect(startTestBroker({ from: left })).rejects.toThrow('the snapshot is incomplete');
  await expect(startBroker({ port: 0, dataDir: left }).then((it) => it.stop())).rejects.toThrow(
    'meta.properties is missing',
  );
});
