/**
 * The hard state of one partition of `__transaction_state`, as replayed from its log.
 *
 * It holds only the last record of each transactional id, so any legal compaction of the log rebuilds it. A tombstone
 * for an unknown id changes nothing. `replay` is its only writer.
 */
import type { MarkerReceipt } from './marker-receipts.ts';

/** The timeout of a two-phase commit transaction (KIP-939): the maximum value, which means that it never times out. */
export const NO_TIMEOUT_MS = 0x7fff_ffff;

/** Apache Kafka's TransactionState, with the values that the records store. */
export const TransactionStatus = {
  EMPTY: 0,
  ONGOING: 1,
  PREPARE_COMMIT: 2,
  PREPARE_ABORT: 3,
  COMPLETE_COMMIT: 4,
  COMPLETE_ABORT: 5,
  DEAD: 6,
  PREPARE_EPOCH_FENCE: 7,
} as const;
export type TransactionStatus = (typeof TransactionStatus)[keyof typeof TransactionStatus];

/** The state names in DescribeTransactions and ListTransactions, indexed by status. */
export const TRANSACTION_STATUS_NAMES: readonly string[] = [
  'Empty',
  'Ongoing',
  'PrepareCommit',
  'PrepareAbort',
  'CompleteCommit',
  'CompleteAbort',
  'Dead',
  'PrepareEpochFence',
];

/** The partitions of one topic, in the order in which they were added. */
export type TransactionTopic = {
  readonly topic: string;
  readonly partitions: readonly number[];
};

/**
 * The state of one transactional id, as stored in TransactionLogValue. Every transition creates a new immutable value.
 */
export type TransactionMetadata = {
  readonly producerId: number;
  /** The producer id before the last transition. It is used to recognize a retry that still has the old producer id. */
  readonly previousProducerId: number;
  /** The new producer id that takes effect when the prepared transaction completes (KIP-890), or `NO_PRODUCER_ID`. */
  readonly nextProducerId: number;
  readonly producerEpoch: number;
  readonly transactionTimeoutMs: number;
  readonly status: TransactionStatus;
  readonly topics: readonly TransactionTopic[];
  readonly lastUpdateTimestampMs: number;
  /** The start time of the transaction, or -1 if none has started. */
  readonly startTimestampMs: number;
  /** The client's transaction version: 2 if its epoch is bumped with every transaction (KIP-890), otherwise 0. */
  readonly clientTransactionVersion: number;
};

/** Returns true in PrepareCommit and PrepareAbort: the outcome is decided, but the markers are not all written yet. */
export function isPrepared({ status }: TransactionMetadata): boolean {
  return status === TransactionStatus.PREPARE_COMMIT || status === TransactionStatus.PREPARE_ABORT;
}

export function isComplete({ status }: TransactionMetadata): boolean {
  return (
    status === TransactionStatus.COMPLETE_COMMIT || status === TransactionStatus.COMPLETE_ABORT
  );
}

export type TransactionRecord = {
  readonly transactionalId: string;
  /** The transaction's metadata, or null for the tombstone of an expired transactional id. */
  readonly value: TransactionMetadata | null;
  /** The receipts for the markers of the transaction that this record completes. */
  readonly receipts?: readonly MarkerReceipt[];
};

export type TransactionHard = { readonly metadataById: Map<string, TransactionMetadata> };
export type TransactionHardView = {
  readonly metadataById: ReadonlyMap<string, TransactionMetadata>;
};

export function newTransactionHard(): TransactionHard {
  return { metadataById: new Map() };
}

export function replay(hard: TransactionHard, record: TransactionRecord): void {
  if (record.value === null) hard.metadataById.delete(record.transactionalId);
  else hard.metadataById.set(record.transactionalId, record.value);
}

export function hasPartition(
  metadata: TransactionMetadata,
  topic: string,
  partition: number,
): boolean {
  for (const added of metadata.topics) {
    if (added.topic === topic) return added.partitions.includes(partition);
  }
  return false;
}
