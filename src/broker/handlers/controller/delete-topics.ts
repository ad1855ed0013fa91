/**
 * DeleteTopics deletes topics by name or id. The handler submits the request to the controller
 * (core/controller/topics/delete-topics).
 */

import { ZERO_UUID } from '../../../base/uuid.ts';
import { AclOperation } from '../../../protocol/acl.ts';
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../protocol/generated/delete-topics.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { DeleteTopicsAccess } from '../../core/controller/topics/topic-access.ts';
import type { ControllerPorts } from './controller-ports.ts';

/**
 * The first request version that gets THROTTLING_QUOTA_EXCEEDED if the controller mutation quota is exceeded (KIP-599).
 */
const STRICT_SINCE_VERSION = 5;

export function handleDeleteTopics(
  broker: ControllerPorts,
  context: RequestContext,
  request: DeleteTopicsRequest,
): void {
  const mutationQuota = broker.quotas.mutationQuota(context, STRICT_SINCE_VERSION);
  const { ticket, apiVersion } = context;
  const access = broker.access.isEnabled ? accessOf(broker, context, request) : null;
  broker.controller.submit({
    kind: 'deleteTopics',
    ticket,
    request,
    apiVersion,
    access,
    mutationQuota,
  });
}

/**
 * Returns the names of the requested topics that the client may delete, and of those that it may describe. A topic id
 * that is not in the committed metadata is in neither set and so is denied, since no client can know it yet.
 */
function accessOf(
  broker: ControllerPorts,
  { requester }: RequestContext,
  { topicNames, topics }: DeleteTopicsRequest,
): DeleteTopicsAccess {
  const names = new Set(topicNames);
  for (const { name, topicId } of topics) {
    const known = name ?? broker.image.topicsById.get(topicId)?.name;
    if (known !== undefined) names.add(known);
  }
  const { DELETE, DESCRIBE } = AclOperation;
  if (broker.access.isQuietlyAllowedOnCluster(requester, DELETE)) {
    return { deletable: names, describable: names };
  }
  return {
    deletable: broker.access.filterTopics(requester, DELETE, names),
    describable: broker.access.filterTopics(requester, DESCRIBE, names),
  };
}

export function deleteTopicsError(
  error: ApiError,
  { topics, topicNames }: DeleteTopicsRequest,
): DeleteTopicsResponse {
  const all = [...topics, ...topicNames.map((name) => ({ name, topicId: ZERO_UUID }))];
  return { throttleTimeMs: 0, responses: all.map((topic) => ({ ...topic, ...error })) };
}
