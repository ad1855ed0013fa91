/**
 * Remembers the latest Fetch of each consumer connection, complete or not, and the partitions that it has stopped
 * requesting. Diagnostics use this to show what a consumer reads, from which offsets, and which partitions it has
 * paused.
 */
import { type FetchPlan, requestedItems } from './fetch-plan.ts';
import type { Partition } from './partition.ts';

export type LastFetchPosition = { offset: number; atMs: number };

export type LastFetch = {
  plan: FetchPlan;
  ticket: number;
  atMs: number;
  /**
   * The `changeCount` of the fetch session's partitions at the time of this fetch, to detect added or removed
   * partitions.
   */
  changeCount: number;
  /** The last fetch offset and time of each partition, saved whenever the set of requested partitions changed. */
  readonly before: Map<Partition, LastFetchPosition>;
};

/** The limit of remembered partitions per connection. */
const REMEMBERED_MAX = 1000;

export class LastFetches {
  private readonly byConnection: Map<number, LastFetch> = new Map();
  private readonly withOffsetLookup: Set<number> = new Set();

  /**
   * Records a Fetch. This is on the hot path: while the partitions and their order stay the same it builds nothing,
   * and it does not scan a session. Returns whether the partitions differ from those of the previous Fetch.
   */
  note(connectionId: number, ticket: number, plan: FetchPlan, nowMs: number): boolean {
    const changeCount = plan.session?.partitions.changeCount ?? 0;
    const last = this.byConnection.get(connectionId);
    if (last === undefined) {
      const before = new Map<Partition, LastFetchPosition>();
      this.byConnection.set(connectionId, { plan, ticket, atMs: nowMs, changeCount, before });
      return true;
    }
    const hasChanged = !requestsSamePartitions(last, plan, changeCount);
    if (hasChanged) remember(last);
    last.plan = plan;
    last.ticket = ticket;
    last.atMs = nowMs;
    last.changeCount = changeCount;
    return hasChanged;
  }

  find(connectionId: number): Readonly<LastFetch> | undefined {
    return this.byConnection.get(connectionId);
  }

  noteOffsetLookup(connectionId: number): void {
    this.withOffsetLookup.add(connectionId);
  }

  /** Returns whether the connection has carried neither a Fetch nor a ListOffsets request. */
  isUnused(connectionId: number): boolean {
    return !this.byConnection.has(connectionId) && !this.withOffsetLookup.has(connectionId);
  }

  onConnectionClosed(connectionId: number): void {
    this.withOffsetLookup.delete(connectionId);
    this.byConnection.delete(connectionId);
  }
}

function requestsSamePartitions(
  last: LastFetch,
  { session, items }: FetchPlan,
  changeCount: number,
): boolean {
  if (session !== null && session === last.plan.session) return changeCount === last.changeCount;
  const before = requestedItems(last.plan);
  if (before.length !== items.length) return false;
  if (items.every((it, i) => it.partition === before[i]!.partition)) return true;
  // KafkaJS and librdkafka change the order in every request.
  const partitions = new Set(before.map((it) => it.partition));
  return items.every((it) => partitions.has(it.partition));
}

function remember({ plan, atMs, before }: LastFetch): void {
  for (const { partition, fetchOffset: offset } of requestedItems(plan)) {
    if (partition === null) continue;
    const known = before.get(partition);
    if (known === undefined) before.set(partition, { offset, atMs });
    else {
      known.offset = offset;
      known.atMs = atMs;
    }
  }
  while (before.size > REMEMBERED_MAX) before.delete(before.keys().next().value!);
}
