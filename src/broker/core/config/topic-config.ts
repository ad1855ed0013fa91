/**
 * Topic configs: the broker configs that supply their defaults, and the typed view that the log and the handlers read
 * (org.apache.kafka.storage.internals.log.LogConfig, ServerTopicConfigSynonyms).
 */
import { assert } from '../../../base/assert.ts';
import {
  type ConfigDefinition,
  configDefinitions,
} from '../../../protocol/config/config-definitions.ts';
import {
  ConfigError,
  type ConfigValue,
  defaultConfigValue,
  type ParsedConfig,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import type { KafkaConfig } from './kafka-config.ts';

/** `compression.type`: a codec, `uncompressed`, or `producer` to keep the producer's codec. */
export type TopicCompression = 'uncompressed' | 'zstd' | 'lz4' | 'snappy' | 'gzip' | 'producer';

export type TopicConfig = {
  readonly cleanupCompact: boolean;
  readonly cleanupDelete: boolean;
  readonly compressionType: TopicCompression;
  readonly compressionGzipLevel: number;
  readonly compressionLz4Level: number;
  readonly compressionZstdLevel: number;
  readonly deleteRetentionMs: number;
  readonly fileDeleteDelayMs: number;
  readonly flushMessages: number;
  readonly flushMs: number;
  readonly followerReplicationThrottledReplicas: ReadonlySet<string>;
  readonly indexIntervalBytes: number;
  readonly leaderReplicationThrottledReplicas: ReadonlySet<string>;
  readonly localRetentionBytes: number;
  readonly localRetentionMs: number;
  readonly maxCompactionLagMs: number;
  /** `max.decompressed.message.bytes`, or null if neither the topic nor the broker sets it. */
  readonly maxDecompressedMessageBytes: number | null;
  readonly maxMessageBytes: number;
  /** `message.downconversion.enable`, which only releases before 4.0 have. */
  readonly messageDownconversionEnable: boolean;
  readonly messageTimestampAfterMaxMs: number;
  readonly messageTimestampBeforeMaxMs: number;
  readonly messageTimestampType: 'CreateTime' | 'LogAppendTime';
  readonly minCleanableDirtyRatio: number;
  readonly minCompactionLagMs: number;
  readonly minInsyncReplicas: number;
  readonly preallocate: boolean;
  readonly remoteCopyLagBytes: number;
  readonly remoteCopyLagMs: number;
  readonly remoteLogCopyDisable: boolean;
  readonly remoteLogDeleteOnDisable: boolean;
  readonly remoteStorageEnable: boolean;
  /** `retention.bytes`; -1 if unlimited. */
  readonly retentionBytes: number;
  /** `retention.ms`; -1 if unlimited. */
  readonly retentionMs: number;
  /** `segment.bytes`, or `internal.segment.bytes` if it is set, which lets tests use segments smaller than 1 MiB. */
  readonly segmentBytes: number;
  readonly segmentIndexBytes: number;
  readonly segmentJitterMs: number;
  readonly segmentMs: number;
  readonly uncleanLeaderElectionEnable: boolean;
};

/**
 * The broker config that supplies each topic config's default (ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS). Topic
 * configs that are not listed use the default in their own definition.
 */
export const brokerConfigByTopicConfig: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', 'log.cleanup.policy'],
  ['compression.gzip.level', 'compression.gzip.level'],
  ['compression.lz4.level', 'compression.lz4.level'],
  ['compression.type', 'compression.type'],
  ['compression.zstd.level', 'compression.zstd.level'],
  ['delete.retention.ms', 'log.cleaner.delete.retention.ms'],
  ['file.delete.delay.ms', 'log.segment.delete.delay.ms'],
  ['flush.messages', 'log.flush.interval.messages'],
  ['flush.ms', 'log.flush.interval.ms'],
  ['index.interval.bytes', 'log.index.interval.bytes'],
  ['local.retention.bytes', 'log.local.retention.bytes'],
  ['local.retention.ms', 'log.local.retention.ms'],
  ['max.compaction.lag.ms', 'log.cleaner.max.compaction.lag.ms'],
  ['max.decompressed.message.bytes', 'max.decompressed.message.bytes'],
  ['max.message.bytes', 'message.max.bytes'],
  ['message.timestamp.after.max.ms', 'log.message.timestamp.after.max.ms'],
  ['message.timestamp.before.max.ms', 'log.message.timestamp.before.max.ms'],
  ['message.timestamp.type', 'log.message.timestamp.type'],
  ['min.cleanable.dirty.ratio', 'log.cleaner.min.cleanable.ratio'],
  ['min.compaction.lag.ms', 'log.cleaner.min.compaction.lag.ms'],
  ['min.insync.replicas', 'min.insync.replicas'],
  ['preallocate', 'log.preallocate'],
  ['remote.copy.lag.bytes', 'log.remote.copy.lag.bytes'],
  ['remote.copy.lag.ms', 'log.remote.copy.lag.ms'],
  ['retention.bytes', 'log.retention.bytes'],
  ['retention.ms', 'log.retention.ms'],
  ['segment.bytes', 'log.segment.bytes'],
  ['segment.index.bytes', 'log.index.size.max.bytes'],
  ['segment.jitter.ms', 'log.roll.jitter.ms'],
  ['segment.ms', 'log.roll.ms'],
  ['unclean.leader.election.enable', 'unclean.leader.election.enable'],
]);

