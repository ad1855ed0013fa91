/**
 * AlterPartition lets a partition leader change its ISR. The handler submits the request to the controller
 * (core/controller/partitions/alter-partition).
 */
import {
  type AlterPartitionRequest,
  alterPartitionApi,
} from '../../../protocol/generated/alter-partition.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { submitOrRefuse } from './submit-or-refuse.ts';

export function handleAlterPartition(
  broker: ControllerPorts,
  { ticket, apiVersion }: RequestContext,
  request: AlterPartitionRequest,
): void {
  const command = { kind: 'alterPartition', ticket, apiVersion, request } as const;
  submitOrRefuse(broker, alterPartitionApi, command);
}
