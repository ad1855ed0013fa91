/**
 * Computes the delta between two images without the records in between. A replica that fell too far behind receives a
 * snapshot instead of the log, and must react to it as if it had replayed the records.
 */
import { hasSameEntries } from '../../../base/collections/equality.ts';
import type { MetadataDelta } from './delta.ts';
import {
  newMetadataDelta,
  noteChangedAcl,
  noteChangedBroker,
  noteChangedConfigs,
  noteChangedPartition,
  noteCreatedTopic,
  noteDeletedTopic,
} from './delta.ts';
import type { ConfigResourceView, MetadataImageView, TopicView } from './image.ts';

/**
 * Returns the changes from image `before` to image `after`. The boolean `…Changed` flags are always set, without a
 * comparison, because the broker can cheaply reread the parts of the image that they cover.
 */
export function metadataDeltaBetween(
  before: MetadataImageView,
  after: MetadataImageView,
): MetadataDelta {
  const delta = newMetadataDelta();
  noteTopics(before, after, delta);
  noteConfigs(before.configs, after.configs, delta);
  noteConfigs(after.configs, before.configs, delta);
  for (const brokerId of before.brokers.keys()) noteChangedBroker(delta, brokerId);
  for (const brokerId of after.brokers.keys()) noteChangedBroker(delta, brokerId);
  // Comparing ids is enough, because ACLs are added and removed but never modified.
  for (const id of before.acls.keys()) if (!after.acls.has(id)) noteChangedAcl(delta, id);
  for (const id of after.acls.keys()) if (!before.acls.has(id)) noteChangedAcl(delta, id);
  delta.controllersChanged = true;
  delta.featuresChanged = true;
  delta.producerIdsChanged = true;
  delta.clientQuotasChanged = true;
  delta.scramChanged = true;
  delta.delegationTokensChanged = true;
  return delta;
}

function noteTopics(
  before: MetadataImageView,
  after: MetadataImageView,
  delta: MetadataDelta,
): void {
  for (const { topicId, name, partitions } of before.topicsById.values()) {
    if (after.topicsById.has(topicId)) continue;
    noteDeletedTopic(delta, { topicId, name, partitionCount: partitions.length });
  }
  for (const topic of after.topicsById.values()) {
    const old = before.topicsById.get(topic.topicId);
    if (old === undefined) noteCreatedTopic(delta, topic.topicId);
    notePartitions(old, topic, delta);
  }
}

function notePartitions(old: TopicView | undefined, topic: TopicView, delta: MetadataDelta): void {
  topic.partitions.forEach((partition, i) => {
    const was = old?.partitions[i];
    const isSame =
      was !== undefined &&
      was.partitionEpoch === partition.partitionEpoch &&
      was.leaderEpoch === partition.leaderEpoch;
    if (!isSame) noteChangedPartition(delta, topic.topicId, i);
  });
}

/** Adds to `delta` each resource of `one` whose configs are missing or different in `other`. */
function noteConfigs(
  one: ReadonlyMap<string, ConfigResourceView>,
  other: ReadonlyMap<string, ConfigResourceView>,
  delta: MetadataDelta,
): void {
  for (const [key, { resourceType, resourceName, values }] of one) {
    const otherValues = other.get(key)?.values;
    const isSame = otherValues !== undefined && hasSameEntries(values, otherValues);
    if (!isSame) noteChangedConfigs(delta, resourceType, resourceName);
  }
}
