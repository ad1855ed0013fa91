/** The `topic.creation.*` rules of a source connector (KIP-158). */
import { matchesAnyPattern } from '../../../base/text/java-regex/java-regex.ts';
import { defineConfig, setting } from '../../data/config.ts';
import { type Properties, propertiesWithPrefix, type StorageTopic } from './worker-settings.ts';

const PREFIX = 'topic.creation.';

const groupDefinition = defineConfig({
  include: setting.list({ default: [] }),
  exclude: setting.list({ default: [] }),
  partitions: setting.int({ default: -1 }),
  'replication.factor': setting.short({ default: -1 }),
});

/**
 * Returns a function that gives the settings with which a missing topic is created, or null if the connector has no
 * rules. The first group that matches a topic applies, and inherits what it does not set from the group `default`.
 */
export function topicCreationRules(config: Properties): ((name: string) => StorageTopic) | null {
  const defaults = propertiesWithPrefix(config, `${PREFIX}default.`);
  if (defaults.size === 0) return null;
  defaults.delete('include');
  defaults.delete('exclude');
  const names = (config.get(`${PREFIX}groups`) ?? '').split(',').map((name) => name.trim());
  const groups = names
    .filter((name) => name !== '' && name !== 'default')
    .map((name) =>
      parseGroup(new Map([...defaults, ...propertiesWithPrefix(config, `${PREFIX}${name}.`)])),
    );
  const fallback = parseGroup(defaults);
  return (name) => ({ name, ...(groups.find(({ matches }) => matches(name)) ?? fallback).topic });
}

type Group = {
  readonly matches: (name: string) => boolean;
  readonly topic: Omit<StorageTopic, 'name'>;
};

function parseGroup(properties: Properties): Group {
  const group = groupDefinition.parse(Object.fromEntries(properties));
  const isIncluded = matchesAnyPattern(group.include);
  const isExcluded = matchesAnyPattern(group.exclude);
  const configs = new Map(
    [...properties].filter(([name]) => !Object.hasOwn(groupDefinition.settings, name)),
  );
  return {
    matches: (name) => isIncluded(name) && !isExcluded(name),
    topic: {
      partitions: group.partitions,
      replicationFactor: group['replication.factor'],
      configs,
    },
  };
}
