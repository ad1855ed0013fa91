/**
 * Zstandard compression, through Node's built-in zstd from 22.15 on, or else the WebAssembly build in
 * `@bokuweb/zstd-wasm`. That package's `init` is asynchronous, so its underlying module is instantiated directly and
 * synchronously on first use.
 *
 * Kafka's Java clients compress as a stream, so their frames have no content size. Both implementations limit the
 * output. Node enforces the limit while decompressing. The WebAssembly build gets a buffer of the size that the block
 * headers allow, capped at the caller's limit.
 *
 * A batch with several frames always uses WebAssembly, because Node versions differ in how they handle it.
 */
import { loadPrivateCopy, readPackageFile, resolvePackage } from '../../base/load-package.ts';
import { instantiateWasm } from '../../base/web-assembly.ts';
import {
  hasZstd,
  isTooLargeError,
  zstdCompress,
  zstdDecompress,
  zstdDecompressInto,
} from '../../base/zlib.ts';
import { CompressionError, missingPackage } from './compression-error.ts';
import { outputOf, SCRATCH_BYTES_MAX, type Scratch, sharedScratch } from './scratch.ts';
import { malformed, measureZstd } from './zstd-frame.ts';

const PACKAGE = '@bokuweb/zstd-wasm';
/**
 * The error code that zstd returns when the output buffer is too small (ZSTD_error_dstSize_tooSmall), read as a signed
 * 32-bit number.
 */
const DESTINATION_TOO_SMALL = -70;

type ZstdModule = {
  HEAPU8: Uint8Array;
  instantiateWasm?: (imports: object, receive: (instance: object) => unknown) => unknown;
  init(source: Uint8Array): void;
  _malloc(sizeBytes: number): number;
  _free(pointer: number): void;
  _ZSTD_compressBound(sizeBytes: number): number;
  _ZSTD_compress(d: number, capacity: number, s: number, size: number, level: number): number;
  _ZSTD_decompress(d: number, capacity: number, s: number, size: number): number;
};

let wasmModule: ZstdModule | null = null;

function loadWasm(): ZstdModule {
  const directory = resolvePackage(PACKAGE).replace(/[^/\\]+$/, '');
  // After a second `init`, the module returns zeros. Each bundle of Odradek calls it, and the application may too.
  const loaded = loadPrivateCopy(`${directory}zstd.js`) as { readonly Module: ZstdModule };
  const zstd = loaded.Module;
  const source = readPackageFile(`${directory}zstd.wasm`);
  zstd.instantiateWasm = (imports, receive) => {
    return receive(instantiateWasm(source, imports));
  };
  zstd.init(source);
  return zstd;
}

function getWasm(): ZstdModule {
  if (wasmModule === null) {
    try {
      wasmModule = loadWasm();
    } catch (error) {
      throw missingPackage('zstd', PACKAGE, error);
    }
  }
  return wasmModule;
}

/** Allocates in the WebAssembly heap, which never shrinks. Throws `tooLarge` if the heap is at its limit. */
function allocate(zstd: ZstdModule, sizeBytes: number): number {
  const pointer = zstd._malloc(Math.max(1, sizeBytes));
  if (pointer === 0) throw new CompressionError('tooLarge', 'zstd: out of memory');
  return pointer;
}

function tooLarge(maxOutputBytes: number): CompressionError {
  return new CompressionError('tooLarge', `zstd: more than ${maxOutputBytes} bytes`);
}

/** Decompresses with the WebAssembly build. Exported so that tests cover it on Node versions with built-in zstd. */
export function decompressZstdWasm(
  input: Buffer,
  maxOutputBytes: number,
  scratch: Scratch | null = null,
): Buffer {
  const capacity = Math.min(measureZstd(input).boundBytes, maxOutputBytes);
  const zstd = getWasm();
  const source = allocate(zstd, input.length);
  const target = allocate(zstd, capacity);
  try {
    // Do not cache `HEAPU8`: growing the WebAssembly heap replaces that view.
    zstd.HEAPU8.set(input, source);
    const size = zstd._ZSTD_decompress(target, capacity, source, input.length);
    if (size === DESTINATION_TOO_SMALL && capacity === maxOutputBytes) {
      throw tooLarge(maxOutputBytes);
    }
    if (size < 0) throw malformed(`error ${-size}`);
    const output = outputOf(size, scratch);
    output.set(zstd.HEAPU8.subarray(target, target + size));
    return output;
  } finally {
    zstd._free(target);
    zstd._free(source);
  }
}

/** Compresses with the WebAssembly build. Exported so that tests cover it on Node versions with built-in zstd. */
export function compressZstdWasm(input: Buffer, level: number): Buffer {
  const zstd = getWasm();
  const capacity = zstd._ZSTD_compressBound(input.length);
  const source = allocate(zstd, input.length);
  const target = allocate(zstd, capacity);
  try {
    zstd.HEAPU8.set(input, source);
    const size = zstd._ZSTD_compress(target, capacity, source, input.length, level);
    if (size < 0) throw malformed(`error ${-size}`);
    return Buffer.from(zstd.HEAPU8.subarray(target, target + size));
  } finally {
    zstd._free(target);
    zstd._free(source);
  }
}

export function decompressZstd(
  input: Buffer,
  maxOutputBytes: number,
  scratch: Scratch | null = null,
): Buffer {
  if (!hasZstd()) return decompressZstdWasm(input, maxOutputBytes, scratch);
  // `measureZstd` also rejects input that Node's zstd accepts: a truncated frame, or trailing bytes after a frame.
  const { isOneFrame, boundBytes, slidingWindowBytes } = measureZstd(input);
  // Use the WebAssembly build for multiple frames, because Node's handling of them depends on its version.
  if (!isOneFrame) return decompressZstdWasm(input, maxOutputBytes, scratch);
  // Add one byte, because a completely full output buffer could mean truncated output.
  const roomBytes = Math.min(boundBytes, maxOutputBytes) + 1;
  // Callers with and without `scratch` take the same path, so that the cleaner reads exactly what validation has read.
  if (roomBytes <= SCRATCH_BYTES_MAX) {
    const room = (scratch ?? sharedScratch).take(roomBytes);
    const output = room.subarray(0, zstdDecompressInto(input, room, slidingWindowBytes));
    if (output.length > 0) return scratch === null ? Buffer.from(output) : output;
  }
  return decompressZstdUnshared(input, maxOutputBytes, boundBytes);
}

/** Decompresses one frame with a new context of Node's zstd. Exported as the tests' reference for reused contexts. */
export function decompressZstdUnshared(
  input: Buffer,
  maxOutputBytes: number,
  boundBytes: number,
): Buffer {
  try {
    return zstdDecompress(input, maxOutputBytes, boundBytes);
  } catch (error) {
    if (isTooLargeError(error)) throw tooLarge(maxOutputBytes);
    throw malformed(error instanceof Error ? error.message : 'not decodable');
  }
}

export function compressZstd(input: Buffer, level: number): Buffer {
  return hasZstd() ? zstdCompress(input, level) : compressZstdWasm(input, level);
}
