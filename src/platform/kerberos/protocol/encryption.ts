/**
 * Kerberos encryption and checksums for the four AES types: RFC 3961 and RFC 3962 with SHA-1, and RFC 8009 with SHA-2.
 *
 * The npm package `kerberos` does not fit: its server has no `wrap` and `unwrap`, which SASL needs, and it requires a
 * native binary and the system's GSSAPI library.
 */
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto';
import { areBytesEqual } from '../../../base/hash.ts';
import { KerberosError } from './kerberos-error.ts';

export type Key = { readonly type: number; readonly bytes: Buffer };
/** Returns secure random bytes. */
export type RandomBytes = (sizeBytes: number) => Buffer;

/** The key usage numbers of RFC 4120, section 7.5.1, and RFC 4121, section 2. */
export const KeyUsage = {
  PREAUTH_TIMESTAMP: 1,
  TICKET: 2,
  AS_REPLY: 3,
  TGS_BODY_CHECKSUM: 6,
  TGS_AUTHENTICATOR: 7,
  TGS_REPLY: 8,
  AP_AUTHENTICATOR: 11,
  AP_REPLY: 12,
  ACCEPTOR_WRAP: 22,
  INITIATOR_WRAP: 24,
} as const;

type Profile = {
  readonly name: string;
  readonly keyBytes: number;
  readonly hash: 'sha1' | 'sha256' | 'sha384';
  readonly macBytes: number;
  readonly checksumType: number;
};

const PROFILES: ReadonlyMap<number, Profile> = new Map([
  [18, profile('aes256-cts-hmac-sha1-96', 32, 'sha1', 12, 16)],
  [17, profile('aes128-cts-hmac-sha1-96', 16, 'sha1', 12, 15)],
  [20, profile('aes256-cts-hmac-sha384-192', 32, 'sha384', 24, 20)],
  [19, profile('aes128-cts-hmac-sha256-128', 16, 'sha256', 16, 19)],
]);
/** The supported encryption types, in the order in which a client requests them. */
export const ENCRYPTION_TYPES: readonly number[] = [...PROFILES.keys()];
const TYPES_BY_ALIAS: ReadonlyMap<string, readonly number[]> = new Map([
  ['default', ENCRYPTION_TYPES],
  ['aes', ENCRYPTION_TYPES],
  ['aes256-cts', [18]],
  ['aes256-sha1', [18]],
  ['aes128-cts', [17]],
  ['aes128-sha1', [17]],
  ['aes256-sha2', [20]],
  ['aes128-sha2', [19]],
]);
const UNSUPPORTED_NAMES: ReadonlyMap<number, string> = new Map([
  [1, 'des-cbc-crc'],
  [2, 'des-cbc-md4'],
  [3, 'des-cbc-md5'],
  [16, 'des3-cbc-sha1'],
  [23, 'rc4-hmac'],
  [24, 'rc4-hmac-exp'],
  [25, 'camellia128-cts-cmac'],
  [26, 'camellia256-cts-cmac'],
]);

/** Returns the supported types that a name in `krb5.conf` stands for: one type, a family, or none. */
export function encryptionTypesNamed(name: string): readonly number[] {
  const exact = ENCRYPTION_TYPES.filter((type) => PROFILES.get(type)!.name === name);
  return TYPES_BY_ALIAS.get(name) ?? exact;
}

const BLOCK_BYTES = 16;
const ZERO_IV = Buffer.alloc(BLOCK_BYTES);
/** The last byte of the constant from which a key for one purpose is derived. */
const Purpose = { CHECKSUM: 0x99, ENCRYPTION: 0xaa, INTEGRITY: 0x55 } as const;

function profile(
  name: string,
  keyBytes: number,
  hash: Profile['hash'],
  macBytes: number,
  checksumType: number,
): Profile {
  return { name, keyBytes, hash, macBytes, checksumType };
}

export function encryptionName(type: number): string {
  return PROFILES.get(type)?.name ?? UNSUPPORTED_NAMES.get(type) ?? `number ${type}`;
}

/** Throws a `KerberosError` that names the encryption type, unless it is supported. */
export function checkEncryptionType(type: number): void {
  if (PROFILES.has(type)) return;
  const name = encryptionName(type);
  throw new KerberosError(`the encryption type ${name} is not supported: use an AES type`);
}

function profileOf({ type, bytes }: Key): Profile {
  checkEncryptionType(type);
  const found = PROFILES.get(type)!;
  if (bytes.length === found.keyBytes) return found;
  throw new KerberosError(`a key of type ${found.name} cannot have ${bytes.length} bytes`);
}

/** Returns a random key of the same type as `key`. */
export function randomKeyLike(key: Key, randomBytes: RandomBytes): Key {
  return { type: key.type, bytes: randomBytes(profileOf(key).keyBytes) };
}

export function encrypt(key: Key, usage: number, data: Buffer, randomBytes: RandomBytes): Buffer {
  const plain = Buffer.concat([randomBytes(BLOCK_BYTES), data]);
  const encrypted = encryptCts(derive(key, usage, Purpose.ENCRYPTION), plain);
  return Buffer.concat([encrypted, integrityOf(key, usage, plain, encrypted)]);
}

