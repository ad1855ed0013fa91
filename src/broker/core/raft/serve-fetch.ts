/**
 * The leader's side of replication: serves Fetch and FetchSnapshot to voters and observers, including brokers. A Fetch
 * also acknowledges all records below its offset, but only after its last fetched epoch has been validated against the
 * leader's log.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import { divergesAtOrigin } from './history/origin.ts';
import { checkPosition, type PositionCheck } from './log-position.ts';
import type { RaftEffect, RaftRead } from './raft-command.ts';
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from './raft-message.ts';
import { hasClusterIdMismatch, type Leader, type ParkedFetch, type Raft } from './raft-state.ts';
import { noteContact, noteFetch } from './replicas.ts';
import { emptyFetchResponse, leaderFields } from './responses.ts';
import type { ReplicaKey } from './voters/voter-set.ts';

/**
 * Returns `NONE` if this node is the active leader of exactly `leaderEpoch`, and the error to respond with otherwise.
 */
export function checkLeaderRequest(raft: Raft, leaderEpoch: number): number {
  if (leaderEpoch < raft.quorumEpoch) return ErrorCode.FENCED_LEADER_EPOCH;
  if (leaderEpoch > raft.quorumEpoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  if (raft.role.kind !== 'leader') return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  if (raft.shutDownDeadlineMs !== Infinity) return ErrorCode.BROKER_NOT_AVAILABLE;
  return ErrorCode.NONE;
}

/** Responds to a Fetch, or parks it until there are records or a new high watermark, or it times out. */
export function handleFetchRequest(
  raft: Raft,
  ticket: number,
  listenerName: string,
  request: FetchRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const errorCode = checkFetchRequest(raft, request);
  if (errorCode !== ErrorCode.NONE) {
    const response = emptyFetchResponse(raft, listenerName, errorCode);
    out.push({ kind: 'reply', ticket, response, read: null });
    return;
  }
  const { role } = raft;
  if (role.kind !== 'leader') return;
  // Before version 18 the fetcher does not report its high watermark, so assume that it knows the current one.
  const knownHighWatermark = Math.min(request.highWatermark, role.highWatermark);
  const deadlineMs = nowMs + request.maxWaitMs;
  const parked = { ticket, listenerName, request, knownHighWatermark, deadlineMs };
  if (!tryRespond(raft, role, parked, true, nowMs, out)) role.parkedFetches.push(parked);
}

function checkFetchRequest(raft: Raft, request: FetchRequest): number {
  const { maxWaitMs, fetchOffset, lastFetchedEpoch, currentLeaderEpoch, replicaId } = request;
  if (hasClusterIdMismatch(raft, request.clusterId)) return ErrorCode.INCONSISTENT_CLUSTER_ID;
  if (
    maxWaitMs < 0 ||
    fetchOffset < 0 ||
    lastFetchedEpoch < 0 ||
    lastFetchedEpoch > currentLeaderEpoch ||
    replicaId === raft.options.nodeId
  ) {
    return ErrorCode.INVALID_REQUEST;
  }
  return checkLeaderRequest(raft, currentLeaderEpoch);
}

/**
 * Responds to a Fetch and returns true, or returns false if the Fetch must keep waiting. `isNew` is true when the
 * request has just arrived; the fetch offset is then recorded as the replica's progress.
 */
function tryRespond(
  raft: Raft,
  leader: Leader,
  parked: ParkedFetch,
  isNew: boolean,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { request, ticket, knownHighWatermark } = parked;
  const { fetchOffset, lastFetchedEpoch, maxBytes } = request;
  const check: PositionCheck =
    fetchOffset > 0 && divergesAtOrigin(raft, request.stamp)
      ? { kind: 'diverging', divergingEpoch: { epoch: 0, endOffset: 0 } }
      : checkPosition(raft.log, fetchOffset, lastFetchedEpoch);
  if (check.kind === 'valid' && isNew) {
    const key: ReplicaKey = { id: request.replicaId, directoryId: request.replicaDirectoryId };
    noteFetch(raft, leader, key, fetchOffset, nowMs, out);
    if (request.stamp?.isCatchingUp !== true) leader.catchingUpIds.delete(key.id);
    else if (leader.voterStates.has(key.id)) leader.catchingUpIds.add(key.id);
  }
  const hasRecords = check.kind === 'valid' && fetchOffset < raft.log.endOffset;
  const hasNews = check.kind !== 'valid' || knownHighWatermark < leader.highWatermark;
  if (!hasRecords && !hasNews && nowMs < parked.deadlineMs) return false;
  const read: RaftRead | null = hasRecords ? { kind: 'log', offset: fetchOffset, maxBytes } : null;
  const response = fetchResponse(raft, leader, parked, check);
  out.push({ kind: 'reply', ticket, response, read });
  return true;
}

function fetchResponse(
  raft: Raft,
  leader: Leader,
  parked: ParkedFetch,
  check: PositionCheck,
): FetchResponse {
  return {
    ...emptyFetchResponse(raft, parked.listenerName, ErrorCode.NONE),
    highWatermark: leader.highWatermark,
    divergingEpoch: check.kind === 'diverging' ? check.divergingEpoch : null,
    snapshotId: check.kind === 'snapshot' ? check.snapshotId : null,
  };
}

/**
 * Responds to the waiting Fetch requests that can complete now. Returns the earliest deadline of those that remain, or
 * `Infinity`. `raft.log` must reflect all effects emitted so far.
 */
export function completeParked(
  raft: Raft,
  leader: Leader,
  nowMs: number,
  out: RaftEffect[],
): number {
  let deadlineMs = Infinity;
  const waiting: ParkedFetch[] = [];
  for (const parked of leader.parkedFetches) {
    if (tryRespond(raft, leader, parked, false, nowMs, out)) continue;
    waiting.push(parked);
    deadlineMs = Math.min(deadlineMs, parked.deadlineMs);
  }
  leader.parkedFetches = waiting;
  return deadlineMs;
}

export function forgetTicket(leader: Leader, ticket: number): void {
  leader.parkedFetches = leader.parkedFetches.filter((parked) => parked.ticket !== ticket);
}

export function handleFetchSnapshotRequest(
  raft: Raft,
  ticket: number,
  listenerName: string,
  request: FetchSnapshotRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { snapshotId, position, maxBytes } = request;
  const sizeBytes = raft.log.snapshotSizeBytes(snapshotId);
  const errorCode = checkFetchSnapshotRequest(raft, request, sizeBytes);
  const response: FetchSnapshotResponse = {
    kind: 'FetchSnapshot',
    ...leaderFields(raft, listenerName, errorCode),
    snapshotId,
    sizeBytes: Math.max(0, sizeBytes),
    position,
  };
  if (errorCode !== ErrorCode.NONE || raft.role.kind !== 'leader') {
    out.push({ kind: 'reply', ticket, response, read: null });
    return;
  }
  const key: ReplicaKey = { id: request.replicaId, directoryId: request.replicaDirectoryId };
  noteContact(raft, raft.role, key, nowMs);
  const read: RaftRead = { kind: 'snapshot', snapshotId, position, maxBytes };
  out.push({ kind: 'reply', ticket, response, read });
}

function checkFetchSnapshotRequest(
  raft: Raft,
  request: FetchSnapshotRequest,
  sizeBytes: number,
): number {
  if (hasClusterIdMismatch(raft, request.clusterId)) return ErrorCode.INCONSISTENT_CLUSTER_ID;
  const errorCode = checkLeaderRequest(raft, request.currentLeaderEpoch);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  // The snapshot at offset 0 is a node's local bootstrap snapshot and is not served.
  if (sizeBytes < 0 || request.snapshotId.endOffset === 0) return ErrorCode.SNAPSHOT_NOT_FOUND;
  const { position } = request;
  if (position < 0 || position >= sizeBytes) return ErrorCode.POSITION_OUT_OF_RANGE;
  return ErrorCode.NONE;
}
