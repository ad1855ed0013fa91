/**
 * Checks that every Apache Kafka config is defined, and the warnings about configs without effect.
 * dynamic-configs.test.ts checks what a running broker does with a change.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import {
  configWarnings,
  unknownConfigText,
} from '../../../../src/broker/core/config/config-effects.ts';
import { KafkaConfig } from '../../../../src/broker/core/config/kafka-config.ts';
import {
  type ConfigDefinition,
  type ConfigSet,
  configDefinitions,
} from '../../../../src/protocol/config/config-definitions.ts';
import { ConfigError } from '../../../../src/protocol/config/config-value.ts';
import { SimBroker } from '../../../simulator/sim-broker.ts';
import { createSimTopic } from '../../../support/create-topic.ts';

type Fact = {
  readonly set: ConfigSet;
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default: string | null;
  readonly valid: string | null;
  readonly importance: string;
  readonly internal: boolean;
};

const facts = readFileSync(
  new URL('../../../fixtures/facts/configs.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Fact);

const src = fileURLToPath(new URL('../../../../src', import.meta.url));
/** Files that mention configs only to validate, describe or drop them, which does not count as applying them. */
const ABOUT_CONFIGS =
  /generated|schema|generator|config\/(config-(cross|definitions|description|effects|listeners|reconf|valid|value)|topic-config)|config-admin|broker-plan|foreign-variables/;
/** Files that read client properties with the same names as broker configs. */
const CLIENTS = /^client\/|librdkafka-properties/;

/** Returns the string literals in the source, and a pattern for each template literal with `.+` for its prefix. */
function quotedTexts(): { readonly plain: ReadonlySet<string>; readonly patterns: RegExp[] } {
  const plain = new Set<string>();
  const patterns: RegExp[] = [];
  for (const file of readdirSync(src, { recursive: true, encoding: 'utf8' })) {
    const path = file.replaceAll('\\', '/');
    if (!path.endsWith('.ts') || ABOUT_CONFIGS.test(path) || CLIENTS.test(path)) continue;
    const text = readFileSync(join(src, path), 'utf8');
    for (const [, name] of text.matchAll(/'([\w.]+)'/g)) plain.add(name!);
    for (const [, template] of text.matchAll(/`(\$\{\w+\}\.[a-z.]+)`/g)) {
      const rest = template!.replace(/^\$\{\w+\}/, '').replaceAll('.', '\\.');
      patterns.push(new RegExp(`^.+${rest}$`));
    }
  }
  return { plain, patterns };
}

/** Returns whether the config is read indirectly, as the default or the bound of a topic or group config. */
function isReadByWayOf({ name, effect }: ConfigDefinition): boolean {
  const others = [...configDefinitions('topic').values(), ...configDefinitions('group').values()];
  const isDefault = others.some((other) => other.name === name || `group.${other.name}` === name);
  return (
    isDefault ||
    /^(log|message|group\.(consumer|share|streams)\.(min|max))\./.test(name) ||
    effect !== 'acts'
  );
}

describe('the table of configs', () => {
  it('the config table matches every config definition of Apache Kafka', () => {
    const sets = new Map<ConfigSet, string[]>();
    for (const fact of facts) {
      const definition = configDefinitions(fact.set).get(fact.name);
      expect(definition, fact.name).toMatchObject({
        type: fact.type,
        required: fact.required,
        defaultValue: fact.default,
        validValues: fact.valid ?? '',
        importance: fact.importance,
        internal: fact.internal,
        effect: expect.stringMatching(/^(acts|nothing|refused)$/),
      });
      sets.set(fact.set, [...(sets.get(fact.set) ?? []), fact.name]);
    }
    for (const [set, names] of sets) {
      const more = [...configDefinitions(set).values()].filter((it) => !names.includes(it.name));
      const isOwn = ({ name }: ConfigDefinition): boolean => /^(odradek|confluent)\./.test(name);
      expect(more.filter((it) => !it.dynamicOnly && !isOwn(it))).toEqual([]);
    }
  });

  // This is a search of the source text. It finds a config that no file mentions, but does not show that a value is applied.
  it('textual check: the name of an applied broker config appears in src, and that of an ignored one does not', () => {
    const { plain, patterns } = quotedTexts();
    const isNamed = (name: string): boolean =>
      plain.has(name) || patterns.some((pattern) => pattern.test(name));
    const wrong: string[] = [];
    for (const definition of configDefinitions('broker').values()) {
      const { name, effect } = definition;
      if (effect === 'nothing' && plain.has(name))
        wrong.push(`${name} is named in src, but marked as ignored`);
      if (!isNamed(name) && !isReadByWayOf(definition)) wrong.push(`${name} is not named in src`);
    }
    expect(wrong).toEqual([]);
  });
});

