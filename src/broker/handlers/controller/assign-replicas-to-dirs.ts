/**
 * AssignReplicasToDirs reports the log directories of a broker's replicas. The handler submits the request to the
 * controller (core/controller/brokers/assign-replicas-to-dirs).
 */
import {
  type AssignReplicasToDirsRequest,
  assignReplicasToDirsApi,
} from '../../../protocol/generated/assign-replicas-to-dirs.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { submitOrRefuse } from './submit-or-refuse.ts';

export function handleAssignReplicasToDirs(
  broker: ControllerPorts,
  { ticket }: RequestContext,
  request: AssignReplicasToDirsRequest,
): void {
  const command = { kind: 'assignReplicasToDirs', ticket, request } as const;
  submitOrRefuse(broker, assignReplicasToDirsApi, command);
}
