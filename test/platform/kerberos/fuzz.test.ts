/**
 * Mutates valid input of each Kerberos parser. A parser may only return or throw a `KerberosError`, and no mutation may
 * change who is authenticated. For more cases, run `SEED=2 CASES=100000 npm test -- kerberos/fuzz`.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Prng } from '../../../src/base/prng.ts';
import * as asn1 from '../../../src/platform/kerberos/protocol/asn1.ts';
import { MessageType } from '../../../src/platform/kerberos/protocol/credential.ts';
import { parseCredentialCache } from '../../../src/platform/kerberos/protocol/credential-cache.ts';
import { decrypt, encrypt, KeyUsage } from '../../../src/platform/kerberos/protocol/encryption.ts';
import {
  encodeContextToken,
  readContextToken,
  TokenId,
} from '../../../src/platform/kerberos/protocol/gss-tokens.ts';
import { Initiator } from '../../../src/platform/kerberos/protocol/initiator.ts';
import { logIn } from '../../../src/platform/kerberos/protocol/kdc-exchanges.ts';
import { KerberosError, parsing } from '../../../src/platform/kerberos/protocol/kerberos-error.ts';
import { parseKeytab } from '../../../src/platform/kerberos/protocol/keytab.ts';
import { ReplayCache } from '../../../src/platform/kerberos/protocol/replay-cache.ts';
import { SaslAcceptor } from '../../../src/platform/kerberos/protocol/sasl-acceptor.ts';
import { byTier } from '../../support/tier.ts';
import { issueTicket, keytabEntry, principal, sealTicket } from './test-realm.ts';

const SEED = Number(process.env['SEED'] ?? 1);
const CASES = Number(process.env['CASES'] ?? byTier(100, 10_000));
const NOW_MS = Date.UTC(2030, 0, 1);
const ODD_BYTES = [0, 1, 0x30, 0x7f, 0x80, 0x81, 0x84, 0xa0, 0xff];

const setup = new Prng(0);
const random = (size: number): Buffer => setup.bytes(size);
const key = keytabEntry();
const ticket = issueTicket(NOW_MS, {}, random);
const newInitiator = (credential = ticket): Initiator =>
  new Initiator(credential, NOW_MS, (size) => Buffer.alloc(size, 1));
const accept = (token: Buffer): SaslAcceptor => {
  const service = {
    principal: key.principal,
    keys: [key],
    clockSkewMs: 0,
    replays: new ReplayCache(),
  };
  return new SaslAcceptor(token, service, NOW_MS, random);
};
const { firstToken } = newInitiator();
const request = asn1.readMessage(
  readContextToken(TokenId.AP_REQUEST, firstToken),
  MessageType.AP_REQUEST,
);
const [client, server] = [newInitiator(), accept(firstToken)];
const offer = server.next(client.next(server.firstToken).token) as { token: Buffer };
const lastToken = client.next(offer.token).token;
const fixture = (name: string): Buffer =>
  readFileSync(new URL(`../../fixtures/kerberos/${name}`, import.meta.url));

function withAuthenticator(plain: Buffer): Buffer {
  const cipher = encrypt(ticket.sessionKey, KeyUsage.AP_AUTHENTICATOR, plain, random);
  const fields = {
    0: asn1.integer(5),
    2: asn1.flags(0),
    3: ticket.ticket,
    4: asn1.encrypted(18, cipher),
  };
  return encodeContextToken(TokenId.AP_REQUEST, asn1.message(MessageType.AP_REQUEST, fields));
}

function replyToLogin(reply: Buffer): void {
  const exchange = logIn(key.principal, [key.key], {
    wallMs: () => NOW_MS,
    randomBytes: Buffer.alloc,
  });
  exchange.next();
  parsing('the reply', () => exchange.next(reply));
}

const hint = asn1.sequence({
  1: asn1.integer(19),
  2: asn1.octets(asn1.list([asn1.sequence({ 0: asn1.integer(18) })])),
});
const replyContent = asn1.message(MessageType.AS_REPLY_CONTENT, {
  ...{ 0: asn1.key(key.key), 2: asn1.integer(0), 5: asn1.time(NOW_MS), 7: asn1.time(NOW_MS) },
  ...{ 9: asn1.text(key.principal.realm), 10: asn1.name(principal('krbtgt/ODRADEK.TEST')) },
});

/** Encrypted parts are mutated before they are encrypted, as a peer that has the key could do. */
const TARGETS: readonly (readonly [string, Buffer, (bytes: Buffer) => unknown])[] = [
  [
    'a first token',
    firstToken,
    (bytes) => {
      const acceptor = accept(bytes);
      if (acceptor.firstToken[0] === 0x60) acceptor.next(Buffer.alloc(0));
      expect(acceptor.next(lastToken)).toEqual({ client: principal('alice') });
    },
  ],
  [
    'an authenticator',
    decrypt(ticket.sessionKey, KeyUsage.AP_AUTHENTICATOR, request.encrypted(4).cipher)!,
    (bytes) => accept(withAuthenticator(bytes)),
  ],
  [
    'a ticket',
    decrypt(
      key.key,
      KeyUsage.TICKET,
      asn1.readMessage(ticket.ticket, MessageType.TICKET).encrypted(3).cipher,
    )!,
    (bytes) =>
      accept(newInitiator({ ...ticket, ticket: sealTicket(bytes, key, random) }).firstToken),
  ],
  ['a last token', lastToken, (bytes) => server.next(bytes)],
  ['an AP-REP', server.firstToken, (bytes) => newInitiator().next(bytes)],
  [
    'a SPNEGO reply',
    asn1.tagged(1, asn1.sequence({ 2: asn1.octets(server.firstToken) })),
    (bytes) => newInitiator().verifySpnegoReply(bytes),
  ],
  [
    "a KDC's error",
    asn1.message(MessageType.ERROR, { 6: asn1.integer(25), 12: asn1.octets(asn1.list([hint])) }),
    replyToLogin,
  ],
  [
    "a KDC's reply",
    replyContent,
    (bytes) => {
      const sealed = asn1.encrypted(18, encrypt(key.key, KeyUsage.AS_REPLY, bytes, random));
      const fields = {
        3: asn1.text(key.principal.realm),
        4: asn1.name(key.principal),
        5: ticket.ticket,
        6: sealed,
      };
      replyToLogin(asn1.message(MessageType.AS_REPLY, fields));
    },
  ],
  ['a keytab', fixture('service.keytab'), (bytes) => parseKeytab(bytes, 'K')],
  ['a credential cache', fixture('alice.ccache'), (bytes) => parseCredentialCache(bytes, 'C')],
];

function mutate(valid: Buffer, prng: Prng): Buffer {
  const bytes = [...valid];
  for (let left = 1 + prng.below(3); left > 0; left--) {
    const at = prng.below(bytes.length + 1);
    const byte = prng.chance(0.5) ? ODD_BYTES[prng.below(ODD_BYTES.length)]! : prng.below(256);
    if (prng.chance(0.8)) bytes[at] = byte;
    else if (prng.chance(0.7)) bytes.splice(at, prng.below(3), byte);
    else bytes.length = at;
  }
  return Buffer.from(bytes);
}

it.each(TARGETS)(
  `mutations of %s are parsed or refused (seed ${SEED})`,
  { timeout: 3_600_000 },
  (_, valid, parse) => {
    const prng = new Prng(SEED);
    parse(valid);
    let refusedCount = 0;
    for (let count = 0; count < CASES; count++) {
      const bytes = mutate(valid, prng);
      try {
        parse(bytes);
      } catch (cause) {
        if (!(cause instanceof KerberosError))
          throw new Error(`input: ${bytes.toString('hex')}`, { cause });
        refusedCount++;
      }
    }
    expect(refusedCount).toBeGreaterThan(CASES / 10);
  },
);
