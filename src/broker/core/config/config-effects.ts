/** Warnings about unknown configs and configs without effect, logged at startup and when configs change. */

import { excerpt } from '../../../base/text/excerpt.ts';
import { javaTrim } from '../../../base/text/java-trim.ts';
import { nearestWord } from '../../../base/text/nearest-word.ts';
import {
  type ConfigDefinition,
  type ConfigSet,
  configDefinitions,
  findBrokerDefinition,
} from '../../../protocol/config/config-definitions.ts';
import {
  ConfigError,
  defaultConfigValue,
  parseConfigValue,
} from '../../../protocol/config/config-value.ts';
import { ConfigResourceType } from '../../../protocol/config/resource-type.ts';
import { definitionsIn, type KafkaRelease } from '../../../protocol/kafka-release.ts';
import { topicNameError } from '../topic-names.ts';
import { assignorNames, TOPOLOGY_PLUGIN, TOPOLOGY_PLUGIN_CONFIG } from './assignor-names.ts';
import type { KafkaConfig } from './kafka-config.ts';
import { KEEPS_RECORDS } from './topic-config.ts';

const SET_BY_RESOURCE_TYPE: { readonly [resourceType: number]: ConfigSet } = {
  [ConfigResourceType.TOPIC]: 'topic',
  [ConfigResourceType.CLIENT_METRICS]: 'client-metrics',
  [ConfigResourceType.GROUP]: 'group',
};

/**
 * The maximum edit distance at which a known config is suggested for an unknown one. Config names are long and similar,
 * so a greater distance usually means a different config, such as a ZooKeeper one.
 */
const TYPOS_MAX = 3;

const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name';

/**
 * Returns the warning for an unknown config key. If one of `names` (by default, all node configs) is similar, the
 * warning suggests it. `place` says where the key was set.
 */
export function unknownConfigText(
  key: string,
  place?: string,
  names: readonly string[] = nodeConfigNames(),
): string {
  const nearest = nearestWord(key, names, TYPOS_MAX);
  const from = place === undefined ? '' : ` (from ${place})`;
  return `unknown config ${excerpt(key)} is ignored${from}${nearest === null ? '' : `: did you mean ${nearest}?`}`;
}

function nodeConfigNames(): string[] {
  return [...configDefinitions('broker').keys(), ...configDefinitions('odradek').keys()];
}

/** Returns one warning that lists all static configs without effect, and one for each unknown group plug-in. */
export function configWarnings(config: KafkaConfig): string[] {
  const idle = findIneffectiveConfigs(ConfigResourceType.BROKER, config.staticProperties);
  const ofPlugins = pluginWarnings(config);
  return idle.size === 0 ? ofPlugins : [ineffectiveConfigsText(idle), ...ofPlugins];
}

function pluginWarnings(config: KafkaConfig): string[] {
  const warnings = config
    .list('group.consumer.assignors')
    .filter((name) => assignorNames([name]).length === 0)
    .map(
      (name) =>
        `group.consumer.assignors: ${name} is ignored, because only uniform and range are supported`,
    );
  const plugin = config.text(TOPOLOGY_PLUGIN_CONFIG);
  if (plugin && plugin !== TOPOLOGY_PLUGIN)
    warnings.push(
      `${TOPOLOGY_PLUGIN_CONFIG}: ${plugin} is ignored, because only ${TOPOLOGY_PLUGIN} is supported`,
    );
  return warnings;
}

/** Returns a resource's configs that have no effect, each with the reason. Configs set to their default are skipped. */
export function findIneffectiveConfigs(
  resourceType: number,
  values: ReadonlyMap<string, string>,
  release: KafkaRelease | null = null,
): Map<string, string> {
  const reasonByName = new Map<string, string>();
  for (const [name, text] of values) {
    const definition = findDefinition(resourceType, name, release);
    if (definition?.effect !== 'nothing') continue;
    if (text.trim() === defaultConfigValue(definition).text) continue;
    reasonByName.set(name, definition.reason);
  }
  return reasonByName;
}

/**
 * Returns the stored configs of a resource that this release cannot apply, or that need a higher feature level. Each comes
 * with the reason. A broker reports its own invalid values when it applies them.
 */
export function findUnusableConfigs(
  resourceType: number,
  values: ReadonlyMap<string, string>,
  hasDeadLetterQueues: boolean,
  release: KafkaRelease | null = null,
): Map<string, string> {
  const textByName = new Map<string, string>();
  const isGroup = resourceType === ConfigResourceType.GROUP;
  const deadLetterTopic = isGroup ? javaTrim(values.get(DEAD_LETTER_TOPIC) ?? '') : '';
  if (deadLetterTopic !== '') {
    const reason = hasDeadLetterQueues
      ? topicNameError(deadLetterTopic)
      : 'it needs share.version 2, so records are archived without dead letters';
    if (reason !== null) textByName.set(DEAD_LETTER_TOPIC, reason);
  }
  for (const [name, text] of values) {
    const definition = findDefinition(resourceType, name, release);
    try {
      if (definition === undefined) textByName.set(name, 'this release does not know it');
      else if (resourceType !== ConfigResourceType.BROKER) parseConfigValue(definition, text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      const keeps = resourceType === ConfigResourceType.TOPIC && KEEPS_RECORDS.has(name);
      const advice = keeps
        ? 'It deletes no records until you set a valid value'
        : 'Set a valid value, or delete it';
      textByName.set(name, `${error.message.replace(/\.$/, '')}. ${advice}`);
    }
  }
  return textByName;
}

/** Returns the name of a config resource's type for a message, such as `topic`. */
export function resourceKindOf(resourceType: number): string {
  return SET_BY_RESOURCE_TYPE[resourceType] ?? 'broker';
}

function findDefinition(
  resourceType: number,
  name: string,
  release: KafkaRelease | null,
): ConfigDefinition | undefined {
  const set = SET_BY_RESOURCE_TYPE[resourceType];
  return set === undefined ? findBrokerDefinition(name) : definitionsIn(release, set).get(name);
}

/** Formats the warning as `configs without effect: a, b (reason); c (reason)`. */
export function ineffectiveConfigsText(reasonByName: ReadonlyMap<string, string>): string {
  const namesByReason = new Map<string, string[]>();
  for (const [name, reason] of reasonByName) {
    namesByReason.set(reason, [...(namesByReason.get(reason) ?? []), name]);
  }
  const parts = [...namesByReason].map(([reason, names]) => `${names.join(', ')} (${reason})`);
  return `configs without effect: ${parts.join('; ')}`;
}
