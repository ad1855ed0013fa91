/**
 * The leader role. A leader that no longer receives fetches from a majority resigns: its appends could never be
 * committed, and its clients should look for a new leader.
 */

import { ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ControlRecord } from './control-record.ts';
import { endCatchUp } from './history/empty-voter.ts';
import { appendControlRecords } from './leader-append.ts';
import { handleCommonResponse } from './leadership.ts';
import { destinationOf, sendOrWait } from './peers.ts';
import type { RaftEffect } from './raft-command.ts';
import type { BeginQuorumEpochRequest, BeginQuorumEpochResponse } from './raft-message.ts';
import {
  type Candidate,
  currentVoters,
  type Leader,
  localKey,
  localVoter,
  type Raft,
} from './raft-state.ts';
import { checkQuorumDeadlineMs, newReplicaState, updateVoterStates } from './replicas.ts';
import { completeParked } from './serve-fetch.ts';
import { amendElection, becomeResigned, transition } from './transitions.ts';
import { expireVoterChange, onVotersCommitted } from './voters/voter-change.ts';
import { lastVoterSet } from './voters/voter-history.ts';
import {
  findVoter,
  hasVotersInLog,
  isSameVoter,
  type ReplicaKey,
  votersRecord,
  withVoter,
} from './voters/voter-set.ts';

export function becomeLeader(
  raft: Raft,
  candidate: Candidate,
  nowMs: number,
  out: RaftEffect[],
): void {
  const own = newReplicaState(localKey(raft));
  own.endOffset = raft.log.flushedEndOffset;
  const role: Leader = {
    kind: 'leader',
    epochStartOffset: raft.log.endOffset,
    highWatermark: -1,
    voterStates: new Map([[own.key.id, own]]),
    observerStates: new Map(),
    fetchedVoterIds: new Set(),
    catchingUpIds: new Set(),
    checkQuorumDeadlineMs: checkQuorumDeadlineMs(raft, nowMs),
    beginQuorumEpochAtMs: nowMs,
    parkedFetches: [],
    voterChange: null,
    movedVoters: new Map(),
    isResignRequested: false,
    volatileVoters: withVoter(currentVoters(raft), localVoter(raft)),
  };
  const grantingIds = [...candidate.isGrantedByVoter.keys()].filter((id) =>
    candidate.isGrantedByVoter.get(id),
  );
  endCatchUp(raft, out);
  // Persist the role before the first append, so that after a restart the node knows that it led this epoch.
  transition(raft, raft.quorumEpoch, role, true, out);
  updateVoterStates(raft, role);
  appendControlRecords(raft, epochStartControls(raft, grantingIds), out);
}

/**
 * Returns the control records that a new leader appends first: LeaderChange, and sometimes the voter set. The voter set
 * is included if it exists only in the bootstrap snapshot, so that it is replicated, or if the leader's own endpoints
 * have changed.
 */
function epochStartControls(raft: Raft, grantingIds: readonly number[]): readonly ControlRecord[] {
  const named = (voterId: number): { voterId: number; voterDirectoryId: string } => ({
    voterId,
    voterDirectoryId: ZERO_UUID,
  });
  const voters = currentVoters(raft).map(({ voterId }) => named(voterId));
  const grantingVoters = grantingIds.map(named);
  const { nodeId: leaderId } = raft.options;
  const record = { version: 0, leaderId, voters, grantingVoters };
  const controls: readonly ControlRecord[] = [{ kind: 'LeaderChange', record }];
  const voterSet = lastVoterSet(raft.voterHistory);
  if (!hasVotersInLog(voterSet.kraftVersion)) return controls;
  const own = localVoter(raft);
  const known = findVoter(voterSet.voters, own.voterId);
  const isMoved = known !== undefined && !isSameVoter(known, own);
  if (voterSet.offset >= 0 && !isMoved) return controls;
  const { kraftVersion, voters: voterList } = voterSet;
  return [
    ...controls,
    { kind: 'KRaftVersion', record: { version: 0, kRaftVersion: kraftVersion } },
    { kind: 'KRaftVoters', record: votersRecord(withVoter(voterList, own)) },
  ];
}

