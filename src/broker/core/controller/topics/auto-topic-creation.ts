/**
 * Topics that brokers create automatically (AutoTopicCreationManager): the coordinators' internal topics with the
 * configs that they need, and any other topic with the cluster's defaults.
 *
 * Departure from Apache Kafka, which does not create internal topics until there are three brokers: unless their
 * replication factor is configured, it is capped at the number of brokers, and replicas are added as brokers join. So a
 * single node works without configuration, and an early client cannot leave a cluster with one replica permanently.
 * Strict mode has no such cap.
 */
import {
  GROUP_METADATA_TOPIC_NAME,
  REMOTE_LOG_METADATA_TOPIC_NAME,
  SHARE_GROUP_STATE_TOPIC_NAME,
  TRANSACTION_STATE_TOPIC_NAME,
} from '../../../../base/internal-topics.ts';
import type { AlterPartitionReassignmentsRequest } from '../../../../protocol/generated/alter-partition-reassignments.ts';
import type { CreateTopicsRequestCreatableTopic } from '../../../../protocol/generated/create-topics.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import { metadataTopicSettings, usesTieredStorage } from '../../config/tiered-storage-config.ts';
import type { TopicView } from '../../metadata/image.ts';

type Reassignment = AlterPartitionReassignmentsRequest['topics'][number];
type Configs = CreateTopicsRequestCreatableTopic['configs'];

const REMOTE_METADATA_REPLICAS = 3;
const REPLICATION_FACTORS: ReadonlyMap<string, string> = new Map([
  [GROUP_METADATA_TOPIC_NAME, 'offsets.topic.replication.factor'],
  [TRANSACTION_STATE_TOPIC_NAME, 'transaction.state.log.replication.factor'],
]);

/**
 * Returns the reassignment that brings an internal topic, created while there were too few brokers, up to its default
 * replication factor. Returns null if no replica can be added. Call it only while the topic has no reassignment in
 * progress.
 *
 * `brokerIds` lists the brokers that can host a replica now. Preferred leaders are spread over all of them.
 */
export function missingReplicas(
  topic: TopicView,
  config: KafkaConfig,
  brokerIds: readonly number[],
): Reassignment | null {
  const factor = Math.min(growingFactor(topic.name, config), brokerIds.length);
  if (factor === 0) return null;
  const partitions = topic.partitions.flatMap(({ replicas }, partitionIndex) => {
    if (replicas.length >= factor) return [];
    const others = brokerIds.filter((id) => !replicas.includes(id));
    const first = partitionIndex % others.length;
    const added = [...others.slice(first), ...others.slice(0, first)];
    const all = [...replicas, ...added].slice(0, factor);
    const leader = partitionIndex % factor;
    return [{ partitionIndex, replicas: [...all.slice(leader), ...all.slice(0, leader)] }];
  });
  return partitions.length === 0 ? null : { name: topic.name, partitions };
}

/** Returns the replication factor up to which replicas are added to a topic, or 0 if none are. */
function growingFactor(topic: string, config: KafkaConfig): number {
  if (topic === REMOTE_LOG_METADATA_TOPIC_NAME) {
    return !config.differsIn('internalReplicas') ||
      metadataTopicSettings(config).replicationFactor !== null
      ? 0
      : REMOTE_METADATA_REPLICAS;
  }
  const key = REPLICATION_FACTORS.get(topic);
  return key === undefined || isExact(config, key) ? 0 : config.int(key);
}

/** Returns whether any partition of the topic is being reassigned. */
export function hasReassignment({ partitions }: TopicView): boolean {
  return partitions.some((it) => it.addingReplicas.length + it.removingReplicas.length > 0);
}

/**
 * Returns the CreateTopics entry for an auto-created topic. `brokerCount` counts the brokers that can host a replica.
 */
