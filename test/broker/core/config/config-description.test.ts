// Compares with the DescribeConfigs responses of an Apache Kafka 4.4.0 broker: `test/fixtures/configs/describe.jsonl`.

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  type ConfigDescription,
  describeBrokerConfigs,
  describeClientMetricsConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
} from '../../../../src/broker/core/config/config-description.ts';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import { ConfigSource } from '../../../../src/protocol/config/config-source.ts';

type Row = {
  readonly resource: string;
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
  readonly synonyms: readonly string[];
};

const rows = readFileSync(
  new URL('../../../fixtures/configs/describe.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Row);

const TYPES = 'UNKNOWN BOOLEAN STRING INT SHORT LONG DOUBLE LIST CLASS PASSWORD'.split(' ');
const SOURCES = new Map(Object.entries(ConfigSource).map(([name, id]) => [id as number, name]));
SOURCES.set(ConfigSource.CLIENT_METRICS_CONFIG, 'DYNAMIC_CLIENT_METRICS_CONFIG');
SOURCES.set(ConfigSource.GROUP_CONFIG, 'DYNAMIC_GROUP_CONFIG');

/** Rebuilds the static and dynamic configs of the fixture's broker from its responses. */
function brokerOfFixture(): KafkaConfig {
  const layers = new Map<string, Map<string, string>>();
  const layer = (source: string): Map<string, string> => {
    if (!layers.has(source)) layers.set(source, new Map());
    return layers.get(source)!;
  };
  for (const row of rows) {
    if (row.resource !== 'BROKER' && row.resource !== 'TOPIC') continue;
    const [source, name] = (row.synonyms[0] ?? ':').split(':') as [string, string];
    if (row.resource === 'BROKER' ? name === row.name : source.includes('DYNAMIC_DEFAULT')) {
      layer(source).set(name, row.value ?? 'User:admin');
    }
  }
  const dynamicDefaults = layer('DYNAMIC_DEFAULT_BROKER_CONFIG');
  const dynamicForBroker = layer('DYNAMIC_BROKER_CONFIG');
  const properties = layer('STATIC_BROKER_CONFIG');
  return new KafkaConfig(properties, 'localhost', dynamicDefaults, dynamicForBroker);
}

function overridesOf(resource: string): Map<string, string> {
  const own = rows.filter(
    (row) => row.resource === resource && row.source.startsWith(`DYNAMIC_${resource}`),
  );
  return new Map(own.map((row) => [row.name, row.value!]));
}

function asRow(resource: string, described: ConfigDescription): object {
  return {
    resource,
    name: described.name,
    value: described.name === 'log.dir' ? '(path)' : described.value,
    type: TYPES[described.configType],
    source: SOURCES.get(described.configSource),
    readOnly: described.readOnly,
    sensitive: described.isSensitive,
    synonyms: described.synonyms.map(({ source, name }) => `${SOURCES.get(source)}:${name}`),
  };
}

describe('configs are described as Apache Kafka describes them', () => {
  const broker = brokerOfFixture();
  const describedByResource = {
    BROKER: describeBrokerConfigs(broker, null),
    TOPIC: describeTopicConfigs(overridesOf('TOPIC'), broker, null),
    GROUP: describeGroupConfigs(overridesOf('GROUP'), broker, null),
    CLIENT_METRICS: describeClientMetricsConfigs(overridesOf('CLIENT_METRICS'), null),
  };
  for (const [resource, described] of Object.entries(describedByResource)) {
    it(`describes the configs of a ${resource.toLowerCase()} as Apache Kafka does`, () => {
      const byName = (a: { name: string }, b: { name: string }): number =>
        a.name < b.name ? -1 : 1;
      const expected = rows.filter((row) => row.resource === resource).sort(byName);
      const sorted = [...described].sort(byName);
      expect(sorted.map((one) => asRow(resource, one))).toEqual(expected);
    });
  }

  it.each([
    ['leader.replication.throttled.replicas', '0:1,0:1', '0:1,0:1'],
    ['follower.replication.throttled.replicas', '1:2, 0:1 ,1:2', '1:2,0:1,1:2'],
    ['cleanup.policy', 'compact,delete,compact', 'compact,delete'],
  ])('DescribeConfigs shows %s=%s as %s', (name, given, shown) => {
    const [described] = describeTopicConfigs(new Map([[name, given]]), broker, [name]);
    expect(described!.value).toBe(shown);
    expect(described!.synonyms[0]).toMatchObject({ name, value: shown });
  });

  it('DescribeConfigs returns only the requested configs', () => {
    const described = describeTopicConfigs(new Map(), broker, ['retention.ms', 'no.such.config']);
    expect(described.map(({ name, value }) => [name, value])).toEqual([
      ['retention.ms', broker.text('log.retention.ms')],
    ]);
  });

  it('DescribeConfigs never shows a password', () => {
    const secret = broker.withDynamic(
      new Map(),
      new Map([['listener.name.external.ssl.key.password', 'hunter2']]),
    );
    expect(JSON.stringify(describeBrokerConfigs(secret, null))).not.toContain('hunter2');
  });

  it('DescribeConfigs omits odradek.* configs unless they were set dynamically', () => {
    const properties = new Map([...broker.staticProperties, ['odradek.tail.bytes', '2000000']]);
    const altered = new Map([['odradek.client.metrics', 'true']]);
    const node = new KafkaConfig(properties, 'localhost', new Map(), altered);
    const names = describeBrokerConfigs(node, null).map(({ name }) => name);
    expect(names.filter((name) => name.startsWith('odradek.'))).toEqual([...altered.keys()]);
  });
});
