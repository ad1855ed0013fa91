/**
 * ControllerRegistration records a controller's endpoints and supported features. The handler submits the request to
 * the controller (core/controller/brokers/register-broker).
 */
import {
  type ControllerRegistrationRequest,
  controllerRegistrationApi,
} from '../../../protocol/generated/controller-registration.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ControllerPorts } from './controller-ports.ts';
import { submitOrRefuse } from './submit-or-refuse.ts';

export function handleControllerRegistration(
  broker: ControllerPorts,
  { ticket }: RequestContext,
  request: ControllerRegistrationRequest,
): void {
  const command = { kind: 'registerController', ticket, request } as const;
  submitOrRefuse(broker, controllerRegistrationApi, command);
}
