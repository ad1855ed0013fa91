/**
 * Validates dynamic config changes before they become records: topics (LogConfig), groups (GroupConfig), client metrics
 * (ClientMetricsConfigs) and brokers (DynamicBrokerConfig). The caller passes the complete set of overrides as it would
 * be after the change.
 */

import { parseList } from '../../../base/text/config-def.ts';
import { compileRe2 } from '../../../base/text/patterns/re2.ts';
import {
  type ConfigDefinition,
  configDefinitions,
  listenerConfigBaseName,
} from '../../../protocol/config/config-definitions.ts';
import {
  ConfigError,
  type ConfigValue,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import { ErrorCode } from '../../../protocol/error-codes.ts';
import { findBrokerDefinitionIn } from '../../../protocol/kafka-release.ts';
import { TASK_ASSIGNOR } from './assignor-names.ts';
import type { KafkaConfig } from './kafka-config.ts';
import { checkKeptListeners } from './listener-change.ts';
import { brokerConfigByTopicConfig, topicConfigDefault } from './topic-config.ts';

/**
 * The error code and message with which an invalid config change is rejected. The message is Apache Kafka's, and the
 * client receives it in the response.
 */
export type ConfigRejection = { readonly errorCode: ErrorCode; readonly error: string };

type Definitions = ReadonlyMap<string, ConfigDefinition>;
type Overrides = ReadonlyMap<string, string>;

const NONE: Overrides = new Map();

function invalidConfig(error: string): ConfigRejection {
  return { errorCode: ErrorCode.INVALID_CONFIG, error };
}

function invalidRequest(error: string): ConfigRejection {
  return { errorCode: ErrorCode.INVALID_REQUEST, error };
}

/** Runs `check` and converts a thrown `ConfigError` into a `ConfigRejection`. */
function rejectionOf(check: () => ConfigRejection | null): ConfigRejection | null {
  try {
    return check();
  } catch (error) {
    if (error instanceof ConfigError) return invalidConfig(error.reply);
    throw error;
  }
}

/** Parses the overrides. The caller must reject unknown names first. */
function parseAll(
  definitions: Definitions,
  overrides: Overrides,
): ReadonlyMap<string, ConfigValue> {
  const values = new Map<string, ConfigValue>();
  for (const [name, text] of overrides) {
    values.set(name, parseConfigValue(definitions.get(name)!, text).value);
  }
  return values;
}

function findUnknownName(definitions: Definitions, overrides: Overrides): string | undefined {
  for (const name of overrides.keys()) {
    if (!definitions.has(name)) return name;
  }
  return undefined;
}

/** Returns a config that the change sets although the release of `odradek.kafka.version` lacks it. */
function findLaterName(
  overrides: Overrides,
  existing: Overrides,
  broker: KafkaConfig,
): string | undefined {
  if (broker.boolean('odradek.later.topic.configs')) return undefined;
  for (const name of broker.kafkaRelease?.laterTopicConfigs ?? []) {
    if (overrides.has(name) && overrides.get(name) !== existing.get(name)) return name;
  }
  return undefined;
}

/**
 * Validates a topic's overrides and returns null if they are valid. `existing` holds the overrides before the change.
 */
export function validateTopicConfig(
  overrides: Overrides,
  broker: KafkaConfig,
  existing: Overrides = NONE,
): ConfigRejection | null {
  const unknown =
    findUnknownName(broker.definitions('topic'), overrides) ??
    findLaterName(overrides, existing, broker);
  if (unknown !== undefined) return invalidConfig(`Unknown topic config name: ${unknown}`);
  return rejectionOf(() => {
    const own = parseAll(broker.definitions('topic'), overrides);
    const value = (name: string): ConfigValue => {
      const definition = configDefinitions('topic').get(name)!;
      return own.has(name) ? own.get(name)! : topicConfigDefault(definition, broker).value;
    };
    const minLagMs = value('min.compaction.lag.ms') as number;
    const maxLagMs = value('max.compaction.lag.ms') as number;
    if (minLagMs > maxLagMs) {
      const lags = `min.compaction.lag.ms (${minLagMs}) > max.compaction.lag.ms (${maxLagMs})`;
      return invalidConfig(`conflict topic config setting ${lags}`);
    }
    return validateRemoteStorage(value, broker, existing);
  });
}

/** Checks the broker's defaults that a topic would inherit. A broker config can have a wider range than the topic's. */
export function validateInheritedConfigs(
  overrides: Overrides,
  broker: KafkaConfig,
): ConfigRejection | null {
  return rejectionOf(() => {
    for (const definition of broker.definitions('topic').values()) {
      const { name } = definition;
      if (overrides.has(name) || !broker.isSet(brokerConfigByTopicConfig.get(name) ?? '')) continue;
      const { text } = topicConfigDefault(definition, broker);
      if (text !== null) parseConfigValue(definition, text);
    }
    return null;
  });
}

function validateRemoteStorage(
  value: (name: string) => ConfigValue,
  broker: KafkaConfig,
  existing: Overrides,
): ConfigRejection | null {
  const isEnabled = value('remote.storage.enable') === true;
  const wasEnabled = existing.get('remote.storage.enable')?.trim().toLowerCase() === 'true';
  if (wasEnabled && !isEnabled && value('remote.log.delete.on.disable') !== true) {
    return invalidConfig(
      'It is invalid to disable remote storage without deleting remote data. If you want to keep ' +
        'the remote data and turn to read only, please set `remote.storage.enable=true,' +
        'remote.log.copy.disable=true`. If you want to disable remote storage and delete all ' +
        'remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`.',
    );
  }
  if (!isEnabled) return null;
  if (!broker.boolean('remote.log.storage.system.enable')) {
    return invalidConfig(
      'Tiered Storage functionality is disabled in the broker. Topic cannot be configured with ' +
        'remote log storage.',
    );
  }
  const policies = value('cleanup.policy') as readonly string[];
  if (policies.includes('compact')) {
    return invalidConfig(
      'Remote log storage only supports topics with cleanup.policy=delete or cleanup.policy being ' +
        'an empty list.',
    );
  }
  return (
    validateLocalRetention(value, 'bytes') ??
    validateLocalRetention(value, 'ms') ??
    validateCopyLag(value, 'bytes') ??
    validateCopyLag(value, 'ms') ??
    validateRetentionWithoutCopies(value, 'bytes') ??
    validateRetentionWithoutCopies(value, 'ms')
  );
}

function validateCopyLag(
  value: (name: string) => ConfigValue,
  unit: 'ms' | 'bytes',
): ConfigRejection | null {
  const lag = value(`remote.copy.lag.${unit}`) as number;
  const own = value(`local.retention.${unit}`);
  const local = (own === -2 ? value(`retention.${unit}`) : own) as number;
  if (local < 0 || lag <= local) return null;
  const most = `Value must not exceed local.retention.${unit} (effective value: ${local})`;
  return invalidConfig(`Invalid value ${lag} for configuration remote.copy.lag.${unit}: ${most}`);
}

function validateRetentionWithoutCopies(
  value: (name: string) => ConfigValue,
  unit: 'ms' | 'bytes',
): ConfigRejection | null {
  if (value('remote.log.copy.disable') !== true) return null;
  const local = value(`local.retention.${unit}`);
  if (local === -2 || local === value(`retention.${unit}`)) return null;
  return invalidConfig(
    `When \`remote.log.copy.disable\` is set to true, the \`local.retention.${unit}\` and ` +
      `\`retention.${unit}\` must be set to the identical value because there will be no more ` +
      'logs copied to the remote storage.',
  );
}

function validateLocalRetention(
  value: (name: string) => ConfigValue,
  unit: 'ms' | 'bytes',
): ConfigRejection | null {
  const total = value(`retention.${unit}`) as number;
  const local = value(`local.retention.${unit}`) as number;
  if (total === -1 || local === -2) return null;
  const start = `Invalid value ${local} for configuration local.retention.${unit}:`;
  if (local === -1) {
    const set = `Value must not be -1 as retention.${unit} value is set as ${total}.`;
    return invalidConfig(`${start} ${set}`);
  }
  if (local <= total) return null;
  const most = `Value must not be more than retention.${unit} property value: ${total}`;
  return invalidConfig(`${start} ${most}`);
}

/**
 * Validates a group's config overrides, and returns the error or null. A numeric value must be within the limits that
 * the broker configs set, such as `group.consumer.min.session.timeout.ms` and `group.consumer.max.session.timeout.ms`.
 */
export function validateGroupConfig(
  overrides: Overrides,
  broker: KafkaConfig,
): ConfigRejection | null {
  const unknown = findUnknownName(configDefinitions('group'), overrides);
  if (unknown !== undefined) return invalidConfig(`Unknown group config name: ${unknown}`);
  return rejectionOf(() => {
    const own = parseAll(configDefinitions('group'), overrides);
    for (const [name, value] of own) {
      if (typeof value !== 'number' || exceededBound(name, value, broker) === null) continue;
      return invalidConfig(`${name} must be ${rangeText(boundsOf(name, broker))}`);
    }
    const deadLetterTopic = 'errors.deadletterqueue.topic.name';
    if (String(own.get(deadLetterTopic)).startsWith('__'))
      return invalidConfig(`${deadLetterTopic}: DLQ topic name must not start with '__'`);
    return validateTaskAssignment(overrides) ?? validateGroupHeartbeats(own, broker);
  });
}

function validateTaskAssignment(overrides: Overrides): ConfigRejection | null {
  const tagsConfig = 'streams.rack.aware.assignment.tags';
  if (hasDuplicateEntries(overrides.get(tagsConfig) ?? ''))
    return invalidConfig(`${tagsConfig} must not contain duplicate tag keys.`);
  const assignor = overrides.get('streams.assignor.name')?.trim() ?? TASK_ASSIGNOR;
  if (assignor === TASK_ASSIGNOR) return null;
  return invalidConfig(
    `streams.assignor.name '${assignor}' is not a registered task assignor. Registered assignors are: [${TASK_ASSIGNOR}].`,
  );
}

/** Checks the text of a list config, because parsing removes duplicates. */
function hasDuplicateEntries(text: string): boolean {
  const entries = parseList(text.trim());
  return new Set(entries).size < entries.length;
}

/** A broker config that limits a group config. */
type Bound = { readonly name: string; readonly value: number };
type Bounds = { readonly min: Bound | null; readonly max: Bound | null };

/** Returns the broker's min or max config that a group config value violates, or null if the value is within bounds. */
export function exceededBound(name: string, value: number, broker: KafkaConfig): Bound | null {
  const { min, max } = boundsOf(name, broker);
  if (min !== null && value < min.value) return min;
  return max !== null && value > max.value ? max : null;
}

function boundsOf(groupConfig: string, broker: KafkaConfig): Bounds {
  const [kind, ...rest] = groupConfig.replace('.num.', '.').split('.');
  const find = (end: string): Bound | null => {
    const name = `group.${kind}.${end}.${rest.join('.')}`;
    return configDefinitions('broker').has(name) ? { name, value: broker.int(name) } : null;
  };
  return { min: find('min'), max: find('max') };
}

function rangeText({ min, max }: Bounds): string {
  if (min === null) return `less than or equal to ${max!.value}`;
  if (max === null) return `greater than or equal to ${min.value}`;
  return `in the range ${min.value} to ${max.value} inclusive.`;
}

function validateGroupHeartbeats(
  own: ReadonlyMap<string, ConfigValue>,
  broker: KafkaConfig,
): ConfigRejection | null {
  for (const kind of ['consumer', 'share', 'streams']) {
    const session = `${kind}.session.timeout.ms`;
    const heartbeat = `${kind}.heartbeat.interval.ms`;
    const sessionMs = (own.get(session) as number | undefined) ?? broker.int(`group.${session}`);
    const heartbeatMs =
      (own.get(heartbeat) as number | undefined) ?? broker.int(`group.${heartbeat}`);
    if (sessionMs <= heartbeatMs) {
      return invalidConfig(`${session} must be greater than ${heartbeat}`);
    }
  }
  return null;
}

const METRICS_INTERVAL_MS_MIN = 100;
const METRICS_INTERVAL_MS_MAX = 3_600_000;
const METRICS_MATCH_KEYS = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
];

