/**
 * ACL equality, and matching against the filters of DescribeAcls and DeleteAcls
 * (org.apache.kafka.common.acl.AclBindingFilter, StandardAcl).
 */
import {
  AclOperation,
  AclPermissionType,
  PatternType,
  ResourceType,
  WILDCARD,
} from '../../../protocol/acl.ts';
import type { AclImage } from './image.ts';

/** An ACL without its id, as clients create, describe and delete it. */
export type AclBinding = Omit<AclImage, 'id'>;

/** A filter of DescribeAcls or DeleteAcls. A null field matches any value. */
export type AclFilter = {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
};

/** Returns a key that is equal for identical ACLs, which is used to prevent duplicates. */
export function aclKey(acl: AclBinding): string {
  const { resourceType, patternType, operation, permissionType } = acl;
  const numbers = `${resourceType} ${patternType} ${operation} ${permissionType}`;
  return JSON.stringify([numbers, acl.resourceName, acl.principal, acl.host]);
}

/** Returns whether the operation code is UNKNOWN or outside the range that this protocol version defines. */
export function isUnknownOperation(operation: number): boolean {
  return operation <= AclOperation.UNKNOWN || operation > AclOperation.TWO_PHASE_COMMIT;
}

export function isUnknownResourceType(resourceType: number): boolean {
  return resourceType <= ResourceType.UNKNOWN || resourceType > ResourceType.USER;
}

export function isUnknownPatternType(patternType: number): boolean {
  return patternType <= PatternType.UNKNOWN || patternType > PatternType.PREFIXED;
}

export function isUnknownPermission(permissionType: number): boolean {
  return permissionType <= AclPermissionType.UNKNOWN || permissionType > AclPermissionType.ALLOW;
}

export function matchesFilter(acl: AclBinding, filter: AclFilter): boolean {
  const { principalFilter, hostFilter, operation, permissionType } = filter;
  if (principalFilter !== null && principalFilter !== acl.principal) return false;
  if (hostFilter !== null && hostFilter !== acl.host) return false;
  if (operation !== AclOperation.ANY && operation !== acl.operation) return false;
  if (permissionType !== AclPermissionType.ANY && permissionType !== acl.permissionType) {
    return false;
  }
  return matchesPattern(acl, filter);
}

function matchesPattern(acl: AclBinding, filter: AclFilter): boolean {
  const { resourceTypeFilter, resourceNameFilter: name, patternTypeFilter } = filter;
  if (resourceTypeFilter !== ResourceType.ANY && resourceTypeFilter !== acl.resourceType) {
    return false;
  }
  const isOfThisType = patternTypeFilter === acl.patternType;
  const isAnyType = patternTypeFilter === PatternType.ANY;
  if (!isOfThisType && !isAnyType && patternTypeFilter !== PatternType.MATCH) return false;
  if (name === null) return true;
  if (isOfThisType || isAnyType) return name === acl.resourceName;
  // MATCH selects every pattern that applies to the resource with this name.
  return acl.patternType === PatternType.PREFIXED
    ? name.startsWith(acl.resourceName)
    : name === acl.resourceName || acl.resourceName === WILDCARD;
}
