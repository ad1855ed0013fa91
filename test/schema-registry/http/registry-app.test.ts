/** Tests the registry's HTTP server with a stub registry. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { newRegistryApp } from '../../../src/schema-registry/http/registry-app.ts';
import type { RegistryPort } from '../../../src/schema-registry/http/registry-port.ts';
import { silentLogger } from '../registry-client.ts';

it('returns the response of the leader to a forwarded write, even if it cannot catch up', async () => {
  const writer = createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'application/json' }).end('[1]');
  });
  await new Promise<void>((resolve) => writer.listen(0, '127.0.0.1', resolve));
  const { port } = writer.address() as AddressInfo;
  const registry: Partial<RegistryPort> = {
    findLeader: async () => `http://127.0.0.1:${port}`,
    catchUp: () => Promise.reject(new Error('no broker answers')),
  };
  const app = newRegistryApp(registry as RegistryPort, { host: '127.0.0.1', logger: silentLogger });
  try {
    const answer = await app.inject({ url: '/subjects/orders', method: 'DELETE' });
    expect([answer.statusCode, answer.json()]).toEqual([200, [1]]);
  } finally {
    await app.close();
    writer.close();
  }
});
