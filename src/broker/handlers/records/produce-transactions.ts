/**
 * The transactional part of Produce: which partitions must be verified before anything is appended, and which errors
 * clients get when verification fails.
 * Source: KafkaApis.handleProduceRequest, ReplicaManager.handleProduceAppend.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode, errorName } from '../../../protocol/error-codes.ts';
import type {
  ProduceRequest,
  ProduceRequestTopicProduceData,
} from '../../../protocol/generated/produce.ts';
import {
  baseSequence,
  HEADER_SIZE_BYTES,
  isTransactional,
  lastSequence,
  MAGIC_V2,
  magic,
  producerEpoch,
  producerId,
} from '../../../protocol/records/record-batch.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { Suspect } from '../../coordinators/transactions/transaction-resolver.ts';
import {
  type VerificationErrors,
  type Verifications,
  verificationKey,
} from '../../coordinators/transactions/transaction-verification.ts';
import type { VerificationMode } from '../../coordinators/transactions/verification-sender.ts';
import type { TransactionTopic } from '../../core/transaction/transaction-hard.ts';
import type { Log } from '../../log/log.ts';
import type { ProducerVerification } from '../../log/producers/producer-verification.ts';
import type { Partition } from '../../replication/partition.ts';
import { deferProduce } from './defer-produce.ts';
import type { RecordPorts } from './record-ports.ts';
import { resolveProducePartition, resolveProduceTopicName } from './resolve-produce-topic.ts';

const FIRST_VERSION_THAT_ADDS = 12;
const FIRST_VERSION_WITH_ABORTABLE = 11;

export type ProduceTransaction = {
  /** If not NONE, every partition of the request fails with this error. */
  readonly errorCode: ErrorCode;
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The partitions to verify before the request continues. */
  readonly topics: readonly TransactionTopic[];
  readonly verifications: Verifications;
  /** The partitions that this broker does not lead. They keep their error if it becomes their leader in the meantime. */
  readonly unverifiable: VerificationErrors;
};

const NO_VERIFICATIONS: Verifications = new Map();

/**
 * Returns the partitions of a Produce request that the transaction coordinator must verify, or a request-level error.
 * Returns null if no verification is needed.
 */
