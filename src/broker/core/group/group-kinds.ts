/** Looks up a group id across group types, which share one namespace. */

import type { GroupHardView } from './group-hard.ts';
import type { Decision } from './group-state.ts';
import type { ModernGroupView } from './modern/modern-hard.ts';

export function hasGroup(
  { hard, soft }: Pick<Decision, 'hard' | 'soft'>,
  groupId: string,
): boolean {
  return soft.groupById.has(groupId) || findModernGroup(hard, groupId) !== undefined;
}

export function findModernGroup(hard: GroupHardView, groupId: string): ModernGroupView | undefined {
  return (
    hard.consumerGroupById.get(groupId) ??
    hard.shareGroupById.get(groupId) ??
    hard.streamsGroupById.get(groupId)
  );
}
