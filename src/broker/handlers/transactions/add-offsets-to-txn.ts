/**
 * AddOffsetsToTxn adds the group's partition of `__consumer_offsets` to the transaction. Older producers send it before
 * they commit offsets in a transaction.
 */

import { GROUP_METADATA_TOPIC_NAME } from '../../../base/internal-topics.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  AddOffsetsToTxnRequest,
  AddOffsetsToTxnResponse,
} from '../../../protocol/generated/add-offsets-to-txn.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { AddPartitionsReply } from '../../core/transaction/transaction-command.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { fenceErrorFor } from './fence-error.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

const FIRST_VERSION_WITH_FENCED = 2;

export function handleAddOffsetsToTxn(
  broker: TransactionPorts,
  context: RequestContext,
  request: AddOffsetsToTxnRequest,
): void {
  const { requester } = context;
  const { transactionalId, groupId } = request;
  if (!broker.access.isAllowedOnTransactionalId(requester, AclOperation.WRITE, transactionalId)) {
    respond(broker, context, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
    return;
  }
  if (!broker.access.isAllowedOnGroup(requester, AclOperation.READ, groupId)) {
    respond(broker, context, ErrorCode.GROUP_AUTHORIZATION_FAILED);
    return;
  }
  // Wait for `__consumer_offsets`, which does not exist until a client has looked up a group coordinator.
  const followUp = { kind: 'addOffsetsToTxn', context, request } as const;
  broker.groups.topic.await(broker.tickets.open(context.ticket, followUp));
}

export function addOffsets(
  broker: TransactionPorts,
  { context, request }: FollowUpOf<TransactionFollowUp, 'addOffsetsToTxn'>,
): void {
  const { transactionalId, producerId, producerEpoch, groupId } = request;
  if (transactionalId === '') {
    respond(broker, context, ErrorCode.INVALID_REQUEST);
    return;
  }
  if (broker.groups.topic.partitionCount === 0) {
    respond(broker, context, ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return;
  }
  const partitions = [broker.groups.topic.partitionFor(groupId)];
  broker.transactions.submit({
    kind: 'addPartitions',
    ticket: broker.tickets.open(context.ticket, { kind: 'offsetsAddedToTxn', context }),
    transactionalId,
    producerId,
    producerEpoch,
    topics: [{ topic: GROUP_METADATA_TOPIC_NAME, partitions }],
    isVerifyOnly: false,
    clientTransactionVersion: 0,
  });
}

export function respondToAddOffsetsToTxn(
  broker: TransactionPorts,
  { context }: FollowUpOf<TransactionFollowUp, 'offsetsAddedToTxn'>,
  { errorCode }: AddPartitionsReply,
): void {
  respond(broker, context, errorCode);
}

function respond(broker: TransactionPorts, context: RequestContext, errorCode: number): void {
  const response: AddOffsetsToTxnResponse = {
    throttleTimeMs: 0,
    errorCode: fenceErrorFor(errorCode, context.apiVersion, FIRST_VERSION_WITH_FENCED),
  };
  broker.reply(context.ticket, response);
}
