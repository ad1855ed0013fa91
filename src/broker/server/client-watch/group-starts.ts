/** Notices a member that joins a new group too late for its first rebalance, but within Apache Kafka's initial delay. */
import { RecentItems } from '../../../base/collections/recent-items.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import type { MemberStatus } from '../../core/group/group-status.ts';
import { ENTRIES_MAX, KAFKA_INITIAL_DELAY_MS } from '../../core/hints/client-events.ts';
import type { NodeView } from '../../node/node-view.ts';

/** `topics` is empty if the subscription is unknown. */
export type Joiner = { readonly memberId: string; readonly topics: readonly string[] };

/** `offsets` has what the group had committed before, as JSON. */
type FirstRebalance = {
  readonly atMs: number;
  readonly memberIds: readonly string[];
  readonly offsets: string;
};

export class GroupStarts {
  private readonly broker: NodeView & { readonly groups: GroupHost };
  private readonly byGroup: RecentItems<FirstRebalance> = new RecentItems(ENTRIES_MAX);

  constructor(broker: NodeView & { readonly groups: GroupHost }) {
    this.broker = broker;
  }

  /** `atMs` is when the first member has asked to join. */
  onFirstRebalance(group: string, atMs: number, memberIds: readonly string[]): void {
    const { groups, config, nowMs, wallMs } = this.broker;
    if (!config.boolean('odradek.rebalance.delay.removed')) return;
    const offsets = JSON.stringify(groups.statusOf(group, nowMs, wallMs)?.offsets ?? []);
    this.byGroup.put(group, { atMs, memberIds, offsets });
  }

  /** Returns how long after the first member this one joins, or null if Apache Kafka would not have waited for it. */
  findLateness(group: string, { memberId, topics }: Joiner, delayConfig: string): number | null {
    const { groups, config, nowMs, wallMs } = this.broker;
    const first = this.byGroup.find(group);
    if (first === undefined || first.memberIds.includes(memberId)) return null;
    this.byGroup.delete(group);
    if (nowMs - first.atMs >= KAFKA_INITIAL_DELAY_MS || config.int(delayConfig) > 0) return null;
    // The successor of a member that has left or died is not a second member.
    // Members with different topics get the same partitions in any order.
    const competes = ({ subscribedTopics }: MemberStatus): boolean =>
      topics.length === 0 || subscribedTopics.some((it) => topics.includes(it));
    const status = groups.statusOf(group, nowMs, wallMs);
    const rivals = status?.members.filter(
      (it) => first.memberIds.includes(it.memberId) && !it.hasDisconnected && competes(it),
    );
    if (!rivals?.length) return null;
    // No delay helps if there is one partition to share, or if the test has let the first member finish some records.
    const partitions = rivals.flatMap((it) => it.assignment.flatMap((it) => it.partitions));
    if (partitions.length === 1 || JSON.stringify(status!.offsets) !== first.offsets) return null;
    return Math.round(nowMs - first.atMs);
  }
}
