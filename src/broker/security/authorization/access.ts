/**
 * The authorization checks that handlers make: may this connection's principal perform an operation on a resource?
 * Without an authorizer everything is allowed, at the cost of one null check. Denials are logged (`denial-log.ts`).
 *
 * A "quiet" check does not log a denial. It is for resources that the client did not name, as when a list is filtered,
 * and for permissions that would be sufficient but are not required.
 */
import type { BrokerLogger } from '../../../base/logger.ts';
import { AclOperation, CLUSTER_NAME, ResourceType } from '../../../protocol/acl.ts';
import {
  CLUSTER_OPERATIONS,
  GROUP_OPERATIONS,
  TOPIC_OPERATIONS,
} from '../../../protocol/authorized-operations.ts';
import type { Requester } from '../../connections/request-context.ts';
import type { StandardAuthorizer } from '../../core/metadata/authorizer.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import type { MetadataImageView } from '../../core/metadata/image.ts';
import { DenialLog, type RecentDenial } from './denial-log.ts';

export class Access {
  /** The authorizer. Null if authorization is disabled. */
  readonly authorizer: StandardAuthorizer | null;
  private readonly clock: { readonly nowMs: number };
  private readonly denials: DenialLog;

  constructor(
    authorizer: StandardAuthorizer | null,
    clock: { readonly nowMs: number },
    logger: BrokerLogger,
  ) {
    this.authorizer = authorizer;
    this.clock = clock;
    this.denials = new DenialLog(logger);
  }

  /** Whether an authorizer is configured. */
  get isEnabled(): boolean {
    return this.authorizer !== null;
  }

  /** Returns the denials since the ACLs last changed. */
  recentDenials(): IterableIterator<RecentDenial> {
    return this.denials.values();
  }

  /**
   * Whether the ACLs have been loaded from the metadata log. Before that, a denied operation may still turn out to be
   * allowed.
   */
  get isLoaded(): boolean {
    return this.authorizer === null || this.authorizer.isLoaded;
  }

  /** Marks the ACLs as loaded. Called when the committed image has caught up. */
  onLoaded(): void {
    if (this.authorizer !== null) this.authorizer.isLoaded = true;
  }

  onMetadataDelta(image: MetadataImageView, delta: MetadataDeltaView): void {
    if (delta.changedAcls.length === 0) return;
    this.authorizer?.onMetadataDelta(image, delta);
    this.denials.forget();
  }

  // --- checks on one named resource ---

  isAllowedOnTopic(requester: Requester, operation: AclOperation, topic: string): boolean {
    return this.isAllowed(requester, operation, ResourceType.TOPIC, topic);
  }

  isAllowedOnGroup(requester: Requester, operation: AclOperation, groupId: string): boolean {
    return this.isAllowed(requester, operation, ResourceType.GROUP, groupId);
  }

  isAllowedOnTransactionalId(
    requester: Requester,
    operation: AclOperation,
    transactionalId: string,
  ): boolean {
    return this.isAllowed(requester, operation, ResourceType.TRANSACTIONAL_ID, transactionalId);
  }

  isAllowedOnCluster(requester: Requester, operation: AclOperation): boolean {
    return this.isAllowed(requester, operation, ResourceType.CLUSTER, CLUSTER_NAME);
  }

  /**
   * Returns whether CREATE_TOKENS or DESCRIBE_TOKENS is allowed on the delegation tokens of the principal `user`
   * (KIP-373).
   */
  isAllowedOnUser(requester: Requester, operation: AclOperation, user: string): boolean {
    return this.isAllowed(requester, operation, ResourceType.USER, user);
  }

  isQuietlyAllowedOnUser(requester: Requester, operation: AclOperation, user: string): boolean {
    return this.isQuietlyAllowed(requester, operation, ResourceType.USER, user);
  }

  isQuietlyAllowedOnToken(requester: Requester, operation: AclOperation, tokenId: string): boolean {
    return this.isQuietlyAllowed(requester, operation, ResourceType.DELEGATION_TOKEN, tokenId);
  }

