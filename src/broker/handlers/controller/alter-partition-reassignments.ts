/**
 * AlterPartitionReassignments starts or cancels partition reassignments. The handler submits the request to the
 * controller (core/controller/partitions/reassignments).
 */
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
} from '../../../protocol/generated/alter-partition-reassignments.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleAlterPartitionReassignments(
  broker: ControllerPorts,
  context: RequestContext,
  request: AlterPartitionReassignmentsRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'alterPartitionReassignments', ticket, request });
}

export function alterPartitionReassignmentsError(
  error: ApiError,
  { topics }: AlterPartitionReassignmentsRequest,
): AlterPartitionReassignmentsResponse {
  const responses = topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, ...error })),
  }));
  return { throttleTimeMs: 0, allowReplicationFactorChange: true, ...error, responses };
}
