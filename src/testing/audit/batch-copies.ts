/**
 * Copies of the batches of Produce requests in flight. The broker reuses a request's memory before the client has its
 * response. The copies share one buffer, which is reused whenever all of them have been released.
 */
const SHARED_BYTES_MAX = 4 * 1024 * 1024;

export class BatchCopies {
  private shared: Buffer = Buffer.alloc(0);
  private end: number = 0;
  private openCount: number = 0;

  /** Returns a copy that is valid until it is released. */
  copy(records: Buffer): Buffer {
    this.openCount++;
    if (records.length > SHARED_BYTES_MAX) return Buffer.from(records);
    if (this.end + records.length > this.shared.length) {
      const wantedBytes = 2 * (this.shared.length + records.length);
      this.shared = Buffer.allocUnsafeSlow(Math.min(wantedBytes, SHARED_BYTES_MAX));
      this.end = 0;
    }
    const start = this.end;
    this.end += records.copy(this.shared, start);
    return this.shared.subarray(start, this.end);
  }

  release(count: number): void {
    this.openCount -= count;
    if (this.openCount === 0) this.end = 0;
  }
}
