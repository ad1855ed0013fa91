/**
 * Measures a rate against a limit as Apache Kafka does (SampledStat, Rate, QuotaUtils): the sum over the last few time
 * windows, divided by the time since the oldest of them started.
 *
 * All values in a window count until the window expires. One more window than configured is kept, because the measured
 * period usually covers only a part of the oldest window. `MeasuredTime` describes the two ways to compute the divisor.
 */
export type QuotaWindows = {
  readonly count: number;
  readonly sizeMs: number;
};

/** The largest throttle time that fits in a response. A large request against a tiny quota could need centuries. */
export const THROTTLE_TIME_MS_MAX = 0x7fff_ffff;

/**
 * The time span by which a sum is divided to get a rate. With `allWindows` (Kafka's Rate), windows in which nothing was
 * recorded count towards the span, so a burst after a pause is averaged over all windows. With `elapsed` (SimpleRate),
 * the span is the time since the oldest window started, and at least one window.
 */
export type MeasuredTime = 'allWindows' | 'elapsed';

export class WindowedRate {
  /** The maximum allowed rate in units per second; `Infinity` for no limit. */
  limit: number;
  lastUsedAtMs: number;
  private readonly windows: QuotaWindows;
  private readonly measuredTime: MeasuredTime;
  /**
   * The sum of the values in each time window. `sums`, `startedAtMs` and `lastEventAtMs` are parallel arrays that form
   * a ring of windows, so that recording allocates nothing.
   */
  private readonly sums: number[];
  private readonly startedAtMs: number[];
  private readonly lastEventAtMs: number[];
  private current: number;

  constructor(
    windows: QuotaWindows,
    limit: number,
    nowMs: number,
    measuredTime: MeasuredTime = 'allWindows',
  ) {
    this.limit = limit;
    this.lastUsedAtMs = nowMs;
    this.windows = windows;
    this.measuredTime = measuredTime;
    this.sums = [0];
    this.startedAtMs = [nowMs];
    this.lastEventAtMs = [nowMs];
    this.current = 0;
  }

  /** Records a value. A negative value undoes an earlier one. */
  record(value: number, nowMs: number): void {
    this.lastUsedAtMs = nowMs;
    if (nowMs - this.startedAtMs[this.current]! >= this.windows.sizeMs) this.advance(nowMs);
    this.sums[this.current] = this.sums[this.current]! + value;
    this.lastEventAtMs[this.current] = nowMs;
  }

  /** Returns the current rate in units per second. */
  measure(nowMs: number): number {
    this.clearOld(nowMs);
    let sum = 0;
    for (let i = 0; i < this.sums.length; i++) sum += this.sums[i]!;
    return sum / (this.measuredMs(nowMs) / 1000);
  }

  /**
   * Returns how long the client must pause for the measured rate to fall to the limit, or 0 if the rate is not above
   * the limit. For a rate R measured over a time W, the result is the X in R * W / (W + X) = limit.
   */
  throttleTimeMs(nowMs: number): number {
    const rate = this.measure(nowMs);
    if (rate <= this.limit) return 0;
    const waitMs = ((rate - this.limit) / this.limit) * this.measuredMs(nowMs);
    return Math.min(THROTTLE_TIME_MS_MAX, Math.round(waitMs));
  }

  private advance(nowMs: number): void {
    this.current = (this.current + 1) % (this.windows.count + 1);
    this.begin(this.current, nowMs);
  }

  private begin(at: number, nowMs: number): void {
    this.sums[at] = 0;
    this.startedAtMs[at] = nowMs;
    this.lastEventAtMs[at] = nowMs;
  }

  private clearOld(nowMs: number): void {
    const expiryMs = this.windows.count * this.windows.sizeMs;
    for (let i = 0; i < this.sums.length; i++) {
      if (nowMs - this.lastEventAtMs[i]! >= expiryMs) this.begin(i, nowMs);
    }
  }

  private measuredMs(nowMs: number): number {
    const { count, sizeMs } = this.windows;
    let oldestAtMs = this.startedAtMs[0]!;
    for (let i = 1; i < this.startedAtMs.length; i++)
      oldestAtMs = Math.min(oldestAtMs, this.startedAtMs[i]!);
    const elapsedMs = nowMs - oldestAtMs;
    if (this.measuredTime === 'elapsed') return Math.max(elapsedMs, sizeMs);
    const missing = Math.max(0, count - 1 - Math.trunc(elapsedMs / sizeMs));
    return Math.max(1, elapsedMs + missing * sizeMs);
  }
}
