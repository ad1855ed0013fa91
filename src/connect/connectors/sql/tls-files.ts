/** Reads the certificates and keys of a database connection, in the formats that the JDBC drivers and the native clients take. */

import { createPrivateKey, type KeyObject } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { messageOf } from '../../../base/error-message.ts';
import { decodeUtf8OrLatin1 } from '../../../base/text/decode-text.ts';
import { readKeyStore } from '../../../platform/tls/key-store.ts';
import { certificatesOf, pemOf, privateKeyOf } from '../../../platform/tls/pem.ts';
import { ConnectError } from '../../data/errors.ts';

/** A client's certificate chain and key, as PEM. */
export type ClientIdentity = { readonly cert: string; readonly key: string };

const FILE_BYTES_MAX = 16 * 1024 * 1024;

/** Returns the certificates of a PEM, JKS or PKCS #12 file, as PEM. */
export function readTrusted(path: string, password: string | null): Promise<string[]> {
  return parseFile(path, (bytes) => {
    const { trusted, keys } = readKeyStore(bytes, password, null);
    const all = [...trusted.map((it) => it.certificate), ...keys.flatMap((it) => it.chain)];
    if (all.length === 0) throw new Error('it contains no certificate');
    return all.map(pemOf);
  });
}

/** Reads a PEM, JKS or PKCS #12 file that has both the key and its certificates. */
export function readStoredIdentity(path: string, password: string | null): Promise<ClientIdentity> {
  return parseFile(path, (bytes) => {
    const [entry] = readKeyStore(bytes, password, password).keys;
    if (entry === undefined) throw new Error('it contains no private key');
    return identityOf(entry.chain, entry.key);
  });
}

/** Reads PEM certificates, and a key as PEM or as PKCS #8 DER, which is the format of PostgreSQL's JDBC driver. */
export async function readIdentity(
  certificatePath: string,
  keyPath: string,
  password: string | null,
): Promise<ClientIdentity> {
  const chain = await parseFile(certificatePath, (bytes) =>
    certificatesOf(decodeUtf8OrLatin1(bytes)),
  );
  const key = await parseFile(keyPath, (bytes) => {
    const text = decodeUtf8OrLatin1(bytes);
    if (text.includes('-BEGIN ')) return privateKeyOf(text, password);
    const passphrase = password === null ? {} : { passphrase: password };
    return createPrivateKey({ key: bytes, format: 'der', type: 'pkcs8', ...passphrase });
  });
  return identityOf(chain, key);
}

function identityOf(chain: readonly Buffer[], key: KeyObject): ClientIdentity {
  return {
    cert: chain.map(pemOf).join(''),
    key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

async function parseFile<T>(path: string, parse: (bytes: Buffer) => T): Promise<T> {
  try {
    // Opening a named pipe would block, and a device has no end.
    const status = await stat(path);
    if (!status.isFile() || status.size > FILE_BYTES_MAX)
      throw new Error('it is not a regular file of at most 16 MiB');
    return parse(await readFile(path));
  } catch (error) {
    throw new ConnectError(`cannot read ${path}: ${messageOf(error)}`);
  }
}
