/**
 * The soft state of one partition of `__transaction_state`, which is lost when the coordinator moves.
 *
 * The set of outstanding markers is soft state: a new coordinator writes the markers of every prepared transaction
 * again, and partitions tolerate a duplicate marker.
 */
import type { Outbox } from '../outbox.ts';
import type { MarkerReceipt } from './marker-receipts.ts';
import type { TransactionSend } from './transaction-command.ts';
import type { TransactionHardView, TransactionRecord } from './transaction-hard.ts';

export type TransactionConfig = {
  readonly transactionMaxTimeoutMs: number;
  readonly transactionalIdExpirationMs: number;
  readonly abortTimedOutIntervalMs: number;
  readonly removeExpiredIntervalMs: number;
  readonly twoPhaseCommitEnable: boolean;
  /** How long a reply waits for its records to be committed when no transaction timeout applies. */
  readonly requestTimeoutMs: number;
  /** The finalized level of `transaction.version`. */
  readonly transactionVersion: number;
};

/** A prepared transaction whose record is committed and whose markers are in flight. */
export type OutstandingMarkers = {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The partitions that still need a marker, as `topic:partition`. */
  readonly remaining: Set<string>;
  readonly receipts: MarkerReceipt[];
};

export type TransactionSoft = {
  /** The coordinator's config. It is replaced when a dynamic config or a feature changes. */
  config: TransactionConfig;
  /**
   * The producer epoch before the last bump, by transactional id. It is used to recognize retries of InitProducerId
   * (KIP-360), and is not persisted.
   */
  readonly lastProducerEpochById: Map<string, number>;
  readonly outstandingById: Map<string, OutstandingMarkers>;
  /** The ongoing transactions whose start was ahead of the wall clock, with the monotonic time at which a check saw that. */
  readonly futureStartsById: Map<string, number>;
  nextTimeoutCheckAtMs: number;
  nextExpirationCheckAtMs: number;
  /** The ids that the current timeout and expiration checks have found and not yet processed. */
  readonly timedOutIds: string[];
  readonly expiredIds: string[];
  /** The transactions whose markers are written but whose completion record failed and must be retried, with their receipts. */
  readonly unfinishedIds: Map<string, readonly MarkerReceipt[]>;
  nextCompletionAtMs: number;
  /**
   * The previous values of the `lastProducerEpochById` entries that the current command changed. They are restored if
   * the command's records cannot be written.
   */
  readonly lastProducerEpochsBefore: Map<string, number>;
};

/**
 * Identifies a transaction whose PrepareCommit or PrepareAbort record is being written. When that record is committed,
 * the host passes this value to `committed`, which sends the markers.
 */
export type TransactionContinuation = {
  readonly kind: 'prepared';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
};

export type TransactionOutbox = Outbox<TransactionRecord> & {
  readonly continuations: TransactionContinuation[];
  readonly sends: TransactionSend[];
};

/**
 * The context for processing one coordinator command (a "decision"): the coordinator's state, the current time, and the
 * outbox that collects the resulting records, replies and requests to the host.
 */
export type Decision = {
  readonly hard: TransactionHardView;
  readonly soft: TransactionSoft;
  readonly nowMs: number;
  readonly wallMs: number;
  readonly out: TransactionOutbox;
};
