/**
 * The messages between quorum replicas: Kafka's requests and responses for the single partition of the metadata log,
 * without the enclosing topic and partition lists. Field names match the generated types, and `raft-wire-request.ts`
 * and `raft-wire-response.ts` convert in both directions.
 *
 * Records are passed separately from the messages: the host decodes the batches of a Fetch response, and a reply tells
 * the host which part of the log or snapshot to attach (`raft-command.ts`).
 */

import type { Uuid } from '../../../base/uuid.ts';
import type { OffsetControlRecord } from './control-record.ts';
import type { ReplicaStamp } from './history/replica-stamp.ts';
import type { VoterEndpoint } from './voters/voter-set.ts';

/** Identifies a snapshot. It covers all records below `endOffset`, and `epoch` is the epoch of the last one. */
export type SnapshotId = { readonly endOffset: number; readonly epoch: number };

export type EpochEndOffset = { readonly epoch: number; readonly endOffset: number };

/** One batch of the log as the core sees it. */
export type RaftBatch = {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly leaderEpoch: number;
  /** The batch's control records, of which `KRaftVersion` and `KRaftVoters` matter. Empty for a data batch. */
  readonly controls: readonly OffsetControlRecord[];
  /** An opaque value of the host, which the core hands back when the batch is to be appended. */
  readonly payload: unknown;
};

export type NodeEndpoint = {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
};

/** A Vote request in the shape of version 2. The host may send an older version only if `preVote` is false. */
export type VoteRequest = Stamped & {
  readonly kind: 'Vote';
  readonly clusterId: string | null;
  /** The id of the voter that the request is addressed to, or -1 in version 0. */
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
  readonly replicaEpoch: number;
  readonly replicaId: number;
  readonly replicaDirectoryId: Uuid;
  readonly lastOffsetEpoch: number;
  /** The candidate's log end offset. */
  readonly lastOffset: number;
  readonly preVote: boolean;
};

export type BeginQuorumEpochRequest = {
  readonly kind: 'BeginQuorumEpoch';
  readonly clusterId: string | null;
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The leader's endpoints. Empty in version 0. */
  readonly leaderEndpoints: readonly VoterEndpoint[];
};

export type EndQuorumEpochRequest = {
  readonly kind: 'EndQuorumEpoch';
  readonly clusterId: string | null;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  /** The preferred successors, best first. Version 0 has only node ids, so the directory ids are then zero. */
  readonly preferredCandidates: readonly {
    readonly candidateId: number;
    readonly candidateDirectoryId: Uuid;
  }[];
  /** The leader's endpoints. Empty in version 0. */
  readonly leaderEndpoints: readonly VoterEndpoint[];
};

export type FetchRequest = Stamped & {
  readonly kind: 'Fetch';
  readonly clusterId: string | null;
  /** The fetcher's node id (`replicaState.replicaId` from version 15 on), or -1 for a consumer. */
  readonly replicaId: number;
  /** The fetcher's directory id. It is the zero UUID before version 17. */
  readonly replicaDirectoryId: Uuid;
  readonly currentLeaderEpoch: number;
  readonly fetchOffset: number;
  readonly lastFetchedEpoch: number;
  /** The high watermark that the fetcher knows (KIP-1166), or -1 if it knows none. It is 2^63 - 1 before version 18. */
  readonly highWatermark: number;
  readonly maxWaitMs: number;
  readonly maxBytes: number;
};

export type FetchSnapshotRequest = {
  readonly kind: 'FetchSnapshot';
  readonly clusterId: string | null;
  readonly replicaId: number;
  readonly replicaDirectoryId: Uuid;
  readonly currentLeaderEpoch: number;
  readonly snapshotId: SnapshotId;
  /** The byte position in the snapshot file. */
  readonly position: number;
  readonly maxBytes: number;
};

export type AddRaftVoterRequest = {
  readonly kind: 'AddRaftVoter';
  readonly clusterId: string | null;
  readonly timeoutMs: number;
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
  readonly listeners: readonly VoterEndpoint[];
  readonly ackWhenCommitted: boolean;
};

export type RemoveRaftVoterRequest = {
  readonly kind: 'RemoveRaftVoter';
  readonly clusterId: string | null;
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
};

