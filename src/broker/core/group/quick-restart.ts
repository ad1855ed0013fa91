/**
 * Implements `odradek.group.quick.restart` (not in Apache Kafka): a restarted application does not wait for the session
 * timeout of its dead predecessor.
 *
 * A dynamic member is removed, as if its session had expired, when it has been disconnected for `RECONNECT_MS` and
 * something waits for it: the rebalance of a connected member, a new member, or an administrator who needs an empty
 * group. A member of a stable group therefore has its whole session to reconnect. A member that fetches again
 * (`returning-members.ts`) has time until its next heartbeat.
 *
 * The request of a new member or an administrator is held until then. It then finds the group without the dead member,
 * so it needs no retry, no further heartbeat and no assignment interval, and it may use another protocol.
 */
import { assert } from '../../../base/assert.ts';
import { newDeadline } from '../../../base/collections/deadline-heap.ts';
import { supportsProtocols } from './classic/classic-group.ts';
import { onMembersRemoved, removePendingMember } from './classic/rebalance.ts';
import type { GroupRequest, ReturningMember } from './group-command.ts';
import { evictMember } from './group-events.ts';
import { findModernGroup } from './group-kinds.ts';
import type {
  Decision,
  DisconnectWatch,
  GroupSoft,
  GroupTimer,
  HeldRequest,
} from './group-state.ts';
import { JOIN_GROUP_EPOCH, MemberState } from './modern/modern-hard.ts';
import { StreamsMemberState } from './streams/streams-hard.ts';

/** The time that a member has to reconnect while others wait for it. */
const RECONNECT_MS = 1000;
/**
 * How long after a disconnect a Fetch counts as a sign of life. After the clients' default heartbeat intervals, a
 * member that reconnects sends a heartbeat at once. A later Fetch is more likely from a tool with the same client id.
 */
const RETURN_WINDOW_MS = 5000;

/** Notes the connection of a member's request. Call it before the request is decided. */
export function noteMemberRequest(d: Decision, request: GroupRequest): void {
  if (!('connectionId' in request) || request.connectionId === undefined) return;
  const { connections } = d.soft;
  const { groupId, memberId, connectionId } = request;
  if (connections.needsPruning) connections.prune((group, member) => isMember(d, group, member));
  if (memberId !== '') connections.onRequest(groupId, memberId, connectionId);
  // Every wait of a member begins with a request.
  if (d.soft.config.quickRestart && hasReasonToWatch(d, groupId)) watch(d, groupId);
}

export function noteClosedConnection(
  d: Decision,
  connectionId: number,
  isByBroker: boolean,
  atMs: number,
): void {
  const { connections, config, watchByGroup } = d.soft;
  for (const groupId of connections.onClosed(connectionId, isByBroker, atMs)) {
    if (config.quickRestart) watch(d, groupId);
  }
  for (const { held } of watchByGroup.values()) {
    for (const one of held) {
      if ('connectionId' in one.request && one.request.connectionId === connectionId)
        one.closed = { connectionId, isByBroker, atMs };
    }
  }
}

/** Returns whether a Fetch on a new connection could be the sign of life of a member. */
export function awaitsReturningMembers({ config, connections }: GroupSoft, nowMs: number): boolean {
  return config.quickRestart && connections.hasDisconnectSince(nowMs - RETURN_WINDOW_MS);
}

export function noteReturningMember({ soft, nowMs }: Decision, member: ReturningMember): void {
  const { groupId, memberId, connectionId, heartbeatInMs } = member;
  const closedAtMs = soft.connections.disconnectedOf(groupId).get(memberId) ?? -Infinity;
  if (nowMs - closedAtMs <= RETURN_WINDOW_MS)
    soft.connections.expect(groupId, memberId, connectionId, nowMs + heartbeatInMs);
}

/** Holds a request that has to wait for the removal of disconnected members. Returns false if it need not wait. */
export function holdRequest(d: Decision, request: GroupRequest): boolean {
  if (!d.soft.config.quickRestart) return false;
  const groupId = groupIdOf(request);
  if (groupId === undefined || !hasReasonToWatch(d, groupId)) return false;
  if (!mustWait(d, groupId, request, removableMembers(d, groupId))) return false;
  watch(d, groupId).held.push({ request, untilMs: d.nowMs + RECONNECT_MS, closed: null });
  return true;
}

/**
 * Takes one step: removes a member, or returns a held request for the caller to decide. Each step is a decision of its
 * own, because the next one must see its records.
 */
export function onDisconnectTimer(d: Decision, groupId: string): HeldRequest | undefined {
  const { soft, nowMs } = d;
  const watched = soft.watchByGroup.get(groupId);
  assert(watched !== undefined, 'a disconnect timer belongs to a watched group');
  const { timer, held } = watched;
  const removable = removableMembers(d, groupId);
  const waits = ({ request, closed }: HeldRequest): boolean =>
    closed === null && mustWait(d, groupId, request, removable);
  const isAwaited = held.some(waits);
  let nextMs = held[0]?.untilMs ?? Infinity;
  soft.timers.schedule(timer, nowMs);
  for (const [memberId, dueMs] of removable) {
    if (dueMs > nowMs) nextMs = Math.min(nextMs, dueMs);
    else if (isAwaited || delaysRebalance(d, groupId, memberId)) {
      remove(d, groupId, memberId);
      return undefined;
    }
  }
  const ready = held.findIndex((it) => it.untilMs <= nowMs || !waits(it));
  if (ready >= 0) return held.splice(ready, 1)[0];
  assert(nextMs > nowMs, 'a disconnect timer without work does not fire again at once');
  if (nextMs < Infinity) soft.timers.schedule(timer, nextMs);
  else {
    soft.timers.cancel(timer);
    soft.watchByGroup.delete(groupId);
  }
  return undefined;
}

