/**
 * AssignReplicasToDirs: a broker reports which log directory holds each replica
 * (ReplicationControlManager.handleAssignReplicasToDirs, KIP-858). A replica in an offline directory leaves the ISR.
 *
 * Departure from Apache Kafka: a replica that comes from a directory that is gone is no longer trusted to be complete.
 */
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../../../protocol/generated/assign-replicas-to-dirs.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import {
  DIRECTORY_LOST,
  type MetadataImageView,
  metadataVersionOf,
  NO_LEADER,
  type PartitionImage,
} from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import type { ControllerContext } from '../controller-context.ts';
import { decidePartitionChange } from '../partitions/partition-change.ts';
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
  const { brokerId } = directory;
  const isDistrusted =
    image.brokers.size > 1 &&
    isRecreated(image, partition, brokerId) &&
    !mayElectUncleanly(image, config, topic.name);
  const isr = partition.isr.filter((id) => id !== brokerId);
  const target = isDistrusted
    ? { directory, isr, uncleanReplica: brokerId, isRecreated: true }
    : { directory };
  const record = decidePartitionChange(image, config, topic, partitionIndex, target);
  if (record !== null) records.push(record);
  return ErrorCode.NONE;
}

/** Returns whether the replica's former directory is gone, and the replica has not caught up with a leader since. */
function isRecreated(
  image: MetadataImageView,
  partition: PartitionImage,
  brokerId: number,
): boolean {
  const { replicas, directories, leader, isr } = partition;
  if (directories[replicas.indexOf(brokerId)] === DIRECTORY_LOST) return false;
  const hasCaughtUp = leader !== NO_LEADER && isr.includes(brokerId);
  return !hasCaughtUp && !isOnlineDirectory(image, partition, brokerId);
}
