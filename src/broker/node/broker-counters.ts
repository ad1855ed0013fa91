/**
 * The broker's counters since startup, as plain numbers. Each is updated at most once per request or per partition of a
 * request, and formatted only on demand (src/broker/admin).
 */
import { apiName } from '../../protocol/api-keys.ts';
import { errorName } from '../../protocol/error-codes.ts';
import { errorPathsByApiKey } from '../../protocol/generated/error-paths.ts';

export class BrokerCounters {
  /** The number of requests, by API key. */
  private readonly requests: number[];
  /** Error counts by API key, then by error code. A response can have one error per partition. NONE is not counted. */
  private readonly errors: Map<number, Map<number, number>>;
  /** The records and bytes that clients have appended, without duplicates. */
  producedRecords: number;
  producedBytes: number;
  /** The uncompressed size of the batches that were decompressed for validation. */
  decompressedBytes: number;
  /** The number of partitions in Produce requests, and how many of them were rejected. */
  producedPartitions: number;
  refusedPartitions: number;
  /** The number of partitions in Fetch requests, and how many of them got an error. */
  fetchedPartitions: number;
  unreadablePartitions: number;
  /** Bytes of record batches sent to consumers, sent to followers, and received from leaders. */
  fetchedBytes: number;
  replicatedOutBytes: number;
  replicatedInBytes: number;
  /** The highest number of rounds that the `settle` loop in `tick.ts` has needed to finish the work of one tick. */
  settleRoundsMax: number;
  isrExpansions: number;
  isrShrinks: number;
  /** The total number of errors in all responses. */
  errorCount: number;

  constructor() {
    this.requests = [];
    this.errors = new Map();
    this.producedRecords = 0;
    this.producedBytes = 0;
    this.decompressedBytes = 0;
    this.producedPartitions = 0;
    this.refusedPartitions = 0;
    this.fetchedPartitions = 0;
    this.unreadablePartitions = 0;
    this.fetchedBytes = 0;
    this.replicatedOutBytes = 0;
    this.replicatedInBytes = 0;
    this.settleRoundsMax = 0;
    this.isrExpansions = 0;
    this.isrShrinks = 0;
    this.errorCount = 0;
  }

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
    let counts = this.errors.get(apiKey);
    if (counts === undefined) {
      counts = new Map();
      this.errors.set(apiKey, counts);
    }
    counts.set(errorCode, (counts.get(errorCode) ?? 0) + 1);
  }
}

function nameOf(apiKey: number): string {
  return apiName(apiKey) ?? `API ${apiKey}`;
}
