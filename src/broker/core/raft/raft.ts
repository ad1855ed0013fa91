/**
 * One replica of the KRaft quorum that owns the metadata log, as a pure state machine. Leader election follows Raft.
 * Followers pull records with Fetch and reconcile their logs by epoch (KafkaRaftClient, KIP-595; snapshots KIP-630;
 * dynamic voters KIP-853).
 *
 * `decide` first handles the command, then polls the current role to send due requests and act on expired deadlines. If
 * the command changed the log, polling is deferred to the next command, and `deadlineMs` requests one immediately.
 */

import { assert, unreachable } from '../../../base/assert.ts';
import { ZERO_UUID } from '../../../base/uuid.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import {
  electEarly,
  handleVoteRequest,
  handleVoteResponse,
  onPreVoteUnsupported,
  pollCandidate,
  pollProspective,
} from './election.ts';
import { handleFetchResponse, pollFollower, pollUnattached } from './follower.ts';
import { lossAtStart, lostEndOf } from './history/damaged-voter.ts';
import { noteResponder } from './history/empty-voter.ts';
import { admitMessage, localStamp, stampMessages } from './history/origin.ts';
import { handleBeginQuorumEpochResponse, pollLeader } from './leader.ts';
import { propose } from './leader-append.ts';
import { endpointsOfLeader } from './leadership.ts';
import { backOff, completeInFlightRequest } from './peers.ts';
import type { RaftCommand, RaftEffect, RaftOptions, RaftPorts, RaftStart } from './raft-command.ts';
import type { RaftRequest, RaftResponse } from './raft-message.ts';
import {
  currentVoters,
  isOnlyVoter,
  isVoter,
  type Raft,
  type Role,
  randomElectionTimeoutMs,
} from './raft-state.ts';
import { onFlushed } from './replicas.ts';
import {
  handleBeginQuorumEpochRequest,
  handleEndQuorumEpochRequest,
  handleEndQuorumEpochResponse,
  pollResigned,
} from './resign.ts';
import { errorResponse } from './responses.ts';
import { forgetTicket, handleFetchRequest, handleFetchSnapshotRequest } from './serve-fetch.ts';
import {
  handleFetchSnapshotResponse,
  onSnapshotInstalled,
  onSnapshotRefused,
} from './snapshot-fetch.ts';
import { amendElection, becomeProspective, becomeUnattached, transition } from './transitions.ts';
import { upgradeKraftVersion } from './voters/kraft-version.ts';
import {
  handleAddVoterRequest,
  handleRemoveVoterRequest,
  handleUpdateVoterRequest,
  onNewVoterApiVersions,
} from './voters/voter-change.ts';
import { newVoterHistory, trimHistory } from './voters/voter-history.ts';
import { handleDescribeQuorumResponse } from './voters/voter-replacement.ts';
import { handleJoinResponse, handleUpdateVoterResponse } from './voters/voter-self-update.ts';

/**
 * The maximum number of role changes in one `poll` call. It leaves a margin over the longest sequence: unattached,
 * prospective, candidate, leader.
 */
const POLLS_MAX = 8;

/** Creates a replica from its persisted state (QuorumState.initialize). */
export function newRaft(
  options: RaftOptions,
  ports: RaftPorts,
  start: RaftStart,
  nowMs: number,
  out: RaftEffect[],
): Raft {
  const { staticVoters, bootstrapServers } = options;
  const servers =
    bootstrapServers.length > 0 ? bootstrapServers : staticVoters.flatMap((v) => v.endpoints);
  const { election } = start;
  const raft: Raft = {
    options: { ...options, bootstrapServers: servers },
    log: ports.log,
    prng: ports.prng,
    voterHistory: newVoterHistory(staticVoters, start.snapshot, start.controls),
    quorumEpoch: election.leaderEpoch,
    votedKey:
      election.votedId === -1
        ? null
        : { id: election.votedId, directoryId: election.votedDirectoryId },
    role: { kind: 'unattached', leaderId: -1, electionDeadlineMs: Infinity },
    election,
    highWatermark: -1,
    peers: new Map(),
    responders: new Map(),
    foreignAtMsByNode: new Map(),
    hadCommittedAtStart: start.hasCommitted || (start.snapshot?.snapshotId.endOffset ?? 0) > 0,
    committedEndOffsetAtStart: start.committedEndOffset,
    formerEnd: start.formerEnd ?? null,
    hasSeenHistory: election.origin !== undefined,
    catchUpOffset: Infinity,
    nextCorrelationId: 1,
    shutDownDeadlineMs: Infinity,
    hasShutDown: false,
    hasLogChanged: false,
    deadlineMs: nowMs,
  };
  assert(raft.log.flushedEndOffset === raft.log.endOffset, 'the log must be flushed at startup');
  startJoining(raft, start, out);
  if (election.leaderEpoch < raft.log.lastEpoch) {
    becomeUnattached(raft, raft.log.lastEpoch, -1, nowMs, out);
  } else {
    transition(raft, raft.quorumEpoch, roleAtStart(raft, nowMs), true, out);
  }
  const { kind } = raft.role;
  if (isOnlyVoter(raft) && kind !== 'candidate' && kind !== 'leader') {
    becomeProspective(raft, nowMs, out);
  }
  poll(raft, nowMs, out);
  stampMessages(raft, out);
  return raft;
}

