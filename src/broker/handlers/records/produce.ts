/**
 * Produce validates and appends each partition's batch. It sends no response for acks=0, and responds after the write
 * for acks=1 and after the commit for acks=all. With one replica, the write and the commit coincide.
 * Source: kafka.server.KafkaApis.handleProduceRequest, ReplicaManager.appendRecords.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestPartitionProduceData,
  ProduceRequestTopicProduceData,
  ProduceResponse,
  ProduceResponsePartitionProduceResponse,
} from '../../../protocol/generated/produce.ts';
import { hasProducerId } from '../../../protocol/records/record-batch.ts';
import { findFramingError } from '../../../protocol/records/request-batch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import {
  type VerificationErrors,
  type Verifications,
  verificationKey,
} from '../../coordinators/transactions/transaction-verification.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { nodeEndpoints } from '../../node/metadata-view.ts';
import { hasDuplicatePartition } from '../../replication/duplicate-partitions.ts';
import type { ParkedProduce, Partition, ProduceWait } from '../../replication/partition.ts';
import type { SchemasRead } from '../../schemas/registered-schemas.ts';
import { ACKS_ALL, appendRecords, isOneBatch } from './append-records.ts';
import { deferUntilSchemasLoaded } from './check-schemas.ts';
import { deferProduce } from './defer-produce.ts';
import {
  deferUntilChecked,
  findProduceTransaction,
  isAuthorizedToProduce,
  isFencedBatch,
  type ProduceTransaction,
  produceError,
  produceVerificationMode,
} from './produce-transactions.ts';
import type { RecordFollowUp, RecordPorts } from './record-ports.ts';
import { resolveProducePartition, resolveProduceTopicName } from './resolve-produce-topic.ts';

type PartitionWait = { readonly partition: Partition; readonly wait: ProduceWait };

/** The result when verification was not needed or found no error. */
const NO_ERRORS: VerificationErrors = new Map();

export function handleProduce(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): void {
  const { quotas } = broker;
  if (quotas.isEnabled && quotas.blocksNextProduce(context)) {
    broker.connections.block(context.requester.connectionId, context.ticket);
  }
  request.topicData = withoutDuplicates(request.topicData);
  if (rejectIfMalformed(broker, context, request)) return;
  if (broker.schemas.isEnabled && deferUntilSchemasLoaded(broker, context, request)) return;
  if (!deferUntilChecked(broker, context, request)) produceInTransaction(broker, context, request);
}

/**
 * Fails all partitions if the records of one do not begin with a record batch, as Apache Kafka does: it throws while it
 * looks for transactional batches. Returns whether it has failed the request.
 */
function rejectIfMalformed(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): boolean {
  const errorMessage = findFirstFramingError(request);
  if (errorMessage === null) return false;
  const errorCode = ErrorCode.CORRUPT_MESSAGE;
  const responses = request.topicData.map(({ name, topicId, partitionData }) => ({
    name,
    topicId,
    partitionResponses: partitionData.map(({ index }) => {
      return { ...newPartitionResponse(index), errorCode, errorMessage };
    }),
  }));
  const response = { responses, throttleTimeMs: 0, nodeEndpoints: [] };
  if (request.acks === 0) refuseWithoutResponse(broker, context, response);
  else broker.reply(context.ticket, response);
  return true;
}

function findFirstFramingError({ topicData }: ProduceRequest): string | null {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      const message = records === null ? null : findFramingError(records);
      if (message !== null) return message;
    }
  }
  return null;
}

/** Resumes a request that waited for `_schemas` to be read. */
export function produceWithSchemas(
  broker: RecordPorts,
  { context, request }: FollowUpOf<RecordFollowUp, 'schemas'>,
  { errorCode }: SchemasRead,
): void {
  if (errorCode !== ErrorCode.NONE) produce(broker, context, request, errorCode);
  else if (!deferUntilChecked(broker, context, request))
    produceInTransaction(broker, context, request);
}

/** Resumes a request that waited for the check of its open transaction. */
export function produceChecked(
  broker: RecordPorts,
  { context, request }: FollowUpOf<RecordFollowUp, 'transactionChecked'>,
): void {
  produceInTransaction(broker, context, request);
}

/** Verifies the transaction if the request needs it, then appends. Most requests are not transactional. */
function produceInTransaction(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): void {
  const transaction = findProduceTransaction(broker, context, request);
  if (transaction === null) {
    produce(broker, context, request, NO_ERRORS);
  } else if (transaction.errorCode !== ErrorCode.NONE) {
    produce(broker, context, request, transaction.errorCode);
  } else {
    verifyThenProduce(broker, context, request, transaction);
  }
}

