/** A preloaded module throws in `odradek host` when a request asks for it, from a callback that nothing guards. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { buildProgram } from '../../cli/program-process.ts';
import { accepts } from '../../support/accepts.js';

const PROGRAM = fileURLToPath(new URL('../../../bin/odradek.js', import.meta.url));
const PRELOAD = `
  import { subscribe } from 'node:diagnostics_channel';
  subscribe('http.server.request.start', ({ request: { url } }) => {
    if (url === '/throw') setImmediate(() => { throw new Error('a planted bug'); });
    if (url === '/reject') Promise.reject(new Error('a planted bug'));
  });`;

it('an uncaught error ends only its broker or cluster, and ends the host if it is its own', async () => {
  buildProgram();
  const preload = `--import=data:text/javascript,${encodeURIComponent(PRELOAD)}`;
  const child = spawn(process.execPath, [preload, PROGRAM, 'host', '--with-stdin']);
  onTestFinished(() => void child.kill('SIGKILL'));
  const [errors, exit] = [text(child.stderr), once(child, 'exit')];
  const { hostUrl } = JSON.parse((await once(createInterface(child.stdout), 'line'))[0]);
  const create = async (...args: string[]) => {
    const creating = request(`${hostUrl}/brokers`, { method: 'POST' }).end(
      JSON.stringify({ args }),
    );
    const [response] = await once(creating, 'response');
    const reader = createInterface(response).on('error', () => {});
    const lines = reader[Symbol.asyncIterator]();
    return { lines, ...JSON.parse((await lines.next()).value) };
  };
  const plant = (url: string, path: string) => fetch(new URL(path, url)).catch(() => {});
  const other = await create();
  for (const [path, ...args] of [['/throw'], ['/reject', '--brokers=2']]) {
    const failing = await create(...args);
    await plant(failing.adminUrl, path!);
    const log = [];
    for await (const line of failing.lines) log.push(JSON.parse(line).msg);
    expect(log).toContain('the broker is shutting down: a planted bug');
    expect(await accepts(other.bootstrapServers)).toBe(true);
  }
  await plant(hostUrl, '/throw');
  expect(await exit).toEqual([1, null]);
  expect(await errors).toContain('Error: a planted bug');
});
