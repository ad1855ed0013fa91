/**
 * Memory for what is decompressed only to be looked at: the same one each time. New memory for every
 * batch is touched for the first time each time, and given back late: batches of 64 and 512 KB take
 * 0.05 s per GB instead of 0.2 with LZ4, and 1.5 instead of 1.7 with zstd as WebAssembly.
 */
import type { Lz4Memory } from './lz4-memory.ts';

/** More than that, for a single large batch, is not kept. */
export const SCRATCH_BYTES_MAX: number = 4 * 1024 * 1024;
const SIZE_BYTES_MIN = 64 * 1024;

export class Scratch {
  private kept: Buffer | null;
  /** What LZ4 is decoded in; null before the first. */
  lz4: Lz4Memory | null;

  constructor() {
    this.kept = null;
    this.lz4 = null;
  }

  /** Valid until the next call. */
  take(sizeBytes: number): Buffer {
    if (sizeBytes > SCRATCH_BYTES_MAX) return Buffer.allocUnsafeSlow(sizeBytes);
    if (this.kept === null || this.kept.length < sizeBytes) {
      let capacityBytes = SIZE_BYTES_MIN;
      while (capacityBytes < sizeBytes) capacityBytes *= 2;
      this.kept = Buffer.allocUnsafeSlow(capacityBytes);
    }
    return this.kept.subarray(0, sizeBytes);
  }
}

/** Of the scratch memory when there is one, else of its own. */
export function outputOf(sizeBytes: number, scratch: Scratch | null): Buffer {
  return scratch === null ? Buffer.allocUnsafe(sizeBytes) : scratch.take(sizeBytes);
}
