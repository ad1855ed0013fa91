/**
 * The compression codecs of record batches, by their id in the batch attributes (Kafka's `CompressionType`). All
 * functions are synchronous, codec packages load on first use, and output never exceeds the caller's limit.
 * `decompress` throws only `CompressionError`.
 */
import { loadPackage } from '../../base/load-package.ts';
import { gunzip, gunzipInto, gzip, gzipSizeHint, isTooLargeError } from '../../base/zlib.ts';
import { CompressionError, missingPackage } from './compression-error.ts';
import { decompressLz4Frame } from './lz4-frame.ts';
import { SCRATCH_BYTES_MAX, type Scratch } from './scratch.ts';
import { compressSnappy, decompressSnappy } from './snappy.ts';
import { compressZstd, decompressZstd } from './zstd.ts';

export const CompressionType = { NONE: 0, GZIP: 1, SNAPPY: 2, LZ4: 3, ZSTD: 4 } as const;
export type CompressionType = (typeof CompressionType)[keyof typeof CompressionType];

/** The names in `compression.type`; the index is the id. */
export const compressionNames: readonly string[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

/** Kafka's defaults of `compression.gzip.level`, `.lz4.level` and `.zstd.level`. */
const GZIP_LEVEL_DEFAULT = -1;
const ZSTD_LEVEL_DEFAULT = 3;

/** Returns the type for a `compression.type` name, or `undefined` if it is unknown. `uncompressed` means `none`. */
export function findCompressionType(name: string): CompressionType | undefined {
  if (name === 'uncompressed') return CompressionType.NONE;
  const index = compressionNames.indexOf(name);
  return index === -1 ? undefined : (index as CompressionType);
}

type Lz4 = {
  compressFrameSync(input: Buffer, options: { contentChecksum: boolean }): Buffer;
};
let lz4: Lz4 | null = null;

function getLz4(): Lz4 {
  if (lz4 === null) {
    try {
      lz4 = loadPackage('lz4-napi') as Lz4;
    } catch (error) {
      throw missingPackage('lz4', 'lz4-napi', error);
    }
  }
  return lz4;
}

/** Returns false if this platform lacks the codec's package. */
export function canCompress(type: CompressionType): boolean {
  try {
    compress(type, Buffer.alloc(1));
    return true;
  } catch (error) {
    if (error instanceof CompressionError) return false;
    throw error;
  }
}

/** Compresses `input` at a codec-specific `level`. Snappy has no levels, and the LZ4 package ignores the level. */
export function compress(type: CompressionType, input: Buffer, level?: number): Buffer {
  switch (type) {
    case CompressionType.NONE:
      return input;
    case CompressionType.GZIP:
      return gzip(input, level ?? GZIP_LEVEL_DEFAULT);
    case CompressionType.SNAPPY:
      return compressSnappy(input);
    case CompressionType.LZ4:
      return getLz4().compressFrameSync(input, { contentChecksum: false });
    case CompressionType.ZSTD:
      return compressZstd(input, level ?? ZSTD_LEVEL_DEFAULT);
    default:
      throw new CompressionError('unavailable', `unknown compression type id ${type}`);
  }
}

/**
 * Decompresses `input`. `type` is the codec id from the batch attributes, where 5 to 7 are invalid. If the reusable
 * memory `scratch` is given, the result may be a view of it, which is valid only until `scratch` is used again.
 */
export function decompress(
  type: number,
  input: Buffer,
  maxOutputBytes: number,
  scratch: Scratch | null = null,
): Buffer {
  if (scratch !== null) scratch.blockDefect = null;
  switch (type) {
    case CompressionType.NONE:
      if (input.length > maxOutputBytes) throw tooLarge(maxOutputBytes);
      return input;
    case CompressionType.GZIP:
      return decompressGzip(input, maxOutputBytes, scratch);
    case CompressionType.SNAPPY:
      return decompressSnappy(input, maxOutputBytes, scratch);
    case CompressionType.LZ4:
      return decompressLz4Frame(input, maxOutputBytes, scratch);
    case CompressionType.ZSTD:
      return decompressZstd(input, maxOutputBytes, scratch);
    default:
      throw new CompressionError('unavailable', `unknown compression type id ${type}`);
  }
}

function tooLarge(maxOutputBytes: number): CompressionError {
  return new CompressionError('tooLarge', `more than ${maxOutputBytes} bytes`);
}

function decompressGzip(input: Buffer, maxOutputBytes: number, scratch: Scratch | null): Buffer {
  // Add one byte, because a completely full output buffer could mean truncated output.
  const roomBytes = Math.min(gzipSizeHint(input), maxOutputBytes) + 1;
  if (scratch !== null && roomBytes <= SCRATCH_BYTES_MAX) {
    const output = scratch.take(roomBytes);
    const sizeBytes = gunzipInto(input, output);
    if (sizeBytes > 0) return output.subarray(0, sizeBytes);
  }
  try {
    return gunzip(input, maxOutputBytes);
  } catch (error) {
    if (isTooLargeError(error)) throw tooLarge(maxOutputBytes);
    throw new CompressionError(
      'malformed',
      `gzip: ${error instanceof Error ? error.message : 'not decodable'}`,
    );
  }
}
