/** The built-in codecs. Their bytes are those of Java's `Serdes`. */
import {
  int32At,
  int32Bytes,
  int64At,
  int64Bytes,
  utf8Bytes,
  utf8Text,
} from '../core/byte-string.ts';
import {
  byteStringCodec,
  type Codec,
  type InternalCodec,
  sessionWindowedCodec,
  timeWindowedCodec,
  type Windowed,
} from '../core/codec.ts';
import { requireCodec, toMs } from '../dsl/check-options.ts';
import type { Duration } from './options.ts';

function mismatch(codec: string, expected: string, value: unknown): TypeError {
  const actual = typeof value === 'number' || typeof value === 'bigint' ? value : typeof value;
  return new TypeError(`the ${codec} codec expects ${expected}, but got ${actual}`);
}

function requireSize<Bytes extends { length: number }>(
  codec: string,
  data: Bytes,
  size: number,
): Bytes {
  if (data.length === size) return data;
  throw new RangeError(`the ${codec} codec expects ${size} bytes, but got ${data.length}`);
}

function requireText(value: unknown): string {
  if (typeof value === 'string') return value;
  throw mismatch('text', 'a string', value);
}

/**
 * UTF-8 strings. Invalid bytes decode to U+FFFD, as in Java.
 *
 * @example
 * topic('lines', { value: text });
 */
export const text: Codec<string> = {
  encode: (value) => Buffer.from(requireText(value)),
  decode: (data) => data.toString(),
  toByteString: (value) => utf8Bytes(requireText(value)),
  fromByteString: utf8Text,
} satisfies InternalCodec as Codec<string>;

/**
 * A codec that passes bytes through unchanged. A decoded value is a view of the fetched data: copy it before you modify
 * it.
 *
 * @example
 * topic('images', { key: text, value: bytes });
 */
export const bytes: Codec<Buffer> = {
  encode: (value) => {
    if (ArrayBuffer.isView(value)) return value;
    throw mismatch('bytes', 'a Buffer', value);
  },
  decode: (data) => data,
};

/**
 * Java's `Integer`: 4 bytes, big-endian. Encoding any other number throws.
 *
 * @example
 * topic('stock', { key: text, value: int32 });
 */
export const int32: Codec<number> = byteStringCodec<number>(
  (value) => {
    if (typeof value === 'number' && (value | 0) === value) return int32Bytes(value);
    throw mismatch('int32', 'a 32-bit integer', value);
  },
  (data) => int32At(requireSize('int32', data, 4), 0),
) as Codec<number>;

/**
 * Java's `Long` as a number: 8 bytes, big-endian. A value beyond 2^53 throws instead of being rounded;
 * use `bigint64` for those.
 *
 * @example
 * topic('counts', { key: text, value: int64 });
 */
export const int64: Codec<number> = byteStringCodec<number>(
  (value) => {
    if (Number.isSafeInteger(value)) return int64Bytes(value);
    throw mismatch('int64', 'a safe integer', value);
  },
  (data) => {
    const value = int64At(requireSize('int64', data, 8), 0);
    if (Number.isSafeInteger(value)) return value;
    throw new RangeError('the int64 codec cannot represent a value beyond 2^53: use bigint64');
  },
) as Codec<number>;

/**
 * Java's `Long` as a bigint. Encoding a value outside 64 bits throws.
 *
 * @example
 * topic('tweets', { key: bigint64, value: text });
 */
export const bigint64: Codec<bigint> = {
  encode: (value) => {
    if (typeof value !== 'bigint') throw mismatch('bigint64', 'a bigint', value);
    const data = Buffer.allocUnsafe(8);
    data.writeBigInt64BE(value);
    return data;
  },
  decode: (data) => requireSize('bigint64', data, 8).readBigInt64BE(),
};

/**
 * Java's `Double`: 8 bytes, big-endian.
 *
 * @example
 * topic('temperatures', { key: text, value: float64 });
 */
export const float64: Codec<number> = {
  encode: (value) => {
    if (typeof value !== 'number') throw mismatch('float64', 'a number', value);
    const data = Buffer.allocUnsafe(8);
    data.writeDoubleBE(value);
    return data;
  },
  decode: (data) => requireSize('float64', data, 8).readDoubleBE(),
};

/**
 * Lets a stream have null values, and adds null to the type. Without it, a null value in a stream's
 * topic is a decoding error. A table needs no `nullable`: there, null deletes the row.
 *
 * @example
 * topic('changes', { key: text, value: nullable(json<User>()) });
 */
export function nullable<T>(codec: Codec<T>): Codec<T | null> {
  const inner = requireCodec('nullable()', codec);
  const wrapped: InternalCodec = {
    ...inner,
    encode: inner.encode.bind(inner),
    decode: inner.decode.bind(inner),
    isNullable: true,
    unwrapped: inner.unwrapped ?? inner,
  };
  return wrapped as Codec<T | null>;
}

/**
 * The keys of tumbling, hopping and sliding windows, like Java's `TimeWindowedSerde`. The bytes hold
 * only the window's start, so decoding needs its size.
 *
 * @example
 * topic('clicks-per-minute', { key: timeWindowed(text, '1m'), value: int64 });
 */
export function timeWindowed<K>(key: Codec<K>, size: Duration): Codec<Windowed<K>> {
  const inner = requireCodec('timeWindowed()', key);
  const sizeMs = toMs('the size of timeWindowed()', size);
  return timeWindowedCodec(inner, (start) => start + sizeMs) as Codec<Windowed<K>>;
}

/**
 * The keys of sessions, like Java's `SessionWindowedSerde`.
 *
 * @example
 * topic('visits', { key: sessionWindowed(text), value: int64 });
 */
export function sessionWindowed<K>(key: Codec<K>): Codec<Windowed<K>> {
  return sessionWindowedCodec(requireCodec('sessionWindowed()', key)) as Codec<Windowed<K>>;
}
