import type { WithErrorResponse } from '../../../protocol/api.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ControllerCommand } from '../../core/controller/controller-command.ts';
import type { ControllerPorts } from './controller-ports.ts';

export const NOT_CONTROLLER: ApiError = { errorCode: ErrorCode.NOT_CONTROLLER, errorMessage: null };

/** Submits the request of another node if this controller is active, and otherwise answers NOT_CONTROLLER. */
export function submitOrRefuse(
  broker: ControllerPorts,
  api: WithErrorResponse<object>,
  command: ControllerCommand & { readonly ticket: number },
): void {
  if (broker.controller.isActive) broker.controller.submit(command);
  else broker.reply(command.ticket, api.errorResponse(NOT_CONTROLLER));
}
