/**
 * The timers of modern groups' members (soft state): the session timeout, the rebalance timeout for revoking partitions
 * or tasks, and, for classic members of a consumer group, the timeouts for sending JoinGroup and SyncGroup. A member is
 * fenced when one expires.
 */
import { type DeadlineHeap, newDeadline } from '../../../../base/collections/deadline-heap.ts';
import { getOrMake } from '../../../../base/collections/maps.ts';
import type { ConsumerMember } from '../consumer/consumer-hard.ts';
import { findModernGroup } from '../group-kinds.ts';
import type {
  Decision,
  GroupDeadline,
  GroupSoft,
  GroupTimer,
  MemberTimer,
  ModernSoft,
} from '../group-state.ts';
import type { StreamsMember } from '../streams/streams-hard.ts';
import type { ModernGroupView } from './modern-hard.ts';

export function modernSoftOf(soft: GroupSoft, groupId: string): ModernSoft {
  return getOrMake(soft.modernSoftByGroup, groupId, () => ({
    metadataVersion: -1,
    regex: newDeadline<GroupTimer>({ kind: 'consumerRegex', groupId }),
    patternsToResolve: [],
    regexMatching: null,
    regexReader: null,
    regexRetryAtMs: -Infinity,
    byMember: new Map(),
  }));
}

export function scheduleMember(
  d: Pick<Decision, 'soft' | 'nowMs'>,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
  timeoutMs: number,
  memberEpoch: number = -1,
): void {
  const { byMember } = modernSoftOf(d.soft, groupId);
  const timers = getOrMake(byMember, memberId, () => new Map());
  let timer = timers.get(kind);
  const isStale =
    timer !== undefined && 'memberEpoch' in timer.event && timer.event.memberEpoch !== memberEpoch;
  if (timer !== undefined && isStale) d.soft.timers.cancel(timer);
  if (timer === undefined || isStale) {
    timer = newDeadline<GroupTimer>(
      kind === 'consumerRebalance' || kind === 'streamsRebalance'
        ? { kind, groupId, memberId, memberEpoch }
        : { kind, groupId, memberId },
    );
    timers.set(kind, timer);
  }
  d.soft.timers.schedule(timer, d.nowMs + timeoutMs);
}

/** Starts the rebalance timeout if the member has partitions or tasks to revoke, and cancels it otherwise. */
export function updateRebalanceTimeout(
  d: Decision,
  groupId: string,
  { memberId, memberEpoch, rebalanceTimeoutMs }: ConsumerMember | StreamsMember,
  kind: 'consumerRebalance' | 'streamsRebalance',
  isRevoking: boolean,
): void {
  if (isRevoking) scheduleMember(d, groupId, memberId, kind, rebalanceTimeoutMs, memberEpoch);
  else cancelMember(d, groupId, memberId, kind);
}

export type MemberTimeout = Extract<GroupTimer, { readonly memberId: string }>;

/** Returns true if the member whose timer has expired must be fenced. Drops the timers of an unknown member. */
export function confirmTimeout(
  d: Decision,
  group: ModernGroupView | undefined,
  timer: MemberTimeout,
): boolean {
  const member = group?.memberById.get(timer.memberId);
  if (member === undefined) {
    // The member is not in the group, for example because its record could not be written. Only its timers remain,
    // unless both ids have since been used for another type of group.
    const { groupId, memberId } = timer;
    if (findModernGroup(d.hard, groupId)?.memberById.has(memberId) !== true)
      cancelMemberTimers(d, groupId, memberId);
    return false;
  }
  // Ignore a rebalance timeout that was started in another member epoch than the current one.
  return !('memberEpoch' in timer) || timer.memberEpoch === member.memberEpoch;
}

export function isMemberScheduled(
  d: Decision,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
): boolean {
  const timer = modernSoftOf(d.soft, groupId).byMember.get(memberId)?.get(kind);
  return timer !== undefined && d.soft.timers.isScheduled(timer);
}

export function cancelMember(
  d: Decision,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
): void {
  const timer = modernSoftOf(d.soft, groupId).byMember.get(memberId)?.get(kind);
  if (timer !== undefined) d.soft.timers.cancel(timer);
}

export function cancelMemberTimers(d: Decision, groupId: string, memberId: string): void {
  const { byMember } = modernSoftOf(d.soft, groupId);
  cancelAll(d.soft.timers, byMember.get(memberId)?.values() ?? []);
  byMember.delete(memberId);
}

/** Cancels all timers of a group that was deleted or converted to a classic group. */
export function forgetModernSoft(d: Decision, groupId: string): void {
  const modern = d.soft.modernSoftByGroup.get(groupId);
  if (modern === undefined) return;
  for (const timers of modern.byMember.values()) cancelAll(d.soft.timers, timers.values());
  d.soft.timers.cancel(modern.regex);
  d.soft.modernSoftByGroup.delete(groupId);
}

function cancelAll(heap: DeadlineHeap<GroupTimer>, timers: Iterable<GroupDeadline>): void {
  for (const timer of timers) heap.cancel(timer);
}
