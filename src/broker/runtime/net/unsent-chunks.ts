/**
 * Charges the unsent chunks of one socket to the memory budget. A socket sends in order, and calls back for each write once
 * that write has completed or failed.
 */
import { RingQueue } from '../../../base/collections/ring-queue.ts';
import type { MemoryBudget } from '../memory/memory-budget.ts';
import type { ResponseReceiver } from '../memory/response-memory.ts';

export class UnsentChunks {
  private readonly budget: MemoryBudget;
  private readonly receiver: ResponseReceiver;
  private readonly sent: RingQueue<readonly Uint8Array[]> = new RingQueue();

  constructor(budget: MemoryBudget, receiver: ResponseReceiver) {
    this.budget = budget;
    this.receiver = receiver;
  }

  /** Tracks chunks. Returns the callback for the write of their last byte. */
  add(chunks: readonly Uint8Array[]): () => void {
    this.budget.holdResponse(this.receiver, chunks);
    this.sent.push(chunks);
    return this.onLeft;
  }

  /** Releases all tracked chunks after the socket has been destroyed. */
  clear(): void {
    while (this.sent.size > 0) this.onLeft();
  }

  private readonly onLeft = (): void => {
    const chunks = this.sent.shift();
    // Node also calls back for pending writes after `clear` has run.
    if (chunks !== undefined) this.budget.releaseResponse(this.receiver, chunks);
  };
}
