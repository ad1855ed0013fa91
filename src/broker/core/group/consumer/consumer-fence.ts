/**
 * Removes members from a consumer group because they left, their session expired, or they exceeded the rebalance
 * timeout. Their partitions become available immediately.
 */

import type { ConsumerWorkingState, Decision } from '../group-state.ts';
import { cancelMemberTimers, confirmTimeout, type MemberTimeout } from '../modern/member-timers.ts';
import { emptyTargetRecord, hashOfTopics } from '../modern/modern-epochs.ts';
import { bumpGroupEpoch } from './consumer-epochs.ts';
import { downgradeWithout } from './consumer-migration.ts';
import { forgetUnusedRegexes } from './consumer-regex.ts';
import {
  emit,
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
  if (work.group.memberById.size === 0)
    emit(work, emptyTargetRecord('consumer', groupId, work.group.groupEpoch));
}

/** Fences a member whose session, rebalance, join or sync timeout has expired. */
export function onConsumerTimer(d: Decision, timer: MemberTimeout): void {
  // Read the group through `openConsumerWorkingState`, so that records emitted earlier for this command are applied.
  const work = openConsumerWorkingState(d, timer.groupId);
  if (confirmTimeout(d, work.group, timer)) fenceMembers(work, new Set([timer.memberId]));
}
