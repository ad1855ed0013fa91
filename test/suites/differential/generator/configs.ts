/** The configs of topics, groups, client-metrics subscriptions and brokers, with values drawn from their definitions. */
import { type ConfigRow, configRows } from '../../../../src/protocol/generated/config-rows.ts';
import type { Operation, Script } from './script.ts';

type Entry = { readonly name: string; readonly value: string | null };

const RESOURCE_TYPES = { topic: 2, broker: 4, 'client-metrics': 16, group: 32 } as const;
type ConfigSet = keyof typeof RESOURCE_TYPES;

const Alteration = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

/** The values in these lists are separated by `|`. */
const ODD_VALUES = split(
  '| |abc|-1|0|1|-2|1.5|1e3|10s| 5000 |+7|true|TRUE|a,b|null|2147483647|2147483648|9223372036854775807|9223372036854775808',
);
const NUMBERS = split('-1|0|1|2|5|100|1000|6000|20000|50000|1048576|86400000|3000000000');
const FRACTIONS = split('0|0.01|0.5|1|1.0|1.1|.5|1e-4|50');
const VALUES_BY_NAME: Record<string, readonly string[]> = {
  'cleanup.policy': split(
    'compact|delete|compact,delete|delete, compact|Compact|delete,delete|[compact,delete]|compact,|',
  ),
  'leader.replication.throttled.replicas': split('*|0:1|0:1,1:1|0|*,0:1|0:1,0:1'),
  'share.auto.offset.reset': split(
    'earliest|latest|EARLIEST|none|by_duration:PT1H|by_duration:1h|by_duration|by_duration:-PT1H|by_duration:P1D',
  ),
  'errors.deadletterqueue.topic.name': split('~b|~missing|__dlq|~bad name'),
  'streams.rack.aware.assignment.tags': split('zone|zone,rack|zone,zone|'),
  match: split('client_id=abc|client_id=a.*,client_software_name=b|client_id|foo=bar|client_id=['),
  metrics: split('*|org.apache.kafka.producer|a,b'),
};

/** The configs that Apache Kafka lacks. */
const OWN = /^(odradek|confluent)\./;
/** The topic configs that users set most often. */
const COMMON =
  /^(cleanup|retention|compression\.type|min\.insync|max\.message|message\.time|segment\.(ms|bytes)|m..\.compaction)/;
/** The broker configs that name sockets, files or classes. */
const EXTERNAL = /listener|^ssl|^sasl|dirs?$|url|reporters|providers/;
/** The broker configs that a sequence really changes. A change of any other is only validated. */
const HARMLESS =
  /^(log\.(retention|roll|segment\.delete|cleanup|message|cleaner\.(min|max|delete)|flush|index)|compression|message\.max|min\.insync|unclean|producer\.id)/;

/** The topic configs that change the responses to Produce, Fetch and ListOffsets. */
const BEHAVIOURS = [
  'cleanup.policy=compact',
  'cleanup.policy=compact,delete',
  'cleanup.policy=',
  'message.timestamp.type=LogAppendTime',
  'max.message.bytes=200',
  'min.insync.replicas=2',
  'compression.type=gzip',
  'compression.type=uncompressed',
  'compression.type=lz4',
  'compression.type=zstd',
  'message.timestamp.before.max.ms=1000',
  'segment.ms=1000',
  'index.interval.bytes=1',
  'max.decompressed.message.bytes=300',
];

function split(values: string): string[] {
  return values.split('|');
}

export function behaviourConfig(s: Script): Entry {
  const [name, value] = s.pick(...BEHAVIOURS).split('=');
  return { name: name!, value: value! };
}

export function config(s: Script, set: ConfigSet): Entry {
  if (s.chance(s.mistakeRate / 2)) {
    const name = s.pick(
      'no.such.config',
      'log.retention.ms',
      'Retention.ms',
      'message.format.version',
      '',
    );
    return { name, value: s.pick('1', 'x', null) };
  }
  let rows = configRows.filter(([rowSet, name]) => rowSet === set && !OWN.test(name));
  if (set === 'topic' && s.chance(0.5)) rows = rows.filter(([, name]) => COMMON.test(name));
  if (s.isOlderRelease && s.chance(0.9))
    rows = rows.filter(([, name]) => !name.startsWith('internal.'));
  if (set === 'broker') rows = rows.filter(([, name]) => !EXTERNAL.test(name));
  if (set === 'broker' && s.chance(0.85)) rows = rows.filter(isDynamic);
  const row = s.pick(...rows);
  return { name: row[1], value: valueFor(s, row) };
}

