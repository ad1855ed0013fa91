/**
 * Handles DescribeTransactions and ListTransactions (KIP-664), and runs the two periodic checks: aborting transactions
 * that have timed out, and expiring unused transactional ids.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { DescribeTransactionsResponseTransactionState } from '../../../protocol/generated/describe-transactions.ts';
import type { ListTransactionsResponse } from '../../../protocol/generated/list-transactions.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import { fence } from './end-transaction.ts';
import type { DescribeTransactionCommand, ListTransactionsCommand } from './transaction-command.ts';
import {
  isComplete,
  NO_TIMEOUT_MS,
  TRANSACTION_STATUS_NAMES,
  type TransactionHardView,
  type TransactionMetadata,
  TransactionStatus,
} from './transaction-hard.ts';
import type { Decision } from './transaction-state.ts';
import { emitTransactionTombstone } from './transition.ts';

export function describeTransaction(d: Decision, command: DescribeTransactionCommand): void {
  const { ticket, transactionalId } = command;
  const metadata = d.hard.metadataById.get(transactionalId);
  const response =
    metadata === undefined
      ? describedError(transactionalId, ErrorCode.TRANSACTIONAL_ID_NOT_FOUND)
      : describeOne(transactionalId, metadata);
  d.out.replies.push({ ticket, response });
}

/** Adds this shard's transactional ids to the counts by transaction state, for metrics. */
export function countTransactions(hard: TransactionHardView, byState: Map<string, number>): void {
  for (const { status } of hard.metadataById.values()) {
    const state = TRANSACTION_STATUS_NAMES[status]!;
    byState.set(state, (byState.get(state) ?? 0) + 1);
  }
}

function describeOne(
  transactionalId: string,
  metadata: TransactionMetadata,
): DescribeTransactionsResponseTransactionState {
  return {
    errorCode: ErrorCode.NONE,
    transactionalId,
    transactionState: TRANSACTION_STATUS_NAMES[metadata.status]!,
    transactionTimeoutMs: metadata.transactionTimeoutMs,
    transactionStartTimeMs: metadata.startTimestampMs,
    producerId: metadata.producerId,
    producerEpoch: metadata.producerEpoch,
    topics: metadata.topics.map(({ topic, partitions }) => ({
      topic,
      partitions: [...partitions],
    })),
  };
}

export function describedError(
  transactionalId: string,
  errorCode: ErrorCode,
): DescribeTransactionsResponseTransactionState {
  return {
    errorCode,
    transactionalId,
    transactionState: '',
    transactionTimeoutMs: 0,
    transactionStartTimeMs: 0,
    producerId: 0,
    producerEpoch: 0,
    topics: [],
  };
}

/** Returns the distinct names that are not transaction states. */
export function findUnknownStates(names: readonly string[]): string[] {
  return [...new Set(names)].filter((name) => !TRANSACTION_STATUS_NAMES.includes(name));
}

export function listTransactions(d: Decision, command: ListTransactionsCommand): void {
  const { ticket, producerIdFilters, durationFilterMs, transactionalIdPattern } = command;
  const statuses = new Set(command.stateFilters.map((it) => TRANSACTION_STATUS_NAMES.indexOf(it)));
  const producerIds = new Set(producerIdFilters);
  const response: ListTransactionsResponse = {
    throttleTimeMs: 0,
    errorCode: ErrorCode.NONE,
    unknownStateFilters: findUnknownStates(command.stateFilters),
    transactionStates: [],
  };
  for (const [transactionalId, metadata] of d.hard.metadataById) {
    const { producerId, status } = metadata;
    if (producerIds.size > 0 && !producerIds.has(producerId)) continue;
    // An unknown state in the filter matches no transaction.
    if (command.stateFilters.length > 0 && !statuses.has(status)) continue;
    if (durationFilterMs >= 0 && d.wallMs - metadata.startTimestampMs <= durationFilterMs) continue;
    if (transactionalIdPattern !== null && !transactionalIdPattern.matches(transactionalId))
      continue;
    const transactionState = TRANSACTION_STATUS_NAMES[status]!;
    response.transactionStates.push({ transactionalId, producerId, transactionState });
  }
  d.out.replies.push({ ticket, response });
}

export function findTimedOut(d: Decision): void {
  const { futureStartsById } = d.soft;
  for (const [transactionalId, metadata] of d.hard.metadataById) {
    // The clock was set back, or the previous coordinator's was ahead.
    const isInFuture =
      metadata.status === TransactionStatus.ONGOING && metadata.startTimestampMs > d.wallMs;
    if (isInFuture && !futureStartsById.has(transactionalId))
      futureStartsById.set(transactionalId, d.nowMs);
    if (hasTimedOut(d, transactionalId, metadata)) d.soft.timedOutIds.push(transactionalId);
  }
}

function hasTimedOut(d: Decision, transactionalId: string, metadata: TransactionMetadata): boolean {
  if (metadata.status !== TransactionStatus.ONGOING) return false;
  if (metadata.transactionTimeoutMs === NO_TIMEOUT_MS) return false;
  const watchedMs = d.nowMs - (d.soft.futureStartsById.get(transactionalId) ?? d.nowMs);
  return Math.max(d.wallMs - metadata.startTimestampMs, watchedMs) > metadata.transactionTimeoutMs;
}

export function abortNextTimedOut(d: Decision): void {
  const transactionalId = d.soft.timedOutIds.pop();
  if (transactionalId === undefined) return;
  const metadata = d.hard.metadataById.get(transactionalId);
  // The transaction may have ended since the check found it.
  if (metadata === undefined || !hasTimedOut(d, transactionalId, metadata)) return;
  const { producerId, producerEpoch } = metadata;
  d.out.sends.push({ kind: 'timedOut', transactionalId, metadata });
  fence(d, {
    kind: 'fence',
    transactionalId,
    producerId,
    producerEpoch,
    newProducerId: NO_PRODUCER_ID,
  });
}

export function findExpired(d: Decision): void {
  for (const [transactionalId, metadata] of d.hard.metadataById) {
    if (hasExpired(d, metadata)) d.soft.expiredIds.push(transactionalId);
  }
}

function hasExpired(d: Decision, metadata: TransactionMetadata): boolean {
  const { transactionalIdExpirationMs } = d.soft.config;
  if (metadata.status !== TransactionStatus.EMPTY && !isComplete(metadata)) return false;
  return metadata.lastUpdateTimestampMs <= d.wallMs - transactionalIdExpirationMs;
}

/**
 * The maximum number of expired transactional ids that one `deadline` command deletes. It limits the size of the batch
 * of tombstones, however many ids have expired.
 */
const EXPIRED_IDS_PER_DECISION_MAX = 100;

export function removeNextExpired(d: Decision): void {
  for (const transactionalId of d.soft.expiredIds.splice(-EXPIRED_IDS_PER_DECISION_MAX)) {
    const metadata = d.hard.metadataById.get(transactionalId);
    if (metadata === undefined || !hasExpired(d, metadata)) continue;
    emitTransactionTombstone(d, transactionalId);
  }
}
