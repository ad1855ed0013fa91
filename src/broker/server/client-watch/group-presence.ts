/** Reports when the last member of a group has left or disconnected, and when the group is used again. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import { type ClientEventListener, ENTRIES_MAX } from '../../core/hints/client-events.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { WatchedConnection } from './watched-connection.ts';

export class GroupPresence {
  private readonly broker: NodeView & { readonly groups: GroupHost };
  private readonly emit: ClientEventListener;
  private readonly connectionCounts: Map<string, number> = new Map();
  private readonly leftGroups: RecentItems<true> = new RecentItems(ENTRIES_MAX);

  constructor(broker: NodeView & { readonly groups: GroupHost }, emit: ClientEventListener) {
    this.broker = broker;
    this.emit = emit;
  }

  /** A connection has sent a member's join or heartbeat. */
  onMember(from: WatchedConnection, group: string): void {
    if (from.memberships.has(group)) return;
    from.memberships.add(group);
    const count = this.connectionCounts.get(group) ?? 0;
    this.connectionCounts.set(group, count + 1);
    if (count === 0) this.activate(group);
  }

  /** A commit outdates the offsets that were reported when the group had left. */
  onCommit(group: string): void {
    if (this.leftGroups.find(group)) this.activate(group);
  }

  onLeave(from: WatchedConnection, group: string): void {
    if (!from.memberships.delete(group)) return;
    const count = this.connectionCounts.get(group)! - 1;
    if (count > 0) {
      this.connectionCounts.set(group, count);
      return;
    }
    this.connectionCounts.delete(group);
    const { groups, nowMs, wallMs } = this.broker;
    const offsets = groups.statusOf(group, nowMs, wallMs)?.offsets;
    if (offsets === undefined) return;
    this.leftGroups.put(group, true);
    this.emit({ kind: 'groupLeft', group, offsets, wallMs });
  }

  private activate(group: string): void {
    this.leftGroups.delete(group);
    this.emit({ kind: 'groupActive', group });
  }
}
