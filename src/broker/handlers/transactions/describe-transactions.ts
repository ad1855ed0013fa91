/** DescribeTransactions (KIP-664) queries the coordinator of each transactional id. */

import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  DescribeTransactionsRequest,
  DescribeTransactionsResponse,
  DescribeTransactionsResponseTransactionState as TransactionState,
} from '../../../protocol/generated/describe-transactions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { describedError } from '../../core/transaction/transaction-admin.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

export function handleDescribeTransactions(
  broker: TransactionPorts,
  context: RequestContext,
  { transactionalIds }: DescribeTransactionsRequest,
): void {
  const states = transactionalIds.map((id) => refusal(broker, context, id));
  const asked = transactionalIds.filter((_, index) => states[index] === null);
  const followUp = { kind: 'describeTransactions', context, states } as const;
  const tickets = broker.tickets.openAll(asked.length, context.ticket, followUp);
  asked.forEach((transactionalId, i) => {
    broker.transactions.submit({
      kind: 'describeTransaction',
      ticket: tickets[i]!,
      transactionalId,
    });
  });
}

/** Returns the error result for an invalid or unauthorized id, or null if its coordinator must be queried. */
function refusal(
  broker: TransactionPorts,
  { requester }: RequestContext,
  transactionalId: string,
): TransactionState | null {
  const { TRANSACTIONAL_ID_AUTHORIZATION_FAILED, INVALID_REQUEST } = ErrorCode;
  const { DESCRIBE } = AclOperation;
  if (!broker.access.isAllowedOnTransactionalId(requester, DESCRIBE, transactionalId)) {
    return describedError(transactionalId, TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  }
  return transactionalId === '' ? describedError(transactionalId, INVALID_REQUEST) : null;
}

export function respondToDescribeTransactions(
  broker: TransactionPorts,
  { context, states }: FollowUpOf<TransactionFollowUp, 'describeTransactions'>,
  answers: readonly TransactionState[],
): void {
  const { requester, ticket } = context;
  let next = 0;
  const transactionStates = states.map((refused) => {
    const state = refused ?? answers[next++]!;
    const topics = state.topics.filter(({ topic }) =>
      broker.access.isAllowedOnTopic(requester, AclOperation.DESCRIBE, topic),
    );
    return { ...state, topics };
  });
  const response: DescribeTransactionsResponse = { throttleTimeMs: 0, transactionStates };
  broker.reply(ticket, response);
}
