/**
 * Leader election: a pre-vote first checks whether an election would succeed (KIP-996), then the real vote starts a new
 * epoch. A vote is persisted before its response is sent. A pre-vote is not binding and is not persisted.
 */

import { ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { endCatchUp, mayBootstrap, mayVoteFor, voteRequest } from './history/empty-voter.ts';
import { committedEndOffsetOf, lacksCommittedOrigin } from './history/origin.ts';
import { becomeLeader } from './leader.ts';
import { handleCommonResponse } from './leadership.ts';
import { compareEpochOffset } from './log-position.ts';
import { type Destination, destinationOf, sendOrWait, serversOf } from './peers.ts';
import type { RaftEffect } from './raft-command.ts';
import type { VoteRequest, VoteResponse } from './raft-message.ts';
import {
  type Candidate,
  currentVoters,
  isCatchingUp,
  isOnlyVoter,
  isVoter,
  knownLeaderId,
  localKey,
  otherVoters,
  type Prospective,
  type Raft,
} from './raft-state.ts';
import { leaderFields } from './responses.ts';
import {
  becomeCandidate,
  becomeFollower,
  becomeProspective,
  becomeUnattached,
  isElectionLost,
  isElectionWon,
  noteVote,
} from './transitions.ts';
import { lastVoterSet, voterSetBefore } from './voters/voter-history.ts';
import { findVoter, isVoterIn, printReplica, type ReplicaKey } from './voters/voter-set.ts';

/**
 * Starts a pre-vote without waiting for a timeout, which saves a starting cluster one to two seconds. A pre-vote cannot
 * disturb a working leader. Only the voter with the lowest id does this, so that the vote is not split; the others wait as
 * in Apache Kafka.
 */
export function electEarly(raft: Raft, nowMs: number, out: RaftEffect[]): void {
  const isFirst = currentVoters(raft).every(({ voterId }) => voterId >= raft.options.nodeId);
  if (!isVoter(raft) || !isFirst) return;
  // A former leader must not stand for election in the epoch that it led.
  if (raft.role.kind === 'resigned') becomeUnattached(raft, raft.quorumEpoch + 1, -1, nowMs, out);
  if (raft.role.kind === 'unattached' || raft.role.kind === 'follower')
    becomeProspective(raft, nowMs, out, true);
}

export function handleVoteRequest(
  raft: Raft,
  listenerName: string,
  request: VoteRequest,
  nowMs: number,
  out: RaftEffect[],
): VoteResponse {
  const errorCode = checkVoteRequest(raft, request);
  if (errorCode !== ErrorCode.NONE) {
    return { kind: 'Vote', ...leaderFields(raft, listenerName, errorCode), voteGranted: false };
  }
  if (request.replicaEpoch > raft.quorumEpoch) {
    becomeUnattached(raft, request.replicaEpoch, -1, nowMs, out);
  }
  if (!isAddressedToThisReplica(raft, request.voterId, request.voterDirectoryId)) {
    const fields = leaderFields(raft, listenerName, ErrorCode.INVALID_VOTER_KEY);
    return { kind: 'Vote', ...fields, voteGranted: false };
  }
  const candidate: ReplicaKey = { id: request.replicaId, directoryId: request.replicaDirectoryId };
  const voteGranted =
    mayVoteFor(raft, request) &&
    canGrantVote(raft, candidate, isLogUpToDate(raft, request), request.preVote);
  if (voteGranted && !request.preVote && raft.votedKey === null) {
    noteVote(raft, candidate, nowMs, out);
    if (request.lastOffset === 0) endCatchUp(raft, out);
  }
  const what = request.preVote ? 'pre-vote' : 'vote';
  const message = `${voteGranted ? 'granted' : 'refused'} the ${what} of ${printReplica(candidate)}`;
  out.push({ kind: 'note', message: `${message} in epoch ${raft.quorumEpoch}` });
  const fields = leaderFields(raft, listenerName, ErrorCode.NONE);
  return { kind: 'Vote', ...fields, voteGranted };
}

function checkVoteRequest(raft: Raft, request: VoteRequest): number {
  const { replicaEpoch, lastOffsetEpoch, lastOffset, preVote, replicaId } = request;
  const { clusterId } = raft.options;
  if (request.clusterId !== null && request.clusterId !== clusterId) {
    return ErrorCode.INCONSISTENT_CLUSTER_ID;
  }
  // Validate the sender's last log epoch. For a real vote it must be below the sender's epoch, which was just bumped.
  // For a pre-vote, which bumps no epoch, the two may be equal.
  const isImpossible = preVote ? lastOffsetEpoch > replicaEpoch : lastOffsetEpoch >= replicaEpoch;
  if (lastOffset < 0 || lastOffsetEpoch < 0 || isImpossible) return ErrorCode.INVALID_REQUEST;
  if (replicaEpoch < raft.quorumEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (replicaId < 0 || replicaId === raft.options.nodeId) return ErrorCode.INVALID_REQUEST;
  return ErrorCode.NONE;
}

/**
 * Returns true if a request's voter id and directory id match this replica, or are not given. The directory id is
 * checked because a node with a replaced disk must not act as the old voter.
 */
export function isAddressedToThisReplica(
  raft: Raft,
  voterId: number,
  voterDirectoryId: string,
): boolean {
  if (voterId < 0) return true;
  if (voterId !== raft.options.nodeId) return false;
  return voterDirectoryId === ZERO_UUID || voterDirectoryId === raft.options.directoryId;
}

function isLogUpToDate(raft: Raft, request: VoteRequest): boolean {
  const theirs = { epoch: request.lastOffsetEpoch, endOffset: request.lastOffset };
  const ours = { epoch: raft.log.lastEpoch, endOffset: raft.log.endOffset };
  const isComplete = compareEpochOffset(theirs, ours) >= 0 || isLastVoterLeft(raft, request);
  return isComplete && !lacksCommittedOrigin(raft, request.stamp);
}

/**
 * Returns true if this replica's log removes it from a quorum of two, and the candidate is the other voter, which lacks
 * that record. The candidate needs this replica's vote, and this replica cannot stand, so Raft's rule would leave the
 * quorum without a leader for ever. The vote is safe, because nothing was committed without the candidate.
 */
function isLastVoterLeft(raft: Raft, request: VoteRequest): boolean {
  const { voters, offset } = lastVoterSet(raft.voterHistory);
  const previous = voterSetBefore(raft.voterHistory, offset);
  const candidate = { id: request.replicaId, directoryId: request.replicaDirectoryId };
  if (voters.length !== 1 || !isVoterIn(voters, candidate)) return false;
  if (previous.voters.length !== 2 || !isVoterIn(previous.voters, localKey(raft))) return false;
  // A candidate whose disk was emptied or rolled back may lack committed records.
  if (request.stamp?.isCatchingUp === true || request.lastOffsetEpoch !== raft.log.lastEpoch)
    return false;
  return request.lastOffset >= Math.max(committedEndOffsetOf(raft), previous.offset + 1);
}

/**
 * Returns true if this replica grants the vote or pre-vote. An observer may vote too, because the candidate may know a
 * newer voter set that contains it (KAFKA-16526).
 */
function canGrantVote(
  raft: Raft,
  candidate: ReplicaKey,
  isUpToDate: boolean,
  isPreVote: boolean,
): boolean {
  const { role, votedKey } = raft;
  switch (role.kind) {
    case 'unattached':
    case 'prospective': {
      if (isPreVote) return isUpToDate;
      if (votedKey !== null) {
        const isSameDirectory =
          votedKey.directoryId === ZERO_UUID || votedKey.directoryId === candidate.directoryId;
        return votedKey.id === candidate.id && isSameDirectory;
      }
      return knownLeaderId(raft) === -1 && isUpToDate;
    }
    case 'follower':
      // A follower that has fetched successfully rejects pre-votes, because its leader is alive.
      return isPreVote && isUpToDate && !role.hasFetched;
    case 'candidate':
    case 'resigned':
      return isPreVote && isUpToDate;
    case 'leader':
      return false;
  }
}

export function handleVoteResponse(
  raft: Raft,
  voterId: number,
  request: VoteRequest,
  response: VoteResponse,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { role } = raft;
  if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION)
    return onPreVoteUnsupported(raft, nowMs, out);
  const outcome = handleCommonResponse(raft, response, nowMs, out);
  if (outcome === 'failed' && role.kind === 'prospective' && raft.log.endOffset === 0) {
    // A peer that knows a leader, such as this node before it lost its disk, has a history.
    if (response.leaderId >= 0) role.isGrantedByVoter.set(voterId, false);
    else role.failedIds.add(voterId);
  }
  if (outcome !== 'use') return outcome === 'handled';
  if (role !== raft.role) return true;
  if (role.kind !== 'prospective' && role.kind !== 'candidate') return true;
  if (request.preVote !== (role.kind === 'prospective')) return true;
  role.isGrantedByVoter.set(voterId, response.voteGranted);
  if (role.kind !== 'prospective') return true;
  role.failedIds.clear();
  // A restarted follower must not wait for the votes of voters that are down: the leader may need it for a majority.
  const isLeaderAlive = role.isEarly && voterId === role.leaderId && !response.voteGranted;
  if (isLeaderAlive || isElectionLost(raft, role.isGrantedByVoter)) {
    giveUpElection(raft, role, nowMs, out);
  }
  return true;
}

/** Starts the real election immediately, because a voter (Kafka 3.9 or older) does not support pre-votes. */
export function onPreVoteUnsupported(raft: Raft, nowMs: number, out: RaftEffect[]): boolean {
  if (raft.role.kind !== 'prospective') return false;
  becomeCandidate(raft, nowMs, out);
  return true;
}

/**
 * Ends a failed pre-vote. The replica becomes a follower of the previous leader if it knows that leader's endpoints,
 * and becomes unattached otherwise.
 */
function giveUpElection(raft: Raft, role: Prospective, nowMs: number, out: RaftEffect[]): void {
  const { leaderId, leaderEndpoints } = role;
  if (leaderId !== -1 && leaderId !== raft.options.nodeId && leaderEndpoints.length > 0) {
    becomeFollower(raft, raft.quorumEpoch, leaderId, leaderEndpoints, nowMs, out);
  } else {
    becomeUnattached(raft, raft.quorumEpoch, leaderId, nowMs, out);
  }
}

export function pollProspective(
  raft: Raft,
  role: Prospective,
  nowMs: number,
  out: RaftEffect[],
): number {
  const mayStand = raft.log.endOffset > 0 || mayBootstrap(raft, role, electorsOf(raft), nowMs);
  if (mayStand && isElectionWon(raft, role.isGrantedByVoter)) {
    becomeCandidate(raft, nowMs, out);
  } else if (nowMs >= role.electionDeadlineMs && raft.shutDownDeadlineMs === Infinity) {
    giveUpElection(raft, role, nowMs, out);
  } else {
    return sendVoteRequests(raft, role, nowMs, out);
  }
  return nowMs;
}

export function pollCandidate(
  raft: Raft,
  role: Candidate,
  nowMs: number,
  out: RaftEffect[],
): number {
  if (isElectionWon(raft, role.isGrantedByVoter)) {
    becomeLeader(raft, role, nowMs, out);
  } else if (nowMs >= role.electionDeadlineMs && raft.shutDownDeadlineMs === Infinity) {
    becomeProspective(raft, nowMs, out);
  } else {
    return sendVoteRequests(raft, role, nowMs, out);
  }
  return nowMs;
}

function sendVoteRequests(
  raft: Raft,
  role: Prospective | Candidate,
  nowMs: number,
  out: RaftEffect[],
): number {
  const preVote = role.kind === 'prospective';
  let wakeAtMs = raft.shutDownDeadlineMs === Infinity ? role.electionDeadlineMs : Infinity;
  if (isElectionLost(raft, role.isGrantedByVoter)) return wakeAtMs;
  for (const destination of electorsOf(raft)) {
    const { nodeId } = destination;
    if (role.isGrantedByVoter.has(nodeId)) continue;
    const directoryId = findVoter(currentVoters(raft), nodeId)?.voterDirectoryId ?? ZERO_UUID;
    const request = voteRequest(raft, Math.max(-1, nodeId), directoryId, preVote);
    wakeAtMs = Math.min(wakeAtMs, sendOrWait(raft, destination, request, nowMs, out));
  }
  return wakeAtMs;
}

/**
 * Returns the nodes to ask for a vote. A new single voter asks the bootstrap servers, whose refusal shows that its disk was
 * formatted with `--standalone` although the cluster exists.
 */
function electorsOf(raft: Raft): Destination[] {
  if (isOnlyVoter(raft) && isCatchingUp(raft)) return serversOf(raft);
  return otherVoters(raft).flatMap((voter) => destinationOf(raft, voter) ?? []);
}
