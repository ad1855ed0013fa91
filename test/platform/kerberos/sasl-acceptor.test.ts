/** Each check of the server side, with a ticket or a token that fails only that check. */
import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import type { Service } from '../../../src/platform/kerberos/protocol/ap-request-check.ts';
import { flag } from '../../../src/platform/kerberos/protocol/asn1.ts';
import {
  type ApRequest,
  encodeApRequest,
} from '../../../src/platform/kerberos/protocol/credential.ts';
import { KeyUsage } from '../../../src/platform/kerberos/protocol/encryption.ts';
import {
  encodeContextToken,
  encodeSpnegoToken,
  NO_SECURITY_LAYER,
  TokenId,
  unwrap,
  wrap,
} from '../../../src/platform/kerberos/protocol/gss-tokens.ts';
import { Initiator } from '../../../src/platform/kerberos/protocol/initiator.ts';
import { ReplayCache } from '../../../src/platform/kerberos/protocol/replay-cache.ts';
import { SaslAcceptor } from '../../../src/platform/kerberos/protocol/sasl-acceptor.ts';
import {
  HOUR_MS,
  issueTicket,
  keyOf,
  keytabEntry,
  principal,
  REALM,
  type TicketOptions,
} from './test-realm.ts';

const NOW_MS = Date.UTC(2030, 0, 1);
const SKEW_MS = 300_000;
const SUBKEY = keyOf('subkey');
const CLIENT_SIDE = { key: SUBKEY, isAcceptor: false, isAcceptorSubkey: false, sequenceNumber: 7 };

function newService(keys = [keytabEntry()]): Service {
  return { principal: keys[0]!.principal, keys, clockSkewMs: SKEW_MS, replays: new ReplayCache() };
}

/** Returns a first token as Java sends it, without mutual authentication. */
function tokenWith(
  options: TicketOptions = {},
  changes: Partial<ApRequest> = {},
  credential = {},
): Buffer {
  const request = {
    options: 0,
    usage: KeyUsage.AP_AUTHENTICATOR,
    checksumType: 0x8003,
    checksum: Buffer.concat([Buffer.of(16)], 24),
    wallMs: NOW_MS,
    microseconds: 0,
    subkey: SUBKEY,
    sequenceNumber: 0xffff_fff0,
    ...changes,
  };
  const ticket = { ...issueTicket(NOW_MS, options), ...credential };
  return encodeContextToken(TokenId.AP_REQUEST, encodeApRequest(ticket, request, randomBytes));
}

function accept(token: Buffer, service = newService(), wallMs = NOW_MS): SaslAcceptor {
  return new SaslAcceptor(token, service, wallMs, randomBytes);
}

function refusal(message: string | RegExp, isRetriable = false): Error {
  return expect.objectContaining({ message: expect.stringMatching(message), isRetriable });
}

it("authenticates in two steps without mutual authentication, and continues the client's sequence number", () => {
  const acceptor = accept(tokenWith());
  expect(unwrap(CLIENT_SIDE, acceptor.firstToken)).toEqual(NO_SECURITY_LAYER);
  expect(acceptor.firstToken.readUInt32BE(12)).toBe(0xffff_fff0);
  const choice = Buffer.concat([NO_SECURITY_LAYER, Buffer.from('admin')]);
  expect(acceptor.next(wrap(CLIENT_SIDE, choice))).toEqual({ client: principal('alice') });
});

