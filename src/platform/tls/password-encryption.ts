/**
 * Password-based encryption in PKCS #12 files: PBES2 (RFC 8018), which current tools write, and the older schemes of
 * RFC 7292. Node decrypts the private keys; it supports the same schemes except RC2. `pkcs12.ts` explains why
 * `node-forge` and `pkijs` do not fit.
 */
import * as crypto from 'node:crypto';
import { createCipheriv, createDecipheriv, createHash, pbkdf2Sync, randomBytes } from 'node:crypto';
import { DerError, DerTag, type DerValue } from '../../base/der/der.ts';
import { DerWriterTag, encodeDer, encodeInteger, encodeTyped } from '../../base/der/der-writer.ts';
import { decryptRc2 } from './rc2.ts';

const PBES2 = '1.2.840.113549.1.5.13';
const PBKDF2 = '1.2.840.113549.1.5.12';
const HMAC_SHA256 = '1.2.840.113549.2.9';
const AES_256 = '2.16.840.1.101.3.4.1.42';
const PBE_SHA1_TRIPLE_DES = '1.2.840.113549.1.12.1.3';
const PBE_SHA1_RC2_40 = '1.2.840.113549.1.12.1.6';

/** Hash names by the OID of PBKDF2's pseudorandom function. The default is hmacWithSHA1. */
const HASH_BY_PRF: ReadonlyMap<string, string> = new Map([
  ['1.2.840.113549.2.7', 'sha1'],
  [HMAC_SHA256, 'sha256'],
  ['1.2.840.113549.2.10', 'sha384'],
  ['1.2.840.113549.2.11', 'sha512'],
]);
const CIPHERS: ReadonlyMap<string, readonly [name: string, keyBytes: number]> = new Map([
  ['1.2.840.113549.3.7', ['des-ede3-cbc', 24]],
  ['2.16.840.1.101.3.4.1.2', ['aes-128-cbc', 16]],
  ['2.16.840.1.101.3.4.1.22', ['aes-192-cbc', 24]],
  [AES_256, ['aes-256-cbc', 32]],
]);
/** Limit on the iteration count, which the file controls. It is far above the default of any tool. */
const ITERATIONS_MAX = 5_000_000;
/** OpenSSL's default. */
export const WRITTEN_ITERATIONS = 2048;

export function checkIterations(iterations: number): number {
  if (iterations > 0 && iterations <= ITERATIONS_MAX) return iterations;
  throw new DerError(`invalid iteration count ${iterations}`);
}

/**
 * Decrypts `data` with the scheme in `algorithm`, an AlgorithmIdentifier. Throws on an unknown scheme or a wrong
 * password.
 */
export function decryptWithPassword(algorithm: DerValue, password: string, data: Buffer): Buffer {
  const scheme = algorithm.child(0).objectIdentifier();
  const parameters = algorithm.child(1);
  if (scheme === PBES2) return decryptPbes2(parameters, password, data);
  const salt = parameters.child(0).content;
  const iterations = checkIterations(parameters.child(1).integer());
  const derive = (purpose: Purpose, sizeBytes: number): Buffer =>
    derivePkcs12Key('sha1', password, salt, iterations, purpose, sizeBytes);
  if (scheme === PBE_SHA1_RC2_40) return decryptRc2(derive('key', 5), derive('iv', 8), data);
  if (scheme !== PBE_SHA1_TRIPLE_DES) throw new DerError(`unsupported encryption scheme ${scheme}`);
  return decipher('des-ede3-cbc', derive('key', 24), derive('iv', 8), data);
}

/** Encrypts with PBES2 and AES-256. */
export function encryptWithPassword(
  password: string,
  data: Buffer,
): { algorithm: Buffer; encrypted: Buffer } {
  const { SEQUENCE, OCTET_STRING } = DerTag;
  const [salt, initialVector] = [randomBytes(16), randomBytes(16)];
  const cipher = createCipheriv(
    'aes-256-cbc',
    pbkdf2Sync(password, salt, WRITTEN_ITERATIONS, 32, 'sha256'),
    initialVector,
  );
  const prf = encodeTyped(HMAC_SHA256, encodeDer(DerWriterTag.NULL));
  const derivation = encodeDer(
    SEQUENCE,
    encodeDer(OCTET_STRING, salt),
    encodeInteger(BigInt(WRITTEN_ITERATIONS)),
    prf,
  );
  const parameters = encodeDer(
    SEQUENCE,
    encodeTyped(PBKDF2, derivation),
    encodeTyped(AES_256, encodeDer(OCTET_STRING, initialVector)),
  );
  return {
    algorithm: encodeTyped(PBES2, parameters),
    encrypted: Buffer.concat([cipher.update(data), cipher.final()]),
  };
}

