/**
 * Builds the DescribeConfigs entries of a resource: value, source and synonyms, formatted as by Apache Kafka
 * (kafka.server.ConfigHelper). The values of passwords and unknown configs are never returned.
 */

import {
  type ConfigDefinition,
  configDefinitions,
  findBrokerDefinition,
  listenerConfigBaseName,
} from '../../../protocol/config/config-definitions.ts';
import { ConfigSource } from '../../../protocol/config/config-source.ts';
import {
  ConfigError,
  defaultConfigValue,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import { TASK_ASSIGNOR } from './assignor-names.ts';
import type { KafkaConfig } from './kafka-config.ts';
import {
  brokerConfigByTopicConfig,
  effectiveTopicValues,
  isUnlisted,
  parseTopicOverride,
} from './topic-config.ts';

/** The wire id of each config type (DescribeConfigsResponse.ConfigType). */
const CONFIG_TYPE_IDS: { readonly [type: string]: number } = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

export type ConfigSynonym = {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
};

/** One config entry of a DescribeConfigsResponse, without its documentation. */
export type ConfigDescription = {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly configSource: number;
  readonly isSensitive: boolean;
  readonly configType: number;
  /** The config's synonyms, highest precedence first. */
  readonly synonyms: readonly ConfigSynonym[];
};

type Overrides = ReadonlyMap<string, string>;

/** The names of the configs to describe; null for all. */
export type ConfigNames = readonly string[] | null;

function isWanted(names: ConfigNames, name: string): boolean {
  return names === null || names.includes(name);
}

/** Returns whether to hide a value. A config without a definition counts as sensitive, because it could be a secret. */
function isSensitive(definition: ConfigDefinition | undefined): boolean {
  return definition === undefined || definition.type === 'PASSWORD';
}

function describe(
  name: string,
  definition: ConfigDefinition | undefined,
  value: string | null,
  readOnly: boolean,
  synonyms: readonly ConfigSynonym[],
): ConfigDescription {
  const hidden = isSensitive(definition);
  return {
    name,
    value: hidden ? null : value,
    readOnly,
    configSource: synonyms[0]?.source ?? ConfigSource.DEFAULT_CONFIG,
    isSensitive: hidden,
    configType: definition === undefined ? 0 : CONFIG_TYPE_IDS[definition.type]!,
    synonyms: hidden ? synonyms.map((synonym) => ({ ...synonym, value: null })) : synonyms,
  };
}

export function describeTopicConfigs(
  overrides: Overrides,
  broker: KafkaConfig,
  names: ConfigNames,
): ConfigDescription[] {
  const values = effectiveTopicValues(overrides, broker);
  const described: ConfigDescription[] = [];
  for (const definition of broker.definitions('topic').values()) {
    const { name } = definition;
    if (!isWanted(names, name)) continue;
    const own = overrides.get(name);
    const isOwn = own !== undefined && parseTopicOverride(definition, own) !== null;
    if (!isOwn && isUnlisted(definition, broker)) continue;
    const brokerName = brokerConfigByTopicConfig.get(name);
    const synonyms = brokerName === undefined ? [] : brokerSynonyms(broker, brokerName);
    // Apache Kafka prints its internal config as it was written.
    const value = isOwn && name === 'internal.segment.bytes' ? own : values.get(name)!.text;
    if (isOwn) {
      synonyms.unshift({ name, value, source: ConfigSource.DYNAMIC_TOPIC_CONFIG });
    }
    described.push(describe(name, definition, value, false, synonyms));
  }
  return described;
}

/** Returns a config's synonyms, highest precedence first (DynamicBrokerConfig.brokerConfigSynonyms). */
function synonymNames(name: string): readonly string[] {
  for (const family of SYNONYM_FAMILIES) {
    if (family.includes(name)) return family;
  }
  if (name === 'log.flush.interval.ms') return [name, 'log.flush.scheduler.interval.ms'];
  const baseName = listenerConfigBaseName(name);
  return baseName === null ? [name] : [name, baseName];
}

const SYNONYM_FAMILIES: readonly (readonly string[])[] = [
  ['log.roll.ms', 'log.roll.hours'],
  ['log.roll.jitter.ms', 'log.roll.jitter.hours'],
  ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
];

function brokerSynonyms(broker: KafkaConfig, name: string): ConfigSynonym[] {
  const found: ConfigSynonym[] = [];
  const names = synonymNames(name);
  const layers: readonly (readonly [number, Overrides])[] = [
    [ConfigSource.DYNAMIC_BROKER_CONFIG, broker.dynamicForBroker],
    [ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, broker.dynamicDefaults],
    [ConfigSource.STATIC_BROKER_CONFIG, broker.staticProperties],
  ];
  for (const [source, values] of layers) {
    for (const synonym of names) {
      const value = values.get(synonym);
      if (value !== undefined) found.push({ name: synonym, value, source });
    }
  }
  for (const synonym of names) {
    const value = broker.definitions('broker').get(synonym)?.defaultValue ?? null;
    if (value !== null) {
      found.push({ name: synonym, value, source: ConfigSource.DEFAULT_CONFIG });
    }
  }
  // As in Apache Kafka, drop the synonyms that precede the first entry with the requested name.
  const first = found.findIndex((synonym) => synonym.name === name);
  return first < 0 ? [] : found.slice(first);
}

/**
 * Describes all of this broker's Kafka configs, and any unknown configs that were set on it. `odradek.*` configs are
 * included only if they were set dynamically, because an Apache Kafka broker in the same cluster lists those too.
 */
export function describeBrokerConfigs(
  broker: KafkaConfig,
  names: ConfigNames,
): ConfigDescription[] {
  const described: ConfigDescription[] = [];
  const isSet = (name: string): boolean => broker.isSet(name);
  for (const definition of configDefinitions('broker').values()) {
    const { name } = definition;
    if (!isWanted(names, name)) continue;
    if ((definition.internal || definition.dynamicOnly) && !isSet(name)) continue;
    described.push(describeBrokerConfig(broker, name, broker.text(name)));
  }
  const own = configDefinitions('odradek');
  const given = new Map([
    ...[...broker.staticProperties].filter(([name]) => !own.has(name)),
    ...broker.dynamicDefaults,
    ...broker.dynamicForBroker,
  ]);
  for (const [name, text] of given) {
    if (configDefinitions('broker').has(name) || !isWanted(names, name)) continue;
    described.push(describeBrokerConfig(broker, name, text));
  }
  return described;
}

/** Describes the cluster-wide dynamic defaults, which are the broker resource with an empty name. */
export function describeDefaultBrokerConfigs(
  dynamicDefaults: Overrides,
  names: ConfigNames,
): ConfigDescription[] {
  const described: ConfigDescription[] = [];
  for (const [name, value] of dynamicDefaults) {
    if (!isWanted(names, name)) continue;
    const definition = findBrokerDefinition(name);
    const synonym = { name, value, source: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG };
    described.push(describe(name, definition, value, isReadOnly(name), [synonym]));
  }
  return described;
}

function isReadOnly(name: string): boolean {
  const definition =
    configDefinitions('broker').get(name) ?? configDefinitions('odradek').get(name);
  return (definition?.updateMode ?? 'readOnly') === 'readOnly';
}

function describeBrokerConfig(
  broker: KafkaConfig,
  name: string,
  text: string | null,
): ConfigDescription {
  const definition = findBrokerDefinition(name);
  return describe(name, definition, text, isReadOnly(name), brokerSynonyms(broker, name));
}

export function describeGroupConfigs(
  overrides: Overrides,
  broker: KafkaConfig,
  names: ConfigNames,
): ConfigDescription[] {
  const described: ConfigDescription[] = [];
  for (const definition of configDefinitions('group').values()) {
    const { name } = definition;
    if (!isWanted(names, name)) continue;
    const isAssignor = name === 'streams.assignor.name';
    const brokerName = isAssignor ? 'group.streams.assignors' : `group.${name}`;
    const own = overrides.get(name);
    // An internal config is listed only if the group or the broker sets it.
    if (definition.internal && own === undefined && !broker.isSet(brokerName)) continue;
    const hasBrokerConfig = configDefinitions('broker').has(brokerName);
    const synonyms: ConfigSynonym[] = hasBrokerConfig
      ? brokerSynonyms(broker, brokerName)
      : [{ name, value: definition.defaultValue, source: ConfigSource.DEFAULT_CONFIG }];
    const ofBroker = hasBrokerConfig ? broker.text(brokerName) : definition.defaultValue;
    const inherited = isAssignor ? TASK_ASSIGNOR : ofBroker;
    // Apache Kafka prints an internal config as it was written.
    const ownText = own === undefined || definition.internal ? own : textOf(definition, own);
    const value = ownText === undefined ? inherited : ownText;
    if (own !== undefined) synonyms.unshift({ name, value, source: ConfigSource.GROUP_CONFIG });
    described.push(describe(name, definition, value, false, synonyms));
  }
  return described;
}

export function describeClientMetricsConfigs(
  overrides: Overrides,
  names: ConfigNames,
): ConfigDescription[] {
  const described: ConfigDescription[] = [];
  for (const definition of configDefinitions('client-metrics').values()) {
    const { name } = definition;
    if (!isWanted(names, name)) continue;
    const own = overrides.get(name);
    const source = ConfigSource.CLIENT_METRICS_CONFIG;
    const value = own === undefined ? defaultConfigValue(definition).text : textOf(definition, own);
    const synonyms = own === undefined ? [] : [{ name, value, source }];
    described.push(describe(name, definition, value, false, synonyms));
  }
  return described;
}

/** Returns the value as Kafka prints it, or unchanged if a newer broker stored a value that this one cannot parse. */
function textOf(definition: ConfigDefinition, text: string): string | null {
  try {
    return parseConfigValue(definition, text).text;
  } catch (error) {
    if (error instanceof ConfigError) return text;
    throw error;
  }
}
