/** Tests the HTTP server that creates its app lazily, at the first request. */
import { once } from 'node:events';
import type { Server } from 'node:http';
import { connect, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { FastifyInstance } from 'fastify';
import { expect, it, onTestFinished } from 'vitest';
import { newApp } from '../../src/http/fastify.ts';
import { listenLazily } from '../../src/http/lazy-server.ts';
import { portOf } from '../../src/platform/net/listen.ts';
import { freePort } from '../support/free-port.js';

it('a lazy server creates its app once, at the first request, and closes it', async () => {
  const calls: string[] = [];
  const server = await listenLazily('localhost', 0, async () => {
    calls.push('made');
    const app = newApp();
    app.get('/', () => ({ here: true }));
    app.addHook('onClose', async () => {
      calls.push('closed');
    });
    await app.ready();
    return app;
  });
  expect(calls).toEqual([]);
  const { port } = new URL(server.url);
  const asked = [server.url, `http://localhost:${port}`].map(async (it) =>
    (await fetch(it)).json(),
  );
  expect(await Promise.all(asked)).toEqual([{ here: true }, { here: true }]);
  await server.close();
  expect(calls).toEqual(['made', 'closed']);
  await expect(fetch(server.url)).rejects.toThrow();
});

it('a lazy server returns the error if its app fails to load, and retries at the next request', async () => {
  const results = [new Error('no app'), newApp().get('/', () => 'here')];
  const load = async (): Promise<FastifyInstance> => {
    const result = results.shift()!;
    if (result instanceof Error) throw result;
    await result.ready();
    return result;
  };
  const server = await listenLazily('127.0.0.1', 0, load);
  const response = await fetch(server.url);
  expect([response.status, await response.json()]).toEqual([500, { error: 'no app' }]);
  expect(await (await fetch(server.url)).text()).toBe('here');
  await server.close();
});

it('a lazy server preserves request bodies that arrive while the app is loading', async () => {
  let finishLoading = (): void => {};
  const loading = new Promise<void>((resolve) => {
    finishLoading = resolve;
  });
  const server = await listenLazily('127.0.0.1', 0, async () => {
    await loading;
    const app = newApp({ bodyBytesMax: 1e6 });
    app.post('/', ({ body }) => `${(body as string).length}`);
    await app.ready();
    return app;
  });
  const headers = { 'content-type': 'text/plain' };
  const asked = fetch(server.url, { method: 'POST', headers, body: 'x'.repeat(500_000) });
  const beside = fetch(server.url, { method: 'POST', headers, body: 'x' });
  finishLoading();
  expect(await (await beside).text()).toBe('1');
  expect(await (await asked).text()).toBe('500000');
  await server.close();
});

it('a lazy server survives an accept error', async () => {
  const server = await listenLazily('127.0.0.1', 0, async () => {
    const app = newApp();
    app.get('/', ({ raw }) => {
      // Node emits this error when the process has run out of file descriptors.
      const { server } = raw.socket as unknown as { readonly server: Server };
      return `${server.emit('error', new Error('accept EMFILE'))}`;
    });
    await app.ready();
    return app;
  });
  expect(await (await fetch(server.url)).text()).toBe('true');
  await server.close();
});

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((it) => it?.address === '::1');

const loadApp = async (): Promise<FastifyInstance> => {
  const app = newApp().get('/', () => 'here');
  await app.ready();
  return app;
};

/**
 * Opens a server and a connection to it, and returns the ports that the two hold. The client's port is not an ephemeral one,
 * because another process may hold that on the other loopback address.
 */
async function holdPorts(host: string): Promise<{ serverPort: number; clientPort: number }> {
  const server = createServer().listen(0, host);
  await once(server, 'listening');
  const client = connect({
    port: portOf(server),
    host,
    localAddress: host,
    localPort: await freePort(),
  });
  await once(client, 'connect');
  onTestFinished(() => {
    client.destroy();
    server.close();
  });
  return { serverPort: portOf(server), clientPort: client.localPort! };
}

it('a lazy server on localhost fails to start if another server would get some of its clients', async () => {
  const { serverPort } = await holdPorts(hasIpv6 ? '::1' : '127.0.0.1');
  const listening = listenLazily('localhost', serverPort, loadApp);
  await expect(listening).rejects.toMatchObject({ code: 'EADDRINUSE' });
});

it.each(hasIpv6 ? ['::1'] : [])(
  'a lazy server on localhost starts if only a client socket has its port on %s',
  async (host) => {
    const { clientPort } = await holdPorts(host);
    const server = await listenLazily('localhost', clientPort, loadApp);
    onTestFinished(server.close);
    expect(await (await fetch(`http://localhost:${clientPort}`)).text()).toBe('here');
  },
);
