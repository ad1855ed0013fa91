/**
 * Static members of streams groups. A static member leaves with epoch -2 and keeps its tasks until its session expires.
 * A member that joins with the same instance id before then takes its place, without a rebalance.
 */
import type { Decision } from '../group-state.ts';
import { LEAVE_GROUP_STATIC_EPOCH } from '../modern/modern-hard.ts';
import { memberTombstones } from '../modern/tombstones.ts';
import {
  NOTHING_HELD,
  type StreamsGroupView,
  type StreamsMember,
  type StreamsRecord,
} from './streams-hard.ts';
import { streamsSoftOf } from './streams-soft.ts';
import { NO_TASKS } from './task-assignor.ts';

/** A group as it is after some records, which are not emitted yet. */
export type GroupChange = { readonly group: StreamsGroupView; readonly records: StreamsRecord[] };

/** Releases the member's instance id, and the tasks that it was revoking. */
export function leaveTemporarily(
  d: Decision,
  group: StreamsGroupView,
  member: StreamsMember,
): void {
  const { memberId, previousMemberEpoch, state, assigned } = member;
  // The successor's epochs start at 0 again, and it must be able to commit the offsets of these tasks.
  const active = new Map(
    [...assigned.active].map(([id, epochs]) => [
      id,
      new Map([...epochs.keys()].map((task) => [task, 0])),
    ]),
  );
  const value = {
    memberEpoch: LEAVE_GROUP_STATIC_EPOCH,
    previousMemberEpoch,
    state,
    assigned: { ...assigned, active },
    pendingRevocation: NOTHING_HELD,
  };
  d.out.records.push({ kind: 'streamsCurrent', groupId: group.groupId, memberId, value });
  endShutdownAfter(d, group, memberId);
}

/**
 * Clears the group's shutdown request if the member that is leaving is the last one that runs, because the next member
 * is a new run of the application. Apache Kafka keeps the request until the sessions of static members have expired.
 */
export function endShutdownAfter(d: Decision, group: StreamsGroupView, leavingId: string): void {
  for (const { memberId, memberEpoch } of group.memberById.values())
    if (memberId !== leavingId && memberEpoch !== LEAVE_GROUP_STATIC_EPOCH) return;
  streamsSoftOf(d.soft, group.groupId).shutdownMemberId = null;
}

/**
 * Returns the group as it is once `memberId` has taken the place of `old`, and the records of that change. The caller
 * must add the records of the new member's metadata and current assignment.
 */
export function replaceStaticMember(
  group: StreamsGroupView,
  old: StreamsMember,
  memberId: string,
): GroupChange {
  const { groupId } = group;
  const memberById = new Map(group.memberById);
  const targetByMember = new Map(group.targetByMember);
  const target = targetByMember.get(old.memberId) ?? NO_TASKS;
  memberById.delete(old.memberId);
  targetByMember.delete(old.memberId);
  memberById.set(memberId, { ...old, memberId, memberEpoch: 0, previousMemberEpoch: 0 });
  targetByMember.set(memberId, target);
  const records: StreamsRecord[] = memberTombstones('streams', groupId, old.memberId);
  records.push({ kind: 'streamsTargetMember', groupId, memberId, value: target });
  return { group: { ...group, memberById, targetByMember }, records };
}