/** Keeps only the last records of a partition that is listed twice. */
function withoutDuplicates(
  topicData: ProduceRequestTopicProduceData[],
): ProduceRequestTopicProduceData[] {
  const isUsual =
    !topicData.some(({ partitionData }) =>
      hasDuplicatePartition(partitionData, ({ index }) => index),
    ) &&
    (topicData.length < 2 || new Set(topicData.map(keyOf)).size === topicData.length);
  if (isUsual) return topicData;
  const topics = new Map<string, ProduceRequestTopicProduceData>();
  for (const topic of topicData) {
    const former = topics.get(keyOf(topic))?.partitionData ?? [];
    const byIndex = new Map([...former, ...topic.partitionData].map((data) => [data.index, data]));
    topics.set(keyOf(topic), { ...topic, partitionData: [...byIndex.values()] });
  }
  return [...topics.values()];
}

function keyOf({ name, topicId }: ProduceRequestTopicProduceData): string {
  return name === '' ? topicId : name;
}

/**
 * Parks the request until the coordinator has verified the transaction. The connection is blocked to preserve order.
 */
function verifyThenProduce(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
  transaction: ProduceTransaction,
): void {
  const { apiVersion, ticket } = context;
  deferProduce(broker, context, request);
  const { producerId, producerEpoch, topics, verifications, unverifiable } = transaction;
  const producer = { transactionalId: request.transactionalId!, producerId, producerEpoch };
  const mode = produceVerificationMode(apiVersion);
  const followUp = { kind: 'produce', context, request, verifications, unverifiable } as const;
  const verified = broker.tickets.open(ticket, followUp);
  broker.transactions.verifier.verify(producer, topics, mode, verified);
}

/** Resumes a request with the result of its verification. */
export function produceVerified(
  broker: RecordPorts,
  { context, request, verifications, unverifiable }: FollowUpOf<RecordFollowUp, 'produce'>,
  errors: VerificationErrors,
): void {
  const refused = unverifiable.size === 0 ? errors : new Map([...errors, ...unverifiable]);
  produce(broker, context, request, refused, verifications);
}

/**
 * Appends the records of a Produce request, then responds or parks the request in the purgatory. `refused` holds the
 * transaction verification errors by partition, or one error for all partitions. `verifications` is null if the
 * transaction coordinator was not asked.
 */
function produce(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
  refused: VerificationErrors | ErrorCode,
  verifications: Verifications | null = null,
): void {
  const response: ProduceResponse = { responses: [], throttleTimeMs: 0, nodeEndpoints: [] };
  const parked: ParkedProduce = { ticket: context.ticket, response, remaining: 0, isDone: false };
  const waits: PartitionWait[] = [];
  let hasFailed = false;
  for (const topic of request.topicData) {
    const partitionResponses: ProduceResponsePartitionProduceResponse[] = [];
    response.responses.push({ name: topic.name, topicId: topic.topicId, partitionResponses });
    const topicError = findTopicError(broker, context, topic, refused);
    for (const data of topic.partitionData) {
      const answer = newPartitionResponse(data.index);
      partitionResponses.push(answer);
      if (topicError !== ErrorCode.NONE) {
        Object.assign(answer, produceError(topicError, context.apiVersion));
        hasFailed = true;
        broker.refusedBatches.note(keyOf(topic), data, answer.errorCode, broker.nowMs);
        continue;
      }
      const partition = findPartition(broker, context, topic, data.index, answer);
      broker.counters.producedPartitions++;
      if (partition === null) {
        hasFailed = true;
        broker.counters.refusedPartitions++;
        broker.refusedBatches.note(keyOf(topic), data, answer.errorCode, broker.nowMs);
        continue;
      }
      partition.traffic.producedPartitions++;
      const { records } = data;
      const isGood =
        isOneBatch(context, data, answer) &&
        !refuse(broker, context, partition, records!, refused, answer) &&
        !holdBack(broker, context, topic, data, partition, answer);
      const requiredOffset = isGood
        ? appendRecords(broker, context, request.acks, partition, records!, verifications, answer)
        : -1;
      if (requiredOffset < 0) {
        hasFailed = true;
        broker.counters.refusedPartitions++;
        partition.traffic.refusedPartitions++;
        broker.refusedBatches.note(keyOf(topic), data, answer.errorCode, broker.nowMs, partition);
        addLeaderHint(broker, context, partition, answer, response);
        continue;
      }
      // Do not wait with acks=0, or if the batch is a duplicate whose records are already committed.
      if (request.acks === 0 || requiredOffset <= partition.highWatermark) continue;
      waits.push({
        partition,
        wait: { parked, requiredOffset, partitionResponse: answer, isSettled: false },
      });
    }
  }
  if (request.acks !== 0) respondOrPark(broker, request, parked, waits);
  else if (hasFailed) refuseWithoutResponse(broker, context, response);
  else broker.responses.putNone(context.ticket);
}

