/**
 * Tracks frames that are written to the recording without a copy. Their memory is not reused until the write completes.
 */
export class ZeroCopyFrames {
  /**
   * The frames that are being written to the recording, each with the callback that frees it afterwards. The callback
   * is null while the broker still uses the frame.
   */
  private readonly lent: Map<Buffer, (() => void) | null> = new Map();

  lend(frame: Buffer): void {
    this.lent.set(frame, null);
  }

  /** Calls `free` immediately or, if the frame is still being written to the recording, after that write. */
  release(frame: Buffer, free: () => void): void {
    if (this.lent.has(frame)) this.lent.set(frame, free);
    else free();
  }

  comesBack(frame: Buffer): void {
    const free = this.lent.get(frame);
    this.lent.delete(frame);
    free?.();
  }
}
