/**
 * AssignReplicasToDirs: a broker reports which log directory holds each replica
 * (ReplicationControlManager.handleAssignReplicasToDirs, KIP-858). A replica in an offline directory leaves the ISR.
 *
 * Departure from Apache Kafka: a replica that comes from a directory that is gone is no longer trusted to be complete.
 * Its directory is MIGRATING until it is in the ISR, so that every later controller knows that it has not caught up. The
 * broker reports the directory again at each change of the partition. An only replica leads at once, because there is
 * no other to wait for.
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
import type { ControllerContext, ControllerOutbox } from '../controller-context.ts';
import { decidePartitionChange, type PartitionTarget } from '../partitions/partition-change.ts';
import { mayElectUncleanly } from '../topics/topic-rules.ts';
import { pushPartitionsOffline } from './broker-events.ts';
import { brokerEpochError } from './broker-state.ts';
import { hasOnlineDirectory, isOnlineDirectory } from './directories.ts';
import { mustKeepReplica } from './yielding.ts';

export function decideAssignReplicasToDirs(
  context: ControllerContext,
  request: AssignReplicasToDirsRequest,
  { records, warnings }: ControllerOutbox,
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
  const replaced: string[] = [];
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        if (id === DIRECTORY_LOST && mustKeepReplica(context, topicId, partitionIndex, brokerId))
          return { partitionIndex, errorCode: ErrorCode.NONE };
        const target = { brokerId, directoryId: id };
        const errorCode = assignOne(context, topicId, partitionIndex, target, records, replaced);
        const partition = image.topicsById.get(topicId)?.partitions[partitionIndex];
        if (errorCode === ErrorCode.NONE && !hasOnlineDirectory(broker, id)) {
          offline.add(partition!);
        }
        return { partitionIndex, errorCode };
      }),
    })),
  }));
  if (replaced.length > 0) {
    warnings.push(
      `broker ${brokerId} has replaced the log directory with the only replica of ${replaced.length} partition(s), ` +
        `such as ${replaced[0]}; they continue with the records in the directory that it uses now`,
    );
  }
  if (offline.size > 0) pushPartitionsOffline(context, brokerId, offline, records);
  return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, directories };
}

function refused(errorCode: number): AssignReplicasToDirsResponse {
  return { throttleTimeMs: 0, errorCode, directories: [] };
}

/** Adds the partition's name to `replaced` if its only replica was in a directory that is gone. */
function assignOne(
  { image, config }: ControllerContext,
  topicId: string,
  partitionIndex: number,
  directory: { readonly brokerId: number; readonly directoryId: string },
  records: MetadataRecord[],
  replaced: string[],
): number {
  const topic = image.topicsById.get(topicId);
  if (topic === undefined) return ErrorCode.UNKNOWN_TOPIC_ID;
  const partition = topic.partitions[partitionIndex];
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (!partition.replicas.includes(directory.brokerId)) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
  const { brokerId, directoryId } = directory;
  const isOnlyReplica = partition.replicas.length === 1;
  const previousId = partition.directories[partition.replicas.indexOf(brokerId)];
  const hasCaughtUp = partition.leader !== NO_LEADER && partition.isr.includes(brokerId);
  const isUnproven =
    !hasCaughtUp &&
    !isOnlyReplica &&
    image.brokers.size > 1 &&
    !mayElectUncleanly(image, config, topic.name);
  const isOnline = hasOnlineDirectory(image.brokers.get(brokerId)!, directoryId);
  if (isUnproven && isOnline && previousId === DIRECTORY_MIGRATING) return ErrorCode.NONE;
  const isGone = previousId !== DIRECTORY_LOST && !isOnlineDirectory(image, partition, brokerId);
  if (isOnlyReplica && isGone && isOnline) replaced.push(`${topic.name}-${partitionIndex}`);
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
