/**
 * The `Codec` interface, and helpers that encode to and decode from `ByteString`, the form in which stores keep bytes.
 */
import {
  type ByteString,
  fromByteString,
  int64At,
  int64Bytes,
  toByteString,
} from './byte-string.ts';

/**
 * Converts keys or values to bytes and back, like a `Serde` in Java. Both methods are synchronous
 * and never receive null: a null key or value stays null on the wire.
 *
 * @example
 * const date: Codec<Date> = {
 *   encode: (value) => Buffer.from(value.toISOString()),
 *   decode: (bytes) => new Date(bytes.toString()),
 * };
 */
export interface Codec<T> {
  /** Serializes a value, or throws if it cannot. The `onError` option then decides what happens to the record. */
  readonly encode: (value: T & {}) => Uint8Array;
  /**
   * Deserializes bytes, or throws if they are invalid. The `onError` option then decides what happens to the record.
   */
  readonly decode: (bytes: Buffer) => T;
}

/** A codec with the optional members that the built-in codecs have. */
export interface InternalCodec extends Codec<unknown> {
  /** Set by `nullable()`: a stream with this value codec accepts null values. */
  readonly isNullable?: boolean;
  /** The codec that `nullable()` wraps. */
  readonly unwrapped?: InternalCodec;
  /** The size of the window at the end of a windowed key. The partitioner ignores these bytes. */
  readonly windowBytes?: number;
  /**
   * Loads what `decode` needs for these bytes, such as a schema. Returns a promise that the runtime awaits before
   * decoding, or null if nothing has to be loaded. Without it, `decode` may throw a `CodecNotReadyError`.
   */
  readonly prepare?: (bytes: Buffer, header: Buffer | null) => PromiseLike<void> | null;
  /** Decodes a key or value whose schema is named by the value of a record header, instead of by its own bytes. */
  readonly decodeWithHeader?: (bytes: Buffer, header: Buffer) => unknown;
  /**
   * The codec for the values of stores and internal topics, if it differs. It trusts what the application itself has
   * written, and reads this codec's bytes too.
   */
  readonly stored?: InternalCodec;
  /** Conversions that avoid a `Buffer` on the way to and from a store. */
  readonly toByteString?: (value: unknown) => ByteString;
  readonly fromByteString?: (bytes: ByteString) => unknown;
}

/**
 * The key of a windowed aggregation: the record's key and the window's bounds in epoch milliseconds.
 * `end` is exclusive for tumbling and hopping windows, and inclusive for sliding windows and sessions.
 *
 * @example
 * counts.toStream().selectKey((count, window) => `${window.key}@${window.start}`);
 */
export type Windowed<K> = { readonly key: K; readonly start: number; readonly end: number };

export function encodeBytes(codec: InternalCodec, value: unknown): ByteString {
  return codec.toByteString?.(value) ?? toByteString(codec.encode(value as object));
}

export function decodeBytes(codec: InternalCodec, bytes: ByteString): unknown {
  if (codec.fromByteString !== undefined) return codec.fromByteString(bytes) ?? null;
  return codec.decode(fromByteString(bytes)) ?? null;
}

export function encodeNullable(codec: InternalCodec, value: unknown): ByteString | null {
  return value === null ? null : encodeBytes(codec, value);
}

export function isSameCodec(a: InternalCodec | undefined, b: InternalCodec | undefined): boolean {
  return (a?.unwrapped ?? a) === (b?.unwrapped ?? b);
}

/** Returns the codec for the values of a store or an internal topic. */
export function storedValueCodec(codec: InternalCodec): InternalCodec {
  return codec.stored ?? codec;
}

/** Returns the codec for the keys of an internal topic. Their bytes select partitions, so only decoding may differ. */
export function storedKeyCodec(codec: InternalCodec): InternalCodec {
  return codec.stored === undefined ? codec : { ...codec, decode: codec.stored.decode };
}

/** Builds a codec from conversions to and from byte strings. */
export function byteStringCodec<T>(
  encode: (value: T) => ByteString,
  decode: (bytes: ByteString) => T,
): InternalCodec {
  return {
    encode: (value) => fromByteString(encode(value as T)),
    decode: (bytes) => decode(toByteString(bytes)),
    toByteString: encode as (value: unknown) => ByteString,
    fromByteString: decode,
  };
}

/** Returns a codec in the format of Java's `TimeWindowedSerde`: the key, then the window start. */
export function timeWindowedCodec(
  inner: InternalCodec,
  endOf: (start: number) => number,
): InternalCodec {
  return windowedCodec(
    inner,
    8,
    ({ start }) => int64Bytes(start),
    (key, window) => {
      const start = int64At(window, 0);
      return { key, start, end: endOf(start) };
    },
  );
}

/** Returns a codec in the format of Java's `SessionWindowedSerde`: the key, the window end, then the window start. */
export function sessionWindowedCodec(inner: InternalCodec): InternalCodec {
  return windowedCodec(
    inner,
    16,
    ({ start, end }) => int64Bytes(end) + int64Bytes(start),
    (key, window) => ({ key, start: int64At(window, 8), end: int64At(window, 0) }),
  );
}

function windowedCodec(
  inner: InternalCodec,
  windowBytes: number,
  encodeWindow: (key: Windowed<unknown>) => ByteString,
  withWindow: (key: unknown, window: ByteString) => Windowed<unknown>,
): InternalCodec {
  const decode = (
    bytes: ByteString,
    decodeKey: (key: ByteString) => unknown,
  ): Windowed<unknown> => {
    if (bytes.length < windowBytes) {
      throw new RangeError(`a windowed key has at least ${windowBytes} bytes, not ${bytes.length}`);
    }
    return withWindow(decodeKey(bytes.slice(0, -windowBytes)), bytes.slice(-windowBytes));
  };
  const stored = byteStringCodec<Windowed<unknown>>(
    (windowed) => encodeBytes(inner, windowed.key) + encodeWindow(windowed),
    (bytes) => decode(bytes, (key) => decodeBytes(inner, key)),
  );
  const { prepare } = inner;
  return {
    windowBytes,
    ...stored,
    ...(prepare && { prepare: (bytes) => prepare(bytes.subarray(0, -windowBytes), null) }),
    ...(inner.stored && {
      stored,
      decode: (bytes) => decode(toByteString(bytes), (key) => inner.decode(fromByteString(key))),
    }),
  };
}
