/**
 * The state of one quorum replica, apart from its log. Only the log, the snapshots and `election` (the `quorum-state`
 * file) must survive a crash; everything else may be lost.
 *
 * A role is valid for one epoch. Observer is not a role: a replica is an observer while the latest voter set in its log
 * does not contain it, and it follows the leader like any other replica.
 */
import type { Prng } from '../../../base/prng.ts';
import type { ElectionState } from './election-state.ts';
import type { RaftLogView, RaftOptions } from './raft-command.ts';
import type { EpochEndOffset, FetchRequest, RaftRequest, SnapshotId } from './raft-message.ts';
import { lastVoterSet, type VoterHistory } from './voters/voter-history.ts';
import {
  isVoterIn,
  type ReplicaKey,
  SUPPORTED_KRAFT_VERSIONS,
  type Voter,
  type VoterEndpoint,
} from './voters/voter-set.ts';

/** The role of a replica that knows no leader that it can fetch from. */
export type Unattached = {
  readonly kind: 'unattached';
  /** The leader's id, or -1 if it is unknown. An unattached replica may know the leader's id but not its endpoints. */
  readonly leaderId: number;
  /** The time at which the replica starts a pre-vote. It is `Infinity` for an observer. */
  readonly electionDeadlineMs: number;
};

/** The role of a voter that runs a pre-vote, without bumping the epoch (KIP-996). */
export type Prospective = {
  readonly kind: 'prospective';
  /** The leader that the replica lost contact with, or -1 if there was none. */
  readonly leaderId: number;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  readonly electionDeadlineMs: number;
  readonly isGrantedByVoter: Map<number, boolean>;
  /** Whether the pre-vote began at startup (`electEarly`), and not because of a timeout. */
  readonly isEarly: boolean;
  /** The peers to which a request has failed since the last pre-vote arrived. */
  readonly failedIds: Set<number>;
};

export type Candidate = {
  readonly kind: 'candidate';
  readonly electionDeadlineMs: number;
  readonly isGrantedByVoter: Map<number, boolean>;
};

export type Follower = {
  readonly kind: 'follower';
  readonly leaderId: number;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  fetchDeadlineMs: number;
  /** True once a fetch from this leader has succeeded. The follower then rejects pre-votes. */
  hasFetched: boolean;
  fetchingSnapshot: FetchingSnapshot | null;
  /** The next time to check whether the leader needs a voter update or an auto-join request from this replica. */
  updateVoterAtMs: number;
  /** With `kraft.version` 0: true once the leader has received this voter's UpdateRaftVoter in this epoch. */
  hasUpdatedLeader: boolean;
  /** The time at which the replica began to follow this leader. */
  readonly sinceMs: number;
  /** Set by each successful Fetch, so that the steps of a voter replacement alternate with fetches. */
  isReplacementDue: boolean;
};

export type FetchingSnapshot = {
  readonly snapshotId: SnapshotId;
  position: number;
  /** True once the snapshot is fully downloaded and the host is installing it. */
  isInstalling: boolean;
};

/** The replication progress that the leader tracks for a replica, including itself. */
export type ReplicaState = {
  readonly key: ReplicaKey;
  /** The replica's log end offset, or -1 before its first fetch. For the leader itself, the flushed end offset. */
  endOffset: number;
  lastFetchAtMs: number;
  lastCaughtUpAtMs: number;
  /** The leader's log end offset at the time of the replica's last fetch. */
  leaderEndOffsetAtFetch: number;
};

/** A Fetch that is waiting for records or a new high watermark (a delayed operation in Kafka's purgatory). */
export type ParkedFetch = {
  readonly ticket: number;
  readonly listenerName: string;
  readonly request: FetchRequest;
  /**
   * The high watermark that the fetcher knows. When the leader's high watermark exceeds it, the Fetch completes even
   * without records.
   */
  readonly knownHighWatermark: number;
  readonly deadlineMs: number;
};

