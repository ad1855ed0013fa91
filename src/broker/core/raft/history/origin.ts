/**
 * Keeps replicas of different metadata histories apart. Messages from another history change nothing, so neither side
 * can depose or overwrite the other. The side that can no longer form a majority halts.
 *
 * Invariant: within one history, all committed origins are equal, and an epoch has at most one batch at offset 0.
 * `fork.ts` tells apart histories that have the same origin.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type { RaftEffect } from '../raft-command.ts';
import type { RaftRequest, RaftResponse } from '../raft-message.ts';
import {
  currentVoters,
  hasClusterIdMismatch,
  hasLiveLeader,
  isCatchingUp,
  isOnlyVoter,
  type Raft,
} from '../raft-state.ts';
import { amendElection } from '../transitions.ts';
import { findVoter } from '../voters/voter-set.ts';
import { hasForked, markBefore } from './fork.ts';
import { type Origin, type ReplicaStamp, UNKNOWN_EPOCH } from './replica-stamp.ts';

/** The number of fetch timeouts for which a message from another history counts towards a halt. */
const FOREIGN_FETCH_TIMEOUTS = 5;

export function localStamp(raft: Raft): ReplicaStamp {
  const origin = raft.election.origin ?? raft.log.origin;
  return {
    nodeId: raft.options.nodeId,
    origin,
    isCommitted: raft.election.origin !== undefined || (origin !== null && hasCommitted(raft)),
    isCatchingUp: isCatchingUp(raft),
    committed: markBefore(raft, committedEndOffsetOf(raft)),
    last: markBefore(raft, raft.log.endOffset),
  };
}

function hasCommitted({ highWatermark, hadCommittedAtStart }: Raft): boolean {
  return hadCommittedAtStart || highWatermark > 0;
}

/**
 * Stamps the messages in `out`, and persists the origin once it is committed, because its batch will be deleted. A node
 * that never talks to another one needs neither. A node with another cluster id gets no stamp, because this history says
 * nothing about its own.
 */
export function stampMessages(raft: Raft, out: RaftEffect[]): void {
  if (!out.some(({ kind }) => kind === 'send' || kind === 'reply')) return;
  const stamp = localStamp(raft);
  for (const [at, effect] of out.entries()) {
    if (effect.kind === 'send') out[at] = { ...effect, request: { ...effect.request, stamp } };
    if (effect.kind === 'reply' && effect.response.errorCode !== ErrorCode.INCONSISTENT_CLUSTER_ID)
      out[at] = { ...effect, response: { ...effect.response, stamp } };
  }
  recordOrigin(raft, stamp, out);
}

/** Persists a committed origin: this replica's own, or that of the leader whose log or snapshot it accepts. */
export function recordOrigin(raft: Raft, stamp: ReplicaStamp | undefined, out: RaftEffect[]): void {
  if (raft.election.origin !== undefined || stamp?.isCommitted !== true) return;
  if (isExact(stamp.origin)) amendElection(raft, { origin: stamp.origin }, out);
}

function isExact(origin: Origin | null): origin is Origin {
  return origin !== null && origin.epoch !== UNKNOWN_EPOCH;
}

function areDifferent(a: Origin | null, b: Origin | null): boolean {
  return isExact(a) && isExact(b) && (a.epoch !== b.epoch || a.timestampMs !== b.timestampMs);
}

/** Returns true if the sender's log and this one have no record in common, whatever their epochs suggest. */
export function divergesAtOrigin(raft: Raft, stamp: ReplicaStamp | undefined): boolean {
  return stamp !== undefined && areDifferent(localStamp(raft).origin, stamp.origin);
}

/** Returns true if the sender's log lacks this replica's committed origin, so that it must not lead. */
export function lacksCommittedOrigin(raft: Raft, stamp: ReplicaStamp | undefined): boolean {
  return divergesAtOrigin(raft, stamp) && localStamp(raft).isCommitted;
}

