/**
 * Makes up for a library that names itself on one connection only, and can start to read without an OffsetFetch request.
 * The other hints rely on that request to tell for which group a connection reads.
 */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { ClientLibrary } from '../../../protocol/libraries/known-clients.ts';
import {
  type CommittedEvent,
  ENTRIES_MAX,
  type JoinEvent,
  keyOf,
  type OffsetsEvent,
  type Sender,
} from './client-events.ts';

/** `lookedUp` has the partitions for which the group has had a lookup since the member joined. */
type Member = { readonly group: string; readonly lookedUp: Set<number> };

export class ImpliedLookups {
  private readonly libraries: RecentItems<ClientLibrary> = new RecentItems(ENTRIES_MAX);
  /** By client id and topic, the latest member. */
  private readonly members: RecentItems<Member> = new RecentItems(ENTRIES_MAX);

  onIdentified({ clientId, library }: Sender): void {
    if (library !== null) this.libraries.put(clientId, library);
  }

  onJoin({ clientId, library, group, topics }: JoinEvent): void {
    const own = this.libraries.find(clientId);
    for (const topic of topics) {
      const key = keyOf(clientId, topic);
      if ((library ?? own) === own && own) this.members.put(key, { group, lookedUp: new Set() });
      else this.members.delete(key);
    }
  }

  onCommitted({ clientId, group, offsets }: CommittedEvent): void {
    for (const { topic, partition } of offsets) {
      const member = this.members.find(keyOf(clientId, topic));
      if (member?.group === group) member.lookedUp.add(partition);
    }
  }

  /** Returns the lookups that another library would have made before this request. */
  before({ clientId, connection, offsets }: OffsetsEvent): CommittedEvent[] {
    const library = this.libraries.find(clientId);
    if (library === undefined) return [];
    return offsets.flatMap(({ topic, partition }) => {
      const member = this.members.find(keyOf(clientId, topic));
      if (member === undefined || member.lookedUp.has(partition)) return [];
      const none = [{ topic, partition, offset: -1 }];
      return {
        kind: 'committed',
        clientId,
        connection,
        library,
        group: member.group,
        offsets: none,
      };
    });
  }
}
