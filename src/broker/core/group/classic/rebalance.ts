/**
 * The rebalance of a classic group: how it advances to the next generation, and which members are removed
 * (GroupMetadataManager.prepareRebalance and completeClassicGroupJoin, and the heartbeat and sync timers).
 *
 *   Empty --first member, initial delay--> PreparingRebalance --all joined or timeout-->
 *   CompletingRebalance --leader's assignment is persisted--> Stable --change--> Preparing...
 *
 * The pending requests of a member are always completed before the member is removed.
 */
import { assert } from '../../../../base/assert.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import {
  completeJoin,
  completeJoinWithError,
  completeSyncWithError,
  currentJoinResponse,
} from '../group-replies.ts';
import {
  type ClassicGroup,
  type ClassicMember,
  type Decision,
  EMPTY_ASSIGNMENT,
} from '../group-state.ts';
import {
  canRebalance,
  electJoinedLeader,
  groupMetadata,
  groupRebalanceTimeoutMs,
  hasAllMembersJoined,
  removeMember,
  startNextGeneration,
  transitionTo,
} from './classic-group.ts';

const RETRY_MS_MIN = 100;

export function rescheduleSession(d: Decision, member: ClassicMember): void {
  d.soft.timers.schedule(member.session, d.nowMs + member.sessionTimeoutMs);
}

export function rebalanceOrCompleteJoin(d: Decision, group: ClassicGroup): void {
  if (canRebalance(group)) prepareRebalance(d, group);
  else completeJoinPhaseIfReady(d, group);
}

export function prepareRebalance(d: Decision, group: ClassicGroup): void {
  // Members with a pending SyncGroup must rejoin, because this generation will not get an assignment.
  if (group.state === 'CompletingRebalance') {
    for (const member of group.memberById.values()) {
      member.assignment = EMPTY_ASSIGNMENT;
      if (completeSyncWithError(d, member, ErrorCode.REBALANCE_IN_PROGRESS)) {
        rescheduleSession(d, member);
      }
    }
  }
  group.pendingSyncMemberIds.clear();
  d.soft.timers.cancel(group.syncTimer);

  const isInitial = group.state === 'Empty';
  transitionTo(group, 'PreparingRebalance', d.wallMs);
  group.isInitialJoin = isInitial;
  if (isInitial) {
    // The group was empty: wait for more members before the first generation (`group.initial.rebalance.delay.ms`).
    const { initialRebalanceDelayMs } = d.soft.config;
    group.initialDelayMs = initialRebalanceDelayMs;
    group.initialRemainingMs = Math.max(
      groupRebalanceTimeoutMs(group) - initialRebalanceDelayMs,
      0,
    );
    d.soft.timers.schedule(group.joinTimer, d.nowMs + initialRebalanceDelayMs);
  } else if (hasAllMembersJoined(group) || group.memberById.size === 0) {
    // Without members, the rebalance timeout is 0, so even a pending member is not awaited.
    completeJoinPhase(d, group);
  } else {
    d.soft.timers.schedule(group.joinTimer, d.nowMs + groupRebalanceTimeoutMs(group));
  }
}

/**
 * Completes the join phase of a rebalance if all members have joined. Does nothing in the first rebalance of a
 * previously empty group, which always waits for `group.initial.rebalance.delay.ms`.
 */
export function completeJoinPhaseIfReady(d: Decision, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance' || group.previousState === 'Empty') return;
  if (hasAllMembersJoined(group)) completeJoinPhase(d, group);
}

