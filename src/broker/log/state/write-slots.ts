/**
 * Bounds the asynchronous writes in flight in one log directory, because each keeps a file descriptor open. Logs wait for
 * a slot in FIFO order. Every directory has slots of its own, so a slow disk does not hold up the others.
 */

/** A log's `WriteQueue`. */
type Writer = { run(hasTurn: boolean): void };

export class WriteSlots {
  private freeCount: number;
  private readonly waiting: Set<Writer> = new Set();

  constructor(count: number) {
    this.freeCount = count;
  }

  get waitingCount(): number {
    return this.waiting.size;
  }

  /**
   * Returns whether the log may start a write now. If the log directory has too many writes in flight, or other logs
   * are waiting ahead of it, the log is queued and `resume` runs it later.
   */
  admit(writer: Writer, hasTurn: boolean): boolean {
    if (this.freeCount > 0 && (hasTurn || this.waiting.size === 0)) return true;
    this.waiting.add(writer);
    return false;
  }

  take(): void {
    this.freeCount--;
  }

  release(): void {
    this.freeCount++;
  }

  resume(): void {
    if (this.waiting.size === 0) return;
    for (const writer of this.waiting) {
      if (this.freeCount === 0) return;
      this.waiting.delete(writer);
      writer.run(true);
    }
  }
}
