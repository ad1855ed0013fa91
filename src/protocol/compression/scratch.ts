/**
 * Reusable memory for batches that are decompressed only to be validated. New memory for every batch causes page faults
 * and is freed late. For batches of 64 and 512 KB, reuse reduces the time per GB from 0.2 s to 0.05 s with LZ4, and
 * from 1.7 s to 1.5 s with zstd in WebAssembly.
 */
import type { CodecMemory } from './codec-memory.ts';

/** The size of the largest decompression buffer that is kept for reuse. A batch that needs more gets a new buffer. */
export const SCRATCH_BYTES_MAX: number = 4 * 1024 * 1024;
const SIZE_BYTES_MIN = 64 * 1024;
/** The size of the largest WebAssembly memory that is kept for reuse. It fits an LZ4 block of the maximum size. */
const CODEC_MEMORY_BYTES_MAX = 8 * 1024 * 1024;

export class Scratch {
  /** Why Java's decoder cannot read the last input, if only decoding its blocks reveals that. */
  blockDefect: string | null = null;
  private kept: Buffer | null;
  /** The WebAssembly memories of the codecs that have been used, by their class. */
  readonly codecMemories: Map<new () => CodecMemory, CodecMemory>;

  constructor() {
    this.kept = null;
    this.codecMemories = new Map();
  }

  /** Returns a buffer of `sizeBytes` that is valid until the next call. */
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

/** Returns an output buffer from `scratch`, or a new one if `scratch` is null. */
export function outputOf(sizeBytes: number, scratch: Scratch | null): Buffer {
  return scratch === null ? Buffer.allocUnsafe(sizeBytes) : scratch.take(sizeBytes);
}

/** The memory of all callers that have no `Scratch`. They get a copy of their output. */
export const sharedScratch: Scratch = new Scratch();

/**
 * Calls `fill` with a reused instance of `Memory`, and returns the view that `fill` returns. If `scratch` is null, it
 * returns a copy of that view.
 */
export function outputOfCodec<T extends CodecMemory>(
  Memory: new () => T,
  scratch: Scratch | null,
  fill: (memory: T) => Buffer,
): Buffer {
  const { codecMemories } = scratch ?? sharedScratch;
  const memory = (codecMemories.get(Memory) as T | undefined) ?? new Memory();
  try {
    const output = fill(memory);
    return scratch === null ? Buffer.from(output) : output;
  } finally {
    if (memory.sizeBytes > CODEC_MEMORY_BYTES_MAX) codecMemories.delete(Memory);
    else codecMemories.set(Memory, memory);
  }
}
