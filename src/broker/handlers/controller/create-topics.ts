/**
 * CreateTopics creates topics, or only validates them. The handler submits the request to the controller
 * (core/controller/topics/create-topics).
 */

import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import type {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../protocol/generated/create-topics.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { CreateTopicsAccess } from '../../core/controller/topics/topic-access.ts';
import type { ControllerPorts } from './controller-ports.ts';

/**
 * The first request version that gets THROTTLING_QUOTA_EXCEEDED if the controller mutation quota is exceeded (KIP-599).
 */
const STRICT_SINCE_VERSION = 6;

export function handleCreateTopics(
  broker: ControllerPorts,
  context: RequestContext,
  request: CreateTopicsRequest,
): void {
  const mutationQuota = broker.quotas.mutationQuota(context, STRICT_SINCE_VERSION);
  const { ticket } = context;
  const access = broker.access.isEnabled ? accessOf(broker, context, request) : null;
  broker.controller.submit({ kind: 'createTopics', ticket, request, access, mutationQuota });
}

function accessOf(
  broker: ControllerPorts,
  { requester }: RequestContext,
  { topics }: CreateTopicsRequest,
): CreateTopicsAccess {
  const { CREATE, DESCRIBE_CONFIGS } = AclOperation;
  const names = topics.map(({ name }) => name);
  const creatable = broker.access.isQuietlyAllowedOnCluster(requester, CREATE)
    ? new Set(names)
    : broker.access.filterTopics(requester, CREATE, names);
  const describable = broker.access.filterTopicsQuietly(requester, DESCRIBE_CONFIGS, names);
  return { creatable, describable };
}

export function createTopicsError(
  error: ApiError,
  { topics }: CreateTopicsRequest,
): CreateTopicsResponse {
  const none = {
    topicId: ZERO_UUID,
    topicConfigErrorCode: 0,
    numPartitions: -1,
    replicationFactor: -1,
  };
  return {
    throttleTimeMs: 0,
    topics: topics.map(({ name }) => ({ name, configs: [], ...none, ...error })),
  };
}
