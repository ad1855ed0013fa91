/**
 * The interface between the Raft core and its host: the host's inputs (`RaftCommand`), the actions that the core asks
 * for (`RaftEffect`), and the core's read-only view of the log (`RaftLogView`).
 *
 * The host passes one command at a time to `decide(raft, command, nowMs, out)` and executes all of `out`, in order,
 * before the next command. It keeps sending `deadline` commands while `raft.deadlineMs` is not in the future. The
 * safety of the protocol depends on the order of effects:
 *
 * - `persistElection` precedes any reply, request or append that relies on it. It must be durable before the next
 *   effect is executed.
 * - After `truncate`, `appendAsLeader` and `appendAsFollower`, the log view must show the result immediately, even if
 *   it is not written yet. The host reports durability later with `flushed`.
 *
 * A crash between any two effects is safe.
 */

import type { Prng } from '../../../base/prng.ts';
import type { Uuid } from '../../../base/uuid.ts';
import type { ControlRecord, OffsetControlRecord } from './control-record.ts';
import type { ElectionState } from './election-state.ts';
import type { Origin, RecordMark } from './history/replica-stamp.ts';
import type {
  EpochEndOffset,
  RaftBatch,
  RaftRequest,
  RaftResponse,
  SnapshotId,
} from './raft-message.ts';
import type { Voter, VoterEndpoint } from './voters/voter-set.ts';

export type RaftOptions = {
  readonly clusterId: string;
  readonly nodeId: number;
  /** The directory id of the metadata log directory. */
  readonly directoryId: Uuid;
  /** True if `process.roles` includes `controller`. Other nodes are always observers. */
  readonly canBecomeVoter: boolean;
  /** This node's controller endpoints, in the order of `controller.listener.names`. Empty on a broker-only node. */
  readonly listeners: readonly VoterEndpoint[];
  /** The first entry of `controller.listener.names`: the listener used to connect to controllers. */
  readonly listenerName: string;
  /** `controller.quorum.voters`, with zero directory ids. Empty if the voters are defined by the log. */
  readonly staticVoters: readonly Voter[];
  /**
   * `controller.quorum.bootstrap.servers`; endpoint names are unused. If empty, the static voters' endpoints are used.
   */
  readonly bootstrapServers: readonly VoterEndpoint[];
  readonly electionTimeoutMs: number;
  readonly electionBackoffMaxMs: number;
  readonly fetchTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly retryBackoffMs: number;
  /** `controller.quorum.fetch.max.bytes`: the maximum size of the records that one Fetch request asks for. */
  readonly fetchMaxBytes: number;
  /** `controller.quorum.fetch.snapshot.max.bytes`: the maximum size of the chunk that one FetchSnapshot asks for. */
  readonly fetchSnapshotMaxBytes: number;
  /** `controller.quorum.auto.join.enable`: if true, a controller that is not a voter asks the leader to add it. */
  readonly autoJoin: boolean;
  /** `odradek.quorum.bootstrap.unanimous`: if true, the first election needs all voters. */
  readonly bootstrapsUnanimously: boolean;
  /** `odradek.quorum.static.endpoints`: if true, the endpoints of `staticVoters` override those in the log. */
  readonly usesStaticEndpoints?: boolean;
  /** True if the configuration names no other controller. */
  readonly isAlone: boolean;
};

/**
 * The metadata log with all effects so far applied. `endOffset` is exclusive and includes records that are appended but
 * not yet written.
 */
export interface RaftLogView {
  readonly startOffset: number;
  readonly endOffset: number;
  /**
   * The offset below which all records in the log are flushed to disk. After a truncation, new records count as flushed
   * only after a new flush, even if their offsets had been flushed before.
   */
  readonly flushedEndOffset: number;
  /** The epoch of the last record, or of the latest snapshot if the log is empty, or 0 if there is neither. */
  readonly lastEpoch: number;
  /** The origin as far as the log and its snapshots show it, or null if they are empty. */
  readonly origin: Origin | null;
  /**
   * Returns the largest epoch in the log that is not above `leaderEpoch`, and its end offset. If all epochs are above
   * it, returns those of the snapshot at the log start, or epoch 0 and offset 0 (KafkaRaftLog.endOffsetForEpoch).
   */
  endOffsetForEpoch(leaderEpoch: number): EpochEndOffset;
  /** Returns whether an uncommitted batch has records both before `offset` and at it. */
  splitsBatch(offset: number): boolean;
  /** Returns the mark of the record at `offset`, or null if the offset is outside the log or cannot be read. */
  markAt(offset: number): RecordMark | null;
  readonly latestSnapshotId: SnapshotId | null;
  readonly earliestSnapshotId: SnapshotId | null;
  /** Returns the size of the snapshot, or -1 if it does not exist. */
  snapshotSizeBytes(snapshotId: SnapshotId): number;
}

