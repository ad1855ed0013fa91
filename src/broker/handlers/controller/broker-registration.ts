/**
 * BrokerRegistration registers a broker and returns its broker epoch. The handler submits the request to the controller
 * (core/controller/brokers/register-broker).
 */
import {
  type BrokerRegistrationRequest,
  brokerRegistrationApi,
} from '../../../protocol/generated/broker-registration.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { submitOrRefuse } from './submit-or-refuse.ts';

export function handleBrokerRegistration(
  broker: ControllerPorts,
  { ticket, apiVersion }: RequestContext,
  request: BrokerRegistrationRequest,
): void {
  const command = { kind: 'registerBroker', ticket, apiVersion, request } as const;
  submitOrRefuse(broker, brokerRegistrationApi, command);
}