export type UpdateRaftVoterRequest = {
  readonly kind: 'UpdateRaftVoter';
  readonly clusterId: string | null;
  readonly currentLeaderEpoch: number;
  readonly voterId: number;
  readonly voterDirectoryId: Uuid;
  readonly listeners: readonly VoterEndpoint[];
  readonly kRaftVersionFeature: {
    readonly minSupportedVersion: number;
    readonly maxSupportedVersion: number;
  };
};

/** The ApiVersions request with which the leader asks a prospective new voter which `kraft.version` it supports. */
export type ApiVersionsRequest = { readonly kind: 'ApiVersions' };

/** The request with which a node with a new disk asks the leader whether its former self still fetches. */
type DescribeQuorumRequest = { readonly kind: 'DescribeQuorum' };

/** The messages of Apache Kafka nodes and of tools have no stamp. */
type Stamped = { readonly stamp?: ReplicaStamp };

export type RaftRequest = Stamped &
  (
    | VoteRequest
    | BeginQuorumEpochRequest
    | EndQuorumEpochRequest
    | FetchRequest
    | FetchSnapshotRequest
    | AddRaftVoterRequest
    | RemoveRaftVoterRequest
    | UpdateRaftVoterRequest
    | DescribeQuorumRequest
    | ApiVersionsRequest
  );

/**
 * The fields that most responses share. `errorCode` is the top-level error if there is one, and otherwise the
 * partition's error. `nodeEndpoints` holds the leader's endpoint. If the leader is unknown, it is empty and `leaderId`
 * is -1.
 */
type LeaderInfo = Stamped & {
  readonly errorCode: number;
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly nodeEndpoints: readonly NodeEndpoint[];
};

export type VoteResponse = LeaderInfo & {
  readonly kind: 'Vote';
  readonly voteGranted: boolean;
};

export type BeginQuorumEpochResponse = LeaderInfo & { readonly kind: 'BeginQuorumEpoch' };

export type EndQuorumEpochResponse = LeaderInfo & { readonly kind: 'EndQuorumEpoch' };

export type FetchResponse = LeaderInfo & {
  readonly kind: 'Fetch';
  /** The leader's high watermark, or -1 if it is unknown. */
  readonly highWatermark: number;
  readonly logStartOffset: number;
  /** Where the fetcher's log diverges from the leader's, or null if it does not (epoch -1 on the wire). */
  readonly divergingEpoch: EpochEndOffset | null;
  /**
   * The snapshot that the replica must fetch instead of records, or null if there is none. On the wire, null is encoded
   * as end offset -1 and epoch -1.
   */
  readonly snapshotId: SnapshotId | null;
};

export type FetchSnapshotResponse = LeaderInfo & {
  readonly kind: 'FetchSnapshot';
  readonly snapshotId: SnapshotId;
  /** The total size of the snapshot. */
  readonly sizeBytes: number;
  readonly position: number;
};

export type AddRaftVoterResponse = {
  readonly kind: 'AddRaftVoter';
  readonly errorCode: number;
  readonly errorMessage: string | null;
};

export type RemoveRaftVoterResponse = {
  readonly kind: 'RemoveRaftVoter';
  readonly errorCode: number;
  readonly errorMessage: string | null;
};

export type UpdateRaftVoterResponse = LeaderInfo & { readonly kind: 'UpdateRaftVoter' };

export type ApiVersionsResponse = {
  readonly kind: 'ApiVersions';
  readonly errorCode: number;
  /** The supported range of the `kraft.version` feature. Both ends are 0 if the response does not list it. */
  readonly minSupportedVersion: number;
  readonly maxSupportedVersion: number;
};

export type DescribeQuorumResponse = {
  readonly kind: 'DescribeQuorum';
  readonly errorCode: number;
  readonly voters: readonly {
    readonly replicaId: number;
    readonly replicaDirectoryId: Uuid;
    /** A time on the leader's clock, or -1 if the voter has not fetched from this leader. */
    readonly lastFetchTimestamp: number;
  }[];
};

export type RaftResponse = Stamped &
  (
    | VoteResponse
    | BeginQuorumEpochResponse
    | EndQuorumEpochResponse
    | FetchResponse
    | FetchSnapshotResponse
    | AddRaftVoterResponse
    | RemoveRaftVoterResponse
    | UpdateRaftVoterResponse
    | DescribeQuorumResponse
    | ApiVersionsResponse
  );
