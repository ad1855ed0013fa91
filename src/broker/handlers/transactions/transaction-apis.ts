/**
 * Maps each transaction API to its handler and authorization rule. A handler may send an internal request to a
 * coordinator; `transactionFollowUps` lists the functions that continue with the coordinator's response.
 */

import { AclOperation } from '../../../protocol/acl.ts';
import { addOffsetsToTxnApi } from '../../../protocol/generated/add-offsets-to-txn.ts';
import { addPartitionsToTxnApi } from '../../../protocol/generated/add-partitions-to-txn.ts';
import { describeTransactionsApi } from '../../../protocol/generated/describe-transactions.ts';
import { endTxnApi } from '../../../protocol/generated/end-txn.ts';
import { initProducerIdApi } from '../../../protocol/generated/init-producer-id.ts';
import { listTransactionsApi } from '../../../protocol/generated/list-transactions.ts';
import { txnOffsetCommitApi } from '../../../protocol/generated/txn-offset-commit.ts';
import { writeTxnMarkersApi } from '../../../protocol/generated/write-txn-markers.ts';
import type { FollowUps } from '../../node/internal-tickets.ts';
import { onCluster } from '../../security/authorization/request-rules.ts';
import { type ServedApi, serve } from '../served-api.ts';
import {
  addOffsets,
  handleAddOffsetsToTxn,
  respondToAddOffsetsToTxn,
} from './add-offsets-to-txn.ts';
import { handleAddPartitionsToTxn, onPartitionsAdded } from './add-partitions-to-txn.ts';
import {
  handleDescribeTransactions,
  respondToDescribeTransactions,
} from './describe-transactions.ts';
import { handleEndTxn, respondToEndTxn } from './end-txn.ts';
import { handleInitProducerId, respondToInitProducerId } from './init-producer-id.ts';
import { handleListTransactions, respondToListTransactions } from './list-transactions.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';
import { commitVerified, handleTxnOffsetCommit } from './txn-offset-commit.ts';
import { handleWriteTxnMarkers, writeTxnMarkersError } from './write-txn-markers.ts';

const { ALTER, CLUSTER_ACTION } = AclOperation;

export const transactionApis: readonly ServedApi<TransactionPorts>[] = [
  serve(initProducerIdApi, handleInitProducerId, 'byHandler'),
  serve(addPartitionsToTxnApi, handleAddPartitionsToTxn, 'byHandler'),
  serve(addOffsetsToTxnApi, handleAddOffsetsToTxn, 'byHandler'),
  serve(endTxnApi, handleEndTxn, 'byHandler'),
  serve(
    writeTxnMarkersApi,
    handleWriteTxnMarkers,
    onCluster(CLUSTER_ACTION, { alternative: ALTER }),
    writeTxnMarkersError,
  ),
  serve(txnOffsetCommitApi, handleTxnOffsetCommit, 'byHandler'),
  serve(describeTransactionsApi, handleDescribeTransactions, 'byHandler'),
  serve(listTransactionsApi, handleListTransactions, 'byHandler'),
];

export const transactionFollowUps: FollowUps<TransactionPorts, TransactionFollowUp> = {
  addOffsetsToTxn: addOffsets,
  offsetsAddedToTxn: respondToAddOffsetsToTxn,
  initProducerId: respondToInitProducerId,
  endTxn: respondToEndTxn,
  addPartitionsToTxn: onPartitionsAdded,
  describeTransactions: respondToDescribeTransactions,
  listTransactions: respondToListTransactions,
  txnOffsetCommit: commitVerified,
};