export function validateClientMetricsConfig(
  subscriptionName: string,
  overrides: Overrides,
): ConfigRejection | null {
  if (subscriptionName === '') return invalidRequest("Subscription name can't be empty");
  const unknown = findUnknownName(configDefinitions('client-metrics'), overrides);
  if (unknown !== undefined) {
    return invalidRequest(`Unknown client metrics configuration: ${unknown}`);
  }
  return rejectionOf(() => {
    const own = parseAll(configDefinitions('client-metrics'), overrides);
    const intervalMs = own.get('interval.ms') as number | undefined;
    if (
      intervalMs !== undefined &&
      (intervalMs < METRICS_INTERVAL_MS_MIN || intervalMs > METRICS_INTERVAL_MS_MAX)
    ) {
      return invalidRequest(
        `Invalid value ${intervalMs} for interval.ms, interval must be between 100 and 3600000 (1 hour)`,
      );
    }
    for (const pattern of (own.get('match') as readonly string[] | undefined) ?? []) {
      if (!isMetricsMatch(pattern)) {
        return invalidConfig(`Illegal client matching pattern: ${pattern}`);
      }
    }
    return null;
  });
}

function isMetricsMatch(pattern: string): boolean {
  const parts = pattern.split('=');
  if (parts.length !== 2 || !METRICS_MATCH_KEYS.includes(parts[0]!.trim())) return false;
  return typeof compileRe2(parts[1]!.trim()) !== 'string';
}