function completeJoinPhase(d: Decision, group: ClassicGroup): void {
  d.soft.timers.cancel(group.joinTimer);
  group.isInitialJoin = false;
  for (const member of [...group.memberById.values()]) {
    // A static member that has not rejoined stays in the group until its session expires (KIP-345).
    if (member.awaitedJoin === null && member.groupInstanceId === null) {
      dropMember(d, group, member, ErrorCode.UNKNOWN_MEMBER_ID);
    }
  }
  if (!electJoinedLeader(group, d.soft.connections) && group.memberById.size > 0) {
    // Only static members remain and none has rejoined: wait until one rejoins or their sessions expire. The minimum
    // delay prevents an endless loop when a client has set a rebalance timeout of 0.
    const timeoutMs = Math.max(groupRebalanceTimeoutMs(group), RETRY_MS_MIN);
    d.soft.timers.schedule(group.joinTimer, d.nowMs + timeoutMs);
    return;
  }
  startNextGeneration(group, d.wallMs);
  if (group.state === 'Empty') {
    d.out.records.push({
      kind: 'groupMetadata',
      groupId: group.groupId,
      value: groupMetadata(group, null),
    });
    return;
  }
  for (const member of group.memberById.values()) {
    const { awaitedJoin } = member;
    if (awaitedJoin !== null) {
      const response = currentJoinResponse(group, member.memberId, awaitedJoin.apiVersion);
      completeJoin(d, group, member, response);
    }
    rescheduleSession(d, member);
    member.isNew = false;
    group.pendingSyncMemberIds.add(member.memberId);
  }
  assert(group.awaitedJoinCount === 0, 'the join phase completes every JoinGroup');
  d.soft.timers.schedule(group.syncTimer, d.nowMs + groupRebalanceTimeoutMs(group));
}

/** Fails the member's pending requests and removes it from the group. The caller triggers any rebalance. */
export function dropMember(
  d: Decision,
  group: ClassicGroup,
  member: ClassicMember,
  errorCode: ErrorCode,
): void {
  completeJoinWithError(d, group, member, '', errorCode);
  completeSyncWithError(d, member, errorCode);
  d.soft.timers.cancel(member.session);
  removeMember(group, member);
}

/** Starts a rebalance after members were removed, or completes the join phase if all remaining members have joined. */
export function onMembersRemoved(d: Decision, group: ClassicGroup): void {
  switch (group.state) {
    case 'Stable':
    case 'CompletingRebalance':
      rebalanceOrCompleteJoin(d, group);
      return;
    case 'PreparingRebalance':
      if (hasAllMembersJoined(group)) completeJoinPhase(d, group);
      return;
    default:
  }
}

export function expireSession(d: Decision, group: ClassicGroup, memberId: string): void {
  if (group.pendingMemberById.delete(memberId)) {
    if (group.state === 'PreparingRebalance' && hasAllMembersJoined(group)) {
      completeJoinPhase(d, group);
    }
    return;
  }
  const member = group.memberById.get(memberId);
  if (member === undefined) return;
  // Do not expire a member that is waiting for a JoinGroup or SyncGroup response. A new member is the exception: it has
  // not completed a join, so its client may have timed out and joined again under another member id.
  const isWaiting = member.awaitedJoin !== null || member.awaitedSyncTicket !== null;
  if (isWaiting && !member.isNew) return;
  dropMember(d, group, member, ErrorCode.UNKNOWN_MEMBER_ID);
  onMembersRemoved(d, group);
}

export function onJoinTimer(d: Decision, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance') return;
  if (group.isInitialJoin && group.newMemberAdded && group.initialRemainingMs > 0) {
    group.newMemberAdded = false;
    const { initialDelayMs, initialRemainingMs } = group;
    group.initialDelayMs = Math.min(d.soft.config.initialRebalanceDelayMs, initialRemainingMs);
    group.initialRemainingMs = Math.max(initialRemainingMs - initialDelayMs, 0);
    d.soft.timers.schedule(group.joinTimer, d.nowMs + group.initialDelayMs);
    return;
  }
  completeJoinPhase(d, group);
}

/** Removes the members that joined the new generation but sent no SyncGroup in time, and starts a rebalance. */
export function onSyncTimer(d: Decision, group: ClassicGroup): void {
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return;
  if (group.pendingSyncMemberIds.size === 0) return;
  for (const memberId of [...group.pendingSyncMemberIds]) {
    const member = group.memberById.get(memberId);
    assert(member !== undefined);
    dropMember(d, group, member, ErrorCode.UNKNOWN_MEMBER_ID);
  }
  prepareRebalance(d, group);
}

/**
 * Removes a pending member: one that has received a member id but not yet rejoined with it. Returns true if it existed.
 */
export function removePendingMember(d: Decision, group: ClassicGroup, memberId: string): boolean {
  const pending = group.pendingMemberById.get(memberId);
  if (pending === undefined) return false;
  d.soft.timers.cancel(pending.session);
  group.pendingMemberById.delete(memberId);
  return true;
}