/** Makes a controller catch up before it counts as a voter if it has an empty disk, or has lost state to a damaged file. */
function startJoining(raft: Raft, start: RaftStart, out: RaftEffect[]): void {
  const { election, options, log } = raft;
  raft.formerEnd = lostEndOf(raft);
  if (!options.canBecomeVoter) return;
  const lost = lossAtStart(raft, start);
  const isEmpty =
    log.endOffset === 0 && (election.leaderEpoch === 0 || election.origin !== undefined);
  if (options.isAlone && isOnlyVoter(raft)) {
    if (isEmpty || election.lost !== undefined)
      raft.election = { ...election, joinState: undefined, lost: undefined };
  } else if (lost !== undefined) {
    amendElection(raft, { joinState: 'catchingUp', lost }, out);
  } else if (isEmpty) {
    // The join state is persisted with the first epoch, which precedes every vote and append.
    raft.election = { ...election, joinState: 'catchingUp' };
  }
}

function roleAtStart(raft: Raft, nowMs: number): Role {
  const { election, options } = raft;
  const { leaderId } = election;
  const electionDeadlineMs = isVoter(raft) ? nowMs + randomElectionTimeoutMs(raft) : Infinity;
  if (leaderId === options.nodeId) {
    // A former leader restarts as resigned: it neither leads this epoch again nor votes in it (KAFKA-10527). A crash
    // may have lost records of the epoch, and different records must not appear at their offsets.
    const others = currentVoters(raft).filter(({ voterId }) => voterId !== options.nodeId);
    const unackedVoterIds = new Set(others.map(({ voterId }) => voterId));
    const deadlineMs = nowMs + randomElectionTimeoutMs(raft);
    return {
      kind: 'resigned',
      electionDeadlineMs: deadlineMs,
      unackedVoterIds,
      preferredSuccessors: [],
    };
  }
  const { votedKey } = raft;
  const isOwnVote =
    votedKey?.id === options.nodeId &&
    (votedKey.directoryId === ZERO_UUID || votedKey.directoryId === options.directoryId);
  if (isOwnVote && leaderId === -1 && isVoter(raft)) {
    const isGrantedByVoter = new Map([[options.nodeId, true]]);
    return { kind: 'candidate', electionDeadlineMs, isGrantedByVoter };
  }
  const leaderEndpoints = endpointsOfLeader(raft, leaderId, []);
  if (leaderId === -1 || leaderEndpoints.length === 0) {
    return { kind: 'unattached', leaderId, electionDeadlineMs };
  }
  return {
    kind: 'follower',
    leaderId,
    leaderEndpoints,
    fetchDeadlineMs: nowMs + options.fetchTimeoutMs,
    hasFetched: false,
    fetchingSnapshot: null,
    updateVoterAtMs: nowMs + options.fetchTimeoutMs,
    hasUpdatedLeader: false,
    sinceMs: nowMs,
    isReplacementDue: false,
  };
}

