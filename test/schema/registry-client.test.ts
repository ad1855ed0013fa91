/** Tests the HTTP client for schema registries. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { newLocalCertificate } from '../../src/platform/tls/local-certificate.ts';
import { RegistryClient } from '../../src/schema/registry-client.ts';

it.each([
  ['secret', 'secret'],
  ['50%25off', '50%off'],
  // Users often do not percent-encode the password in a URL.
  ['50%off', '50%off'],
])(
  'the registry client authenticates with the password %s from the URL',
  async (written, password) => {
    let authorization: string | undefined;
    const server = createServer(({ headers }, response) => {
      authorization = headers.authorization;
      response.end('[]');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    const url = `http://alice:${written}@127.0.0.1:${port}`;
    const answer = await new RegistryClient({ url, loginHint: '--user' }).request(
      'GET',
      '/subjects',
    );
    server.close();
    server.closeAllConnections();
    expect([answer, authorization]).toEqual([[], `Basic ${btoa(`alice:${password}`)}`]);
  },
);

describe('a registry with TLS and passwords', () => {
  const { ca, certificate, key } = newLocalCertificate([], Date.now());
  const server = createTlsServer({ cert: certificate, key }, ({ headers }, response) => {
    response.statusCode = headers.authorization === `Basic ${btoa('alice:secret')}` ? 200 : 401;
    response.end('[]');
  });
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => {
    server.close();
    server.closeAllConnections();
  });
  const listSubjects = (prefix: string, trusted?: string) => {
    const url = `${prefix}127.0.0.1:${(server.address() as AddressInfo).port}`;
    const client = new RegistryClient({ url, ca: trusted, loginHint: 'specify --user' });
    return client.request('GET', '/subjects');
  };

  it('the registry client accepts a trust anchor that is not a root certificate', async () => {
    expect(await listSubjects('https://alice:secret@', certificate)).toEqual([]);
  });

  it('the registry client names the cause of a failure', async () => {
    await expect(listSubjects('https://')).rejects.toThrow(/TLS certificate .* is not trusted/);
    await expect(listSubjects('http://')).rejects.toThrow('it may require https');
    await expect(listSubjects('https://', ca)).rejects.toThrow(
      'requires authentication: specify --user',
    );
    await expect(listSubjects('https://alice:wrong@', ca)).rejects.toThrow(
      'rejected the user name or password',
    );
  });
});
