/**
 * The changes between two states of an image. `replay` collects them, and the broker reacts to them. A delta only
 * identifies what changed; the new state is in the image.
 *
 * A topic that was created and deleted within one delta does not appear in it after `finishDelta`.
 */
import type { Uuid } from '../../../base/uuid.ts';

export type DeletedTopic = {
  readonly topicId: Uuid;
  readonly name: string;
  readonly partitionCount: number;
};

export type ChangedPartition = { readonly topicId: Uuid; readonly partitionIndex: number };

export type ChangedConfigs = { readonly resourceType: number; readonly resourceName: string };

export type MetadataDelta = {
  createdTopics: Uuid[];
  deletedTopics: DeletedTopic[];
  /** New and changed partitions, including those added to existing topics, in log order and without duplicates. */
  changedPartitions: ChangedPartition[];
  /** The resources whose configs changed, without duplicates. Deleted topics that had configs are included. */
  changedConfigs: ChangedConfigs[];
  /** Brokers that registered, changed or unregistered. */
  changedBrokers: number[];
  controllersChanged: boolean;
  featuresChanged: boolean;
  producerIdsChanged: boolean;
  clientQuotasChanged: boolean;
  scramChanged: boolean;
  /** Ids of ACLs that were added or removed, or both. */
  changedAcls: Uuid[];
  delegationTokensChanged: boolean;
  /**
   * True if the caller will not read the delta, so changes to topics, partitions, configs and ACLs are not collected.
   * This saves memory when a large image is loaded.
   */
  readonly isDiscarded: boolean;
  /**
   * The keys (`topicId:index`, `type:name`) of the entries in `changedPartitions` and `changedConfigs`, used to avoid
   * duplicates.
   */
  readonly seen: Set<string>;
};

export type MetadataDeltaView = {
  readonly createdTopics: readonly Uuid[];
  readonly deletedTopics: readonly DeletedTopic[];
  readonly changedPartitions: readonly ChangedPartition[];
  readonly changedConfigs: readonly ChangedConfigs[];
  readonly changedBrokers: readonly number[];
  readonly controllersChanged: boolean;
  readonly featuresChanged: boolean;
  readonly producerIdsChanged: boolean;
  readonly clientQuotasChanged: boolean;
  readonly scramChanged: boolean;
  readonly changedAcls: readonly Uuid[];
  readonly delegationTokensChanged: boolean;
};

export function newMetadataDelta(isDiscarded: boolean = false): MetadataDelta {
  return {
    createdTopics: [],
    deletedTopics: [],
    changedPartitions: [],
    changedConfigs: [],
    changedBrokers: [],
    controllersChanged: false,
    featuresChanged: false,
    producerIdsChanged: false,
    clientQuotasChanged: false,
    scramChanged: false,
    changedAcls: [],
    delegationTokensChanged: false,
    isDiscarded,
    seen: new Set(),
  };
}

export function isEmptyDelta(delta: MetadataDeltaView): boolean {
  return (
    delta.createdTopics.length === 0 &&
    delta.deletedTopics.length === 0 &&
    delta.changedPartitions.length === 0 &&
    delta.changedConfigs.length === 0 &&
    delta.changedBrokers.length === 0 &&
    delta.changedAcls.length === 0 &&
    !delta.controllersChanged &&
    !delta.featuresChanged &&
    !delta.producerIdsChanged &&
    !delta.clientQuotasChanged &&
    !delta.scramChanged &&
    !delta.delegationTokensChanged
  );
}

export function noteChangedPartition(delta: MetadataDelta, topicId: Uuid, index: number): void {
  if (delta.isDiscarded) return;
  const key = `${topicId}:${index}`;
  if (delta.seen.has(key)) return;
  delta.seen.add(key);
  delta.changedPartitions.push({ topicId, partitionIndex: index });
}

export function noteChangedConfigs(delta: MetadataDelta, type: number, name: string): void {
  if (delta.isDiscarded) return;
  const key = `${type}:${name}`;
  if (delta.seen.has(key)) return;
  delta.seen.add(key);
  delta.changedConfigs.push({ resourceType: type, resourceName: name });
}

export function noteChangedBroker(delta: MetadataDelta, brokerId: number): void {
  if (!delta.changedBrokers.includes(brokerId)) delta.changedBrokers.push(brokerId);
}

export function noteChangedAcl(delta: MetadataDelta, id: Uuid): void {
  if (!delta.isDiscarded) delta.changedAcls.push(id);
}

export function noteCreatedTopic(delta: MetadataDelta, topicId: Uuid): void {
  if (!delta.isDiscarded) delta.createdTopics.push(topicId);
}

export function noteDeletedTopic(delta: MetadataDelta, topic: DeletedTopic): void {
  if (!delta.isDiscarded) delta.deletedTopics.push(topic);
}

/** Removes the earlier changes of deleted topics. Call it after the last record, before the delta's topics are read. */
export function finishDelta(delta: MetadataDelta): void {
  if (delta.deletedTopics.length === 0) return;
  const created = new Set(delta.createdTopics);
  const deleted = new Set(delta.deletedTopics.map(({ topicId }) => topicId));
  delta.changedPartitions = delta.changedPartitions.filter(({ topicId }) => !deleted.has(topicId));
  delta.createdTopics = delta.createdTopics.filter((topicId) => !deleted.has(topicId));
  delta.deletedTopics = delta.deletedTopics.filter(({ topicId }) => !created.has(topicId));
}
