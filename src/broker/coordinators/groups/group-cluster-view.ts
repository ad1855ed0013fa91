/**
 * The group coordinators' view of the cluster: this broker's current image, and the hash of each topic that a group
 * uses, cached until the topic changes.
 */
import type { Uuid } from '../../../base/uuid.ts';
import { AclOperation, ResourceType } from '../../../protocol/acl.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { exceededBound } from '../../core/config/config-validation.ts';
import type { ClusterView, TopicFacts } from '../../core/group/cluster-view.ts';
import { topicHash } from '../../core/group/metadata-hash.ts';
import type { MetadataDeltaView } from '../../core/metadata/delta.ts';
import { configsOf, type MetadataImageView } from '../../core/metadata/image.ts';
import type { NodeView } from '../../node/node-view.ts';
import type { Access } from '../../security/authorization/access.ts';

type Bound = NonNullable<ReturnType<typeof exceededBound>>;
type TopicImage = ReturnType<MetadataImageView['topicsById']['get']>;

export class GroupClusterView implements ClusterView {
  private readonly node: NodeView;
  private readonly access: Access;
  private readonly hashById: Map<Uuid, bigint>;
  /** The out-of-bounds group config values that have already been logged. */
  private readonly loggedValues: Map<string, number>;
  /** The cached list of topic names, shared by all groups. Null if it must be rebuilt. */
  private names: readonly string[] | null;

  constructor(node: NodeView, access: Access) {
    this.node = node;
    this.access = access;
    this.hashById = new Map();
    this.loggedValues = new Map();
    this.names = null;
  }

  onDelta(delta: MetadataDeltaView): void {
    if (delta.createdTopics.length + delta.deletedTopics.length > 0) this.names = null;
    for (const { topicId } of delta.deletedTopics) this.hashById.delete(topicId);
    for (const { topicId } of delta.changedPartitions) this.hashById.delete(topicId);
    // Topic hashes include racks, and a broker may have restarted in another rack.
    if (delta.changedBrokers.length > 0) this.hashById.clear();
  }

  get version(): number {
    return this.node.image.metadataOffset;
  }

  findTopicByName(name: string): TopicFacts | undefined {
    return factsOf(this.node.image.topicsByName.get(name));
  }

  findTopicById(topicId: Uuid): TopicFacts | undefined {
    return factsOf(this.node.image.topicsById.get(topicId));
  }

  topicNames(): readonly string[] {
    this.names ??= [...this.node.image.topicsByName.keys()];
    return this.names;
  }

  mayDescribe(
    { principal, clientHost }: { principal: string; clientHost: string },
    topic: string,
  ): boolean {
    const { authorizer } = this.access;
    if (authorizer === null) return true;
    // A member's host has a leading slash, as Java formats addresses (java-address.ts).
    const host = clientHost.slice(1);
    return authorizer.allows(principal, host, AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /**
   * Returns a group's integer config value, or undefined if it is not set or invalid. The value is clamped to this
   * broker's bounds, because the controller that accepted it may have had different bounds (GroupConfig.evaluate).
   */
  findGroupConfig(groupId: string, name: string): number | undefined {
    const { image, config } = this.node;
    const text = configsOf(image, ConfigResourceType.GROUP, groupId).get(name);
    const value = text === undefined ? Number.NaN : Number(text);
    // The value was validated when it was set, but a metadata log from another source can contain anything.
    if (!Number.isInteger(value) || value < 0) return undefined;
    const bound = exceededBound(name, value, config);
    if (bound === null) return value;
    this.warnOfBound(groupId, name, value, bound);
    return bound.value;
  }

  findGroupListConfig(groupId: string, name: string): readonly string[] | undefined {
    const text = configsOf(this.node.image, ConfigResourceType.GROUP, groupId).get(name);
    return text?.split(',').flatMap((entry) => entry.trim() || []);
  }

  private warnOfBound(groupId: string, name: string, value: number, bound: Bound): void {
    const key = `${name} of ${groupId}`;
    if (this.loggedValues.get(key) === value) return;
    this.loggedValues.set(key, value);
    this.node.logger.warn(
      `group config ${name}=${value} violates ${bound.name}; using ${bound.value} instead`,
      { groupId },
    );
  }

  findTopicHash(name: string): bigint | undefined {
    const { image } = this.node;
    const topic = image.topicsByName.get(name);
    if (topic === undefined) return undefined;
    const { topicId, partitions } = topic;
    let hash = this.hashById.get(topicId);
    if (hash === undefined) {
      const racksOf = (partition: number): string[] => {
        const racks: string[] = [];
        for (const brokerId of partitions[partition]!.replicas) {
          const rack = image.brokers.get(brokerId)?.rack ?? null;
          if (rack !== null) racks.push(rack);
        }
        return racks;
      };
      hash = topicHash({ name, topicId, partitionCount: partitions.length, racksOf });
      this.hashById.set(topicId, hash);
    }
    return hash;
  }
}

function factsOf(topic: TopicImage): TopicFacts | undefined {
  return (
    topic && {
      name: topic.name,
      topicId: topic.topicId,
      partitionCount: topic.partitions.length,
    }
  );
}
