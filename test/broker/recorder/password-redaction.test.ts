/**
 * A recording replaces passwords and tokens with unusable values of the same length. Equal secrets get equal
 * replacements.
 */
import { expect, it } from 'vitest';
import { KafkaConfig } from '../../../src/broker/core/config/kafka-config.ts';
import { newMetadataImage } from '../../../src/broker/core/metadata/image.ts';
import { PasswordRedactor } from '../../../src/broker/security/authentication/password-redactor.ts';
import { redactRequest } from '../../../src/broker/security/authentication/redact-requests.ts';
import { parseJaasConfig } from '../../../src/protocol/sasl/jaas.ts';
import { encodeRequest } from '../../simulator/messages.ts';

const KEYS_URL = 'sasl.oauthbearer.jwks.endpoint.url';
const passwords = new PasswordRedactor(Buffer.alloc(32, 1));
const config = new KafkaConfig(
  new Map([
    ['node.id', '1'],
    ['process.roles', 'broker,controller'],
    ['controller.listener.names', 'CONTROLLER'],
  ]),
);
const tokens = { config, image: newMetadataImage() };

function hidden(token: string): string {
  const request = { authBytes: Buffer.from(token) };
  const frame = encodeRequest('SaslAuthenticate', 2, request, 1);
  const copy = redactRequest(frame, passwords, tokens);
  expect(copy.length).toBe(frame.length);
  expect(frame.includes(token)).toBe(true);
  const raw = Buffer.from(token);
  passwords.redactSaslMessage(raw);
  expect(copy.includes(raw)).toBe(true);
  return raw.toString();
}

it('redacts only the password of a PLAIN message', () => {
  expect(hidden('\0alice\0secret')).toMatch(/^\0alice\0[-\w]{6}$/);
  expect(hidden('\0alice\0secret')).toBe(hidden('\0alice\0secret'));
  expect(hidden('\0alice\0secret')).not.toBe(hidden('\0alice\0Secret'));
  expect(hidden('alice\0secret')).toMatch(/^alice\0[-\w]{6}$/);
});

it('redacts tokens of any form, except unsigned ones, which the broker parses itself', () => {
  const signed = 'n,,\x01auth=Bearer aGVhZGVy.Y2xhaW1z.c2lnbmF0dXJl\x01\x01';
  expect(hidden(signed)).toMatch(/^n,,.auth=Bearer [-\w]{8}\.[-\w]{8}\.[-\w]{12}..$/);
  expect(hidden(signed)).not.toMatch(/aGVhZGVy|Y2xhaW1z|c2lnbmF0dXJl/);
  const opaque = hidden('n,,\x01auth=Bearer s3cret+t0ken=\x01\x01');
  expect(opaque).toMatch(/^n,,.auth=Bearer [-\w]{6}\+[-\w]{5}=..$/);
  expect(opaque).not.toMatch(/s3cret|t0ken/);
  const unsigned = 'n,,\x01auth=Bearer aGVhZGVy.Y2xhaW1z.\x01\x01';
  expect(hidden(unsigned)).toBe(unsigned);
  const scram = 'n,,n=alice,r=fyko+d2lbbFgONRv9qkxdawL';
  expect(hidden(scram)).toBe(scram);
});

it('redacts secrets in configs, consistently with the passwords that clients send', () => {
  const module = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
  const properties = passwords.redactProperties(
    new Map([
      ['ssl.keystore.password', 'secret'],
      ['listener.name.external.ssl.key.password', 'secret'],
      ['listener.name.external.plain.sasl.jaas.config', `${module} user_alice="secret";`],
      ['ssl.keystore.pasword', 'secret'],
      ['log.dirs', '/data'],
      ['super.users', 'User:admin'],
      [`listener.name.external.oauthbearer.${KEYS_URL}`, 'https://issuer/keys'],
    ]),
  );
  const text = [...properties].join('\n');
  expect(text).not.toContain('secret');
  expect(text).toContain('log.dirs,/data');
  expect(text).toContain('super.users,User:admin');
  // The replay needs the JWKS URL.
  expect(text).toContain(`${KEYS_URL},https://issuer/keys`);
  const sent = hidden('\0alice\0secret').slice('\0alice\0'.length);
  expect(properties.get('listener.name.external.plain.sasl.jaas.config')).toContain(sent);
});

it('redacts the SCRAM proof and keeps it valid base64', () => {
  const final = 'c=biws,r=fyko+d2lbbFgONRv9qkxdawL3rfcNHYJ,p=v0X8v3Bz2T0CJGbJQyF0X+HI4Ts=';
  expect(hidden(final)).toBe(`${final.slice(0, final.indexOf('v0X8'))}${'A'.repeat(27)}=`);
});

it('redacts only the passwords in a JAAS config, wherever they appear', () => {
  const text = `a.B required /* was "secret" */ username=alice password='sec\\162et' user_bob=secret oauth.token=secret;`;
  const other = passwords.redactConfig('listener.name.x.plain.sasl.jaas.config', text);
  expect(other).toHaveLength(text.length);
  expect(other).not.toMatch(/secret|sec/);
  const { name, options } = parseJaasConfig(other);
  expect(name).toBe('a.B');
  expect(options.get('username')).toBe('alice');
  expect(options.get('password')).toBe(options.get('user_bob'));
  expect(
    passwords.redactConfig('sasl.jaas.config', 'a.B required password=my secret;'),
  ).not.toMatch(/my|secret|password/);
});

it('redacts passwords in config changes, also in a truncated request', () => {
  const configs = [
    { name: 'ssl.keystore.password', configOperation: 0, value: ' sécret ' },
    { name: 'log.retention.ms', configOperation: 0, value: '1000' },
    { name: 'nobody.knows', configOperation: 0, value: 'sécret' },
  ];
  const resources = [{ resourceType: 4, resourceName: '1', configs }];
  for (const version of [0, 1]) {
    const frame = encodeRequest('IncrementalAlterConfigs', version, { resources }, 1);
    const copy = redactRequest(frame, passwords, tokens);
    expect(copy).toHaveLength(frame.length);
    expect(copy.includes('cret')).toBe(false);
    for (const kept of ['ssl.keystore.password', 'log.retention.ms', '1000', 'nobody.knows']) {
      expect(copy.includes(kept)).toBe(true);
    }
    const cut = redactRequest(frame.subarray(0, frame.length - 1), passwords, tokens);
    expect(cut).toHaveLength(frame.length - 1);
    expect(cut.includes('cret')).toBe(false);
  }
  const topics = encodeRequest('CreateTopics', 7, { topics: [{ name: 'orders' }] }, 1);
  expect(redactRequest(topics, passwords, tokens)).toEqual(topics);
});
