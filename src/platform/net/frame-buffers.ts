/**
 * A pool of buffers for received frames. Without it, every megabyte produced creates two megabytes of off-heap garbage
 * that is collected late: a fifth of the event loop's time and half of the peak memory in `npm run bench -- profile
 * produce`.
 *
 * A buffer is lent to one frame at a time and returns when the broker releases that frame. A buffer that is never
 * released, because its connection closed, is left to the garbage collector.
 */
import { BUFFER_SIZE_CLASSES_BYTES, frameCapacity } from '../../protocol/buffer-size-classes.ts';

const KEPT_BYTES_MAX = 32 * 1024 * 1024;

export class FrameBuffers {
  private readonly keptBySize: readonly Buffer[][];
  private readonly keptBytesMax: number;
  private keptBytes: number;
  /** The buffers that this pool allocated. Any other buffer may contain more than one frame and must not be pooled. */
  private readonly made: WeakSet<ArrayBufferLike>;

  constructor(keptBytesMax: number = KEPT_BYTES_MAX) {
    this.keptBytesMax = keptBytesMax;
    this.keptBySize = BUFFER_SIZE_CLASSES_BYTES.map(() => []);
    this.keptBytes = 0;
    this.made = new WeakSet();
  }

  /** Total size of the idle buffers. */
  get allocatedBytes(): number {
    return this.keptBytes;
  }

  /**
   * Returns an idle buffer of the size class for `sizeBytes`, or undefined. It never returns a larger class, because
   * the log may retain the buffer. It never allocates, because the size that a client announces is not trusted.
   */
  take(sizeBytes: number): Buffer | undefined {
    const index = BUFFER_SIZE_CLASSES_BYTES.indexOf(frameCapacity(sizeBytes));
    return index < 0 ? undefined : this.drop(index);
  }

  make(sizeBytes: number): Buffer {
    const size = frameCapacity(sizeBytes);
    if (!BUFFER_SIZE_CLASSES_BYTES.includes(size)) return Buffer.allocUnsafeSlow(size);
    const made = Buffer.allocUnsafeSlow(size);
    this.made.add(made.buffer);
    return made;
  }

  /** Returns a frame's buffer to the pool, if the pool allocated it. */
  release(frame: Buffer): void {
    const { buffer } = frame;
    const sizeBytes = buffer.byteLength;
    const index = BUFFER_SIZE_CLASSES_BYTES.indexOf(sizeBytes);
    if (index < 0 || !this.made.has(buffer)) return;
    // Make room by dropping idle buffers of other size classes.
    for (
      let i = 0;
      i < BUFFER_SIZE_CLASSES_BYTES.length && this.keptBytes + sizeBytes > this.keptBytesMax;
    ) {
      if (i === index || this.drop(i) === undefined) i++;
    }
    if (this.keptBytes + sizeBytes > this.keptBytesMax) return;
    this.keptBytes += sizeBytes;
    this.keptBySize[index]!.push(Buffer.from(buffer));
  }

  private drop(index: number): Buffer | undefined {
    const kept = this.keptBySize[index]!.pop();
    if (kept !== undefined) this.keptBytes -= kept.length;
    return kept;
  }
}
