/** What a release of Apache Kafka offers to clients. A broker with `odradek.kafka.version` offers no more. */
import { ConfigError } from './config/config-value.ts';
import { KAFKA_RELEASE } from './generated/kafka-version.ts';
import { releaseRows } from './generated/release-rows.ts';

export const KAFKA_VERSION_CONFIG = 'odradek.kafka.version';

export type KafkaRelease = {
  /** The minor release, such as `3.6`. */
  readonly name: string;
  /** The latest version of each API of a broker listener, by API key. */
  readonly maxVersionByApi: ReadonlyMap<number, number>;
  /** The highest level of each feature that the release has. */
  readonly maxLevelByFeature: ReadonlyMap<string, number>;
  /** The topic configs that later releases have added. */
  readonly laterTopicConfigs: ReadonlySet<string>;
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
  const apis = [...row.matchAll(/(\d+):(\d+)/g)];
  const features = [...row.matchAll(/(\S+)=(\d+)/g)];
  const own = topicConfigsOf(row);
  const latest = topicConfigsOf(releaseRows.get(KAFKA_RELEASE)!);
  return {
    name,
    maxVersionByApi: new Map(apis.map(([, key, version]) => [Number(key), Number(version)])),
    maxLevelByFeature: new Map(features.map(([, feature, level]) => [feature!, Number(level)])),
    laterTopicConfigs: new Set(latest.filter((config) => !own.includes(config))),
  };
}

function topicConfigsOf(row: string): string[] {
  return row.match(/(?<=topic\/)\S+/g) ?? [];
}
