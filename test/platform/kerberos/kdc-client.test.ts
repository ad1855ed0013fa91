/** KDCs that are down, silent or not KDCs, and the replacement of tickets. MIT's KDC is in the client suite. */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { KdcClient } from '../../../src/platform/kerberos/kdc-client.ts';
import { Krb5Config } from '../../../src/platform/kerberos/krb5-config.ts';
import * as asn1 from '../../../src/platform/kerberos/protocol/asn1.ts';
import {
  type Credential,
  MessageType,
} from '../../../src/platform/kerberos/protocol/credential.ts';
import { logIn } from '../../../src/platform/kerberos/protocol/kdc-exchanges.ts';
import { TicketSlot } from '../../../src/platform/kerberos/ticket-slot.ts';
import { framed } from '../../support/tcp-client.ts';
import { fileWriter, HOUR_MS, issueTicket, keyOf, principal, REALM } from './test-realm.ts';

const UNKNOWN_CLIENT = framed(asn1.message(MessageType.ERROR, { 6: asn1.integer(6) }));

async function serve(onRequest: (socket: Socket) => void): Promise<string> {
  const server = createServer((socket) =>
    socket.on('error', () => {}).on('data', () => onRequest(socket)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function loginAt(kdcs: readonly string[], timeoutMs = 60_000): () => Promise<Credential> {
  const realm = `${REALM} = {\n${kdcs.map((kdc) => `kdc = ${kdc}\n`).join('')}}`;
  const path = fileWriter()(
    'krb5.conf',
    `[libdefaults]\ndns_lookup_kdc = false\n[realms]\n${realm}`,
  );
  const client = new KdcClient(new Krb5Config([path]), timeoutMs);
  return () =>
    client.run(
      REALM,
      logIn(principal('alice'), [keyOf('alice')], { wallMs: Date.now, randomBytes }),
    );
}

it.each<[string, (socket: Socket) => void, number?]>([
  ['no reply in 20 ms', () => {}, 20],
  ['it closed the connection', (socket) => socket.end(UNKNOWN_CLIENT.subarray(0, 6))],
  ['its reply is not a Kerberos message', (socket) => socket.write('HTTP/1.1 400 Bad Request')],
])('a login can be retried if the KDC fails with: %s', async (why, onRequest, timeoutMs?) => {
  await expect(loginAt([await serve(onRequest)], timeoutMs)()).rejects.toMatchObject({
    message: expect.stringContaining(why),
    isRetriable: true,
  });
});

it('asks the next KDC when one fails, and asks that one first afterwards', async () => {
  const broken = vi.fn((socket: Socket) => socket.destroy());
  const login = loginAt([
    await serve(broken),
    await serve((socket) => socket.write(UNKNOWN_CLIENT)),
  ]);
  for (let count = 0; count < 2; count++) {
    await expect(login()).rejects.toThrow('the client is not in the Kerberos database');
  }
  expect(broken).toHaveBeenCalledOnce();
});

it('names a realm without a KDC', async () => {
  await expect(loginAt([])()).rejects.toThrow(`krb5.conf lists no KDC for the realm ${REALM}`);
});

const RULES = { renewWindowFactor: 0.8, renewJitter: 0.05, reloginMsMin: 60_000 };

it('concurrent connections share one request for a ticket, and an expired ticket is not used', async () => {
  const fetch = vi.fn(async () => issueTicket(Date.now() - 2 * HOUR_MS));
  const slot = new TicketSlot(RULES, fetch);
  await Promise.all([slot.get(), slot.get()]);
  expect(fetch).toHaveBeenCalledOnce();
  fetch.mockRejectedValue(new Error('the KDC is down'));
  await expect(slot.get()).rejects.toThrow('the KDC is down');
});

it('a valid ticket is used while its replacement is pending', async () => {
  const ticket = issueTicket(Date.now());
  const fetch = vi.fn(() => new Promise<Credential>(() => {})).mockResolvedValueOnce(ticket);
  const slot = new TicketSlot(RULES, fetch);
  await slot.get();
  slot.refreshInBackground();
  expect(await slot.get()).toBe(ticket);
  expect(fetch.mock.calls).toEqual([[null], [ticket]]);
});
