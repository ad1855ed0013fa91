/**
 * AddPartitionsToTxn carries one transaction from a producer (up to version 3), or several from a broker (from version
 * 4), whose partitions are added or only verified. A transaction's partitions are added atomically.
 */

import { getOrMake } from '../../../base/collections/maps.ts';
import { isInternalTopic } from '../../../base/internal-topics.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import type {
  AddPartitionsToTxnRequest,
  AddPartitionsToTxnResponse,
  AddPartitionsToTxnRequestAddPartitionsToTxnTransaction as Transaction,
} from '../../../protocol/generated/add-partitions-to-txn.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { AddPartitionsReply } from '../../core/transaction/transaction-command.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { fenceErrorFor } from './fence-error.ts';
import type {
  PendingAddPartitions,
  TransactionFollowUp,
  TransactionPorts,
} from './transaction-ports.ts';

const FIRST_VERSION_WITH_BATCH = 4;
const FIRST_VERSION_WITH_FENCED = 2;

type TopicResults = AddPartitionsReply['topics'];

export function handleAddPartitionsToTxn(
  broker: TransactionPorts,
  context: RequestContext,
  request: AddPartitionsToTxnRequest,
): void {
  const isBatch = context.apiVersion >= FIRST_VERSION_WITH_BATCH;
  const transactions = isBatch ? request.transactions : [oneTransaction(request)];
  const response: AddPartitionsToTxnResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    resultsByTransaction: [],
    resultsByTopicV3AndBelow: [],
  };
  if (
    isBatch &&
    !broker.access.isAllowedOnCluster(context.requester, AclOperation.CLUSTER_ACTION)
  ) {
    response.errorCode = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    broker.reply(context.ticket, response);
    return;
  }
  const ids = new Set(transactions.map(({ transactionalId }) => transactionalId));
  // Duplicate ids are rejected, because each entry would write the whole transaction record again.
  if (ids.size < transactions.length) response.errorCode = ErrorCode.INVALID_REQUEST;
  if (ids.size < transactions.length || transactions.length === 0) {
    broker.reply(context.ticket, response);
    return;
  }
  const pending = { context, response, remaining: transactions.length };
  for (const transaction of transactions) addOne(broker, pending, transaction);
}

/** Adds one transaction's result, and responds when all transactions have theirs. */
export function onPartitionsAdded(
  broker: TransactionPorts,
  { pending, transactionalId }: FollowUpOf<TransactionFollowUp, 'addPartitionsToTxn'>,
  { topics }: Pick<AddPartitionsReply, 'topics'>,
): void {
  const { context, response } = pending;
  const topicResults = topics.map(({ name, partitions }) => ({
    name,
    resultsByPartition: partitions.map(({ partitionIndex, errorCode }) => ({
      partitionIndex,
      partitionErrorCode: fenceErrorFor(errorCode, context.apiVersion, FIRST_VERSION_WITH_FENCED),
    })),
  }));
  if (context.apiVersion >= FIRST_VERSION_WITH_BATCH) {
    response.resultsByTransaction.push({ transactionalId, topicResults });
  } else {
    response.resultsByTopicV3AndBelow = topicResults;
  }
  pending.remaining--;
  if (pending.remaining === 0) broker.reply(context.ticket, response);
}

function oneTransaction(request: AddPartitionsToTxnRequest): Transaction {
  return {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  };
}

/** Returns each topic that has partitions once, with each of them once, as in Kafka's refusal. */
function mergeTopics(topics: Transaction['topics']): Transaction['topics'] {
  const byName = new Map<string, Set<number>>();
  for (const { name, partitions } of topics)
    for (const partition of partitions)
      getOrMake(byName, name, () => new Set<number>()).add(partition);
  return [...byName].map(([name, partitions]) => ({ name, partitions: [...partitions] }));
}

function addOne(
  broker: TransactionPorts,
  pending: PendingAddPartitions,
  transaction: Transaction,
): void {
  const { context } = pending;
  const { apiVersion } = context;
  const { transactionalId, producerId, producerEpoch, verifyOnly } = transaction;
  const followUp = { kind: 'addPartitionsToTxn', pending, transactionalId } as const;
  const ticket = broker.tickets.open(context.ticket, followUp);
  const refused = findRefusal(broker, context, transaction);
  if (refused !== undefined) {
    broker.reply(ticket, { topics: refused });
    return;
  }
  const topics = transaction.topics.map(({ name, partitions }) => ({ topic: name, partitions }));
  broker.transactions.submit({
    kind: 'addPartitions',
    ticket,
    transactionalId,
    producerId,
    producerEpoch,
    topics,
    isVerifyOnly: verifyOnly,
    clientTransactionVersion:
      apiVersion >= FIRST_VERSION_WITH_BATCH ? TransactionVersion.EPOCH_BUMP : 0,
  });
}

/**
 * Returns the per-partition errors of an invalid or unauthorized transaction, or undefined if the coordinator must
 * decide.
 */
function findRefusal(
  broker: TransactionPorts,
  context: RequestContext,
  transaction: Transaction,
): TopicResults | undefined {
  const { transactionalId } = transaction;
  const { WRITE } = AclOperation;
  const isDenied =
    context.apiVersion < FIRST_VERSION_WITH_BATCH &&
    !broker.access.isAllowedOnTransactionalId(context.requester, WRITE, transactionalId);
  if (isDenied) return results(transaction, () => ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  const check = (topic: string, partition: number): ErrorCode =>
    checkPartition(broker, context, topic, partition);
  const hasBad = transaction.topics.some(({ name, partitions }) =>
    partitions.some((partition) => check(name, partition) !== ErrorCode.NONE),
  );
  if (!hasBad)
    return transactionalId === ''
      ? results(transaction, () => ErrorCode.INVALID_REQUEST)
      : undefined;
  const merged = { ...transaction, topics: mergeTopics(transaction.topics) };
  return results(merged, (topic, partition) => {
    const errorCode = check(topic, partition);
    return errorCode === ErrorCode.NONE ? ErrorCode.OPERATION_NOT_ATTEMPTED : errorCode;
  });
}

function checkPartition(
  broker: TransactionPorts,
  { apiVersion, requester }: RequestContext,
  topic: string,
  partition: number,
): ErrorCode {
  // Clients may not add internal topics. Brokers add partitions of `__consumer_offsets` themselves.
  const isDenied =
    apiVersion < FIRST_VERSION_WITH_BATCH &&
    (isInternalTopic(topic) ||
      !broker.access.isAllowedOnTopic(requester, AclOperation.WRITE, topic));
  if (isDenied) return ErrorCode.TOPIC_AUTHORIZATION_FAILED;
  const exists = broker.image.topicsByName.get(topic)?.partitions[partition] !== undefined;
  return exists ? ErrorCode.NONE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function results(
  transaction: Transaction,
  errorOf: (topic: string, partition: number) => ErrorCode,
): TopicResults {
  return transaction.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partitionIndex) => ({
      partitionIndex,
      errorCode: errorOf(name, partitionIndex),
    })),
  }));
}
