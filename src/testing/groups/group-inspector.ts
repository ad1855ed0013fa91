/** What the brokers know about a group but do not report over the Kafka protocol. */
import type { ProcessView } from '../../broker/inspect/process-view.ts';
import { topicPartitionKey } from '../../client/partition-offsets.ts';
import type { CauseQuery, FindCauses } from '../wait.ts';
import { type ExplainGroup, localGroupExplainer } from './explain-group.ts';
import type { GroupMember } from './group-types.ts';
import type { GroupView } from './group-view.ts';
import type { PositionTracker, TrackedMember } from './position-tracker.ts';

export type GroupPositions = {
  /** The members that joined while the brokers were running. */
  readonly members: readonly TrackedMember[];
  /** The partitions, as `topic-partition`, whose leader has fixed the start offset of a share group. */
  readonly sharePartitions: readonly string[];
};

export type GroupInspector = {
  readonly why: ExplainGroup;
  readonly causes: FindCauses;
  /** Returns the client ids of the recent Produce requests for a partition. */
  readonly producers: (topic: string, partition: number) => Promise<readonly string[]>;
  readonly positions: (groupId: string) => Promise<GroupPositions>;
  /** Tells the brokers that `ready` returns, so that they warn if a member still skips a later record. */
  readonly noteReady: (groupId: string) => Promise<void>;
};

type Write = {
  readonly clientId: string | null;
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[];
};

/** What the fault port of the brokers has seen. */
type Observations = {
  readonly positions: PositionTracker;
  readonly causes: { waitLines(query: CauseQuery): readonly string[] };
  requests(filter: { readonly api: 'Produce' }): readonly Write[];
};

export function producersIn(writes: readonly Write[], topic: string, partition: number): string[] {
  const own = writes.filter(({ topics }) =>
    topics.some((it) => it.topic === topic && it.partitions.includes(partition)),
  );
  return [...new Set(own.flatMap(({ clientId }) => clientId || []))];
}

/** Returns the insight of the brokers in this process. */
export function localGroupInspector(
  processes: () => readonly ProcessView[],
  faults: Observations,
): GroupInspector {
  const tracker = faults.positions;
  return {
    why: localGroupExplainer(processes),
    causes: async (query) => faults.causes.waitLines(query),
    producers: async (topic, partition) =>
      producersIn(faults.requests({ api: 'Produce' }), topic, partition),
    positions: async (groupId) => ({
      members: tracker.membersOf(groupId),
      sharePartitions: processes()
        .flatMap(({ broker }) => [...(broker?.sharePartitions.values() ?? [])])
        .filter((entry) => entry.groupId === groupId && entry.state !== null)
        .map(({ partition: { topic, partitionIndex } }) => {
          return topicPartitionKey({ topic, partition: partitionIndex });
        }),
    }),
    noteReady: async (groupId) =>
      tracker.noteReady(groupId, (key) => endOffsetOf(processes(), key)),
  };
}

/** Returns the high watermark of a `topic-partition`, or null if no running broker has the partition. */
function endOffsetOf(processes: readonly ProcessView[], partitionKey: string): number | null {
  const at = partitionKey.lastIndexOf('-');
  const [topic, partition] = [partitionKey.slice(0, at), Number(partitionKey.slice(at + 1))];
  const offset = Math.max(
    ...processes.map(
      ({ broker }) => broker?.partitions.find(topic, partition)?.highWatermark ?? -1,
    ),
  );
  return offset < 0 ? null : offset;
}

/**
 * Returns why the group could still skip a new record, or null if it cannot. A member that joined before the broker
 * started is assumed to have its positions. A member that has been idle for `idleMsMax` is not considered.
 */
export function findPositionGap(
  group: GroupView,
  positions: GroupPositions,
  idleMsMax: number,
): string | null {
  const trackedById = new Map(positions.members.map((it) => [it.memberId, it]));
  const started = new Set(positions.sharePartitions);
  const owned = new Set(group.members.flatMap(assignedKeys));
  const missing = new Set<string>();
  for (const member of group.members) {
    const tracked = trackedById.get(member.memberId);
    if (tracked === undefined || tracked.idleMs >= idleMsMax) continue;
    if (!tracked.hasAssignment) return `${member.clientId} has not received its assignment`;
    const unowned = tracked.revoked.filter((key) => !owned.has(key));
    if (unowned.length > 0) return `the rebalance has not reassigned ${unowned.join(', ')}`;
    const pending = new Set(tracked.withoutPosition);
    for (const key of assignedKeys(member)) {
      if (group.isShareGroup ? !started.has(key) : pending.has(key)) missing.add(key);
    }
  }
  if (missing.size === 0) return null;
  const advice = 'for a consumer that is paused or does not poll, set positions to false';
  return `it has no position in ${[...missing].join(', ')} (${advice})`;
}

function assignedKeys({ assignment }: GroupMember): string[] {
  return Object.entries(assignment).flatMap(([topic, partitions]) =>
    partitions.map((partition) => topicPartitionKey({ topic, partition })),
  );
}