function decryptPbes2(parameters: DerValue, password: string, data: Buffer): Buffer {
  const [salt, iterations, ...optional] = parameters.child(0).child(1).children();
  const encryption = parameters.child(1);
  const cipherId = encryption.child(0).objectIdentifier();
  const [cipher, keyBytes] = CIPHERS.get(cipherId) ?? [];
  const prf = optional
    .find(({ tag }) => tag === DerTag.SEQUENCE)
    ?.child(0)
    .objectIdentifier();
  const hash = prf === undefined ? 'sha1' : HASH_BY_PRF.get(prf);
  if (cipher === undefined || keyBytes === undefined || hash === undefined) {
    throw new DerError(`unsupported cipher ${cipherId} with ${prf}`);
  }
  if (salt === undefined || iterations === undefined) throw new DerError('no salt');
  const count = checkIterations(iterations.integer());
  const key = pbkdf2Sync(password, salt.content, count, keyBytes, hash);
  return decipher(cipher, key, encryption.child(1).content, data);
}

function decipher(name: string, key: Buffer, initialVector: Buffer, data: Buffer): Buffer {
  const cipher = createDecipheriv(name, key, initialVector);
  return Buffer.concat([cipher.update(data), cipher.final()]);
}

/**
 * Computes a digest. It uses `crypto.hash` where available (Node 20.12), which takes two thirds of the time of
 * `createHash`.
 */
const digestOf: (hash: string, data: Buffer) => Buffer =
  typeof crypto.hash === 'function'
    ? (hash, data) => crypto.hash(hash, data, 'buffer')
    : (hash, data) => createHash(hash).update(data).digest();

/** The id byte with which RFC 7292 derives an encryption key, an initialization vector and a MAC key. */
const PURPOSE_IDS = { key: 1, iv: 2, mac: 3 } as const;
type Purpose = keyof typeof PURPOSE_IDS;

/** Derives key material (RFC 7292, appendix B). */
export function derivePkcs12Key(
  hash: string,
  password: string,
  salt: Buffer,
  iterations: number,
  purpose: Purpose,
  sizeBytes: number,
): Buffer {
  const blockBytes = /384|512/.test(hash) ? 128 : 64;
  const diversifier = Buffer.alloc(blockBytes, PURPOSE_IDS[purpose]);
  const text = Buffer.from(`${password}\0`, 'utf16le').swap16();
  const input = Buffer.concat([repeated(salt, blockBytes), repeated(text, blockBytes)]);
  const derived: Buffer[] = [];
  for (let size = 0; size < sizeBytes; ) {
    let digest = digestOf(hash, Buffer.concat([diversifier, input]));
    for (let i = 1; i < iterations; i++) digest = digestOf(hash, digest);
    derived.push(digest);
    size += digest.length;
    const addend = Buffer.alloc(blockBytes, digest);
    for (let at = 0; at < input.length; at += blockBytes) addOne(input, at, addend);
  }
  return Buffer.concat(derived).subarray(0, sizeBytes);
}

/** Repeats `bytes` up to the next multiple of the block size. */
function repeated(bytes: Buffer, blockBytes: number): Buffer {
  return Buffer.alloc(blockBytes * Math.ceil(bytes.length / blockBytes), bytes);
}

/** Adds `addend + 1` to one block of the input, treating both as big-endian integers. */
function addOne(input: Buffer, start: number, addend: Buffer): void {
  let carry = 1;
  for (let i = addend.length - 1; i >= 0; i--) {
    carry += input[start + i]! + addend[i]!;
    input[start + i] = carry & 0xff;
    carry >>= 8;
  }
}
