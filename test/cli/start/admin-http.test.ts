/** The commands that call an admin server, when that server fails or is another kind of server. */
import { once } from 'node:events';
import { createServer, type RequestListener, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { runCommandLine } from '../../../src/cli/command-line.ts';
import { describeFetchError } from '../../../src/http/real-fetch.ts';
import { startBroker } from '../../../src/index.ts';
import { temporaryDirectory } from '../../support/temporary-directory.js';
import { buildProgram, killAll, Odradek, preloading } from '../program-process.ts';
import { runCommand } from '../run-command.ts';

beforeAll(buildProgram);
afterEach(killAll);

/** The server closes its first `closedCount` connections at once, as Docker's proxy does until the container listens. */
async function startServer(respond: RequestListener, closedCount = 0) {
  const server = createServer(respond);
  let count = 0;
  server.on('connection', (socket) => {
    if (++count <= closedCount) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts a new process, because Node 20 and 22 miss the close of only the first connection that `fetch` opens. */
async function run(command: string) {
  const preload = fileURLToPath(new URL('late-http-parser.cjs', import.meta.url));
  const NODE_OPTIONS = preloading(preload);
  const program = new Odradek(command.split(' '), { env: { ...process.env, NODE_OPTIONS } });
  const [exitCode] = await once(program.child, 'close');
  return { exitCode, output: program.output };
}

it.each(['why', 'testing requests'])(
  '%s reports an admin server that closes the connection at once',
  async (command) => {
    const url = await startServer(() => {}, Infinity);
    expect(await run(`${command} --admin ${url}`)).toEqual({
      exitCode: 1,
      output: expect.stringContaining(`cannot reach the admin server at ${url}: `),
    });
  },
);

it('rpk cluster health --exit-when-healthy retries after a connection that was closed at once', async () => {
  const health = { is_healthy: true, controller_id: 1, all_nodes: [1], nodes_down: [] };
  const url = await startServer((_, response) => response.end(JSON.stringify(health)), 1);
  expect(await run(`rpk cluster health -e -X admin.hosts=${url}`)).toEqual({
    exitCode: 0,
    output: expect.stringMatching(/^Healthy: +true$/m),
  });
});

/** Sends the start of a response, and closes the connection. */
function cut(response: ServerResponse) {
  response.writeHead(200, { 'content-length': 100 }).write('{', () => response.socket!.end());
}

it.each(['why', 'testing requests'])('%s reports a truncated response', async (command) => {
  const url = await startServer((_, response) => cut(response));
  await expect(runCommand([...command.split(' '), '--admin', url])).rejects.toThrow(
    `cannot reach the admin server at ${url}: other side closed`,
  );
});

it('snapshot reports a truncated file, although it cannot delete the snapshot either', async () => {
  const snapshot = { id: 1, files: [{ path: 'a-0/0.log', sizeBytes: 100 }] };
  const url = await startServer((request, response) => {
    if (request.method === 'DELETE') response.writeHead(503).end('{"error":"shutting down"}');
    else if (request.url!.includes('/files')) cut(response);
    else response.end(JSON.stringify(snapshot));
  });
  const directory = temporaryDirectory();
  await expect(runCommand(['snapshot', directory, '--admin', url])).rejects.toThrow(
    `cannot reach the admin server at ${url}: other side closed`,
  );
});

it.each([
  'why --admin',
  'testing requests --admin',
  'testing faults remove --all --admin',
  'rpk cluster health --api-urls',
])('%s refuses the response of another kind of server', async (command) => {
  for (const body of ['<html>', '{}', 'null', '', '{"items":null,"is_healthy":true}']) {
    const url = await startServer((_, response) => response.end(body));
    await expect(
      runCommand([...command.split(' '), url], [], runCommandLine),
      body,
    ).rejects.toThrow(`${url}: the response is not that of a broker's admin server`);
  }
});

it.each(['why', 'testing requests'])(
  '%s does not print the error page of another server',
  async (command) => {
    for (const [status, body, reason] of [
      [404, '{"error":"Not Found"}', "the response is not that of a broker's admin server"],
      [404, '<html>', "the response is not that of a broker's admin server"],
      [502, '<html>', 'HTTP status 502'],
    ] as const) {
      const url = await startServer((_, response) => response.writeHead(status).end(body));
      await expect(runCommand([...command.split(' '), '--admin', url])).rejects.toThrow(
        new RegExp(`^${url}: ${reason}$`, 'm'),
      );
    }
  },
);

it('testing names the option that a broker lacks', async () => {
  await using broker = await startBroker({ port: 0, adminPort: 0 });
  await expect(runCommand(['testing', 'requests', '--admin', broker.adminUrl!])).rejects.toThrow(
    'was not started with --testing',
  );
});

it('testing gives up on a server that does not respond', async () => {
  const controller = new AbortController();
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(controller.signal);
  onTestFinished(() => timeout.mockRestore());
  const url = await startServer((_, response) => {
    controller.abort(new DOMException('aborted', 'TimeoutError'));
    response.destroy();
  });
  await expect(runCommand(['testing', 'requests', '--admin', url])).rejects.toThrow(
    `cannot reach the admin server at ${url}: the request timed out`,
  );
  expect(timeout).toHaveBeenCalledWith(30_000);
});

it('names the cause if every address of a host refuses the connection', () => {
  const cause = Object.assign(new AggregateError([]), { code: 'ECONNREFUSED' });
  expect(describeFetchError(new TypeError('fetch failed', { cause }))).toBe('ECONNREFUSED');
});
