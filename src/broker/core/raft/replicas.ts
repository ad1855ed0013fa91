/**
 * The leader's tracking of replica progress and the high watermark (LeaderState).
 *
 * A record is committed when a majority of the latest voter set has flushed it, and that majority also has at least one
 * record of the leader's own epoch. The leader counts towards the majority only if it is in the voter set.
 */
import { ZERO_UUID } from '../../../base/uuid.ts';
import type { RaftEffect } from './raft-command.ts';
import {
  currentVoters,
  type Leader,
  localKey,
  type Raft,
  type ReplicaState,
} from './raft-state.ts';
import { printReplica, type ReplicaKey } from './voters/voter-set.ts';

/** The check-quorum timeout as a multiple of the fetch timeout. A leader resigns if no majority fetches within it. */
const CHECK_QUORUM_FACTOR = 1.5;
/** An observer that has not fetched for this long is no longer tracked. */
const OBSERVER_SESSION_MS = 300_000;

export function checkQuorumDeadlineMs(raft: Raft, nowMs: number): number {
  return nowMs + raft.options.fetchTimeoutMs * CHECK_QUORUM_FACTOR;
}

export function newReplicaState(key: ReplicaKey): ReplicaState {
  return {
    key,
    endOffset: -1,
    lastFetchAtMs: -1,
    lastCaughtUpAtMs: -1,
    leaderEndOffsetAtFetch: -1,
  };
}

/**
 * Rebuilds the leader's per-voter progress (`voterStates`) from the current voter set. A replica keeps its progress
 * when it changes between voter and observer.
 */
export function updateVoterStates(raft: Raft, leader: Leader): void {
  const former = leader.voterStates;
  const next = new Map<number, ReplicaState>();
  for (const { voterId, voterDirectoryId } of currentVoters(raft)) {
    const key: ReplicaKey = { id: voterId, directoryId: voterDirectoryId };
    const known = findReplica(leader, key);
    next.set(voterId, known === undefined ? newReplicaState(key) : withDirectory(known, key));
    if (known !== undefined) {
      leader.observerStates.delete(printReplica(known.key));
      if (former.get(voterId) === known) former.delete(voterId);
    }
  }
  leader.voterStates = next;
  for (const state of former.values()) leader.observerStates.set(printReplica(state.key), state);
}

/**
 * Returns the replica state with the directory id of `key`, or unchanged if that directory id is unknown. With
 * `kraft.version` 1, the directory id is part of a replica's identity.
 */
function withDirectory(state: ReplicaState, key: ReplicaKey): ReplicaState {
  return key.directoryId === ZERO_UUID ? state : { ...state, key };
}

export function findReplica(leader: Leader, key: ReplicaKey): ReplicaState | undefined {
  const state = leader.voterStates.get(key.id);
  const isAnyDirectory = key.directoryId === ZERO_UUID || state?.key.directoryId === ZERO_UUID;
  if (state !== undefined && (isAnyDirectory || state.key.directoryId === key.directoryId)) {
    return state;
  }
  return leader.observerStates.get(printReplica(key));
}

export function isVoterState(leader: Leader, state: ReplicaState): boolean {
  return leader.voterStates.get(state.key.id) === state;
}

/** Records a fetch, which confirms that the replica has durably stored all records below `fetchOffset`. */
export function noteFetch(
  raft: Raft,
  leader: Leader,
  key: ReplicaKey,
  fetchOffset: number,
  nowMs: number,
  out: RaftEffect[],
): void {
  if (key.id < 0) return;
  const state = replicaStateOf(raft, leader, key, nowMs);
  const leaderEndOffset = raft.log.endOffset;
  if (fetchOffset >= leaderEndOffset) {
    state.lastCaughtUpAtMs = nowMs;
  } else if (fetchOffset >= state.leaderEndOffsetAtFetch && state.lastFetchAtMs >= 0) {
    // The replica now has all records that the leader had at the replica's previous fetch, so it counts as caught up at
    // the time of that fetch.
    state.lastCaughtUpAtMs = Math.max(state.lastCaughtUpAtMs, state.lastFetchAtMs);
  }
  state.leaderEndOffsetAtFetch = leaderEndOffset;
  state.lastFetchAtMs = nowMs;
  state.endOffset = fetchOffset;
  noteContact(raft, leader, key, nowMs);
  if (isVoterState(leader, state)) advanceHighWatermark(raft, leader, out);
}

function replicaStateOf(raft: Raft, leader: Leader, key: ReplicaKey, nowMs: number): ReplicaState {
  const known = findReplica(leader, key);
  if (known !== undefined) return known;
  for (const [name, state] of leader.observerStates) {
    if (!isActiveObserver(raft, state, nowMs)) leader.observerStates.delete(name);
  }
  const state = newReplicaState(key);
  leader.observerStates.set(printReplica(key), state);
  return state;
}

/**
 * Returns true if the observer fetched recently. A leader that is removing itself never fetches, but counts as active.
 */
export function isActiveObserver(raft: Raft, state: ReplicaState, nowMs: number): boolean {
  const isOwn = state.key.id === raft.options.nodeId;
  return isOwn || nowMs - state.lastFetchAtMs < OBSERVER_SESSION_MS;
}

/**
 * Records a request from a voter, which shows that the voter still follows this leader. Resets the check-quorum timer
 * once a majority of the voters has been heard from.
 */
export function noteContact(raft: Raft, leader: Leader, key: ReplicaKey, nowMs: number): void {
  const state = findReplica(leader, key);
  if (state !== undefined && isVoterState(leader, state)) leader.fetchedVoterIds.add(key.id);
  const voterCount = leader.voterStates.size;
  const isOwnCounted = leader.voterStates.has(raft.options.nodeId);
  const needed = Math.floor(voterCount / 2) + 1 - (isOwnCounted ? 1 : 0);
  if (leader.fetchedVoterIds.size < needed) return;
  leader.fetchedVoterIds.clear();
  leader.checkQuorumDeadlineMs = checkQuorumDeadlineMs(raft, nowMs);
}

export function onFlushed(raft: Raft, leader: Leader, out: RaftEffect[]): void {
  const own = findReplica(leader, localKey(raft));
  if (own === undefined) return;
  own.endOffset = raft.log.flushedEndOffset;
  advanceHighWatermark(raft, leader, out);
}

function advanceHighWatermark(raft: Raft, leader: Leader, out: RaftEffect[]): void {
  const endOffsets = [...leader.voterStates.values()].map(({ endOffset }) => endOffset);
  endOffsets.sort((a, b) => b - a);
  const majorityEndOffset = endOffsets[Math.floor(endOffsets.length / 2)] ?? -1;
  // Do not advance the high watermark until a majority has a record of this epoch: a later leader could still truncate
  // the older records.
  if (majorityEndOffset <= leader.epochStartOffset) return;
  if (majorityEndOffset <= leader.highWatermark) return;
  leader.highWatermark = majorityEndOffset;
  raiseHighWatermark(raft, majorityEndOffset, out);
}

export function raiseHighWatermark(raft: Raft, offset: number, out: RaftEffect[]): void {
  if (offset <= raft.highWatermark) return;
  raft.highWatermark = offset;
  out.push({ kind: 'highWatermark', offset });
}
