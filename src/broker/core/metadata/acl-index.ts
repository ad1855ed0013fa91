/**
 * An index of ACLs by resource and principal, so that authorization does not slow down as ACLs are added (StandardAuthorizerData,
 * AclCache).
 *
 * The ACLs that apply to a resource are those with its name, a prefix of its name, or the name `*`. Among those that
 * match the principal (or `User:*`) and the host (or its subnet, or `*`), a DENY of the operation wins; otherwise an ALLOW of the
 * operation, or of one that implies it, grants access. If no ACL of any principal applies to the resource,
 * `allowsUnnamed` decides. In all other cases access is denied.
 *
 * Results are cached until an ACL changes, as one bit mask of allowed operations per principal, host and resource.
 */
import { getOrMake } from '../../../base/collections/maps.ts';
import {
  IPV4_LOOPBACK_HOST,
  IPV6_LOOPBACK_HOST,
  isInSubnet,
  isIP,
  parseSubnet,
  type Subnet,
} from '../../../base/ip-address.ts';
import { addressBytes } from '../../../base/text/java-address.ts';
import { AclOperation, AclPermissionType, PatternType, WILDCARD } from '../../../protocol/acl.ts';
import { operationBits } from '../../../protocol/authorized-operations.ts';
import { isUnknownOperation } from './acl.ts';
import type { AclImage } from './image.ts';

