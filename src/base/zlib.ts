/**
 * The synchronous `node:zlib` functions that the protocol needs. zlib enforces the output limit during decompression,
 * so nothing larger is ever allocated. Errors come from zlib; their `code` distinguishes oversized output
 * (`ERR_BUFFER_TOO_LARGE`) from malformed input.
 */
import type * as Zlib from 'node:zlib';
import { loadPackage } from './load-package.ts';

/** Loads `node:zlib` lazily, because startup never needs it. */
function zlib(): typeof Zlib {
  return loadPackage('node:zlib') as typeof Zlib;
}

export function gzip(input: Buffer, level: number): Buffer {
  return zlib().gzipSync(input, { level });
}

/** Bounds for zlib's output chunk size. With its default of 16 KB, the chunks would have to be concatenated. */
const INFLATE_BYTES_MIN = 1024;
const INFLATE_BYTES_MAX = 256 * 1024;

/** Returns the uncompressed size with which a gzip stream ends. The client controls that value, so it is only a hint. */
export function gzipSizeHint(input: Buffer): number {
  return input.length < 4 ? 0 : input.readUInt32LE(input.length - 4);
}

export function gunzip(input: Buffer, sizeBytesMax: number): Buffer {
  const claimedBytes = gzipSizeHint(input);
  // Make the output chunk one byte larger than the declared size: zlib allocates a second chunk if the first is full.
  const chunkSize = Math.min(INFLATE_BYTES_MAX, Math.max(INFLATE_BYTES_MIN, claimedBytes + 1));
  return zlib().gunzipSync(input, { maxOutputLength: Math.max(1, sizeBytesMax), chunkSize });
}

/** The private API of a stream that `gunzipSync` and `zstdDecompressSync` themselves use. */
type SyncApi = {
  readonly _handle?: {
    readonly writeSync?: (flush: number, ...inputThenOutput: (Buffer | number)[]) => void;
  } | null;
  /** Holds two numbers after each write: the free bytes in the output buffer, and the input bytes not yet consumed. */
  readonly _writeState?: Uint32Array;
};

/** Node's types omit the documented `reset` method of a Gunzip stream. */
type GzipStream = Zlib.Gunzip & Zlib.ZlibReset & SyncApi;

/** The stream that `gunzipInto` reuses. It is null before the first call, and after input that the stream rejected. */
let gzipStream: GzipStream | null = null;

/**
 * Decompresses into the caller's buffer with a reused context. `gunzip` allocates a new context, window and output each
 * time, which takes a third of its time for a megabyte of JSON.
 *
 * Returns the decompressed size. Returns 0 if the caller must fall back to `gunzip`: the content is empty or corrupt, it
 * fills the output, other bytes follow it, or this Node version lacks the private API.
 */
export function gunzipInto(input: Buffer, output: Buffer): number {
  const { createGunzip, constants } = zlib();
  gzipStream ??= createGunzip().on('error', () => {}) as GzipStream;
  const { _handle: handle, _writeState: left } = gzipStream;
  if (typeof handle?.writeSync !== 'function' || left === undefined) return 0;
  // With Z_FINISH, truncated input is an error, and an error destroys the stream.
  handle.writeSync(constants.Z_FINISH, input, 0, input.length, output, 0, output.length);
  const roomBytes = left[0]!;
  if (!gzipStream.destroyed && roomBytes > 0 && left[1] === 0) {
    gzipStream.reset();
    return output.length - roomBytes;
  }
  gzipStream.destroy();
  gzipStream = null;
  return 0;
}

/** Returns the unsigned CRC-32 (not CRC-32C) of the input. */
export function crc32(input: Buffer): number {
  return zlib().crc32(input);
}

/** Whether Node has built-in zstd, which was added in 22.15 and 23.8. */
export function hasZstd(): boolean {
  return typeof zlib().zstdCompressSync === 'function';
}

export function zstdCompress(input: Buffer, level: number): Buffer {
  const { zstdCompressSync, constants } = zlib();
  return zstdCompressSync(input, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

/**
 * Minimum output chunk size for zstd. Small chunks must be concatenated, but a size that the client declares is not
 * trusted.
 */
const ZSTD_BYTES_MIN = 16 * 1024;
const ZSTD_USUAL_RATIO = 4;

/** Decompresses with Node's zstd. `boundBytes` is the largest size that the frame's block headers allow. */
export function zstdDecompress(input: Buffer, sizeBytesMax: number, boundBytes: number): Buffer {
  const usualBytes = Math.min(boundBytes + 1, ZSTD_USUAL_RATIO * input.length);
  return zlib().zstdDecompressSync(input, {
    maxOutputLength: Math.max(1, sizeBytesMax),
    chunkSize: Math.max(ZSTD_BYTES_MIN, usualBytes),
  });
}

type ZstdStream = Zlib.ZstdDecompress & SyncApi;

/**
 * The streams that `zstdDecompressInto` reuses, by the size of their sliding window. A stream serves only one size,
 * because a frame could otherwise reference data beyond its window, in the larger window left by an earlier frame.
 */
const zstdStreams: Map<number, ZstdStream> = new Map();
const ZSTD_STREAMS_MAX = 4;

function dropZstdStream(slidingWindowBytes: number): void {
  zstdStreams.get(slidingWindowBytes)!.destroy();
  zstdStreams.delete(slidingWindowBytes);
}

function zstdStreamFor(slidingWindowBytes: number): ZstdStream {
  let stream = zstdStreams.get(slidingWindowBytes);
  if (stream === undefined) {
    if (zstdStreams.size === ZSTD_STREAMS_MAX) dropZstdStream(zstdStreams.keys().next().value!);
    stream = zlib()
      .createZstdDecompress()
      .on('error', () => {});
    zstdStreams.set(slidingWindowBytes, stream);
  }
  return stream;
}

/**
 * Decompresses into the caller's buffer with a reused context. `zstdDecompress` allocates a new context, window and
 * output each time, which costs 30 us for the smallest frame and a full garbage collection for every dozen large ones.
 *
 * `frame` must be exactly one complete frame, including its checksum. `slidingWindowBytes` is its window size, or
 * `Infinity` if all of its content fits into the window.
 *
 * Returns the decompressed size. Returns 0 if the caller must fall back to `zstdDecompress`: the frame is empty or
 * corrupt, it fills the output, or this Node version lacks the private API.
 */
export function zstdDecompressInto(
  frame: Buffer,
  output: Buffer,
  slidingWindowBytes: number,
): number {
  const { constants } = zlib();
  const zstdStream = zstdStreamFor(slidingWindowBytes);
  const { _handle: handle, _writeState: left } = zstdStream;
  if (typeof handle?.writeSync !== 'function' || left === undefined) return 0;
  // Write the frame in two parts. Given a whole frame at once, zstd takes a shortcut that validates less than
  // consumers' streaming decoders do.
  handle.writeSync(constants.ZSTD_e_continue, frame, 0, 1, output, 0, output.length);
  if (!zstdStream.destroyed) {
    handle.writeSync(
      constants.ZSTD_e_continue,
      frame,
      1,
      frame.length - 1,
      output,
      0,
      output.length,
    );
  }
  const roomBytes = left[0]!;
  const hasEnded = !zstdStream.destroyed && roomBytes > 0 && left[1] === 0;
  if (hasEnded && roomBytes < output.length) return output.length - roomBytes;
  dropZstdStream(slidingWindowBytes);
  return 0;
}

/** Returns whether zlib threw the error because the decompressed output would exceed `maxOutputLength`. */
export function isTooLargeError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE';
}
