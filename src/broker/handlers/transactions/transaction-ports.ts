/**
 * The dependencies of the transaction handlers, chiefly this node's transaction coordinator. `TransactionFollowUp`
 * lists the steps with which a handler continues after an internal request has returned.
 */

import type { AddOffsetsToTxnRequest } from '../../../protocol/generated/add-offsets-to-txn.ts';
import type { AddPartitionsToTxnResponse } from '../../../protocol/generated/add-partitions-to-txn.ts';
import type { DescribeTransactionsResponseTransactionState } from '../../../protocol/generated/describe-transactions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { GroupHost } from '../../coordinators/groups/group-host.ts';
import type { TransactionHost } from '../../coordinators/transactions/transaction-host.ts';
import type { TxnOffsetCommitCommand } from '../../core/group/group-command.ts';
import type { ProducerVerification } from '../../log/producers/producer-verification.ts';
import type { TicketOpener } from '../../node/internal-tickets.ts';
import type { PartitionTable } from '../../replication/partition-table.ts';
import type { HandlerPorts } from '../handler-ports.ts';

export interface TransactionPorts extends HandlerPorts {
  readonly tickets: TicketOpener<TransactionFollowUp>;
  readonly transactions: TransactionHost;
  /** The group coordinator, which writes transactional offset commits. */
  readonly groups: GroupHost;
  readonly partitions: PartitionTable;
}

/** An AddPartitionsToTxn request that waits for the results of all its transactions. */
export type PendingAddPartitions = {
  readonly context: RequestContext;
  readonly response: AddPartitionsToTxnResponse;
  remaining: number;
};

export type TransactionFollowUp =
  /** Resumes AddOffsetsToTxn after `__consumer_offsets` was created, or the wait for it timed out. */
  | {
      readonly kind: 'addOffsetsToTxn';
      readonly context: RequestContext;
      readonly request: AddOffsetsToTxnRequest;
    }
  /**
   * Handles the transaction coordinator's response to AddOffsetsToTxn. `initProducerId` and `endTxn` do the same for
   * their APIs.
   */
  | { readonly kind: 'offsetsAddedToTxn'; readonly context: RequestContext }
  | { readonly kind: 'initProducerId'; readonly context: RequestContext }
  | { readonly kind: 'endTxn'; readonly context: RequestContext }
  /** Handles the result of one transaction of an AddPartitionsToTxn request. */
  | {
      readonly kind: 'addPartitionsToTxn';
      readonly pending: PendingAddPartitions;
      readonly transactionalId: string;
    }
  /**
   * Builds the DescribeTransactions response. `states` has one entry per requested id: an error result, or null if the
   * result comes from the coordinator.
   */
  | {
      readonly kind: 'describeTransactions';
      readonly context: RequestContext;
      readonly states: readonly (DescribeTransactionsResponseTransactionState | null)[];
    }
  /** Builds the ListTransactions response from the results of all coordinator shards on this broker. */
  | {
      readonly kind: 'listTransactions';
      readonly context: RequestContext;
      readonly stateFilters: readonly string[];
    }
  /**
   * Resumes TxnOffsetCommit after the transaction coordinator has checked that the group's `__consumer_offsets`
   * partition is part of the transaction.
   */
  | {
      readonly kind: 'txnOffsetCommit';
      readonly command: TxnOffsetCommitCommand;
      readonly partitionIndex: number;
      readonly verification: ProducerVerification;
    };
