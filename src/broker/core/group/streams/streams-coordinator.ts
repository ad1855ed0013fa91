/**
 * Handles the events of streams groups that are not requests: activation and the end of the initial rebalance delay.
 */

import type { Decision } from '../group-state.ts';
import { groupTimeouts } from '../modern/group-timeouts.ts';
import { scheduleMember, updateRebalanceTimeout } from '../modern/member-timers.ts';
import { hasMetadataExpired } from '../modern/modern-epochs.ts';
import { updateTargets } from './streams-epochs.ts';
import { StreamsMemberState } from './streams-hard.ts';
import { streamsSoftOf } from './streams-soft.ts';

/** Starts the timers of streams group members. Everything else about these groups is in the log. */
export function activateStreamsGroups(d: Decision): void {
  for (const [groupId, group] of d.hard.streamsGroupById) {
    const { sessionTimeoutMs } = groupTimeouts(d, groupId, 'streams');
    for (const [memberId, member] of group.memberById) {
      scheduleMember(d, groupId, memberId, 'streamsSession', sessionTimeoutMs);
      const isRevoking = member.state === StreamsMemberState.UNREVOKED_TASKS;
      updateRebalanceTimeout(d, groupId, member, 'streamsRebalance', isRevoking);
    }
  }
}

/**
 * Computes the first assignment when the initial rebalance delay ends. Members receive it with their next heartbeats.
 */
export function onStreamsInitialDelay(d: Decision, groupId: string): void {
  const group = d.hard.streamsGroupById.get(groupId);
  const { resolvedTopology } = streamsSoftOf(d.soft, groupId);
  if (group === undefined || group.memberById.size === 0 || resolvedTopology === null) return;
  // Topic metadata has changed, so the resolved topology is stale. The next heartbeat resolves it again.
  if (hasMetadataExpired(d, groupId)) return;
  const { records } = updateTargets(d, group, group, resolvedTopology.configured, null);
  for (const record of records) d.out.records.push(record);
}
