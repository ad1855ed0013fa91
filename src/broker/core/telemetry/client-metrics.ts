/**
 * Stores pushed client metrics for scraping: the latest value of each gauge and the total of each counter. The metrics
 * outlive a client's connection, because its last push comes just before it closes and the next scrape comes later.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { OtlpPoint } from './otlp.ts';
import type { ClientAttributes } from './subscriptions.ts';

/**
 * The maximum number of metric series stored for all clients together. Values of further series are dropped and counted
 * in `droppedCount`.
 */
const SERIES_MAX = 100_000;
/** The maximum length of a series' name and labels together. */
const SERIES_CHARS_MAX = 2_000;
const EXPIRY_MS_MIN = 60_000;

export type ClientSeries = {
  readonly name: string;
  readonly unit: string;
  readonly isCounter: boolean;
  readonly attributes: ReadonlyMap<string, string>;
  value: number;
};

type Pushed = {
  readonly client: ClientAttributes;
  series: Map<string, ClientSeries>;
  expiresAtMs: number;
};

export class ClientMetrics {
  private readonly byClient: Map<Uuid, Pushed> = new Map();
  private seriesCount = 0;
  /**
   * The number of pushed metric values that were dropped because their series exceeded `SERIES_MAX` or
   * `SERIES_CHARS_MAX`.
   */
  droppedCount = 0;

  take(
    client: ClientAttributes,
    points: readonly OtlpPoint[],
    intervalMs: number,
    nowMs: number,
  ): void {
    const id = client.client_instance_id;
    if (this.seriesCount + points.length > SERIES_MAX) this.forgetSilent(nowMs);
    const previous = this.byClient.get(id)?.series ?? new Map<string, ClientSeries>();
    this.forget(id);
    const series = new Map<string, ClientSeries>();
    // Drop gauges that are no longer pushed. Keep counters, since a client may omit one that has not increased.
    for (const [key, one] of previous) if (one.isCounter) series.set(key, one);
    for (const point of points) this.add(series, point);
    this.seriesCount += series.size;
    const expiresAtMs = nowMs + Math.max(EXPIRY_MS_MIN, 3 * intervalMs);
    this.byClient.set(id, { client, series, expiresAtMs });
  }

  /** Yields the series of each client whose metrics have not expired. */
  *current(nowMs: number): Generator<{ client: ClientAttributes; series: Iterable<ClientSeries> }> {
    this.forgetSilent(nowMs);
    for (const { client, series } of this.byClient.values()) {
      yield { client, series: series.values() };
    }
  }

  private forgetSilent(nowMs: number): void {
    for (const [id, { expiresAtMs }] of this.byClient) if (nowMs >= expiresAtMs) this.forget(id);
  }

  private add(series: Map<string, ClientSeries>, point: OtlpPoint): void {
    const { name, unit, attributes, value, isCounter, isDelta } = point;
    const key = [name, ...[...attributes].flat()].join('\0');
    const known = series.get(key);
    if (known !== undefined) {
      known.value = isDelta ? known.value + value : value;
    } else if (key.length > SERIES_CHARS_MAX || this.seriesCount + series.size >= SERIES_MAX) {
      this.droppedCount++;
    } else {
      series.set(key, { name, unit, isCounter, attributes, value });
    }
  }

  private forget(id: Uuid): void {
    const pushed = this.byClient.get(id);
    if (pushed === undefined) return;
    this.seriesCount -= pushed.series.size;
    this.byClient.delete(id);
  }
}
