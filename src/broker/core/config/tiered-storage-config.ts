/** The part of the tiered storage configs (KIP-405) that a broker reads before it loads the code for tiering. */
import { ConfigError } from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from './kafka-config.ts';

export const STORAGE_MANAGER_KEY = 'remote.log.storage.manager.class.name';
/** The plug-in whose configs and objects Odradek implements, and its backends. */
export const AIVEN_CLASSES = {
  manager: 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
  directory: 'io.aiven.kafka.tieredstorage.storage.filesystem.FileSystemStorage',
  s3: 'io.aiven.kafka.tieredstorage.storage.s3.S3Storage',
} as const;

export type MetadataTopicSettings = {
  readonly numPartitions: number;
  /** Null if it is not set. */
  readonly replicationFactor: number | null;
  readonly minIsr: number | null;
  readonly retentionMs: number;
};

export function usesTieredStorage(config: KafkaConfig): boolean {
  const hasPlugin = config.nullableString(STORAGE_MANAGER_KEY) !== null;
  return config.isBroker && hasPlugin && config.boolean('remote.log.storage.system.enable');
}

/** Returns the settings with which `__remote_log_metadata` is created. Throws a `ConfigError`. */
export function metadataTopicSettings(config: KafkaConfig): MetadataTopicSettings {
  const prefix = `${config.string('remote.log.metadata.manager.impl.prefix')}remote.log.metadata.topic.`;
  return {
    numPartitions: pluginInteger(config, `${prefix}num.partitions`, 1) ?? 50,
    replicationFactor: pluginInteger(config, `${prefix}replication.factor`, 1),
    minIsr: pluginInteger(config, `${prefix}min.isr`, 1),
    retentionMs: pluginInteger(config, `${prefix}retention.ms`, -1) ?? -1,
  };
}

/** Returns a plug-in's integer config, which has no definition, or null if it is not set. Throws a `ConfigError`. */
export function pluginInteger(config: KafkaConfig, key: string, min: number): number | null {
  const text = config.staticProperties.get(key)?.trim();
  if (text === undefined) return null;
  if (/^-?\d+$/.test(text) && Number(text) >= min) return Number(text);
  const valid = `an integer of at least ${min}`;
  throw new ConfigError(key, text, `invalid value "${text}" for ${key}: expected ${valid}`, valid);
}
