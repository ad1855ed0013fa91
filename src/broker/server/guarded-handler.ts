/** Applies an API's cluster-level authorization rule, then calls its handler. */

import { operationName } from '../../protocol/acl.ts';
import { apiName } from '../../protocol/api-keys.ts';
import { ErrorCode } from '../../protocol/error-codes.ts';
import type { RequestContext } from '../connections/request-context.ts';
import { type ApiError, apiError } from '../core/controller/api-error.ts';
import type { HandlerPorts } from '../handlers/handler-ports.ts';
import type { ServedApi } from '../handlers/served-api.ts';
import { CLUSTER_DENIED } from '../security/authorization/config-access.ts';
import type { ClusterRule } from '../security/authorization/request-rules.ts';

export function handleGuarded<Ports extends HandlerPorts>(
  broker: Ports,
  api: ServedApi<Ports>,
  context: RequestContext,
  request: object,
): void {
  if (broker.access.isEnabled) {
    const { rule } = api;
    if (typeof rule === 'object' && isDenied(broker, context, rule)) {
      const error = denial(broker, context, rule);
      broker.reply(context.ticket, api.errorResponse!(error, request));
      return;
    }
  }
  const refusal = api.refuse?.(broker, context, request) ?? null;
  if (refusal === null) api.handle(broker, context, request);
  else broker.reply(context.ticket, refusal);
}

function isDenied(broker: HandlerPorts, { requester }: RequestContext, rule: ClusterRule): boolean {
  const { operation, alternative } = rule;
  if (
    alternative !== undefined &&
    broker.access.isQuietlyAllowedOnCluster(requester, alternative)
  ) {
    return false;
  }
  return !broker.access.isAllowedOnCluster(requester, operation);
}

function denial(
  broker: HandlerPorts,
  { apiKey }: RequestContext,
  { operation, message }: ClusterRule,
): ApiError {
  if (!broker.access.isLoaded) {
    // The ACLs are not loaded yet. Quorum replicas treat a denial as fatal, but retry after this error.
    return apiError(ErrorCode.UNKNOWN_SERVER_ERROR, null);
  }
  const specific = `Request ${apiName(apiKey)} needs ${operationName(operation)} permission.`;
  return { ...CLUSTER_DENIED, errorMessage: message === undefined ? specific : message };
}