export function autoTopic(
  name: string,
  config: KafkaConfig,
  brokerCount: number,
): CreateTopicsRequestCreatableTopic {
  switch (name) {
    case GROUP_METADATA_TOPIC_NAME:
      return internalTopic(name, config, brokerCount, 'offsets.topic', [
        { name: 'compression.type', value: 'producer' },
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'segment.bytes', value: config.text('offsets.topic.segment.bytes') },
      ]);
    case TRANSACTION_STATE_TOPIC_NAME: {
      const prefix = 'transaction.state.log';
      return internalTopic(name, config, brokerCount, prefix, [
        { name: 'compression.type', value: 'uncompressed' },
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'min.insync.replicas', value: minIsr(config, prefix) },
        { name: 'unclean.leader.election.enable', value: 'false' },
        { name: 'segment.bytes', value: config.text(`${prefix}.segment.bytes`) },
      ]);
    }
    case SHARE_GROUP_STATE_TOPIC_NAME: {
      const prefix = 'share.coordinator.state.topic';
      return internalTopic(name, config, brokerCount, prefix, [
        { name: 'cleanup.policy', value: 'delete' },
        { name: 'compression.type', value: 'producer' },
        { name: 'segment.bytes', value: config.text(`${prefix}.segment.bytes`) },
        { name: 'min.insync.replicas', value: minIsr(config, prefix) },
        { name: 'retention.ms', value: '-1' },
      ]);
    }
    default:
      if (name === REMOTE_LOG_METADATA_TOPIC_NAME && usesTieredStorage(config))
        return remoteMetadataTopic(config, brokerCount);
      // Values that this broker does not set are sent as -1, so that the controller applies its own defaults.
      return {
        name,
        numPartitions: valueIfSet(config, 'num.partitions'),
        replicationFactor: valueIfSet(config, 'default.replication.factor'),
        assignments: [],
        configs: [],
      };
  }
}

function remoteMetadataTopic(
  config: KafkaConfig,
  brokerCount: number,
): CreateTopicsRequestCreatableTopic {
  const settings = metadataTopicSettings(config);
  const available = config.differsIn('internalReplicas') ? Math.max(1, brokerCount) : Infinity;
  return {
    name: REMOTE_LOG_METADATA_TOPIC_NAME,
    numPartitions: settings.numPartitions,
    replicationFactor: settings.replicationFactor ?? Math.min(REMOTE_METADATA_REPLICAS, available),
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'delete' },
      { name: 'retention.ms', value: String(settings.retentionMs) },
      { name: 'retention.bytes', value: '-1' },
      {
        name: 'min.insync.replicas',
        value: String(settings.minIsr ?? (config.isStandalone ? 1 : 2)),
      },
      { name: 'remote.storage.enable', value: 'false' },
    ],
  };
}

function valueIfSet(config: KafkaConfig, name: string): number {
  return config.isSet(name) ? config.int(name) : -1;
}

function internalTopic(
  name: string,
  config: KafkaConfig,
  brokerCount: number,
  prefix: string,
  configs: Configs,
): CreateTopicsRequestCreatableTopic {
  const numPartitions = config.int(`${prefix}.num.partitions`);
  const replicationFactor = atMostBrokers(config, `${prefix}.replication.factor`, brokerCount);
  return { name, numPartitions, replicationFactor, assignments: [], configs };
}

/**
 * Returns `min.insync.replicas` for an internal topic. The effective value is capped at the replica count, so the
 * default is safe for a topic that starts with fewer replicas and still applies when it gets more.
 */
function minIsr(config: KafkaConfig, prefix: string): string {
  const name = `${prefix}.min.isr`;
  return config.isSet(name) || !config.isStandalone ? String(config.int(name)) : '1';
}

function atMostBrokers(config: KafkaConfig, name: string, brokerCount: number): number {
  const value = config.int(name);
  return isExact(config, name) ? value : Math.max(1, Math.min(value, brokerCount));
}

/** Returns whether a replication factor applies as it is, however few brokers there are. */
function isExact(config: KafkaConfig, name: string): boolean {
  return !config.differsIn('internalReplicas') || config.isSet(name);
}
