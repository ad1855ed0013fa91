/**
 * AlterReplicaLogDirs moves replicas of this broker to other log directories (KIP-113). The response means that copying
 * has started; DescribeLogDirs shows its progress. Naming a replica's current directory cancels its move. Source:
 * ReplicaManager.alterReplicaLogDirs.
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  AlterReplicaLogDirsRequest,
  AlterReplicaLogDirsResponse,
  AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult,
} from '../../../protocol/generated/alter-replica-log-dirs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { LogDirectory } from '../../log/log-directory.ts';
import type { ClusterPorts } from './cluster-ports.ts';

const FILE_NAME_LENGTH_MAX = 255;
/** The length of the suffix `-<partition>.<32 hex digits>-future`, without the partition's digits. */
const FUTURE_SUFFIX_LENGTH = 41;

export function handleAlterReplicaLogDirs(
  broker: ClusterPorts,
  context: RequestContext,
  request: AlterReplicaLogDirsRequest,
): void {
  const partitionsByTopic = new Map<
    string,
    AlterReplicaLogDirsResponseAlterReplicaLogDirPartitionResult[]
  >();
  for (const { path, topics } of request.dirs) {
    for (const { name, partitions } of topics) {
      const results = partitionsByTopic.get(name) ?? [];
      partitionsByTopic.set(name, results);
      for (const partitionIndex of partitions) {
        results.push({ partitionIndex, errorCode: move(broker, name, partitionIndex, path) });
      }
    }
  }
  const results = [...partitionsByTopic].map(([topicName, partitions]) => {
    return { topicName, partitions };
  });
  const response: AlterReplicaLogDirsResponse = { throttleTimeMs: 0, results };
  broker.reply(context.ticket, response);
}

function move(
  broker: ClusterPorts,
  topic: string,
  partitionIndex: number,
  path: string,
): ErrorCode {
  const { logs, absoluteLogDirs } = broker;
  const nameLength = topic.length + String(partitionIndex).length + FUTURE_SUFFIX_LENGTH;
  if (nameLength > FILE_NAME_LENGTH_MAX) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const destination = logs.directories.find(
    (it) => it.isForTopics && (it.path === path || absoluteLogDirs.get(it.path) === path),
  );
  if (destination === undefined) return ErrorCode.LOG_DIR_NOT_FOUND;
  if (!isWorking(destination)) return ErrorCode.KAFKA_STORAGE_ERROR;
  if (destination.isCordoned) return ErrorCode.INVALID_REPLICA_ASSIGNMENT;
  const partition = broker.partitions.find(topic, partitionIndex);
  if (partition?.hasReplicaHere !== true) {
    logs.moves.preferDirectory(topic, partitionIndex, destination.path);
    if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    // This broker has no replica yet, but a reassignment may be adding one. The reassignment tool retries on this
    // error.
    return ErrorCode.REPLICA_NOT_AVAILABLE;
  }
  const { log } = partition;
  if (log === null || log.isOffline) return ErrorCode.KAFKA_STORAGE_ERROR;
  if (logs.moves.collides(log, destination)) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const obstacle = logs.moves.describeObstacle(log, destination);
  if (obstacle !== null) {
    // The response has no field for the reason.
    broker.logger.warn(`${log.directory} is not moved: ${obstacle}.`);
    return ErrorCode.INVALID_TOPIC_EXCEPTION;
  }
  // The move is rejected while any directory is offline, because that one may hold another copy of the replica.
  const isAllThere = logs.directories.every(isWorking);
  if (log.logDirectory !== destination && !isAllThere) return ErrorCode.KAFKA_STORAGE_ERROR;
  logs.moves.moveLog(log, destination);
  broker.replicas.checkDirectory(partition, broker.image);
  // Creating the first files may have taken the destination offline.
  return isWorking(destination) ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR;
}

function isWorking({ error }: LogDirectory): boolean {
  return error === null;
}

export function alterReplicaLogDirsError(
  { errorCode }: ApiError,
  { dirs }: AlterReplicaLogDirsRequest,
): AlterReplicaLogDirsResponse {
  const results = dirs.flatMap(({ topics }) =>
    topics.map(({ name, partitions }) => ({
      topicName: name,
      partitions: partitions.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  );
  return { throttleTimeMs: 0, results };
}
