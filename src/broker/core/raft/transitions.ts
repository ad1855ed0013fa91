/**
 * Transitions between roles and epochs (QuorumState). A durable transition persists the election state first, so
 * everything done in the new role remains valid after a crash. Prospective and resigned are not persisted: a pre-vote
 * is not binding, and a former leader restarts as resigned anyway.
 */
import { assert } from '../../../base/assert.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ElectionState } from './election-state.ts';
import { lostEndOf } from './history/damaged-voter.ts';
import { destinationOf, resetPeers } from './peers.ts';
import type { RaftEffect } from './raft-command.ts';
import {
  currentVoters,
  isCatchingUp,
  isVoter,
  knownLeaderEndpoints,
  knownLeaderId,
  kraftVersionOf,
  type Leader,
  localKey,
  type Raft,
  type Role,
  randomElectionTimeoutMs,
} from './raft-state.ts';
import { emptyFetchResponse, voterChangeResponse } from './responses.ts';
import { hasVotersInLog, type ReplicaKey, type VoterEndpoint } from './voters/voter-set.ts';

export function becomeUnattached(
  raft: Raft,
  quorumEpoch: number,
  leaderId: number,
  nowMs: number,
  out: RaftEffect[],
): void {
  // The epoch may stay the same only when a pre-vote is abandoned.
  assert(quorumEpoch > raft.quorumEpoch || raft.role.kind === 'prospective');
  const electionDeadlineMs = deadlineWhenUnattached(raft, nowMs);
  if (quorumEpoch > raft.quorumEpoch) raft.votedKey = null;
  const role: Role = { kind: 'unattached', leaderId, electionDeadlineMs };
  transition(raft, quorumEpoch, role, true, out);
}

/** Returns the election deadline for the unattached role. An epoch change does not extend a running deadline. */
function deadlineWhenUnattached(raft: Raft, nowMs: number): number {
  const { role } = raft;
  if (!isVoter(raft)) return Infinity;
  const isLost = role.kind === 'prospective' && isElectionLost(raft, role.isGrantedByVoter);
  if ('electionDeadlineMs' in role && role.electionDeadlineMs !== Infinity && !isLost) {
    return role.electionDeadlineMs;
  }
  return nowMs + randomElectionTimeoutMs(raft);
}

/** Grants and persists this epoch's vote, and restarts the election timer to give the candidate time to win. */
export function noteVote(
  raft: Raft,
  candidate: ReplicaKey,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { role } = raft;
  assert(raft.votedKey === null, 'a replica must vote at most once per epoch');
  assert(role.kind === 'unattached' || role.kind === 'prospective');
  raft.votedKey = candidate;
  const electionDeadlineMs = isVoter(raft) ? nowMs + randomElectionTimeoutMs(raft) : Infinity;
  const next: Role =
    role.kind === 'unattached'
      ? { ...role, electionDeadlineMs }
      : { ...role, electionDeadlineMs, isGrantedByVoter: votesWithOwn(raft) };
  transition(raft, raft.quorumEpoch, next, true, out);
}

export function becomeFollower(
  raft: Raft,
  quorumEpoch: number,
  leaderId: number,
  leaderEndpoints: readonly VoterEndpoint[],
  nowMs: number,
  out: RaftEffect[],
): void {
  assert(leaderId !== raft.options.nodeId && leaderEndpoints.length > 0);
  assert(quorumEpoch > raft.quorumEpoch || raft.role.kind !== 'leader');
  if (quorumEpoch > raft.quorumEpoch) raft.votedKey = null;
  const { fetchTimeoutMs } = raft.options;
  const role: Role = {
    kind: 'follower',
    leaderId,
    leaderEndpoints,
    fetchDeadlineMs: nowMs + fetchTimeoutMs,
    hasFetched: false,
    fetchingSnapshot: null,
    updateVoterAtMs: nowMs + fetchTimeoutMs,
    hasUpdatedLeader: false,
    sinceMs: nowMs,
    isReplacementDue: false,
  };
  transition(raft, quorumEpoch, role, true, out);
}

