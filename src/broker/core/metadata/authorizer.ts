/**
 * Authorization with the ACLs of the committed image (org.apache.kafka.metadata.authorizer.StandardAuthorizer). Super
 * users are allowed everything, even before the ACLs are loaded.
 */
import {
  type AclOperation,
  operationName,
  patternTypeName,
  permissionTypeName,
  type ResourceType,
  resourceTypeName,
} from '../../../protocol/acl.ts';
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from '../config/kafka-config.ts';
import { joinsLoopbacks } from '../config/loopback.ts';
import { AclIndex } from './acl-index.ts';
import type { MetadataDeltaView } from './delta.ts';
import type { AclImage, MetadataImageView } from './image.ts';

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
const CLASS_KEY = 'authorizer.class.name';
const SUPER_USERS_KEY = 'super.users';
const ALLOW_EVERYONE_KEY = 'allow.everyone.if.no.acl.found';
const EVERY_OPERATION = -1;

export class StandardAuthorizer {
  /** True once all ACLs that were committed when this node started have been loaded. */
  isLoaded: boolean;
  private readonly superUsers: ReadonlySet<string>;
  private readonly index: AclIndex;

  /**
   * Creates an authorizer without ACLs. `allowsEveryone` is `allow.everyone.if.no.acl.found`: whether resources without
   * any ACL are open to all.
   */
  constructor(
    superUsers: ReadonlySet<string>,
    allowsEveryone: boolean,
    areLoopbacksJoined: boolean,
  ) {
    this.isLoaded = false;
    this.superUsers = superUsers;
    this.index = new AclIndex(allowsEveryone, areLoopbacksJoined);
  }

  onMetadataDelta(image: MetadataImageView, delta: MetadataDeltaView): void {
    for (const id of delta.changedAcls) this.index.set(id, image.acls.get(id));
  }

  /** Returns the allowed operations on a resource as a bit mask. */
  allowedOperations(principal: string, host: string, type: ResourceType, name: string): number {
    if (this.superUsers.has(principal)) return EVERY_OPERATION;
    return this.isLoaded ? this.index.allowedOperations(principal, host, type, name) : 0;
  }

  allows(
    principal: string,
    host: string,
    operation: AclOperation,
    type: ResourceType,
    name: string,
  ): boolean {
    return (this.allowedOperations(principal, host, type, name) & (1 << operation)) !== 0;
  }

  /** Returns whether the operation is allowed on at least one possible resource of the type. */
  allowsSome(
    principal: string,
    host: string,
    operation: AclOperation,
    type: ResourceType,
  ): boolean {
    if (this.superUsers.has(principal)) return true;
    return this.isLoaded && this.index.allowsSome(principal, host, operation, type);
  }

  /** Returns the reason for a denial. ACLs are formatted as in Apache Kafka's authorizer log. */
  explainDenial(
    principal: string,
    host: string,
    operation: AclOperation,
    type: ResourceType,
    name: string,
  ): string {
    if (!this.isLoaded) return 'the ACLs are not loaded yet, and the principal is not a super user';
    const acl = this.index.findDecisive(principal, host, operation, type, name);
    return acl === null ? 'DefaultDeny' : `MatchingAcl(acl=${describeAcl(acl)})`;
  }
}

/**
 * Returns the configured authorizer, or null if there is none. Throws a `ConfigError` for a class other than
 * StandardAuthorizer, or for a config with which Apache Kafka would not start.
 */
export function newAuthorizer(config: KafkaConfig): StandardAuthorizer | null {
  const className = config.string(CLASS_KEY).trim();
  if (className === '') return null;
  if (className !== STANDARD_AUTHORIZER) {
    const message = `${CLASS_KEY}=${className}: only ${STANDARD_AUTHORIZER} is supported`;
    throw new ConfigError(CLASS_KEY, className, message, STANDARD_AUTHORIZER);
  }
  const { staticProperties } = config;
  const allowsEveryone = staticProperties.get(ALLOW_EVERYONE_KEY)?.trim().toLowerCase() === 'true';
  return new StandardAuthorizer(
    superUsersOf(staticProperties),
    allowsEveryone,
    joinsLoopbacks(config),
  );
}

function superUsersOf(properties: ReadonlyMap<string, string>): Set<string> {
  const text = properties.get(SUPER_USERS_KEY) ?? '';
  const principals = text.split(';').map((part) => part.trim());
  const superUsers = new Set(principals.filter((part) => part !== ''));
  for (const principal of superUsers) {
    if (principal.includes(':')) continue;
    const message = `expected a string in format principalType:principalName but got ${principal}`;
    throw new ConfigError(SUPER_USERS_KEY, text, message, 'principals, separated by semicolons');
  }
  return superUsers;
}

function describeAcl(acl: AclImage): string {
  const { resourceName, principal, host } = acl;
  return (
    `StandardAcl[resourceType=${resourceTypeName(acl.resourceType)}, ` +
    `resourceName=${resourceName}, patternType=${patternTypeName(acl.patternType)}, ` +
    `principal=${principal}, host=${host}, operation=${operationName(acl.operation)}, ` +
    `permissionType=${permissionTypeName(acl.permissionType)}]`
  );
}
