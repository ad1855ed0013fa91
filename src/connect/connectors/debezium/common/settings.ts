/** The settings that Debezium's PostgreSQL and MySQL sources have in common. */

import { checkServers } from '../../../../client/client-properties.ts';
import {
  atLeast,
  nonEmpty,
  type Problem,
  type RawConfig,
  type Setting,
  setting,
} from '../../../data/config.ts';
import { checkPatterns, patternsSetting } from '../../sql/name-patterns.ts';
import { PLACEHOLDER_SETTING } from '../../sql/unavailable-value.ts';
import { checkColumnMasks } from './column-masks.ts';

export const TIME_MODES = [
  'adaptive',
  'adaptive_time_microseconds',
  'connect',
  'isostring',
  'microseconds',
  'nanoseconds',
] as const;
const ADJUSTMENTS = ['none', 'avro', 'avro_unicode'] as const;

export type Adjustment = (typeof ADJUSTMENTS)[number];

type Optional =
  | `database.${'password' | 'initial.statements'}`
  | `${'table' | 'column'}.${'include' | 'exclude'}.list`
  | 'snapshot.include.collection.list'
  | 'message.key.columns'
  | 'heartbeat.action.query'
  | `signal.${'data.collection' | 'kafka.topic' | 'kafka.bootstrap.servers'}`
  | 'topic.heartbeat.prefix';
type Text =
  | `database.${'hostname' | 'user'}`
  | `topic.${'prefix' | 'delimiter' | 'transaction'}`
  | 'unavailable.value.placeholder'
  | 'signal.kafka.groupId'
  | 'heartbeat.topics.prefix';
type Count =
  | `database.${'port' | 'query.timeout.ms'}`
  | `max.${'batch.size' | 'queue.size' | 'queue.size.in.bytes'}`
  | 'heartbeat.interval.ms'
  | `snapshot.${'delay.ms' | 'lock.timeout.ms'}`
  | 'streaming.delay.ms'
  | 'errors.max.retries'
  | 'signal.poll.interval.ms'
  | 'incremental.snapshot.chunk.size'
  | 'retriable.restart.connector.wait.ms';
type Flag =
  | 'tombstones.on.delete'
  | 'provide.transaction.metadata'
  | 'skip.messages.without.change'
  | 'sanitize.field.names'
  | 'extended.headers.enabled';

export type CommonConfig = Readonly<
  Record<Optional, string | null> &
    Record<Text, string> &
    Record<Count, number> &
    Record<Flag, boolean>
> & {
  readonly 'snapshot.select.statement.overrides': readonly string[];
  readonly 'signal.enabled.channels': readonly string[];
  readonly 'incremental.snapshot.watermarking.strategy': 'insert_insert' | 'insert_delete';
  readonly 'skipped.operations': readonly string[];
  readonly 'decimal.handling.mode': 'precise' | 'double' | 'string';
  readonly 'time.precision.mode': (typeof TIME_MODES)[number];
  readonly 'binary.handling.mode': 'bytes' | 'base64' | 'base64-url-safe' | 'hex';
  readonly 'event.converting.failure.handling.mode': 'fail' | 'warn' | 'skip';
  readonly 'schema.name.adjustment.mode': Adjustment;
  readonly 'field.name.adjustment.mode': Adjustment;
  readonly originals: RawConfig;
};

/** Each connector defines these with its own default or description. */
type OwnSetting = `database.${'port' | 'user' | 'password'}` | 'time.precision.mode' | 'originals';

export const optional = (doc: string): Setting<string | null> =>
  setting.string({ default: null, doc });
export const flag = (fallback: boolean, doc: string): Setting<boolean> =>
  setting.boolean({ default: fallback, doc });
export const amount = (fallback: number, doc: string): Setting<number> =>
  setting.long({ default: fallback, check: atLeast(0), doc });
export const matching =
  (pattern: RegExp, reason: string) =>
  (text: string): string | undefined =>
    pattern.test(text) ? undefined : reason;

/** The first value is the default. */
export function mode<const T extends string>(
  values: readonly [T, ...T[]],
  doc: string,
): Setting<T> {
  return setting.choice<T>(values, { default: values[0], ignoreCase: true, doc });
}

const checkTopicPart = matching(
  /^[\w.-]+$/,
  'Only letters, digits, hyphens, dots and underscores are allowed',
);