export function becomeProspective(
  raft: Raft,
  nowMs: number,
  out: RaftEffect[],
  isEarly = false,
): void {
  assert(isVoter(raft) && raft.role.kind !== 'leader');
  const role: Role = {
    kind: 'prospective',
    leaderId: knownLeaderId(raft),
    leaderEndpoints: knownLeaderEndpoints(raft),
    electionDeadlineMs: nowMs + randomElectionTimeoutMs(raft),
    isGrantedByVoter: votesWithOwn(raft),
    isEarly,
    failedIds: new Set(),
  };
  transition(raft, raft.quorumEpoch, role, false, out);
  noteUnreachable(raft, out);
}

/**
 * Logs each voter that has no endpoint for this node's controller listener. This explains elections that cannot
 * succeed, for example after `controller.listener.names` changed on all nodes at once.
 */
function noteUnreachable(raft: Raft, out: RaftEffect[]): void {
  const { nodeId, listenerName } = raft.options;
  for (const voter of currentVoters(raft)) {
    if (voter.voterId === nodeId || destinationOf(raft, voter) !== null) continue;
    const message = `voter ${voter.voterId} is unreachable: it has no known endpoint for listener ${listenerName}`;
    out.push({ kind: 'note', message });
  }
}

export function becomeCandidate(raft: Raft, nowMs: number, out: RaftEffect[]): void {
  assert(isVoter(raft) && raft.role.kind === 'prospective');
  raft.votedKey = localKey(raft);
  const role: Role = {
    kind: 'candidate',
    electionDeadlineMs: nowMs + randomElectionTimeoutMs(raft),
    isGrantedByVoter: votesWithOwn(raft),
  };
  transition(raft, raft.quorumEpoch + 1, role, true, out);
}

export function becomeResigned(
  raft: Raft,
  preferredSuccessors: readonly ReplicaKey[],
  nowMs: number,
  out: RaftEffect[],
): void {
  assert(raft.role.kind === 'leader');
  const unackedVoterIds = new Set<number>();
  for (const { voterId } of currentVoters(raft)) {
    if (voterId !== raft.options.nodeId) unackedVoterIds.add(voterId);
  }
  const electionDeadlineMs = nowMs + randomElectionTimeoutMs(raft);
  const role: Role = { kind: 'resigned', electionDeadlineMs, unackedVoterIds, preferredSuccessors };
  transition(raft, raft.quorumEpoch, role, false, out);
}

/**
 * Sets the replica's role and epoch, and persists the election state if `isDurable` is set. Every role change goes
 * through this function.
 */
export function transition(
  raft: Raft,
  quorumEpoch: number,
  role: Role,
  isDurable: boolean,
  out: RaftEffect[],
): void {
  assert(quorumEpoch >= raft.quorumEpoch, 'the quorum epoch must not decrease');
  const before = raft.role;
  const leaderIdBefore = knownLeaderId(raft);
  const epochBefore = raft.quorumEpoch;
  raft.quorumEpoch = quorumEpoch;
  raft.role = role;
  if (quorumEpoch > epochBefore && isCatchingUp(raft)) raft.catchUpOffset = Infinity;
  if (isDurable) persist(raft, out);
  if (before.kind === 'leader' && role.kind !== 'leader') closeLeader(raft, before, out);
  if (before.kind !== role.kind || epochBefore !== quorumEpoch) {
    resetPeers(raft);
    out.push({ kind: 'note', message: `${role.kind} in epoch ${quorumEpoch}` });
  }
  const leaderId = role.kind === 'resigned' ? -1 : knownLeaderId(raft);
  const wasLeaderId = before.kind === 'resigned' ? -1 : leaderIdBefore;
  if (leaderId === wasLeaderId && epochBefore === quorumEpoch) return;
  const epochStartOffset = role.kind === 'leader' ? role.epochStartOffset : -1;
  out.push({ kind: 'leaderChanged', leaderId, leaderEpoch: quorumEpoch, epochStartOffset });
}

