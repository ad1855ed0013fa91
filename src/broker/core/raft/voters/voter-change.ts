/**
 * The leader's handling of voter changes (KIP-853; AddVoterHandler, RemoveVoterHandler, UpdateVoterHandler). Only one
 * voter changes at a time, so that any majority of the old set overlaps any majority of the new set. This requires
 * that:
 *
 * - the previous change is committed before the next one starts, and
 * - the leader has committed a record in its own epoch. Otherwise it could build on a change by an earlier leader that
 *   a third leader does not know.
 *
 * A new voter set takes effect as soon as it is appended. A leader that removes itself keeps leading, without counting
 * itself, until the change is committed, and then resigns.
 */
import { assert } from '../../../../base/assert.ts';
import { ZERO_UUID } from '../../../../base/uuid.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import { appendVoters } from '../leader-append.ts';
import { destinationAt, trySend } from '../peers.ts';
import type { RaftEffect } from '../raft-command.ts';
import type {
  AddRaftVoterRequest,
  ApiVersionsResponse,
  RemoveRaftVoterRequest,
  UpdateRaftVoterRequest,
} from '../raft-message.ts';
import {
  currentVoters,
  hasClusterIdMismatch,
  type Leader,
  localKey,
  type Raft,
  type VoterChange,
} from '../raft-state.ts';
import { findReplica, noteContact } from '../replicas.ts';
import { leaderFields, voterChangeResponse } from '../responses.ts';
import { checkLeaderRequest } from '../serve-fetch.ts';
import { lastVoterSet } from './voter-history.ts';
import {
  DEFAULT_KRAFT_VERSIONS,
  endpointNamed,
  findVoter,
  hasVotersInLog,
  isSameVoter,
  isVoterIn,
  printReplica,
  type ReplicaKey,
  type Voter,
  withoutVoter,
  withVoter,
} from './voter-set.ts';

/** The maximum time since a replica's last fetch for it to count as caught up, which AddRaftVoter requires. */
const CAUGHT_UP_MS = 3_600_000;

type Refusal = { readonly errorCode: number; readonly message: string };

export function handleAddVoterRequest(
  raft: Raft,
  ticket: number,
  request: AddRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { voterId, voterDirectoryId, listeners, ackWhenCommitted } = request;
  const refusal = checkAdd(raft, request, nowMs, out);
  if (refusal !== null) {
    reply(ticket, 'add', refusal.errorCode, refusal.message, out);
    return;
  }
  const { role } = raft;
  assert(role.kind === 'leader');
  // Ask the new voter for its supported versions with ApiVersions, which also verifies that its endpoint is reachable.
  const destination = destinationAt(raft, voterId, listeners);
  const asked =
    destination === null ? -1 : trySend(raft, destination, { kind: 'ApiVersions' }, nowMs, out);
  if (asked === -1) {
    const message = `New voter ${voterId} is not ready to receive requests`;
    reply(ticket, 'add', ErrorCode.REQUEST_TIMED_OUT, message, out);
    return;
  }
  const voter = {
    voterId,
    voterDirectoryId,
    endpoints: listeners,
    kRaftVersionFeature: DEFAULT_KRAFT_VERSIONS,
  };
  const deadlineMs = nowMs + raft.options.requestTimeoutMs;
  const change = { ticket, deadlineMs, voter, ackWhenCommitted, correlationId: asked, offset: -1 };
  role.voterChange = { kind: 'add', ...change };
}

function checkAdd(
  raft: Raft,
  request: AddRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): Refusal | null {
  const { voterId, voterDirectoryId, listeners } = request;
  const { listenerName } = raft.options;
  const refusal = checkChangeRequest(raft, request.clusterId);
  if (refusal !== null) return refusal;
  if (voterId < 0 || voterDirectoryId === ZERO_UUID) {
    return withoutVoterKey('Add');
  }
  if (endpointNamed(listeners, listenerName) === undefined) {
    const message = `Add voter request didn't include the endpoint for ${listenerName}`;
    return { errorCode: ErrorCode.INVALID_REQUEST, message };
  }
  const notNow = checkNoChange(raft, nowMs, out);
  if (notNow !== null) return notNow;
  if (findVoter(currentVoters(raft), voterId) === undefined) return null;
  const message = `The voter id for ${voterId} is already part of the set of voters`;
  return { errorCode: ErrorCode.DUPLICATE_VOTER, message };
}

function withoutVoterKey(change: 'Add' | 'Remove'): Refusal {
  const message = `${change} voter request didn't include a valid voter`;
  return { errorCode: ErrorCode.INVALID_REQUEST, message };
}

