import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { afterEach, expect, it } from 'vitest';
import { startBroker } from '../../../src/index.ts';
import { listenOn } from '../../../src/platform/net/listen.ts';
import { accepts } from '../../cli/program-process.ts';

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
