/**
 * Parses the PEM sections between `-----BEGIN X-----` and `-----END X-----`, and ignores the text around them. It also
 * accepts PEM on a single line, which is what continuation lines in a properties file produce.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { KeyStoreError } from './key-entries.ts';

/** Captures the label, the cipher and IV of a key in OpenSSL's traditional encryption, and the body. */
const SECTION =
  /-BEGIN ([^-]+?)\s*-+(?:\s*Proc-Type:\s*4,ENCRYPTED\s*DEK-Info:\s*([\w-]+,\w+)\s)?([^-]*)-+END \1\s*-/g;
/** Matches a header line inside a PEM section, such as `Comment: …`. */
const HEADER = /^[\w-]+:.*$/gm;

/** Returns the DER-encoded certificates in a PEM text. Throws a `KeyStoreError`. */
export function certificatesOf(text: string): Buffer[] {
  const certificates = [...text.matchAll(SECTION)]
    .filter(([, name]) => /CERTIFICATE$/.test(name!))
    .map(([, , , body]) => Buffer.from(body!.replace(HEADER, ''), 'base64'));
  if (certificates.length === 0) throw new KeyStoreError('it contains no certificate');
  for (const certificate of certificates) {
    try {
      new X509Certificate(certificate);
    } catch {
      throw new KeyStoreError('it contains an invalid certificate');
    }
  }
  return certificates;
}

/**
 * Returns the single private key in a PEM text. An encrypted key requires `password`, the value of the config
 * `passwordKey`. Throws a `KeyStoreError`.
 */
export function privateKeyOf(
  text: string,
  password: string | null,
  passwordKey: string = 'ssl.key.password',
): KeyObject {
  const keys = [...text.matchAll(SECTION)].filter(([, name]) => /PRIVATE KEY$/.test(name!));
  const [section] = keys;
  if (section === undefined) throw new KeyStoreError('it contains no private key');
  if (keys.length > 1)
    throw new KeyStoreError(`it contains ${keys.length} private keys, expected one`);
  const [, name = '', cipher, body = ''] = section;
  const isEncrypted = name.startsWith('ENCRYPTED') || cipher !== undefined;
  if (isEncrypted && password === null) {
    throw new KeyStoreError(`its private key is encrypted, and ${passwordKey} is not set`);
  }
  const headers = cipher === undefined ? [] : ['Proc-Type: 4,ENCRYPTED', `DEK-Info: ${cipher}`, ''];
  const lines = body.replace(/\s+/g, '').match(/.{1,64}/g) ?? [];
  const key = [`-----BEGIN ${name}-----`, ...headers, ...lines, `-----END ${name}-----`].join('\n');
  try {
    return createPrivateKey({ key, ...(isEncrypted ? { passphrase: password! } : {}) });
  } catch {
    const why = isEncrypted ? `${passwordKey} may be incorrect` : 'the key may be corrupt';
    throw new KeyStoreError(`its private key cannot be read: ${why}`);
  }
}

export function pemOf(certificate: Buffer): string {
  return pemSection('CERTIFICATE', certificate);
}

export function pemSection(label: string, content: Buffer): string {
  const lines = content.toString('base64').match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}