it.each<[string, TicketOptions, Partial<ApRequest>]>([
  ['a clock that is behind by the whole tolerance', {}, { wallMs: NOW_MS - SKEW_MS }],
  ['a clock that is ahead by the whole tolerance', {}, { wallMs: NOW_MS + SKEW_MS }],
  ['a ticket that ended within the tolerance', { endMs: NOW_MS - SKEW_MS }, {}],
  ['a ticket with 60 KB of groups', { groupBytes: 60_000 }, {}],
  ['a ticket whose realms the KDC has checked', { transited: 'MIDDLE.TEST', flags: flag(12) }, {}],
  [
    "another realm's client whose path the KDC has not checked, as Java does",
    { client: principal('bob@FAR.TEST'), transited: 'MIDDLE.TEST' },
    {},
  ],
  [
    'a service name in another case',
    { service: { ...keytabEntry(), principal: principal('KAFKA/LocalHost') } },
    {},
  ],
  ['the right key under another version', { service: { ...keytabEntry(), version: 9 } }, {}],
])('accepts %s', (_, ticket, request) => {
  expect(unwrap(CLIENT_SIDE, accept(tokenWith(ticket, request)).firstToken)).toEqual(
    NO_SECURITY_LAYER,
  );
});

const withKey = (key: object): TicketOptions => ({
  service: { ...keytabEntry(), key: { ...keytabEntry().key, ...key } },
});

it.each<[string, TicketOptions, Partial<ApRequest>, string]>([
  ['a wrong key', withKey(keyOf('guess')), {}, 'version 1 does not decrypt the ticket'],
  [
    'a missing key version',
    { service: keytabEntry('kafka/localhost', 2) },
    {},
    'keytab has no aes256.* with version 2',
  ],
  ['RC4', withKey({ type: 23 }), {}, 'rc4-hmac is not supported'],
  [
    'a DES subkey',
    {},
    { subkey: { type: 3, bytes: Buffer.alloc(8) } },
    'des-cbc-md5 is not supported',
  ],
  ['a short subkey', {}, { subkey: { type: 18, bytes: Buffer.alloc(16) } }, 'cannot have 16 bytes'],
  [
    'another service',
    { service: keytabEntry('http/localhost') },
    {},
    'the ticket is for http/localhost@',
  ],
  [
    'another realm',
    { service: keytabEntry('kafka/localhost@OTHER.TEST') },
    {},
    'the ticket is for kafka/localhost@OTHER',
  ],
  [
    'an expired ticket',
    { startMs: NOW_MS - HOUR_MS, endMs: NOW_MS - SKEW_MS - 1000 },
    {},
    'the ticket expired at',
  ],
  ['an old authenticator', {}, { wallMs: NOW_MS - SKEW_MS - 1000 }, 'clock skew of 301 s'],
  ['a future authenticator', {}, { wallMs: NOW_MS + SKEW_MS + 1000 }, 'clock skew of 301 s'],
  [
    'an authenticator for the KDC',
    {},
    { usage: KeyUsage.TGS_AUTHENTICATOR },
    'does not decrypt the authenticator',
  ],
  ['an authenticator of another protocol', {}, { checksumType: 16 }, 'no GSS-API checksum'],
  ['a short GSS-API checksum', {}, { checksum: Buffer.of(16) }, 'no GSS-API checksum'],
  [
    'a local client that comes from other realms',
    { transited: 'MIDDLE.TEST' },
    {},
    'has not checked',
  ],
  [
    'a slash in a name',
    { client: { components: ['kafka/localhost'], realm: REALM } },
    {},
    'contains / or @',
  ],
  [
    'an @ in a name',
    { client: { components: [`alice@${REALM}`], realm: 'EVIL' } },
    {},
    'contains / or @',
  ],
  ['an empty name', { client: { components: [], realm: REALM } }, {}, 'is empty'],
  ['a huge token', { groupBytes: 66_000 }, {}, 'more than 65536 bytes'],
])('refuses %s', (_, ticket, request, message) => {
  expect(() => accept(tokenWith(ticket, request))).toThrow(refusal(message));
});

it.each(['admin', 'alice@OTHER.TEST'])(
  "refuses an authenticator for %s with alice's ticket",
  (name) => {
    const token = tokenWith({}, {}, { client: principal(name) });
    expect(() => accept(token)).toThrow(refusal(`the authenticator is for ${name}`));
  },
);

it('refuses SPNEGO and an empty token', () => {
  for (const token of [encodeSpnegoToken(tokenWith()), Buffer.alloc(0)]) {
    expect(() => accept(token)).toThrow(refusal('not a Kerberos AP-REQ'));
  }
});

