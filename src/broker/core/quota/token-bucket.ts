/**
 * A bucket of permits that refills at a steady rate (Kafka's TokenBucket, KIP-599). Its capacity, the largest burst, is
 * the rate times the total length of the quota windows. While the balance is negative, the client is throttled.
 */
import { type QuotaWindows, THROTTLE_TIME_MS_MAX } from './windowed-rate.ts';

export class TokenBucket {
  /** The refill rate in permits per second; `Infinity` for no limit. */
  limit: number;
  lastUsedAtMs: number;
  private readonly windows: QuotaWindows;
  private tokens: number;

  /** Creates a full bucket. */
  constructor(windows: QuotaWindows, limit: number, nowMs: number) {
    this.limit = limit;
    this.lastUsedAtMs = nowMs;
    this.windows = windows;
    this.tokens = Infinity;
  }

  take(permits: number, nowMs: number): void {
    this.refill(nowMs);
    this.tokens -= permits;
  }

  /**
   * Returns how long the client must be throttled for the bucket's negative balance of permits to refill to zero.
   * Returns 0 if the balance is not negative.
   */
  throttleTimeMs(nowMs: number): number {
    this.refill(nowMs);
    if (this.tokens >= 0) return 0;
    return Math.min(THROTTLE_TIME_MS_MAX, Math.round((-this.tokens / this.limit) * 1000));
  }

  private refill(nowMs: number): void {
    const elapsedMs = nowMs - this.lastUsedAtMs;
    this.lastUsedAtMs = nowMs;
    const burst = (this.windows.count * this.windows.sizeMs * this.limit) / 1000;
    // Skip the refill if no time has elapsed, because an infinite limit times zero would be NaN.
    const refilled = elapsedMs > 0 ? this.tokens + (this.limit * elapsedMs) / 1000 : this.tokens;
    this.tokens = Math.min(burst, refilled);
  }
}
