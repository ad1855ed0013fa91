/** The throughput and latency lines of kafka-producer-perf-test. */
import { BYTES_PER_MB } from './perf-options.ts';

const PERCENTILES = [
  ['50th', 0.5],
  ['95th', 0.95],
  ['99th', 0.99],
  ['99.9th', 0.999],
] as const;

/** The acknowledged records of a period. */
export class ProducerStats {
  readonly startMs: number;
  private records = 0;
  private bytes = 0;
  private latencyMsSum = 0;
  /** The number of records by their latency in whole milliseconds. Its size does not grow with the number of records. */
  private readonly countByLatency: Map<number, number> = new Map();

  constructor(startMs: number) {
    this.startMs = startMs;
  }

  add(latencyMs: number, bytes: number): void {
    this.records++;
    this.bytes += bytes;
    this.latencyMsSum += latencyMs;
    this.countByLatency.set(latencyMs, (this.countByLatency.get(latencyMs) ?? 0) + 1);
  }

  /** Returns the line for a reporting interval that ends at `endMs`. */
  windowText(endMs: number): string {
    return `${this.records} records sent, ${this.ratesText(endMs, 1, 1)}.`;
  }

  /** Returns the summary line. `label` is inserted after the record count. */
  totalText(endMs: number, label: string): string {
    const percentiles = PERCENTILES.map(([name, share]) => `${this.latencyAt(share)} ms ${name}`);
    return `${this.records}${label} records sent, ${this.ratesText(endMs, 6, 2)}, ${percentiles.join(', ')}.`;
  }

  private ratesText(endMs: number, rateDigits: number, latencyDigits: number): string {
    const seconds = Math.max(endMs - this.startMs, 1) / 1000;
    const megabytesPerSecond = (this.bytes / BYTES_PER_MB / seconds).toFixed(2);
    const rates = `${(this.records / seconds).toFixed(rateDigits)} records/sec (${megabytesPerSecond} MB/sec)`;
    const average = (this.latencyMsSum / this.records).toFixed(latencyDigits);
    return `${rates}, ${average} ms avg latency, ${this.latencyAt(1).toFixed(latencyDigits)} ms max latency`;
  }

  /** Returns the latency below which `share` of the records lie. */
  private latencyAt(share: number): number {
    let rank = Math.min(Math.floor(share * this.records), this.records - 1);
    for (const [latencyMs, count] of [...this.countByLatency].sort(([a], [b]) => a - b)) {
      rank -= count;
      if (rank < 0) return latencyMs;
    }
    return 0;
  }
}
