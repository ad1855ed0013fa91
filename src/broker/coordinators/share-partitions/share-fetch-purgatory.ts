/**
 * The purgatory of ShareFetch requests. A request waits until one of its partitions has new records, another member
 * releases records, or its timeout passes.
 */
import {
  type Deadline,
  DeadlineHeap,
  newDeadline,
} from '../../../base/collections/deadline-heap.ts';
import { finiteDeadline, type NotePlace } from '../../node/ticket-place.ts';
import type { Partition } from '../../replication/partition.ts';
import type { ShareFetchPlan } from './share-fetch-plan.ts';

const NO_FETCHES: readonly ShareFetchPlan[] = [];

export class ShareFetchPurgatory {
  private readonly deadlineByFetch: Map<ShareFetchPlan, Deadline<ShareFetchPlan>> = new Map();
  private readonly byPartition: Map<Partition, Set<ShareFetchPlan>> = new Map();
  /**
   * The sum of each partition's high watermark and last stable offset at the last check (`endOf`), to detect new
   * records.
   */
  private readonly seenOffsets: Map<Partition, number> = new Map();
  private readonly deadlines: DeadlineHeap<ShareFetchPlan> = new DeadlineHeap();
  private readonly reading: Set<ShareFetchPlan> = new Set();
  private readonly woken: Set<ShareFetchPlan> = new Set();
  /** The fetches that wait for response memory, oldest first. */
  private readonly starved: Set<ShareFetchPlan> = new Set();

  get hasStarved(): boolean {
    return this.starved.size > 0;
  }

  get hasWoken(): boolean {
    return this.woken.size > 0;
  }

  park(fetch: ShareFetchPlan): void {
    const deadline = newDeadline(fetch);
    this.deadlineByFetch.set(fetch, deadline);
    this.deadlines.schedule(deadline, fetch.deadlineMs);
    if (fetch.isReading) this.reading.add(fetch);
    for (const partition of fetch.partitions) {
      const there = this.byPartition.get(partition) ?? new Set();
      this.byPartition.set(partition, there.add(fetch));
      this.seenOffsets.set(partition, endOf(partition));
    }
  }

  /** Wakes a group's fetches on a partition after its share state has changed. */
  wake(groupId: string, partition: Partition): void {
    for (const fetch of this.byPartition.get(partition) ?? []) {
      if (fetch.groupId === groupId) this.woken.add(fetch);
    }
  }

  wakeOne(fetch: ShareFetchPlan): void {
    this.woken.add(fetch);
  }

  /** Parks a fetch until `wakeStarved` wakes it, unless anything else does. */
  awaitMemory(fetch: ShareFetchPlan): void {
    this.park(fetch);
    this.starved.add(fetch);
  }

  /** Wakes the fetch that has waited longest for memory. */
  wakeStarved(): void {
    const [fetch] = this.starved;
    if (fetch !== undefined) this.woken.add(fetch);
  }

  wakeAll(): void {
    for (const fetch of this.deadlineByFetch.keys()) this.woken.add(fetch);
  }

  /** Wakes the fetches on partitions whose readable end has moved. */
  wakeReaders(): void {
    for (const [partition, fetches] of this.byPartition) {
      const end = endOf(partition);
      if (end === this.seenOffsets.get(partition)) continue;
      this.seenOffsets.set(partition, end);
      for (const fetch of fetches) this.woken.add(fetch);
    }
  }

  /** Removes and returns the woken fetches. */
  takeWoken(): readonly ShareFetchPlan[] {
    if (this.woken.size === 0) return NO_FETCHES;
    const fetches = [...this.woken].filter((fetch) => this.deadlineByFetch.has(fetch));
    this.woken.clear();
    for (const fetch of fetches) this.remove(fetch);
    return fetches;
  }

  /** Wakes the expired fetches, and those that wait for a disk read, which may have completed in this tick. */
  onDeadlines(nowMs: number): void {
    for (const fetch of this.reading) this.woken.add(fetch);
    for (let due = this.deadlines.takeDue(nowMs); due !== undefined; ) {
      this.woken.add(due.event);
      due = this.deadlines.takeDue(nowMs);
    }
  }

  nextDeadlineMs(): number {
    return this.deadlines.nextDeadlineMs();
  }

  forgetConnection(connectionId: number): void {
    for (const fetch of [...this.deadlineByFetch.keys()]) {
      if (fetch.context.requester.connectionId === connectionId) this.remove(fetch);
    }
  }

  notePlaces(note: NotePlace): void {
    for (const { context, groupId, deadlineMs, partitions } of this.deadlineByFetch.keys()) {
      note(context.ticket, {
        kind: 'parkedShareFetch',
        groupId,
        deadlineMs: finiteDeadline(deadlineMs),
        partitions: partitions.map((it) => ({ topic: it.topic, partition: it.partitionIndex })),
      });
    }
  }

  private remove(fetch: ShareFetchPlan): void {
    this.deadlines.cancel(this.deadlineByFetch.get(fetch)!);
    this.deadlineByFetch.delete(fetch);
    this.reading.delete(fetch);
    this.starved.delete(fetch);
    for (const partition of fetch.partitions) {
      const there = this.byPartition.get(partition);
      there?.delete(fetch);
      if (there?.size !== 0) continue;
      this.byPartition.delete(partition);
      this.seenOffsets.delete(partition);
    }
  }
}

/** Returns a value that changes whenever the high watermark or the last stable offset moves. */
function endOf({ log }: Partition): number {
  return log === null ? -1 : log.highWatermark + log.lastStableOffset;
}