export function decide(raft: Raft, command: RaftCommand, nowMs: number, out: RaftEffect[]): void {
  if (raft.hasShutDown) return;
  raft.hasLogChanged = false;
  const { role } = raft;
  switch (command.kind) {
    case 'request':
      onRequest(raft, command.ticket, command.listenerName, command.request, nowMs, out);
      break;
    case 'requestGone':
      if (role.kind === 'leader') forgetTicket(role, command.ticket);
      break;
    case 'response':
      onResponse(raft, command, nowMs, out);
      break;
    case 'requestFailed':
      onRequestFailed(raft, command.correlationId, command.reason, nowMs, out);
      break;
    case 'flushed':
      if (role.kind === 'leader') onFlushed(raft, role, out);
      break;
    case 'propose':
      propose(raft, command.leaderEpoch, command.recordCount, command.payload, out);
      break;
    case 'snapshotInstalled':
      onSnapshotInstalled(raft, command.voters, nowMs, out);
      break;
    case 'snapshotRefused':
      onSnapshotRefused(raft);
      break;
    case 'snapshotsChanged':
      trimHistory(raft.voterHistory, raft.log.startOffset);
      break;
    case 'shutDown':
      raft.shutDownDeadlineMs = command.deadlineMs;
      break;
    case 'upgradeKraftVersion':
      upgradeKraftVersion(raft, command, out);
      break;
    case 'electEarly':
      electEarly(raft, nowMs, out);
      break;
    case 'deadline':
      break;
    default:
      unreachable(command);
  }
  if (!raft.hasShutDown) poll(raft, nowMs, out);
  stampMessages(raft, out);
}

/**
 * Performs the work that is due in the current role, such as sending requests and handling timeouts, and repeats if the
 * role changes. Sets `raft.deadlineMs` to the time at which more work is due.
 */
function poll(raft: Raft, nowMs: number, out: RaftEffect[]): void {
  if (nowMs >= raft.shutDownDeadlineMs || canShutDown(raft)) {
    raft.hasShutDown = true;
    raft.deadlineMs = Infinity;
    out.push({ kind: 'shutDown' });
    return;
  }
  for (let i = 0; i < POLLS_MAX; i++) {
    if (raft.hasLogChanged) {
      raft.deadlineMs = nowMs;
      return;
    }
    const { role } = raft;
    raft.deadlineMs = Math.min(pollRole(raft, role, nowMs, out), raft.shutDownDeadlineMs);
    if (raft.role === role && raft.deadlineMs > nowMs) return;
  }
  assert(
    raft.deadlineMs > nowMs || raft.hasLogChanged,
    `polling did not settle in role ${raft.role.kind}`,
  );
}

function pollRole(raft: Raft, role: Role, nowMs: number, out: RaftEffect[]): number {
  switch (role.kind) {
    case 'unattached':
      return pollUnattached(raft, role, nowMs, out);
    case 'prospective':
      return pollProspective(raft, role, nowMs, out);
    case 'candidate':
      return pollCandidate(raft, role, nowMs, out);
    case 'follower':
      return pollFollower(raft, role, nowMs, out);
    case 'leader':
      return pollLeader(raft, role, nowMs, out);
    case 'resigned':
      return pollResigned(raft, role, nowMs, out);
    default:
      return unreachable(role);
  }
}

/**
 * Returns true if a requested shutdown can finish, because another node leads or there is no leadership to hand over.
 */
function canShutDown(raft: Raft): boolean {
  if (raft.shutDownDeadlineMs === Infinity) return false;
  return !isVoter(raft) || isOnlyVoter(raft) || raft.role.kind === 'follower';
}

function onRequest(
  raft: Raft,
  ticket: number,
  listenerName: string,
  request: RaftRequest,
  nowMs: number,
  out: RaftEffect[],
): void {
  const reply = (response: RaftResponse): void => {
    out.push({ kind: 'reply', ticket, response, read: null });
  };
  if (!admitMessage(raft, request, nowMs, out)) {
    const response = errorResponse(raft, listenerName, request, ErrorCode.INCONSISTENT_CLUSTER_ID);
    reply({ ...response, stamp: localStamp(raft) });
    return;
  }
  switch (request.kind) {
    case 'Vote':
      reply(handleVoteRequest(raft, listenerName, request, nowMs, out));
      break;
    case 'BeginQuorumEpoch':
      reply(handleBeginQuorumEpochRequest(raft, listenerName, request, nowMs, out));
      break;
    case 'EndQuorumEpoch':
      reply(handleEndQuorumEpochRequest(raft, listenerName, request, nowMs, out));
      break;
    case 'Fetch':
      handleFetchRequest(raft, ticket, listenerName, request, nowMs, out);
      break;
    case 'FetchSnapshot':
      handleFetchSnapshotRequest(raft, ticket, listenerName, request, nowMs, out);
      break;
    case 'AddRaftVoter':
      handleAddVoterRequest(raft, ticket, request, nowMs, out);
      break;
    case 'RemoveRaftVoter':
      handleRemoveVoterRequest(raft, ticket, request, nowMs, out);
      break;
    case 'UpdateRaftVoter':
      handleUpdateVoterRequest(raft, ticket, listenerName, request, nowMs, out);
      break;
    case 'ApiVersions':
    case 'DescribeQuorum':
      // The host responds to these requests, so they should never reach the Raft core.
      reply(errorResponse(raft, listenerName, request, ErrorCode.INVALID_REQUEST));
      break;
    default:
      unreachable(request);
  }
}

