/** The controller APIs, with their authorization rules. */

import { AclOperation } from '../../../protocol/acl.ts';
import { addRaftVoterApi } from '../../../protocol/generated/add-raft-voter.ts';
import { allocateProducerIdsApi } from '../../../protocol/generated/allocate-producer-ids.ts';
import { alterClientQuotasApi } from '../../../protocol/generated/alter-client-quotas.ts';
import { alterConfigsApi } from '../../../protocol/generated/alter-configs.ts';
import { alterPartitionApi } from '../../../protocol/generated/alter-partition.ts';
import { alterPartitionReassignmentsApi } from '../../../protocol/generated/alter-partition-reassignments.ts';
import { assignReplicasToDirsApi } from '../../../protocol/generated/assign-replicas-to-dirs.ts';
import { beginQuorumEpochApi } from '../../../protocol/generated/begin-quorum-epoch.ts';
import { brokerRegistrationApi } from '../../../protocol/generated/broker-registration.ts';
import { controllerRegistrationApi } from '../../../protocol/generated/controller-registration.ts';
import { createPartitionsApi } from '../../../protocol/generated/create-partitions.ts';
import { createTopicsApi } from '../../../protocol/generated/create-topics.ts';
import { deleteTopicsApi } from '../../../protocol/generated/delete-topics.ts';
import { describeQuorumApi } from '../../../protocol/generated/describe-quorum.ts';
import { electLeadersApi } from '../../../protocol/generated/elect-leaders.ts';
import { endQuorumEpochApi } from '../../../protocol/generated/end-quorum-epoch.ts';
import { fetchApi } from '../../../protocol/generated/fetch.ts';
import { fetchSnapshotApi } from '../../../protocol/generated/fetch-snapshot.ts';
import { incrementalAlterConfigsApi } from '../../../protocol/generated/incremental-alter-configs.ts';
import { listPartitionReassignmentsApi } from '../../../protocol/generated/list-partition-reassignments.ts';
import { removeRaftVoterApi } from '../../../protocol/generated/remove-raft-voter.ts';
import { unregisterBrokerApi } from '../../../protocol/generated/unregister-broker.ts';
import { unregisterControllerApi } from '../../../protocol/generated/unregister-controller.ts';
import { updateFeaturesApi } from '../../../protocol/generated/update-features.ts';
import { updateRaftVoterApi } from '../../../protocol/generated/update-raft-voter.ts';
import { voteApi } from '../../../protocol/generated/vote.ts';
import { reportingHeartbeatApi } from '../../../protocol/log-end-reports.ts';
import { electLeadersError } from '../../core/controller/partitions/elect-leaders.ts';
import { CLUSTER_DENIED } from '../../security/authorization/config-access.ts';
import { onCluster } from '../../security/authorization/request-rules.ts';
import { onlyOn, type ServedApi, serve } from '../served-api.ts';
import { handleAllocateProducerIds } from './allocate-producer-ids.ts';
import { alterClientQuotasError, handleAlterClientQuotas } from './alter-client-quotas.ts';
import { alterConfigsError, handleAlterConfigs } from './alter-configs.ts';
import { handleAlterPartition } from './alter-partition.ts';
import {
  alterPartitionReassignmentsError,
  handleAlterPartitionReassignments,
} from './alter-partition-reassignments.ts';
import { handleAssignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { handleBrokerHeartbeat } from './broker-heartbeat.ts';
import { handleBrokerRegistration } from './broker-registration.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { handleControllerRegistration } from './controller-registration.ts';
import { createPartitionsError, handleCreatePartitions } from './create-partitions.ts';
import { createTopicsError, handleCreateTopics } from './create-topics.ts';
import { deleteTopicsError, handleDeleteTopics } from './delete-topics.ts';
import { handleDescribeQuorum } from './describe-quorum.ts';
import { handleElectLeaders } from './elect-leaders.ts';
import { handleIncrementalAlterConfigs } from './incremental-alter-configs.ts';
import {
  handleListPartitionReassignments,
  listPartitionReassignmentsError,
} from './list-partition-reassignments.ts';
import { handleQuorumRequest } from './quorum-requests.ts';
import { handleUnregisterBroker, handleUnregisterController } from './unregister.ts';
import { handleUpdateFeatures } from './update-features.ts';

const { ALTER, ALTER_CONFIGS, CLUSTER_ACTION, DESCRIBE } = AclOperation;
/** Apache Kafka denies some APIs with its generic message. */
const GENERIC = { message: CLUSTER_DENIED.errorMessage };

export const controllerApis: readonly ServedApi<ControllerPorts>[] = [
  serve(createTopicsApi, handleCreateTopics, 'byHandler', createTopicsError),
  serve(deleteTopicsApi, handleDeleteTopics, 'byHandler', deleteTopicsError),
  serve(alterConfigsApi, handleAlterConfigs, 'byHandler', alterConfigsError),
  serve(createPartitionsApi, handleCreatePartitions, 'byHandler', createPartitionsError),
  serve(incrementalAlterConfigsApi, handleIncrementalAlterConfigs, 'byHandler', alterConfigsError),
  serve(electLeadersApi, handleElectLeaders, onCluster(ALTER), electLeadersError),
  serve(
    alterPartitionReassignmentsApi,
    handleAlterPartitionReassignments,
    onCluster(ALTER),
    alterPartitionReassignmentsError,
  ),
  serve(
    listPartitionReassignmentsApi,
    handleListPartitionReassignments,
    onCluster(DESCRIBE),
    listPartitionReassignmentsError,
  ),
  serve(unregisterBrokerApi, handleUnregisterBroker, onCluster(ALTER)),
  serve(unregisterControllerApi, handleUnregisterController, onCluster(ALTER)),
  serve(updateFeaturesApi, handleUpdateFeatures, onCluster(ALTER)),
  serve(
    alterClientQuotasApi,
    handleAlterClientQuotas,
    onCluster(ALTER_CONFIGS, GENERIC),
    alterClientQuotasError,
  ),
  serve(brokerRegistrationApi, handleBrokerRegistration, onCluster(CLUSTER_ACTION)),
  serve(reportingHeartbeatApi, handleBrokerHeartbeat, onCluster(CLUSTER_ACTION)),
  serve(
    controllerRegistrationApi,
    handleControllerRegistration,
    onCluster(CLUSTER_ACTION, GENERIC),
  ),
  serve(allocateProducerIdsApi, handleAllocateProducerIds, onCluster(CLUSTER_ACTION)),
  serve(alterPartitionApi, handleAlterPartition, onCluster(CLUSTER_ACTION)),
  serve(assignReplicasToDirsApi, handleAssignReplicasToDirs, onCluster(CLUSTER_ACTION)),
  serve(describeQuorumApi, handleDescribeQuorum, onCluster(DESCRIBE, GENERIC)),
  serve(voteApi, handleQuorumRequest, onCluster(CLUSTER_ACTION)),
  serve(beginQuorumEpochApi, handleQuorumRequest, onCluster(CLUSTER_ACTION)),
  serve(endQuorumEpochApi, handleQuorumRequest, onCluster(CLUSTER_ACTION)),
  serve(fetchSnapshotApi, handleQuorumRequest, onCluster(CLUSTER_ACTION)),
  serve(addRaftVoterApi, handleQuorumRequest, onCluster(ALTER, GENERIC)),
  serve(removeRaftVoterApi, handleQuorumRequest, onCluster(ALTER, GENERIC)),
  serve(updateRaftVoterApi, handleQuorumRequest, onCluster(CLUSTER_ACTION)),
  // On a controller listener, Fetch replicates the metadata log.
  onlyOn('controller', serve(fetchApi, handleQuorumRequest, onCluster(CLUSTER_ACTION))),
];