function hasReasonToWatch({ soft }: Decision, groupId: string): boolean {
  return soft.connections.disconnectedOf(groupId).size > 0 || soft.watchByGroup.has(groupId);
}

/** Makes the group's timer fire after the current decision. */
function watch({ soft, nowMs }: Decision, groupId: string): DisconnectWatch {
  const watched = soft.watchByGroup.get(groupId) ?? {
    timer: newDeadline<GroupTimer>({ kind: 'disconnect', groupId }),
    held: [],
  };
  soft.watchByGroup.set(groupId, watched);
  soft.timers.schedule(watched.timer, nowMs);
  return watched;
}

/** Returns the disconnected dynamic members, each with the time from which it may be removed. */
function removableMembers(d: Decision, groupId: string): Map<string, number> {
  const { connections, config } = d.soft;
  const dueMsByMember = new Map<string, number>();
  for (const [memberId, closedAtMs] of connections.disconnectedOf(groupId)) {
    if (!isMember(d, groupId, memberId)) connections.forget(groupId, memberId);
    else if (config.quickRestart && !isStatic(d, groupId, memberId)) {
      const fromMs = Math.max(closedAtMs, connections.expectedAtMs(groupId, memberId));
      dueMsByMember.set(memberId, fromMs + RECONNECT_MS);
    }
  }
  return dueMsByMember;
}

function mustWait(
  d: Decision,
  groupId: string,
  request: GroupRequest,
  removable: ReadonlyMap<string, number>,
): boolean {
  if (removable.size === 0) return false;
  const classic = d.soft.groupById.get(groupId);
  const isAbandoned = (): boolean => memberIdsOf(d, groupId).every((id) => removable.has(id));
  switch (request.kind) {
    case 'join':
      if (request.memberId !== '') return false;
      // A compatible member waits in the rebalance instead. An empty group would add its initial rebalance delay.
      if (
        classic !== undefined &&
        supportsProtocols(classic, request.protocolType, request.protocols)
      )
        return false;
      return isAbandoned();
    case 'consumerHeartbeat':
    case 'shareHeartbeat':
    case 'streamsHeartbeat':
      return request.memberEpoch === JOIN_GROUP_EPOCH && isAbandoned();
    case 'offsetCommit':
      return request.memberId === '' && request.generationIdOrMemberEpoch < 0 && isAbandoned();
    case 'offsetDelete':
    case 'deleteGroups':
    case 'shareAlterOffsets':
    case 'shareDeleteOffsets':
      return isAbandoned();
    default:
      return false;
  }
}

/** Returns true if the group has a connected member, and a rebalance that cannot complete without `memberId`. */
function delaysRebalance(d: Decision, groupId: string, memberId: string): boolean {
  if (!isRebalancing(d, groupId, memberId)) return false;
  const disconnected = d.soft.connections.disconnectedOf(groupId);
  return memberIdsOf(d, groupId).some((id) => !disconnected.has(id));
}

function isRebalancing({ hard, soft }: Decision, groupId: string, memberId: string): boolean {
  const classic = soft.groupById.get(groupId);
  if (classic !== undefined)
    return classic.state !== 'Stable' || classic.pendingSyncMemberIds.has(memberId);
  const { groupEpoch, memberById } = findModernGroup(hard, groupId)!;
  const { memberEpoch, state } = memberById.get(memberId)!;
  const { STABLE } = hard.streamsGroupById.has(groupId) ? StreamsMemberState : MemberState;
  return memberEpoch !== groupEpoch || state !== STABLE;
}

function remove(d: Decision, groupId: string, memberId: string): void {
  // There is only one attempt. If the removal cannot be written, the member's session timer takes over.
  d.soft.connections.forget(groupId, memberId);
  const classic = d.soft.groupById.get(groupId);
  if (classic === undefined || !removePendingMember(d, classic, memberId))
    evictMember(d, groupId, memberId);
  else if (classic.state === 'PreparingRebalance') onMembersRemoved(d, classic);
}

function groupIdOf(request: GroupRequest): string | undefined {
  // The handler of DeleteGroups submits each group separately.
  if (request.kind === 'deleteGroups') return request.groupIds[0];
  return 'groupId' in request ? request.groupId : undefined;
}

function memberIdsOf({ hard, soft }: Decision, groupId: string): string[] {
  const group = soft.groupById.get(groupId) ?? findModernGroup(hard, groupId);
  return [...(group?.memberById.keys() ?? [])];
}

/** A classic group's pending members count, because a rebalance waits for them too. */
function isMember({ hard, soft }: Decision, groupId: string, memberId: string): boolean {
  const classic = soft.groupById.get(groupId);
  if (classic?.pendingMemberById.has(memberId) === true) return true;
  return (classic ?? findModernGroup(hard, groupId))?.memberById.has(memberId) === true;
}

function isStatic({ hard, soft }: Decision, groupId: string, memberId: string): boolean {
  const modern = hard.consumerGroupById.get(groupId) ?? hard.streamsGroupById.get(groupId);
  const instanceId =
    soft.groupById.get(groupId)?.memberById.get(memberId)?.groupInstanceId ??
    modern?.memberById.get(memberId)?.instanceId;
  return typeof instanceId === 'string';
}
