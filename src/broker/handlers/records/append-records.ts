/**
 * Validates and appends the records of one partition of a Produce request, or rejects them with the same errors as
 * Apache Kafka (ReplicaManager.appendRecordsToLeader).
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ProduceResponsePartitionProduceResponse } from '../../../protocol/generated/produce.ts';
import { checkRequestBatch } from '../../../protocol/records/request-batch.ts';
import { validateBatch } from '../../../protocol/records/validate-batch.ts';
import {
  type TimestampRefusal,
  ValidationResult,
} from '../../../protocol/records/validation-result.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { Verifications } from '../../coordinators/transactions/transaction-verification.ts';
import type { Partition } from '../../replication/partition.ts';
import { checkSchemas } from './check-schemas.ts';
import type { ProducedData } from './legacy/legacy-produce.ts';
import { awaitsResolution, isOutsideTransaction } from './produce-transactions.ts';
import type { RecordPorts } from './record-ports.ts';
import { repairFrames } from './repair-frames.ts';
import { warnIfSequenceReused } from './reused-sequence.ts';

/** A partition's entry in a Produce response, with a fact for `odradek why` that is not sent. */
export type ProducedPartition = ProduceResponsePartitionProduceResponse & {
  timestampRefusal?: TimestampRefusal;
};

/** The only client id that may produce to internal topics. Kafka's own admin client uses it. */
const ADMIN_CLIENT_ID = '__admin_client';
export const ACKS_ALL = -1;

/** The error codes for which a Produce response reports the log start offset as -1, even though it is known. */
const WITHOUT_LOG_START: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.INVALID_REQUIRED_ACKS,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.CORRUPT_MESSAGE,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

/** A shared result object that each validation overwrites, since the broker validates one batch at a time. */
const validation: ValidationResult = new ValidationResult();

/**
 * Returns whether a partition's records in a Produce request are exactly one well-formed batch. If not, it sets the
 * error in `answer`, the partition's entry in the response. This check runs before all other record validation.
 */
export function isOneBatch(
  { apiVersion }: RequestContext,
  data: ProducedData,
  answer: ProduceResponsePartitionProduceResponse,
): boolean {
  const { records } = data;
  if (records === null) {
    // Reject null records with INVALID_RECORD. Apache Kafka sends no response at all to such a request.
    answer.errorCode = data.conversionError ?? ErrorCode.INVALID_RECORD;
    return false;
  }
  answer.errorCode = checkRequestBatch(records, 0, records.length, apiVersion, validation);
  answer.errorMessage = validation.errorMessage;
  return answer.errorCode === ErrorCode.NONE;
}

/**
 * Validates and appends one partition's records, and fills in `answer`, the partition's entry in the Produce response.
 * Returns the offset after the last record, which the acknowledgement waits for, or -1 on failure.
 */
export function appendRecords(
  broker: RecordPorts,
  context: RequestContext,
  acks: number,
  partition: Partition,
  records: Buffer,
  verifications: Verifications | null,
  answer: ProduceResponsePartitionProduceResponse,
): number {
  const endOffset = append(broker, context, acks, partition, records, verifications, answer);
  if (endOffset >= 0 && acks !== ACKS_ALL)
    partition.awaitsCommitOffset = Math.max(partition.awaitsCommitOffset, endOffset);
  if (endOffset < 0 && !WITHOUT_LOG_START.has(answer.errorCode as ErrorCode)) {
    answer.logStartOffset = partition.log?.logStartOffset ?? -1;
  }
  return endOffset;
}

