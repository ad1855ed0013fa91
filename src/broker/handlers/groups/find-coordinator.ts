/**
 * FindCoordinator returns the broker that coordinates a group, a transactional id, or a share group's state for a
 * partition. The first request triggers the creation of the internal topic. Kafka returns COORDINATOR_NOT_AVAILABLE in
 * the meantime and lets the client retry; here the response waits until the topic exists, except in strict mode.
 */
import { AclOperation } from '../../../protocol/acl.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { errorMessageOf } from '../../../protocol/error-messages.ts';
import type {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
  FindCoordinatorResponseCoordinator,
} from '../../../protocol/generated/find-coordinator.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { InternalTopic } from '../../coordinators/shards/internal-topic.ts';
import type { FollowUpOf } from '../../node/internal-tickets.ts';
import { findReachable } from '../../node/metadata-view.ts';
import type { GroupFollowUp, GroupPorts } from './group-ports.ts';

const CoordinatorType = { GROUP: 0, TRANSACTION: 1, SHARE: 2 } as const;

/** The key format of a share coordinator lookup: `groupId:topicId:partition`. */
const SHARE_KEY = /^.+:[A-Za-z0-9_-]{22}:\d+$/;

const FIRST_VERSION_WITH_BATCH = 4;
const FIRST_VERSION_WITH_SHARE = 6;

export function handleFindCoordinator(
  broker: GroupPorts,
  context: RequestContext,
  request: FindCoordinatorRequest,
): void {
  const followUp = { kind: 'findCoordinator', context, request } as const;
  const hasAllowed = keysOf(context, request).some(
    (key) => authorizationError(broker, context, request.keyType, key) === ErrorCode.NONE,
  );
  const topic = hasAllowed ? findInternalTopic(broker, context, request) : null;
  if (topic !== null && broker.config.differsIn('createdCoordinator')) {
    topic.await(broker.tickets.open(context.ticket, followUp));
    return;
  }
  topic?.createIfMissing();
  respondToFindCoordinator(broker, followUp);
}

/** Returns the topic whose leaders are the requested coordinators, or null if the request is invalid. */
function findInternalTopic(
  broker: GroupPorts,
  context: RequestContext,
  request: FindCoordinatorRequest,
): InternalTopic | null {
  switch (request.keyType) {
    case CoordinatorType.GROUP:
      return broker.groups.topic;
    case CoordinatorType.TRANSACTION:
      return broker.transactions.topic;
    case CoordinatorType.SHARE:
      return isShareRequest(context, request) ? broker.shareState.topic : null;
    default:
      return null;
  }
}

function isShareRequest(context: RequestContext, request: FindCoordinatorRequest): boolean {
  return keysOf(context, request).some((key) => isShareKey(context, key));
}

function isShareKey({ apiVersion }: RequestContext, key: string): boolean {
  return apiVersion >= FIRST_VERSION_WITH_SHARE && SHARE_KEY.test(key);
}

/** Responds once the internal topic exists or the wait for it has timed out. */
export function respondToFindCoordinator(
  broker: GroupPorts,
  { context, request }: FollowUpOf<GroupFollowUp, 'findCoordinator'>,
): void {
  const isBatch = context.apiVersion >= FIRST_VERSION_WITH_BATCH;
  const coordinators = keysOf(context, request).map((key) => {
    const errorCode = authorizationError(broker, context, request.keyType, key);
    return errorCode === ErrorCode.NONE
      ? findOne(broker, context, request.keyType, key)
      : denied(key, errorCode);
  });
  const [first] = coordinators;
  const response: FindCoordinatorResponse = {
    throttleTimeMs: 0,
    errorCode: isBatch || first === undefined ? ErrorCode.NONE : first.errorCode,
    errorMessage: isBatch || first === undefined ? '' : errorMessageOf(first.errorCode),
    nodeId: isBatch || first === undefined ? 0 : first.nodeId,
    host: isBatch || first === undefined ? '' : first.host,
    port: isBatch || first === undefined ? 0 : first.port,
    coordinators: isBatch ? coordinators : [],
  };
  broker.reply(context.ticket, response);
}

function keysOf(
  { apiVersion }: RequestContext,
  request: FindCoordinatorRequest,
): readonly string[] {
  return apiVersion >= FIRST_VERSION_WITH_BATCH ? request.coordinatorKeys : [request.key];
}

function authorizationError(
  broker: GroupPorts,
  { apiVersion, requester }: RequestContext,
  keyType: number,
  key: string,
): ErrorCode {
  const { DESCRIBE, CLUSTER_ACTION } = AclOperation;
  switch (keyType) {
    case CoordinatorType.GROUP:
      if (broker.access.isAllowedOnGroup(requester, DESCRIBE, key)) return ErrorCode.NONE;
      return ErrorCode.GROUP_AUTHORIZATION_FAILED;
    case CoordinatorType.TRANSACTION:
      if (broker.access.isAllowedOnTransactionalId(requester, DESCRIBE, key)) return ErrorCode.NONE;
      return ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    case CoordinatorType.SHARE:
      if (apiVersion < FIRST_VERSION_WITH_SHARE) return ErrorCode.NONE;
      if (broker.access.isAllowedOnCluster(requester, CLUSTER_ACTION)) return ErrorCode.NONE;
      return ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
    default:
      return ErrorCode.NONE;
  }
}

function findOne(
  broker: GroupPorts,
  context: RequestContext,
  keyType: number,
  key: string,
): FindCoordinatorResponseCoordinator {
  switch (keyType) {
    case CoordinatorType.GROUP:
      return coordinatorAt(broker, context, key, broker.groups.topic.leaderFor(key));
    case CoordinatorType.TRANSACTION:
      return coordinatorAt(broker, context, key, broker.transactions.topic.leaderFor(key));
    case CoordinatorType.SHARE:
      return isShareKey(context, key)
        ? coordinatorAt(broker, context, key, broker.shareState.topic.leaderFor(key))
        : noCoordinator(key, ErrorCode.INVALID_REQUEST);
    default:
      return {
        ...noCoordinator(key, ErrorCode.INVALID_REQUEST),
        errorMessage: errorMessageOf(ErrorCode.INVALID_REQUEST),
      };
  }
}

/** Returns the coordinator's endpoint on the listener that the client connected to. */
function coordinatorAt(
  broker: GroupPorts,
  context: RequestContext,
  key: string,
  nodeId: number,
): FindCoordinatorResponseCoordinator {
  const found = findReachable(broker.image.brokers.get(nodeId), context.requester.listenerName);
  if (found === undefined || found.isFenced) {
    return noCoordinator(key, ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }
  const { host, port } = found;
  return { key, nodeId, host, port, errorCode: ErrorCode.NONE, errorMessage: '' };
}

/**
 * Builds the result for a key that the client is not authorized to look up. As in Apache Kafka, only a denied share
 * coordinator lookup has an error message.
 */
function denied(key: string, errorCode: ErrorCode): FindCoordinatorResponseCoordinator {
  const isThrown = errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
  return {
    ...noCoordinator(key, errorCode),
    errorMessage: isThrown ? errorMessageOf(errorCode) : '',
  };
}

function noCoordinator(key: string, errorCode: ErrorCode): FindCoordinatorResponseCoordinator {
  return { key, nodeId: -1, host: '', port: -1, errorCode, errorMessage: '' };
}
