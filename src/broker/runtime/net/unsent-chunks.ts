/**
 * Counts the unsent chunks of one socket per underlying ArrayBuffer, so that the owner of a large buffer knows when it
 * can be reused. A socket sends in order, and calls back for each write that contains a large buffer once that write
 * has completed or failed.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';

/** Smallest buffer whose unsent chunks are tracked. A smaller one belongs to a single response and is not reused. */
const MEMORY_BYTES_MIN = 32 * 1024;

export class UnsentChunks {
  private readonly countByMemory: Map<ArrayBufferLike, number>;
  private readonly sent: RingQueue<readonly Uint8Array[]> = new RingQueue();

  /** Creates a tracker for one socket. All sockets share `countByMemory`; a buffer that is not in it can be reused. */
  constructor(countByMemory: Map<ArrayBufferLike, number>) {
    this.countByMemory = countByMemory;
  }

  /** Tracks the chunks of one write. Returns the write's callback, or undefined if no chunk needs tracking. */
  add(chunks: readonly Uint8Array[]): (() => void) | undefined {
    let isLarge = false;
    for (let i = 0; i < chunks.length; i++) {
      const { buffer } = chunks[i]!;
      if (buffer.byteLength < MEMORY_BYTES_MIN) continue;
      isLarge = true;
      this.countByMemory.set(buffer, (this.countByMemory.get(buffer) ?? 0) + 1);
    }
    if (!isLarge) return undefined;
    this.sent.push(chunks);
    return this.onLeft;
  }

  /** Releases all tracked chunks after the socket has closed. */
  clear(): void {
    while (this.sent.size > 0) this.onLeft();
  }

  private readonly onLeft = (): void => {
    const chunks = this.sent.shift();
    // Node also calls back for pending writes after the socket has closed and `clear` has run.
    if (chunks === undefined) return;
    for (let i = 0; i < chunks.length; i++) {
      const { buffer } = chunks[i]!;
      if (buffer.byteLength < MEMORY_BYTES_MIN) continue;
      const count = this.countByMemory.get(buffer)!;
      if (count > 1) this.countByMemory.set(buffer, count - 1);
      else this.countByMemory.delete(buffer);
    }
  };
}
