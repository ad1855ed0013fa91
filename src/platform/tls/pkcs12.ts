/**
 * PKCS #12 key stores (RFC 7292), as keytool and openssl write them.
 *
 * Three libraries were tried on such stores. `node-forge`, and `jks-js` on top of it, fail on a non-ASCII password and on a key
 * password that differs from the store's; `jks-js` also drops a key's certificate chain. `pkijs` cannot decrypt stores from
 * Java 8 (RC2). Node's `pfx` option exposes neither aliases nor trusted certificates.
 */
import {
  createHmac,
  createPrivateKey,
  type KeyObject,
  timingSafeEqual,
  X509Certificate,
} from 'node:crypto';
import { DerError, type DerValue, readDer } from '../../base/der/der.ts';
import { type KeyEntries, type KeyEntry, KeyStoreError } from './key-entries.ts';
import { checkIterations, decryptWithPassword, derivePkcs12Key } from './password-encryption.ts';

const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const SHROUDED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
const FRIENDLY_NAME = '1.2.840.113549.1.9.20';
const LOCAL_KEY_ID = '1.2.840.113549.1.9.21';
const HASHES: ReadonlyMap<string, string> = new Map([
  ['1.3.14.3.2.26', 'sha1'],
  ['2.16.840.1.101.3.4.2.1', 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
]);

type Bag = {
  readonly kind: string;
  readonly value: DerValue;
  readonly alias: string;
  /** Links a key to its certificate. Empty if the attribute is missing. */
  readonly localKeyId: string;
};

/** Parses a PKCS #12 file. `keyPassword` applies only to the private keys. Throws a `KeyStoreError`. */
export function readPkcs12(
  bytes: Buffer,
  password: string | null,
  keyPassword: string,
): KeyEntries {
  const [, content, mac] = readDer(bytes).children();
  if (content === undefined) throw new DerError('no content');
  const contents = content.child(1).child(0).content;
  if (password !== null && mac !== undefined) checkMac(mac, contents, password);
  const bags = readDer(contents)
    .children()
    .flatMap((info) => bagsOf(info, password));
  const certificates = bags
    .filter(({ kind }) => kind === CERTIFICATE_BAG)
    .map((bag) => ({ ...bag, certificate: bag.value.child(1).child(0).content }));
  const keys = bags
    .filter(({ kind }) => kind === KEY_BAG || kind === SHROUDED_KEY_BAG)
    .map((bag): KeyEntry => {
      const own = certificates.find(({ localKeyId }) => localKeyId === bag.localKeyId);
      const others = certificates.map(({ certificate }) => certificate);
      const chain = own === undefined ? [] : chainOf(own.certificate, others);
      return { alias: bag.alias, key: readKey(bag, keyPassword), chain };
    });
  const inChains = new Set(keys.flatMap(({ chain }) => chain));
  return { keys, trusted: certificates.filter(({ certificate }) => !inChains.has(certificate)) };
}

/** Verifies the MAC over the contents, which distinguishes a wrong password from a truncated file. */
function checkMac(mac: DerValue, contents: Buffer, password: string): void {
  const [digestInfo, salt, count] = mac.children();
  const hashId = digestInfo?.child(0).child(0).objectIdentifier() ?? '';
  const hash = HASHES.get(hashId);
  if (hash === undefined || salt === undefined)
    throw new DerError(`unsupported MAC algorithm ${hashId}`);
  const expected = digestInfo!.child(1).content;
  const iterations = checkIterations(count?.integer() ?? 1);
  const key = derivePkcs12Key(hash, password, salt.content, iterations, 3, expected.length);
  const actual = createHmac(hash, key).update(contents).digest();
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected)) {
    throw new KeyStoreError('the password is incorrect');
  }
}

function bagsOf(info: DerValue, password: string | null): Bag[] {
  const kind = info.child(0).objectIdentifier();
  const value = info.child(1).child(0);
  if (kind !== ENCRYPTED_DATA) return readBags(value.content);
  if (password === null) {
    throw new KeyStoreError('its certificates are encrypted, and no password is given');
  }
  const [, algorithm, data] = value.child(1).children();
  if (algorithm === undefined || data === undefined) throw new DerError('no encrypted content');
  return readBags(decryptWithPassword(algorithm, password, data.content));
}

function readBags(contents: Buffer): Bag[] {
  return readDer(contents)
    .children()
    .map((bag) => {
      const [kind, value, attributes] = bag.children();
      if (kind === undefined || value === undefined) throw new DerError('an empty bag');
      const find = (id: string): Buffer | undefined =>
        attributes
          ?.children()
          .find((attribute) => attribute.child(0).objectIdentifier() === id)
          ?.child(1)
          .child(0).content;
      const name = Buffer.from(find(FRIENDLY_NAME) ?? []);
      return {
        kind: kind.objectIdentifier(),
        value: value.child(0),
        alias: name.length % 2 === 0 ? name.swap16().toString('utf16le') : '',
        localKeyId: find(LOCAL_KEY_ID)?.toString('hex') ?? '',
      };
    });
}

function readKey({ kind, value }: Bag, keyPassword: string): KeyObject {
  const encrypted = kind === SHROUDED_KEY_BAG ? { passphrase: keyPassword } : {};
  try {
    return createPrivateKey({ key: value.bytes, format: 'der', type: 'pkcs8', ...encrypted });
  } catch {
    throw new KeyStoreError('its private key cannot be read: the key password may be incorrect');
  }
}

/** Builds the chain from `first` up to a self-signed certificate, or to one whose issuer is not in `others`. */
export function chainOf(first: Buffer, others: readonly Buffer[]): Buffer[] {
  const parsed = others.map((bytes) => ({ bytes, certificate: new X509Certificate(bytes) }));
  const chain = [first];
  let last = new X509Certificate(first);
  for (;;) {
    const signer = parsed.find(
      ({ bytes, certificate }) => last.checkIssued(certificate) && !chain.includes(bytes),
    );
    if (signer === undefined) return chain;
    chain.push(signer.bytes);
    last = signer.certificate;
  }
}
