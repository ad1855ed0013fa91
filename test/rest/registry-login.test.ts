/** Whose credentials a REST proxy sends to its schema registry. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { restPorts } from '../../src/rest/start/rest-ports.ts';
import { silentLogger } from '../schema-registry/registry-client.ts';

it.each([
  [false, 'proxy:own'],
  [true, 'caller:secret'],
])(
  'with sharesUsers %s, the proxy authenticates to its registry as %s',
  async (sharesUsers, expected) => {
    const logins = new Set<string>();
    const registry = createServer(({ headers }, response) => {
      logins.add(atob(headers.authorization!.replace('Basic ', '')));
      response.writeHead(404).end('{"error_code":40401,"message":"Subject not found."}');
    }).listen(0, '127.0.0.1');
    onTestFinished(() => registry.close().closeAllConnections());
    await once(registry, 'listening');
    const url = `http://127.0.0.1:${(registry.address() as AddressInfo).port}`;
    const login = { name: 'proxy', password: 'own' };
    const { openSchemas } = restPorts({ url, login, sharesUsers }, silentLogger);
    const schemas = await openSchemas!({ name: 'caller', password: 'secret' });
    const unset = { subjectNameStrategy: null, schemaId: null, schemaVersion: null, schema: null };
    const reference = { ...unset, topic: 't', isKey: false, format: null, subject: null };
    await expect(schemas.find(reference)).rejects.toThrow();
    expect([...logins]).toEqual([expected]);
  },
);