function checkChangeRequest(raft: Raft, clusterId: string | null): Refusal | null {
  if (hasClusterIdMismatch(raft, clusterId)) {
    return {
      errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID,
      message: 'The cluster id does not match',
    };
  }
  const errorCode = checkLeaderRequest(raft, raft.quorumEpoch);
  return errorCode === ErrorCode.NONE
    ? null
    : { errorCode, message: 'This node is not the quorum leader' };
}

/** Returns the reason why no voter change can start now, or null if one can. */
function checkNoChange(raft: Raft, nowMs: number, out: RaftEffect[]): Refusal | null {
  const { role } = raft;
  assert(role.kind === 'leader');
  const errorCode = ErrorCode.REQUEST_TIMED_OUT;
  expireVoterChange(role, nowMs, out);
  if (role.voterChange !== null) {
    return { errorCode, message: 'The previous voter change is still in progress' };
  }
  if (role.highWatermark < 0) {
    return { errorCode, message: 'The leader has not committed a record in its epoch yet' };
  }
  const { kraftVersion, offset } = lastVoterSet(raft.voterHistory);
  if (!hasVotersInLog(kraftVersion)) {
    const message = `Voters cannot change while kraft.version is ${kraftVersion}`;
    return { errorCode: ErrorCode.UNSUPPORTED_VERSION, message };
  }
  if (offset >= role.highWatermark) {
    return { errorCode, message: `The voters at offset ${offset} are not committed yet` };
  }
  return null;
}

/** Continues adding or moving a voter with its ApiVersions response, which is null if the request failed. */
export function onNewVoterApiVersions(
  raft: Raft,
  correlationId: number,
  response: ApiVersionsResponse | null,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { role } = raft;
  if (role.kind === 'leader' && response?.errorCode === ErrorCode.NONE)
    onMovedVoterReached(raft, role, correlationId, nowMs, out);
  const change = role.kind === 'leader' ? role.voterChange : null;
  if (role.kind !== 'leader' || change === null || change.correlationId !== correlationId) {
    return response !== null;
  }
  role.voterChange = null;
  const refusal = checkNewVoter(raft, role, change, response, nowMs);
  if (refusal !== null) {
    reply(change.ticket, 'add', refusal.errorCode, refusal.message, out);
    return response !== null;
  }
  assert(response !== null);
  const { minSupportedVersion, maxSupportedVersion } = response;
  const kRaftVersionFeature = { minSupportedVersion, maxSupportedVersion };
  const voter: Voter = { ...change.voter, kRaftVersionFeature };
  const offset = appendVoters(raft, withVoter(currentVoters(raft), voter), out);
  role.voterChange = { ...change, voter, correlationId: -1, offset };
  if (!change.ackWhenCommitted) reply(change.ticket, 'add', ErrorCode.NONE, null, out);
  return true;
}

function checkNewVoter(
  raft: Raft,
  leader: Leader,
  change: VoterChange,
  response: ApiVersionsResponse | null,
  nowMs: number,
): Refusal | null {
  const { voterId, voterDirectoryId } = change.voter;
  const key: ReplicaKey = { id: voterId, directoryId: voterDirectoryId };
  if (response === null || response.errorCode !== ErrorCode.NONE) {
    const message = `Voter ${printReplica(key)} did not respond to ApiVersions`;
    return { errorCode: ErrorCode.REQUEST_TIMED_OUT, message };
  }
  const { kraftVersion } = lastVoterSet(raft.voterHistory);
  const { minSupportedVersion, maxSupportedVersion } = response;
  if (minSupportedVersion > kraftVersion || maxSupportedVersion < kraftVersion) {
    const message = `Voter ${printReplica(key)} does not support kraft.version ${kraftVersion}`;
    return { errorCode: ErrorCode.INVALID_REQUEST, message };
  }
  const state = findReplica(leader, key);
  const isCaughtUp =
    state !== undefined &&
    state.lastCaughtUpAtMs >= 0 &&
    nowMs - state.lastFetchAtMs < CAUGHT_UP_MS;
  // The leader remembers an observer for minutes after its disk was replaced.
  const successor = [...leader.observerStates.values()].find(
    (it) => it.key.id === key.id && it.lastFetchAtMs > (state?.lastFetchAtMs ?? Infinity),
  );
  if (isCaughtUp && successor === undefined) return null;
  const hint = successor ? `; its node now fetches as ${printReplica(successor.key)}` : '';
  const message = `Voter ${printReplica(key)} is lagging behind${hint}`;
  return { errorCode: ErrorCode.REQUEST_TIMED_OUT, message };
}

