/**
 * The requests that a follower sends about itself: UpdateRaftVoter to refresh its voter information or, with
 * `controller.quorum.auto.join.enable`, AddRaftVoter to join. A node whose disk was replaced first removes its old
 * voter entry, because a node id may appear only once in the voter set.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { handleCommonResponse } from '../leadership.ts';
import { destinationAt, trySend } from '../peers.ts';
import type { RaftEffect } from '../raft-command.ts';
import type {
  AddRaftVoterResponse,
  RaftRequest,
  RemoveRaftVoterResponse,
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../raft-message.ts';
import {
  currentVoters,
  type Follower,
  isVoter,
  kraftVersionOf,
  localVoter,
  type Raft,
} from '../raft-state.ts';
import { findVoter, hasVotersInLog, isSameVoter } from './voter-set.ts';

/**
 * Sends a voter update or join request if one is due. Returns the time to poll again, or `Infinity` if no timer is
 * needed.
 */
export function announceVoter(
  raft: Raft,
  role: Follower,
  nowMs: number,
  out: RaftEffect[],
): number {
  if (!raft.options.canBecomeVoter) return Infinity;
  if (nowMs < role.updateVoterAtMs) return role.updateVoterAtMs;
  const request = isVoter(raft) ? updateRequest(raft, role) : autoJoinRequest(raft);
  const leader = destinationAt(raft, role.leaderId, role.leaderEndpoints);
  const nextAtMs = nowMs + raft.options.fetchTimeoutMs;
  if (request === null || leader === null) {
    role.updateVoterAtMs = nextAtMs;
    return nextAtMs;
  }
  // If the leader cannot be sent a request now (one is in flight, or it is backed off), set no timer: a later poll
  // retries.
  if (trySend(raft, leader, request, nowMs, out) === -1) return Infinity;
  role.updateVoterAtMs = nextAtMs;
  return nextAtMs;
}

function updateRequest(raft: Raft, role: Follower): UpdateRaftVoterRequest | null {
  const own = localVoter(raft);
  const known = findVoter(currentVoters(raft), own.voterId);
  const isDynamic = hasVotersInLog(kraftVersionOf(raft));
  const isKnown = isDynamic
    ? known !== undefined && isSameVoter(known, own)
    : role.hasUpdatedLeader;
  if (isKnown) return null;
  const { clusterId } = raft.options;
  return {
    kind: 'UpdateRaftVoter',
    clusterId,
    currentLeaderEpoch: raft.quorumEpoch,
    voterId: own.voterId,
    voterDirectoryId: own.voterDirectoryId,
    listeners: own.endpoints,
    kRaftVersionFeature: own.kRaftVersionFeature,
  };
}

function autoJoinRequest(raft: Raft): RaftRequest | null {
  return raft.options.autoJoin && hasVotersInLog(kraftVersionOf(raft)) ? joinRequest(raft) : null;
}

/** Returns the request that removes the voter with this node's id or, if there is none, adds this replica. */
export function joinRequest(raft: Raft): RaftRequest {
  const { clusterId, requestTimeoutMs } = raft.options;
  const { voterId, voterDirectoryId, endpoints } = localVoter(raft);
  const former = findVoter(currentVoters(raft), voterId);
  if (former !== undefined) {
    const formerDirectoryId = former.voterDirectoryId;
    return { kind: 'RemoveRaftVoter', clusterId, voterId, voterDirectoryId: formerDirectoryId };
  }
  return {
    kind: 'AddRaftVoter',
    clusterId,
    timeoutMs: requestTimeoutMs,
    voterId,
    voterDirectoryId,
    listeners: endpoints,
    // Ask for a response as soon as the voter record is appended. Committing it may need a Fetch from this replica,
    // which cannot be sent while this request is in flight.
    ackWhenCommitted: false,
  };
}

export function handleUpdateVoterResponse(
  raft: Raft,
  response: UpdateRaftVoterResponse,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  // Treat UNSUPPORTED_VERSION as success: a leader without UpdateRaftVoter will not upgrade `kraft.version` either.
  const isUnsupported = response.errorCode === ErrorCode.UNSUPPORTED_VERSION;
  if (!isUnsupported) {
    const outcome = handleCommonResponse(raft, response, nowMs, out);
    if (outcome !== 'use') return outcome === 'handled';
  }
  const { role } = raft;
  if (role.kind !== 'follower') return true;
  role.hasUpdatedLeader = true;
  role.fetchDeadlineMs = nowMs + raft.options.fetchTimeoutMs;
  return true;
}

export function handleJoinResponse(
  response: AddRaftVoterResponse | RemoveRaftVoterResponse,
): boolean {
  switch (response.errorCode) {
    case ErrorCode.NONE:
    case ErrorCode.REQUEST_TIMED_OUT:
    case ErrorCode.DUPLICATE_VOTER:
    case ErrorCode.VOTER_NOT_FOUND:
      return true;
    default:
      return false;
  }
}
