/**
 * The `uniform` assignor gives members partition counts that differ by at most one, where subscriptions allow it.
 * Members keep their partitions as far as possible, but balance takes priority over stickiness.
 *
 * Like Apache Kafka's, it is not rack-aware. When the partitions do not divide evenly, the extra ones go first to members
 * that already have an extra partition, and then to the last members.
 */
import type { Assignor, AssignorInput, AssignorOutput } from './assignor.ts';
import { AssignmentDraft, type TopicPartition } from './assignor-draft.ts';
import { assignHeterogeneous } from './assignor-heterogeneous.ts';

export const uniformAssignor: Assignor = { name: 'uniform', assign };

function assign(input: AssignorInput): AssignorOutput {
  return input.isHomogeneous ? assignHomogeneous(input) : assignHeterogeneous(input);
}

function assignHomogeneous(input: AssignorInput): AssignorOutput {
  const draft = new AssignmentDraft(input);
  const memberCount = draft.members.length;
  if (memberCount === 0) return draft.finish();
  const free: TopicPartition[] = [];
  let total = 0;
  for (const topicId of draft.members[0]!.topicIds) {
    const count = input.partitionCountByTopic.get(topicId)!;
    total += count;
    for (let partition = 0; partition < count; partition++)
      if (!draft.isTaken(topicId, partition)) free.push({ topicId, partition });
  }
  const quota = Math.floor(total / memberCount);
  let extras = total % memberCount;
  const quotas = draft.sizes.map((size, index) => {
    const hasExtra = extras > 0 && (size > quota || extras === memberCount - index);
    if (hasExtra) extras--;
    return hasExtra ? quota + 1 : quota;
  });
  for (let index = 0; index < memberCount; index++)
    for (const revoked of draft.shrinkTo(index, quotas[index]!)) free.push(revoked);
  let index = 0;
  for (const { topicId, partition } of free) {
    while (draft.sizes[index] === quotas[index]) index++;
    draft.give(index, topicId, partition);
  }
  return draft.finish();
}
