/**
 * The commands of the transaction coordinator, and its requests to the host. The request handlers have already looked
 * up topics and partitions; the core makes all decisions about producers and transactions.
 */
import type { Re2 } from '../../../base/text/patterns/re2.ts';
import type { MarkerReceipt } from './marker-receipts.ts';
import type { TransactionMetadata, TransactionTopic } from './transaction-hard.ts';

/**
 * InitProducerId. Like every command that may need a new producer id, it first arrives with a `newProducerId` of -1. If
 * an id is needed, the core emits `allocateProducerId`, and the host sends the command again with the id.
 */
export type InitProducerIdCommand = {
  readonly kind: 'initProducerId';
  readonly ticket: number;
  readonly transactionalId: string;
  readonly transactionTimeoutMs: number;
  readonly enable2Pc: boolean;
  readonly keepPreparedTxn: boolean;
  /** The producer's current id and epoch (KIP-360). Both are -1 for a producer that has just started. */
  readonly expectedProducerId: number;
  readonly expectedProducerEpoch: number;
  readonly newProducerId: number;
};

export type AddPartitionsCommand = {
  readonly kind: 'addPartitions';
  readonly ticket: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly topics: readonly TransactionTopic[];
  readonly isVerifyOnly: boolean;
  /**
   * The client's transaction version: 2 if a broker adds the partitions on behalf of a producer (AddPartitionsToTxn
   * version 4 and later), otherwise 0.
   */
  readonly clientTransactionVersion: number;
};

export type EndTransactionCommand = {
  readonly kind: 'endTransaction';
  readonly ticket: number;
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly isCommit: boolean;
  readonly clientTransactionVersion: number;
  readonly newProducerId: number;
};

export type DescribeTransactionCommand = {
  readonly kind: 'describeTransaction';
  readonly ticket: number;
  readonly transactionalId: string;
};

export type ListTransactionsCommand = {
  readonly kind: 'listTransactions';
  readonly ticket: number;
  readonly stateFilters: readonly string[];
  readonly producerIdFilters: readonly number[];
  /** Lists only transactions that have been running for longer than this, or all if it is -1. */
  readonly durationFilterMs: number;
  /** The pattern that transactional ids must match, or null for all. The handler has already validated it. */
  readonly transactionalIdPattern: Re2 | null;
};

/** The commands that expect a reply. Each has a ticket, the id by which the host matches the reply to the request. */
export type TransactionRequest =
  | InitProducerIdCommand
  | AddPartitionsCommand
  | EndTransactionCommand
  | DescribeTransactionCommand
  | ListTransactionsCommand;

/**
 * The result of writing a marker: written, unnecessary because the partition is gone, or permanently rejected as
 * fenced.
 */
export type MarkerOutcome = 'written' | 'gone' | 'fenced';

export type TransactionCommand =
  | TransactionRequest
  /** This broker has become the coordinator and has replayed the whole log. */
  | { readonly kind: 'activated' }
  /** A test has changed the clock: run the periodic checks now. */
  | { readonly kind: 'clockSet' }
  | { readonly kind: 'deadline' }
  | {
      readonly kind: 'markerDone';
      readonly transactionalId: string;
      readonly producerId: number;
      readonly producerEpoch: number;
      readonly topic: string;
      readonly partition: number;
      readonly outcome: MarkerOutcome;
      readonly receipt?: MarkerReceipt | undefined;
    }
  /** Aborts a transaction that has timed out or that a new producer fences. */
  | FenceCommand;

export type FenceCommand = {
  readonly kind: 'fence';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly newProducerId: number;
};

export type WriteMarkers = {
  readonly kind: 'writeMarkers';
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly isCommit: boolean;
  readonly transactionVersion: number;
  /** Set below transaction version 2 (`prepare-times.ts`). */
  readonly preparedAtMs?: number | undefined;
  readonly topics: readonly TransactionTopic[];
};

export type NeedsProducerId = InitProducerIdCommand | EndTransactionCommand | FenceCommand;

/** Tells the host that the coordinator aborts a transaction because of its timeout. It has no result. */
export type TimedOut = {
  readonly kind: 'timedOut';
  readonly transactionalId: string;
  readonly metadata: TransactionMetadata;
};

/** A request from the core to the host. Its result comes back as one or more commands. */
export type TransactionSend =
  | WriteMarkers
  | TimedOut
  /** Asks the host to allocate a producer id and send the command again with it. */
  | { readonly kind: 'allocateProducerId'; readonly command: NeedsProducerId };

/** The coordinator's result for adding partitions, which the handlers convert into their responses. */
export type AddPartitionsReply = {
  readonly topics: {
    readonly name: string;
    readonly partitions: { readonly partitionIndex: number; readonly errorCode: number }[];
  }[];
  /** The error for the whole transaction. It is NONE if verification failed only for individual partitions. */
  readonly errorCode: number;
};

export type EndTransactionReply = {
  readonly errorCode: number;
  readonly producerId: number;
  readonly producerEpoch: number;
};
