/**
 * AssignReplicasToDirs: a broker reports which log directory holds each replica
 * (ReplicationControlManager.handleAssignReplicasToDirs, KIP-858). A replica in an offline directory leaves the ISR.
 *
 * Departure from Apache Kafka: a replica that comes from a directory that is gone is no longer trusted to be complete.
 * Its directory is MIGRATING until it is in the ISR, so that every later controller knows that it has not caught up. The
 * broker reports the directory again at each change of the partition.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../../protocol/generated/assign-replicas-to-dirs.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import {
  DIRECTORY_LOST,
  DIRECTORY_MIGRATING,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import type { ControllerContext } from '../controller-context.ts';
import { decidePartitionChange, type PartitionTarget } from '../partitions/partition-change.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import { pushPartitionsOffline } from './broker-events.ts';
import { brokerEpochError } from './broker-state.ts';
import { hasOnlineDirectory, isOnlineDirectory } from './directories.ts';

export function decideAssignReplicasToDirs(
  context: ControllerContext,
  request: AssignReplicasToDirsRequest,
  records: MetadataRecord[],
): AssignReplicasToDirsResponse {
  const { image } = context;
  const { brokerId, brokerEpoch } = request;
  if (metadataVersionOf(image) < MetadataVersion.DIRECTORY_ASSIGNMENT) {
    return refused(ErrorCode.UNSUPPORTED_VERSION);
  }
  const error = brokerEpochError(image, brokerId, brokerEpoch);
  if (error !== null) return refused(error.errorCode);
  const broker = image.brokers.get(brokerId)!;
  const offline = new Set<PartitionImage>();
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const target = { brokerId, directoryId: id };
        const errorCode = assignOne(context, topicId, partitionIndex, target, records);
        const partition = image.topicsById.get(topicId)?.partitions[partitionIndex];
        if (errorCode === ErrorCode.NONE && !hasOnlineDirectory(broker, id)) {
          offline.add(partition!);
        }
        return { partitionIndex, errorCode };
      }),
    })),
  }));
  if (offline.size > 0) pushPartitionsOffline(context, brokerId, offline, records);
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, directories };
}

function refused(errorCode: number): AssignReplicasToDirsResponse {
  return { throttleTimeMs: 0, errorCode, directories: [] };
}

function assignOne(
  { image, config }: ControllerContext,
  topicId: string,
  partitionIndex: number,
  directory: { readonly brokerId: number; readonly directoryId: string },
  records: MetadataRecord[],
): number {
  const topic = image.topicsById.get(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions[partitionIndex];
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!partition.replicas.includes(directory.brokerId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { brokerId, directoryId } = directory;
  const previousId = partition.directories[partition.replicas.indexOf(brokerId)];
  const hasCaughtUp = partition.leader !== NO_LEADER && partition.isr.includes(brokerId);
  const isUnproven =
    !hasCaughtUp && image.brokers.size > 1 && !mayElectUncleanly(image, config, topic.name);
  const isOnline = hasOnlineDirectory(image.brokers.get(brokerId)!, directoryId);
  if (isUnproven && isOnline && previousId === DIRECTORY_MIGRATING) return ErrorCode.NONE;
  const isGone = previousId !== DIRECTORY_LOST && !isOnlineDirectory(image, partition, brokerId);
  const target: PartitionTarget =
    isUnproven && isGone
      ? {
          directory: isOnline ? { brokerId, directoryId: DIRECTORY_MIGRATING } : directory,
          isr: partition.isr.filter((id) => id !== brokerId),
          uncleanReplica: brokerId,
          isRecreated: true,
        }
      : { directory };
  const record = decidePartitionChange(image, config, topic, partitionIndex, target);
  if (record !== null) records.push(record);
  return ErrorCode.NONE;
}
