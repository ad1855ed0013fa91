/**
 * Handles InitProducerId for a transactional producer. It returns the producer id with a new epoch that fences all
 * earlier producers with the same transactional id (KIP-98), or bumps the producer's own epoch after an error
 * (KIP-360).
 *
 * An ongoing transaction is aborted first, and the producer gets CONCURRENT_TRANSACTIONS and retries. That abort also
 * bumps the epoch, to a value that is never given to a producer.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { InitProducerIdResponse } from '../../../protocol/generated/init-producer-id.ts';
import { NO_PRODUCER_EPOCH, NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import { prepareFence } from './end-transaction.ts';
import type { InitProducerIdCommand } from './transaction-command.ts';
import {
  isPrepared,
  NO_TIMEOUT_MS,
  type TransactionMetadata,
  TransactionStatus,
} from './transaction-hard.ts';
import type { Decision } from './transaction-state.ts';
import { isEpochExhausted, lastProducerEpochOf, transition } from './transition.ts';

export function initProducerId(d: Decision, command: InitProducerIdCommand): void {
  const errorCode = validate(d, command);
  if (errorCode !== ErrorCode.NONE) {
    refuse(d, command, errorCode);
    return;
  }
  const timeoutMs = command.enable2Pc ? NO_TIMEOUT_MS : command.transactionTimeoutMs;
  const metadata = d.hard.metadataById.get(command.transactionalId);
  if (metadata === undefined) {
    // The transactional id is new or has expired, so the producer gets a new producer id.
    if (command.newProducerId === NO_PRODUCER_ID) {
      d.out.sends.push({ kind: 'allocateProducerId', command });
    } else {
      startWith(d, command, NO_PRODUCER_ID, command.newProducerId, 0, NO_PRODUCER_EPOCH, timeoutMs);
    }
    return;
  }
  // Check for a prepared transaction before the producer id: the producer may already use a new id from its last
  // EndTxn.
  if (isPrepared(metadata)) {
    refuse(d, command, ErrorCode.CONCURRENT_TRANSACTIONS);
    return;
  }
  if (!isKnownProducer(metadata, command)) {
    refuse(d, command, ErrorCode.PRODUCER_FENCED);
    return;
  }
  if (metadata.status !== TransactionStatus.ONGOING) {
    bump(d, command, metadata, timeoutMs);
  } else if (prepareFence(d, { ...command, kind: 'fence', ...currentOf(metadata) }, command)) {
    refuse(d, command, ErrorCode.CONCURRENT_TRANSACTIONS);
  }
}

function currentOf(metadata: TransactionMetadata): { producerId: number; producerEpoch: number } {
  return { producerId: metadata.producerId, producerEpoch: metadata.producerEpoch };
}

function validate(d: Decision, command: InitProducerIdCommand): ErrorCode {
  const { config } = d.soft;
  if (command.enable2Pc && !config.twoPhaseCommitEnable) {
    return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
  }
  // Reject `keepPreparedTxn`: the API to prepare a two-phase commit does not exist yet, even in Apache Kafka.
  if (command.keepPreparedTxn) return ErrorCode.UNSUPPORTED_VERSION;
  const { transactionTimeoutMs } = command;
  const isTimeoutValid =
    command.enable2Pc ||
    (transactionTimeoutMs > 0 && transactionTimeoutMs <= config.transactionMaxTimeoutMs);
  return isTimeoutValid ? ErrorCode.NONE : ErrorCode.INVALID_TRANSACTION_TIMEOUT;
}

function hasExpectedProducerId(command: InitProducerIdCommand): boolean {
  return command.expectedProducerId !== NO_PRODUCER_ID;
}

/** Returns true if the producer id in the request is valid for this transactional id. The epoch is checked later. */
function isKnownProducer(metadata: TransactionMetadata, command: InitProducerIdCommand): boolean {
  if (!hasExpectedProducerId(command)) return true;
  const { expectedProducerId } = command;
  if (expectedProducerId === metadata.producerId) return true;
  // Accept the previous producer id with an exhausted epoch: the response that carried the new id may have been lost.
  return (
    expectedProducerId === metadata.previousProducerId &&
    isEpochExhausted(command.expectedProducerEpoch)
  );
}

function bump(
  d: Decision,
  command: InitProducerIdCommand,
  metadata: TransactionMetadata,
  timeoutMs: number,
): void {
  const { producerId, producerEpoch } = metadata;
  const expected = command.expectedProducerEpoch;
  const isCurrent = !hasExpectedProducerId(command) || expected === producerEpoch;
  const lastProducerEpoch = lastProducerEpochOf(d, command.transactionalId);
  if (!isCurrent) {
    // The request's epoch is not the current one. If it is the epoch from before the last bump, the request is a retry
    // and gets the current epoch again. Any other epoch is fenced. (A new producer instance clears
    // `lastProducerEpoch`.)
    if (expected !== lastProducerEpoch) refuse(d, command, ErrorCode.PRODUCER_FENCED);
    else startWith(d, command, producerId, producerId, producerEpoch, expected, timeoutMs);
    return;
  }
  const nextLastEpoch = hasExpectedProducerId(command) ? producerEpoch : NO_PRODUCER_EPOCH;
  if (!isEpochExhausted(producerEpoch)) {
    startWith(d, command, producerId, producerId, producerEpoch + 1, nextLastEpoch, timeoutMs);
  } else if (command.newProducerId === NO_PRODUCER_ID) {
    d.out.sends.push({ kind: 'allocateProducerId', command });
  } else {
    startWith(d, command, producerId, command.newProducerId, 0, nextLastEpoch, timeoutMs);
  }
}

function startWith(
  d: Decision,
  command: InitProducerIdCommand,
  previousProducerId: number,
  producerId: number,
  producerEpoch: number,
  lastProducerEpoch: number,
  transactionTimeoutMs: number,
): void {
  transition(d, command.transactionalId, lastProducerEpoch, {
    producerId,
    previousProducerId: previousProducerId === NO_PRODUCER_ID ? producerId : previousProducerId,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch,
    transactionTimeoutMs,
    status: TransactionStatus.EMPTY,
    topics: [],
    lastUpdateTimestampMs: d.wallMs,
    startTimestampMs: -1,
    clientTransactionVersion:
      d.hard.metadataById.get(command.transactionalId)?.clientTransactionVersion ?? 0,
  });
  d.out.replies.push({
    ticket: command.ticket,
    response: initResponse(ErrorCode.NONE, producerId, producerEpoch),
  });
}

function refuse(d: Decision, command: InitProducerIdCommand, errorCode: ErrorCode): void {
  d.out.replies.push({ ticket: command.ticket, response: initErrorResponse(errorCode) });
}

export function initErrorResponse(errorCode: ErrorCode): InitProducerIdResponse {
  return initResponse(errorCode, NO_PRODUCER_ID, NO_PRODUCER_EPOCH);
}

function initResponse(
  errorCode: ErrorCode,
  producerId: number,
  producerEpoch: number,
): InitProducerIdResponse {
  return {
    throttleTimeMs: 0,
    errorCode,
    producerId,
    producerEpoch,
    ongoingTxnProducerId: -1,
    ongoingTxnProducerEpoch: -1,
  };
}
