/** EndTxn: commits or aborts the producer's transaction. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { TransactionVersion } from '../../../protocol/first-versions.ts';
import type { EndTxnRequest, EndTxnResponse } from '../../../protocol/generated/end-txn.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { endErrorReply } from '../../core/transaction/end-transaction.ts';
import type { EndTransactionReply } from '../../core/transaction/transaction-command.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { fenceErrorFor } from './fence-error.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

const FIRST_VERSION_WITH_FENCED = 2;
/** From this version on, ending a transaction bumps the producer's epoch (KIP-890). */
const FIRST_VERSION_WITH_EPOCH_BUMP = 5;

export function handleEndTxn(
  broker: TransactionPorts,
  context: RequestContext,
  request: EndTxnRequest,
): void {
  const { apiVersion } = context;
  const { transactionalId, producerId, producerEpoch, committed } = request;
  const { requester, ticket } = context;
  const followUp = { kind: 'endTxn', context } as const;
  if (!broker.access.isAllowedOnTransactionalId(requester, AclOperation.WRITE, transactionalId)) {
    const { TRANSACTIONAL_ID_AUTHORIZATION_FAILED } = ErrorCode;
    respondToEndTxn(broker, followUp, endErrorReply(TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    return;
  }
  if (transactionalId === '') {
    respondToEndTxn(broker, followUp, endErrorReply(ErrorCode.INVALID_REQUEST));
    return;
  }
  broker.transactions.submit({
    kind: 'endTransaction',
    ticket: broker.tickets.open(ticket, followUp),
    transactionalId,
    producerId,
    producerEpoch,
    isCommit: committed,
    clientTransactionVersion:
      apiVersion >= FIRST_VERSION_WITH_EPOCH_BUMP ? TransactionVersion.EPOCH_BUMP : 0,
    newProducerId: -1,
  });
}

export function respondToEndTxn(
  broker: TransactionPorts,
  { context }: FollowUpOf<TransactionFollowUp, 'endTxn'>,
  reply: EndTransactionReply,
): void {
  const response: EndTxnResponse = {
    throttleTimeMs: 0,
    ...reply,
    errorCode: fenceErrorFor(reply.errorCode, context.apiVersion, FIRST_VERSION_WITH_FENCED),
  };
  broker.reply(context.ticket, response);
}