const DIFFERENCE_MAX = 'message.timestamp.difference.max.ms';
/** Java's Long.MAX_VALUE as a double. */
const UNLIMITED_MS = 2 ** 63;
const DECOMPRESSED_MAX = 'max.decompressed.message.bytes';

/** Returns the value that a topic without an override has on this broker. */
export function topicConfigDefault(
  definition: ConfigDefinition,
  broker: KafkaConfig,
): ParsedConfig {
  switch (definition.name) {
    case 'retention.ms':
      return parsedNumber(broker.logRetentionMs, broker.text('log.retention.ms'));
    case 'segment.ms':
      return parsedNumber(broker.logRollMs, broker.text('log.roll.ms'));
    case 'segment.jitter.ms':
      return parsedNumber(broker.logRollJitterMs, broker.text('log.roll.jitter.ms'));
    case 'flush.ms': {
      const text = broker.text('log.flush.interval.ms');
      const scheduler = broker.text('log.flush.scheduler.interval.ms');
      return { value: broker.logFlushIntervalMs, text: text ?? scheduler };
    }
    default: {
      const brokerConfig = brokerConfigByTopicConfig.get(definition.name);
      if (brokerConfig === undefined) return defaultConfigValue(definition);
      return { value: broker.findValue(brokerConfig), text: broker.text(brokerConfig) };
    }
  }
}

/**
 * Returns a numeric config value together with its text. The text is `exactText`, which keeps all digits above 2^53, if
 * that represents `value`. Otherwise, such as for a value converted from hours, the text is `value` in decimal.
 */
function parsedNumber(value: number, exactText: string | null): ParsedConfig {
  const isExact = exactText !== null && Number(exactText) === value;
  return { value, text: isExact ? exactText : String(value) };
}

/**
 * Returns a topic's effective configs: its overrides, with the broker's defaults for the rest. Another release may have
 * stored an override that this one does not know or accept. It is ignored, and `findUnusableConfigs` reports it.
 */
export function parseTopicConfig(
  overrides: ReadonlyMap<string, string>,
  broker: KafkaConfig,
): TopicConfig {
  const own = overrides.get(DECOMPRESSED_MAX);
  const definition = configDefinitions('topic').get(DECOMPRESSED_MAX)!;
  const isOwn = own !== undefined && parseTopicOverride(definition, own) !== null;
  return toTopicConfig(
    effectiveTopicValues(overrides, broker),
    isOwn || broker.isSet(DECOMPRESSED_MAX),
  );
}

/** Returns a topic's effective values by config name, including internal configs. */
export function effectiveTopicValues(
  overrides: ReadonlyMap<string, string>,
  broker: KafkaConfig,
): ReadonlyMap<string, ParsedConfig> {
  const parsedByName = new Map<string, ParsedConfig>();
  for (const definition of broker.definitions('topic').values()) {
    const text = overrides.get(definition.name);
    const own = text === undefined ? null : parseTopicOverride(definition, text);
    parsedByName.set(definition.name, own ?? topicConfigDefault(definition, broker));
  }
  return parsedByName;
}

/** The values that replace an invalid override, because the default could delete records that the override keeps. */
export const KEEPS_RECORDS: ReadonlyMap<string, string> = new Map([
  ['cleanup.policy', ''],
  ['retention.bytes', '-1'],
  ['retention.ms', '-1'],
]);

