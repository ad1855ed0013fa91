/** Finds the groups whose members have all left behind a record that they had received, as when it ends the consumer. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { RecordPlace } from '../why/finding.ts';
import { ENTRIES_MAX, keyOf, type ReceivedRange, type WrittenEvent } from './client-events.ts';
import type { Delivery, GroupReaders } from './group-readers.ts';

export type UncommittedRecord = {
  readonly group: string;
  readonly record: RecordPlace;
  /** Whether the group has committed any offset. Many tests never commit. */
  readonly hasCommitted: boolean;
};

type GroupRange = ReceivedRange & { readonly group: string };

export class UncommittedRecords {
  private readonly readers: GroupReaders;
  private readonly ranges: RecentItems<GroupRange> = new RecentItems(ENTRIES_MAX);
  private readonly transactionalTopics: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly ofDeletedTopics: RecentItems<UncommittedRecord> = new RecentItems(ENTRIES_MAX);

  constructor(readers: GroupReaders) {
    this.readers = readers;
  }

  onWritten({ offsets, isTransactional }: WrittenEvent): void {
    if (isTransactional) for (const { topic } of offsets) this.transactionalTopics.put(topic, true);
  }

  onDelivery({ group, ...range }: Delivery): void {
    if (group !== null)
      this.ranges.put(keyOf(group, range.topic, range.partition), { ...range, group });
  }

  onDeleteTopics(topics: readonly string[]): void {
    for (const range of [...this.ranges.values()].filter((it) => topics.includes(it.topic))) {
      const key = keyOf(range.group, range.topic, range.partition);
      for (const it of this.uncommittedIn(range)) this.ofDeletedTopics.put(key, it);
      this.ranges.delete(key);
    }
  }

  clear(): void {
    this.ranges.clear();
    this.ofDeletedTopics.clear();
  }

  list(): UncommittedRecord[] {
    const current = [...this.ranges.values()].flatMap((it) => this.uncommittedIn(it));
    return [...this.ofDeletedTopics.values(), ...current];
  }

  private uncommittedIn(range: GroupRange): UncommittedRecord[] {
    const { group, topic, partition, endOffset } = range;
    const offsets = this.readers.findFinalOffsets(group);
    if (offsets === undefined) return [];
    const committed = offsets.find((it) => it.topic === topic && it.partition === partition);
    const offset = Math.max(range.offset, committed?.offset ?? 0);
    // Most consumers never commit the offset of a transaction's marker.
    const markerCount = this.transactionalTopics.find(topic) ? 1 : 0;
    if (offset + markerCount >= endOffset) return [];
    return [{ group, record: { topic, partition, offset }, hasCommitted: offsets.length > 0 }];
  }
}
