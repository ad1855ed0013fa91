/**
 * Notices that the cluster does not respond. The client retries for half a minute before it reports a failure, and a
 * silent broker causes no error at all, so this class measures how long fetches and other requests take.
 *
 * Only a response ends an outage. A rollback also ends the overdue fetches, although the cluster is still down.
 */
import { type TopicPartition, topicPartitionKey } from '../../../client/partition-offsets.ts';
import { nowMs } from '../../../platform/real-time.ts';

/** What a background consumer waits for. */
export type FetchProgress = {
  /** The partitions that are not paused, each with the time of its last successful fetch. */
  readonly partitions: readonly (TopicPartition & { readonly fetchedAtMs: number | null })[];
  /** Why the latest fetch failed, or null. */
  readonly error: string | null;
};

/** A fetch or a request that takes this long counts as an outage. A change of leaders normally takes less. */
const OUTAGE_MS = 5000;
/** A longer pause between two checks means that the event loop was blocked, and that responses may be unread. */
const STALL_MS = 2000;
const LISTED_PARTITIONS_MAX = 3;

export class OutageDetector {
  /** A description of the current outage, or null. */
  outage: string | null = null;
  /** The `topicPartitionKey` of each partition that cannot be fetched. Its lag is unknown. */
  silentPartitions: ReadonlySet<string> = new Set();
  /** The time since which the partition that has waited the longest has had no successful fetch. */
  fetchedAtMs: number = nowMs();
  private wantedSinceMs: ReadonlyMap<string, number> = new Map();
  private readonly waits: Set<{ readonly what: string; readonly sinceMs: number }> = new Set();
  private checkedAtMs: number = nowMs();
  private stalledAtMs = -Infinity;
  /** The time of the last check that found an overdue fetch or request. */
  private overdueAtMs = -Infinity;
  private probedAtMs = -Infinity;
  private isProbing = false;

  /** Whether the start or the end of an outage would go unnoticed without a probe. */
  get needsProbe(): boolean {
    if (this.isProbing) return false;
    const isUnconfirmed = this.outage !== null && this.overdueAtMs < this.checkedAtMs;
    return isUnconfirmed || this.wantedSinceMs.size + this.waits.size === 0;
  }

  /** Watches a request that is retried until a broker responds. An error is a response too. */
  async probe(request: Promise<unknown>): Promise<void> {
    this.isProbing = true;
    await this.watch('a metadata request', request).catch(() => {});
    this.isProbing = false;
    this.probedAtMs = nowMs();
  }

  /** Returns `work`, and reports an outage while it takes too long. */
  watch<Result>(what: string, work: Promise<Result>): Promise<Result> {
    const wait = { what, sinceMs: nowMs() };
    this.waits.add(wait);
    return work.finally(() => this.waits.delete(wait));
  }

  /** Updates the fields. It must be called more often than `STALL_MS`. */
  check(consumers: readonly FetchProgress[]): void {
    const now = nowMs();
    if (now - this.checkedAtMs > STALL_MS) this.stalledAtMs = now;
    this.checkedAtMs = now;
    // A stall delays the start of an outage, but does not end one.
    const graceEndMs = this.outage === null ? this.stalledAtMs : -Infinity;
    const isOverdue = (sinceMs: number): boolean =>
      now - Math.max(sinceMs, graceEndMs) >= OUTAGE_MS;
    const seconds = (sinceMs: number): number => Math.round((now - sinceMs) / 1000);

    const partitions = consumers.flatMap((it) => it.partitions);
    const hasResponded =
      this.probedAtMs >= this.overdueAtMs ||
      partitions.some((it) => (it.fetchedAtMs ?? -Infinity) >= this.overdueAtMs);
    if (this.outage === null || hasResponded) this.fetchedAtMs = now;
    const wanted = new Map<string, number>();
    for (const partition of partitions) {
      const name = topicPartitionKey(partition);
      const sinceMs = Math.max(this.wantedSinceMs.get(name) ?? now, partition.fetchedAtMs ?? 0);
      wanted.set(name, sinceMs);
      this.fetchedAtMs = Math.min(this.fetchedAtMs, sinceMs);
    }
    this.wantedSinceMs = wanted;
    const silent = [...wanted].filter(([, sinceMs]) => isOverdue(sinceMs)).map(([name]) => name);
    this.silentPartitions = new Set(silent);

    const wait = [...this.waits].find((it) => isOverdue(it.sinceMs));
    if (silent.length > 0 || wait) this.overdueAtMs = now;
    if (silent.length > 0) {
      const more = silent.length - LISTED_PARTITIONS_MAX;
      const names =
        silent.slice(0, LISTED_PARTITIONS_MAX).join(', ') + (more > 0 ? ` and ${more} more` : '');
      const cause =
        consumers.find((it) => it.error !== null)?.error ?? 'the leader does not respond';
      this.outage = `no fetch of ${names} has succeeded for ${seconds(this.fetchedAtMs)} s: ${cause}`;
    } else if (wait) {
      this.outage = `${wait.what} has waited for the cluster for ${seconds(wait.sinceMs)} s`;
    } else if (hasResponded) {
      this.outage = null;
    }
  }
}
