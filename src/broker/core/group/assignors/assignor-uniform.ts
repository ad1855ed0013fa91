/**
 * The `uniform` assignor gives members partition counts that differ by at most one, where subscriptions allow it.
 * Members keep their partitions as far as possible, but balance takes priority over stickiness.
 *
 * Like Apache Kafka's, it is not rack-aware. When the partitions do not divide evenly, the extra ones go first to members
 * that already have an extra partition.
 */
import type { Uuid } from '../../../../base/uuid.ts';
import type { Assignor, AssignorInput, AssignorOutput } from './assignor.ts';
import { AssignmentDraft } from './assignor-draft.ts';
import { assignHeterogeneous } from './assignor-heterogeneous.ts';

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
