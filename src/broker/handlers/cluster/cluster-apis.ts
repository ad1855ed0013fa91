/**
 * Maps each cluster API to its handler and authorization rule. The Metadata handler may ask the controller to create
 * topics; `clusterFollowUps` names the function that continues with the controller's response.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { alterReplicaLogDirsApi } from '../../../protocol/generated/alter-replica-log-dirs.ts';
import { describeClientQuotasApi } from '../../../protocol/generated/describe-client-quotas.ts';
import { describeClusterApi } from '../../../protocol/generated/describe-cluster.ts';
import { describeConfigsApi } from '../../../protocol/generated/describe-configs.ts';
import { describeLogDirsApi } from '../../../protocol/generated/describe-log-dirs.ts';
import { describeTopicPartitionsApi } from '../../../protocol/generated/describe-topic-partitions.ts';
import { listConfigResourcesApi } from '../../../protocol/generated/list-config-resources.ts';
import { metadataApi } from '../../../protocol/generated/metadata.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { onCluster } from '../../security/authorization/request-rules.ts';
import { onlyOn, type ServedApi, serve } from '../served-api.ts';
import { alterReplicaLogDirsError, handleAlterReplicaLogDirs } from './alter-replica-log-dirs.ts';
import type { ClusterFollowUp, ClusterPorts } from './cluster-ports.ts';
import { describeClientQuotasError, handleDescribeClientQuotas } from './describe-client-quotas.ts';
import { handleDescribeCluster } from './describe-cluster.ts';
import { handleDescribeConfigs } from './describe-configs.ts';
import { handleDescribeLogDirs } from './describe-log-dirs.ts';
import { handleDescribeTopicPartitions } from './describe-topic-partitions.ts';
import { handleListConfigResources, listConfigResourcesError } from './list-config-resources.ts';
import { handleMetadata, respondToMetadata } from './metadata.ts';

const { ALTER, DESCRIBE, DESCRIBE_CONFIGS } = AclOperation;

export const clusterApis: readonly ServedApi<ClusterPorts>[] = [
  serve(metadataApi, handleMetadata, 'byHandler'),
  serve(describeConfigsApi, handleDescribeConfigs, 'byHandler'),
  serve(
    alterReplicaLogDirsApi,
    handleAlterReplicaLogDirs,
    onCluster(ALTER),
    alterReplicaLogDirsError,
  ),
  serve(describeLogDirsApi, handleDescribeLogDirs, onCluster(DESCRIBE), (error) => ({
    throttleTimeMs: 0,
    ...error,
    results: [],
  })),
  onlyOn('broker', serve(describeClusterApi, handleDescribeCluster, 'byHandler')),
  onlyOn('controller', serve(describeClusterApi, handleDescribeCluster, onCluster(ALTER))),
  serve(
    listConfigResourcesApi,
    handleListConfigResources,
    onCluster(DESCRIBE_CONFIGS),
    listConfigResourcesError,
  ),
  serve(describeTopicPartitionsApi, handleDescribeTopicPartitions, 'byHandler'),
  serve(
    describeClientQuotasApi,
    handleDescribeClientQuotas,
    onCluster(DESCRIBE_CONFIGS, { message: null }),
    describeClientQuotasError,
  ),
];

export const clusterFollowUps: FollowUps<ClusterPorts, ClusterFollowUp> = {
  metadata: respondToMetadata,
  ownTopicCreation: (broker, _, response) => broker.ownTopicCreations.push(response),
};
