/**
 * A controller with a new disk takes the place of its former self in a dynamic quorum: once it has caught up, it removes
 * the voter that has its node id and another directory id, and adds itself.
 *
 * Only a new directory does so, and only once. It gives up permanently if its node id is not in the voter set, or if the
 * other directory still fetches, which means that two processes have the same node id. The state `replacing` is persisted
 * before the removal, so that a restart between the two steps completes the second.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { hasCaughtUp } from '../history/empty-voter.ts';
import { destinationAt, trySend } from '../peers.ts';
import type { RaftEffect } from '../raft-command.ts';
import type { DescribeQuorumResponse, RaftRequest } from '../raft-message.ts';
import { currentVoters, type Follower, type Raft } from '../raft-state.ts';
import { amendElection } from '../transitions.ts';
import { lastVoterSet } from './voter-history.ts';
import { joinRequest } from './voter-self-update.ts';
import { findVoter } from './voter-set.ts';

/** Takes the next step if one is due. It needs no timer, because it runs before each Fetch. */
export function replaceFormerVoter(
  raft: Raft,
  role: Follower,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { joinState } = raft.election;
  if ((joinState !== 'new' && joinState !== 'replacing') || !hasCaughtUp(raft)) return;
  const { voters, offset } = lastVoterSet(raft.voterHistory);
  if (offset >= raft.highWatermark) return;
  const { nodeId, directoryId } = raft.options;
  const hasFormer = findVoter(voters, nodeId) !== undefined;
  // The operator may have removed this replica again since it joined, so earlier voter sets count too.
  const listed = raft.voterHistory.entries.flatMap((it) => findVoter(it.voters, nodeId) ?? []);
  const hasJoined = listed.at(-1)?.voterDirectoryId === directoryId;
  if (hasJoined || (!hasFormer && joinState === 'new')) {
    amendElection(raft, { joinState: undefined }, out);
  } else if (role.isReplacementDue && !raft.options.autoJoin) {
    send(raft, role, hasFormer ? { kind: 'DescribeQuorum' } : joinRequest(raft), nowMs, out);
  }
}

/** Removes the former voter if the leader has not heard from it for a fetch timeout. */
export function handleDescribeQuorumResponse(
  raft: Raft,
  response: DescribeQuorumResponse,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { role } = raft;
  const { nodeId, directoryId, fetchTimeoutMs } = raft.options;
  if (response.errorCode !== ErrorCode.NONE || role.kind !== 'follower') return false;
  const former = response.voters.find(({ replicaId }) => replicaId === nodeId);
  const leader = response.voters.find(({ replicaId }) => replicaId === role.leaderId);
  if (former === undefined || leader === undefined || former.replicaDirectoryId === directoryId)
    return true;
  if (former.replicaDirectoryId !== findVoter(currentVoters(raft), nodeId)?.voterDirectoryId)
    return true;
  const followedMs = nowMs - role.sinceMs;
  // The leader reports its current time as its own last fetch.
  const silentMs =
    former.lastFetchTimestamp < 0
      ? followedMs
      : leader.lastFetchTimestamp - former.lastFetchTimestamp;
  if (silentMs >= fetchTimeoutMs) {
    if (raft.election.joinState === 'new') amendElection(raft, { joinState: 'replacing' }, out);
    send(raft, role, joinRequest(raft), nowMs, out);
  } else if (followedMs - silentMs > fetchTimeoutMs) {
    amendElection(raft, { joinState: undefined }, out);
  }
  return true;
}

function send(
  raft: Raft,
  role: Follower,
  request: RaftRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const leader = destinationAt(raft, role.leaderId, role.leaderEndpoints);
  if (leader !== null && trySend(raft, leader, request, nowMs, out) !== -1)
    role.isReplacementDue = false;
}
