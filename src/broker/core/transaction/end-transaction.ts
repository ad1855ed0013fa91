/**
 * Handles EndTxn, and aborts a transaction whose producer is fenced or has timed out.
 *
 * With transaction version 2 (KIP-890), every commit or abort bumps the producer epoch, so that a late write cannot
 * enter the next transaction. A retry is recognized by its epoch being one behind. When the epochs are exhausted, the
 * producer continues with a new producer id and epoch 0. Before version 2 the epoch does not change, and only the
 * transaction state shows whether an EndTxn is a retry.
 */
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import {
  NO_PRODUCER_EPOCH,
  NO_PRODUCER_ID,
  PRODUCER_EPOCH_MAX,
} from '../../../protocol/records/record-batch.ts';
import { nextUpdateMs } from './prepare-times.ts';
import type {
  EndTransactionCommand,
  EndTransactionReply,
  FenceCommand,
  NeedsProducerId,
} from './transaction-command.ts';
import { isPrepared, type TransactionMetadata, TransactionStatus } from './transaction-hard.ts';
import type { Decision } from './transaction-state.ts';
import {
  changeLastProducerEpoch,
  isEpochExhausted,
  lastProducerEpochOf,
  transition,
} from './transition.ts';

/** The outcome of validating an EndTxn: an error, nothing to do (a retry), or the prepare state to enter. */
type Verdict =
  | { readonly errorCode: ErrorCode }
  | { readonly status: 'done' }
  | { readonly status: typeof TransactionStatus.PREPARE_COMMIT }
  | { readonly status: typeof TransactionStatus.PREPARE_ABORT };

export function endTransaction(d: Decision, command: EndTransactionCommand): void {
  const metadata = d.hard.metadataById.get(command.transactionalId);
  if (metadata === undefined) {
    reply(d, command, endErrorReply(ErrorCode.INVALID_PRODUCER_ID_MAPPING));
    return;
  }
  const bumpsEpoch = command.clientTransactionVersion >= TransactionVersion.EPOCH_BUMP;
  const verdict = bumpsEpoch
    ? decideWithBump(metadata, command)
    : decideWithoutBump(metadata, command);
  if ('errorCode' in verdict) {
    reply(d, command, endErrorReply(verdict.errorCode));
  } else if (verdict.status === 'done') {
    replyDone(d, command, metadata.producerId, metadata.producerEpoch);
  } else if (!bumpsEpoch) {
    prepare(d, command.transactionalId, metadata, verdict.status, 0, NO_PRODUCER_ID);
    replyDone(d, command, NO_PRODUCER_ID, NO_PRODUCER_EPOCH);
  } else {
    const nextProducerId = nextProducerIdFor(d, metadata, command);
    if (nextProducerId === undefined) return;
    prepare(d, command.transactionalId, metadata, verdict.status, 2, nextProducerId);
    // Respond with the id and epoch for the producer's next transaction: the bumped epoch, or a new id with epoch 0.
    const isRotated = nextProducerId !== NO_PRODUCER_ID;
    const producerId = isRotated ? nextProducerId : metadata.producerId;
    replyDone(d, command, producerId, isRotated ? 0 : bumped(metadata));
  }
}

function bumped(metadata: TransactionMetadata): number {
  return Math.min(metadata.producerEpoch + 1, PRODUCER_EPOCH_MAX);
}

/**
 * Returns a new producer id if the epoch is exhausted, and `NO_PRODUCER_ID` otherwise. Returns undefined if the host
 * must first allocate the id; it then sends the command again.
 */
function nextProducerIdFor(
  d: Decision,
  metadata: TransactionMetadata,
  command: NeedsProducerId,
): number | undefined {
  if (!isEpochExhausted(metadata.producerEpoch)) return NO_PRODUCER_ID;
  if (command.newProducerId !== NO_PRODUCER_ID) return command.newProducerId;
  d.out.sends.push({ kind: 'allocateProducerId', command });
  return undefined;
}

/**
 * Validates an EndTxn of transaction version 2. "Retry" is a request one epoch behind, "current" one with the same
 * epoch:
 *
 *                    abort: retry   current   commit: retry   current
 *     Empty                 fenced  aborts            fenced  invalid
 *     CompleteAbort         done    aborts            fenced  invalid
 *     CompleteCommit        invalid aborts            done    invalid
 *
 * A current abort bumps the epoch even if no partition was added, because a write may be in flight to a partition whose
 * addition failed or got no response. A client's retry repeats its result, so a commit that meets a completed abort one
 * epoch later follows an abort by the coordinator, as after a timeout (KAFKA-20785).
 */