/** The state that the host loaded from disk. The whole log must be flushed before `newRaft` is called. */
export type RaftStart = {
  readonly election: ElectionState;
  /** The voters of the latest snapshot, or null if there is no snapshot. */
  readonly snapshot: SnapshotVoters | null;
  /** The `KRaftVersion` and `KRaftVoters` records in the log after that snapshot, in order. */
  readonly controls: readonly OffsetControlRecord[];
  /** Whether the content of the log proves that its first batch is committed. */
  readonly hasCommitted: boolean;
  /** An offset below which the log is known to be committed, or 0. The replica halts rather than truncate below it. */
  readonly committedEndOffset: number;
  /** A position up to which the log was flushed. If the log ends before it, a damaged file has cost it records. */
  readonly formerEnd?: EpochEndOffset | null;
  /** Whether `election` is a substitute for a damaged or missing file. */
  readonly hasLostVotes?: boolean;
};

/** The voter set stored in a snapshot. `voters` is null if the snapshot has none. */
export type SnapshotVoters = {
  readonly snapshotId: SnapshotId;
  readonly kraftVersion: number;
  readonly voters: readonly Voter[] | null;
};

export type RaftPorts = { readonly log: RaftLogView; readonly prng: Prng };

export type RaftCommand =
  /** A request arrived on the named listener. The core responds with a `reply` effect that has the same ticket. */
  | {
      readonly kind: 'request';
      readonly ticket: number;
      readonly listenerName: string;
      readonly request: RaftRequest;
    }
  /**
   * The sender of the request with this ticket has disconnected. If the request is a waiting Fetch, the core drops it.
   */
  | { readonly kind: 'requestGone'; readonly ticket: number }
  | {
      readonly kind: 'response';
      readonly correlationId: number;
      readonly response: RaftResponse;
      /** For a Fetch response: all complete, valid batches in its records. */
      readonly batches: readonly RaftBatch[];
      /** For a FetchSnapshot response: the bytes, which the core hands back in `writeSnapshotChunk`. */
      readonly chunk: { readonly sizeBytes: number; readonly payload: unknown } | null;
    }
  /**
   * A request failed without a response. `unsupportedVersion`: the peer does not support the API or the required
   * version (a pre-vote needs Vote version 2). `malformed`: the response could not be decoded.
   */
  | {
      readonly kind: 'requestFailed';
      readonly correlationId: number;
      readonly reason: 'disconnected' | 'unsupportedVersion' | 'malformed';
    }
  /** `log.flushedEndOffset` has advanced. */
  | { readonly kind: 'flushed' }
  /**
   * Proposes records, which is allowed only while this node leads `leaderEpoch` (see `leaderEpochOf`). The records get
   * consecutive offsets starting at `log.endOffset`, and the same `decide` call emits an `appendAsLeader` effect for
   * them.
   */
  | {
      readonly kind: 'propose';
      readonly leaderEpoch: number;
      readonly recordCount: number;
      readonly payload: unknown;
    }
  /** `installSnapshot` succeeded: the snapshot is in place, and the log is empty and starts at its end offset. */
  | { readonly kind: 'snapshotInstalled'; readonly voters: SnapshotVoters }
  /** `installSnapshot` failed: the snapshot was corrupt and has been deleted. It will be fetched again. */
  | { readonly kind: 'snapshotRefused'; readonly snapshotId: SnapshotId }
  /**
   * The host wrote a snapshot, or deleted snapshots and the log before them. The core discards the voter history before
   * the log start offset.
   */
  | { readonly kind: 'snapshotsChanged' }
  /**
   * Starts a graceful shutdown and resigns any leadership. The `shutDown` effect follows no later than the deadline.
   */
  | { readonly kind: 'shutDown'; readonly deadlineMs: number }
  /** UpdateFeatures for `kraft.version` on the active controller. The result is a `featureUpgraded` effect. */
  | {
      readonly kind: 'upgradeKraftVersion';
      readonly ticket: number;
      readonly leaderEpoch: number;
      readonly kraftVersion: number;
      readonly validateOnly: boolean;
    }
  /** The node has just started, so the quorum may have no leader. See `electEarly`. */
  | { readonly kind: 'electEarly' }
  /** The time in `raft.deadlineMs` has been reached. */
  | { readonly kind: 'deadline' };

