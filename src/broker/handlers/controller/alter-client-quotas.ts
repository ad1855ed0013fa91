/**
 * AlterClientQuotas (KIP-546) sets or removes client quotas. The handler submits the request to the controller
 * (core/controller/security/client-quotas).
 */
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../../protocol/generated/alter-client-quotas.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import type { ControllerPorts } from './controller-ports.ts';

export function handleAlterClientQuotas(
  broker: ControllerPorts,
  context: RequestContext,
  request: AlterClientQuotasRequest,
): void {
  const { ticket } = context;
  broker.controller.submit({ kind: 'alterClientQuotas', ticket, request });
}

export function alterClientQuotasError(
  error: ApiError,
  { entries }: AlterClientQuotasRequest,
): AlterClientQuotasResponse {
  return { throttleTimeMs: 0, entries: entries.map(({ entity }) => ({ ...error, entity })) };
}
