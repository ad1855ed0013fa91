/**
 * The effective configs of a newly created topic, each with its source
 * (KafkaConfigSchema.resolveEffectiveTopicConfigs). A broker config in hours or minutes counts here as the source of
 * the topic's millisecond config, whereas DescribeConfigs does not report it. Other values keep their spelling.
 */

import { ConfigSource } from '../../../../protocol/config/config-source.ts';
import type { ParsedConfig } from '../../../../protocol/config/config-value.ts';
import type { KafkaConfig } from '../../config/kafka-config.ts';
import {
  brokerConfigByTopicConfig,
  effectiveTopicValues,
  isUnlisted,
} from '../../config/topic-config.ts';

export type EffectiveConfig = {
  readonly name: string;
  readonly value: string | null;
  readonly source: number;
};

/** Returns the topic's effective configs, sorted by name. */
export function effectiveTopicConfigs(
  config: KafkaConfig,
  overrides: ReadonlyMap<string, string>,
): EffectiveConfig[] {
  const parsed = effectiveTopicValues(overrides, config);
  const entries: EffectiveConfig[] = [];
  for (const [name, definition] of config.definitions('topic')) {
    const value = overrides.get(name);
    if (value !== undefined) {
      entries.push({ name, value, source: ConfigSource.DYNAMIC_TOPIC_CONFIG });
    } else if (!isUnlisted(definition, config)) {
      entries.push(inherited(config, name, parsed));
    }
  }
  return entries;
}

const SYNONYMS: ReadonlyMap<string, readonly string[]> = new Map([
  ['log.roll.ms', ['log.roll.ms', 'log.roll.hours']],
  ['log.roll.jitter.ms', ['log.roll.jitter.ms', 'log.roll.jitter.hours']],
  ['log.retention.ms', ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours']],
  ['log.flush.interval.ms', ['log.flush.interval.ms', 'log.flush.scheduler.interval.ms']],
]);

function inherited(
  config: KafkaConfig,
  name: string,
  parsed: ReadonlyMap<string, ParsedConfig>,
): EffectiveConfig {
  const brokerName = brokerConfigByTopicConfig.get(name) ?? '';
  const names = SYNONYMS.get(brokerName) ?? [brokerName];
  const layers = [
    [ConfigSource.DYNAMIC_BROKER_CONFIG, config.dynamicForBroker],
    [ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG, config.dynamicDefaults],
    [ConfigSource.STATIC_BROKER_CONFIG, config.staticProperties],
  ] as const;
  const [source, values] = layers.find(([, values]) => names.some((it) => values.has(it))) ?? [
    ConfigSource.DEFAULT_CONFIG,
  ];
  return { name, value: values?.get(brokerName) ?? parsed.get(name)?.text ?? null, source };
}
