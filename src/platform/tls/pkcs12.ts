/**
 * PKCS #12 key stores (RFC 7292), as keytool and openssl write them.
 *
 * No library reads all such stores. `node-forge`, and `jks-js` on top of it, fail on a non-ASCII password and on a key password
 * that differs from the store's; `jks-js` also drops a key's certificate chain. `pkijs` cannot decrypt stores from Java 8 (RC2).
 * Node's `pfx` option exposes neither aliases nor trusted certificates.
 */
import {
  createHmac,
  createPrivateKey,
  type KeyObject,
  randomBytes,
  timingSafeEqual,
  X509Certificate,
} from 'node:crypto';
import { DerError, DerTag, type DerValue, readDer } from '../../base/der/der.ts';
import {
  DerWriterTag,
  encodeDer,
  encodeInteger,
  encodeObjectIdentifier,
  encodeTyped,
} from '../../base/der/der-writer.ts';
import { type KeyEntries, type KeyEntry, KeyStoreError } from './key-entries.ts';
import {
  checkIterations,
  decryptWithPassword,
  derivePkcs12Key,
  encryptWithPassword,
  WRITTEN_ITERATIONS,
} from './password-encryption.ts';

const { SEQUENCE, SET, OCTET_STRING } = DerTag;
/** ASN.1's `[0] EXPLICIT`, which wraps the content of a ContentInfo and the value of a bag. */
const EXPLICIT_0 = 0xa0;
/** ASN.1's `[0] IMPLICIT`, in place of the tag of the OCTET STRING with the encrypted content. */
const IMPLICIT_0 = 0x80;
const PFX_VERSION = 3n;
const ENCRYPTED_DATA_VERSION = 0n;
const SHA256_BYTES = 32;
const DATA = '1.2.840.113549.1.7.1';
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const SHROUDED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
const FRIENDLY_NAME = '1.2.840.113549.1.9.20';
const LOCAL_KEY_ID = '1.2.840.113549.1.9.21';
const X509_CERTIFICATE = '1.2.840.113549.1.9.22.1';
/** Java trusts only the certificates with this attribute. */
const TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';
const ANY_USAGE = '2.5.29.37.0';
const SHA256 = '2.16.840.1.101.3.4.2.1';
const HASHES: ReadonlyMap<string, string> = new Map([
  ['1.3.14.3.2.26', 'sha1'],
  [SHA256, 'sha256'],
  ['2.16.840.1.101.3.4.2.2', 'sha384'],
  ['2.16.840.1.101.3.4.2.3', 'sha512'],
]);

type Bag = {
  readonly kind: string;
  readonly value: DerValue;
  readonly alias: string;
  /** Links a key to its certificate. Empty if the attribute is missing. */
  readonly localKeyId: string;
  readonly isTrusted: boolean;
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
  const inChains = keys.flatMap(({ chain }) => chain);
  return {
    keys,
    trusted: certificates.filter(
      ({ certificate, isTrusted }) => isTrusted || !inChains.some((it) => it.equals(certificate)),
    ),
  };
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
  const key = derivePkcs12Key(hash, password, salt.content, iterations, 'mac', expected.length);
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
        isTrusted: find(TRUSTED_USAGE) !== undefined,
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
      ({ bytes, certificate }) =>
        last.checkIssued(certificate) && !chain.some((it) => it.equals(bytes)),
    );
    if (signer === undefined) return chain;
    chain.push(signer.bytes);
    last = signer.certificate;
  }
}

/** Writes a store with OpenSSL 3's default algorithms. The keys have the store's password. */
export function writePkcs12({ keys, trusted }: KeyEntries, password: string): Buffer {
  const attribute = (id: string, value: Buffer): Buffer => encodeTyped(id, encodeDer(SET, value));
  const named = (alias: string): Buffer[] =>
    alias === ''
      ? []
      : [
          attribute(
            FRIENDLY_NAME,
            encodeDer(DerWriterTag.BMP_STRING, Buffer.from(alias, 'utf16le').swap16()),
          ),
        ];
  const keyBags: Buffer[] = [];
  const certificateBags: Buffer[] = [];
  const addCertificate = (certificate: Buffer, attributes: readonly Buffer[]): number =>
    certificateBags.push(
      encodeBag(CERTIFICATE_BAG, encodeContent(X509_CERTIFICATE, certificate), attributes),
    );
  for (const { alias, key, chain } of keys) {
    const attributes = [
      ...named(alias),
      attribute(LOCAL_KEY_ID, encodeDer(OCTET_STRING, randomBytes(20))),
    ];
    const { algorithm, encrypted } = encryptWithPassword(
      password,
      key.export({ type: 'pkcs8', format: 'der' }),
    );
    keyBags.push(
      encodeBag(
        SHROUDED_KEY_BAG,
        encodeDer(SEQUENCE, algorithm, encodeDer(OCTET_STRING, encrypted)),
        attributes,
      ),
    );
    for (const [at, it] of chain.entries()) addCertificate(it, at === 0 ? attributes : []);
  }
  for (const { alias, certificate } of trusted)
    addCertificate(certificate, [
      ...named(alias),
      attribute(TRUSTED_USAGE, encodeObjectIdentifier(ANY_USAGE)),
    ]);
  const { algorithm, encrypted } = encryptWithPassword(
    password,
    encodeDer(SEQUENCE, ...certificateBags),
  );
  const encryptedData = encodeDer(
    SEQUENCE,
    encodeInteger(ENCRYPTED_DATA_VERSION),
    encodeTyped(DATA, algorithm, encodeDer(IMPLICIT_0, encrypted)),
  );
  const contents = encodeDer(
    SEQUENCE,
    encodeTyped(ENCRYPTED_DATA, encodeDer(EXPLICIT_0, encryptedData)),
    encodeContent(DATA, encodeDer(SEQUENCE, ...keyBags)),
  );
  return encodeDer(
    SEQUENCE,
    encodeInteger(PFX_VERSION),
    encodeContent(DATA, contents),
    encodeMac(contents, password),
  );
}

function encodeContent(kind: string, content: Buffer): Buffer {
  return encodeTyped(kind, encodeDer(EXPLICIT_0, encodeDer(OCTET_STRING, content)));
}

function encodeBag(kind: string, value: Buffer, attributes: readonly Buffer[]): Buffer {
  return encodeTyped(
    kind,
    encodeDer(EXPLICIT_0, value),
    encodeDer(SET, ...attributes.toSorted(Buffer.compare)),
  );
}

function encodeMac(contents: Buffer, password: string): Buffer {
  const salt = randomBytes(16);
  const key = derivePkcs12Key('sha256', password, salt, WRITTEN_ITERATIONS, 'mac', SHA256_BYTES);
  const digest = encodeDer(OCTET_STRING, createHmac('sha256', key).update(contents).digest());
  const info = encodeDer(SEQUENCE, encodeTyped(SHA256, encodeDer(DerWriterTag.NULL)), digest);
  return encodeDer(
    SEQUENCE,
    info,
    encodeDer(OCTET_STRING, salt),
    encodeInteger(BigInt(WRITTEN_ITERATIONS)),
  );
}