it('lets a client retry with a ticket that has not started or is not validated', () => {
  for (const ticket of [{ startMs: NOW_MS + SKEW_MS + 1000 }, { flags: flag(7) }]) {
    expect(() => accept(tokenWith(ticket))).toThrow(refusal('not valid yet', true));
  }
});

it('refuses a replay until the clock check takes over, but accepts another authenticator with the same time', () => {
  const [service, token] = [newService(), tokenWith({}, { wallMs: NOW_MS + SKEW_MS })];
  accept(token, service);
  accept(tokenWith({}, { wallMs: NOW_MS + SKEW_MS }), service);
  for (const wallMs of [NOW_MS, NOW_MS + 2 * SKEW_MS]) {
    expect(() => accept(token, service, wallMs)).toThrow(refusal('replay', true));
  }
  expect(() => accept(token, service, NOW_MS + 2 * SKEW_MS + 1)).toThrow(refusal('clock skew'));
});

it('a full replay cache refuses authenticators until old ones expire', () => {
  const service = { ...newService(), replays: new ReplayCache(1) };
  accept(tokenWith(), service);
  expect(() => accept(tokenWith(), service)).toThrow(refusal('replay cache is full', true));
  const wallMs = NOW_MS + SKEW_MS + 1000;
  expect(() => accept(tokenWith({}, { wallMs }), service, wallMs)).not.toThrow();
});

it('a client that has filled its share of the replay cache leaves room for the others', () => {
  const service = { ...newService(), replays: new ReplayCache(8) };
  const logIn = (name: string) => accept(tokenWith({ client: principal(name) }), service);
  for (let count = 0; count < 4; count++) logIn('busy');
  expect(() => logIn('busy')).toThrow(refusal('busy@ODRADEK.TEST: its share', true));
  for (const name of ['alice', 'alice', 'bob', 'carol']) expect(() => logIn(name)).not.toThrow();
});

it('refuses a last token that is altered, reflected, of another key or for a security layer', () => {
  const acceptor = accept(tokenWith());
  const valid = wrap(CLIENT_SIDE, NO_SECURITY_LAYER);
  for (const [at, byte] of valid.entries()) {
    // Byte 6 rotates the 16 bytes of the body by a multiple of 256, which changes nothing.
    if (at === 6) continue;
    expect(() => acceptor.next(Buffer.from(valid.with(at, byte ^ 1))), `byte ${at}`).toThrow(
      refusal('token'),
    );
  }
  const ofOtherKey = wrap({ ...CLIENT_SIDE, key: keyOf('guess') }, NO_SECURITY_LAYER);
  for (const token of [acceptor.firstToken, ofOtherKey]) {
    expect(() => acceptor.next(token)).toThrow(refusal('checksum of the wrap token'));
  }
  expect(() => acceptor.next(wrap(CLIENT_SIDE, Buffer.of(4, 0, 1, 0)))).toThrow(
    refusal('security layer'),
  );
});

it('accepts a rotated wrap token, as Windows sends it', () => {
  const token = wrap(CLIENT_SIDE, NO_SECURITY_LAYER);
  const rotated = Buffer.concat([
    token.subarray(0, 16),
    token.subarray(20),
    token.subarray(16, 20),
  ]);
  rotated.writeUInt16BE(12, 6);
  expect(accept(tokenWith()).next(rotated)).toEqual({ client: principal('alice') });
});

it("a client refuses the AP-REP of an earlier exchange, and one without the ticket's key", () => {
  const ticket = issueTicket(NOW_MS);
  const initiator = new Initiator(ticket, NOW_MS + 1, randomBytes);
  for (const other of [ticket, issueTicket(NOW_MS)]) {
    const { firstToken } = accept(new Initiator(other, NOW_MS, randomBytes).firstToken);
    expect(() => initiator.next(firstToken)).toThrow(
      refusal('has not proved that it is kafka/localhost'),
    );
  }
});