export function handleRemoveVoterRequest(
  raft: Raft,
  ticket: number,
  request: RemoveRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { voterId, voterDirectoryId } = request;
  const refusal = checkRemove(raft, request, nowMs, out);
  if (refusal !== null) {
    reply(ticket, 'remove', refusal.errorCode, refusal.message, out);
    return;
  }
  const { role } = raft;
  const voter = findVoter(currentVoters(raft), voterId);
  assert(role.kind === 'leader' && voter !== undefined);
  assert(voter.voterDirectoryId === voterDirectoryId);
  const offset = appendVoters(raft, withoutVoter(currentVoters(raft), voterId), out);
  const deadlineMs = nowMs + raft.options.requestTimeoutMs;
  const change = { ticket, deadlineMs, voter, ackWhenCommitted: true, correlationId: -1, offset };
  role.voterChange = { kind: 'remove', ...change };
}

function checkRemove(
  raft: Raft,
  request: RemoveRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): Refusal | null {
  const refusal = checkChangeRequest(raft, request.clusterId);
  if (refusal !== null) return refusal;
  const key: ReplicaKey = { id: request.voterId, directoryId: request.voterDirectoryId };
  if (key.id < 0 || key.directoryId === ZERO_UUID) return withoutVoterKey('Remove');
  const notNow = checkNoChange(raft, nowMs, out);
  if (notNow !== null) return notNow;
  const voter = findVoter(currentVoters(raft), key.id);
  const isKnown = voter !== undefined && voter.voterDirectoryId === key.directoryId;
  const voters = currentVoters(raft).map((it) =>
    replicaKeyText({ id: it.voterId, directoryId: it.voterDirectoryId }),
  );
  const message = `Cannot remove voter ${replicaKeyText(key)} from the set of voters [${voters.join(', ')}]`;
  const errorCode = ErrorCode.VOTER_NOT_FOUND;
  if (!isKnown) return { errorCode, message };
  // Reject removing the last voter, as no leader could be elected. Kafka returns the same error (VoterSet.removeVoter).
  if (currentVoters(raft).length > 1) return checkRemaining(raft, key.id);
  return { errorCode, message: `${message}: it is the last one` };
}

/**
 * Refuses a removal unless the other voters could elect a leader by themselves. After a crash, only the removed voter may
 * have the new voter set. It then neither stands for election nor votes for a shorter log, so the unanimous election that
 * a voter with an empty disk needs would never succeed.
 */
function checkRemaining({ role, options }: Raft, removedId: number): Refusal | null {
  assert(role.kind === 'leader');
  const remaining = [...role.voterStates.values()].filter(({ key }) => key.id !== removedId);
  const intact = remaining.filter(
    ({ key, lastFetchAtMs }) =>
      key.id === options.nodeId || (lastFetchAtMs >= 0 && !role.catchingUpIds.has(key.id)),
  );
  if (intact.length === remaining.length || intact.length > role.voterStates.size / 2) return null;
  const message = 'Too few of the remaining voters have caught up with the leader';
  return { errorCode: ErrorCode.REQUEST_TIMED_OUT, message };
}

/** Formats a replica key as Kafka's ReplicaKey does. */
function replicaKeyText({ id, directoryId }: ReplicaKey): string {
  return `ReplicaKey(id=${id}, directoryId=${directoryId})`;
}

export function handleUpdateVoterRequest(
  raft: Raft,
  ticket: number,
  listenerName: string,
  request: UpdateRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const errorCode = updateVoter(raft, request, nowMs, out);
  const fields = leaderFields(raft, listenerName, errorCode);
  out.push({ kind: 'reply', ticket, response: { kind: 'UpdateRaftVoter', ...fields }, read: null });
}

