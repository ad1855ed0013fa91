/**
 * DescribeAcls is served from the committed image; core/controller/security/acls decides CreateAcls and DeleteAcls. Without an
 * authorizer no ACL is enforced, and these APIs return SECURITY_DISABLED (AclApis).
 */

import { ErrorCode } from '../../../protocol/error-codes.ts';
import type {
  CreateAclsRequest,
  CreateAclsResponse,
} from '../../../protocol/generated/create-acls.ts';
import type {
  DeleteAclsRequest,
  DeleteAclsResponse,
} from '../../../protocol/generated/delete-acls.ts';
import type {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from '../../../protocol/generated/describe-acls.ts';
import { ProtocolError } from '../../../protocol/protocol-error.ts';
import type { RequestContext } from '../../connections/request-context.ts';
import { type ApiError, apiError } from '../../core/controller/api-error.ts';
import { describeAcls } from '../../core/controller/security/acls.ts';
import type { SecurityPorts } from './security-ports.ts';

const NO_AUTHORIZER: ApiError = apiError(
  ErrorCode.SECURITY_DISABLED,
  'No Authorizer is configured.',
);

export function handleDescribeAcls(
  broker: SecurityPorts,
  { ticket }: RequestContext,
  request: DescribeAclsRequest,
): void {
  rejectUnknown([
    request.resourceTypeFilter,
    request.patternTypeFilter,
    request.operation,
    request.permissionType,
  ]);
  if (broker.access.isEnabled) {
    broker.reply(ticket, describeAcls(broker.image, request));
    return;
  }
  const { errorCode } = NO_AUTHORIZER;
  const errorMessage = 'No Authorizer is configured on the broker';
  const response: DescribeAclsResponse = {
    throttleTimeMs: 0,
    errorCode,
    errorMessage,
    resources: [],
  };
  broker.reply(ticket, response);
}

export function handleCreateAcls(
  broker: SecurityPorts,
  { ticket }: RequestContext,
  request: CreateAclsRequest,
): void {
  for (const it of request.creations) {
    rejectUnknown([it.resourceType, it.resourcePatternType, it.operation, it.permissionType]);
  }
  if (broker.access.isEnabled) {
    broker.controller.submit({ kind: 'createAcls', ticket, request });
    return;
  }
  const results = request.creations.map(() => NO_AUTHORIZER);
  const response: CreateAclsResponse = { throttleTimeMs: 0, results };
  broker.reply(ticket, response);
}

export function handleDeleteAcls(
  broker: SecurityPorts,
  { ticket }: RequestContext,
  request: DeleteAclsRequest,
): void {
  for (const it of request.filters) {
    rejectUnknown([it.resourceTypeFilter, it.patternTypeFilter, it.operation, it.permissionType]);
  }
  if (broker.access.isEnabled) {
    broker.controller.submit({ kind: 'deleteAcls', ticket, request });
    return;
  }
  const filterResults = request.filters.map(() => ({ ...NO_AUTHORIZER, matchingAcls: [] }));
  const response: DeleteAclsResponse = { throttleTimeMs: 0, filterResults };
  broker.reply(ticket, response);
}

/** Throws if a value is UNKNOWN. Apache Kafka treats such a request as malformed and closes the connection. */
function rejectUnknown(numbers: readonly number[]): void {
  if (numbers.includes(0))
    throw new ProtocolError('an ACL or ACL filter contains an UNKNOWN value');
}

export function createAclsError(
  error: ApiError,
  { creations }: CreateAclsRequest,
): CreateAclsResponse {
  return { throttleTimeMs: 0, results: creations.map(() => error) };
}

export function deleteAclsError(
  error: ApiError,
  { filters }: DeleteAclsRequest,
): DeleteAclsResponse {
  return { throttleTimeMs: 0, filterResults: filters.map(() => ({ ...error, matchingAcls: [] })) };
}
