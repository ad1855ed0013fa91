/** Each command runs in a new process, because Node 20 loses the close of only the first connection that `fetch` opens. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import { buildProgram, killAll, Program } from './program-process.ts';

beforeAll(buildProgram);
afterEach(killAll);

/** Starts an admin server that closes its first connections at once, as Docker's proxy does until the container listens. */
async function startServer(closedCount: number) {
  const health = { is_healthy: true, controller_id: 1, all_nodes: [1], nodes_down: [] };
  const server = createServer((_, response) => response.end(JSON.stringify(health)));
  let count = 0;
  server.on('connection', (socket) => {
    if (++count <= closedCount) socket.destroy();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function run(command: string) {
  const preload = fileURLToPath(new URL('late-http-parser.cjs', import.meta.url));
  const NODE_OPTIONS = `--require ${JSON.stringify(preload)}`;
  const program = new Program(command.split(' '), { env: { ...process.env, NODE_OPTIONS } });
  const [exitCode] = await once(program.child, 'close');
  return { exitCode, output: program.output };
}

it.each(['why', 'testing requests'])(
  '%s reports an admin server that closes the connection at once',
  async (command) => {
    const url = await startServer(Infinity);
    expect(await run(`${command} --admin ${url}`)).toEqual({
      exitCode: 1,
      output: expect.stringContaining(`cannot reach the admin server at ${url}: `),
    });
  },
);

it('rpk cluster health --exit-when-healthy retries after a connection that was closed at once', async () => {
  const url = await startServer(1);
  expect(await run(`rpk cluster health -e -X admin.hosts=${url}`)).toEqual({
    exitCode: 0,
    output: expect.stringMatching(/^Healthy: +true$/m),
  });
});
