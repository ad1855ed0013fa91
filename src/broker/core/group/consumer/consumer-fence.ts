/**
 * Removes members from a consumer group because they left, their session expired, or they exceeded the rebalance
 * timeout. Their partitions become available immediately.
 */

import type { ConsumerWorkingState, Decision, GroupTimer } from '../group-state.ts';
import { bumpGroupEpoch, hashOfTopics } from './consumer-epochs.ts';
import { downgradeWithout } from './consumer-migration.ts';
import { forgetUnusedRegexes } from './consumer-regex.ts';
import { cancelMemberTimers } from './consumer-timers.ts';
import {
  emitMemberTombstones,
  openConsumerWorkingState,
  subscribedTopicNames,
} from './consumer-working-state.ts';

export function fenceMembers(work: ConsumerWorkingState, memberIds: ReadonlySet<string>): void {
  const { d, groupId } = work;
  if (memberIds.size === 0) return;
  // If only classic members remain, the group is downgraded to a classic group.
  if (downgradeWithout(work, memberIds)) return;
  const patterns: string[] = [];
  for (const memberId of memberIds) {
    patterns.push(work.group.memberById.get(memberId)?.subscribedTopicRegex ?? '');
    emitMemberTombstones(work, memberId);
    cancelMemberTimers(d, groupId, memberId);
  }
  forgetUnusedRegexes(work, patterns);
  bumpGroupEpoch(work, hashOfTopics(d, subscribedTopicNames(work.group)));
}

type MemberTimerEvent = Extract<GroupTimer, { readonly memberId: string }>;

/** Fences a member whose session, rebalance, join or sync timeout has expired. */
export function onConsumerTimer(d: Decision, timer: MemberTimerEvent): void {
  // Read the group through `openConsumerWorkingState`, so that records emitted earlier for this command are applied.
  const work = openConsumerWorkingState(d, timer.groupId);
  const member = work.group.memberById.get(timer.memberId);
  if (member === undefined) {
    // The member is not in the group, for example because its record could not be written. Only its timers remain.
    cancelMemberTimers(d, timer.groupId, timer.memberId);
    return;
  }
  // Ignore a rebalance timeout that was started in another member epoch than the current one.
  if (timer.kind === 'consumerRebalance' && member.memberEpoch !== timer.memberEpoch) return;
  fenceMembers(work, new Set([timer.memberId]));
}
