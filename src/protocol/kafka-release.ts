/** What a release of Apache Kafka offers to clients. A broker with `odradek.kafka.version` offers the same. */
import {
  type ConfigDefinition,
  type ConfigSet,
  type ConfigType,
  configDefinitions,
  findBrokerDefinition,
} from './config/config-definitions.ts';
import { ConfigError } from './config/config-value.ts';
import { KAFKA_RELEASE } from './generated/kafka-version.ts';
import { releaseConfigRows, releaseRows } from './generated/release-rows.ts';

export const KAFKA_VERSION_CONFIG = 'odradek.kafka.version';

/** Since 3.0, Kafka too accepts this topic config and ignores it (KIP-724). */
const FORMAT_CONFIG = 'message.format.version';

type Definitions = ReadonlyMap<string, ConfigDefinition>;

export type KafkaRelease = {
  /** The minor release, such as `3.6`. */
  readonly name: string;
  /** The versions of each API of a broker listener, by API key. */
  readonly versionsByApi: ReadonlyMap<number, readonly [min: number, max: number]>;
  /** The highest level of each feature that the release has. */
  readonly maxLevelByFeature: ReadonlyMap<string, number>;
  /** The topic configs that later releases have added. */
  readonly laterTopicConfigs: ReadonlySet<string>;
  /** Today's definitions, extended by the names, ranges and defaults with which the release accepts more. */
  readonly definitions: Readonly<Record<'topic' | 'broker', Definitions>>;
};

/** Returns the release for `3.6` or `3.6.2`. Throws a `ConfigError` for any other text, or an unknown release. */
export function parseKafkaRelease(text: string): KafkaRelease {
  const name = /^(\d+\.\d+)(?:\.\d+)?$/.exec(text)?.[1] ?? '';
  const row = releaseRows.get(name);
  if (row === undefined) {
    const valid = [...releaseRows.keys()].join(', ');
    const message = `unknown Kafka version "${text}": expected one of ${valid}`;
    throw new ConfigError(KAFKA_VERSION_CONFIG, text, message, valid);
  }
  const apis = [...row.matchAll(/(\d+):(\d+)-(\d+)/g)];
  const features = [...row.matchAll(/(\S+)=(\d+)/g)];
  const own = topicConfigsOf(row);
  const latest = topicConfigsOf(releaseRows.get(KAFKA_RELEASE)!);
  return {
    name,
    versionsByApi: new Map(
      apis.map(([, key, min, max]) => [Number(key), [Number(min), Number(max)]]),
    ),
    maxLevelByFeature: new Map(features.map(([, feature, level]) => [feature!, Number(level)])),
    laterTopicConfigs: new Set(latest.filter((config) => !own.includes(config))),
    definitions: {
      topic: widenDefinitions(name, 'topic'),
      broker: widenDefinitions(name, 'broker'),
    },
  };
}

export function isKafka3(release: KafkaRelease | null): boolean {
  return release?.name.startsWith('3.') === true;
}

/** Returns the config definitions that apply with `release`, or without the option if it is null. */
export function definitionsIn(release: KafkaRelease | null, set: ConfigSet): Definitions {
  const isWidened = release !== null && (set === 'topic' || set === 'broker');
  return isWidened ? release.definitions[set] : configDefinitions(set);
}

/** Like `findBrokerDefinition`, with the ranges and defaults of `release`. */
export function findBrokerDefinitionIn(
  release: KafkaRelease | null,
  name: string,
): ConfigDefinition | undefined {
  return release?.definitions.broker.get(name) ?? findBrokerDefinition(name);
}

/** Returns the latest release whose brokers serve an API version, such as `3.9` for Produce 2. */
export function findLastReleaseWith(apiKey: number, version: number): string | undefined {
  const versions = new RegExp(`(?:^| )${apiKey}:(\\d+)-(\\d+)`);
  return [...releaseRows].findLast(([, row]) => {
    const [, min, max] = versions.exec(row) ?? [];
    return version >= Number(min) && version <= Number(max);
  })?.[0];
}

function widenDefinitions(release: string, set: ConfigSet): Definitions {
  const definitions = new Map(configDefinitions(set));
  for (const row of releaseConfigRows) {
    const [releases = '', rowSet, name = '', type, defaultValue = null, validValues = ''] =
      row.split(/ \| ?/);
    if (rowSet !== set || !releases.split(' ').includes(release)) continue;
    const known = definitions.get(name) ?? removedDefinition(name, type as ConfigType);
    definitions.set(name, { ...known, defaultValue, validValues });
  }
  return new Map([...definitions].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function removedDefinition(
  name: string,
  type: ConfigType,
): Omit<ConfigDefinition, 'defaultValue' | 'validValues'> {
  const isIgnored = name === FORMAT_CONFIG;
  return {
    name,
    type,
    required: false,
    importance: 'LOW',
    internal: false,
    nonEmpty: false,
    updateMode: 'readOnly',
    dynamicOnly: false,
    effect: isIgnored ? 'nothing' : 'acts',
    reason: isIgnored ? 'the log has one message format, as in Kafka since 3.0' : '',
  };
}

function topicConfigsOf(row: string): string[] {
  return row.match(/(?<=topic\/)\S+/g) ?? [];
}