export type RaftEffect =
  /**
   * Persists the election state durably before the next effect. The fields are the arguments of `encodeElectionState`.
   */
  | {
      readonly kind: 'persistElection';
      readonly election: ElectionState;
      readonly kraftVersion: number;
      readonly voterIds: readonly number[];
    }
  /**
   * Appends one batch as the leader: `controls` for a control batch, otherwise the proposed `payload`. The host must
   * flush it, possibly grouped with other appends, and then send `flushed`.
   */
  | {
      readonly kind: 'appendAsLeader';
      readonly baseOffset: number;
      readonly leaderEpoch: number;
      readonly controls: readonly ControlRecord[] | null;
      readonly payload: unknown;
    }
  /**
   * Appends batches fetched from the leader, keeping their offsets. The host must flush them and then send `flushed`.
   */
  | { readonly kind: 'appendAsFollower'; readonly batches: readonly RaftBatch[] }
  /** Removes all records from `endOffset` on. They were never committed. */
  | { readonly kind: 'truncate'; readonly endOffset: number }
  | {
      readonly kind: 'send';
      readonly correlationId: number;
      /** The destination's node id. It is negative for a bootstrap server, whose id is unknown. */
      readonly nodeId: number;
      readonly host: string;
      readonly port: number;
      readonly request: RaftRequest;
    }
  /**
   * Sends a response, to which the host attaches the data that `read` describes.
   *
   * For Fetch, the data is the records from `offset` up to the log end, limited to `maxBytes` but at least one batch.
   * If the host cannot read them immediately, it resubmits the request later. For FetchSnapshot, the data is up to
   * `maxBytes` of the snapshot, starting at `position`.
   */
  | {
      readonly kind: 'reply';
      readonly ticket: number;
      readonly response: RaftResponse;
      readonly read: RaftRead | null;
    }
  /** Writes a chunk to the partial file of the snapshot. Position 0 restarts the file. */
  | {
      readonly kind: 'writeSnapshotChunk';
      readonly snapshotId: SnapshotId;
      readonly position: number;
      readonly payload: unknown;
    }
  /**
   * The snapshot is complete: the host validates it, moves it into place durably, then empties the log so that it
   * starts at the snapshot's end offset. The very next command must be `snapshotInstalled` or `snapshotRefused`.
   */
  | { readonly kind: 'installSnapshot'; readonly snapshotId: SnapshotId }
  /** All records below `offset` are committed. The offset never decreases. */
  | { readonly kind: 'highWatermark'; readonly offset: number }
  /**
   * The leader or the epoch has changed; `leaderId` is -1 if the leader is unknown. If this node is the leader, the
   * controller may become active once the record at `epochStartOffset` is committed and applied. Otherwise
   * `epochStartOffset` is -1.
   */
  | {
      readonly kind: 'leaderChanged';
      readonly leaderId: number;
      readonly leaderEpoch: number;
      readonly epochStartOffset: number;
    }
  | {
      readonly kind: 'featureUpgraded';
      readonly ticket: number;
      readonly errorCode: number;
      readonly errorMessage: string | null;
    }
  /** The shutdown is complete: the host may stop, and no further effects follow. */
  | { readonly kind: 'shutDown' }
  /** The quorum has another metadata history. The host must stop the node without changing its data. */
  | { readonly kind: 'halt'; readonly reason: string }
  /** A message for the broker's log output. */
  | { readonly kind: 'note'; readonly message: string };

export type RaftRead =
  | { readonly kind: 'log'; readonly offset: number; readonly maxBytes: number }
  | {
      readonly kind: 'snapshot';
      readonly snapshotId: SnapshotId;
      readonly position: number;
      readonly maxBytes: number;
    };