function persist(raft: Raft, out: RaftEffect[]): void {
  const { election, votedKey } = raft;
  const next: ElectionState = {
    leaderId: knownLeaderId(raft),
    leaderEpoch: raft.quorumEpoch,
    votedId: votedKey?.id ?? -1,
    votedDirectoryId: votedKey?.directoryId ?? ZERO_UUID,
  };
  if (
    election.leaderId === next.leaderId &&
    election.leaderEpoch === next.leaderEpoch &&
    election.votedId === next.votedId &&
    election.votedDirectoryId === next.votedDirectoryId
  ) {
    return;
  }
  amendElection(raft, next, out);
}

/** Changes fields of the election state, and persists it. */
export function amendElection(
  raft: Raft,
  changes: Partial<ElectionState>,
  out: RaftEffect[],
): void {
  const next = { ...raft.election, ...changes };
  raft.election = next;
  dropUnused(out);
  const voterIds = currentVoters(raft).map(({ voterId }) => voterId);
  out.push({
    kind: 'persistElection',
    election: next,
    kraftVersion: kraftVersionOf(raft),
    voterIds,
  });
}

/**
 * Removes the last `persistElection` effect from `out` if no later effect relies on it, because the caller is about to
 * emit a newer one. This saves an fsync at startup, when a single voter becomes candidate and leader in one step.
 */
function dropUnused(out: RaftEffect[]): void {
  const last = out.findLastIndex(({ kind }) => kind !== 'note' && kind !== 'leaderChanged');
  if (out[last]?.kind === 'persistElection') out.splice(last, 1);
}

/** Fails the leader's pending requests with NOT_LEADER_OR_FOLLOWER when it loses leadership. */
function closeLeader(raft: Raft, leader: Leader, out: RaftEffect[]): void {
  const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
  for (const { ticket, listenerName } of leader.parkedFetches) {
    const response = emptyFetchResponse(raft, listenerName, errorCode);
    out.push({ kind: 'reply', ticket, response, read: null });
  }
  const { voterChange } = leader;
  // An AddRaftVoter without `ackWhenCommitted` already got its response when its record was appended.
  if (voterChange === null || (voterChange.offset !== -1 && !voterChange.ackWhenCommitted)) return;
  const response = voterChangeResponse(voterChange.kind, errorCode, null);
  out.push({ kind: 'reply', ticket: voterChange.ticket, response, read: null });
}

function votesWithOwn(raft: Raft): Map<number, boolean> {
  return new Map([[raft.options.nodeId, true]]);
}

/**
 * Returns true if a majority has granted its vote. After the first election, voters that are catching up count only if
 * the vote is unanimous among the voters whose directories still exist (`empty-voter.ts`).
 */
export function isElectionWon(raft: Raft, votes: ReadonlyMap<number, boolean>): boolean {
  const voters = currentVoters(raft);
  const granting = voters.filter(({ voterId }) => votes.get(voterId) === true);
  if (granting.length <= voters.length / 2 || lostEndOf(raft) !== null) return false;
  if (raft.log.endOffset === 0) return true;
  const intact = granting.filter(({ voterId }) =>
    voterId === raft.options.nodeId
      ? !isCatchingUp(raft)
      : raft.responders.get(voterId)?.isCatchingUp !== true,
  );
  if (intact.length > voters.length / 2) return true;
  // A partly copied log may end at an outdated voter set.
  const isVoterSetKnown =
    intact.length > 0 || raft.election.lost === 'votes' || !hasVotersInLog(kraftVersionOf(raft));
  const isUnanimous = voters.every(
    ({ voterId }) => votes.get(voterId) ?? raft.responders.get(voterId)?.isReplaced,
  );
  return isUnanimous && isVoterSetKnown;
}

/** Returns true if no majority is possible, even if all outstanding votes are granted. */
export function isElectionLost(raft: Raft, votes: ReadonlyMap<number, boolean>): boolean {
  const voters = currentVoters(raft);
  let rejected = 0;
  for (const { voterId } of voters) if (votes.get(voterId) === false) rejected++;
  return voters.length - rejected <= voters.length / 2;
}