const WILDCARD_PRINCIPAL = 'User:*';
const ALL_OPERATIONS: number = operationBits(
  Object.values(AclOperation).filter((operation) => operation > AclOperation.ALL),
);
const { READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperation;
/** The operations for which an ALLOW ACL also allows DESCRIBE. A DENY ACL implies no other operation. */
const IMPLIES_DESCRIBE: ReadonlySet<number> = new Set([READ, WRITE, DELETE, ALTER]);
/**
 * The maximum number of cached authorization results, so that a client that invents resource names cannot exhaust
 * memory.
 */
const CACHED_RESULTS_MAX = 100_000;
/**
 * The longest resource name for which authorization results are cached. It is slightly above the longest valid topic
 * name.
 */
const CACHED_NAME_CHARS_MAX = 256;

/** The ACLs of one resource pattern, by principal. It is never empty. */
type PatternAcls = Map<string, Set<AclImage>>;

/** All ACLs of one resource type. */
type TypedAcls = {
  readonly literal: Map<string, PatternAcls>;
  readonly prefixed: Map<string, PatternAcls>;
  /** The number of distinct prefixes of each length. */
  readonly countByPrefixLength: Map<number, number>;
};

/** Bit masks of the operations allowed to one principal from one host, by resource type and name. */
type CachedResults = Map<number, Map<string, number>>;

export class AclIndex {
  private readonly allowsUnnamed: boolean;
  private readonly joinsLoopbacks: boolean;
  private readonly byId: Map<string, AclImage>;
  /** The parsed host of each ACL that names an address or a subnet, by the ACL's id. */
  private readonly subnetById: Map<string, Subnet> = new Map();
  private readonly byType: Map<number, TypedAcls>;
  /** The cached authorization results, by principal and then by client host. */
  private readonly answers: Map<string, Map<string, CachedResults>>;
  private answerCount: number;

  /**
   * Creates an empty index. `allowsUnnamed` is `allow.everyone.if.no.acl.found`: whether resources without any ACL are
   * open to all. With `joinsLoopbacks`, the ACLs for 127.0.0.1 also apply to a client at ::1.
   */
  constructor(allowsUnnamed: boolean, joinsLoopbacks: boolean) {
    this.joinsLoopbacks = joinsLoopbacks;
    this.allowsUnnamed = allowsUnnamed;
    this.byId = new Map();
    this.byType = new Map();
    this.answers = new Map();
    this.answerCount = 0;
  }

  /** Sets the ACL with this id, or removes it if `acl` is undefined. */
  set(id: string, acl: AclImage | undefined): void {
    const before = this.byId.get(id);
    if (before !== undefined) this.remove(before);
    if (acl !== undefined) this.add(acl);
    this.forgetAnswers();
  }

  /** Returns the allowed operations on a resource as a bit mask. */
  allowedOperations(principal: string, host: string, type: number, name: string): number {
    const known = this.answers.get(principal)?.get(host)?.get(type)?.get(name);
    if (known !== undefined) return known;
    const operations = this.decide(principal, host, type, name);
    if (name.length <= CACHED_NAME_CHARS_MAX) {
      this.remember(principal, host, type, name, operations);
    }
    return operations;
  }

  /**
   * Returns the ACL that decides whether the principal may perform `operation`: a matching DENY if there is one,
   * otherwise a matching ALLOW, otherwise null. The authorizer uses the result to explain a denial.
   */
  findDecisive(
    principal: string,
    host: string,
    operation: AclOperation,
    type: number,
    name: string,
  ): AclImage | null {
    const isForHost = this.matcherOf(host);
    let allow: AclImage | null = null;
    for (const acl of this.applicable(type, name).flatMap((it) => aclsOf(it, principal))) {
      if (!isForHost(acl)) continue;
      if ((impliedOperations(acl) & (1 << operation)) === 0) continue;
      if (acl.permissionType !== AclPermissionType.ALLOW) return acl;
      allow = acl;
    }
    return allow;
  }

  /**
   * Returns whether `operation` is allowed on at least one possible resource of the type
   * (Authorizer.authorizeByResourceType), that is, whether some ALLOW pattern is not covered by a DENY.
   */
  allowsSome(principal: string, host: string, operation: AclOperation, type: number): boolean {
    const named = this.allowedOperations(principal, host, type, 'hardcode');
    if ((named & (1 << operation)) !== 0) return true;
    const acls = this.byType.get(type);
    if (acls === undefined) return false;
    const isForHost = this.matcherOf(host);
    const decides = (acl: AclImage): boolean =>
      isForHost(acl) && (acl.operation === operation || acl.operation === AclOperation.ALL);
    const { ALLOW } = AclPermissionType;
    const denies = (pattern: PatternAcls | undefined): boolean =>
      aclsOf(pattern, principal).some((acl) => acl.permissionType !== ALLOW && decides(acl));
    const allows = (pattern: PatternAcls | undefined): boolean =>
      aclsOf(pattern, principal).some((acl) => acl.permissionType === ALLOW && decides(acl));
    if (denies(acls.literal.get(WILDCARD))) return false;
    if (allows(acls.literal.get(WILDCARD))) return true;
    const isCovered = (name: string): boolean => {
      for (const prefix of prefixesOf(acls, name)) {
        if (denies(acls.prefixed.get(prefix))) return true;
      }
      return false;
    };
    for (const [name, list] of acls.literal) {
      if (allows(list) && !denies(list) && !isCovered(name)) return true;
    }
    for (const [name, list] of acls.prefixed) {
      if (allows(list) && !isCovered(name)) return true;
    }
    return false;
  }

  private decide(principal: string, host: string, type: number, name: string): number {
    const patterns = this.applicable(type, name);
    if (patterns.length === 0) return this.allowsUnnamed ? ALL_OPERATIONS : 0;
    const isForHost = this.matcherOf(host);
    let allowed = 0;
    let denied = 0;
    for (const acl of patterns.flatMap((it) => aclsOf(it, principal))) {
      if (!isForHost(acl)) continue;
      if (acl.permissionType === AclPermissionType.ALLOW) allowed |= impliedOperations(acl);
      else denied |= impliedOperations(acl);
    }
    return allowed & ~denied;
  }

  /** Returns a test of whether an ACL names the client's host. */
  private matcherOf(host: string): (acl: AclImage) => boolean {
    const isJoined = this.joinsLoopbacks && host === IPV6_LOOPBACK_HOST;
    const hosts = isJoined ? [host, IPV4_LOOPBACK_HOST] : [host];
    const addresses = this.subnetById.size === 0 ? [] : hosts.filter(isIP).map(addressBytes);
    return (acl) => {
      if (acl.host === WILDCARD || acl.host === host) return true;
      const subnet = this.subnetById.get(acl.id);
      return subnet !== undefined && addresses.some((it) => isInSubnet(it, subnet));
    };
  }

  private applicable(type: number, name: string): PatternAcls[] {
    const acls = this.byType.get(type);
    if (acls === undefined) return [];
    const patterns = [acls.literal.get(name)];
    for (const prefix of prefixesOf(acls, name)) patterns.push(acls.prefixed.get(prefix));
    if (name !== WILDCARD) patterns.push(acls.literal.get(WILDCARD));
    return patterns.filter((it) => it !== undefined);
  }

  private add(acl: AclImage): void {
    this.byId.set(acl.id, acl);
    const subnet = parseSubnet(acl.host);
    if (subnet !== null) this.subnetById.set(acl.id, subnet);
    const acls = this.typed(acl.resourceType);
    const byName = byNameOf(acls, acl);
    const pattern = getOrMake(byName, acl.resourceName, (): PatternAcls => new Map());
    if (pattern.size === 0 && byName === acls.prefixed)
      countPrefix(acls, acl.resourceName.length, 1);
    getOrMake(pattern, acl.principal, () => new Set<AclImage>()).add(acl);
  }

  private remove(acl: AclImage): void {
    this.byId.delete(acl.id);
    this.subnetById.delete(acl.id);
    const acls = this.typed(acl.resourceType);
    const byName = byNameOf(acls, acl);
    const pattern = byName.get(acl.resourceName)!;
    const list = pattern.get(acl.principal)!;
    list.delete(acl);
    if (list.size === 0) pattern.delete(acl.principal);
    if (pattern.size > 0) return;
    byName.delete(acl.resourceName);
    if (byName === acls.prefixed) countPrefix(acls, acl.resourceName.length, -1);
  }

  private typed(type: number): TypedAcls {
    return getOrMake(this.byType, type, () => ({
      literal: new Map(),
      prefixed: new Map(),
      countByPrefixLength: new Map(),
    }));
  }

  private remember(
    principal: string,
    host: string,
    type: number,
    name: string,
    operations: number,
  ): void {
    if (this.answerCount === CACHED_RESULTS_MAX) this.forgetAnswers();
    this.answerCount++;
    const byHost = getOrMake(this.answers, principal, () => new Map<string, CachedResults>());
    const byType = getOrMake(byHost, host, () => new Map<number, Map<string, number>>());
    getOrMake(byType, type, () => new Map<string, number>()).set(name, operations);
  }

  private forgetAnswers(): void {
    this.answers.clear();
    this.answerCount = 0;
  }
}

/** Returns the ACLs of a pattern that name the principal, or all principals. */
function aclsOf(pattern: PatternAcls | undefined, principal: string): AclImage[] {
  return [...(pattern?.get(principal) ?? []), ...(pattern?.get(WILDCARD_PRINCIPAL) ?? [])];
}

function byNameOf(acls: TypedAcls, acl: AclImage): Map<string, PatternAcls> {
  return acl.patternType === PatternType.LITERAL ? acls.literal : acls.prefixed;
}

function countPrefix(acls: TypedAcls, length: number, difference: number): void {
  const count = (acls.countByPrefixLength.get(length) ?? 0) + difference;
  if (count === 0) acls.countByPrefixLength.delete(length);
  else acls.countByPrefixLength.set(length, count);
}

/**
 * Yields the prefixes of `name` that a PREFIXED ACL could have as its pattern: one prefix for each pattern length that
 * occurs among those ACLs.
 */
function* prefixesOf({ countByPrefixLength }: TypedAcls, name: string): Iterable<string> {
  for (const length of countByPrefixLength.keys()) {
    if (length <= name.length) yield name.slice(0, length);
  }
}

/** Returns the operations that the ACL allows or denies, including implied ones, as a bit mask. */
function impliedOperations({ operation, permissionType }: AclImage): number {
  if (operation === AclOperation.ALL) return ALL_OPERATIONS;
  // A record from a later version may have an operation that this version never checks.
  if (isUnknownOperation(operation)) return 0;
  const own = 1 << operation;
  if (permissionType !== AclPermissionType.ALLOW) return own;
  if (IMPLIES_DESCRIBE.has(operation)) return own | (1 << DESCRIBE);
  return operation === ALTER_CONFIGS ? own | (1 << DESCRIBE_CONFIGS) : own;
}
