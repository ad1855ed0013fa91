/**
 * UnregisterBroker and UnregisterController remove a node's registration. The handlers submit the request to the
 * controller (core/controller/brokers/register-broker).
 */
import type { UnregisterBrokerRequest } from '../../../protocol/generated/unregister-broker.ts';
import type { UnregisterControllerRequest } from '../../../protocol/generated/unregister-controller.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleUnregisterBroker(
  broker: ControllerPorts,
  context: RequestContext,
  request: UnregisterBrokerRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'unregisterBroker', ticket, request });
}

export function handleUnregisterController(
  broker: ControllerPorts,
  context: RequestContext,
  request: UnregisterControllerRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'unregisterController', ticket, request });
}
