/** Failed handshakes and the reasons that are logged for them. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { connect as connectSecurely } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { Handshakes } from '../../../../src/broker/runtime/tls/handshakes.ts';
import { readKeyStore } from '../../../../src/platform/tls/key-store.ts';
import { pemOf } from '../../../../src/platform/tls/pem.ts';

function pairOf(name: string): { readonly key: string; readonly cert: string } {
  const file = fileURLToPath(new URL(`../../../fixtures/keystores/${name}`, import.meta.url));
  const [entry] = readKeyStore(readFileSync(file), 'store-secret', null).keys;
  const key = entry!.key.export({ type: 'pkcs8', format: 'pem' }).toString();
  return { key, cert: entry!.chain.map(pemOf).join('') };
}

/** Returns why the client that `act` connects is rejected. */
async function reasonFor(
  handshakes: Handshakes,
  act: (port: number) => { destroy(): void },
): Promise<string> {
  const server = createServer();
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    return await new Promise<string>((resolve) => {
      server.once('connection', (socket) => {
        handshakes.begin(socket, () => resolve('served'), resolve);
      });
      const client = act((server.address() as AddressInfo).port);
      server.once('close', () => client.destroy());
    });
  } finally {
    server.close();
  }
}

it('a handshake that never starts times out', async () => {
  const handshakes = new Handshakes(
    { context: pairOf('broker.p12'), ownCertificates: [] },
    'none',
    50,
  );
  const closed: Promise<unknown>[] = [];
  const reason = await reasonFor(handshakes, (port) => {
    const socket = connect(port, '127.0.0.1');
    closed.push(once(socket, 'close'));
    return socket.resume();
  });
  expect(reason).toMatch(/TLS handshake: .*timeout/i);
  await Promise.all(closed);
  expect(handshakes.count).toBe(0);
});

it.each(['required', 'requested'] as const)(
  'an expired certificate is rejected when a client certificate is %s',
  async (clientAuth) => {
    const expired = pairOf('expired.p12');
    const context = { ...pairOf('broker.p12'), ca: expired.cert };
    const handshakes = new Handshakes({ context, ownCertificates: [] }, clientAuth);
    const reason = await reasonFor(handshakes, (port) => {
      const options = { port, host: '127.0.0.1', rejectUnauthorized: false, ...expired };
      return connectSecurely(options).on('error', () => {});
    });
    expect(reason).toBe('TLS handshake: CERT_HAS_EXPIRED');
  },
);
