/**
 * Converts between the core's requests and Kafka's wire requests, adding or removing the topic and partition lists. A
 * request for anything but partition 0 of the metadata log converts to null.
 */

import { assert, unreachable } from '../../../base/assert.ts';
import { CLUSTER_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { METADATA_TOPIC_ID, ZERO_UUID } from '../../../base/uuid.ts';
import type { Api } from '../../../protocol/api.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import {
  FIRST_FETCH_WITH_REPLICA_STATE,
  FIRST_FETCH_WITH_TOPIC_IDS,
} from '../../../protocol/first-versions.ts';
import {
  type AddRaftVoterRequest,
  addRaftVoter,
} from '../../../protocol/generated/add-raft-voter.ts';
import { apiVersions } from '../../../protocol/generated/api-versions.ts';
import {
  type BeginQuorumEpochRequest,
  beginQuorumEpoch,
} from '../../../protocol/generated/begin-quorum-epoch.ts';
import { describeQuorum } from '../../../protocol/generated/describe-quorum.ts';
import {
  type EndQuorumEpochRequest,
  endQuorumEpoch,
} from '../../../protocol/generated/end-quorum-epoch.ts';
import { type FetchRequest, fetch } from '../../../protocol/generated/fetch.ts';
import {
  type FetchSnapshotRequest,
  fetchSnapshot,
} from '../../../protocol/generated/fetch-snapshot.ts';
import {
  type RemoveRaftVoterRequest,
  removeRaftVoter,
} from '../../../protocol/generated/remove-raft-voter.ts';
import {
  type UpdateRaftVoterRequest,
  updateRaftVoter,
} from '../../../protocol/generated/update-raft-voter.ts';
import {
  type VoteRequest,
  type VoteRequestPartitionData,
  vote,
} from '../../../protocol/generated/vote.ts';
import { NODE_SOFTWARE } from '../../../protocol/node-software.ts';
import { withExtension, withStamp } from './history/replica-stamp.ts';
import type { RaftRequest } from './raft-message.ts';

export type WireRequest = {
  readonly api: Api<object, object>;
  readonly request: object;
  /** The lowest API version that can express this request. */
  readonly minVersion: number;
};

/** The first version of Vote that supports pre-votes (KIP-996). */
const FIRST_VOTE_WITH_PRE_VOTE = 2;
/** The first version of EndQuorumEpoch that names successors with their directories (KIP-853). */
const FIRST_END_EPOCH_WITH_CANDIDATES = 1;
const NAME = CLUSTER_METADATA_TOPIC_NAME;

export function toWireRequest({ stamp, ...request }: RaftRequest): WireRequest {
  const converted = toKafkaRequest(request);
  return { ...converted, request: withExtension(converted.request, stamp) };
}

function toKafkaRequest(request: RaftRequest): WireRequest {
  switch (request.kind) {
    case 'Vote':
      return { ...wire(vote, toVote(request)), minVersion: minVoteVersion(request) };
    case 'BeginQuorumEpoch':
      return wire(beginQuorumEpoch, toBeginQuorumEpoch(request));
    case 'EndQuorumEpoch':
      return wire(endQuorumEpoch, toEndQuorumEpoch(request));
    case 'Fetch':
      return wire(fetch, toFetch(request));
    case 'FetchSnapshot':
      return wire(fetchSnapshot, toFetchSnapshot(request));
    case 'AddRaftVoter':
    case 'UpdateRaftVoter': {
      const { kind, ...rest } = request;
      const listeners = rest.listeners.map((listener) => ({ ...listener }));
      return wire(kind === 'AddRaftVoter' ? addRaftVoter : updateRaftVoter, { ...rest, listeners });
    }
    case 'RemoveRaftVoter': {
      const { kind: _, ...rest } = request;
      return wire(removeRaftVoter, rest);
    }
    case 'DescribeQuorum':
      return wire(describeQuorum, {
        topics: [{ topicName: NAME, partitions: [{ partitionIndex: 0 }] }],
      });
    case 'ApiVersions':
      return wire(apiVersions, NODE_SOFTWARE);
    default:
      return unreachable(request);
  }
}

function wire(api: WireRequest['api'], request: object): WireRequest {
  return { api, request, minVersion: 0 };
}

type Of<Kind extends RaftRequest['kind']> = Extract<RaftRequest, { readonly kind: Kind }>;

