/**
 * Recognizes a disconnected member that has reconnected before its next heartbeat is due (`quick-restart.ts`).
 *
 * A Fetch names no member, and a successor has the same host and client id as its predecessor. But a successor fetches
 * nothing until it has an assignment. So if a new connection of that client fetches a disconnected member's partition,
 * and no connected member of any group could have sent that Fetch, the member is probably alive.
 */
import type { Assignee, PartitionAssignees } from './assignees.ts';
import type { ReturningMember } from './group-command.ts';
import type { MemberSession } from './group-status.ts';

/** A classic member does not send its heartbeat interval. Kafka advises at most a third of the session timeout. */
const HEARTBEATS_PER_SESSION_MIN = 3;

/**
 * Takes the members that may have sent the first Fetch on a connection. Returns them if all are disconnected, and
 * otherwise none.
 */
export function findReturningMembers(
  sendersByPartition: readonly (PartitionAssignees | undefined)[],
  sessionOf: (sender: Assignee) => MemberSession | undefined,
  connectionId: number,
): ReturningMember[] {
  const returning = new Map<Assignee, ReturningMember>();
  for (const senders of sendersByPartition) {
    for (const sender of senders?.members ?? []) {
      const session = returning.has(sender) ? undefined : sessionOf(sender);
      if (session === undefined) continue;
      if (!session.hasDisconnected) return [];
      const sessionMs = (session.silentMs ?? 0) + (session.sessionEndsInMs ?? 0);
      const heartbeatInMs = sessionMs / HEARTBEATS_PER_SESSION_MIN;
      const { groupId, memberId } = sender;
      returning.set(sender, { connectionId, heartbeatInMs, groupId, memberId });
    }
  }
  return [...returning.values()];
}
