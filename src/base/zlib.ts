/**
 * The synchronous parts of `node:zlib` that the protocol needs, with an output bound that zlib
 * enforces while it inflates (nothing larger is ever allocated). Errors are zlib's own; their
 * `code` tells too large (`ERR_BUFFER_TOO_LARGE`) from malformed.
 */
import type * as Zlib from 'node:zlib';
import { loadPackage } from './load-package.ts';

/** Loaded by need: no start compresses anything. */
function zlib(): typeof Zlib {
  return loadPackage('node:zlib') as typeof Zlib;
}

export function gzip(input: Buffer, level: number): Buffer {
  return zlib().gzipSync(input, { level });
}

/** What zlib inflates into at a time; its own 16 KB have to be put together again. */
const INFLATE_BYTES_MIN = 1024;
const INFLATE_BYTES_MAX = 256 * 1024;

export function gunzip(input: Buffer, sizeBytesMax: number): Buffer {
  // The last four bytes say how much there is: a client's word, good for so much memory and no more.
  const claimedBytes = input.length < 4 ? 0 : input.readUInt32LE(input.length - 4);
  // One more, or zlib asks for another piece when the first is full.
  const chunkSize = Math.min(INFLATE_BYTES_MAX, Math.max(INFLATE_BYTES_MIN, claimedBytes + 1));
  return zlib().gunzipSync(input, { maxOutputLength: Math.max(1, sizeBytesMax), chunkSize });
}

/** CRC-32 (not CRC-32C), 0 to 2^32 - 1. */
export function crc32(input: Buffer): number {
  return zlib().crc32(input);
}

/** zstd came to Node in 22.15 and 23.8; on Node 20 there is none. */
export function hasZstd(): boolean {
  return typeof zlib().zstdCompressSync === 'function';
}

export function zstdCompress(input: Buffer, level: number): Buffer {
  const { zstdCompressSync, constants } = zlib();
  return zstdCompressSync(input, { params: { [constants.ZSTD_c_compressionLevel]: level } });
}

/** What zstd decompresses into at a time: pieces have to be put together again, and room for more is a client's word. */
const ZSTD_BYTES_MIN = 16 * 1024;
const ZSTD_USUAL_RATIO = 4;

/** `boundBytes`: it cannot become more. */
export function zstdDecompress(input: Buffer, sizeBytesMax: number, boundBytes: number): Buffer {
  const usualBytes = Math.min(boundBytes + 1, ZSTD_USUAL_RATIO * input.length);
  return zlib().zstdDecompressSync(input, {
    maxOutputLength: Math.max(1, sizeBytesMax),
    chunkSize: Math.max(ZSTD_BYTES_MIN, usualBytes),
  });
}

/** What `zstdDecompressSync` itself works with, by Node's inner names. */
type ZstdStream = Zlib.ZstdDecompress & {
  readonly _handle?: {
    readonly writeSync?: (flush: number, ...inputThenOutput: (Buffer | number)[]) => void;
  } | null;
  /** After a write: how much room is left in the output, and how much of the input. */
  readonly _writeState?: Uint32Array;
};

/** It has finished its last frame: one that has not is thrown away. */
let keptStream: ZstdStream | null = null;

/**
 * Decompresses into memory of the caller's, with a context that is kept. `zstdDecompress` gets a new context, window and
 * output each time: 30 us for the smallest frame, and with large ones a full garbage collection for every dozen.
 *
 * `frame` must be exactly one, with all its blocks and its checksum, and must not become more than its window: else it could
 * reach further back than it may, into the larger window that an earlier one has left.
 *
 * Returns how many bytes it has become. 0: ask `zstdDecompress`, for the frame is empty or damaged, or fills the output, or
 * this Node has other names.
 */
export function zstdDecompressInto(frame: Buffer, output: Buffer): number {
  const { createZstdDecompress, constants } = zlib();
  keptStream ??= createZstdDecompress().on('error', () => {});
  const { _handle: handle, _writeState: left } = keptStream;
  if (typeof handle?.writeSync !== 'function' || left === undefined) return 0;
  // In two pieces: with a whole frame zstd takes a shortcut that checks less than the streams of consumers do.
  handle.writeSync(constants.ZSTD_e_continue, frame, 0, 1, output, 0, output.length);
  if (!keptStream.destroyed) {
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
  const hasEnded = !keptStream.destroyed && roomBytes > 0 && left[1] === 0;
  if (hasEnded && roomBytes < output.length) return output.length - roomBytes;
  keptStream.destroy();
  keptStream = null;
  return 0;
}

/** True for the error zlib throws when the output would pass the bound. */
export function isTooLargeError(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ERR_BUFFER_TOO_LARGE';
}