function minVoteVersion({ preVote }: Of<'Vote'>): number {
  return preVote ? FIRST_VOTE_WITH_PRE_VOTE : 0;
}

function toVote(request: Of<'Vote'>): VoteRequest {
  const { kind: _, clusterId, voterId, ...partition } = request;
  const partitions = [{ partitionIndex: 0, ...partition }];
  return { clusterId, voterId, topics: [{ topicName: NAME, partitions }] };
}

function toBeginQuorumEpoch(request: Of<'BeginQuorumEpoch'>): BeginQuorumEpochRequest {
  const { clusterId, voterId, voterDirectoryId, leaderId, leaderEpoch } = request;
  const partitions = [{ partitionIndex: 0, voterDirectoryId, leaderId, leaderEpoch }];
  const leaderEndpoints = request.leaderEndpoints.map((endpoint) => ({ ...endpoint }));
  return { clusterId, voterId, topics: [{ topicName: NAME, partitions }], leaderEndpoints };
}

function toEndQuorumEpoch(request: Of<'EndQuorumEpoch'>): EndQuorumEpochRequest {
  const { clusterId, leaderId, leaderEpoch } = request;
  const preferredCandidates = request.preferredCandidates.map((it) => ({ ...it }));
  const preferredSuccessors = preferredCandidates.map(({ candidateId }) => candidateId);
  const partition = {
    partitionIndex: 0,
    leaderId,
    leaderEpoch,
    preferredSuccessors,
    preferredCandidates,
  };
  const leaderEndpoints = request.leaderEndpoints.map((endpoint) => ({ ...endpoint }));
  return { clusterId, topics: [{ topicName: NAME, partitions: [partition] }], leaderEndpoints };
}

function toFetch(request: Of<'Fetch'>): FetchRequest {
  const { clusterId, replicaId, maxWaitMs, maxBytes } = request;
  const partition = {
    partition: 0,
    currentLeaderEpoch: request.currentLeaderEpoch,
    fetchOffset: request.fetchOffset,
    lastFetchedEpoch: request.lastFetchedEpoch,
    logStartOffset: -1,
    partitionMaxBytes: 0,
    replicaDirectoryId: request.replicaDirectoryId,
    highWatermark: request.highWatermark,
  };
  return {
    clusterId,
    replicaId,
    replicaState: { replicaId, replicaEpoch: -1 },
    maxWaitMs,
    minBytes: 0,
    maxBytes,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topic: NAME, topicId: METADATA_TOPIC_ID, partitions: [partition] }],
    forgottenTopicsData: [],
    rackId: '',
  };
}

function toFetchSnapshot(request: Of<'FetchSnapshot'>): FetchSnapshotRequest {
  const { clusterId, replicaId, maxBytes, snapshotId, position } = request;
  const { currentLeaderEpoch, replicaDirectoryId } = request;
  const partition = {
    partition: 0,
    currentLeaderEpoch,
    snapshotId: { ...snapshotId },
    position,
    replicaDirectoryId,
  };
  return { clusterId, replicaId, maxBytes, topics: [{ name: NAME, partitions: [partition] }] };
}

/** Converts a wire request. Returns null unless it is for the metadata partition and no other. */
export function fromWireRequest(
  apiKey: ApiKey,
  apiVersion: number,
  request: object,
): RaftRequest | null {
  return withStamp(fromKafkaRequest(apiKey, apiVersion, request), request);
}

function fromKafkaRequest(apiKey: ApiKey, apiVersion: number, request: object): RaftRequest | null {
  switch (apiKey) {
    case ApiKey.Vote:
      return fromVote(request as VoteRequest);
    case ApiKey.BeginQuorumEpoch:
      return fromBeginQuorumEpoch(request as BeginQuorumEpochRequest);
    case ApiKey.EndQuorumEpoch:
      return fromEndQuorumEpoch(request as EndQuorumEpochRequest, apiVersion);
    case ApiKey.Fetch:
      return fromFetch(request as FetchRequest, apiVersion);
    case ApiKey.FetchSnapshot:
      return fromFetchSnapshot(request as FetchSnapshotRequest);
    case ApiKey.AddRaftVoter:
      return { kind: 'AddRaftVoter', ...(request as AddRaftVoterRequest) };
    case ApiKey.RemoveRaftVoter:
      return { kind: 'RemoveRaftVoter', ...(request as RemoveRaftVoterRequest) };
    case ApiKey.UpdateRaftVoter:
      return { kind: 'UpdateRaftVoter', ...(request as UpdateRaftVoterRequest) };
    default:
      assert(false, 'not a Raft request');
  }
}