export function findProduceTransaction(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): ProduceTransaction | null {
  const { apiVersion } = context;
  let id = -1;
  let epochOfProducer = -1;
  const topics: TransactionTopic[] = [];
  const verifications = new Map<string, ProducerVerification>();
  const unverifiable = new Map<string, ErrorCode>();
  for (const topic of request.topicData) {
    const unverified: number[] = [];
    for (const { index, records } of topic.partitionData) {
      if (records === null || !hasTransactionalBatch(records)) continue;
      if (!isAuthorizedForTransaction(broker, context, request.transactionalId)) {
        return refused(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      }
      // An unauthorized partition gets no records, so it is not added to the transaction.
      if (broker.access.isEnabled && !isAuthorizedToProduce(broker, context, topic)) continue;
      const partition = resolveProducePartition(broker, apiVersion, topic, index);
      if (partition === undefined) continue;
      if (id !== -1 && !isSameProducer(records, id, epochOfProducer))
        return refused(ErrorCode.INVALID_PRODUCER_ID_MAPPING);
      id = producerId(records, 0);
      epochOfProducer = producerEpoch(records, 0);
      const { log } = partition;
      if (log === null) continue;
      const leaderError = broker.partitions.checkLeader(partition);
      if (leaderError !== ErrorCode.NONE) {
        unverifiable.set(verificationKey(log.topic, index), leaderError);
        continue;
      }
      const verification = startVerification(broker, apiVersion, log, records);
      if (verification === null) continue;
      verifications.set(verificationKey(log.topic, index), verification);
      if (unverified.length === 0) topics.push({ topic: log.topic, partitions: unverified });
      unverified.push(index);
    }
  }
  if (topics.length === 0) return null;
  const { NONE: errorCode } = ErrorCode;
  return {
    errorCode,
    producerId: id,
    producerEpoch: epochOfProducer,
    topics,
    verifications,
    unverifiable,
  };
}

function isSameProducer(batch: Buffer, id: number, epoch: number): boolean {
  return producerId(batch, 0) === id && producerEpoch(batch, 0) === epoch;
}

function verifiesTransactions({ config }: RecordPorts, apiVersion: number): boolean {
  return (
    apiVersion >= FIRST_VERSION_THAT_ADDS ||
    config.boolean('transaction.partition.verification.enable')
  );
}

/** Returns whether a batch fails its verification because of an old epoch. That error comes before those of its records. */
export function isFencedBatch(
  broker: RecordPorts,
  apiVersion: number,
  partition: Partition,
  batch: Buffer,
): boolean {
  return (
    isTransactional(batch, 0) &&
    partition.log?.producers.isFenced(producerId(batch, 0), producerEpoch(batch, 0)) === true &&
    broker.partitions.checkLeader(partition) === ErrorCode.NONE &&
    verifiesTransactions(broker, apiVersion)
  );
}

/** Starts the verification of a partition. Returns null if the coordinator need not be asked. */
function startVerification(
  broker: RecordPorts,
  apiVersion: number,
  { producers }: Log,
  records: Buffer,
): ProducerVerification | null {
  if (!verifiesTransactions(broker, apiVersion)) return null;
  return producers.startVerification(
    producerId(records, 0),
    producerEpoch(records, 0),
    baseSequence(records, 0),
    apiVersion >= FIRST_VERSION_THAT_ADDS,
    broker.wallMs,
  );
}

/**
 * Returns whether a transactional batch must be rejected because its producer has no open or verified transaction in
 * the partition. That happens when a marker ends the transaction while the verification is in flight.
 */
export function isOutsideTransaction(
  { producers, topic, partition }: Log,
  records: Buffer,
  verifications: Verifications,
): boolean {
  if (!isTransactional(records, 0)) return false;
  const id = producerId(records, 0);
  const epoch = producerEpoch(records, 0);
  const entry = producers.find(id);
  const [first, last] = [baseSequence(records, 0), lastSequence(records, 0)];
  // Skip this check for a duplicate batch or a stale producer epoch: the log deduplicates or rejects it on append.
  const isDuplicate = (entry?.findDuplicate(epoch, first, last) ?? null) !== null;
  if (isDuplicate || producers.isFenced(id, epoch)) return false;
  const verification = verifications.get(verificationKey(topic, partition));
  return !producers.isInTransaction(id, epoch, verification);
}

/** Parks a request that continues a transaction which this leader is still checking. Returns whether it has done so. */
export function deferUntilChecked(
  broker: RecordPorts,
  context: RequestContext,
  request: ProduceRequest,
): boolean {
  if (request.transactionalId === null) return false;
  const { resolver, parkedWrites } = broker.transactions;
  const suspects: Suspect[] = [];
  for (const topic of request.topicData) {
    for (const { index, records } of topic.partitionData) {
      if (records === null || !hasTransactionalBatch(records)) continue;
      const partition = resolveProducePartition(broker, context.apiVersion, topic, index);
      const suspect = partition && resolver.findUnchecked(partition, producerId(records, 0));
      if (suspect !== undefined) suspects.push(suspect);
    }
  }
  if (
    suspects.length === 0 ||
    !isAuthorizedForTransaction(broker, context, request.transactionalId)
  )
    return false;
  deferProduce(broker, context, request);
  const ticket = broker.tickets.open(context.ticket, {
    kind: 'transactionChecked',
    context,
    request,
  });
  parkedWrites.park(ticket, suspects, request.timeoutMs);
  return true;
}

/** Returns whether a batch must be retried, because it could join a transaction whose marker is lost. */
export function awaitsResolution(
  { transactions }: RecordPorts,
  partition: Partition,
  records: Buffer,
): boolean {
  if (!isTransactional(records, 0)) return false;
  return transactions.resolver.holdsRecords(
    partition,
    producerId(records, 0),
    producerEpoch(records, 0),
  );
}

/**
 * Returns whether the client may write to the topic. An unknown topic id passes, and later fails with UNKNOWN_TOPIC_ID.
 */
export function isAuthorizedToProduce(
  broker: RecordPorts,
  { apiVersion, requester }: RequestContext,
  topic: ProduceRequestTopicProduceData,
): boolean {
  const name = resolveProduceTopicName(broker, apiVersion, topic);
  return name === undefined || broker.access.isAllowedOnTopic(requester, AclOperation.WRITE, name);
}

function isAuthorizedForTransaction(
  broker: RecordPorts,
  { requester }: RequestContext,
  transactionalId: string | null,
): boolean {
  if (transactionalId === null || transactionalId === '') return false;
  return broker.access.isAllowedOnTransactionalId(requester, AclOperation.WRITE, transactionalId);
}

function refused(errorCode: ErrorCode): ProduceTransaction {
  const verifications = NO_VERIFICATIONS;
  return {
    errorCode,
    producerId: -1,
    producerEpoch: -1,
    topics: [],
    verifications,
    unverifiable: new Map(),
  };
}

/** Returns whether the records start with a transactional batch. The bytes have not been validated yet. */
function hasTransactionalBatch(records: Buffer): boolean {
  return (
    records.length >= HEADER_SIZE_BYTES &&
    magic(records, 0) === MAGIC_V2 &&
    isTransactional(records, 0)
  );
}

export function produceVerificationMode(apiVersion: number): VerificationMode {
  if (apiVersion >= FIRST_VERSION_THAT_ADDS) return 'add';
  return apiVersion >= FIRST_VERSION_WITH_ABORTABLE ? 'verify' : 'verifyForOld';
}

/** Maps a verification error for the producer. Coordinator errors become NOT_ENOUGH_REPLICAS, which producers retry. */
export function produceError(
  errorCode: ErrorCode,
  apiVersion: number,
): { readonly errorCode: ErrorCode; readonly errorMessage: string | null } {
  switch (errorCode) {
    case ErrorCode.INVALID_TXN_STATE:
      return { errorCode, errorMessage: 'Partition was not added to the transaction' };
    case ErrorCode.CONCURRENT_TRANSACTIONS:
      if (apiVersion >= FIRST_VERSION_THAT_ADDS) return { errorCode, errorMessage: null };
      break;
    case ErrorCode.NETWORK_EXCEPTION:
    case ErrorCode.COORDINATOR_LOAD_IN_PROGRESS:
    case ErrorCode.COORDINATOR_NOT_AVAILABLE:
    case ErrorCode.NOT_COORDINATOR:
    // The coordinator added no partition, because another partition of the request is not in its metadata yet.
    case ErrorCode.OPERATION_NOT_ATTEMPTED:
      break;
    default:
      return { errorCode, errorMessage: null };
  }
  return {
    errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
    errorMessage:
      'Unable to verify the partition has been added to the transaction. ' +
      `Underlying error: ${errorName(errorCode)}`,
  };
}
