/** Returns true if a group of any type has this id. All group types share one namespace. */
import type { Decision } from './group-state.ts';

export function hasGroup(
  { hard, soft }: Pick<Decision, 'hard' | 'soft'>,
  groupId: string,
): boolean {
  return (
    soft.groupById.has(groupId) ||
    hard.consumerGroupById.has(groupId) ||
    hard.shareGroupById.has(groupId) ||
    hard.streamsGroupById.has(groupId)
  );
}
