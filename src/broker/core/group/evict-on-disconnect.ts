/**
 * Implements `odradek.group.evict.on.disconnect`: a dynamic member is removed when the connection that it joined on
 * closes, so the next consumer in a test does not wait for a dead member's session timeout. It is off by default,
 * because Apache Kafka waits. Static members are never evicted, since their purpose is to survive a restart.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { dropMember, onMembersRemoved, removePendingMember } from './classic/rebalance.ts';
import type { ClassicGroup, Decision } from './group-state.ts';

export function trackConnection(d: Decision, group: ClassicGroup, connectionId: number): void {
  if (!d.soft.config.evictOnDisconnect || connectionId < 0) return;
  const groupIds = getOrMake(d.soft.groupIdsByConnection, connectionId, () => new Set());
  groupIds.add(group.groupId);
}

export function onConnectionClosed(d: Decision, connectionId: number): void {
  const groupIds = d.soft.groupIdsByConnection.get(connectionId);
  if (groupIds === undefined) return;
  d.soft.groupIdsByConnection.delete(connectionId);
  if (!d.soft.config.evictOnDisconnect) return;
  for (const groupId of groupIds) {
    const group = d.soft.groupById.get(groupId);
    if (group === undefined) continue;
    let removed = false;
    for (const [memberId, pending] of [...group.pendingMemberById]) {
      if (pending.connectionId !== connectionId) continue;
      removed = removePendingMember(d, group, memberId) || removed;
    }
    for (const member of [...group.memberById.values()]) {
      if (member.connectionId !== connectionId || member.groupInstanceId !== null) continue;
      dropMember(d, group, member, ErrorCode.UNKNOWN_MEMBER_ID);
      removed = true;
    }
    if (removed) onMembersRemoved(d, group);
  }
}
