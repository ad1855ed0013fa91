/**
 * ACL changes on the active controller (AclControlManager, and the preceding checks of AclApis). ACLs are only added
 * and removed, never modified. Adding an existing ACL succeeds and writes nothing.
 *
 * Soft state: `aclKeys` indexes the ACLs in the image, because searching all of them for a duplicate would make bulk
 * creation quadratic.
 */
import { getOrMake } from '../../../../base/collections/maps.ts';
import { parseSubnet } from '../../../../base/ip-address.ts';
import { randomUuid, type Uuid } from '../../../../base/uuid.ts';
import {
  AclOperation,
  AclPermissionType,
  CLUSTER_NAME,
  operationName,
  PatternType,
  patternTypeName,
  permissionTypeName,
  ResourceType,
  resourceTypeName,
} from '../../../../protocol/acl.ts';
import { ErrorCode } from '../../../../protocol/error-codes.ts';
import type {
  CreateAclsRequest,
  CreateAclsRequestAclCreation,
  CreateAclsResponse,
} from '../../../../protocol/generated/create-acls.ts';
import type {
  DeleteAclsRequest,
  DeleteAclsResponse,
  DeleteAclsResponseDeleteAclsMatchingAcl,
} from '../../../../protocol/generated/delete-acls.ts';
import type {
  DescribeAclsRequest,
  DescribeAclsResponse,
} from '../../../../protocol/generated/describe-acls.ts';
import {
  type AclBinding,
  type AclFilter,
  aclKey,
  isUnknownOperation,
  isUnknownPatternType,
  isUnknownPermission,
  isUnknownResourceType,
  matchesFilter,
} from '../../metadata/acl.ts';
import { AclSearch } from '../../metadata/acl-search.ts';
import { MetadataVersion } from '../../metadata/features.ts';
import { type AclImage, type MetadataImageView, metadataVersionOf } from '../../metadata/image.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { metadataVersionName } from '../../metadata/release-versions.ts';
import { type ApiError, apiError, invalidRequest, NO_ERROR } from '../api-error.ts';
import type { ControllerSoft } from '../controller-context.ts';
import { RECORDS_MAX, recordsError } from '../record-limits.ts';

/**
 * The success result of CreateAcls and DescribeAcls. Apache Kafka sends an empty error message in these, but null in
 * DeleteAcls.
 */
const DONE = apiError(ErrorCode.NONE, '');
const NO_ACL = apiError(ErrorCode.UNKNOWN_SERVER_ERROR, null);
/** The maximum number of ACLs in one response. Many filters could each match the same thousands of ACLs. */
const RESPONSE_ACLS_MAX = 10 * RECORDS_MAX;
const TOO_MANY_TO_DELETE = apiError(
  ErrorCode.INVALID_REQUEST,
  `Cannot remove more than ${RECORDS_MAX} acls in a single delete operation.`,
);

export function decideCreateAcls(
  image: MetadataImageView,
  soft: Pick<ControllerSoft, 'prng' | 'aclKeys'>,
  request: CreateAclsRequest,
  records: MetadataRecord[],
): CreateAclsResponse {
  if (request.creations.some(isForFiltersOnly)) {
    return { throttleTimeMs: 0, results: request.creations.map(() => NO_ACL) };
  }
  const newByKey = new Map<string, AclBinding>();
  const results = request.creations.map((creation): ApiError => {
    const binding = bindingOf(creation);
    const error = bindingError(binding);
    if (error !== null) return error;
    const key = aclKey(binding);
    // The metadata log may hold an ACL whose host `hostError` refuses, and creating it again must succeed.
    if (soft.aclKeys.has(key)) return DONE;
    const refusal = hostError(binding.host, metadataVersionOf(image));
    if (refusal === null) newByKey.set(key, binding);
    return refusal ?? DONE;
  });
  const newRecords: MetadataRecord[] = [];
  for (const binding of newByKey.values()) {
    newRecords.push({ kind: 'AccessControlEntryRecord', id: randomUuid(soft.prng), ...binding });
  }
  const excess = recordsError(image, newRecords);
  if (excess !== null) {
    return {
      throttleTimeMs: 0,
      results: results.map((result) => (result === DONE ? excess : result)),
    };
  }
  for (const record of newRecords) records.push(record);
  for (const key of newByKey.keys()) soft.aclKeys.add(key);
  return { throttleTimeMs: 0, results };
}

/**
 * Returns whether the ACL uses ANY or MATCH, which are valid only in filters. Apache Kafka then fails the whole
 * request.
 */
function isForFiltersOnly(creation: CreateAclsRequestAclCreation): boolean {
  const { resourceType, resourcePatternType, operation, permissionType } = creation;
  return (
    resourceType === ResourceType.ANY ||
    resourcePatternType === PatternType.ANY ||
    resourcePatternType === PatternType.MATCH ||
    operation === AclOperation.ANY ||
    permissionType === AclPermissionType.ANY
  );
}

function bindingOf(creation: CreateAclsRequestAclCreation): AclBinding {
  const { resourcePatternType, ...rest } = creation;
  return { patternType: resourcePatternType, ...rest };
}

