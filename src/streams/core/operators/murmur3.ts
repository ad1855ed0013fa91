/**
 * MurmurHash3 (x64, 128 bits) with the seed of Kafka Streams. The npm packages for this hash are not
 * used because `core` has no dependencies, and the function is short.
 */
import { type ByteString, fromByteString, toByteString } from '../byte-string.ts';

const SEED = 104729n;
const C1 = 0x87c37b91114253d5n;
const C2 = 0x4cf5ad432745937fn;

const wrap = (value: bigint): bigint => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint): bigint =>
  wrap(value << bits) | (value >> (64n - bits));
const scramble1 = (word: bigint): bigint => wrap(rotate(wrap(word * C1), 31n) * C2);
const scramble2 = (word: bigint): bigint => wrap(rotate(wrap(word * C2), 33n) * C1);

function finalize(hash: bigint): bigint {
  const first = wrap((hash ^ (hash >> 33n)) * 0xff51afd7ed558ccdn);
  const second = wrap((first ^ (first >> 33n)) * 0xc4ceb9fe1a85ec53n);
  return second ^ (second >> 33n);
}

/** Returns the 128-bit MurmurHash3 of `data` as 16 bytes: two 64-bit halves, each big-endian. */
export function murmur3(data: ByteString): ByteString {
  const tailStart = data.length - (data.length % 16);
  // Pad the last block with zeros. A zero word is mixed in as zero, so the padding does not change the hash.
  const bytes = fromByteString(data.padEnd(tailStart + 16, '\0'));
  let [h1, h2] = [SEED, SEED];
  for (let at = 0; at < tailStart; at += 16) {
    h1 = wrap((rotate(h1 ^ scramble1(bytes.readBigUInt64LE(at)), 27n) + h2) * 5n + 0x52dce729n);
    h2 = wrap((rotate(h2 ^ scramble2(bytes.readBigUInt64LE(at + 8)), 31n) + h1) * 5n + 0x38495ab5n);
  }
  h1 ^= scramble1(bytes.readBigUInt64LE(tailStart)) ^ BigInt(data.length);
  h2 ^= scramble2(bytes.readBigUInt64LE(tailStart + 8)) ^ BigInt(data.length);
  h1 = wrap(h1 + h2);
  h2 = finalize(wrap(h2 + h1));
  h1 = wrap(finalize(h1) + h2);
  bytes.writeBigUInt64BE(h1, 0);
  bytes.writeBigUInt64BE(wrap(h2 + h1), 8);
  return toByteString(bytes.subarray(0, 16));
}
