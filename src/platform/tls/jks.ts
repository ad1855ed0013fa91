/**
 * Reads Java key stores (JKS), as sun.security.provider.JavaKeyStore writes them. Keys are encrypted with a keystream
 * of SHA-1 digests, and a digest at the end of the file verifies the password.
 *
 * `jks-js` reads this format too, but it brings `node-forge` (1.8 MB) and `node-rsa` along to replace 100 lines.
 */
import { createHash, createPrivateKey, type KeyObject } from 'node:crypto';
import { ByteReader } from '../../base/bytes/byte-reader.ts';
import { readDer } from '../../base/der/der.ts';
import { type KeyEntries, type KeyEntry, KeyStoreError } from './key-entries.ts';

const MAGIC = 0xfeedfeed;
const KEY = 1;
const CERTIFICATE = 2;
const DIGEST_BYTES = 20;

export function isJks(bytes: Buffer): boolean {
  return bytes.length > 12 && bytes.readUInt32BE(0) === MAGIC;
}

/** Parses a JKS file. As in Java, a null `password` skips the integrity check. Throws a `KeyStoreError`. */
export function readJks(bytes: Buffer, password: string | null, keyPassword: string): KeyEntries {
  const end = bytes.length - DIGEST_BYTES;
  if (password !== null) {
    const digest = createHash('sha1')
      .update(utf16(password))
      .update('Mighty Aphrodite')
      .update(bytes.subarray(0, end))
      .digest();
    if (!digest.equals(bytes.subarray(end))) {
      throw new KeyStoreError('the password is incorrect, or the file is corrupt');
    }
  }
  const reader = new Reader(bytes.subarray(0, end));
  reader.take(4);
  const version = reader.uintBE(4);
  const keys: KeyEntry[] = [];
  const trusted: { alias: string; certificate: Buffer }[] = [];
  for (let left = reader.uintBE(4); left > 0; left--) {
    const kind = reader.uintBE(4);
    const alias = reader.string();
    reader.take(8); // The creation time.
    if (kind === CERTIFICATE) trusted.push({ alias, certificate: reader.certificate(version) });
    else if (kind !== KEY) throw new KeyStoreError(`unknown entry type ${kind}`);
    else {
      const hidden = reader.take(reader.uintBE(4));
      const chain = Array.from({ length: reader.uintBE(4) }, () => reader.certificate(version));
      keys.push({ alias, key: readKey(hidden, keyPassword), chain });
    }
  }
  return { keys, trusted };
}

/**
 * Decrypts a key. The data is 20 bytes of salt, the key XORed with a digest chain seeded by the salt, and a digest of
 * the key.
 */
function readKey(info: Buffer, password: string): KeyObject {
  const hidden = readDer(info).child(1).content;
  const secret = utf16(password);
  const key = Buffer.from(hidden.subarray(DIGEST_BYTES, -DIGEST_BYTES));
  let digest = hidden.subarray(0, DIGEST_BYTES);
  for (let i = 0; i < key.length; i++) {
    if (i % DIGEST_BYTES === 0) digest = createHash('sha1').update(secret).update(digest).digest();
    key[i]! ^= digest[i % DIGEST_BYTES]!;
  }
  const proof = createHash('sha1').update(secret).update(key).digest();
  if (!proof.equals(hidden.subarray(-DIGEST_BYTES))) {
    throw new KeyStoreError('the key password is incorrect');
  }
  return createPrivateKey({ key, format: 'der', type: 'pkcs8' });
}

function utf16(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16();
}

class Reader extends ByteReader {
  protected override truncatedError(): Error {
    return new KeyStoreError('the data is truncated');
  }

  string(): string {
    return this.text(this.uintBE(2));
  }

  certificate(version: number): Buffer {
    // Skip the certificate type, which version 1 omits because it supports only X.509.
    if (version > 1) this.string();
    return this.take(this.uintBE(4));
  }
}