function updateVoter(
  raft: Raft,
  request: UpdateRaftVoterRequest,
  nowMs: number,
  out: RaftEffect[],
): number {
  const { voterId, voterDirectoryId, listeners, kRaftVersionFeature } = request;
  if (hasClusterIdMismatch(raft, request.clusterId)) return ErrorCode.INCONSISTENT_CLUSTER_ID;
  const errorCode = checkLeaderRequest(raft, request.currentLeaderEpoch);
  if (errorCode !== ErrorCode.NONE) return errorCode;
  const { minSupportedVersion: min, maxSupportedVersion: max } = kRaftVersionFeature;
  const hasEndpoint = endpointNamed(listeners, raft.options.listenerName) !== undefined;
  if (voterId < 0 || voterDirectoryId === ZERO_UUID || !hasEndpoint || min < 0 || max < min) {
    return ErrorCode.INVALID_REQUEST;
  }
  const { role } = raft;
  assert(role.kind === 'leader');
  const voter: Voter = { voterId, voterDirectoryId, endpoints: listeners, kRaftVersionFeature };
  const key: ReplicaKey = { id: voterId, directoryId: voterDirectoryId };
  const { kraftVersion, voters } = lastVoterSet(raft.voterHistory);
  if (min > kraftVersion || max < kraftVersion) return ErrorCode.INVALID_REQUEST;
  if (!isVoterIn(voters, key)) return ErrorCode.VOTER_NOT_FOUND;
  if (!hasVotersInLog(kraftVersion)) {
    if (role.highWatermark < 0) return ErrorCode.REQUEST_TIMED_OUT;
    // Keep the update in memory only: the log cannot hold voters until `kraft.version` is upgraded.
    role.volatileVoters = withVoter(role.volatileVoters, voter);
  } else {
    const notNow = checkNoChange(raft, nowMs, out);
    if (notNow !== null) return notNow.errorCode;
    const known = findVoter(voters, voterId);
    if (known !== undefined && hasMoved(raft, known, voter)) {
      probeMovedVoter(raft, role, voter, nowMs, out);
      noteContact(raft, role, key, nowMs);
      return ErrorCode.REQUEST_TIMED_OUT;
    }
    if (known === undefined || !isSameVoter(known, voter)) {
      appendVoters(raft, withVoter(voters, voter), out);
    }
  }
  noteContact(raft, role, key, nowMs);
  return ErrorCode.NONE;
}

function hasMoved(raft: Raft, known: Voter, { voterId, endpoints }: Voter): boolean {
  const from = destinationAt(raft, voterId, known.endpoints);
  const to = destinationAt(raft, voterId, endpoints);
  return voterId !== raft.options.nodeId && (from?.host !== to?.host || from?.port !== to?.port);
}

/**
 * Checks a voter's new address before it is stored, because unreachable voters cannot elect a leader (KAFKA-20661). The
 * voter cannot fetch while its request waits, so it gets a retriable error and learns the outcome from the log.
 */
function probeMovedVoter(
  raft: Raft,
  leader: Leader,
  voter: Voter,
  nowMs: number,
  out: RaftEffect[],
): void {
  const { voterId, endpoints } = voter;
  // A request to the former address may never end.
  if (raft.peers.get(voterId)?.request?.kind !== 'ApiVersions') raft.peers.delete(voterId);
  const destination = destinationAt(raft, voterId, endpoints)!;
  const correlationId = trySend(raft, destination, { kind: 'ApiVersions' }, nowMs, out);
  if (correlationId !== -1) leader.movedVoters.set(voterId, { voter, correlationId });
}

function onMovedVoterReached(
  raft: Raft,
  leader: Leader,
  correlationId: number,
  nowMs: number,
  out: RaftEffect[],
): void {
  const voter = [...leader.movedVoters.values()].find(
    (it) => it.correlationId === correlationId,
  )?.voter;
  if (voter === undefined) return;
  leader.movedVoters.delete(voter.voterId);
  const voters = currentVoters(raft);
  const isStillVoter = isVoterIn(voters, {
    id: voter.voterId,
    directoryId: voter.voterDirectoryId,
  });
  if (isStillVoter && checkNoChange(raft, nowMs, out) === null)
    appendVoters(raft, withVoter(voters, voter), out);
}

export function onVotersCommitted(raft: Raft, leader: Leader, out: RaftEffect[]): void {
  const change = leader.voterChange;
  if (change !== null && change.offset !== -1 && change.offset < leader.highWatermark) {
    leader.voterChange = null;
    if (change.ackWhenCommitted) reply(change.ticket, change.kind, ErrorCode.NONE, null, out);
  }
  const { voters, offset } = lastVoterSet(raft.voterHistory);
  if (offset < leader.highWatermark && !isVoterIn(voters, localKey(raft))) {
    leader.isResignRequested = true;
  }
}

/**
 * Fails the pending voter change with REQUEST_TIMED_OUT if its deadline has passed; a record that is already appended
 * stays in the log. Returns the deadline of a change that is still pending, and `Infinity` otherwise.
 */
export function expireVoterChange(leader: Leader, nowMs: number, out: RaftEffect[]): number {
  const change = leader.voterChange;
  if (change === null) return Infinity;
  if (nowMs < change.deadlineMs) return change.deadlineMs;
  leader.voterChange = null;
  if (change.offset === -1 || change.ackWhenCommitted) {
    reply(change.ticket, change.kind, ErrorCode.REQUEST_TIMED_OUT, null, out);
  }
  return Infinity;
}

function reply(
  ticket: number,
  kind: 'add' | 'remove',
  errorCode: number,
  errorMessage: string | null,
  out: RaftEffect[],
): void {
  const response = voterChangeResponse(kind, errorCode, errorMessage);
  out.push({ kind: 'reply', ticket, response, read: null });
}
