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
  const { ticket, clientId } = context;
  const op = request.entries
    .flatMap(({ ops }) => ops)
    .find((it) => !it.remove && Number.isNaN(it.value));
  if (op !== undefined) {
    const fields = { quota: op.key, client: clientId };
    broker.warnings.warn(
      broker.nowMs,
      'a quota of NaN means no limit; Apache Kafka would refuse it',
      fields,
    );
  }
  broker.controller.submit({ kind: 'alterClientQuotas', ticket, request });
}

export function alterClientQuotasError(
  error: ApiError,
  { entries }: AlterClientQuotasRequest,
): AlterClientQuotasResponse {
  return { throttleTimeMs: 0, entries: entries.map(({ entity }) => ({ ...error, entity })) };
}
