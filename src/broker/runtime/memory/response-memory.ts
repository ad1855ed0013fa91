/**
 * The memory that unsent responses keep alive. A slice keeps its whole buffer alive, so a large buffer counts in full, and
 * once, however many responses reference it. Its owner must not reuse it while `holds` returns true.
 */
import { MemoryPressure } from '../../connections/memory-limits.ts';
import { Progress } from './progress.ts';

export interface ResponseReceiver {
  /** The bytes that the connection has written since it opened. */
  readonly writtenBytes: number;
  /** The quorum's connections are never closed for their memory. */
  readonly isController: boolean;
  evict(reason: string): void;
}

/** A smaller buffer belongs to a single response and is not reused. */
const SHARED_BYTES_MIN = 32 * 1024;

export class ResponseMemory {
  readonly limitBytes: number;
  usedBytes = 0;
  /** Whether something has needed more memory since it was exhausted. A single large response alone harms nobody. */
  isContended = false;
  private readonly chunkCountByBuffer: Map<ArrayBufferLike, number> = new Map();
  /** The connections with unsent chunks, the one that has had them for longest first. */
  private readonly receivers: Map<ResponseReceiver, { count: number; progress: Progress }> =
    new Map();

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  get pressure(): MemoryPressure {
    if (this.usedBytes < this.limitBytes / 4) return MemoryPressure.none;
    return this.isExhausted ? MemoryPressure.exhausted : MemoryPressure.high;
  }

  get isExhausted(): boolean {
    return this.usedBytes >= this.limitBytes;
  }

  holds(memory: ArrayBufferLike): boolean {
    return this.chunkCountByBuffer.has(memory);
  }

  hold(receiver: ResponseReceiver, chunks: readonly Uint8Array[]): void {
    if (this.isExhausted) this.isContended = true;
    const holding = this.receivers.get(receiver);
    if (holding === undefined)
      this.receivers.set(receiver, { count: 1, progress: new Progress(1) });
    else holding.count++;
    for (let i = 0; i < chunks.length; i++) this.count(chunks[i]!, 1);
  }

  /** Undoes one call of `hold`. */
  release(receiver: ResponseReceiver, chunks: readonly Uint8Array[]): void {
    if (--this.receivers.get(receiver)!.count === 0) this.receivers.delete(receiver);
    for (let i = 0; i < chunks.length; i++) this.count(chunks[i]!, -1);
    if (!this.isExhausted) this.isContended = false;
  }

  /** Checks the progress of the receivers. Call it periodically while the memory is contended. */
  evictStalled(): void {
    const stalled: ResponseReceiver[] = [];
    for (const [receiver, { progress }] of this.receivers) {
      const isStalled = progress.isStalled(receiver.writtenBytes);
      if (isStalled && !receiver.isController) stalled.push(receiver);
    }
    // Free half of the memory, or the next response would exhaust it again.
    for (const receiver of stalled) {
      if (this.usedBytes < this.limitBytes / 2) return;
      receiver.evict('the client does not read its responses, and others need the memory');
    }
  }

  private count({ buffer, length }: Uint8Array, change: 1 | -1): void {
    if (buffer.byteLength < SHARED_BYTES_MIN) {
      this.usedBytes += change * length;
      return;
    }
    const before = this.chunkCountByBuffer.get(buffer) ?? 0;
    if (before + change === 0) this.chunkCountByBuffer.delete(buffer);
    else this.chunkCountByBuffer.set(buffer, before + change);
    if (before === 0 || before + change === 0) this.usedBytes += change * buffer.byteLength;
  }
}
