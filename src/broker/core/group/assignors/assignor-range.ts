/**
 * The `range` assignor gives each subscriber of a topic a contiguous range of its partitions (RangeAssignor of Kafka's
 * coordinator). Members are ordered the same way for every topic: static members first, by instance id, then the
 * others, by member id. If topics have the same partition count and subscribers, a member therefore gets the same
 * partition numbers of each, and co-partitioned topics can be joined.
 *
 * The assignor is not sticky. Otherwise a topic that is subscribed to later would be split differently from the first.
 */
import { hasSameEntries } from '../../../../base/collections/equality.ts';
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignment } from '../modern/assignment.ts';
import type { Assignor, AssignorInput, AssignorMember, AssignorOutput } from './assignor.ts';

export const rangeAssignor: Assignor = { name: 'range', assign };

/** The state of splitting one topic into ranges: the base range size and the next unassigned partition. */
type Split = {
  readonly quota: number;
  /** The number of remaining members that get `quota + 1` partitions, because the partitions do not divide evenly. */
  extras: number;
  next: number;
};

function assign({ memberById, partitionCountByTopic }: AssignorInput): AssignorOutput {
  const splitByTopic = splitTopics(memberById, partitionCountByTopic);
  const output: Map<string, Assignment> = new Map();
  for (const [memberId, { topicIds, target }] of [...memberById].sort(compareMembers)) {
    const assignment: Map<Uuid, readonly number[]> = new Map();
    for (const topicId of topicIds) {
      const partitions = takeRange(splitByTopic.get(topicId)!, target.get(topicId));
      if (partitions.length > 0) assignment.set(topicId, partitions);
    }
    // Comparing the partition arrays by identity is enough, because `takeRange` reuses an unchanged array.
    output.set(memberId, hasSameEntries(target, assignment) ? target : assignment);
  }
  return output;
}

function splitTopics(
  memberById: AssignorInput['memberById'],
  partitionCountByTopic: AssignorInput['partitionCountByTopic'],
): Map<Uuid, Split> {
  const subscriberCounts: Map<Uuid, number> = new Map();
  for (const { topicIds } of memberById.values()) {
    for (const topicId of topicIds) {
      subscriberCounts.set(topicId, (subscriberCounts.get(topicId) ?? 0) + 1);
    }
  }
  const splitByTopic: Map<Uuid, Split> = new Map();
  for (const [topicId, subscriberCount] of subscriberCounts) {
    const count = partitionCountByTopic.get(topicId)!;
    const quota = Math.floor(count / subscriberCount);
    splitByTopic.set(topicId, { quota, extras: count % subscriberCount, next: 0 });
  }
  return splitByTopic;
}

type Entry = readonly [memberId: string, member: AssignorMember];

function compareMembers([idA, a]: Entry, [idB, b]: Entry): number {
  const instanceA = a.instanceId ?? null;
  const instanceB = b.instanceId ?? null;
  if (instanceA === null && instanceB === null) return idA < idB ? -1 : 1;
  if (instanceA === null) return 1;
  if (instanceB === null) return -1;
  return instanceA < instanceB ? -1 : 1;
}

/**
 * Returns the topic's next unassigned range of partitions. If the member's previous partitions (`before`, sorted) are
 * exactly that range, the same array is returned.
 */
function takeRange(split: Split, before: readonly number[] | undefined): readonly number[] {
  const start = split.next;
  let size = split.quota;
  if (split.extras > 0) {
    split.extras--;
    size++;
  }
  split.next += size;
  const isBefore =
    before?.length === size && before[0] === start && before[size - 1] === start + size - 1;
  return isBefore ? before : Array.from({ length: size }, (_, i) => start + i);
}
