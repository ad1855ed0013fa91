/** Combines the fetch activity of all clients that could be a given group member. */
import type {
  ClientFacts,
  FetchActivity,
  OmittedPartition,
  PartitionFetch,
  TopicPartition,
} from './why-view.ts';

export function fetchedPartitionKey({ topic, partition }: TopicPartition): string {
  return `${partition}:${topic}`;
}

export function fetchActivityOf(clients: readonly ClientFacts[]): FetchActivity {
  const fetchByPartition = new Map<string, PartitionFetch>();
  const omittedByPartition = new Map<string, OmittedPartition>();
  let silentMs: number | null = null;
  let connectionCount = 0;
  for (const client of clients) {
    connectionCount += client.connectionCount;
    for (const { partitions, leftOut, isReadCommitted, isWaiting, agoMs } of client.fetches) {
      silentMs = Math.min(silentMs ?? Infinity, isWaiting ? 0 : agoMs);
      for (const it of partitions) {
        const key = fetchedPartitionKey(it);
        const offset = fetchByPartition.has(key) ? null : it.offset;
        fetchByPartition.set(key, { ...it, offset, isReadCommitted, agoMs, isWaiting });
      }
      for (const it of leftOut) {
        const key = fetchedPartitionKey(it);
        const known = omittedByPartition.get(key);
        if (known === undefined || it.agoMs < known.agoMs) omittedByPartition.set(key, it);
      }
    }
  }
  for (const key of fetchByPartition.keys()) omittedByPartition.delete(key);
  const throttled = clients.find(({ throttledMs }) => throttledMs > 0) ?? null;
  return { connectionCount, fetchByPartition, omittedByPartition, silentMs, throttled };
}
