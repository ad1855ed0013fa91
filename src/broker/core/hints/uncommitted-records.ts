/**
 * Finds the groups whose members have all left behind a record that they had received, as when that record ends the consumer.
 *
 * A Fetch request names no group. A connection therefore counts for the group whose member, with the same client id, has last
 * looked up its committed offset in that partition.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { RecordPlace } from '../why/finding.ts';
import {
  type CommittedEvent,
  ENTRIES_MAX,
  type GroupLeftEvent,
  type JoinEvent,
  keyOf,
  type ReceivedEvent,
  type ReceivedRange,
  type WrittenEvent,
} from './client-events.ts';

const LOOKUPS_MAX = 20;

export type UncommittedRecord = {
  readonly group: string;
  readonly record: RecordPlace;
  /** Whether the group has committed any offset. Many tests never commit. */
  readonly hasCommitted: boolean;
};

type Lookup = { readonly group: string; readonly committed: number };
type GroupRange = ReceivedRange & { readonly group: string };

export class UncommittedRecords {
  private readonly members: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  /** By client id and partition, the lookups that no connection has claimed yet. */
  private readonly lookups: RecentItems<readonly Lookup[]> = new RecentItems(ENTRIES_MAX);
  private readonly groupByReader: RecentItems<string> = new RecentItems(ENTRIES_MAX);
  private readonly ranges: RecentItems<GroupRange> = new RecentItems(ENTRIES_MAX);
  private readonly leftGroups: RecentItems<GroupLeftEvent> = new RecentItems(ENTRIES_MAX);
  private readonly transactionalTopics: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly ofDeletedTopics: RecentItems<UncommittedRecord> = new RecentItems(ENTRIES_MAX);

  onWritten({ offsets, isTransactional }: WrittenEvent): void {
    if (isTransactional) for (const { topic } of offsets) this.transactionalTopics.put(topic, true);
  }

  onJoin({ clientId, group }: JoinEvent): void {
    this.members.put(keyOf(clientId, group), true);
  }

  onCommitted({ clientId, group, offsets }: CommittedEvent): void {
    if (!this.members.find(keyOf(clientId, group))) return;
    for (const { topic, partition, offset: committed } of offsets) {
      const key = keyOf(clientId, topic, partition);
      const others = (this.lookups.find(key) ?? []).filter((it) => it.group !== group);
      this.lookups.put(key, [...others, { group, committed }].slice(-LOOKUPS_MAX));
    }
  }

  onReceived({ clientId, connection, ranges, isOngoing }: ReceivedEvent): void {
    for (const range of ranges) {
      const { topic, partition } = range;
      const reader = keyOf(connection, topic, partition);
      const known = this.groupByReader.find(reader);
      const isNew = isOngoing && (known === undefined || this.leftGroups.find(known) !== undefined);
      const group = isNew ? this.claimLookup(clientId, range) : known;
      if (group === undefined) {
        this.groupByReader.delete(reader);
        continue;
      }
      this.groupByReader.put(reader, group);
      this.ranges.put(keyOf(group, topic, partition), { ...range, group });
    }
  }

  onGroupActive(group: string): void {
    this.leftGroups.delete(group);
  }

  onGroupLeft(event: GroupLeftEvent): void {
    this.leftGroups.put(event.group, event);
  }

  onDeleteTopics(topics: readonly string[]): void {
    for (const range of [...this.ranges.values()].filter((it) => topics.includes(it.topic))) {
      const key = keyOf(range.group, range.topic, range.partition);
      for (const it of this.uncommittedIn(range)) this.ofDeletedTopics.put(key, it);
      this.ranges.delete(key);
    }
  }

  /** Forgets what the groups have received, but not which connection reads for which. */
  clear(): void {
    this.ranges.clear();
    this.ofDeletedTopics.clear();
  }

  list(): UncommittedRecord[] {
    const current = [...this.ranges.values()].flatMap((it) => this.uncommittedIn(it));
    return [...this.ofDeletedTopics.values(), ...current];
  }

  private claimLookup(clientId: string, range: ReceivedRange): string | undefined {
    const key = keyOf(clientId, range.topic, range.partition);
    const open = (this.lookups.find(key) ?? []).filter((it) => !this.leftGroups.find(it.group));
    const claimed =
      open.findLast((it) => it.committed === range.offset) ??
      open.findLast((it) => it.committed < 0);
    const others = open.filter((it) => it !== claimed);
    this.lookups.put(key, others);
    return claimed?.group;
  }

  private uncommittedIn(range: GroupRange): UncommittedRecord[] {
    const { group, topic, partition, endOffset } = range;
    const offsets = this.leftGroups.find(group)?.offsets;
    if (offsets === undefined) return [];
    const committed = offsets.find((it) => it.topic === topic && it.partition === partition);
    const offset = Math.max(range.offset, committed?.offset ?? 0);
    // Most consumers never commit the offset of a transaction's marker.
    const markerCount = this.transactionalTopics.find(topic) ? 1 : 0;
    if (offset + markerCount >= endOffset) return [];
    return [{ group, record: { topic, partition, offset }, hasCommitted: offsets.length > 0 }];
  }
}
