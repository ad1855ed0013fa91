/**
 * A voter that starts with an empty disk cannot tell whether it is new, or has lost its log and its votes. In a static
 * quorum no directory id tells the others either, nor in a dynamic quorum if `meta.properties` has survived. Until it has
 * caught up, these rules keep it from undoing what its former self has promised:
 *
 * - Its vote counts only in a unanimous election, whose winner has the most complete of all logs (`isElectionWon`).
 * - It fetches anonymously, so that it counts towards no majority, until it has heard the epoch of one member of every
 *   majority that it may have belonged to. Otherwise it could keep a deposed leader alive.
 * - It helps to bootstrap a quorum only if no reachable peer has a log. The voters of that election are exempt from then
 *   on, because the history begins with them.
 *
 * Before a bootstrap, voters wait up to two election timeouts for a peer that neither responds nor refuses the connection.
 * A node that was formatted with `--standalone` checks its bootstrap servers in the same way, and joins the cluster that
 * it finds there.
 */

import { ZERO_UUID } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { type Destination, destinationOf, sendOrWait, serversOf } from '../peers.ts';
import type { RaftEffect } from '../raft-command.ts';
import type { RaftResponse, VoteRequest } from '../raft-message.ts';
import {
  currentVoters,
  type Follower,
  isCatchingUp,
  isVoter,
  otherVoters,
  type Prospective,
  type Raft,
} from '../raft-state.ts';
import { amendElection } from '../transitions.ts';
import { lacksLostRecords } from './damaged-voter.ts';

/** Records what a response says about the voter that sent it. */
export function noteResponder(raft: Raft, nodeId: number, response: RaftResponse): void {
  if (nodeId < 0 || !('leaderEpoch' in response) || response.leaderEpoch < 0) return;
  const { stamp, leaderEpoch } = response;
  const hasGranted = response.kind === 'Vote' && response.voteGranted;
  const wasBehind = response.kind !== 'Vote' && raft.responders.get(nodeId)?.isNotAhead === true;
  raft.responders.set(nodeId, {
    epoch: leaderEpoch,
    isCatchingUp: stamp?.isCatchingUp === true,
    isNotAhead: hasGranted || wasBehind || stamp?.origin === null,
    isReplaced: response.errorCode === ErrorCode.INVALID_VOTER_KEY && stamp?.nodeId === nodeId,
  });
}

/** Returns false if this replica must refuse a vote that Raft's own rules allow. */
export function mayVoteFor(raft: Raft, request: VoteRequest): boolean {
  if (lacksLostRecords(raft, request)) return false;
  if (request.lastOffset === 0) return !raft.hasSeenHistory;
  if (!isCatchingUp(raft) || request.stamp !== undefined) return true;
  // An Apache Kafka candidate counts every vote, so this replica itself checks that no other voter has more.
  if (currentVoters(raft).length === 0) return serversOf(raft).length <= 1;
  return otherVoters(raft).every(
    ({ voterId }) =>
      voterId === request.replicaId || raft.responders.get(voterId)?.isNotAhead === true,
  );
}

/**
 * Returns whether a replica with an empty log, which has a majority of pre-votes, may bootstrap the quorum. It waits for
 * a silent peer, which may be loading its log, until the election times out.
 */
export function mayBootstrap(
  raft: Raft,
  role: Prospective,
  peers: readonly Destination[],
  nowMs: number,
): boolean {
  const { isGrantedByVoter, failedIds } = role;
  if (raft.hasSeenHistory || [...isGrantedByVoter.values()].includes(false)) return false;
  const isUnanimous = currentVoters(raft).every(({ voterId }) => isGrantedByVoter.has(voterId));
  if (raft.options.bootstrapsUnanimously && !isUnanimous) return false;
  if (nowMs >= role.electionDeadlineMs) return true;
  return peers.every(({ nodeId }) => isGrantedByVoter.has(nodeId) || failedIds.has(nodeId));
}

/** Returns the replica id for a Fetch or FetchSnapshot request. The leader does not track -1. */
export function fetcherIdOf(raft: Raft): number {
  if (!isCatchingUp(raft)) return raft.options.nodeId;
  const others = otherVoters(raft);
  const heard = others.filter(({ voterId }) => knowsEpochOf(raft, voterId));
  const intact = heard.filter(({ voterId }) => !raft.responders.get(voterId)!.isCatchingUp);
  const isEnough =
    heard.length === others.length || intact.length >= currentVoters(raft).length / 2;
  return isEnough ? raft.options.nodeId : -1;
}

function knowsEpochOf(raft: Raft, voterId: number): boolean {
  return (raft.responders.get(voterId)?.epoch ?? Infinity) <= raft.quorumEpoch;
}

/** Asks the other followers for their epochs with a pre-vote, which binds nobody. Returns the time to poll again. */
export function askForEpochs(raft: Raft, role: Follower, nowMs: number, out: RaftEffect[]): number {
  let wakeAtMs = Infinity;
  for (const voter of otherVoters(raft)) {
    const { voterId } = voter;
    const destination = destinationOf(raft, voter);
    if (destination === null || voterId === role.leaderId || knowsEpochOf(raft, voterId)) continue;
    const request = voteRequest(raft, voterId, ZERO_UUID, true);
    wakeAtMs = Math.min(wakeAtMs, sendOrWait(raft, destination, request, nowMs, out));
  }
  return wakeAtMs;
}

export function voteRequest(
  raft: Raft,
  voterId: number,
  voterDirectoryId: string,
  preVote: boolean,
): VoteRequest {
  return {
    kind: 'Vote',
    clusterId: raft.options.clusterId,
    voterId,
    voterDirectoryId,
    replicaEpoch: raft.quorumEpoch,
    replicaId: raft.options.nodeId,
    replicaDirectoryId: raft.options.directoryId,
    lastOffsetEpoch: raft.log.lastEpoch,
    lastOffset: raft.log.endOffset,
    preVote,
  };
}

/** Returns whether this replica durably has everything that was committed when the leader first saw it. */
export function hasCaughtUp(raft: Raft): boolean {
  return Math.min(raft.highWatermark, raft.log.flushedEndOffset) >= raft.catchUpOffset;
}

/** Lifts the restrictions. A replica that has turned out not to be a voter may have to replace its former self. */
export function endCatchUp(raft: Raft, out: RaftEffect[]): void {
  if (isCatchingUp(raft))
    amendElection(raft, { joinState: isVoter(raft) ? undefined : 'new', lost: undefined }, out);
}
