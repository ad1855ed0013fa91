/**
 * Builds the response to a request that is denied as a whole. Each API has its own form (`getErrorResponse` of Apache
 * Kafka's requests), and some echo the requested items with the error on each.
 */
import { assert } from '../../../base/assert.ts';
import { ApiKey } from '../../../protocol/api-keys.ts';
import { AUTHORIZED_OPERATIONS_OMITTED } from '../../../protocol/authorized-operations.ts';
import type { ErrorCode } from '../../../protocol/error-codes.ts';
import type * as alterQuotas from '../../../protocol/generated/alter-client-quotas.ts';
import type * as alterReassignments from '../../../protocol/generated/alter-partition-reassignments.ts';
import type * as alterDirs from '../../../protocol/generated/alter-replica-log-dirs.ts';
import type * as alterScram from '../../../protocol/generated/alter-user-scram-credentials.ts';
import type * as createAcls from '../../../protocol/generated/create-acls.ts';
import type * as deleteAcls from '../../../protocol/generated/delete-acls.ts';
import type { DescribeClusterResponse } from '../../../protocol/generated/describe-cluster.ts';
import type * as describeScram from '../../../protocol/generated/describe-user-scram-credentials.ts';
import type * as electLeaders from '../../../protocol/generated/elect-leaders.ts';
import type * as initializeState from '../../../protocol/generated/initialize-share-group-state.ts';
import type * as listReassignments from '../../../protocol/generated/list-partition-reassignments.ts';
import type * as writeMarkers from '../../../protocol/generated/write-txn-markers.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import { shareStateError } from '../../core/share-state/share-state-coordinator.ts';

/**
 * The DescribeCluster endpoint type for brokers. It is the default of `endpointType`, so a response that denies the
 * request has this value even when a controller sends it.
 */
const BROKER_ENDPOINT = 1;

export function deniedResponse(apiKey: number, request: object, error: ApiError): object {
  const { errorCode } = error;
  const throttleTimeMs = 0;
  switch (apiKey) {
    case ApiKey.Vote:
    case ApiKey.BeginQuorumEpoch:
    case ApiKey.EndQuorumEpoch:
      return { errorCode, topics: [], nodeEndpoints: [] };
    case ApiKey.FetchSnapshot:
      return { throttleTimeMs, errorCode, topics: [], nodeEndpoints: [] };
    case ApiKey.Fetch:
      return { throttleTimeMs, errorCode, sessionId: 0, responses: [], nodeEndpoints: [] };
    case ApiKey.UpdateRaftVoter: {
      const currentLeader = { leaderId: -1, leaderEpoch: -1, host: '', port: 0 };
      return { throttleTimeMs, errorCode, currentLeader };
    }
    case ApiKey.AddRaftVoter:
    case ApiKey.RemoveRaftVoter:
    case ApiKey.ControllerRegistration:
    case ApiKey.UnregisterBroker:
      return { throttleTimeMs, ...error };
    case ApiKey.DescribeQuorum:
      return { ...error, topics: [], nodes: [] };
    case ApiKey.Envelope:
      return { errorCode, responseData: null };
    case ApiKey.AlterPartition:
      return { throttleTimeMs, errorCode, topics: [] };
    case ApiKey.BrokerHeartbeat:
      return {
        throttleTimeMs,
        errorCode,
        isCaughtUp: false,
        isFenced: true,
        shouldShutDown: false,
      };
    case ApiKey.BrokerRegistration:
      return { throttleTimeMs, errorCode, brokerEpoch: -1 };
    case ApiKey.AllocateProducerIds:
      return { throttleTimeMs, errorCode, producerIdStart: 0, producerIdLen: 0 };
    case ApiKey.AssignReplicasToDirs:
      return { throttleTimeMs, errorCode, directories: [] };
    case ApiKey.DescribeLogDirs:
    case ApiKey.UpdateFeatures:
      return { throttleTimeMs, ...error, results: [] };
    case ApiKey.ListConfigResources:
      return { throttleTimeMs, errorCode, configResources: [] };
    case ApiKey.DescribeClientQuotas:
      return { throttleTimeMs, ...error, entries: null };
    case ApiKey.DescribeAcls:
      return { throttleTimeMs, ...error, resources: [] };
    case ApiKey.AddPartitionsToTxn:
      return { throttleTimeMs, errorCode, resultsByTransaction: [], resultsByTopicV3AndBelow: [] };
    case ApiKey.DescribeCluster:
      return deniedDescribeCluster(error);
    default:
      return deniedItems(apiKey, request, error);
  }
}

