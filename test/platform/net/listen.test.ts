import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { afterEach, expect, it } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { listenOn } from '../../../src/platform/net/listen.ts';
import { accepts } from '../../support/accepts.js';
import { freePort } from '../../support/free-port.js';
import { TcpClient } from '../../support/tcp-client.ts';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((it) => it?.address === '::1');
const LOOPBACKS = hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'];

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

it('a broker on localhost accepts clients on every loopback address until it stops', async () => {
  const broker = await startBroker({ host: 'localhost', port: 0 });
  const { port } = broker.listeners[0]!;
  const accepted = () => Promise.all(LOOPBACKS.map((host) => accepts(`${host}:${port}`)));
  try {
    expect(await accepted()).not.toContain(false);
  } finally {
    await broker.stop();
  }
  expect(await accepted()).not.toContain(true);
});

it.each(LOOPBACKS)(
  'listening on localhost fails if another server has the port on %s',
  async (host) => {
    const other = createServer().listen(0, host);
    servers.push(other);
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    const created: Server[] = [];
    const listening = listenOn({ host: 'localhost', port }, () => {
      created.push(createServer());
      return created.at(-1)!;
    });
    await expect(listening).rejects.toMatchObject({ code: 'EADDRINUSE' });
    expect(created.filter((server) => server.listening)).toEqual([]);
  },
);

it.runIf(hasIpv6)(
  'the connection limit of 127.0.0.1 includes ::1, unless that has its own',
  async () => {
    for (const overrides of ['127.0.0.1:1', '127.0.0.1:1,::1:1']) {
      await using broker = await startBroker({
        port: 0,
        config: { 'max.connections.per.ip.overrides': overrides },
      });
      const { port } = broker.listeners[0]!;
      const first = await TcpClient.open(port);
      await first.request('ApiVersions', 0, {});
      const second = await TcpClient.open(port, '::1');
      if (overrides.includes('::1')) await second.request('ApiVersions', 0, {});
      else await second.closed;
      await Promise.all([first.close(), second.close()]);
    }
  },
);

it.runIf(hasIpv6)('a broker listens on ::1 too, unless its host is set', async () => {
  await using byDefault = await startBroker({ port: 0 });
  await using withHost = await startBroker({ port: 0, host: '127.0.0.1' });
  const { port } = byDefault.listeners[0]!;
  expect(byDefault.bootstrapServers).toBe(`127.0.0.1:${port}`);
  const client = await TcpClient.open(port, '::1');
  const { brokers } = await client.request('Metadata', 12, { topics: [] });
  expect(brokers).toMatchObject([{ host: '127.0.0.1', port }]);
  await client.close();
  expect(await accepts(`::1:${withHost.listeners[0]!.port}`)).toBe(false);
});

it.runIf(hasIpv6)('a broker starts although another server has its port on ::1', async () => {
  const port = await freePort();
  const other = createServer().listen(port, '::1');
  servers.push(other);
  await once(other, 'listening');
  await using broker = await startBroker({ port });
  expect(await accepts(broker.bootstrapServers)).toBe(true);
});
