/**
 * The follower's side of replication, for voters and observers. It fetches from the leader, truncates its log where the
 * two diverge, and fetches a snapshot if it is behind the leader's log start. A voter's next Fetch acknowledges the
 * records of the previous one, so the voter sends it only after they are flushed.
 */

import type { OffsetControlRecord } from './control-record.ts';
import { askForEpochs, endCatchUp, fetcherIdOf, hasCaughtUp } from './history/empty-voter.ts';
import { committedEndOffsetOf, haltForMissingRecords, recordOrigin } from './history/origin.ts';
import { handleCommonResponse } from './leadership.ts';
import { truncationOffset } from './log-position.ts';
import {
  type Destination,
  destinationAt,
  hasRequestInFlight,
  hasTimedOut,
  isBackingOff,
  readyAtMs,
  sendOrWait,
  serversOf,
} from './peers.ts';
import type { RaftEffect } from './raft-command.ts';
import type { EpochEndOffset, FetchRequest, FetchResponse, RaftBatch } from './raft-message.ts';
import {
  type Follower,
  isCatchingUp,
  isVoter,
  type Raft,
  randomFetchTimeoutMs,
  type Unattached,
} from './raft-state.ts';
import { raiseHighWatermark } from './replicas.ts';
import { fetchSnapshotRequest, startSnapshot } from './snapshot-fetch.ts';
import { becomeProspective } from './transitions.ts';
import { applyControlRecords, truncateHistory } from './voters/voter-history.ts';
import { replaceFormerVoter } from './voters/voter-replacement.ts';
import { announceVoter } from './voters/voter-self-update.ts';

const FETCH_MAX_WAIT_MS = 500;

export function pollUnattached(
  raft: Raft,
  role: Unattached,
  nowMs: number,
  out: RaftEffect[],
): number {
  if (isVoter(raft)) {
    if (raft.shutDownDeadlineMs !== Infinity) return Infinity;
    if (nowMs >= role.electionDeadlineMs) {
      becomeProspective(raft, nowMs, out);
      return nowMs;
    }
  }
  return Math.min(role.electionDeadlineMs, fetchFromAny(raft, nowMs, out));
}

export function pollFollower(raft: Raft, role: Follower, nowMs: number, out: RaftEffect[]): number {
  if (raft.shutDownDeadlineMs !== Infinity) return Infinity;
  const isElector = isVoter(raft);
  if (isElector && nowMs >= role.fetchDeadlineMs) {
    becomeProspective(raft, nowMs, out);
    return nowMs;
  }
  const deadlineMs = isElector ? role.fetchDeadlineMs : Infinity;
  // Do not fetch during a snapshot install or a log flush. The `snapshotInstalled` or `flushed` command resumes
  // fetching.
  if (role.fetchingSnapshot?.isInstalling === true || isFlushAwaited(raft)) return deadlineMs;
  const isAnonymous = fetcherIdOf(raft) === -1;
  if (!isAnonymous && hasCaughtUp(raft)) endCatchUp(raft, out);
  replaceFormerVoter(raft, role, nowMs, out);
  const announceAtMs = isAnonymous
    ? askForEpochs(raft, role, nowMs, out)
    : announceVoter(raft, role, nowMs, out);
  const fetchAtMs = fetchFromBestNode(raft, role, nowMs, out);
  return Math.min(deadlineMs, announceAtMs, fetchAtMs);
}

/**
 * Returns true if the next Fetch must wait until the log is flushed. A broker-only node never waits, because it does
 * not count towards a majority.
 */
function isFlushAwaited(raft: Raft): boolean {
  return raft.options.canBecomeVoter && raft.log.flushedEndOffset < raft.log.endOffset;
}

/** Fetches from the leader. If the leader does not respond, tries another node, which may know a newer leader. */
function fetchFromBestNode(raft: Raft, role: Follower, nowMs: number, out: RaftEffect[]): number {
  const { leaderId } = role;
  const leader = destinationAt(raft, leaderId, role.leaderEndpoints);
  if (leader === null) return fetchFromAny(raft, nowMs, out);
  if (hasTimedOut(raft, leaderId, nowMs)) {
    raft.peers.delete(leaderId);
    return fetchFromAny(raft, nowMs, out, leader);
  }
  if (isBackingOff(raft, leaderId, nowMs)) return fetchFromAny(raft, nowMs, out, leader);
  // Keep at most one Fetch in flight: once the records of one response are appended, a second response would be stale.
  if (hasRequestInFlight(raft, nowMs)) return nextResponseAtMs(raft, nowMs);
  const request =
    role.fetchingSnapshot === null
      ? fetchRequest(raft)
      : fetchSnapshotRequest(raft, role.fetchingSnapshot);
  return sendOrWait(raft, leader, request, nowMs, out);
}

/**
 * Sends a Fetch to any bootstrap server or voter that is ready, or to `instead` if none is. Returns the time to poll
 * again.
 */
function fetchFromAny(
  raft: Raft,
  nowMs: number,
  out: RaftEffect[],
  instead: Destination | null = null,
): number {
  if (hasRequestInFlight(raft, nowMs)) return nextResponseAtMs(raft, nowMs);
  const server = readyServer(raft, nowMs);
  const destination = server ?? instead;
  if (destination === null) return nextReadyAtMs(raft, nowMs);
  return sendOrWait(raft, destination, fetchRequest(raft), nowMs, out);
}

/**
 * Returns a bootstrap server or voter that is ready for a request, or null. The choice is random, because it is unknown
 * which ones are up.
 */
