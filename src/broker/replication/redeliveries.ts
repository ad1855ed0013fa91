/**
 * Counts how often a consumer returns to an offset that it has already received, for `odradek why`. Consumers are
 * identified by client id, because one that fails on a record often reconnects before it tries again.
 */

import { clientKindOf } from '../../protocol/client-kind.ts';
import type { Connections } from '../connections/connections.ts';
import { mayReturn } from '../connections/recurrence.ts';
import type { Requester } from '../connections/request-context.ts';
import type { RedeliveryFacts } from '../core/why/why-view.ts';
import type { Partition } from './partition.ts';

type Reader = {
  /** The fetch offset of the latest response with records, its connection and its time. */
  offset: number;
  connectionId: number;
  atMs: number;
  repeat: Repeat | null;
};

type Repeat = {
  readonly offset: number;
  readonly host: string;
  readonly principal: string;
  readonly firstAtMs: number;
  lastAtMs: number;
  /** The longest pause between two deliveries. */
  pauseMsMax: number;
  count: number;
  isRetry: boolean;
};

const READERS_PER_PARTITION_MAX = 32;
/** Twice the longest default backoff between retries, which is that of KafkaJS. */
const RETENTION_MS = 60_000;
/** Fewer or faster repetitions are normal: a rebalance, a lost response, or several consumers with one client id. */
const DELIVERIES_MIN = 4;
const SPAN_MS_MIN = 2000;

export class Redeliveries {
  private readonly readersByPartition: WeakMap<Partition, Map<string, Reader>> = new WeakMap();

  /** Records a Fetch response with records. This is on the hot path, and allocates nothing while a consumer advances. */
  note(partition: Partition, offset: number, requester: Requester, nowMs: number): void {
    const { clientId, connectionId } = requester;
    const reader = this.readersByPartition.get(partition)?.get(clientId);
    if (reader === undefined) {
      this.add(partition, clientId, { offset, connectionId, atMs: nowMs, repeat: null });
      return;
    }
    if (offset <= reader.offset) noteRepeat(reader, offset, requester, nowMs);
    reader.offset = offset;
    reader.connectionId = connectionId;
    reader.atMs = nowMs;
  }

  /** Returns the offsets of a partition that a consumer has recently received again and again. */
  of(
    partition: Partition,
    connections: Pick<Connections, 'find'>,
    nowMs: number,
  ): RedeliveryFacts[] {
    const found: RedeliveryFacts[] = [];
    for (const [clientId, reader] of this.readersByPartition.get(partition) ?? []) {
      if (reader.repeat === null) continue;
      const { firstAtMs, lastAtMs, pauseMsMax, ...repeat } = reader.repeat;
      const [spanMs, agoMs] = [lastAtMs - firstAtMs, nowMs - lastAtMs];
      if (repeat.count < DELIVERIES_MIN || spanMs < SPAN_MS_MIN || agoMs > RETENTION_MS) continue;
      const isLatest = reader.offset === repeat.offset;
      const hasLeft =
        connections.find(reader.connectionId) === undefined &&
        !mayReturn(clientId, { lastAtMs, pauseMsMax }, nowMs);
      found.push({ clientId, spanMs, agoMs, isLatest, hasLeft, ...repeat });
    }
    return found;
  }

  private add(partition: Partition, clientId: string, reader: Reader): void {
    const readers = this.readersByPartition.get(partition) ?? new Map<string, Reader>();
    this.readersByPartition.set(partition, readers);
    for (const [id, { atMs }] of readers) if (reader.atMs - atMs > RETENTION_MS) readers.delete(id);
    // The console and `why` read a group's committed offset again and again, to count its lag.
    if (readers.size < READERS_PER_PARTITION_MAX && clientKindOf(clientId) !== 'observer')
      readers.set(clientId, reader);
  }
}

function noteRepeat(reader: Reader, offset: number, requester: Requester, nowMs: number): void {
  const { host, principal, connectionId } = requester;
  if (reader.repeat?.offset !== offset || nowMs - reader.repeat.lastAtMs > RETENTION_MS) {
    const times = { firstAtMs: nowMs, lastAtMs: nowMs, pauseMsMax: 0 };
    reader.repeat = { offset, host, principal, count: 1, isRetry: false, ...times };
  }
  reader.repeat.count++;
  reader.repeat.pauseMsMax = Math.max(reader.repeat.pauseMsMax, nowMs - reader.repeat.lastAtMs);
  reader.repeat.lastAtMs = nowMs;
  if (connectionId === reader.connectionId) reader.repeat.isRetry = true;
}