function decideWithBump(metadata: TransactionMetadata, command: EndTransactionCommand): Verdict {
  const { status, producerEpoch } = metadata;
  const isRetryAfterRotation =
    metadata.previousProducerId === command.producerId &&
    command.producerEpoch === PRODUCER_EPOCH_MAX - 1 &&
    producerEpoch === 0;
  const isRetryAfterBump = producerEpoch === command.producerEpoch + 1;
  const isCurrent = producerEpoch === command.producerEpoch;
  // Check for a prepared transaction before checking the producer id: the EndTxn response may have given the producer a
  // new id, which the metadata adopts only after the markers are written.
  if (isPrepared(metadata)) return { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
  if (metadata.producerId !== command.producerId && !isRetryAfterRotation) {
    return { errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING };
  }
  switch (status) {
    case TransactionStatus.ONGOING:
      if (!isCurrent) return { errorCode: ErrorCode.PRODUCER_FENCED };
      return {
        status: command.isCommit
          ? TransactionStatus.PREPARE_COMMIT
          : TransactionStatus.PREPARE_ABORT,
      };
    case TransactionStatus.COMPLETE_COMMIT:
    case TransactionStatus.COMPLETE_ABORT:
      if (isRetryAfterBump || isRetryAfterRotation) {
        const wasCommit = status === TransactionStatus.COMPLETE_COMMIT;
        if (wasCommit === command.isCommit) return { status: 'done' };
        return { errorCode: wasCommit ? ErrorCode.INVALID_TXN_STATE : ErrorCode.PRODUCER_FENCED };
      }
      break;
    default:
      break;
  }
  if (!isCurrent) return { errorCode: ErrorCode.PRODUCER_FENCED };
  return command.isCommit
    ? { errorCode: ErrorCode.INVALID_TXN_STATE }
    : { status: TransactionStatus.PREPARE_ABORT };
}

function decideWithoutBump(metadata: TransactionMetadata, command: EndTransactionCommand): Verdict {
  const { status } = metadata;
  const { isCommit } = command;
  if (metadata.producerId !== command.producerId) {
    return { errorCode: ErrorCode.INVALID_PRODUCER_ID_MAPPING };
  }
  if (metadata.producerEpoch !== command.producerEpoch) {
    return { errorCode: ErrorCode.PRODUCER_FENCED };
  }
  switch (status) {
    case TransactionStatus.ONGOING:
      return {
        status: isCommit ? TransactionStatus.PREPARE_COMMIT : TransactionStatus.PREPARE_ABORT,
      };
    case TransactionStatus.PREPARE_COMMIT:
    case TransactionStatus.PREPARE_ABORT:
      return { errorCode: ErrorCode.CONCURRENT_TRANSACTIONS };
    case TransactionStatus.COMPLETE_COMMIT:
      return isCommit ? { status: 'done' } : { errorCode: ErrorCode.INVALID_TXN_STATE };
    case TransactionStatus.COMPLETE_ABORT:
      return isCommit ? { errorCode: ErrorCode.INVALID_TXN_STATE } : { status: 'done' };
    default:
      return { errorCode: ErrorCode.INVALID_TXN_STATE };
  }
}

/**
 * Aborts a timed-out transaction and fences its producer. Does nothing if the transaction has ended, or if its producer
 * id or epoch has changed since the command was created.
 */
export function fence(d: Decision, command: FenceCommand): void {
  prepareFence(d, command, command);
}

/**
 * Aborts an ongoing transaction with a bumped epoch, which fences its producer. Returns false if a new producer id must
 * be allocated first; the host then resubmits the command that is passed as `again`. Otherwise returns true, even if
 * there was no matching transaction to abort.
 */
export function prepareFence(d: Decision, command: FenceCommand, again: NeedsProducerId): boolean {
  const { transactionalId } = command;
  const metadata = d.hard.metadataById.get(transactionalId);
  if (
    metadata === undefined ||
    metadata.status !== TransactionStatus.ONGOING ||
    metadata.producerId !== command.producerId ||
    metadata.producerEpoch !== command.producerEpoch
  ) {
    return true;
  }
  if (d.soft.config.transactionVersion >= TransactionVersion.EPOCH_BUMP) {
    const nextProducerId = nextProducerIdFor(d, metadata, again);
    if (nextProducerId === undefined) return false;
    prepare(d, transactionalId, metadata, TransactionStatus.PREPARE_ABORT, 2, nextProducerId);
    return true;
  }
  changeLastProducerEpoch(d, transactionalId, NO_PRODUCER_EPOCH);
  const fenced = { ...metadata, producerEpoch: bumped(metadata) };
  prepare(d, transactionalId, fenced, TransactionStatus.PREPARE_ABORT, 0, NO_PRODUCER_ID);
  return true;
}

function prepare(
  d: Decision,
  transactionalId: string,
  metadata: TransactionMetadata,
  status: TransactionStatus,
  clientTransactionVersion: number,
  nextProducerId: number,
): void {
  const bumpsEpoch = clientTransactionVersion >= TransactionVersion.EPOCH_BUMP;
  const producerEpoch = bumpsEpoch ? bumped(metadata) : metadata.producerEpoch;
  const { producerId } = metadata;
  const lastProducerEpoch = bumpsEpoch
    ? metadata.producerEpoch
    : lastProducerEpochOf(d, transactionalId);
  transition(d, transactionalId, lastProducerEpoch, {
    ...metadata,
    previousProducerId: producerId,
    nextProducerId,
    producerEpoch,
    status,
    // An abort of an empty transaction has no start time, but the record needs one.
    startTimestampMs:
      metadata.status === TransactionStatus.ONGOING ? metadata.startTimestampMs : d.wallMs,
    lastUpdateTimestampMs: nextUpdateMs(metadata, clientTransactionVersion, d.wallMs),
    clientTransactionVersion,
  });
  d.out.continuations.push({ kind: 'prepared', transactionalId, producerId, producerEpoch });
}

function replyDone(
  d: Decision,
  command: EndTransactionCommand,
  producerId: number,
  producerEpoch: number,
): void {
  reply(d, command, { errorCode: ErrorCode.NONE, producerId, producerEpoch });
}

export function endErrorReply(errorCode: ErrorCode): EndTransactionReply {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_PRODUCER_EPOCH };
}

function reply(d: Decision, command: EndTransactionCommand, response: EndTransactionReply): void {
  d.out.replies.push({ ticket: command.ticket, response });
}