function readyServer(raft: Raft, nowMs: number): Destination | null {
  const ready = serversOf(raft).filter(({ nodeId }) => readyAtMs(raft, nodeId, nowMs) <= nowMs);
  return ready.length === 0 ? null : ready[raft.prng.below(ready.length)]!;
}

function nextReadyAtMs(raft: Raft, nowMs: number): number {
  let atMs = Infinity;
  for (const { nodeId } of serversOf(raft)) atMs = Math.min(atMs, readyAtMs(raft, nodeId, nowMs));
  return atMs;
}

function nextResponseAtMs(raft: Raft, nowMs: number): number {
  let atMs = Infinity;
  for (const [nodeId, { correlationId }] of raft.peers) {
    if (correlationId === -1 || hasTimedOut(raft, nodeId, nowMs)) continue;
    atMs = Math.min(atMs, readyAtMs(raft, nodeId, nowMs));
  }
  return atMs;
}

function fetchRequest(raft: Raft): FetchRequest {
  const { clusterId, directoryId, fetchMaxBytes, retryBackoffMs } = raft.options;
  return {
    kind: 'Fetch',
    clusterId,
    replicaId: fetcherIdOf(raft),
    replicaDirectoryId: directoryId,
    currentLeaderEpoch: raft.quorumEpoch,
    fetchOffset: raft.log.endOffset,
    lastFetchedEpoch: raft.log.lastEpoch,
    highWatermark: raft.highWatermark,
    // A long poll would delay the end of the catch-up.
    maxWaitMs: isCatchingUp(raft) ? Math.min(retryBackoffMs, FETCH_MAX_WAIT_MS) : FETCH_MAX_WAIT_MS,
    maxBytes: fetchMaxBytes,
  };
}

/** Handles a Fetch response. Returns false if the caller should back off from the node that sent it. */
export function handleFetchResponse(
  raft: Raft,
  request: FetchRequest,
  response: FetchResponse,
  batches: readonly RaftBatch[],
  nowMs: number,
  out: RaftEffect[],
): boolean {
  const outcome = handleCommonResponse(raft, response, nowMs, out);
  // `handleCommonResponse` has consumed the response. Back off (false) if it failed or this replica still has no
  // leader.
  if (outcome !== 'use') return outcome === 'handled' && raft.role.kind !== 'unattached';
  const { role } = raft;
  if (role.kind !== 'follower' || request.currentLeaderEpoch !== raft.quorumEpoch) return true;
  // The log end has changed since the request was sent, so the response is stale.
  if (request.fetchOffset !== raft.log.endOffset) return true;
  if (response.divergingEpoch !== null) {
    if (!truncate(raft, role, response.divergingEpoch, out)) return false;
  } else if (response.snapshotId !== null) {
    if (!startSnapshot(raft, role, response.snapshotId, out)) return false;
  } else {
    if (!append(raft, response, batches, out)) return false;
    if (request.replicaId >= 0 && response.highWatermark >= 0) {
      raft.catchUpOffset = Math.min(raft.catchUpOffset, response.highWatermark);
    }
  }
  if (response.divergingEpoch === null) recordOrigin(raft, response.stamp, out);
  role.isReplacementDue = true;
  role.hasFetched = true;
  role.fetchDeadlineMs = nowMs + randomFetchTimeoutMs(raft);
  return true;
}

function truncate(
  raft: Raft,
  role: Follower,
  diverging: EpochEndOffset,
  out: RaftEffect[],
): boolean {
  const { log } = raft;
  const endOffset = truncationOffset(log, diverging);
  const { epoch } = diverging;
  if (endOffset >= 0 && endOffset < committedEndOffsetOf(raft)) {
    haltForMissingRecords(raft, role.leaderId, out);
    return false;
  }
  const message = `cannot truncate the log to offset ${endOffset} for epoch ${epoch}`;
  if (endOffset < 0 || endOffset >= log.endOffset) {
    out.push({ kind: 'note', message: `${message}: the log ends at ${log.endOffset}` });
    return false;
  }
  if (log.splitsBatch(endOffset)) {
    // An epoch ends between batches, so only a faulty leader asks for this. The log would lose the start of the batch.
    out.push({ kind: 'note', message: `${message}: it is inside a batch` });
    return false;
  }
  raft.hasLogChanged = true;
  out.push({ kind: 'truncate', endOffset });
  truncateHistory(raft.voterHistory, endOffset);
  return true;
}

function append(
  raft: Raft,
  response: FetchResponse,
  batches: readonly RaftBatch[],
  out: RaftEffect[],
): boolean {
  let { endOffset } = raft.log;
  let epoch = raft.log.lastEpoch;
  const controls: OffsetControlRecord[] = [];
  // A leader that was deposed while it built the response may send batches of its successor (KAFKA-18723).
  const newerAt = batches.findIndex(({ leaderEpoch }) => leaderEpoch > raft.quorumEpoch);
  const known = newerAt < 0 ? batches : batches.slice(0, newerAt);
  for (const batch of known) {
    const isNext = batch.baseOffset === endOffset && batch.lastOffset >= endOffset;
    if (!isNext || batch.leaderEpoch < epoch) {
      out.push({
        kind: 'note',
        message: `rejected the batch at offset ${batch.baseOffset}: its offset or epoch is out of order`,
      });
      return false;
    }
    endOffset = batch.lastOffset + 1;
    epoch = batch.leaderEpoch;
    controls.push(...batch.controls);
  }
  if (known.length > 0) {
    raft.hasLogChanged = true;
    out.push({ kind: 'appendAsFollower', batches: known });
    applyControlRecords(raft.voterHistory, controls);
  }
  if (response.highWatermark >= 0) {
    raiseHighWatermark(raft, Math.min(endOffset, response.highWatermark), out);
  }
  return true;
}