/**
 * The listener configs that may also be set as cluster-wide defaults
 * (`DynamicBrokerConfig.CLUSTER_LEVEL_LISTENER_CONFIGS`).
 */
const CLUSTER_LEVEL_LISTENER_CONFIGS = [
  'max.connections',
  'max.connection.creation.rate',
  'num.network.threads',
];

/**
 * Validates dynamic broker configs, alone and together with this broker's current config. `perBroker` is true for a
 * change to one broker, and false for a change to the cluster-wide defaults.
 */
export function validateBrokerConfig(
  overrides: Overrides,
  perBroker: boolean,
  broker: KafkaConfig,
): ConfigRejection | null {
  const names = [...overrides.keys()];
  const definitions = configDefinitions('broker');
  const own = configDefinitions('odradek');
  const stored = perBroker ? broker.dynamicForBroker : broker.dynamicDefaults;
  const fixed = names.filter((name) => {
    // Reject a read-only `odradek.*` config only if it changes: an Apache Kafka controller may have stored it
    // unchecked, and that must not block other changes.
    if (own.get(name)?.updateMode === 'readOnly') return overrides.get(name) !== stored.get(name);
    return definitions.get(name)?.updateMode === 'readOnly';
  });
  if (fixed.length > 0) {
    return invalidConfig(`Cannot update these configs dynamically: [${fixed.join(', ')}]`);
  }
  const security = names.filter((name) => RECONFIGURABLE_SECURITY.has(name));
  if (security.length > 0) {
    const why =
      'These security configs can be dynamically updated only per-listener using the listener prefix';
    return invalidConfig(`${why}: [${security.join(', ')}]`);
  }
  return rejectionOf(() => {
    for (const [name, text] of overrides) {
      const definition = findBrokerDefinitionIn(broker.kafkaRelease, name);
      if (definition === undefined) continue;
      if (text !== stored.get(name) && repeatsEntry(definition, text)) {
        return invalidConfig(`Configuration '${name}' values must not be duplicated.`);
      }
      parseConfigValue(definition, text);
    }
    const local = names.filter((name) => isPerBrokerOnly(name));
    if (!perBroker && local.length > 0) {
      const why =
        'Cannot update these configs at default cluster level, broker id must be specified';
      return invalidConfig(`${why}: [${local.join(', ')}]`);
    }
    // `withDynamic` throws if the resulting config is invalid.
    const next = perBroker
      ? broker.withDynamic(broker.dynamicDefaults, overrides)
      : broker.withDynamic(overrides, broker.dynamicForBroker);
    checkKeptListeners(broker, next);
    const listener = fixedListenerOf([...names, ...stored.keys()], broker, next);
    if (listener !== undefined) {
      return invalidConfig(
        `Configs cannot be updated dynamically for existing listener ListenerName(${listener}), ` +
          'restart broker or create a new listener for update',
      );
    }
    return null;
  });
}

