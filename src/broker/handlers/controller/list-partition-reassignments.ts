/**
 * ListPartitionReassignments lists the reassignments in progress. The handler submits the request to the controller
 * (core/controller/partitions/reassignments).
 */
import type {
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
} from '../../../protocol/generated/list-partition-reassignments.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleListPartitionReassignments(
  broker: ControllerPorts,
  context: RequestContext,
  request: ListPartitionReassignmentsRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'listPartitionReassignments', ticket, request });
}

export function listPartitionReassignmentsError(
  error: ApiError,
  request: ListPartitionReassignmentsRequest,
): ListPartitionReassignmentsResponse {
  const none = { replicas: [], addingReplicas: [], removingReplicas: [] };
  const topics = (request.topics ?? []).map(({ name, partitionIndexes }) => ({
    name,
    partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, ...none })),
  }));
  return { throttleTimeMs: 0, ...error, topics };
}
