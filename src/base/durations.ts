/** Statistics of durations since startup: their count, their sum and maximum in ms, and a histogram. */
export type DurationsView = {
  readonly count: number;
  readonly totalMs: number;
  readonly longestMs: number;
  /** Each bucket counts the durations above the previous bound and up to `atMostMs`. The last bound is `Infinity`. */
  readonly histogram: readonly { readonly atMostMs: number; readonly count: number }[];
};

const BOUNDS_MS: readonly number[] = [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 20, 50, 100, Infinity];

export class Durations implements DurationsView {
  count = 0;
  totalMs = 0;
  longestMs = 0;
  private readonly boundsMs: readonly number[];
  private readonly counts: number[];

  /** `boundsMs` are the upper bounds of the buckets, in ascending order. The last one must be `Infinity`. */
  constructor(boundsMs: readonly number[] = BOUNDS_MS) {
    this.boundsMs = boundsMs;
    this.counts = boundsMs.map(() => 0);
  }

  add(ms: number): void {
    this.count++;
    this.totalMs += ms;
    if (ms > this.longestMs) this.longestMs = ms;
    let i = 0;
    while (ms > this.boundsMs[i]!) i++;
    this.counts[i]!++;
  }

  get histogram(): { atMostMs: number; count: number }[] {
    return this.boundsMs.map((atMostMs, i) => ({ atMostMs, count: this.counts[i]! }));
  }

  countAbove(boundMs: number): number {
    let count = 0;
    for (let i = 0; i < this.boundsMs.length; i++) {
      if (this.boundsMs[i]! > boundMs) count += this.counts[i]!;
    }
    return count;
  }
}
