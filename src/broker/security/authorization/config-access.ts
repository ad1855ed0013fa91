/** The permission that each type of config resource requires (ControllerApis.authorizeAlterResource, ConfigHelper). */

import type { AclOperation } from '../../../protocol/acl.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import type { Requester } from '../../connections/request-context.ts';
import { type ApiError, apiError } from '../../core/controller/api-error.ts';
import { TOPIC_DENIED } from '../../core/controller/topics/topic-access.ts';
import type { Access } from './access.ts';

const GROUP_DENIED = apiError(ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Group authorization failed.');
export const CLUSTER_DENIED: ApiError = apiError(
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  'Cluster authorization failed.',
);

/**
 * Returns the authorization error for a config resource, or null if allowed. `operation` is DESCRIBE_CONFIGS or
 * ALTER_CONFIGS.
 */
export function configAccessError(
  access: Access,
  requester: Requester,
  operation: AclOperation,
  resource: { readonly resourceType: number; readonly resourceName: string },
): ApiError | null {
  const { resourceType, resourceName } = resource;
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      return access.isAllowedOnTopic(requester, operation, resourceName) ? null : TOPIC_DENIED;
    case ConfigResourceType.GROUP:
      return access.isAllowedOnGroup(requester, operation, resourceName) ? null : GROUP_DENIED;
    default:
      return access.isAllowedOnCluster(requester, operation) ? null : CLUSTER_DENIED;
  }
}