function deniedDescribeCluster(error: ApiError): DescribeClusterResponse {
  return {
    throttleTimeMs: 0,
    ...error,
    endpointType: BROKER_ENDPOINT,
    clusterId: '',
    controllerId: -1,
    brokers: [],
    clusterAuthorizedOperations: AUTHORIZED_OPERATIONS_OMITTED,
  };
}

/** Builds a response that has the error on each requested item. */
function deniedItems(apiKey: number, request: object, error: ApiError): object {
  const throttleTimeMs = 0;
  switch (apiKey) {
    case ApiKey.CreateAcls: {
      const { creations } = request as createAcls.CreateAclsRequest;
      return { throttleTimeMs, results: creations.map(() => error) };
    }
    case ApiKey.DeleteAcls: {
      const { filters } = request as deleteAcls.DeleteAclsRequest;
      const filterResults = filters.map(() => ({ ...error, matchingAcls: [] }));
      return { throttleTimeMs, filterResults };
    }
    case ApiKey.AlterClientQuotas: {
      const { entries } = request as alterQuotas.AlterClientQuotasRequest;
      return { throttleTimeMs, entries: entries.map(({ entity }) => ({ ...error, entity })) };
    }
    case ApiKey.AlterUserScramCredentials: {
      const asked = request as alterScram.AlterUserScramCredentialsRequest;
      const users = new Set([...asked.deletions, ...asked.upsertions].map(({ name }) => name));
      return { throttleTimeMs, results: [...users].sort().map((user) => ({ user, ...error })) };
    }
    case ApiKey.DescribeUserScramCredentials: {
      const { users } = request as describeScram.DescribeUserScramCredentialsRequest;
      // Apache Kafka leaves the user names empty in a denied DescribeUserScramCredentials response.
      const results = (users ?? []).map(() => ({ user: '', ...error, credentialInfos: [] }));
      return { throttleTimeMs, ...error, results };
    }
    default:
      return deniedPartitions(apiKey, request, error);
  }
}

function deniedPartitions(apiKey: number, request: object, error: ApiError): object {
  const { errorCode } = error;
  const throttleTimeMs = 0;
  switch (apiKey) {
    case ApiKey.ElectLeaders: {
      const { topicPartitions } = request as electLeaders.ElectLeadersRequest;
      const replicaElectionResults = (topicPartitions ?? []).map(({ topic, partitions }) => {
        const partitionResult = partitions.map((partitionId) => ({ partitionId, ...error }));
        return { topic, partitionResult };
      });
      return { throttleTimeMs, errorCode, replicaElectionResults };
    }
    case ApiKey.AlterPartitionReassignments: {
      const { topics } = request as alterReassignments.AlterPartitionReassignmentsRequest;
      const responses = topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
      }));
      return { throttleTimeMs, allowReplicationFactorChange: true, ...error, responses };
    }
    case ApiKey.ListPartitionReassignments: {
      const { topics } = request as listReassignments.ListPartitionReassignmentsRequest;
      const none = { replicas: [], addingReplicas: [], removingReplicas: [] };
      const named = (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...none })),
      }));
      return { throttleTimeMs, ...error, topics: named };
    }
    case ApiKey.AlterReplicaLogDirs: {
      const { dirs } = request as alterDirs.AlterReplicaLogDirsRequest;
      const results = dirs.flatMap(({ topics }) =>
        topics.map(({ name, partitions }) => ({
          topicName: name,
          partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
        })),
      );
      return { throttleTimeMs, results };
    }
    case ApiKey.InitializeShareGroupState:
    case ApiKey.ReadShareGroupState:
    case ApiKey.WriteShareGroupState:
    case ApiKey.DeleteShareGroupState:
    case ApiKey.ReadShareGroupStateSummary: {
      const { topics } = request as initializeState.InitializeShareGroupStateRequest;
      const results = topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({
          ...shareStateError(partition, errorCode as ErrorCode, ''),
          ...error,
        })),
      }));
      return { results };
    }
    default: {
      assert(apiKey === ApiKey.WriteTxnMarkers, 'no denied response is defined for this API');
      const { markers } = request as writeMarkers.WriteTxnMarkersRequest;
      return {
        markers: markers.map(({ producerId, topics }) => ({
          producerId,
          topics: topics.map(({ name, partitionIndexes }) => ({
            name,
            partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
          })),
        })),
      };
    }
  }
}