type Topic<Partition> = {
  readonly topicName: string;
  readonly partitions: readonly (Partition & { readonly partitionIndex: number })[];
};

function onlyPartition<Partition>(topics: readonly Topic<Partition>[]): Partition | null {
  const [topic] = topics;
  const [partition] = topic?.partitions ?? [];
  const isOnly = topics.length === 1 && topic!.partitions.length === 1;
  if (!isOnly || topic!.topicName !== NAME || partition!.partitionIndex !== 0) return null;
  return partition!;
}

function fromVote(request: VoteRequest): RaftRequest | null {
  const partition = onlyPartition(request.topics);
  if (partition === null) return null;
  const { partitionIndex: _, ...rest } = partition as VoteRequestPartitionData;
  return { kind: 'Vote', clusterId: request.clusterId, voterId: request.voterId, ...rest };
}

function fromBeginQuorumEpoch(request: BeginQuorumEpochRequest): RaftRequest | null {
  const partition = onlyPartition(request.topics);
  if (partition === null) return null;
  const { clusterId, voterId, leaderEndpoints } = request;
  const { voterDirectoryId, leaderId, leaderEpoch } = partition;
  return {
    kind: 'BeginQuorumEpoch',
    clusterId,
    voterId,
    voterDirectoryId,
    leaderId,
    leaderEpoch,
    leaderEndpoints,
  };
}

function fromEndQuorumEpoch(
  request: EndQuorumEpochRequest,
  apiVersion: number,
): RaftRequest | null {
  const partition = onlyPartition(request.topics);
  if (partition === null) return null;
  const { leaderId, leaderEpoch, preferredSuccessors } = partition;
  const preferredCandidates =
    apiVersion >= FIRST_END_EPOCH_WITH_CANDIDATES
      ? partition.preferredCandidates
      : preferredSuccessors.map((candidateId) => ({
          candidateId,
          candidateDirectoryId: ZERO_UUID,
        }));
  const { clusterId, leaderEndpoints } = request;
  const kind = 'EndQuorumEpoch';
  return { kind, clusterId, leaderId, leaderEpoch, preferredCandidates, leaderEndpoints };
}

function fromFetch(request: FetchRequest, apiVersion: number): RaftRequest | null {
  const [topic] = request.topics;
  const [partition] = topic?.partitions ?? [];
  if (request.topics.length !== 1 || topic?.partitions.length !== 1) return null;
  const isOurs =
    apiVersion >= FIRST_FETCH_WITH_TOPIC_IDS
      ? topic.topicId === METADATA_TOPIC_ID
      : topic.topic === NAME;
  if (!isOurs || partition!.partition !== 0) return null;
  const { replicaDirectoryId, currentLeaderEpoch, fetchOffset } = partition!;
  const { lastFetchedEpoch, highWatermark } = partition!;
  const { clusterId, maxWaitMs, maxBytes } = request;
  return {
    kind: 'Fetch',
    clusterId,
    replicaId:
      apiVersion >= FIRST_FETCH_WITH_REPLICA_STATE
        ? request.replicaState.replicaId
        : request.replicaId,
    replicaDirectoryId,
    currentLeaderEpoch,
    fetchOffset,
    lastFetchedEpoch,
    highWatermark,
    maxWaitMs,
    maxBytes,
  };
}

function fromFetchSnapshot(request: FetchSnapshotRequest): RaftRequest | null {
  const [topic] = request.topics;
  const [partition] = topic?.partitions ?? [];
  if (request.topics.length !== 1 || topic?.partitions.length !== 1) return null;
  if (topic.name !== NAME || partition!.partition !== 0) return null;
  const { clusterId, replicaId, maxBytes } = request;
  const { replicaDirectoryId, currentLeaderEpoch, snapshotId, position } = partition!;
  return {
    kind: 'FetchSnapshot',
    clusterId,
    replicaId,
    replicaDirectoryId,
    currentLeaderEpoch,
    snapshotId,
    position,
    maxBytes,
  };
}