/** Returns the plaintext, or null if the key or the usage is wrong or the message was altered. */
export function decrypt(key: Key, usage: number, message: Buffer): Buffer | null {
  const end = message.length - profileOf(key).macBytes;
  if (end < BLOCK_BYTES) return null;
  const encrypted = message.subarray(0, end);
  const plain = decryptCts(derive(key, usage, Purpose.ENCRYPTION), encrypted);
  const isIntact = areBytesEqual(integrityOf(key, usage, plain, encrypted), message.subarray(end));
  return isIntact ? plain.subarray(BLOCK_BYTES) : null;
}

export function checksum(key: Key, usage: number, data: Buffer): Buffer {
  return mac(key, usage, Purpose.CHECKSUM, data);
}

export function checksumTypeOf(key: Key): number {
  return profileOf(key).checksumType;
}

function integrityOf(key: Key, usage: number, plain: Buffer, encrypted: Buffer): Buffer {
  const covered = profileOf(key).hash === 'sha1' ? plain : Buffer.concat([ZERO_IV, encrypted]);
  return mac(key, usage, Purpose.INTEGRITY, covered);
}

function mac(key: Key, usage: number, purpose: number, data: Buffer): Buffer {
  const { hash, macBytes } = profileOf(key);
  const derived = derive(key, usage, purpose);
  return createHmac(hash, derived).update(data).digest().subarray(0, macBytes);
}

function derive(key: Key, usage: number, purpose: number): Buffer {
  const { hash, keyBytes, macBytes } = profileOf(key);
  const constant = Buffer.alloc(5, purpose);
  constant.writeUInt32BE(usage);
  if (hash === 'sha1') {
    // Each block of the key is the encryption of the previous one, which is what CBC makes of zero blocks.
    const blocks = Buffer.concat([nFold(constant, BLOCK_BYTES)], keyBytes);
    return cbc(createCipheriv, key.bytes, blocks);
  }
  const sizeBytes = purpose === Purpose.ENCRYPTION ? keyBytes : macBytes;
  const input = Buffer.concat([Buffer.of(0, 0, 0, 1), constant, Buffer.alloc(5)]);
  input.writeUInt32BE(sizeBytes * 8, input.length - 4);
  return createHmac(hash, key.bytes).update(input).digest().subarray(0, sizeBytes);
}

/**
 * Stretches or shrinks a constant to `sizeBytes` (RFC 3961, section 5.1). Copies of the input, each rotated right by
 * another 13 bits, are cut into pieces, and the pieces are added in ones' complement.
 */
export function nFold(input: Buffer, sizeBytes: number): Buffer {
  const inputBits = input.length * 8;
  const sums = new Array<number>(sizeBytes).fill(0);
  let at = 0;
  do {
    const rotation = (13 * Math.floor(at / input.length)) % inputBits;
    const firstBit = (at * 8 + inputBits - rotation) % inputBits;
    const first = firstBit >> 3;
    const pair = (input[first]! << 8) | input[(first + 1) % input.length]!;
    sums[at % sizeBytes]! += (pair >> (8 - (firstBit & 7))) & 0xff;
    at++;
  } while (at % sizeBytes !== 0 || at % input.length !== 0);
  let carry = 0;
  do {
    for (let index = sizeBytes - 1; index >= 0; index--) {
      const sum = sums[index]! + carry;
      sums[index] = sum & 0xff;
      carry = sum >> 8;
    }
  } while (carry > 0);
  return Buffer.from(sums);
}

/** AES-CBC with ciphertext stealing, which Node lacks: the last two blocks are swapped, and the padding is cut off. */
export function encryptCts(key: Buffer, plain: Buffer): Buffer {
  const paddedBytes = Math.ceil(plain.length / BLOCK_BYTES) * BLOCK_BYTES;
  const blocks = cbc(createCipheriv, key, Buffer.concat([plain], paddedBytes));
  if (paddedBytes === BLOCK_BYTES) return blocks;
  const last = paddedBytes - BLOCK_BYTES;
  const before = last - BLOCK_BYTES;
  const parts = [blocks.subarray(0, before), blocks.subarray(last), blocks.subarray(before, last)];
  return Buffer.concat(parts, plain.length);
}

export function decryptCts(key: Buffer, encrypted: Buffer): Buffer {
  if (encrypted.length === BLOCK_BYTES) return cbc(createDecipheriv, key, encrypted);
  const tailStart = (Math.ceil(encrypted.length / BLOCK_BYTES) - 1) * BLOCK_BYTES;
  const headEnd = tailStart - BLOCK_BYTES;
  const [last, tail] = [encrypted.subarray(headEnd, tailStart), encrypted.subarray(tailStart)];
  // The padding was zero, so the last block decrypts to the bytes that were cut off the block before it.
  const stolen = cbc(createDecipheriv, key, last).subarray(tail.length);
  const blocks = Buffer.concat([encrypted.subarray(0, headEnd), tail, stolen, last]);
  return cbc(createDecipheriv, key, blocks).subarray(0, encrypted.length);
}

function cbc(
  create: typeof createCipheriv | typeof createDecipheriv,
  key: Buffer,
  blocks: Buffer,
): Buffer {
  return create(`aes-${key.length * 8}-cbc`, key, ZERO_IV)
    .setAutoPadding(false)
    .update(blocks);
}