export const COMMON_SETTINGS: {
  readonly [Name in Exclude<keyof CommonConfig, OwnSetting>]: Setting<CommonConfig[Name]>;
} = {
  'database.hostname': setting.string({
    check: nonEmpty,
    importance: 'HIGH',
    doc: "The server's host.",
  }),

  'topic.prefix': setting.string({
    check: checkTopicPart,
    importance: 'HIGH',
    doc: 'The prefix of all topics, and the name in offsets.',
  }),
  'topic.delimiter': setting.string({
    default: '.',
    check: checkTopicPart,
    doc: 'The separator within topic names.',
  }),
  'topic.transaction': setting.string({
    default: 'transaction',
    check: checkTopicPart,
    doc: "The end of the transaction topic's name.",
  }),

  'table.include.list': patternsSetting('Patterns of the tables to capture, as schema.table.'),
  'table.exclude.list': patternsSetting('Patterns of the tables to skip.'),
  'column.include.list': patternsSetting(
    'Patterns of the columns in values, as schema.table.column.',
  ),
  'column.exclude.list': patternsSetting('Patterns of the columns to omit from values.'),
  'message.key.columns': setting.string({
    default: null,
    check: (text) =>
      matching(/^([^:;]+:[^:;]+(;\s*|$))*$/, 'Expected table:column,column;...')(text) ??
      checkPatterns(text.replace(/[:;]/g, ',')),
    doc: 'The key columns of tables, instead of their primary keys.',
  }),
  'skipped.operations': setting.list({
    default: ['t'],
    check: (list) =>
      matching(/^((c|u|d|t|none)(,|$))*$/, 'Expected c, u, d, t or none')(list.join()),
    doc: 'The operations to skip: c, u, d, t, or none.',
  }),

  'snapshot.include.collection.list': patternsSetting(
    'Patterns of the captured tables that the snapshot reads.',
  ),
  'snapshot.select.statement.overrides': setting.list({
    default: [],
    doc: 'Tables whose snapshot has a query of its own.',
  }),
  'snapshot.delay.ms': amount(0, 'A pause before the snapshot.'),
  'snapshot.lock.timeout.ms': amount(10_000, 'How long the snapshot waits for a lock.'),
  'streaming.delay.ms': amount(0, 'A pause after the snapshot.'),

  'decimal.handling.mode': mode(
    ['precise', 'double', 'string'],
    'The representation of decimal numbers.',
  ),
  'binary.handling.mode': mode(
    ['bytes', 'base64', 'base64-url-safe', 'hex'],
    'The representation of binary columns.',
  ),
  'event.converting.failure.handling.mode': mode(
    ['warn', 'fail', 'skip'],
    'Unless it is fail, a value that cannot be converted becomes null.',
  ),
  'unavailable.value.placeholder': PLACEHOLDER_SETTING,
  'schema.name.adjustment.mode': mode(ADJUSTMENTS, 'How schema names are made valid for Avro.'),
  'field.name.adjustment.mode': mode(ADJUSTMENTS, 'How field names are made valid for Avro.'),
  'sanitize.field.names': flag(false, "Debezium 1's name for field.name.adjustment.mode=avro."),

  'tombstones.on.delete': flag(true, 'Whether a tombstone follows a delete event.'),
  'skip.messages.without.change': flag(
    false,
    'Whether an update of no included column is skipped. PostgreSQL needs REPLICA IDENTITY FULL for it.',
  ),
  'provide.transaction.metadata': flag(
    false,
    'Whether BEGIN and END events are written, and change events name their transaction.',
  ),
  'extended.headers.enabled': flag(
    true,
    'Whether change events have the __debezium.context headers.',
  ),
  'heartbeat.interval.ms': setting.int({
    default: 0,
    check: atLeast(0),
    doc: 'How often a heartbeat advances the offset. 0 is never.',
  }),
  'heartbeat.topics.prefix': setting.string({
    default: '__debezium-heartbeat',
    check: checkTopicPart,
    doc: 'The prefix of the heartbeat topic.',
  }),
  'topic.heartbeat.prefix': optional('Overrides heartbeat.topics.prefix.'),
  'heartbeat.action.query': optional('SQL to run with each heartbeat.'),
  'max.batch.size': setting.int({
    default: 2048,
    check: atLeast(1),
    doc: 'The most changes in one poll.',
  }),
  'max.queue.size': setting.int({
    default: 8192,
    check: atLeast(1),
    doc: 'The number of buffered changes at which reading pauses.',
  }),
  'max.queue.size.in.bytes': amount(
    0,
    'Lowers the 16 MiB of buffered changes at which reading pauses.',
  ),

  'signal.data.collection': setting.string({
    default: null,
    check: matching(/^([^,]+\.[^,]+)?$/, 'Expected one table, as schema.table'),
    doc: 'The table whose inserted rows are signals.',
  }),
  'signal.enabled.channels': setting.list({
    default: ['source'],
    check: (list) =>
      matching(
        /^((source|kafka)(,|$))*$/,
        'Odradek implements the channels source and kafka',
      )(list.join()),
    doc: 'Where signals come from: source is the signal table, and kafka the signal topic.',
  }),
  'signal.kafka.topic': optional(
    'The topic of signals. The default is topic.prefix followed by -signal.',
  ),
  'signal.kafka.bootstrap.servers': setting.string({
    default: null,
    check: checkServers,
    doc: 'The cluster of the signal topic.',
  }),
  'signal.kafka.groupId': setting.string({
    default: 'kafka-signal',
    check: nonEmpty,
    doc: 'The group at whose committed offset the connector first starts to read signals.',
  }),
  'signal.poll.interval.ms': setting.long({
    default: 5000,
    check: atLeast(1),
    doc: 'The pause after a batch of signals from the topic, or after a failure to read it.',
  }),
  'incremental.snapshot.chunk.size': setting.int({
    default: 1024,
    check: atLeast(1),
    doc: 'The most rows that an incremental snapshot reads at once.',
  }),
  'incremental.snapshot.watermarking.strategy': mode(
    ['insert_insert', 'insert_delete'],
    'Whether the connector deletes its own rows from the signal table. It writes some only for MySQL without GTIDs.',
  ),

  'database.query.timeout.ms': amount(
    600_000,
    'How long the server may take to respond. 0 is no limit.',
  ),
  'errors.max.retries': setting.int({
    default: -1,
    check: atLeast(-1),
    doc: 'How often the task reconnects in a row before it fails. -1 is no limit.',
  }),
  'retriable.restart.connector.wait.ms': amount(0, 'The least pause before the task reconnects.'),
  'database.initial.statements': optional(
    'SQL to run on each new connection, except the replication connection.',
  ),
};

