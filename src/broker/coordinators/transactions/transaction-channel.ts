/**
 * The port for transaction requests to other brokers, which keeps the marker and verification logic independent of
 * connections. Each sent request ends in one call of the matching `onReply`. Its response is null if none arrived, and
 * the outcome is then unknown. The methods return false, without sending, if the broker's address is unknown.
 */
import type { AddPartitionsToTxnRequest } from '../../../protocol/generated/add-partitions-to-txn.ts';
import type { WriteTxnMarkersRequest } from '../../../protocol/generated/write-txn-markers.ts';

export interface TransactionChannel {
  /** Sends markers to a partition leader. The response goes to `MarkerSender.onReply`. */
  sendMarkers(brokerId: number, request: WriteTxnMarkersRequest): boolean;
  /** Sends verifications to a transaction coordinator. The response goes to `VerificationSender.onReply`. */
  sendAddPartitions(brokerId: number, request: AddPartitionsToTxnRequest): boolean;
}
