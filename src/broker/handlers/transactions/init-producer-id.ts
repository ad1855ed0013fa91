/**
 * InitProducerId. Any broker assigns ids to idempotent producers; a transactional producer gets its id from its
 * coordinator. Source: KafkaApis.handleInitProducerIdRequest, TransactionCoordinator.
 */
import { AclOperation, ResourceType } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  InitProducerIdRequest,
  InitProducerIdResponse,
} from '../../../protocol/generated/init-producer-id.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { producerIdErrorResponse } from '../../coordinators/transactions/producer-id-blocks.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { fenceErrorFor } from './fence-error.ts';
import type { TransactionFollowUp, TransactionPorts } from './transaction-ports.ts';

const FIRST_VERSION_WITH_FENCED = 4;

export function handleInitProducerId(
  broker: TransactionPorts,
  context: RequestContext,
  request: InitProducerIdRequest,
): void {
  const { transactionalId, producerId, producerEpoch } = request;
  const denied = authorizationError(broker, context, request);
  if (denied !== ErrorCode.NONE) {
    broker.reply(context.ticket, producerIdErrorResponse(denied));
    return;
  }
  // A producer must send both its current id and epoch, or neither (KIP-360).
  const isHalf = (producerId === -1) !== (producerEpoch === -1);
  if (isHalf || transactionalId === '') {
    broker.reply(context.ticket, producerIdErrorResponse(ErrorCode.INVALID_REQUEST));
    return;
  }
  if (transactionalId === null) {
    broker.transactions.producerIds.respondWithNewId(context.ticket);
    return;
  }
  broker.transactions.submit({
    kind: 'initProducerId',
    ticket: broker.tickets.open(context.ticket, { kind: 'initProducerId', context }),
    transactionalId,
    transactionTimeoutMs: request.transactionTimeoutMs,
    enable2Pc: request.enable2Pc,
    keepPreparedTxn: request.keepPreparedTxn,
    expectedProducerId: producerId,
    expectedProducerEpoch: producerEpoch,
    newProducerId: -1,
  });
}

/** Authorizes the request. Permission to write to any topic is enough for an idempotent producer (KIP-679). */
function authorizationError(
  broker: TransactionPorts,
  { requester }: RequestContext,
  { transactionalId, enable2Pc }: InitProducerIdRequest,
): ErrorCode {
  const { WRITE, IDEMPOTENT_WRITE, TWO_PHASE_COMMIT } = AclOperation;
  if (transactionalId === null) {
    return broker.access.isQuietlyAllowedOnCluster(requester, IDEMPOTENT_WRITE) ||
      broker.access.isAllowedOnSome(requester, WRITE, ResourceType.TOPIC)
      ? ErrorCode.NONE
      : ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  }
  const isAllowed =
    broker.access.isAllowedOnTransactionalId(requester, WRITE, transactionalId) &&
    (!enable2Pc ||
      broker.access.isAllowedOnTransactionalId(requester, TWO_PHASE_COMMIT, transactionalId));
  return isAllowed ? ErrorCode.NONE : ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
}

export function respondToInitProducerId(
  broker: TransactionPorts,
  { context }: FollowUpOf<TransactionFollowUp, 'initProducerId'>,
  response: InitProducerIdResponse,
): void {
  const { apiVersion } = context;
  const errorCode = fenceErrorFor(response.errorCode, apiVersion, FIRST_VERSION_WITH_FENCED);
  broker.reply(context.ticket, { ...response, errorCode });
}