const QUEUE_BYTES_MAX = 16 * 1024 * 1024;
const OVERRIDES = 'snapshot.select.statement.overrides';

/** Returns the size of the buffered changes at which reading pauses. */
export function queueBytesMax(config: CommonConfig): number {
  return Math.min(config['max.queue.size.in.bytes'] || Infinity, QUEUE_BYTES_MAX);
}

/** Returns the query that replaces the snapshot's own for a table, or null. */
export function overrideOf(config: CommonConfig, tableId: string): string | null {
  const name = config[OVERRIDES].find((it) => it.replace(/["`]/g, '') === tableId);
  return name === undefined ? null : config.originals[`${OVERRIDES}.${name}`]!;
}

/** Checks the combinations of settings. `filters` are the connector's own kinds of include and exclude lists. */
export function checkCommonConfig<Kind extends string>(
  config: CommonConfig &
    Readonly<Record<`${NoInfer<Kind>}.${'include' | 'exclude'}.list`, string | null>>,
  filters: readonly Kind[],
): Problem[] {
  const problems = checkColumnMasks(config.originals);
  for (const kind of [...filters, 'table', 'column'] as const) {
    const [include, key] = [`${kind}.include.list`, `${kind}.exclude.list`] as const;
    if (config[include] && config[key])
      problems.push({ key, message: `${include} and ${key} are mutually exclusive` });
  }
  for (const table of config[OVERRIDES]) {
    if (!config.originals[`${OVERRIDES}.${table}`])
      problems.push({ key: OVERRIDES, message: `${OVERRIDES}.${table} is missing` });
  }
  const servers = 'signal.kafka.bootstrap.servers';
  if (config['signal.enabled.channels'].includes('kafka') && config[servers] === null)
    problems.push({ key: servers, message: `The signal channel kafka needs ${servers}` });
  return problems;
}
