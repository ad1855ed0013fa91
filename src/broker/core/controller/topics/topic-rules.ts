/** The configs and features that govern leader election for a topic. */

import { ConfigResourceType } from '../../../../protocol/config/resource-type.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { ELIGIBLE_LEADER_REPLICAS_FEATURE } from '../../metadata/features.ts';
import { configsOf, type MetadataImageView, type TopicView } from '../../metadata/image.ts';
import { MIN_INSYNC_REPLICAS } from '../configs/config-rules.ts';

const UNCLEAN_LEADER_ELECTION = 'unclean.leader.election.enable';

export function isElrEnabled(image: MetadataImageView): boolean {
  return (image.features.get(ELIGIBLE_LEADER_REPLICAS_FEATURE) ?? 0) > 0;
}

/** Returns the topic's `min.insync.replicas`, capped at its replication factor. */
export function effectiveMinIsr(
  image: MetadataImageView,
  config: KafkaConfig,
  topic: TopicView,
): number {
  const own = configsOf(image, ConfigResourceType.TOPIC, topic.name).get(MIN_INSYNC_REPLICAS);
  const minIsr = own === undefined ? config.int(MIN_INSYNC_REPLICAS) : Number(own);
  return Math.min(minIsr, topic.partitions[0]!.replicas.length);
}

export function mayElectUncleanly(
  image: MetadataImageView,
  config: KafkaConfig,
  topicName: string,
): boolean {
  const own = configsOf(image, ConfigResourceType.TOPIC, topicName).get(UNCLEAN_LEADER_ELECTION);
  // Like Java's Boolean.parseBoolean: case is ignored, and surrounding spaces make the value false.
  return own === undefined ? config.boolean(UNCLEAN_LEADER_ELECTION) : /^true$/i.test(own);
}