  isQuietlyAllowedOnTopic(requester: Requester, operation: AclOperation, topic: string): boolean {
    return this.isQuietlyAllowed(requester, operation, ResourceType.TOPIC, topic);
  }

  isQuietlyAllowedOnGroup(requester: Requester, operation: AclOperation, groupId: string): boolean {
    return this.isQuietlyAllowed(requester, operation, ResourceType.GROUP, groupId);
  }

  isQuietlyAllowedOnTransactionalId(
    requester: Requester,
    operation: AclOperation,
    transactionalId: string,
  ): boolean {
    const type = ResourceType.TRANSACTIONAL_ID;
    return this.isQuietlyAllowed(requester, operation, type, transactionalId);
  }

  isQuietlyAllowedOnCluster(requester: Requester, operation: AclOperation): boolean {
    return this.isQuietlyAllowed(requester, operation, ResourceType.CLUSTER, CLUSTER_NAME);
  }

  // --- checks on many resources ---

  /** Returns the topics on which the operation is allowed. */
  filterTopics(
    requester: Requester,
    operation: AclOperation,
    topics: Iterable<string>,
  ): Set<string> {
    const isAllowed = (it: string): boolean => this.isAllowedOnTopic(requester, operation, it);
    return new Set([...topics].filter(isAllowed));
  }

  filterTopicsQuietly(
    requester: Requester,
    operation: AclOperation,
    topics: Iterable<string>,
  ): Set<string> {
    const isAllowed = (it: string): boolean =>
      this.isQuietlyAllowedOnTopic(requester, operation, it);
    return new Set([...topics].filter(isAllowed));
  }

  /** Returns whether the operation could be allowed on at least one resource of the type. */
  isAllowedOnSome(requester: Requester, operation: AclOperation, type: ResourceType): boolean {
    const { authorizer } = this;
    if (authorizer === null || requester.isOwnNode) return true;
    return authorizer.allowsSome(requester.principal, requester.host, operation, type);
  }

  // --- authorized operations (KIP-430) ---

  allowedGroupOperations(requester: Requester, groupId: string): number {
    return this.allowedOperations(requester, GROUP_OPERATIONS, ResourceType.GROUP, groupId);
  }

  allowedTopicOperations(requester: Requester, topic: string): number {
    return this.allowedOperations(requester, TOPIC_OPERATIONS, ResourceType.TOPIC, topic);
  }

  /** Returns the bit field of allowed cluster operations, or 0 if the principal may not describe the cluster. */
  allowedClusterOperations(requester: Requester): number {
    if (!this.isAllowedOnCluster(requester, AclOperation.DESCRIBE)) return 0;
    const type = ResourceType.CLUSTER;
    return this.allowedOperations(requester, CLUSTER_OPERATIONS, type, CLUSTER_NAME);
  }

  /** Returns the allowed subset of `operations`, the bit field of all operations of the resource type. */
  private allowedOperations(
    requester: Requester,
    operations: number,
    type: ResourceType,
    name: string,
  ): number {
    const { authorizer } = this;
    if (authorizer === null || requester.isOwnNode) return operations;
    const { principal, host } = requester;
    return operations & authorizer.allowedOperations(principal, host, type, name);
  }

  private isAllowed(
    requester: Requester,
    operation: AclOperation,
    type: ResourceType,
    name: string,
  ): boolean {
    if (this.isQuietlyAllowed(requester, operation, type, name)) return true;
    const { authorizer, denials, clock } = this;
    const { principal, host } = requester;
    denials.note(
      { requester, operation, type, name },
      clock.nowMs,
      () => authorizer?.explainDenial(principal, host, operation, type, name) ?? '',
    );
    return false;
  }

  private isQuietlyAllowed(
    requester: Requester,
    operation: AclOperation,
    type: ResourceType,
    name: string,
  ): boolean {
    const { authorizer } = this;
    if (authorizer === null || requester.isOwnNode) return true;
    return authorizer.allows(requester.principal, requester.host, operation, type, name);
  }
}
