/** DescribeClientQuotas (KIP-546) is served from the committed image. */

import type {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../../protocol/generated/describe-client-quotas.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import type { ApiError } from '../../core/controller/api-error.ts';
import { describeClientQuotas } from '../../core/controller/security/client-quotas.ts';
import type { ClusterPorts } from './cluster-ports.ts';

export function handleDescribeClientQuotas(
  broker: ClusterPorts,
  context: RequestContext,
  request: DescribeClientQuotasRequest,
): void {
  broker.reply(context.ticket, describeClientQuotas(broker.image, request));
}

export function describeClientQuotasError(error: ApiError): DescribeClientQuotasResponse {
  return { throttleTimeMs: 0, ...error, entries: null };
}
