/** Reads a keytab and a credential cache that MIT's tools 1.20.1 wrote, and krb5.conf in its variants. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { Krb5Config, krb5ConfigPaths } from '../../../src/platform/kerberos/krb5-config.ts';
import { findCachePath } from '../../../src/platform/kerberos/login-options.ts';
import { parseCredentialCache } from '../../../src/platform/kerberos/protocol/credential-cache.ts';
import {
  ENCRYPTION_TYPES,
  encryptionName,
} from '../../../src/platform/kerberos/protocol/encryption.ts';
import { Initiator } from '../../../src/platform/kerberos/protocol/initiator.ts';
import { keysOf, parseKeytab } from '../../../src/platform/kerberos/protocol/keytab.ts';
import { ReplayCache } from '../../../src/platform/kerberos/protocol/replay-cache.ts';
import { SaslAcceptor } from '../../../src/platform/kerberos/protocol/sasl-acceptor.ts';
import { fileWriter, HOUR_MS, principal } from './test-realm.ts';

const fixture = (name: string): Buffer =>
  readFileSync(new URL(`../../fixtures/kerberos/${name}`, import.meta.url));
const entries = parseKeytab(fixture('service.keytab'), 'K');
const cache = parseCredentialCache(fixture('alice.ccache'), 'C');

it.each(ENCRYPTION_TYPES)("authenticates mutually with MIT's ticket and key of type %i", (type) => {
  const name = `${encryptionName(type)}/localhost`;
  const ticket = cache.credentials.find(({ service }) => service.components.join('/') === name)!;
  const keys = keysOf(entries, principal(name), 'K');
  expect([keys[0]!.version, ticket.sessionKey.type]).toEqual([300, type]);
  const service = { principal: principal(name), keys, clockSkewMs: 0, replays: new ReplayCache() };
  const initiator = new Initiator(ticket, ticket.startMs, randomBytes);
  const acceptor = new SaslAcceptor(initiator.firstToken, service, ticket.startMs, randomBytes);
  const offer = acceptor.next(initiator.next(acceptor.firstToken).token) as { token: Buffer };
  expect(acceptor.next(initiator.next(offer.token).token)).toEqual({ client: principal('alice') });
});

it('reads the times of a cached TGT', () => {
  const tgt = cache.credentials.find(({ service }) => service.components[0] === 'krbtgt')!;
  expect(cache.principal).toEqual(principal('alice'));
  expect([tgt.endMs, tgt.renewUntilMs].map((it) => (it - tgt.startMs) / HOUR_MS)).toEqual([1, 10]);
});

it('says what a keytab has instead of a usable key', () => {
  expect(() => keysOf(entries, principal('old/localhost'), 'K')).toThrow(
    /no AES key for old.*: it has rc4-hmac$/,
  );
  expect(() => keysOf(entries, principal('removed'), 'K')).toThrow(
    /it has aes256-cts-hmac-sha1-96\/localhost@/,
  );
  expect(() => parseKeytab(fixture('alice.ccache'), 'K')).toThrow('K is not a keytab');
  expect(() => parseKeytab(fixture('service.keytab').subarray(0, -1), 'K')).toThrow(
    'K is malformed',
  );
});

it.each([
  ['LF', (text: string) => Buffer.from(text)],
  ['CRLF and a BOM', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
  ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
])('reads krb5.conf with %s, includes and comments', (_, encode) => {
  const [write, writeIncluded] = [fileWriter(), fileWriter()];
  writeIncluded('old.conf~', '[libdefaults]\ndefault_realm = BACKUP');
  const included = writeIncluded('site.conf', '[libdefaults]\ndefault_realm = "A.TEST"');
  const text = `includedir ${dirname(included)}
[libdefaults]
  ; The first value applies.
  default_realm = LATER
  clockskew = 2m
  dns_lookup_kdc = No
[realms]
  A.TEST =
  {
    kdc = one
    auth_to_local_names = {
      kdc = nested
    }
#   kdc = retired
    kdc* = [::1]:750
  }*
[domain_realm]
  .a.test = A.TEST
  b.a.test = B.TEST`;
  const krb5 = new Krb5Config([write('krb5.conf', encode(text))]);
  expect([krb5.defaultRealm, krb5.clockSkewMs, krb5.isOff('dns_lookup_kdc')]).toEqual([
    'A.TEST',
    120_000,
    true,
  ]);
  expect(krb5.kdcsOf('A.TEST')).toEqual(['one', '[::1]:750']);
  const hosts = ['x.y.a.test', 'b.a.test', 'x.b.a.test', 'a.test'];
  expect(hosts.map((host) => krb5.realmOf(host))).toEqual([
    'A.TEST',
    'B.TEST',
    'B.TEST',
    undefined,
  ]);
});

it('reports a krb5.conf that is missing, invalid or includes itself', () => {
  const write = fileWriter();
  const path = write('krb5.conf', '[realms]\nA.TEST');
  expect(() => new Krb5Config([path])).toThrow('line 2: expected NAME = VALUE');
  expect(() => new Krb5Config([write('krb5.conf', `include ${path}`)])).toThrow('includes itself');
  expect(() => new Krb5Config(krb5ConfigPaths({ KRB5_CONFIG: `${path}.typo` }))).toThrow(
    'cannot read',
  );
});

it('accepts only a file as the credential cache', () => {
  const find = (KRB5CCNAME: string): string | null =>
    findCachePath(new Map([['useTicketCache', 'TRUE']]), new Krb5Config([]), { KRB5CCNAME });
  expect(['FILE:/a', '/a', 'C:\\a'].map(find)).toEqual(['/a', '/a', 'C:\\a']);
  expect(() => find('KEYRING:persistent:1000')).toThrow('is not a file: set KRB5CCNAME=FILE:PATH');
});

it.each([
  ['default_tgs_enctypes = aes128-cts-hmac-sha1-96', [17]],
  ['permitted_enctypes = rc4-hmac, AES128-SHA2 aes256-cts', [19, 18]],
  ['default_tgs_enctypes = DEFAULT -aes128-cts\npermitted_enctypes = aes128-cts', [18, 20, 19]],
  ['default_tgs_enctypes = rc4-hmac', [18, 17, 20, 19]],
  ['', [18, 17, 20, 19]],
])('the session key types follow "%s"', (settings, types) => {
  const krb5 = new Krb5Config([fileWriter()('krb5.conf', `[libdefaults]\n${settings}`)]);
  expect(krb5.sessionKeyTypes).toEqual(types);
});