/** With acks=0 there is no response, so closing the connection is the only way to signal an error. */
function refuseWithoutResponse(
  broker: RecordPorts,
  { ticket }: RequestContext,
  unsent: ProduceResponse,
): void {
  broker.audit?.onUnsentErrors(ticket, unsent);
  broker.responses.refuse(ticket);
}

function respondOrPark(
  broker: RecordPorts,
  { acks, timeoutMs }: ProduceRequest,
  parked: ParkedProduce,
  waits: readonly PartitionWait[],
): void {
  if (waits.length === 0) {
    broker.reply(parked.ticket, parked.response);
    return;
  }
  parked.remaining = waits.length;
  const onlyWritten = acks !== ACKS_ALL;
  // acks=1 waits only for this broker's own write, for which Kafka has no timeout either.
  const deadlineMs = onlyWritten ? Infinity : broker.nowMs + Math.max(0, timeoutMs);
  broker.waiting.parkProduce(parked, waits, deadlineMs, onlyWritten);
}

/** Returns the error that fails all partitions of a topic, or NONE. */
function findTopicError(
  broker: RecordPorts,
  context: RequestContext,
  topic: ProduceRequestTopicProduceData,
  refused: VerificationErrors | ErrorCode,
): ErrorCode {
  if (typeof refused === 'number') return refused;
  return !broker.access.isEnabled || isAuthorizedToProduce(broker, context, topic)
    ? ErrorCode.NONE
    : ErrorCode.TOPIC_AUTHORIZATION_FAILED;
}

function findPartition(
  broker: RecordPorts,
  { apiVersion }: RequestContext,
  topic: ProduceRequestTopicProduceData,
  partitionIndex: number,
  answer: ProduceResponsePartitionProduceResponse,
): Partition | null {
  const partition = resolveProducePartition(broker, apiVersion, topic, partitionIndex);
  if (partition !== undefined) return partition;
  const isUnknownId = resolveProduceTopicName(broker, apiVersion, topic) === undefined;
  answer.errorCode = isUnknownId
    ? ErrorCode.UNKNOWN_TOPIC_ID
    : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  return null;
}

function refuse(
  broker: RecordPorts,
  context: RequestContext,
  partition: Partition,
  batch: Buffer,
  refused: VerificationErrors | ErrorCode,
  answer: ProduceResponsePartitionProduceResponse,
): boolean {
  if (isFencedBatch(broker, context.apiVersion, partition, batch)) {
    answer.errorCode = ErrorCode.INVALID_PRODUCER_EPOCH;
    return true;
  }
  if (typeof refused === 'number' || refused.size === 0) return false;
  const errorCode = refused.get(verificationKey(partition.topic, partition.partitionIndex));
  if (errorCode === undefined) return false;
  Object.assign(answer, produceError(errorCode, context.apiVersion));
  return true;
}

/** Refuses a batch that could overtake or repeat an earlier one, with an error that every client retries. */
function holdBack(
  { refusedBatches, repairs, nodeId, nowMs }: RecordPorts,
  context: RequestContext,
  topic: ProduceRequestTopicProduceData,
  data: ProduceRequestPartitionProduceData,
  partition: Partition,
  answer: ProduceResponsePartitionProduceResponse,
): boolean {
  const { log, leaderId } = partition;
  if (log === null || leaderId !== nodeId) return false;
  if (repairs.awaitsProducerState(partition, log) && hasProducerId(data.records!, 0)) {
    answer.errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    answer.errorMessage =
      'The leader cannot detect duplicates until it has repaired damaged records';
    return true;
  }
  const errorCode = refusedBatches.checkOrder(keyOf(topic), data, partition, context, nowMs);
  if (errorCode === ErrorCode.NONE) return false;
  answer.errorCode = errorCode;
  answer.errorMessage = 'Any earlier batch of this producer must be retried first';
  return true;
}

/**
 * Adds the current leader to a NOT_LEADER_OR_FOLLOWER result, so that the client can redirect immediately (KIP-951).
 */
function addLeaderHint(
  broker: RecordPorts,
  context: RequestContext,
  partition: Partition,
  answer: ProduceResponsePartitionProduceResponse,
  response: ProduceResponse,
): void {
  if (answer.errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER || partition.leaderId < 0) return;
  answer.currentLeader = { leaderId: partition.leaderId, leaderEpoch: partition.leaderEpoch };
  // The endpoints are added once, however many partitions have moved.
  if (response.nodeEndpoints.length > 0) return;
  response.nodeEndpoints = nodeEndpoints(broker.image, context.requester.listenerName);
}

function newPartitionResponse(index: number): ProduceResponsePartitionProduceResponse {
  return {
    index,
    errorCode: ErrorCode.NONE,
    baseOffset: -1,
    logAppendTimeMs: -1,
    logStartOffset: -1,
    recordErrors: [],
    errorMessage: null,
    currentLeader: { leaderId: -1, leaderEpoch: -1 },
  };
}