/** An AddRaftVoter or RemoveRaftVoter request in progress. There is at most one at a time. */
export type VoterChange = {
  readonly kind: 'add' | 'remove';
  readonly ticket: number;
  readonly deadlineMs: number;
  readonly voter: Voter;
  readonly ackWhenCommitted: boolean;
  /** The correlation id of the ApiVersions request to the new voter, or -1 if none is in flight. */
  readonly correlationId: number;
  /** The offset of the record with the new voter set, or -1 if it is not appended yet. */
  readonly offset: number;
};

export type Leader = {
  readonly kind: 'leader';
  /**
   * The offset of this leader's LeaderChange record. The high watermark advances only once a majority has that record.
   */
  readonly epochStartOffset: number;
  /** The high watermark, or -1 until a record of this epoch is committed. Voter changes are safe only after that. */
  highWatermark: number;
  /** The progress of each voter in the latest voter set, by node id. */
  voterStates: Map<number, ReplicaState>;
  /** The progress of each observer, keyed by `printReplica`. */
  readonly observerStates: Map<string, ReplicaState>;
  readonly fetchedVoterIds: Set<number>;
  /** The voters whose latest Fetch said that they are still catching up from an empty disk. */
  readonly catchingUpIds: Set<number>;
  checkQuorumDeadlineMs: number;
  beginQuorumEpochAtMs: number;
  parkedFetches: ParkedFetch[];
  voterChange: VoterChange | null;
  /** The latest unconfirmed update of each voter that has moved, by node id, with the ApiVersions request that checks it. */
  readonly movedVoters: Map<number, { readonly voter: Voter; readonly correlationId: number }>;
  isResignRequested: boolean;
  /** With `kraft.version` 0: the voters as they reported themselves in UpdateRaftVoter, kept for the upgrade to 1. */
  volatileVoters: readonly Voter[];
};

/** The role of a former leader of this epoch. It must neither lead nor vote in the epoch again. */
export type Resigned = {
  readonly kind: 'resigned';
  readonly electionDeadlineMs: number;
  readonly unackedVoterIds: Set<number>;
  readonly preferredSuccessors: readonly ReplicaKey[];
};

export type Role = Unattached | Prospective | Candidate | Follower | Leader | Resigned;

/** The request state for another node: the request in flight and the backoff. */
export type Peer = {
  /** The correlation id of the request in flight, or -1 if there is none. */
  correlationId: number;
  sentAtMs: number;
  request: RaftRequest | null;
  backoffEndMs: number;
};

/** What a voter's latest response has said about it. */
type Responder = {
  readonly epoch: number;
  readonly isCatchingUp: boolean;
  /** Whether its log is known to be no more complete than this replica's. */
  readonly isNotAhead: boolean;
  /** Whether the node has another directory than the voter set says, so that the voter's log is gone. */
  readonly isReplaced?: boolean;
};

export type Raft = {
  readonly options: RaftOptions;
  readonly log: RaftLogView;
  readonly prng: Prng;
  readonly voterHistory: VoterHistory;
  quorumEpoch: number;
  /** The replica that this one voted for in `quorumEpoch`, or null. */
  votedKey: ReplicaKey | null;
  role: Role;
  /** The election state that was last persisted. */
  election: ElectionState;
  /** The highest committed end offset that this replica knows, or -1 if it has learned none since startup. */
  highWatermark: number;
  readonly peers: Map<number, Peer>;
  /** The voters that have responded since startup, by node id. */
  readonly responders: Map<number, Responder>;
  /** The controllers whose latest message was from another history, with its time. */
  readonly foreignAtMsByNode: Map<number, number>;
  readonly hadCommittedAtStart: boolean;
  /** `RaftStart.committedEndOffset`. It is only evidence against another history, and is never used as a high watermark. */
  readonly committedEndOffsetAtStart: number;
  /** `RaftStart.formerEnd` if the log ended before it at startup, and otherwise null (`damaged-voter.ts`). */
  formerEnd: EpochEndOffset | null;
  /** Whether this cluster is known to have committed metadata, here or on a peer. */
  hasSeenHistory: boolean;
  /**
   * The first high watermark that a leader sent after it had recorded this replica's position, or `Infinity`. While the
   * replica is catching up, it must be from the current epoch's leader.
   */
  catchUpOffset: number;
  nextCorrelationId: number;
  /** The deadline of a requested shutdown, or `Infinity` if none was requested. */
  shutDownDeadlineMs: number;
  hasShutDown: boolean;
  /**
   * True if the current `decide` call has emitted an effect that changes the log. The host has not executed that effect
   * yet, so `log` is stale and must not be read.
   */
  hasLogChanged: boolean;
  /** The time at which the host must next call `decide`. */
  deadlineMs: number;
};

