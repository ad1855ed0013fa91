/**
 * Decides what a partition leader does with a transaction that is open in its log, and whose marker a power loss may have
 * removed. Left alone, such a transaction would block the last stable offset, or take the outcome of the producer's next one.
 *
 * The coordinator's facts must have been read while the transaction was open in the partition. A coordinator adds a partition
 * before its first record, and completes a transaction after its last marker, so it then has the transaction unless one of
 * the two logs has lost its end.
 */
import { DISPLACED, type MarkerReceipt, type TransactionRange } from './marker-receipts.ts';
import { TransactionStatus } from './transaction-hard.ts';

export type OpenTransaction = TransactionRange & {
  readonly producerEpoch: number;
  readonly currentLeaderEpoch: number;
  /** The producer's preceding transaction in the partition. Null if it is unknown, or its time proves nothing. */
  readonly previous: { readonly firstOffset: number; readonly endedAtMs: number } | null;
};

/** The producer's latest transaction at its coordinator. */
export type CoordinatedTransaction = {
  readonly transactionalId: string;
  readonly status: TransactionStatus;
  readonly producerEpoch: number;
  /** A completion lists no partitions. One without receipts may have skipped any of them, and so counts as having all. */
  readonly hasPartition: boolean;
  /** Whether the end of the transaction bumps the epoch (transaction version 2), or null if that is unknown. */
  readonly bumpsEpoch: boolean | null;
  /** When the state last changed, or Infinity if that is unknown. */
  readonly updatedAtMs: number;
};

export type CoordinatorFacts = {
  /** Null if no transactional id has the producer id. */
  readonly latest: CoordinatedTransaction | null;
  readonly receipt: MarkerReceipt | null;
};

export type Resolution =
  /** The coordinator has the transaction open. */
  | 'continue'
  /** The coordinator has decided the transaction, and is sending its markers. */
  | 'awaitCommit'
  | 'awaitAbort'
  /** A receipt proves the outcome. With `commitPartial`, the transaction's last records were lost with the marker. */
  | 'commit'
  | 'commitPartial'
  | 'abort'
  /** The epoch identifies the commit, but no receipt tells whether the log has all its records. */
  | 'commitUnconfirmed'
  /** The transaction has ended, and may have been committed. */
  | 'abortInDoubt';

export function resolveTransaction(open: OpenTransaction, facts: CoordinatorFacts): Resolution {
  const { latest, receipt } = facts;
  if (receipt !== null && precedes(open, receipt)) return outcomeOf(open, receipt);
  if (latest === null || !latest.hasPartition) return 'abortInDoubt';
  const bumps = latest.producerEpoch - open.producerEpoch;
  const isUnbumped =
    bumps === 0 && latest.bumpsEpoch !== true && !hasEndedBefore(open, latest, receipt);
  switch (latest.status) {
    case TransactionStatus.ONGOING:
      return bumps === 0 ? 'continue' : 'abortInDoubt';
    case TransactionStatus.PREPARE_COMMIT:
      return isUnbumped || (bumps === 1 && latest.bumpsEpoch !== false)
        ? 'awaitCommit'
        : 'abortInDoubt';
    // Fencing bumps the epoch under every transaction version.
    case TransactionStatus.PREPARE_ABORT:
    case TransactionStatus.PREPARE_EPOCH_FENCE:
      return isUnbumped || bumps === 1 ? 'awaitAbort' : 'abortInDoubt';
    // Apache Kafka 4.3 and 4.4 take a leaderless partition for a deleted one, and skip its marker.
    case TransactionStatus.COMPLETE_COMMIT:
      return bumps === 1 && latest.bumpsEpoch === true ? 'commitUnconfirmed' : 'abortInDoubt';
    default:
      return 'abortInDoubt';
  }
}

/** Returns whether a transaction whose marker is lost would pass for the producer's latest one. */
export function isAmbiguous({ latest, receipt }: CoordinatorFacts): boolean {
  return latest?.bumpsEpoch === false && receipt?.lastOffset === DISPLACED.lastOffset;
}

/** Returns whether all records of the transaction were appended before the marker of the receipt. */
function precedes(open: OpenTransaction, receipt: MarkerReceipt): boolean {
  if (open.leaderEpoch < 0 || open.leaderEpoch > receipt.leaderEpoch) return false;
  if (open.lastOffset <= receipt.lastOffset) return true;
  // A leader in between had a shorter log. A receipt of an even higher epoch predates a rollback of the metadata.
  return open.leaderEpoch < receipt.leaderEpoch && receipt.leaderEpoch < open.currentLeaderEpoch;
}

function outcomeOf(open: OpenTransaction, receipt: MarkerReceipt): Resolution {
  if (open.firstOffset !== receipt.firstOffset || open.leaderEpoch !== receipt.leaderEpoch)
    return 'abortInDoubt';
  if (!receipt.isCommit) return 'abort';
  return open.lastOffset === receipt.lastOffset ? 'commit' : 'commitPartial';
}

/** Returns whether the prepared transaction is an earlier one, whose completion the coordinator has lost. */
export function hasEndedBefore(
  { previous }: Pick<OpenTransaction, 'previous'>,
  prepared: CoordinatedTransaction,
  receipt: MarkerReceipt | null,
): boolean {
  if (previous === null || previous.endedAtMs < prepared.updatedAtMs) return false;
  return receipt === null || receipt.lastOffset < previous.firstOffset;
}