function append(
  broker: RecordPorts,
  context: RequestContext,
  acks: number,
  partition: Partition,
  records: Buffer,
  verifications: Verifications | null,
  answer: ProducedPartition,
): number {
  answer.errorCode = checkAppendable(broker, context, acks, partition);
  if (answer.errorCode !== ErrorCode.NONE) return -1;
  const { validationOptions } = partition;
  const { wallMs, summarizer } = broker;
  let errorCode = validateBatch(records, 0, validationOptions, wallMs, validation, summarizer);
  broker.counters.decompressedBytes += validation.decompressedBytes;
  if (errorCode === ErrorCode.NONE && broker.schemas.isEnabled) {
    errorCode = checkSchemas(broker, partition, records, validation);
  }
  if (errorCode === ErrorCode.NONE)
    errorCode = repairFrames(broker, context, validationOptions, validation);
  if (errorCode !== ErrorCode.NONE) {
    answer.errorCode = errorCode;
    if (validation.timestampRefusal !== null) answer.timestampRefusal = validation.timestampRefusal;
    answer.errorMessage = validation.errorMessage;
    answer.recordErrors = validation.recordErrors.map(({ batchIndex, message }) => ({
      batchIndex,
      batchIndexErrorMessage: message,
    }));
    logRefusal(broker, context, validationOptions.topicPartition, errorCode);
    return -1;
  }
  if (verifications !== null && isOutsideTransaction(partition.log!, records, verifications)) {
    answer.errorCode = ErrorCode.INVALID_TXN_STATE;
    return -1;
  }
  if (awaitsResolution(broker, partition, records)) {
    answer.errorCode = ErrorCode.NOT_ENOUGH_REPLICAS;
    answer.errorMessage = "The producer's open transaction is being checked with its coordinator";
    return -1;
  }
  const { memorySpace } = broker;
  const hasRoom = memorySpace === null || partition.isInternal || memorySpace.hasRoom(broker.nowMs);
  const info = broker.partitions.append(partition, validation.output, broker.wallMs, hasRoom);
  if (info.errorCode !== ErrorCode.NONE) {
    if (info.errorCode === ErrorCode.POLICY_VIOLATION) {
      answer.errorMessage = memorySpace!.fullMessage;
      memorySpace!.onRejected(broker.nowMs);
    }
    answer.errorCode = info.errorCode;
    return -1;
  }
  const { topic, partitionIndex } = partition;
  const { ticket } = context;
  broker.audit?.onAppend({ node: broker, ticket, topic, partition: partitionIndex, records, info });
  if (info.isDuplicate) {
    warnIfSequenceReused(broker, context, partition, validation.output, info);
  } else {
    const recordCount = info.lastOffset - info.firstOffset + 1;
    broker.counters.producedRecords += recordCount;
    broker.counters.producedBytes += info.sizeBytes;
    partition.traffic.producedRecords += recordCount;
    partition.traffic.producedBytes += info.sizeBytes;
    const { produceWatch, nowMs } = broker;
    if (produceWatch.isOn) produceWatch.note(context, topic, records, recordCount, nowMs);
  }
  answer.baseOffset = info.firstOffset;
  answer.logAppendTimeMs = info.logAppendTimeMs;
  answer.logStartOffset = info.logStartOffset;
  return info.lastOffset + 1;
}

function checkAppendable(
  broker: RecordPorts,
  context: RequestContext,
  acks: number,
  partition: Partition,
): ErrorCode {
  if (acks < ACKS_ALL || acks > 1) return ErrorCode.INVALID_REQUIRED_ACKS;
  if (partition.isInternal && context.clientId !== ADMIN_CLIENT_ID) {
    return ErrorCode.INVALID_TOPIC_EXCEPTION;
  }
  const leaderError = broker.partitions.checkLeader(partition);
  if (leaderError !== ErrorCode.NONE) return leaderError;
  if (acks === ACKS_ALL && partition.isUnderMinIsr) return ErrorCode.NOT_ENOUGH_REPLICAS;
  return partition.log === null ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE;
}

/**
 * Logs a rejected batch. An unsupported compression codec is logged as a warning, because the operator must act. Other
 * causes are logged at debug level, because the producer gets them in its response.
 */
function logRefusal(
  broker: RecordPorts,
  context: RequestContext,
  partition: string,
  errorCode: ErrorCode,
): void {
  const fields = { partition, client: context.clientId, errorCode, reason: validation.reason };
  if (errorCode === ErrorCode.UNSUPPORTED_COMPRESSION_TYPE)
    broker.warnings.warn(broker.nowMs, 'rejected a produced batch', fields);
  else broker.logger.debug('rejected a produced batch', fields);
}
