/**
 * TxnOffsetCommit. This handler validates the topics, and verifies that the group's partition is part of the
 * transaction (or adds it, from version 5). The group coordinator then writes the offsets.
 */

import { GROUP_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { TxnOffsetCommitRequest } from '../../../protocol/generated/txn-offset-commit.ts';
import { NO_SEQUENCE } from '../../../protocol/records/record-batch.ts';
import type { RequestContext, Requester } from '../../connections/request-context.ts';
import {
  type VerificationErrors,
  verificationKey,
} from '../../coordinators/transactions/transaction-verification.ts';
import type { VerificationMode } from '../../coordinators/transactions/verification-sender.ts';
import type { TxnOffsetCommitCommand } from '../../core/group/group-command.ts';
import { txnOffsetCommitResponse } from '../../core/group/txn-offsets.ts';
import type { ProducerState } from '../../log/producers/producer-state.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { checkTopic, failedTopic } from '../groups/offset-commit.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

const FIRST_VERSION_WITH_TOPIC_IDS = 6;
const FIRST_VERSION_THAT_ADDS = 5;
const FIRST_VERSION_WITH_ABORTABLE = 4;

export function handleTxnOffsetCommit(
  broker: TransactionPorts,
  context: RequestContext,
  request: TxnOffsetCommitRequest,
): void {
  const { ticket } = context;
  const { groupId, producerId, producerEpoch } = request;
  const command = commandOf(broker, context, request);
  const hasValidPartition = command.topics.some(({ partitions }) =>
    partitions.some(({ errorCode }) => errorCode === ErrorCode.NONE),
  );
  const refused = refusal(broker, groupId, hasValidPartition);
  if (refused !== null) {
    broker.reply(ticket, txnOffsetCommitResponse(command, refused));
    return;
  }
  const partitionIndex = broker.groups.topic.partitionFor(groupId);
  // A follower must not verify the transaction: it could return a fatal error, where the client should find its coordinator.
  if (!isLeader(broker, partitionIndex)) {
    broker.reply(ticket, txnOffsetCommitResponse(command, ErrorCode.NOT_COORDINATOR));
    return;
  }
  const producers = findProducers(broker, partitionIndex);
  const mode = modeOf(context.apiVersion);
  const isAsked =
    mode === 'add' || broker.config.boolean('transaction.partition.verification.enable');
  // A fenced producer must get this fatal error, and not the abortable one of a member that has left the group.
  if (isAsked && producers?.isFenced(producerId, producerEpoch) === true) {
    broker.reply(ticket, txnOffsetCommitResponse(command, ErrorCode.INVALID_PRODUCER_EPOCH));
    return;
  }
  const isAdded = mode === 'add';
  const verification = isAsked
    ? producers?.startVerification(producerId, producerEpoch, NO_SEQUENCE, isAdded, broker.wallMs)
    : null;
  if (verification === null || verification === undefined) {
    submit(broker, command, partitionIndex);
    return;
  }
  const topics = [{ topic: GROUP_METADATA_TOPIC_NAME, partitions: [partitionIndex] }];
  const { transactionalId } = request;
  if (transactionalId === '') {
    broker.reply(ticket, txnOffsetCommitResponse(command, ErrorCode.INVALID_REQUEST));
    return;
  }
  const producer = { transactionalId, producerId, producerEpoch };
  const followUp = { kind: 'txnOffsetCommit', command, partitionIndex, verification } as const;
  broker.transactions.verifier.verify(
    producer,
    topics,
    mode,
    broker.tickets.open(ticket, followUp),
  );
}

/** Builds the coordinator command, with each partition's validation error. */
function commandOf(
  broker: TransactionPorts,
  { ticket, apiVersion, requester }: RequestContext,
  request: TxnOffsetCommitRequest,
): TxnOffsetCommitCommand {
  const denied = authorizationError(broker, requester, request);
  const usesTopicIds = apiVersion >= FIRST_VERSION_WITH_TOPIC_IDS;
  return {
    kind: 'txnOffsetCommit',
    ticket,
    apiVersion,
    groupId: request.groupId,
    producerId: request.producerId,
    producerEpoch: request.producerEpoch,
    generationId: request.generationIdOrMemberEpoch,
    memberId: request.memberId,
    groupInstanceId: request.groupInstanceId,
    topics: request.topics.map((topic) =>
      denied === ErrorCode.NONE
        ? checkTopic(broker, requester, topic, usesTopicIds)
        : failedTopic(topic, usesTopicIds, denied),
    ),
  };
}

/**
 * Resumes TxnOffsetCommit after transaction verification: submits the offsets to the group coordinator, or responds
 * with the verification error.
 */
export function commitVerified(
  broker: TransactionPorts,
  { command, partitionIndex, verification }: FollowUpOf<TransactionFollowUp, 'txnOffsetCommit'>,
  errors: VerificationErrors,
): void {
  const { producerId, producerEpoch, ticket } = command;
  const producers = findProducers(broker, partitionIndex);
  // A marker may have ended the transaction while the verification was in flight.
  const isTooLate = producers?.isInTransaction(producerId, producerEpoch, verification) === false;
  const errorCode =
    errors.get(verificationKey(GROUP_METADATA_TOPIC_NAME, partitionIndex)) ??
    (isTooLate ? ErrorCode.INVALID_TXN_STATE : undefined);
  if (errorCode === undefined) {
    submit(broker, command, partitionIndex);
  } else {
    broker.reply(ticket, txnOffsetCommitResponse(command, errorForProducer(errorCode)));
  }
}

/** Submits the offsets to the group coordinator, unless they could join a transaction whose marker is lost. */
function submit(
  broker: TransactionPorts,
  command: TxnOffsetCommitCommand,
  partitionIndex: number,
): void {
  const { groupId, producerId, producerEpoch, ticket } = command;
  const partition = broker.partitions.find(GROUP_METADATA_TOPIC_NAME, partitionIndex);
  if (
    partition !== undefined &&
    broker.transactions.resolver.holdsRecords(partition, producerId, producerEpoch)
  )
    broker.reply(ticket, txnOffsetCommitResponse(command, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
  else broker.groups.submit(groupId, command);
}

/** Maps inter-broker errors to errors that producers retry (CoordinatorOperationExceptionHelper). */
function errorForProducer(errorCode: ErrorCode): ErrorCode {
  switch (errorCode) {
    // COORDINATOR_LOAD_IN_PROGRESS makes the client retry without looking up its group coordinator, which has not
    // moved.
    case ErrorCode.NETWORK_EXCEPTION:
      return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    // The transaction coordinator has not learned of `__consumer_offsets` yet.
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
      return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    default:
      return errorCode;
  }
}

/**
 * Returns the producer state of a `__consumer_offsets` partition, or undefined if this broker has no log for it. The
 * group coordinator then returns the error.
 */
function findProducers(
  { partitions }: TransactionPorts,
  partitionIndex: number,
): ProducerState | undefined {
  return partitions.find(GROUP_METADATA_TOPIC_NAME, partitionIndex)?.log?.producers;
}

function isLeader({ partitions }: TransactionPorts, partitionIndex: number): boolean {
  const partition = partitions.find(GROUP_METADATA_TOPIC_NAME, partitionIndex);
  return partition !== undefined && partitions.checkLeader(partition) === ErrorCode.NONE;
}

function authorizationError(
  broker: TransactionPorts,
  requester: Requester,
  { transactionalId, groupId }: TxnOffsetCommitRequest,
): ErrorCode {
  if (!broker.access.isAllowedOnTransactionalId(requester, AclOperation.WRITE, transactionalId)) {
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  }
  return broker.access.isAllowedOnGroup(requester, AclOperation.READ, groupId)
    ? ErrorCode.NONE
    : ErrorCode.GROUP_AUTHORIZATION_FAILED;
}

/**
 * Returns the error code with which TxnOffsetCommit responds immediately, or null if the request goes to the
 * coordinators. It returns NONE if every partition has already failed with its own error.
 */
function refusal(
  broker: TransactionPorts,
  groupId: string,
  hasValidPartition: boolean,
): ErrorCode | null {
  if (!hasValidPartition) return ErrorCode.NONE;
  if (groupId === '') return ErrorCode.INVALID_GROUP_ID;
  return broker.groups.topic.partitionCount === 0 ? ErrorCode.NOT_COORDINATOR : null;
}

function modeOf(apiVersion: number): VerificationMode {
  if (apiVersion >= FIRST_VERSION_THAT_ADDS) return 'add';
  return apiVersion >= FIRST_VERSION_WITH_ABORTABLE ? 'verify' : 'verifyForOld';
}
