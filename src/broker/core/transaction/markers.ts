/**
 * Completes a prepared transaction: writes a marker to each of its partitions, then the CompleteCommit or CompleteAbort
 * record (TransactionMarkerChannelManager).
 *
 * Markers may be requested more than once, because a new coordinator starts over. A result for another epoch, or for a
 * partition that is already done, is therefore ignored.
 */
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import { NO_PRODUCER_ID } from '../../../protocol/records/record-batch.ts';
import type { MarkerReceipt } from './marker-receipts.ts';
import { nextUpdateMs } from './prepare-times.ts';
import type { TransactionCommand } from './transaction-command.ts';
import { isPrepared, type TransactionMetadata, TransactionStatus } from './transaction-hard.ts';
import type { Decision, TransactionContinuation, TransactionSoft } from './transaction-state.ts';
import { lastProducerEpochOf, transition } from './transition.ts';

type MarkerDone = Extract<TransactionCommand, { kind: 'markerDone' }>;

function partitionKey(topic: string, partition: number): string {
  return `${topic}:${partition}`;
}

export function onPrepared(d: Decision, continuation: TransactionContinuation): void {
  const { transactionalId, producerId, producerEpoch } = continuation;
  const metadata = d.hard.metadataById.get(transactionalId);
  if (metadata === undefined || !isPrepared(metadata)) return;
  if (metadata.producerId !== producerId || metadata.producerEpoch !== producerEpoch) return;
  writeMarkers(d, transactionalId, metadata);
}

/** Resumes the markers of all prepared transactions after this broker has become the coordinator. */
export function resumeMarkers(d: Decision): void {
  for (const [transactionalId, metadata] of d.hard.metadataById) {
    if (!isPrepared(metadata)) continue;
    const { producerId, producerEpoch } = metadata;
    // Do not write the markers yet: the host calls `committed` with this entry once the loaded prepare record is
    // committed.
    d.out.continuations.push({ kind: 'prepared', transactionalId, producerId, producerEpoch });
  }
}

function writeMarkers(d: Decision, transactionalId: string, metadata: TransactionMetadata): void {
  const { producerId, producerEpoch, topics } = metadata;
  const remaining = new Set<string>();
  for (const { topic, partitions } of topics) {
    for (const partition of partitions) remaining.add(partitionKey(topic, partition));
  }
  if (remaining.size === 0) {
    complete(d, transactionalId, metadata, []);
    return;
  }
  d.soft.outstandingById.set(transactionalId, {
    producerId,
    producerEpoch,
    remaining,
    receipts: [],
  });
  const bumpsEpoch = metadata.clientTransactionVersion >= TransactionVersion.EPOCH_BUMP;
  d.out.sends.push({
    kind: 'writeMarkers',
    transactionalId,
    producerId,
    producerEpoch,
    isCommit: metadata.status === TransactionStatus.PREPARE_COMMIT,
    transactionVersion: metadata.clientTransactionVersion,
    preparedAtMs: bumpsEpoch ? undefined : metadata.lastUpdateTimestampMs,
    topics,
  });
}

export function onMarkerDone(d: Decision, command: MarkerDone): void {
  const { transactionalId, topic, partition } = command;
  const outstanding = d.soft.outstandingById.get(transactionalId);
  const metadata = d.hard.metadataById.get(transactionalId);
  if (outstanding === undefined || metadata === undefined) return;
  if (outstanding.producerId !== command.producerId) return;
  if (outstanding.producerEpoch !== command.producerEpoch) return;
  if (command.outcome === 'fenced') {
    // A newer coordinator has taken over, so this coordinator must not complete the transaction.
    d.soft.outstandingById.delete(transactionalId);
    return;
  }
  const { remaining, receipts } = outstanding;
  const isNew = remaining.delete(partitionKey(topic, partition));
  if (isNew && command.receipt !== undefined) receipts.push(command.receipt);
  if (remaining.size > 0) return;
  d.soft.outstandingById.delete(transactionalId);
  complete(d, transactionalId, metadata, receipts);
}

/**
 * The delay before a CompleteCommit or CompleteAbort record is retried after a failed write. The markers are already
 * written, so nothing else would complete the transaction.
 */
const COMPLETION_RETRY_MS = 100;

export function onCompletionWriteFailed(
  soft: TransactionSoft,
  transactionalId: string,
  receipts: readonly MarkerReceipt[],
  nowMs: number,
): void {
  soft.unfinishedIds.set(transactionalId, receipts);
  soft.nextCompletionAtMs = nowMs + COMPLETION_RETRY_MS;
}

/** Retries the CompleteCommit or CompleteAbort record of one transaction for which that write failed. */
export function completeNext(d: Decision): void {
  const { soft, hard } = d;
  for (const [transactionalId, receipts] of soft.unfinishedIds) {
    soft.unfinishedIds.delete(transactionalId);
    const metadata = hard.metadataById.get(transactionalId);
    if (metadata !== undefined && isPrepared(metadata))
      complete(d, transactionalId, metadata, receipts);
    break;
  }
  if (soft.unfinishedIds.size === 0) soft.nextCompletionAtMs = Infinity;
}

function complete(
  d: Decision,
  transactionalId: string,
  metadata: TransactionMetadata,
  receipts: readonly MarkerReceipt[],
): void {
  const isRotated = metadata.nextProducerId !== NO_PRODUCER_ID;
  const completed = {
    ...metadata,
    previousProducerId: metadata.producerId,
    producerId: isRotated ? metadata.nextProducerId : metadata.producerId,
    nextProducerId: NO_PRODUCER_ID,
    producerEpoch: isRotated ? 0 : metadata.producerEpoch,
    status:
      metadata.status === TransactionStatus.PREPARE_COMMIT
        ? TransactionStatus.COMPLETE_COMMIT
        : TransactionStatus.COMPLETE_ABORT,
    topics: [],
    lastUpdateTimestampMs: nextUpdateMs(metadata, metadata.clientTransactionVersion, d.wallMs),
  };
  transition(d, transactionalId, lastProducerEpochOf(d, transactionalId), completed, receipts);
}
