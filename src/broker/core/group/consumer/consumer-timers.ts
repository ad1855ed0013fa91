/**
 * The timers of consumer group members (soft state): the session timeout, the rebalance timeout for revoking
 * partitions, and, for classic members, the timeouts for sending JoinGroup and SyncGroup. A member is fenced when one
 * expires.
 */
import { type DeadlineHeap, newDeadline } from '../../../../base/collections/deadline-heap.ts';
import type {
  ConsumerTimers,
  Decision,
  GroupDeadline,
  GroupSoft,
  GroupTimer,
  MemberTimer,
} from '../group-state.ts';

export function consumerTimersOf(soft: GroupSoft, groupId: string): ConsumerTimers {
  let timers = soft.consumerTimersByGroup.get(groupId);
  if (timers === undefined) {
    timers = {
      metadataVersion: -1,
      regex: newDeadline<GroupTimer>({ kind: 'consumerRegex', groupId }),
      patternsToResolve: [],
      regexMatching: null,
      regexReader: null,
      regexRetryAtMs: -Infinity,
      byMember: new Map(),
    };
    soft.consumerTimersByGroup.set(groupId, timers);
  }
  return timers;
}

export function scheduleMember(
  d: Pick<Decision, 'soft' | 'nowMs'>,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
  timeoutMs: number,
  memberEpoch: number = -1,
): void {
  const { byMember } = consumerTimersOf(d.soft, groupId);
  let timers = byMember.get(memberId);
  if (timers === undefined) {
    timers = new Map();
    byMember.set(memberId, timers);
  }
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

export function isMemberScheduled(
  d: Decision,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
): boolean {
  const timer = consumerTimersOf(d.soft, groupId).byMember.get(memberId)?.get(kind);
  return timer !== undefined && d.soft.timers.isScheduled(timer);
}

export function cancelMember(
  d: Decision,
  groupId: string,
  memberId: string,
  kind: MemberTimer,
): void {
  const timer = consumerTimersOf(d.soft, groupId).byMember.get(memberId)?.get(kind);
  if (timer !== undefined) d.soft.timers.cancel(timer);
}

export function cancelMemberTimers(d: Decision, groupId: string, memberId: string): void {
  const { byMember } = consumerTimersOf(d.soft, groupId);
  cancelAll(d.soft.timers, byMember.get(memberId)?.values() ?? []);
  byMember.delete(memberId);
}

/** Cancels all timers of a group that was deleted or converted to a classic group. */
export function forgetConsumerTimers(d: Decision, groupId: string): void {
  const timers = d.soft.consumerTimersByGroup.get(groupId);
  if (timers === undefined) return;
  for (const member of timers.byMember.values()) cancelAll(d.soft.timers, member.values());
  d.soft.timers.cancel(timers.regex);
  d.soft.consumerTimersByGroup.delete(groupId);
}

function cancelAll(heap: DeadlineHeap<GroupTimer>, timers: Iterable<GroupDeadline>): void {
  for (const timer of timers) heap.cancel(timer);
}