/** Returns the value that a stored override has on this broker, or null if the default applies instead. */
export function parseTopicOverride(
  definition: ConfigDefinition,
  text: string,
): ParsedConfig | null {
  try {
    return parseConfigValue(definition, text);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const substitute = KEEPS_RECORDS.get(definition.name);
    return substitute === undefined ? null : parseConfigValue(definition, substitute);
  }
}

/** A shared empty set, since nearly all topics have no throttled replicas. */
const NONE: ReadonlySet<string> = new Set();

function setOf(parts: readonly string[]): ReadonlySet<string> {
  return parts.length === 0 ? NONE : new Set(parts);
}

function toTopicConfig(
  parsedByName: ReadonlyMap<string, ParsedConfig>,
  isDecompressedMaxSet: boolean,
): TopicConfig {
  const value = (name: string): ConfigValue => parsedByName.get(name)!.value;
  const number = (name: string): number => {
    const found = value(name);
    assert(typeof found === 'number');
    return found;
  };
  const boolean = (name: string): boolean => value(name) === true;
  const list = (name: string): readonly string[] => value(name) as readonly string[];
  // Before 4.0, `difference` applies to each direction that has no limit of its own (KIP-937).
  const timestampLimitMs = (name: string): number =>
    number(
      number(name) >= UNLIMITED_MS && parsedByName.has(DIFFERENCE_MAX) ? DIFFERENCE_MAX : name,
    );
  const policies = list('cleanup.policy');
  return {
    cleanupCompact: policies.includes('compact'),
    cleanupDelete: policies.includes('delete'),
    compressionType: value('compression.type') as TopicCompression,
    compressionGzipLevel: number('compression.gzip.level'),
    compressionLz4Level: number('compression.lz4.level'),
    compressionZstdLevel: number('compression.zstd.level'),
    deleteRetentionMs: number('delete.retention.ms'),
    fileDeleteDelayMs: number('file.delete.delay.ms'),
    flushMessages: number('flush.messages'),
    flushMs: number('flush.ms'),
    followerReplicationThrottledReplicas: setOf(list('follower.replication.throttled.replicas')),
    indexIntervalBytes: number('index.interval.bytes'),
    leaderReplicationThrottledReplicas: setOf(list('leader.replication.throttled.replicas')),
    localRetentionBytes: number('local.retention.bytes'),
    localRetentionMs: number('local.retention.ms'),
    maxCompactionLagMs: number('max.compaction.lag.ms'),
    maxDecompressedMessageBytes: isDecompressedMaxSet ? number(DECOMPRESSED_MAX) : null,
    maxMessageBytes: number('max.message.bytes'),
    messageDownconversionEnable: parsedByName.get('message.downconversion.enable')?.value !== false,
    messageTimestampAfterMaxMs: timestampLimitMs('message.timestamp.after.max.ms'),
    messageTimestampBeforeMaxMs: timestampLimitMs('message.timestamp.before.max.ms'),
    messageTimestampType: value('message.timestamp.type') as 'CreateTime' | 'LogAppendTime',
    minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
    minCompactionLagMs: number('min.compaction.lag.ms'),
    minInsyncReplicas: number('min.insync.replicas'),
    preallocate: boolean('preallocate'),
    remoteCopyLagBytes: number('remote.copy.lag.bytes'),
    remoteCopyLagMs: number('remote.copy.lag.ms'),
    remoteLogCopyDisable: boolean('remote.log.copy.disable'),
    remoteLogDeleteOnDisable: boolean('remote.log.delete.on.disable'),
    remoteStorageEnable: boolean('remote.storage.enable'),
    retentionBytes: number('retention.bytes'),
    retentionMs: number('retention.ms'),
    segmentBytes: (value('internal.segment.bytes') as number | null) ?? number('segment.bytes'),
    segmentIndexBytes: number('segment.index.bytes'),
    segmentJitterMs: number('segment.jitter.ms'),
    segmentMs: number('segment.ms'),
    uncleanLeaderElectionEnable: boolean('unclean.leader.election.enable'),
  };
}

/** Whether a topic's description has the config only if the topic overrides it: it is internal, or too new for clients. */
export function isUnlisted({ name, internal }: ConfigDefinition, broker: KafkaConfig): boolean {
  return internal || broker.kafkaRelease?.laterTopicConfigs.has(name) === true;
}