export function pollLeader(raft: Raft, leader: Leader, nowMs: number, out: RaftEffect[]): number {
  onVotersCommitted(raft, leader, out);
  // A replica can be elected before it learns that its own addition to the voters is committed.
  if (raft.election.joinState !== undefined && leader.highWatermark >= 0)
    amendElection(raft, { joinState: undefined }, out);
  // A leader that is removing itself from a quorum of two depends on the one voter that is left.
  const isOnlyVoterState =
    leader.voterStates.size === 1 && leader.voterStates.has(raft.options.nodeId);
  const isCutOff = !isOnlyVoterState && nowMs >= leader.checkQuorumDeadlineMs;
  if (isCutOff || leader.isResignRequested || raft.shutDownDeadlineMs !== Infinity) {
    if (isCutOff)
      out.push({
        kind: 'note',
        message: 'resigning: a majority of the voters has stopped fetching',
      });
    becomeResigned(raft, successors(raft, leader), nowMs, out);
    return nowMs;
  }
  const changeAtMs = expireVoterChange(leader, nowMs, out);
  const fetchAtMs = completeParked(raft, leader, nowMs, out);
  if (isOnlyVoterState) return Math.min(changeAtMs, fetchAtMs);
  const beginAtMs = sendBeginQuorumEpochs(raft, leader, nowMs, out);
  const checkAtMs = leader.checkQuorumDeadlineMs;
  return Math.min(changeAtMs, fetchAtMs, beginAtMs, checkAtMs);
}

/**
 * Returns the preferred successors of a resigning leader: the other voters by descending log end offset, since the most
 * up-to-date voter is the most likely to win the election.
 */
function successors(raft: Raft, leader: Leader): ReplicaKey[] {
  return [...leader.voterStates.values()]
    .filter(({ key }) => key.id !== raft.options.nodeId)
    .sort((a, b) => b.endOffset - a.endOffset || a.key.id - b.key.id)
    .map(({ key }) => key);
}

/** Sends BeginQuorumEpoch to voters that have not fetched recently, since they may not know the leader. */
function sendBeginQuorumEpochs(
  raft: Raft,
  leader: Leader,
  nowMs: number,
  out: RaftEffect[],
): number {
  if (nowMs < leader.beginQuorumEpochAtMs) return leader.beginQuorumEpochAtMs;
  const { nodeId, clusterId, listeners, fetchTimeoutMs } = raft.options;
  const intervalMs = Math.floor(fetchTimeoutMs / 2);
  for (const voter of currentVoters(raft)) {
    const { voterId, voterDirectoryId } = voter;
    const lastFetchAtMs = leader.voterStates.get(voterId)?.lastFetchAtMs ?? -1;
    if (voterId === nodeId || (lastFetchAtMs >= 0 && nowMs - lastFetchAtMs < intervalMs)) continue;
    const destination = destinationOf(raft, voter);
    if (destination === null) continue;
    const request: BeginQuorumEpochRequest = {
      kind: 'BeginQuorumEpoch',
      clusterId,
      voterId,
      voterDirectoryId,
      leaderId: nodeId,
      leaderEpoch: raft.quorumEpoch,
      leaderEndpoints: listeners,
    };
    sendOrWait(raft, destination, request, nowMs, out);
  }
  leader.beginQuorumEpochAtMs = nowMs + intervalMs;
  return leader.beginQuorumEpochAtMs;
}

export function handleBeginQuorumEpochResponse(
  raft: Raft,
  response: BeginQuorumEpochResponse,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const outcome = handleCommonResponse(raft, response, nowMs, out);
  return outcome !== 'failed' && response.errorCode === ErrorCode.NONE;
}
