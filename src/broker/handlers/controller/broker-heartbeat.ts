/**
 * BrokerHeartbeat keeps a broker's session alive, and requests unfencing or controlled shutdown. The handler submits
 * the request to the controller (core/controller/brokers/broker-heartbeat).
 */
import { brokerHeartbeatApi } from '../../../protocol/generated/broker-heartbeat.ts';
import type { ReportingHeartbeatRequest } from '../../../protocol/log-end-reports.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { NOT_CONTROLLER } from './submit-or-refuse.ts';

export function handleBrokerHeartbeat(
  broker: ControllerPorts,
  context: RequestContext,
  request: ReportingHeartbeatRequest,
): void {
  const { ticket } = context;
  if (broker.controller.isActive) {
    broker.controller.noteHeartbeat(request.brokerId, context.requester.connectionId);
    broker.controller.submit({ kind: 'brokerHeartbeat', ticket, request });
    broker.controller.onLogEnds(request.brokerId, request.logEnds);
  } else {
    broker.reply(ticket, brokerHeartbeatApi.errorResponse(NOT_CONTROLLER));
  }
}
