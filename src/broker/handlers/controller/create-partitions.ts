/**
 * CreatePartitions adds partitions to existing topics. The handler submits the request to the controller
 * (core/controller/topics/create-partitions).
 */
import { AclOperation } from '../../../protocol/acl.ts';
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../protocol/generated/create-partitions.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ControllerPorts } from './controller-ports.ts';

/**
 * The first request version that gets THROTTLING_QUOTA_EXCEEDED if the controller mutation quota is exceeded (KIP-599).
 */
const STRICT_SINCE_VERSION = 3;

export function handleCreatePartitions(
  broker: ControllerPorts,
  context: RequestContext,
  request: CreatePartitionsRequest,
): void {
  const mutationQuota = broker.quotas.mutationQuota(context, STRICT_SINCE_VERSION);
  const { ticket, requester } = context;
  const names = request.topics.map(({ name }) => name);
  const access = !broker.access.isEnabled
    ? null
    : { alterable: broker.access.filterTopics(requester, AclOperation.ALTER, names) };
  broker.controller.submit({ kind: 'createPartitions', ticket, request, access, mutationQuota });
}

export function createPartitionsError(
  error: ApiError,
  { topics }: CreatePartitionsRequest,
): CreatePartitionsResponse {
  return { throttleTimeMs: 0, results: topics.map(({ name }) => ({ name, ...error })) };
}
