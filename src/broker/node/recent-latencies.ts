/**
 * The distribution of recent latencies, for percentiles. A latency counts for one to two minutes: the histogram has two
 * windows, and the older one is cleared when a new minute begins. A percentile is the upper bound of its bucket, so it is
 * at most 9 % too high.
 */
const WINDOW_MS = 60_000;
const BUCKETS_PER_DOUBLING = 8;
/** The upper bound of the first bucket. The last bucket ends above an hour, and also takes all longer latencies. */
const SHORTEST_MS = 1 / 16;
const BUCKET_COUNT = 26 * BUCKETS_PER_DOUBLING + 1;

export class RecentLatencies {
  /** The number of latencies since startup. */
  count = 0;
  private current: Uint32Array = new Uint32Array(BUCKET_COUNT);
  private previous: Uint32Array = new Uint32Array(BUCKET_COUNT);
  private windowEndMs = -Infinity;

  add(latencyMs: number, nowMs: number): void {
    if (nowMs >= this.windowEndMs) this.beginWindow(nowMs);
    const bucket =
      latencyMs <= SHORTEST_MS
        ? 0
        : Math.ceil(Math.log2(latencyMs / SHORTEST_MS) * BUCKETS_PER_DOUBLING);
    this.current[Math.min(bucket, BUCKET_COUNT - 1)]!++;
    this.count++;
  }

  /** Returns the latency that the given fraction of recent latencies does not exceed, or 0 if there are none. */
  percentileMs(fraction: number, nowMs: number): number {
    if (nowMs >= this.windowEndMs) this.beginWindow(nowMs);
    const { current, previous } = this;
    let total = 0;
    for (let i = 0; i < BUCKET_COUNT; i++) total += current[i]! + previous[i]!;
    if (total === 0) return 0;
    let bucket = -1;
    for (let seen = 0; seen < total * fraction; seen += current[bucket]! + previous[bucket]!)
      bucket++;
    return SHORTEST_MS * 2 ** (bucket / BUCKETS_PER_DOUBLING);
  }

  private beginWindow(nowMs: number): void {
    const isConsecutive = nowMs < this.windowEndMs + WINDOW_MS;
    [this.previous, this.current] = [this.current, this.previous.fill(0)];
    if (!isConsecutive) this.previous.fill(0);
    this.windowEndMs = (isConsecutive ? this.windowEndMs : nowMs) + WINDOW_MS;
  }
}