/** Apache Kafka rejects a repeated list entry in a dynamic broker config. A stored value may have one, and stays valid. */
function repeatsEntry({ name, type }: ConfigDefinition, text: string): boolean {
  return type === 'LIST' && name !== 'config.providers' && hasDuplicateEntries(text);
}

/** The `ssl.*` configs that can be changed dynamically, per listener (SslConfigs.RECONFIGURABLE_CONFIGS). */
const RECONFIGURABLE_SECURITY: ReadonlySet<string> = new Set([
  'ssl.key.password',
  'ssl.keystore.type',
  'ssl.keystore.location',
  'ssl.keystore.password',
  'ssl.keystore.certificate.chain',
  'ssl.keystore.key',
  'ssl.truststore.type',
  'ssl.truststore.location',
  'ssl.truststore.password',
  'ssl.truststore.certificates',
]);

/**
 * Returns the name of a listener that stays open although one of its configs among `names`, which is fixed while it is
 * open, is set or deleted. Returns undefined if there is none.
 */
function fixedListenerOf(
  names: readonly string[],
  now: KafkaConfig,
  next: KafkaConfig,
): string | undefined {
  const kept = now.listeners.filter(({ name }) => next.listeners.some((it) => it.name === name));
  for (const name of names) {
    const baseName = listenerConfigBaseName(name);
    if (baseName === null || now.textAsSet(name) === next.textAsSet(name)) continue;
    const mayChange =
      RECONFIGURABLE_SECURITY.has(baseName) || CLUSTER_LEVEL_LISTENER_CONFIGS.includes(baseName);
    const listener = kept.find((it) => name.startsWith(`listener.name.${it.name.toLowerCase()}.`));
    if (!mayChange && listener !== undefined) return listener.name;
  }
  return undefined;
}

function isPerBrokerOnly(name: string): boolean {
  const baseName = listenerConfigBaseName(name);
  if (baseName !== null) return !CLUSTER_LEVEL_LISTENER_CONFIGS.includes(baseName);
  return configDefinitions('broker').get(name)?.updateMode === 'perBroker';
}
