/**
 * The streams group's part of validating offset commits (modern-offsets.ts): a member owns a partition if it has the
 * active task with that number in the subtopology that reads the topic.
 */

import type { AssignmentEpochLookup } from '../modern/modern-offsets.ts';
import type { StreamsGroupView, StreamsMember } from './streams-hard.ts';

export function taskEpochsOf(
  group: StreamsGroupView,
  member: StreamsMember,
): AssignmentEpochLookup {
  const subtopologyByTopic = sourceTopics(group);
  return ({ name }, task) => {
    const subtopologyId = subtopologyByTopic.get(name) ?? '';
    return (
      member.assigned.active.get(subtopologyId)?.get(task) ??
      member.pendingRevocation.active.get(subtopologyId)?.get(task)
    );
  };
}

/** Maps each source topic to the id of the subtopology that reads it. */
function sourceTopics({ topology }: StreamsGroupView): ReadonlyMap<string, string> {
  const subtopologyByTopic: Map<string, string> = new Map();
  for (const subtopology of topology?.subtopologies ?? []) {
    const { subtopologyId, repartitionSourceTopics } = subtopology;
    for (const topic of subtopology.sourceTopics) subtopologyByTopic.set(topic, subtopologyId);
    for (const { name } of repartitionSourceTopics) subtopologyByTopic.set(name, subtopologyId);
  }
  return subtopologyByTopic;
}

/** Returns the source topics of the group, or none if the group is empty. */
export function streamsTopicNames(group: StreamsGroupView): ReadonlySet<string> {
  return new Set(group.memberById.size === 0 ? [] : sourceTopics(group).keys());
}
