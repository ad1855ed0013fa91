/**
 * The broker's counters since startup, as plain numbers. Each is updated at most once per request or per partition of a
 * request, and formatted only on demand (src/broker/admin).
 */
import { getOrMake } from '../../base/collections/maps.ts';
import { apiName } from '../../protocol/api-keys.ts';
import { DIAGNOSTICS_API_KEY } from '../../protocol/describe-diagnostics.ts';
import { errorName } from '../../protocol/error-codes.ts';
import { errorPathsByApiKey } from '../../protocol/generated/error-paths.ts';
import { RecentLatencies } from './recent-latencies.ts';

/** The traffic of one topic, or of all topics, on this broker. */
export class Traffic {
  /** The records and bytes that clients have appended, without duplicates. */
  producedRecords = 0;
  producedBytes = 0;
  /** The number of partitions in Produce requests, and how many of them were rejected. */
  producedPartitions = 0;
  refusedPartitions = 0;
  /** The number of partitions in Fetch requests, and how many of them got an error. */
  fetchedPartitions = 0;
  unreadablePartitions = 0;
  /** Bytes of record batches sent to consumers. */
  fetchedBytes = 0;
}

export class BrokerCounters extends Traffic {
  /** The number of requests, by API key. */
  private readonly requests: number[] = [];
  /** Error counts by API key, then by error code. A response can have one error per partition. NONE is not counted. */
  private readonly errors: Map<number, Map<number, number>> = new Map();
  private readonly latenciesByApiKey: RecentLatencies[] = [];
  private readonly fetchConsumerLatencies: RecentLatencies = new RecentLatencies();
  private readonly fetchFollowerLatencies: RecentLatencies = new RecentLatencies();
  /** The uncompressed size of the batches that were decompressed for validation. */
  decompressedBytes = 0;
  /** Bytes of record batches sent to followers, and received from leaders. */
  replicatedOutBytes = 0;
  replicatedInBytes = 0;
  /** The highest number of rounds that the `settle` loop in `tick.ts` has needed to finish the work of one tick. */
  settleRoundsMax = 0;
  isrExpansions = 0;
  isrShrinks = 0;
  /** The total number of errors in all responses. */
  errorCount = 0;

  onRequest(apiKey: number): void {
    this.requests[apiKey] = (this.requests[apiKey] ?? 0) + 1;
  }

  /** Counts an ISR change that this leader requested and the controller accepted. */
  onIsrChange(kind: 'expand' | 'shrink'): void {
    if (kind === 'expand') this.isrExpansions++;
    else this.isrShrinks++;
  }

  onReply(apiKey: number, response: object): void {
    const paths = errorPathsByApiKey.get(apiKey);
    if (paths === undefined) return;
    for (let i = 0; i < paths.length; i++) this.countErrors(apiKey, response, paths[i]!, 0);
  }

  onCompleted(apiKey: number, takenAtMs: number, nowMs: number): void {
    // The key of the diagnostics API would make the array sparse, and slow for every request.
    if (apiKey === DIAGNOSTICS_API_KEY) return;
    this.latenciesByApiKey[apiKey] ??= new RecentLatencies();
    this.latenciesByApiKey[apiKey].add(nowMs - takenAtMs, nowMs);
  }

  /** Also counts a Fetch as `FetchConsumer` or `FetchFollower`, as Apache Kafka does. */
  onFetchCompleted(isFollower: boolean, takenAtMs: number, nowMs: number): void {
    const latencies = isFollower ? this.fetchFollowerLatencies : this.fetchConsumerLatencies;
    latencies.add(nowMs - takenAtMs, nowMs);
  }

  latenciesByRequest(): { request: string; latencies: RecentLatencies }[] {
    return [
      ...this.latenciesByApiKey.flatMap((latencies, apiKey) => ({
        request: nameOf(apiKey),
        latencies,
      })),
      { request: 'FetchConsumer', latencies: this.fetchConsumerLatencies },
      { request: 'FetchFollower', latencies: this.fetchFollowerLatencies },
    ];
  }

  requestsByApi(): { api: string; count: number }[] {
    const counts: { api: string; count: number }[] = [];
    this.requests.forEach((count, apiKey) => {
      counts.push({ api: nameOf(apiKey), count });
    });
    return counts;
  }

  errorsByApi(): { api: string; error: string; count: number }[] {
    return [...this.errors].flatMap(([apiKey, counts]) => {
      const api = nameOf(apiKey);
      return [...counts].map(([errorCode, count]) => ({ api, error: errorName(errorCode), count }));
    });
  }

  private countErrors(apiKey: number, node: object, path: readonly string[], depth: number): void {
    const value = (node as { readonly [field: string]: unknown })[path[depth]!];
    if (typeof value === 'number') {
      if (value !== 0) this.onError(apiKey, value);
    } else if (Array.isArray(value)) {
      for (let i = 0; i < value.length; i++) {
        this.countErrors(apiKey, value[i] as object, path, depth + 1);
      }
    } else if (typeof value === 'object' && value !== null) {
      this.countErrors(apiKey, value, path, depth + 1);
    }
  }

  private onError(apiKey: number, errorCode: number): void {
    this.errorCount++;
    const counts = getOrMake(this.errors, apiKey, () => new Map());
    counts.set(errorCode, (counts.get(errorCode) ?? 0) + 1);
  }
}

function nameOf(apiKey: number): string {
  return apiName(apiKey) ?? `API ${apiKey}`;
}
