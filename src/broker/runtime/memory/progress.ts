export const CHECK_INTERVAL_MS = 500;
/** Five seconds outlast a client's garbage collection, and leave a waiting client most of its `request.timeout.ms`. */
const STALLED_CHECKS = 10;

/**
 * Detects a stalled transfer. It counts periodic checks instead of time, so a blocked event loop or a suspended machine does
 * not make a client look stalled.
 */
export class Progress {
  private readonly stepBytes: number;
  private markBytes = 0;
  private idleChecks = 0;

  /** A transfer progresses when it has advanced by `stepBytes`. */
  constructor(stepBytes: number) {
    this.stepBytes = stepBytes;
  }

  /** Call it once in each `CHECK_INTERVAL_MS`, with the bytes transferred so far. */
  isStalled(totalBytes: number): boolean {
    if (totalBytes - this.markBytes < this.stepBytes) return ++this.idleChecks >= STALLED_CHECKS;
    this.markBytes = totalBytes;
    this.idleChecks = 0;
    return false;
  }
}
