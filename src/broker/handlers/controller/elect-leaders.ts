/**
 * ElectLeaders triggers preferred or unclean leader elections. The handler submits the request to the controller
 * (core/controller/partitions/elect-leaders).
 */
import type { ElectLeadersRequest } from '../../../protocol/generated/elect-leaders.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleElectLeaders(
  broker: ControllerPorts,
  context: RequestContext,
  request: ElectLeadersRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'electLeaders', ticket, request });
}