/** Returns an offset below which this replica's records are committed, even before it has learned a high watermark. */
export function committedEndOffsetOf(raft: Raft): number {
  const { log, highWatermark, election, committedEndOffsetAtStart } = raft;
  const snapshotEndOffset = log.latestSnapshotId?.endOffset ?? 0;
  const endOffset = Math.max(
    highWatermark,
    committedEndOffsetAtStart,
    log.startOffset,
    snapshotEndOffset,
  );
  if (endOffset > 0 || log.endOffset === 0) return endOffset;
  // A power loss can bring back a truncated first batch after the leader's origin was recorded.
  const hasOrigin = election.origin !== undefined && !areDifferent(election.origin, log.origin);
  return hasOrigin ? 1 : 0;
}

function hasOtherOrigin(ours: ReplicaStamp, theirs: ReplicaStamp): boolean {
  const [a, b] = [ours.origin, theirs.origin];
  if (a === null || b === null) return false;
  const areCommitted = ours.isCommitted && theirs.isCommitted;
  if (areDifferent(a, b)) return areCommitted || a.epoch === b.epoch;
  return areCommitted && (beginsAfter(a, b) || beginsAfter(b, a));
}

function beginsAfter(origin: Origin, bound: Origin): boolean {
  return bound.epoch === UNKNOWN_EPOCH && isExact(origin) && origin.timestampMs > bound.timestampMs;
}

/** Checks the stamp of a received message. Returns false if it is from another history, and must be ignored. */
export function admitMessage(
  raft: Raft,
  message: RaftRequest | RaftResponse,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { stamp } = message;
  if (stamp === undefined) return true;
  // The request's handler rejects it.
  if ('clusterId' in message && hasClusterIdMismatch(raft, message.clusterId)) return true;
  const isResponse = 'errorCode' in message;
  // Often only the replica with the longer log can see a fork. Its rejection is the only one with this error and a stamp.
  const isRejected = isResponse && message.errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID;
  const ours = localStamp(raft);
  if (!isRejected && !hasOtherOrigin(ours, stamp) && !hasForked(raft, ours.committed, stamp)) {
    raft.foreignAtMsByNode.delete(stamp.nodeId);
    raft.hasSeenHistory ||= stamp.isCommitted;
    return true;
  }
  const voterIds = currentVoters(raft).map(({ voterId }) => voterId);
  if (isResponse || voterIds.includes(stamp.nodeId))
    raft.foreignAtMsByNode.set(stamp.nodeId, nowMs);
  if (hasLiveLeader(raft, nowMs) && !isOnlyVoter(raft)) return false;
  if (message.kind === 'BeginQuorumEpoch' && !isResponse) {
    halt(raft, `leader ${stamp.nodeId} has another metadata history`, out);
    return false;
  }
  // A broker of a static quorum may know only the bootstrap servers.
  const voterCount = voterIds.length || raft.options.bootstrapServers.length;
  const foreignIds = foreignVoterIds(raft, nowMs);
  if (foreignIds.length >= voterCount / 2) {
    const subject =
      foreignIds.length === 1
        ? `voter ${foreignIds[0]} has`
        : `voters ${foreignIds.join(', ')} have`;
    halt(raft, `${subject} another metadata history`, out);
  }
  return false;
}

/** Returns the voters that have recently sent a message from another history, in ascending order. */
export function foreignVoterIds(raft: Raft, nowMs: number): number[] {
  const voters = currentVoters(raft);
  const sinceMs = nowMs - FOREIGN_FETCH_TIMEOUTS * raft.options.fetchTimeoutMs;
  return [...raft.foreignAtMsByNode]
    .filter(
      ([id, atMs]) =>
        atMs >= sinceMs && (voters.length === 0 || findVoter(voters, id) !== undefined),
    )
    .map(([id]) => id)
    .sort((a, b) => a - b);
}

/** Halts because the current leader lacks committed records. This also detects a history that has no stamps. */
export function haltForMissingRecords(raft: Raft, leaderId: number, out: RaftEffect[]): void {
  const evidence = `it lacks committed records below offset ${committedEndOffsetOf(raft)}`;
  halt(raft, `leader ${leaderId} has another metadata history (${evidence})`, out);
}

function halt(raft: Raft, reason: string, out: RaftEffect[]): void {
  raft.hasShutDown = true;
  raft.deadlineMs = Infinity;
  out.push({ kind: 'halt', reason });
}
