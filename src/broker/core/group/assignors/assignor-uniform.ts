/**
 * The `uniform` assignor gives members partition counts that differ by at most one, where subscriptions allow it.
 * Members keep their partitions as far as possible, but balance takes priority over stickiness.
 *
 * Like the assignors of Apache Kafka 4.3, it is not rack-aware. When the partitions do not divide evenly, the extra
 * ones go first to members that already have an extra partition. Kafka gives them to the first members that it iterates
 * over, and so may move partitions that could have stayed.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignor, AssignorInput, AssignorOutput } from './assignor.ts';
import { balance } from './assignor-balance.ts';
import { AssignmentDraft, subscribersByTopic } from './assignor-draft.ts';

export const uniformAssignor: Assignor = { name: 'uniform', assign };

function assign(input: AssignorInput): AssignorOutput {
  return input.isHomogeneous ? assignHomogeneous(input) : assignHeterogeneous(input);
}

type MemberCapacity = { readonly index: number; missing: number };

function assignHomogeneous(input: AssignorInput): AssignorOutput {
  const draft = new AssignmentDraft(input);
  const memberCount = draft.members.length;
  if (memberCount === 0) return draft.finish();
  const { topicIds } = draft.members[0]!;
  let total = 0;
  for (const topicId of topicIds) total += input.partitionCountByTopic.get(topicId)!;
  const quota = Math.floor(total / memberCount);
  let extras = total % memberCount;
  const rooms: MemberCapacity[] = [];
  for (let index = 0; index < memberCount; index++) {
    const size = draft.sizes[index]!;
    if (size > quota && extras > 0) {
      extras--;
      draft.shrinkTo(index, quota + 1);
    } else {
      draft.shrinkTo(index, quota);
      rooms.push({ index, missing: quota - draft.sizes[index]! });
    }
  }
  // Give the remainder of an uneven division to the members that lack the most partitions, so that members that already
  // have their quota stay unchanged if possible.
  rooms.sort((a, b) => b.missing - a.missing);
  for (const room of rooms) {
    if (extras === 0) break;
    extras--;
    room.missing++;
  }
  fillCapacities(input, draft, topicIds, rooms);
  return draft.finish();
}

function fillCapacities(
  input: AssignorInput,
  draft: AssignmentDraft,
  topicIds: ReadonlySet<Uuid>,
  rooms: readonly MemberCapacity[],
): void {
  let next = 0;
  for (const topicId of topicIds) {
    const count = input.partitionCountByTopic.get(topicId)!;
    for (let partition = 0; partition < count; partition++) {
      if (draft.isTaken(topicId, partition)) continue;
      while (rooms[next]!.missing === 0) next++;
      rooms[next]!.missing--;
      draft.give(rooms[next]!.index, topicId, partition);
    }
  }
}

function assignHeterogeneous(input: AssignorInput): AssignorOutput {
  const draft = new AssignmentDraft(input);
  const subscribers = subscribersByTopic(draft.members);
  // Assign the topics with the fewest subscribers first. Topics with more subscribers can then even out the load.
  const topics = [...subscribers].sort(([, a], [, b]) => a.length - b.length);
  for (const [topicId, indexes] of topics) assignUnassigned(input, draft, topicId, indexes);
  balance(draft, subscribers);
  return draft.finish();
}

/**
 * Assigns each unassigned partition of a topic to its least loaded subscriber. The lower index wins a tie.
 *
 * It works level by level: each member with the lowest count gets one partition, in index order, and joins the next
 * level. A heap gives the same result, but the initial assignment would need a heap operation for every partition.
 */
function assignUnassigned(
  input: AssignorInput,
  draft: AssignmentDraft,
  topicId: Uuid,
  indexes: readonly number[],
): void {
  const count = input.partitionCountByTopic.get(topicId)!;
  let partition = nextUnassigned(draft, topicId, 0, count);
  if (partition === count) return;
  const bySize = [...indexes].sort((a, b) => draft.sizes[a]! - draft.sizes[b]! || a - b);
  let end = 0;
  let level: number[] = [];
  for (;;) {
    const size = level.length > 0 ? draft.sizes[level[0]!]! : draft.sizes[bySize[end]!]!;
    const start = end;
    while (end < bySize.length && draft.sizes[bySize[end]!] === size) end++;
    if (end > start) level = merged(level, bySize, start, end);
    for (let i = 0; i < level.length; i++) {
      draft.give(level[i]!, topicId, partition);
      partition = nextUnassigned(draft, topicId, partition + 1, count);
      if (partition === count) return;
    }
  }
}

function nextUnassigned(
  draft: AssignmentDraft,
  topicId: Uuid,
  from: number,
  partitionCount: number,
): number {
  let partition = from;
  while (partition < partitionCount && draft.isTaken(topicId, partition)) partition++;
  return partition;
}

/** Merges the sorted array `some` with the sorted slice of `all` from `start` to `end`. */
function merged(
  some: readonly number[],
  all: readonly number[],
  start: number,
  end: number,
): number[] {
  const outcome: number[] = [];
  let at = start;
  for (const index of some) {
    while (at < end && all[at]! < index) outcome.push(all[at++]!);
    outcome.push(index);
  }
  while (at < end) outcome.push(all[at++]!);
  return outcome;
}
