/**
 * Finds the calls that have succeeded only because Odradek responds after it has created a topic, and not with an error. All
 * calls of a library send the same request, so the client's next use of the topic tells which call it was.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import {
  findUnretriedCall,
  type TopicUse,
  type UnretriedCall,
} from '../../../protocol/libraries/unretried-calls.ts';
import {
  type AutoCreatedEvent,
  type CommittedEvent,
  type CoordinatorEvent,
  ENTRIES_MAX,
  type JoinEvent,
  keyOf,
  type OffsetsEvent,
} from './client-events.ts';

export type LenientCall = {
  readonly clientId: string;
  readonly call: UnretriedCall;
  /** The topic that the call has created, or the group for which it has created the offsets topic. */
  readonly subject: { readonly topic: string } | { readonly group: string };
};

type Creation = { readonly creator: AutoCreatedEvent; hasProduced: boolean };

export class LenientCalls {
  /** The auto-created topics for which their creator's client id has not joined a group yet. */
  private readonly creations: RecentItems<Creation> = new RecentItems(ENTRIES_MAX);
  private readonly lookups: RecentItems<CoordinatorEvent> = new RecentItems(ENTRIES_MAX);
  /** The topics that the suite creates or deletes. A broker may learn of a creation late, and a consumer may undo a deletion. */
  private readonly managedTopics: RecentItems<true> = new RecentItems(ENTRIES_MAX);
  private readonly joinByConnection: RecentItems<JoinEvent> = new RecentItems(ENTRIES_MAX);
  private readonly calls: RecentItems<LenientCall> = new RecentItems(ENTRIES_MAX);

  onManaged(topics: readonly string[]): void {
    for (const topic of topics) this.managedTopics.put(topic, true);
  }

  onAutoCreated(creator: AutoCreatedEvent): void {
    const join = this.joinByConnection.find(creator.connection);
    for (const topic of creator.topics) {
      const key = keyOf(creator.clientId, topic);
      if (this.managedTopics.find(topic)) continue;
      if (join?.topics.includes(topic))
        this.note({ ...creator, library: creator.library ?? join.library }, topic, 'assign');
      else if (this.creations.find(key) === undefined)
        this.creations.put(key, { creator, hasProduced: false });
    }
  }

  onCoordinatorCreated(lookup: CoordinatorEvent): void {
    this.lookups.put(keyOf(lookup.clientId, lookup.group), lookup);
  }

  onJoin(join: JoinEvent): void {
    this.joinByConnection.put(join.connection, join);
    this.lookups.delete(keyOf(join.clientId, join.group));
    for (const topic of join.topics) {
      const key = keyOf(join.clientId, topic);
      const { creator, hasProduced } = this.creations.find(key) ?? {};
      this.creations.delete(key);
      // A producer with the same client id may be the creator, unless the creator's own connection joins.
      if (creator !== undefined && (!hasProduced || creator.connection === join.connection))
        this.note(creator, topic, 'join');
    }
  }

  onCommitted({ clientId, group, library, isOfAllTopics }: CommittedEvent): void {
    if (this.lookups.find(keyOf(clientId, group)) === undefined) return;
    const call = findUnretriedCall(library, isOfAllTopics ? 'listOffsets' : 'readOffsets');
    if (call !== undefined)
      this.calls.put(keyOf(clientId, group, 'group'), { clientId, call, subject: { group } });
  }

  onWritten({ clientId, offsets }: OffsetsEvent): void {
    for (const { topic } of offsets) {
      const creation = this.creations.find(keyOf(clientId, topic));
      if (creation === undefined) continue;
      creation.hasProduced = true;
      this.note(creation.creator, topic, 'produce');
    }
  }

  list(): LenientCall[] {
    return [...this.calls.values()];
  }

  private note(creator: AutoCreatedEvent, topic: string, use: TopicUse): void {
    const { clientId, library, apiVersion } = creator;
    const call = findUnretriedCall(library, use, apiVersion);
    if (call !== undefined)
      this.calls.put(keyOf(clientId, topic), { clientId, call, subject: { topic } });
  }
}
