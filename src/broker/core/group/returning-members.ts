/**
 * Recognizes a disconnected member that has reconnected before its next heartbeat is due (`quick-restart.ts`).
 *
 * A Fetch names no member, and a successor has the same host and client id as its predecessor. But a successor fetches
 * nothing until it has an assignment. So if a new connection of that client fetches a disconnected member's partition,
 * and no connected member of any group could have sent that Fetch, the member is probably alive.
 */
import type { ReturningMember } from './group-command.ts';
import type { GroupStatus, MemberStatus } from './group-status.ts';

/** The first Fetch on a connection, if its client already knew its offsets. A new reader asks for them first. */
export type FirstFetch = {
  readonly connectionId: number;
  readonly clientId: string;
  /** The client's address in Kafka's format: `/127.0.0.1`. */
  readonly clientHost: string;
  readonly partitions: readonly { readonly topic: string; readonly partitionIndex: number }[];
};

/** A classic member does not send its heartbeat interval. Kafka advises at most a third of the session timeout. */
const HEARTBEATS_PER_SESSION_MIN = 3;

/** Returns the disconnected members that may have sent the Fetch, or none if a connected member may have sent it. */
export function findReturningMembers(
  groups: readonly GroupStatus[],
  fetch: FirstFetch,
): ReturningMember[] {
  const fetched = new Set(fetch.partitions.map((it) => `${it.topic}-${it.partitionIndex}`));
  const maySend = ({ clientId, clientHost, assignment }: MemberStatus): boolean =>
    clientId === fetch.clientId &&
    clientHost === fetch.clientHost &&
    assignment.some(({ topic, partitions }) =>
      partitions.some((it) => fetched.has(`${topic}-${it}`)),
    );
  const returning: ReturningMember[] = [];
  for (const { groupId, protocol, members } of groups) {
    // The members of a share group send ShareFetch instead.
    if (protocol === 'share') continue;
    for (const { memberId, hasDisconnected, silentMs, sessionEndsInMs } of members.filter(
      maySend,
    )) {
      if (hasDisconnected !== true) return [];
      const sessionMs = (silentMs ?? 0) + (sessionEndsInMs ?? 0);
      const heartbeatInMs = sessionMs / HEARTBEATS_PER_SESSION_MIN;
      returning.push({ groupId, memberId, connectionId: fetch.connectionId, heartbeatInMs });
    }
  }
  return returning;
}
