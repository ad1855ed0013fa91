import { toBuffer } from '../../base/to-buffer.ts';

/**
 * Bytes held in a string, one code unit (0 to 255) for each byte.
 *
 * Stores use this form for keys and values. Unlike a `Buffer`, a string can be the key of a `Map`,
 * compares in byte order with `<`, is immutable, and does not keep a fetch response in memory.
 */
export type ByteString = string;

const UINT32_RANGE = 2 ** 32;
/** Up to this length, a loop copies a string faster than a call of `Buffer.write`. */
const LOOP_BYTES_MAX = 48;

export function toByteString(bytes: Uint8Array): ByteString {
  return toBuffer(bytes).toString('latin1');
}

export function fromByteString(bytes: ByteString): Buffer {
  const buffer = Buffer.allocUnsafe(bytes.length);
  writeByteString(buffer, 0, bytes);
  return buffer;
}

export function writeByteString(buffer: Buffer, position: number, bytes: ByteString): void {
  if (bytes.length > LOOP_BYTES_MAX) buffer.write(bytes, position, 'latin1');
  else for (let at = 0; at < bytes.length; at++) buffer[position + at] = bytes.charCodeAt(at);
}

const NOT_ASCII = /[\u0080-\uffff]/;

export function utf8Bytes(text: string): ByteString {
  return NOT_ASCII.test(text) ? Buffer.from(text).toString('latin1') : text;
}

export function utf8Text(bytes: ByteString): string {
  return NOT_ASCII.test(bytes) ? fromByteString(bytes).toString() : bytes;
}

/** Encodes a 32-bit integer as big-endian, like all integers in Kafka Streams' formats. */
export function int32Bytes(value: number): ByteString {
  return String.fromCharCode(value >>> 24, (value >>> 16) & 255, (value >>> 8) & 255, value & 255);
}

export function int64Bytes(value: number): ByteString {
  const high = Math.floor(value / UINT32_RANGE);
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & 255,
    (high >>> 8) & 255,
    high & 255,
    value >>> 24,
    (value >>> 16) & 255,
    (value >>> 8) & 255,
    value & 255,
  );
}

export function int32At(bytes: ByteString, at: number): number {
  return (
    (bytes.charCodeAt(at) << 24) |
    (bytes.charCodeAt(at + 1) << 16) |
    (bytes.charCodeAt(at + 2) << 8) |
    bytes.charCodeAt(at + 3)
  );
}

export function int64At(bytes: ByteString, at: number): number {
  return int32At(bytes, at) * UINT32_RANGE + (int32At(bytes, at + 4) >>> 0);
}

/** Prefixes the bytes with their 4-byte length. Null is encoded as the length -1. */
export function sized(bytes: ByteString | null): ByteString {
  return bytes === null ? int32Bytes(-1) : int32Bytes(bytes.length) + bytes;
}

/** Returns the smallest key that is greater than `key`. */
export function successor(key: ByteString): ByteString {
  return `${key}\0`;
}

/** Returns the smallest key above all keys that start with `prefix`, or null if there is none. */
export function prefixEnd(prefix: ByteString): ByteString | null {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const byte = prefix.charCodeAt(at);
    if (byte < 255) return prefix.slice(0, at) + String.fromCharCode(byte + 1);
  }
  return null;
}

/**
 * Reads fields in sequence, and throws a `RangeError` if the bytes end early. `ByteReader` would copy each value to a
 * `Buffer` and its fields back, which takes about half as long again for a record of a suppression buffer.
 */
export class ByteStringReader {
  private readonly bytes: ByteString;
  private position = 0;

  constructor(bytes: ByteString) {
    this.bytes = bytes;
  }

  get remaining(): number {
    return this.bytes.length - this.position;
  }

  take(length: number): ByteString {
    if (length < 0 || length > this.remaining) {
      throw new RangeError(`a field of ${length} bytes does not fit in ${this.remaining} bytes`);
    }
    this.position += length;
    return this.bytes.slice(this.position - length, this.position);
  }

  byte(): number {
    return this.take(1).charCodeAt(0);
  }

  int32(): number {
    return int32At(this.take(4), 0);
  }

  int64(): number {
    return int64At(this.take(8), 0);
  }

  sized(): ByteString | null {
    const length = this.int32();
    return length === -1 ? null : this.take(length);
  }
}
