/** What the brokers know about a group but do not report over the Kafka protocol. */
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import type { GroupView } from './group-view.ts';
import type { PositionTracker, TrackedMember } from './position-tracker.ts';
import { type WhyGroup, whyAt, whyIn } from './why-group.ts';

export type GroupPositions = {
  /** The members that joined while the brokers were running. */
  readonly members: readonly TrackedMember[];
  /** The partitions, as `topic-partition`, whose leader has fixed the start offset of a share group. */
  readonly sharePartitions: readonly string[];
};

export type GroupInsight = {
  readonly why: WhyGroup;
  readonly positions: (groupId: string) => Promise<GroupPositions>;
};

/** The real `fetch`, captured at load time because a test may mock the global one. */
const { fetch } = globalThis;

/** Returns the insight of the brokers in this process. */
export function insightIn(
  processes: () => readonly ProcessView[],
  tracker: PositionTracker,
): GroupInsight {
  return {
    why: whyIn(processes),
    positions: async (groupId) => ({
      members: tracker.membersOf(groupId),
      sharePartitions: processes()
        .flatMap(({ broker }) => [...(broker?.sharePartitions.values() ?? [])])
        .filter((entry) => entry.groupId === groupId && entry.state !== null)
        .map(({ partition: { topic, partitionIndex } }) => {
          return topicPartitionKey({ topic, partition: partitionIndex });
        }),
    }),
  };
}

/** Returns the insight of a broker in another process, through its admin server. */
export function insightAt(adminUrl: string): GroupInsight {
  return {
    why: whyAt(adminUrl),
    positions: async (groupId) => {
      const response = await fetch(
        `${adminUrl}/testing/positions?${new URLSearchParams({ group: groupId })}`,
      );
      if (response.ok) return (await response.json()) as GroupPositions;
      throw new Error(`cannot read the positions of group ${groupId}: ${await response.text()}`);
    },
  };
}

/**
 * Returns the assigned partitions in which the group would still skip a new record, as `topic-partition`. A member that
 * joined before the broker started is assumed to have its positions. A member that has been idle for
 * `idleMsMax` is skipped.
 */
export function withoutPosition(
  group: GroupView,
  positions: GroupPositions,
  idleMsMax: number,
): string[] {
  const trackedById = new Map(positions.members.map((it) => [it.memberId, it]));
  const started = new Set(positions.sharePartitions);
  const missing = group.members.flatMap(({ memberId, assignment }) => {
    const assigned = Object.entries(assignment).flatMap(([topic, partitions]) =>
      partitions.map((partition) => topicPartitionKey({ topic, partition })),
    );
    const tracked = trackedById.get(memberId);
    if (tracked === undefined || tracked.idleMs >= idleMsMax) return [];
    if (group.isShareGroup) return assigned.filter((key) => !started.has(key));
    const pending = new Set(tracked.withoutPosition);
    return assigned.filter((key) => !tracked.hasAssignment || pending.has(key));
  });
  return [...new Set(missing)];
}
