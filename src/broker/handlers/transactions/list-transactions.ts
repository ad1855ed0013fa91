/** ListTransactions (KIP-664, KIP-994, KIP-1152) returns the transactions of all shards on this broker. */
import { compileRe2, RE2_PATTERN_CHARS_MAX, type Re2 } from '../../../base/text/patterns/re2.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  ListTransactionsRequest,
  ListTransactionsResponse,
} from '../../../protocol/generated/list-transactions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { decodeSubjects, encodeShardFacts } from '../../core/transaction/producer-lookup.ts';
import { findUnknownStates } from '../../core/transaction/transaction-admin.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

export function handleListTransactions(
  broker: TransactionPorts,
  context: RequestContext,
  request: ListTransactionsRequest,
): void {
  if (request.extension !== undefined && serveLookup(broker, context, request.extension)) return;
  const pattern = compilePattern(request.transactionalIdPattern);
  if (pattern === undefined) {
    broker.reply(context.ticket, emptyResponse(ErrorCode.INVALID_REGULAR_EXPRESSION));
    return;
  }
  const { transactions } = broker;
  const { stateFilters } = request;
  const followUp = { kind: 'listTransactions', context, stateFilters } as const;
  transactions.submitToAll(
    broker.tickets.openAll(transactions.shardCount, context.ticket, followUp),
    {
      kind: 'listTransactions',
      stateFilters,
      producerIdFilters: request.producerIdFilters,
      durationFilterMs: request.durationFilter,
      transactionalIdPattern: pattern,
    },
  );
}

/** Responds to another broker's lookup of producer ids. Returns false if the request is not one. */
function serveLookup(
  broker: TransactionPorts,
  { requester, ticket }: RequestContext,
  bytes: Buffer,
): boolean {
  if (!broker.access.isAllowedOnCluster(requester, AclOperation.CLUSTER_ACTION)) return false;
  const subjects = decodeSubjects(bytes);
  if (subjects === null) return false;
  const extension = encodeShardFacts(broker.transactions.lookUp(subjects));
  broker.reply(ticket, { extension, ...emptyResponse(ErrorCode.NONE) });
  return true;
}

export function respondToListTransactions(
  broker: TransactionPorts,
  { context, stateFilters }: FollowUpOf<TransactionFollowUp, 'listTransactions'>,
  parts: readonly ListTransactionsResponse[],
): void {
  const { requester, ticket } = context;
  // Fail the request if a coordinator shard is still loading. Ignore shards that have moved: their new broker lists
  // them.
  if (parts.some((it) => it.errorCode === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)) {
    broker.reply(ticket, emptyResponse(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS));
    return;
  }
  const response = emptyResponse(ErrorCode.NONE);
  // Unknown state filters are found here and not in the shards, because no shard exists before the first transaction.
  response.unknownStateFilters = findUnknownStates(stateFilters);
  for (const { transactionStates } of parts) {
    for (const state of transactionStates) {
      const { transactionalId: id } = state;
      const { DESCRIBE } = AclOperation;
      if (!broker.access.isQuietlyAllowedOnTransactionalId(requester, DESCRIBE, id)) continue;
      response.transactionStates.push(state);
    }
  }
  broker.reply(ticket, response);
}

function emptyResponse(errorCode: ErrorCode): ListTransactionsResponse {
  return { throttleTimeMs: 0, errorCode, unknownStateFilters: [], transactionStates: [] };
}

/**
 * Compiles the filter, which must match the whole id. Returns null if there is no pattern, and undefined if it is
 * invalid.
 */
function compilePattern(text: string | null): Re2 | null | undefined {
  if (text === null || text === '') return null;
  if (text.length > RE2_PATTERN_CHARS_MAX) return undefined;
  const compiled = compileRe2(text);
  return typeof compiled === 'string' ? undefined : compiled;
}
