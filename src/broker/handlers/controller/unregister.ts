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
  const { controllerId } = request;
  // Kafka refuses this after 4.4.0 (KAFKA-20865). It is safe here, because UpdateFeatures checks the current voters.
  if (controllerId !== broker.nodeId && broker.quorum.voterIds.includes(controllerId)) {
    const message =
      'unregistering a voter blocks feature upgrades until it registers again or leaves the quorum';
    broker.warnings.warn(broker.nowMs, message, { controllerId });
  }
  broker.controller.submit({ kind: 'unregisterController', ticket, request });
}