function bindingError(acl: AclBinding): ApiError | null {
  const { resourceType, resourceName, patternType, principal, operation, permissionType } = acl;
  if (resourceType === ResourceType.CLUSTER && resourceName !== CLUSTER_NAME) {
    return invalidRequest(`The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`);
  }
  if (resourceName === '') return invalidRequest('Invalid empty resource name');
  if (isUnknownResourceType(resourceType)) {
    return invalidRequest(`Invalid resourceType ${resourceTypeName(resourceType)}`);
  }
  if (patternType !== PatternType.LITERAL && patternType !== PatternType.PREFIXED) {
    return invalidRequest(`Invalid patternType ${patternTypeName(patternType)}`);
  }
  if (isUnknownOperation(operation)) {
    return invalidRequest(`Invalid operation ${operationName(operation)}`);
  }
  if (permissionType !== AclPermissionType.DENY && permissionType !== AclPermissionType.ALLOW) {
    return invalidRequest(`Invalid permissionType ${permissionTypeName(permissionType)}`);
  }
  if (principal.includes(':')) return null;
  const why = 'no colon is present separating the principal type from the principal name';
  return invalidRequest(`Could not parse principal from \`${principal}\` (${why})`);
}

/** Refuses a host that some node of the cluster would not enforce (KIP-1276). */
function hostError(host: string, metadataVersion: number): ApiError | null {
  if (host === '') return invalidRequest('Host pattern cannot be null or empty');
  if (!host.includes('/')) return null;
  if (metadataVersion < MetadataVersion.SUBNET_ACLS) {
    const needed = metadataVersionName(MetadataVersion.SUBNET_ACLS);
    const message = `CIDR-based ACL host patterns require metadata version ${needed} or higher.`;
    return apiError(ErrorCode.UNSUPPORTED_VERSION, message);
  }
  // Apache Kafka cannot read an IPv4-mapped subnet, or an IPv4 prefix length of three digits.
  const sizeBytes = parseSubnet(host)?.bytes.length;
  if (sizeBytes === 16 || (sizeBytes === 4 && /^[\d.]+\/\d\d?$/.test(host))) return null;
  return invalidRequest(`Invalid CIDR notation '${host}': Could not parse [${host}]`);
}

export function decideDeleteAcls(
  image: MetadataImageView,
  soft: Pick<ControllerSoft, 'aclKeys'>,
  request: DeleteAclsRequest,
  records: MetadataRecord[],
): DeleteAclsResponse {
  const deleted = new Map<Uuid, AclImage>();
  const filterResults: DeleteAclsResponse['filterResults'] = [];
  const search = new AclSearch(image.acls.values());
  let toldCount = 0;
  for (const filter of request.filters) {
    const error = filterError(filter);
    const matching = error === null ? search.find(filter) : [];
    for (const acl of matching) {
      deleted.set(acl.id, acl);
      toldCount++;
      if (deleted.size <= RECORDS_MAX && toldCount <= RESPONSE_ACLS_MAX) continue;
      const refused = request.filters.map(() => ({ ...TOO_MANY_TO_DELETE, matchingAcls: [] }));
      return { throttleTimeMs: 0, filterResults: refused };
    }
    filterResults.push({ ...(error ?? NO_ERROR), matchingAcls: matching.map(toMatchingAcl) });
  }
  for (const [id, acl] of deleted) {
    records.push({ kind: 'RemoveAccessControlEntryRecord', id });
    soft.aclKeys.delete(aclKey(acl));
  }
  return { throttleTimeMs: 0, filterResults };
}

function filterError(filter: AclFilter): ApiError | null {
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter;
  if (isUnknownResourceType(resourceTypeFilter) || isUnknownPatternType(patternTypeFilter)) {
    return invalidRequest('Unknown patternFilter.');
  }
  if (isUnknownOperation(operation) || isUnknownPermission(permissionType)) {
    return invalidRequest('Unknown entryFilter.');
  }
  return null;
}

function toMatchingAcl({ id: _id, ...acl }: AclImage): DeleteAclsResponseDeleteAclsMatchingAcl {
  return { ...NO_ERROR, ...acl };
}

/** Returns the matching ACLs of the committed image, grouped by resource pattern. */
export function describeAcls(
  image: MetadataImageView,
  filter: DescribeAclsRequest,
): DescribeAclsResponse {
  const byPattern = new Map<string, DescribeAclsResponse['resources'][number]>();
  for (const acl of image.acls.values()) {
    if (!matchesFilter(acl, filter)) continue;
    const { resourceType, resourceName, patternType } = acl;
    const key = `${resourceType} ${patternType} ${resourceName}`;
    const resource = getOrMake(byPattern, key, () => ({
      resourceType,
      resourceName,
      patternType,
      acls: [],
    }));
    const { principal, host, operation, permissionType } = acl;
    resource.acls.push({ principal, host, operation, permissionType });
  }
  return { throttleTimeMs: 0, ...DONE, resources: [...byPattern.values()] };
}