const REDIRECTS: readonly number[] = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
];

type ResponseCommand = Extract<RaftCommand, { readonly kind: 'response' }>;

function onResponse(raft: Raft, command: ResponseCommand, nowMs: number, out: RaftEffect[]): void {
  const expected = completeInFlightRequest(raft, command.correlationId);
  if (expected === null) return;
  const { nodeId, request } = expected;
  const { response } = command;
  if (
    !admitMessage(raft, response, nowMs, out) ||
    response.errorCode === ErrorCode.INCONSISTENT_CLUSTER_ID
  ) {
    onNoResponse(raft, nodeId, nowMs);
    return;
  }
  noteResponder(raft, nodeId, response);
  const { role } = raft;
  const isHandled = dispatchResponse(raft, nodeId, request, command, nowMs, out);
  // While the leader is down, its followers would otherwise redirect each other to it in a busy loop.
  const isFutile = raft.role === role && REDIRECTS.includes(response.errorCode);
  if (!isHandled || isFutile) backOff(raft, nodeId, nowMs);
}

/** Dispatches a response to its handler. Returns false if the caller should back off from the node that sent it. */
function dispatchResponse(
  raft: Raft,
  nodeId: number,
  request: RaftRequest,
  command: ResponseCommand,
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const { response, batches, chunk, correlationId } = command;
  switch (response.kind) {
    case 'Vote':
      return (
        request.kind === 'Vote' && handleVoteResponse(raft, nodeId, request, response, nowMs, out)
      );
    case 'BeginQuorumEpoch':
      return handleBeginQuorumEpochResponse(raft, response, nowMs, out);
    case 'EndQuorumEpoch':
      return handleEndQuorumEpochResponse(raft, nodeId, response, nowMs, out);
    case 'Fetch':
      return (
        request.kind === 'Fetch' &&
        handleFetchResponse(raft, request, response, batches, nowMs, out)
      );
    case 'FetchSnapshot':
      return (
        request.kind === 'FetchSnapshot' &&
        handleFetchSnapshotResponse(raft, request, response, chunk, nowMs, out)
      );
    case 'UpdateRaftVoter':
      return handleUpdateVoterResponse(raft, response, nowMs, out);
    case 'AddRaftVoter':
    case 'RemoveRaftVoter':
      return handleJoinResponse(response);
    case 'DescribeQuorum':
      return handleDescribeQuorumResponse(raft, response, nowMs, out);
    case 'ApiVersions':
      return onNewVoterApiVersions(raft, correlationId, response, nowMs, out);
    default:
      return unreachable(response);
  }
}

function onNoResponse(raft: Raft, nodeId: number, nowMs: number): void {
  backOff(raft, nodeId, nowMs);
  if (raft.role.kind === 'prospective') raft.role.failedIds.add(nodeId);
}

function onRequestFailed(
  raft: Raft,
  correlationId: number,
  reason: 'disconnected' | 'unsupportedVersion' | 'malformed',
  nowMs: number,
  out: RaftEffect[],
): void {
  const expected = completeInFlightRequest(raft, correlationId);
  if (expected === null) return;
  onNoResponse(raft, expected.nodeId, nowMs);
  const { request } = expected;
  if (request.kind === 'ApiVersions') {
    onNewVoterApiVersions(raft, correlationId, null, nowMs, out);
  } else if (request.kind === 'Vote' && reason === 'unsupportedVersion') {
    // A voter without pre-votes cannot be asked for its epoch, so a replica that is catching up does not wait for it.
    raft.responders.set(expected.nodeId, { epoch: 0, isCatchingUp: false, isNotAhead: false });
    onPreVoteUnsupported(raft, nowMs, out);
  } else if (request.kind === 'UpdateRaftVoter' && reason === 'unsupportedVersion') {
    // A leader running Kafka 3.8 or older does not support voter updates, so stop sending them.
    if (raft.role.kind === 'follower') raft.role.hasUpdatedLeader = true;
  }
}
