/**
 * Keeps the members that have missed a new group's first assignment. The run refutes that as a cause once the group begins to
 * receive a partition under a later assignment, because the first member then has not taken all records.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import { type CommittedEvent, ENTRIES_MAX, keyOf, type LateMemberEvent } from './client-events.ts';
import type { Delivery } from './group-readers.ts';

/** `reassigned` has the partitions whose committed offset a member has looked up since. */
type Late = { readonly member: LateMemberEvent; readonly reassigned: Set<string> };

export class LateMembers {
  private readonly byGroup: RecentItems<Late> = new RecentItems(ENTRIES_MAX);

  onLateMember(member: LateMemberEvent): void {
    this.byGroup.put(member.group, { member, reassigned: new Set() });
  }

  onCommitted({ group, offsets }: CommittedEvent): void {
    const late = this.byGroup.find(group);
    for (const { topic, partition } of offsets) late?.reassigned.add(keyOf(topic, partition));
  }

  /** A connection has received its first records of a partition. */
  onFirstDelivery({ group, topic, partition }: Delivery): void {
    if (group !== null && this.byGroup.find(group)?.reassigned.has(keyOf(topic, partition)))
      this.byGroup.delete(group);
  }

  clear(): void {
    this.byGroup.clear();
  }

  list(): LateMemberEvent[] {
    return Array.from(this.byGroup.values(), ({ member }) => member);
  }
}