function isDynamic([, , , , , , flags]: ConfigRow): boolean {
  return /clusterWide|perBroker/.test(flags);
}

function valueFor(s: Script, [, name, type, defaultValue, validValues]: ConfigRow): string | null {
  // Kafka 3.9 crashes on a subscription's odd interval, which ends the sequence.
  if (s.isOlderRelease && name === 'interval.ms' && s.chance(0.98))
    return s.pick('0', '100', '60000', '86400000');
  if (s.chance(0.15)) return s.pick(null, ...ODD_VALUES);
  if (name in VALUES_BY_NAME) return s.pick(...VALUES_BY_NAME[name]!);
  if (type === 'BOOLEAN') return s.pick('true', 'false', 'False');
  if (type === 'DOUBLE') return s.pick(...FRACTIONS);
  if (/^(INT|LONG|SHORT)$/.test(type)) return s.pick(defaultValue, ...NUMBERS);
  const choice = s.pick(...(/\[(.*)\]/.exec(validValues)?.[1]?.split(', ') ?? [defaultValue]));
  return s.chance(0.1) ? choice.toUpperCase() : choice;
}

function resource(s: Script): { resourceName: string; resourceType: number; set: ConfigSet } {
  // Group configs are an accepted difference from Kafka 3.9, which ends a sequence.
  const group = s.isOlderRelease && s.chance(0.995) ? 'topic' : 'group';
  const set =
    s.profile === 'broker-configs'
      ? s.pick('broker', 'broker', 'broker', 'topic')
      : s.pick('topic', 'topic', 'topic', group, group, 'client-metrics');
  const names = {
    topic: () => s.topic(),
    group: () => s.group(),
    broker: () => s.mostly(s.pick('', '1'), '2', 'abc', '-1'),
    'client-metrics': () => s.mostly('~metrics', ''),
  };
  const resourceType = s.chance(s.mistakeRate / 5) ? 0 : RESOURCE_TYPES[set];
  return { resourceName: names[set](), resourceType, set };
}

function alteration(s: Script, set: ConfigSet): Entry & { configOperation: number } {
  const { SET, DELETE, APPEND, SUBTRACT } = Alteration;
  const { name, value } = config(s, set);
  const configOperation = /policy$|replicas$|tags$|^match|^metrics/.test(name)
    ? s.pick(SET, DELETE, APPEND, APPEND, SUBTRACT)
    : s.mostly(s.pick(SET, SET, SET, DELETE), APPEND, SUBTRACT);
  return {
    name,
    value: configOperation === DELETE && s.chance(0.8) ? null : value,
    configOperation,
  };
}

function onlyValidates(
  s: Script,
  resources: readonly { set: ConfigSet; configs: Entry[] }[],
): boolean {
  const brokerConfigs = resources.flatMap(({ set, configs }) => (set === 'broker' ? configs : []));
  return s.chance(0.15) || brokerConfigs.some(({ name }) => !HARMLESS.test(name));
}

export const CONFIG_OPERATIONS: Record<string, Operation> = {
  AlterConfigs: (s) => {
    const drawn = s.some(() => resource(s));
    // Kafka never responds if a resource occurs twice.
    const distinct = new Map(drawn.map((it) => [`${it.resourceType} ${it.resourceName}`, it]));
    const resources = [...distinct.values()].map((it) => ({
      ...it,
      configs: s.some(() => config(s, it.set)),
    }));
    s.add('AlterConfigs', { resources, validateOnly: onlyValidates(s, resources) });
  },
  IncrementalAlterConfigs: (s) => {
    const drawn = s.some(() => resource(s));
    const resources = drawn.map((it) => ({ ...it, configs: s.some(() => alteration(s, it.set)) }));
    s.add('IncrementalAlterConfigs', { resources, validateOnly: onlyValidates(s, resources) });
  },
  ChangeTopicBehaviour: (s) => {
    const topic = { resourceType: RESOURCE_TYPES.topic, resourceName: s.existingTopic() };
    s.add('IncrementalAlterConfigs', { resources: [{ ...topic, configs: [behaviourConfig(s)] }] });
  },
  DescribeConfigs: (s) =>
    s.add('DescribeConfigs', {
      includeSynonyms: s.chance(0.5),
      includeDocumentation: s.chance(0.05),
      resources: s
        .some(() => resource(s))
        .map((it) => ({
          ...it,
          configurationKeys: s.chance(0.7) ? null : s.some(() => config(s, it.set).name),
        })),
    }),
  ListConfigResources: (s) =>
    s.add('ListConfigResources', {
      resourceTypes: s.some(() => s.mostly(s.pick(2, 4, 8, 16, 32), 0, 1)),
    }),
};
