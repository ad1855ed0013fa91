/**
 * WriteTxnMarkers: a coordinator ends its transactions in the partitions that this broker leads, or an administrator
 * aborts a hanging transaction.
 */
import type {
  WriteTxnMarkersRequest,
  WriteTxnMarkersResponse,
} from '../../../protocol/generated/write-txn-markers.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type {
  PartitionMarkerResult,
  PendingWriteTxnMarkers,
} from '../../coordinators/transactions/marker-writer.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import { decodePrepareTime } from '../../core/transaction/prepare-times.ts';
import type { TransactionPorts } from './transaction-ports.ts';

export function handleWriteTxnMarkers(
  broker: TransactionPorts,
  context: RequestContext,
  request: WriteTxnMarkersRequest,
): void {
  const response: WriteTxnMarkersResponse = { markers: [] };
  const pending: PendingWriteTxnMarkers = { ticket: context.ticket, response, remaining: 0 };
  if (request.extension !== undefined) pending.receipts = [];
  for (const [index, { transactionResult, topics, ...marker }] of request.markers.entries()) {
    const preparedAtMs = decodePrepareTime(request.extension, index);
    const results = topics.map(({ name, partitionIndexes }) => {
      const answers: PartitionMarkerResult[] = [];
      pending.remaining++;
      broker.transactions.markerWriter.write(
        name,
        partitionIndexes,
        { isCommit: transactionResult, preparedAtMs, ...marker },
        { kind: 'request', pending, answers },
      );
      return { name, partitions: answers };
    });
    response.markers.push({ producerId: marker.producerId, topics: results });
  }
  if (pending.remaining === 0) broker.reply(context.ticket, response);
}

export function writeTxnMarkersError(
  { errorCode }: ApiError,
  request: WriteTxnMarkersRequest,
): WriteTxnMarkersResponse {
  const markers = request.markers.map(({ producerId, topics }) => ({
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  }));
  return { markers };
}
