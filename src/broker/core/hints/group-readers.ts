/**
 * Tells for which group a connection reads. A Fetch request names no group, so a connection counts for the group whose member,
 * with the same client id, has last looked up its committed offset in that partition.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import {
  type CommittedEvent,
  ENTRIES_MAX,
  type GroupLeftEvent,
  type JoinEvent,
  keyOf,
  type OffsetsEvent,
  type PartitionOffset,
  type ReceivedEvent,
  type ReceivedRange,
} from './client-events.ts';

const LOOKUPS_MAX = 20;

/** `group` is null for a consumer that assigns its own partitions. */
export type Delivery = ReceivedRange & { readonly group: string | null };

type Lookup = { readonly group: string; readonly committed: number };
/** `isClosed` is set once the reader has got records after its group had left. */
type Reader = { readonly group: string; isClosed: boolean };

export class GroupReaders {
  private readonly members: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  /** By client id and partition, the lookups that no connection has claimed yet. */
  private readonly lookups: RecentItems<readonly Lookup[]> = new RecentItems(ENTRIES_MAX);
  private readonly readers: RecentItems<Reader> = new RecentItems(ENTRIES_MAX);
  private readonly leftGroups: RecentItems<GroupLeftEvent> = new RecentItems(ENTRIES_MAX);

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

  onFetched({ clientId, connection, offsets }: OffsetsEvent): void {
    for (const place of offsets) this.claim(clientId, connection, place);
  }

  onGroupActive(group: string): void {
    this.leftGroups.delete(group);
  }

  onGroupLeft(event: GroupLeftEvent): void {
    this.leftGroups.put(event.group, event);
  }

  /** Returns undefined unless the group's members have all left. */
  findDeparture(group: string): GroupLeftEvent | undefined {
    return this.leftGroups.find(group);
  }

  /** Omits what the last Fetch request of a closed consumer has got, because the application never sees those records. */
  deliveriesOf({ clientId, connection, ranges, isOngoing }: ReceivedEvent): Delivery[] {
    return ranges.flatMap((range) => {
      let reader = this.readers.find(keyOf(connection, range.topic, range.partition));
      if (isOngoing && reader !== undefined) {
        reader.isClosed = this.leftGroups.find(reader.group) !== undefined;
        // Some clients use one connection for successive groups.
        if (reader.isClosed) reader = this.claim(clientId, connection, range) ?? reader;
      }
      return reader?.isClosed ? [] : [{ ...range, group: reader?.group ?? null }];
    });
  }

  private claim(clientId: string, connection: string, place: PartitionOffset): Reader | null {
    const { topic, partition, offset } = place;
    const key = keyOf(clientId, topic, partition);
    const open = (this.lookups.find(key) ?? []).filter((it) => !this.leftGroups.find(it.group));
    const claimed =
      open.findLast((it) => it.committed === offset) ?? open.findLast((it) => it.committed < 0);
    if (claimed === undefined) return null;
    const others = open.filter((it) => it !== claimed);
    this.lookups.put(key, others);
    const reader = { group: claimed.group, isClosed: false };
    this.readers.put(keyOf(connection, topic, partition), reader);
    return reader;
  }
}
