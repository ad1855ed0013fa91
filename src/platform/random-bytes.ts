/**
 * Random bytes for the ids, keys and seeds that startup needs. On Linux, they come straight from the kernel: loading
 * `node:crypto` takes milliseconds, and the executable's startup snapshot must not contain that module, whose buffers of
 * random numbers would be the same in every process.
 */
import { randomBytes as opensslBytes } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';

/** Returns cryptographically strong random bytes. */
export function randomBytes(sizeBytes: number): Buffer {
  return (process.platform === 'linux' ? readKernel(sizeBytes) : null) ?? opensslBytes(sizeBytes);
}

/** Returns null if the device is unavailable, as in a sandbox or when the process has no free file descriptor. */
function readKernel(sizeBytes: number): Buffer | null {
  const bytes = Buffer.alloc(sizeBytes);
  try {
    const file = openSync('/dev/urandom', 'r');
    try {
      return readSync(file, bytes) === sizeBytes ? bytes : null;
    } finally {
      closeSync(file);
    }
  } catch {
    return null;
  }
}
