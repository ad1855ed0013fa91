/**
 * Reads a key store and detects its format from the content: JKS, PKCS #12 or PEM. Java also accepts either of the
 * first two regardless of `ssl.keystore.type`.
 */

import { DerError } from '../../base/der/der.ts';
import { decodeUtf8OrLatin1 } from '../../base/text/decode-text.ts';
import { isJks, readJks } from './jks.ts';
import { type KeyEntries, KeyStoreError } from './key-entries.ts';
import { certificatesOf, privateKeyOf } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';

const SEQUENCE = 0x30;

/**
 * Parses a key store. `password` is null if none is configured, and a null `keyPassword` defaults to the store
 * password. Throws a `KeyStoreError`.
 */
export function readKeyStore(
  bytes: Buffer,
  password: string | null,
  keyPassword: string | null,
): KeyEntries {
  const ofKey = keyPassword ?? password ?? '';
  if (isJks(bytes)) return readJks(bytes, password, ofKey);
  if (bytes[0] !== SEQUENCE) return readPem(decodeUtf8OrLatin1(bytes), keyPassword);
  try {
    return readPkcs12(bytes, password, ofKey);
  } catch (error) {
    if (error instanceof KeyStoreError) throw error;
    const why = error instanceof DerError ? error.message : 'the password may be incorrect';
    throw new KeyStoreError(`it cannot be read: ${why}`);
  }
}

function readPem(text: string, keyPassword: string | null): KeyEntries {
  if (!text.includes('-BEGIN ')) throw new KeyStoreError('it is not in JKS, PKCS12 or PEM format');
  const certificates = certificatesOf(text);
  if (!/-BEGIN [A-Z ]*PRIVATE KEY/.test(text))
    return { keys: [], trusted: trustedCertificatesOf(certificates) };
  return {
    keys: [{ alias: 'kafka', key: privateKeyOf(text, keyPassword), chain: certificates }],
    trusted: [],
  };
}

export function trustedCertificatesOf(certificates: readonly Buffer[]): KeyEntries['trusted'] {
  return certificates.map((certificate, i) => ({ alias: `kafka${i}`, certificate }));
}
