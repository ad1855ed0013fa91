/** Key stores that keytool 17 and openssl 3 have written (test/fixtures/keystores/make.sh). */

import { createPublicKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { subjectOf } from '../../../src/platform/tls/distinguished-name.ts';
import { readKeyStore } from '../../../src/platform/tls/key-store.ts';

const PASSWORD = 'store-secret';

function read(name: string): Buffer {
  return readFileSync(new URL(`../../fixtures/keystores/${name}`, import.meta.url));
}

describe('a key store', () => {
  it.each([
    ['PKCS12', read('broker.p12'), PASSWORD, null],
    ['PKCS12 of Java 8 to 15', read('broker-legacy.p12'), PASSWORD, null],
    ['JKS', read('broker.jks'), PASSWORD, 'key-secret'],
    ['JKS without its own password', read('broker.jks'), null, 'key-secret'],
    ['PEM', Buffer.concat([read('key-plain.pem'), read('chain.pem')]), null, null],
    [
      'PEM with an encrypted key',
      Buffer.concat([read('chain.pem'), read('key.pem')]),
      null,
      PASSWORD,
    ],
  ])('a key store of %s has a key and its chain', (_, bytes, password, keyPassword) => {
    const { keys, trusted } = readKeyStore(bytes, password, keyPassword);
    expect(trusted).toEqual([]);
    expect(keys).toHaveLength(1);
    const { key, chain } = keys[0]!;
    expect(chain.map(subjectOf)).toEqual([
      'CN=broker,OU=Tests,O=Odradek\\, Ltd.,L=Prag,C=CZ',
      'CN=Test CA,O=Odradek',
    ]);
    const { publicKey } = new X509Certificate(chain[0]!);
    expect(createPublicKey(key).equals(publicKey)).toBe(true);
  });

  it.each([
    ['truststore.p12', PASSWORD],
    ['truststore.jks', PASSWORD],
    ['truststore.jks', null],
    ['ca.pem', null],
  ])('the trust store %s with the password %s has a trusted certificate', (name, password) => {
    const { keys, trusted } = readKeyStore(read(name), password, null);
    expect(keys).toEqual([]);
    expect(trusted.map(({ certificate }) => subjectOf(certificate))).toEqual([
      'CN=Test CA,O=Odradek',
    ]);
  });

  it.each([
    ['broker.p12', 'wrong', null, 'the password is incorrect'],
    ['broker-legacy.p12', 'wrong', null, 'the password is incorrect'],
    ['broker.jks', 'wrong', null, 'the password is incorrect, or the file is corrupt'],
    ['broker.jks', PASSWORD, null, 'the key password is incorrect'],
    ['broker.p12', PASSWORD, 'wrong', 'the key password may be incorrect'],
    ['truststore.p12', null, null, 'its certificates are encrypted, and no password is given'],
    ['key.pem', null, null, 'it contains no certificate'],
    ['make.sh', null, null, 'it is not in JKS, PKCS12 or PEM format'],
  ])(
    'the key store %s with the passwords %s and %s is rejected',
    (name, password, keyPassword, message) => {
      expect(() => readKeyStore(read(name), password, keyPassword)).toThrow(message);
    },
  );

  it('a key store that is truncated is rejected at every length', () => {
    for (const name of ['broker.p12', 'truststore.jks']) {
      const bytes = read(name);
      for (let size = 1; size < bytes.length; size += 97) {
        const torn = bytes.subarray(0, size);
        expect(() => readKeyStore(torn, PASSWORD, null)).toThrow(
          /^(it|its|the password is incorrect,) /,
        );
      }
    }
  });

  it.each([
    ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-8 with a mark', (text: string) => Buffer.from(`\uFEFF${text}`)],
    ['Windows lines', (text: string) => Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['one line', (text: string) => Buffer.from(text.replaceAll('\n', ' '))],
    ['no blanks', (text: string) => Buffer.from(text.replaceAll('\n', ''))],
  ])('a PEM key store may be encoded in %s', (_, save) => {
    const text = `${read('key-plain.pem')}${read('chain.pem')}`;
    const expected = readKeyStore(Buffer.from(text), null, null);
    const { keys } = readKeyStore(save(text), null, null);
    expect(keys[0]!.chain).toEqual(expected.keys[0]!.chain);
    expect(keys[0]!.key.equals(expected.keys[0]!.key)).toBe(true);
  });
});