function configOf(more: Readonly<Record<string, string>>): KafkaConfig {
  const own = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.listener.names': 'CONTROLLER',
  };
  return new KafkaConfig(new Map(Object.entries({ ...own, ...more })));
}

describe('a config without effect', () => {
  it('a config without effect is reported in a single warning, grouped by reason', () => {
    const config = configOf({
      'num.io.threads': '16',
      'background.threads': '20',
      'listener.name.plaintext.num.network.threads': '7',
      'log.preallocate': 'true',
      'num.network.threads': ' 3 ',
      'log.segment.bytes': '1048576',
    });
    expect(configWarnings(config)).toEqual([
      'configs without effect: num.io.threads, background.threads, ' +
        'listener.name.plaintext.num.network.threads (this work runs on the event loop, not in a thread pool); ' +
        'log.preallocate (files grow as they are written)',
    ]);
  });

  it('an assignor that Odradek lacks gets a warning', () => {
    const assignors =
      'com.example.RackAware,range,org.apache.kafka.coordinator.group.assignor.UniformAssignor';
    const config = configOf({ 'group.consumer.assignors': assignors });
    expect(configWarnings(config)).toEqual([
      'group.consumer.assignors: com.example.RackAware is ignored, because only uniform and range are supported',
    ]);
  });

  it.each(['config/single.properties', 'config/development.properties'])(
    '%s contains no config without effect',
    (path) => {
      const text = readFileSync(join(src, '..', path), 'utf8');
      const pairs = [...text.matchAll(/^([\w.]+)=(.*)$/gm)].map(([, key, value]) => [key!, value!]);
      expect(configWarnings(new KafkaConfig(new Map(pairs as [string, string][])))).toEqual([]);
    },
  );

  it('a config without effect is reported once when it is set dynamically', () => {
    const sim = new SimBroker();
    const connection = sim.connect();
    createSimTopic(sim, connection, 'a', 1, { preallocate: 'true', 'retention.ms': '1000' });
    createSimTopic(sim, connection, 'b', 1, { preallocate: 'true', 'compression.lz4.level': '9' });
    const told = sim.lines.filter(({ message }) => message.startsWith('configs without effect'));
    expect(told.map(({ level, message }) => `${level}: ${message}`)).toEqual([
      'warn: configs without effect: preallocate (files grow as they are written)',
    ]);
  });
});

describe('an unknown config', () => {
  it.each([
    ['num.partitons', ': did you mean num.partitions?'],
    ['zookeeper.session.timeout.ms', ''],
    ['brokers', ''],
  ])('the unknown config %s is reported, with a suggestion if a name is close', (key, advice) => {
    expect(unknownConfigText(key)).toBe(`unknown config ${key} is ignored${advice}`);
  });
});

describe('a Java class that would enforce security or a policy', () => {
  const refused = [...configDefinitions('broker').values()].filter((it) => it.effect === 'refused');

  it.each(refused.map(({ name }) => name))(
    'the unsupported security or policy class %s fails startup',
    (name) => {
      expect(() => configOf({ [name]: 'org.apache.kafka.Guard' })).toThrow(ConfigError);
      const { defaultValue } = configDefinitions('broker').get(name)!;
      if (defaultValue !== null) configOf({ [name]: defaultValue });
    },
  );
});