export function localKey(raft: Raft): ReplicaKey {
  return { id: raft.options.nodeId, directoryId: raft.options.directoryId };
}

/** Returns this node's own entry for a voter set. */
export function localVoter(raft: Raft): Voter {
  return {
    voterId: raft.options.nodeId,
    voterDirectoryId: raft.options.directoryId,
    endpoints: raft.options.listeners,
    kRaftVersionFeature: SUPPORTED_KRAFT_VERSIONS,
  };
}

export function currentVoters(raft: Raft): readonly Voter[] {
  return lastVoterSet(raft.voterHistory).voters;
}

export function hasClusterIdMismatch(raft: Raft, clusterId: string | null): boolean {
  return clusterId !== null && clusterId !== raft.options.clusterId;
}

export function otherVoters(raft: Raft): Voter[] {
  return currentVoters(raft).filter(({ voterId }) => voterId !== raft.options.nodeId);
}

export function isCatchingUp(raft: Raft): boolean {
  return raft.election.joinState === 'catchingUp';
}

/** Returns whether this replica leads, or has fetched from the leader within the fetch timeout. */
export function hasLiveLeader({ role }: Raft, nowMs: number): boolean {
  if (role.kind !== 'follower') return role.kind === 'leader';
  return role.hasFetched && nowMs < role.fetchDeadlineMs;
}

export function kraftVersionOf(raft: Raft): number {
  return lastVoterSet(raft.voterHistory).kraftVersion;
}

export function isVoter(raft: Raft): boolean {
  return raft.options.canBecomeVoter && isVoterIn(currentVoters(raft), localKey(raft));
}

export function isOnlyVoter(raft: Raft): boolean {
  return isVoter(raft) && currentVoters(raft).length === 1;
}

/** Returns the leader of the current epoch, or -1 if it is unknown. A resigned leader still counts as the leader. */
export function knownLeaderId(raft: Raft): number {
  const { role } = raft;
  switch (role.kind) {
    case 'leader':
    case 'resigned':
      return raft.options.nodeId;
    case 'candidate':
      return -1;
    default:
      return role.leaderId;
  }
}

export function knownLeaderEndpoints(raft: Raft): readonly VoterEndpoint[] {
  const { role } = raft;
  switch (role.kind) {
    case 'leader':
    case 'resigned':
      return raft.options.listeners;
    case 'follower':
    case 'prospective':
      return role.leaderEndpoints;
    default:
      return [];
  }
}

/**
 * The maximum jitter of the fetch timeout is the timeout divided by this number. A tenth leaves time for two elections
 * at a network latency of tens of milliseconds.
 */
const FETCH_JITTER_DIVISOR = 10;

/** Returns a random election timeout between one and two times the configured value, as Kafka does. */
export function randomElectionTimeoutMs(raft: Raft): number {
  const { electionTimeoutMs } = raft.options;
  return electionTimeoutMs + raft.prng.below(electionTimeoutMs);
}

/**
 * Returns the fetch timeout plus random jitter. All followers get a failed leader's last response at the same moment.
 * Without jitter they would time out together, each vote for itself, and lose a whole election timeout.
 */
export function randomFetchTimeoutMs(raft: Raft): number {
  const { fetchTimeoutMs } = raft.options;
  return fetchTimeoutMs + raft.prng.below(Math.ceil(fetchTimeoutMs / FETCH_JITTER_DIVISOR));
}
