/**
 * Computes CRC-32C (Castagnoli), the checksum of record batches (Kafka's `Crc32C`), over a range of a buffer.
 *
 * The hardware instruction in `@node-rs/crc32` outweighs its call overhead only from a few hundred bytes on. JavaScript
 * against native on Node 20.20: 154 and 428 ns for 64 B, 800 and 845 ns for 512 B, 2.1 and 0.8 us for 1.1 KB, 38 and 5
 * us for 16 KB, 1.7 and 0.18 ms for 1 MB. The native package is optional; `crc-32` gives the same result on platforms
 * without a binary.
 *
 * `CrcFolder` first shortens a large input. `npm run bench -- checksums` measures all three.
 */
import { CrcFolder } from './crc-fold/crc-folder.ts';
import { loadPackage } from './load-package.ts';
import { orElse } from './or-else.ts';

const NATIVE_SIZE_BYTES_MIN = 512;
/** At half of this size, folding gains nothing over the native package. */
const FOLD_SIZE_BYTES_MIN = 32 * 1024;

type ScriptCrc = { buf(input: Uint8Array, seed?: number): number };
type NativeCrc = { crc32c(input: Uint8Array, initialState?: number): number };

/**
 * The native CRC package is loaded after this many bytes have been checksummed in JavaScript, counting only inputs of
 * at least `NATIVE_SIZE_BYTES_MIN` bytes. Loading the package takes longer than computing all of startup's checksums in
 * JavaScript.
 */
const NATIVE_AFTER_BYTES = 256 * 1024;

let script: ScriptCrc | null = null;
/** The native package. Undefined until it is loaded, and null if it has no binary for this platform. */
let native: NativeCrc | null | undefined;
let seenBytes = 0;
/** Undefined until the first large input, and null if this process cannot run its WebAssembly. */
let folder: CrcFolder | null | undefined;

function createFolder(): CrcFolder | null {
  return orElse(() => new CrcFolder(), null);
}

function loadNative(): NativeCrc | null {
  return orElse(() => loadPackage('@node-rs/crc32') as NativeCrc, null);
}

/** Returns the unsigned CRC-32C of the bytes in [start, end). `previous` is that of the bytes before them. */
export function crc32c(buffer: Uint8Array, start: number, end: number, previous?: number): number {
  if (end - start >= FOLD_SIZE_BYTES_MIN && end <= buffer.length) {
    if (folder === undefined) folder = createFolder();
    const remainder = folder?.fold(buffer, start, end, previous ?? 0);
    if (remainder !== undefined) return crc32cUnfolded(remainder, 0, remainder.length);
  }
  return crc32cUnfolded(buffer, start, end, previous);
}

/** Like `crc32c`, but passes every byte to a package. */
export function crc32cUnfolded(
  buffer: Uint8Array,
  start: number,
  end: number,
  previous?: number,
): number {
  if (end - start >= NATIVE_SIZE_BYTES_MIN) {
    if (native === undefined) {
      seenBytes += end - start;
      if (seenBytes >= NATIVE_AFTER_BYTES) native = loadNative();
    }
    if (native) return native.crc32c(buffer.subarray(start, end), previous);
  }
  return crc32cScript(buffer, start, end, previous);
}

/** Like `crc32c`, but always uses the JavaScript implementation. */
export function crc32cScript(
  buffer: Uint8Array,
  start: number,
  end: number,
  previous?: number,
): number {
  if (script === null) script = loadPackage('crc-32/crc32c.js') as ScriptCrc;
  return script.buf(buffer.subarray(start, end), previous) >>> 0;
}
