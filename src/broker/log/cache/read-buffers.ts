/**
 * A buffer pool for cold reads. Without it, a consumer that catches up turns everything it reads into off-heap garbage,
 * which costs a quarter of the event loop's time in `npm run bench -- profile consume`.
 *
 * A returned buffer is reused once no response holds slices of it. Above the size limit, the oldest buffers are left to
 * the garbage collector.
 */
import type { IsHeld } from '../log-directory.ts';

const SIZE_BYTES_MIN = 64 * 1024;
/** Largest pooled buffer. A larger one, for a single large batch, is allocated at its exact size. */
const SIZE_BYTES_MAX = 4 * 1024 * 1024;
/**
 * Maximum number of pooled buffers that `take` skips because a socket is still sending them. After that many,
 * allocating a new buffer is faster than searching further.
 */
const HELD_MAX = 64;

export class ReadBuffers {
  private readonly sizeBytesMax: number;
  private readonly isHeld: IsHeld;
  /** The pooled buffers, oldest first. */
  private readonly dropped: Buffer[] = [];
  private droppedBytes = 0;

  constructor(sizeBytesMax: number, isHeld: IsHeld) {
    this.sizeBytesMax = sizeBytesMax;
    this.isHeld = isHeld;
  }

  /** Total size of the pooled buffers. */
  get allocatedBytes(): number {
    return this.droppedBytes;
  }

  /** Returns a buffer of exactly `sizeBytes`. The underlying memory may be larger. */
  take(sizeBytes: number): Buffer {
    const wantedBytes = capacityFor(sizeBytes);
    if (sizeBytes > SIZE_BYTES_MAX) return Buffer.allocUnsafeSlow(wantedBytes);
    // Search the pool from the newest buffer, because its memory may still be in the CPU cache.
    let heldCount = 0;
    for (let i = this.dropped.length - 1; i >= 0 && heldCount < HELD_MAX; i--) {
      const { buffer } = this.dropped[i]!;
      if (buffer.byteLength !== wantedBytes) continue;
      if (this.isHeld(buffer)) {
        heldCount++;
        continue;
      }
      this.dropped.splice(i, 1);
      this.droppedBytes -= wantedBytes;
      return Buffer.from(buffer, 0, sizeBytes);
    }
    return Buffer.allocUnsafeSlow(wantedBytes).subarray(0, sizeBytes);
  }

  /** Returns a buffer to the pool. Only responses that are being sent may still reference it. */
  drop(buffer: Buffer): void {
    const sizeBytes = buffer.buffer.byteLength;
    if (sizeBytes > SIZE_BYTES_MAX) return;
    this.dropped.push(buffer);
    this.droppedBytes += sizeBytes;
    while (this.droppedBytes > this.sizeBytesMax) {
      this.droppedBytes -= this.dropped.shift()!.buffer.byteLength;
    }
  }
}

/** Returns the allocation size for a read of `sizeBytes`. Using few size classes makes buffers reusable. */
export function capacityFor(sizeBytes: number): number {
  if (sizeBytes > SIZE_BYTES_MAX) return sizeBytes;
  let capacity = SIZE_BYTES_MIN;
  while (capacity < sizeBytes) capacity *= 2;
  return capacity;
}
