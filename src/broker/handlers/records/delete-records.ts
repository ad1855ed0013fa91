/**
 * DeleteRecords advances the log start offset of partitions. An offset at or before the current start changes nothing.
 * The response waits until all live replicas have advanced too. Source: ReplicaManager.deleteRecords.
 */
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../../protocol/generated/delete-records.ts';
import { isKafka3 } from '../../../protocol/kafka-release.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { type DeleteWait, NO_LOW_WATERMARK } from '../../replication/delete-records-purgatory.ts';
import type { RecordPorts } from './record-ports.ts';

const HIGH_WATERMARK = -1;

export function handleDeleteRecords(
  broker: RecordPorts,
  context: RequestContext,
  request: DeleteRecordsRequest,
): void {
  const waits: DeleteWait[] = [];
  const { requester } = context;
  const topics = [...offsetsByTopic(request)].map(([name, offsets]) => {
    const isAllowed = broker.access.isAllowedOnTopic(requester, AclOperation.DELETE, name);
    const results = [...offsets].map(([partitionIndex, offset]) => {
      const result = { partitionIndex, lowWatermark: NO_LOW_WATERMARK, errorCode: 0 };
      const deleted = isAllowed
        ? deleteRecords(broker, name, partitionIndex, offset)
        : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
      if (typeof deleted === 'number') return { ...result, errorCode: deleted };
      const wait = { ...deleted, result };
      if (!broker.deletions.settles(wait, false)) waits.push(wait);
      return result;
    });
    return { name, partitions: results };
  });
  const response: DeleteRecordsResponse = { throttleTimeMs: 0, topics };
  const { ticket } = context;
  if (waits.length === 0) broker.reply(ticket, response);
  else broker.deletions.park(ticket, response, waits, broker.nowMs + request.timeoutMs);
}

/** Indexes the requested offsets. If a partition is listed twice, only the last entry is applied. */
function offsetsByTopic({ topics }: DeleteRecordsRequest): Map<string, Map<number, number>> {
  const byTopic = new Map<string, Map<number, number>>();
  for (const { name, partitions } of topics) {
    const offsets = byTopic.get(name) ?? new Map<number, number>();
    for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
    byTopic.set(name, offsets);
  }
  return byTopic;
}

/** Deletes the records on the leader. Returns the log start offset that all live replicas must reach, or an error. */
function deleteRecords(
  broker: RecordPorts,
  topic: string,
  partitionIndex: number,
  offset: number,
): Omit<DeleteWait, 'result'> | ErrorCode {
  const partition = broker.partitions.find(topic, partitionIndex);
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  if (partition.isInternal) return ErrorCode.INVALID_TOPIC_EXCEPTION;
  const leaderError = broker.partitions.checkLeader(partition);
  if (leaderError !== ErrorCode.NONE) return leaderError;
  const { log } = partition;
  if (log === null) return ErrorCode.KAFKA_STORAGE_ERROR;
  const { cleanupCompact, cleanupDelete } = partition.config;
  if (!cleanupDelete && (cleanupCompact || refusesEmptyPolicy(broker)))
    return ErrorCode.POLICY_VIOLATION;
  const requiredOffset = offset === HIGH_WATERMARK ? log.highWatermark : offset;
  if (requiredOffset < 0 || requiredOffset > log.highWatermark) {
    return ErrorCode.OFFSET_OUT_OF_RANGE;
  }
  const errorCode = log.deleteRecordsBefore(requiredOffset);
  return errorCode === ErrorCode.NONE ? { partition, requiredOffset } : errorCode;
}

function refusesEmptyPolicy({ config }: RecordPorts): boolean {
  return isKafka3(config.kafkaRelease) && !config.boolean('odradek.later.topic.configs');
}
