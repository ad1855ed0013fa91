import type { ProduceRequest } from '../../../protocol/generated/produce.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { RecordPorts } from './record-ports.ts';

/**
 * Prepares a Produce request to continue in a later tick: blocks its connection to preserve order, and copies its
 * records.
 */
export function deferProduce(
  { connections }: RecordPorts,
  { requester, ticket }: RequestContext,
  request: ProduceRequest,
): void {
  connections.block(requester.connectionId, ticket);
  for (const { partitionData } of request.topicData) {
    for (const data of partitionData) {
      // Copy the records, because the memory of the request frame is released when the handler returns.
      if (data.records !== null) data.records = Buffer.from(data.records);
    }
  }
}
