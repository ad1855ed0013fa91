/**
 * A Bloom filter in which all bits of a key lie in one 32-bit word, so that a lookup costs one cache miss. With 16 bits
 * for each key, about 1 % of absent keys pass.
 */
import type { ByteString } from '../byte-string.ts';

const KEYS_PER_WORD = 2;

/** Returns the FNV-1a hash of a key, mixed as in MurmurHash3. It is part of the file format. */
export function hashKey(key: ByteString): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return hash ^ (hash >>> 13);
}

export function newFilter(keyCount: number): Int32Array {
  return new Int32Array(1 + Math.floor(keyCount / KEYS_PER_WORD));
}

export function addToFilter(filter: Int32Array, hash: number): void {
  filter[(hash & 0x7fffffff) % filter.length]! |= maskOf(hash);
}

export function mayContain(filter: Int32Array, hash: number): boolean {
  const mask = maskOf(hash);
  return (filter[(hash & 0x7fffffff) % filter.length]! & mask) === mask;
}

function maskOf(hash: number): number {
  // A shift uses only the lowest five bits of its count.
  const bits = Math.imul(hash, 0xc2b2ae35);
  return (
    (1 << (bits >>> 27)) |
    (1 << (bits >>> 22)) |
    (1 << (bits >>> 17)) |
    (1 << (bits >>> 12)) |
    (1 << (bits >>> 7))
  );
}
