/** Tracks which offsets of each partition have reached a consumer. Where it cannot tell, it assumes that they have. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { TopicFacts } from '../why/node-facts.ts';
import {
  ENTRIES_MAX,
  type OffsetsEvent,
  type PartitionOffset,
  type ReceivedEvent,
} from './client-events.ts';

/** Bounds the ranges and the readers of one partition. */
const RANGES_MAX = 100;

type Range = { readonly from: number; readonly end: number };

type Reads = {
  /** The offsets that consumers have received. The ranges are sorted, and do not touch. */
  ranges: Range[];
  /** The first offset of each connection that is still receiving. */
  readonly offsetByReader: Map<string, number>;
  /** The log is known to reach this offset. */
  endOffset: number;
  /** The highest offset at which a consumer has begun. */
  startedAt: number;
};

export class ReceivedRecords {
  private readonly byTopic: RecentItems<{ topic: string; partitions: Map<number, Reads> }> =
    new RecentItems(ENTRIES_MAX);
  /** The deleted topics that had records which no consumer had received. */
  private readonly deletedUnread: RecentItems<string> = new RecentItems(ENTRIES_MAX);

  onWritten({ offsets }: OffsetsEvent): void {
    for (const { topic, partition, offset } of offsets) {
      const reads = this.readsOf(topic, partition);
      reads.endOffset = Math.max(reads.endOffset, offset + 1);
    }
  }

  /** A consumer or a share group has begun at this offset. */
  onStart(topic: string, partition: number, offset: number): void {
    const reads = this.readsOf(topic, partition);
    reads.startedAt = Math.max(reads.startedAt, offset);
  }

  onReceived({ connection, ranges, isOngoing }: ReceivedEvent): void {
    for (const { topic, partition, offset, endOffset } of ranges) {
      const reads = this.readsOf(topic, partition);
      reads.ranges = withRange(reads.ranges, { from: offset, end: endOffset });
      if (!isOngoing) reads.offsetByReader.delete(connection);
      else if (reads.offsetByReader.size < RANGES_MAX) reads.offsetByReader.set(connection, offset);
    }
  }

  onDeleteTopics(topics: readonly string[]): void {
    for (const topic of topics) {
      const partitions = this.byTopic.find(topic)?.partitions.values() ?? [];
      if ([...partitions].some((it) => hasGap(it, 0, it.endOffset)))
        this.deletedUnread.put(topic, topic);
      this.byTopic.delete(topic);
    }
  }

  /** Returns the offset below which all records have reached a consumer, or were already there when one began. */
  claimedEnd(topic: string, partition: number): number {
    const reads = this.byTopic.find(topic)?.partitions.get(partition);
    if (reads === undefined) return 0;
    if (reads.offsetByReader.size > 0) return Infinity;
    return Math.max(reads.startedAt, reads.ranges.at(-1)?.end ?? 0);
  }

  hasReceived({ topic, partition, offset }: PartitionOffset): boolean {
    const reads = this.byTopic.find(topic)?.partitions.get(partition);
    return reads !== undefined && !hasGap(reads, offset, offset + 1);
  }

  /** Returns the topics with records that no consumer has received. `current` has the exact ends of the logs. */
  unreadTopics(current: readonly TopicFacts[]): Set<string> {
    const found = new Set(this.deletedUnread.values());
    for (const { topic, partitions } of this.byTopic.values()) {
      if ([...partitions.values()].some((it) => hasGap(it, 0, it.endOffset))) found.add(topic);
    }
    for (const { topic, partition, led } of current.flatMap((it) => it.partitions)) {
      const reads = this.byTopic.find(topic)?.partitions.get(partition) ?? newReads();
      if (led !== null && hasGap(reads, led.startOffset, led.highWatermark)) found.add(topic);
    }
    return found;
  }

  private readsOf(topic: string, partition: number): Reads {
    const known = this.byTopic.find(topic) ?? { topic, partitions: new Map<number, Reads>() };
    this.byTopic.put(topic, known);
    if (!known.partitions.has(partition)) known.partitions.set(partition, newReads());
    return known.partitions.get(partition)!;
  }
}

function newReads(): Reads {
  return { ranges: [], offsetByReader: new Map(), endOffset: 0, startedAt: 0 };
}

function withRange(ranges: readonly Range[], added: Range): Range[] {
  const merged: Range[] = [];
  for (const range of [...ranges, added].sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || (range.from > last.end && merged.length < RANGES_MAX))
      merged.push(range);
    else merged[merged.length - 1] = { from: last.from, end: Math.max(last.end, range.end) };
  }
  return merged;
}

function hasGap(
  { ranges, offsetByReader }: Reads,
  startOffset: number,
  endOffset: number,
): boolean {
  const end = Math.min(endOffset, ...offsetByReader.values());
  return startOffset < end && !ranges.some((it) => it.from <= startOffset && it.end >= end);
}
