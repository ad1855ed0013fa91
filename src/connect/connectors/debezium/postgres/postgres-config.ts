/** The settings of Debezium's `PostgresConnector`. */
import {
  atLeast,
  between,
  type ConfigDefinition,
  defineConfig,
  nonEmpty,
  type Problem,
  type RawConfig,
  type Setting,
  setting,
} from '../../../data/config.ts';
import { checkPatterns, patternsSetting } from '../../sql/name-patterns.ts';
import type { PostgresAddress } from '../../sql/postgres-connection.ts';
import { SSL_MODES } from '../../sql/postgres-tls.ts';
import { PLACEHOLDER_SETTING } from '../../sql/unavailable-value.ts';
import { OTHER_SETTINGS, UNIMPLEMENTED_SETTINGS } from './unimplemented-settings.ts';

const SNAPSHOT_MODES = [
  'initial',
  'always',
  'initial_only',
  'no_data',
  'never',
  'when_needed',
] as const;
const TIME_MODES = [
  'adaptive',
  'adaptive_time_microseconds',
  'connect',
  'isostring',
  'microseconds',
  'nanoseconds',
] as const;
const ADJUSTMENTS = ['none', 'avro', 'avro_unicode'] as const;

type Optional =
  | `database.${'password' | 'sslcert' | 'sslkey' | 'sslpassword' | 'sslrootcert' | 'initial.statements'}`
  | `${'schema' | 'table' | 'column' | 'message.prefix'}.${'include' | 'exclude'}.list`
  | 'snapshot.include.collection.list'
  | 'message.key.columns'
  | 'heartbeat.action.query'
  | 'topic.heartbeat.prefix';
type Text =
  | `database.${'hostname' | 'user' | 'dbname'}`
  | `topic.${'prefix' | 'delimiter' | 'transaction'}`
  | 'slot.name'
  | 'publication.name'
  | 'unavailable.value.placeholder'
  | 'heartbeat.topics.prefix';
type Count =
  | 'database.port'
  | 'money.fraction.digits'
  | 'max.batch.size'
  | 'max.queue.size'
  | 'heartbeat.interval.ms'
  | 'status.update.interval.ms'
  | 'snapshot.delay.ms'
  | 'snapshot.lock.timeout.ms'
  | 'streaming.delay.ms'
  | 'max.queue.size.in.bytes'
  | 'database.query.timeout.ms'
  | 'errors.max.retries'
  | 'retriable.restart.connector.wait.ms'
  | `slot.${'max.retries' | 'retry.delay.ms'}`;
type Flag =
  | 'tombstones.on.delete'
  | 'provide.transaction.metadata'
  | 'skip.messages.without.change'
  | 'include.unknown.datatypes'
  | 'extended.headers.enabled'
  | 'publish.via.partition.root'
  | 'slot.drop.on.stop'
  | 'flush.lsn.source';

export type PostgresConfig = Readonly<
  Record<Optional, string | null> &
    Record<Text, string> &
    Record<Count, number> &
    Record<Flag, boolean>
> & {
  readonly 'database.sslmode': PostgresAddress['sslMode'];
  readonly 'publication.autocreate.mode': 'all_tables' | 'filtered' | 'no_tables' | 'disabled';
  readonly 'lsn.flush.mode': 'connector' | 'connector_and_driver' | 'manual' | null;
  readonly 'snapshot.mode': (typeof SNAPSHOT_MODES)[number];
  readonly 'snapshot.locking.mode': 'none' | 'shared';
  readonly 'snapshot.select.statement.overrides': readonly string[];
  readonly 'skipped.operations': readonly string[];
  readonly 'decimal.handling.mode': 'precise' | 'double' | 'string';
  readonly 'time.precision.mode': (typeof TIME_MODES)[number];
  readonly 'binary.handling.mode': 'bytes' | 'base64' | 'base64-url-safe' | 'hex';
  readonly 'hstore.handling.mode': 'json' | 'map';
  readonly 'interval.handling.mode': 'numeric' | 'string';
  readonly 'event.converting.failure.handling.mode': 'fail' | 'warn' | 'skip';
  readonly 'schema.name.adjustment.mode': (typeof ADJUSTMENTS)[number];
  readonly 'field.name.adjustment.mode': (typeof ADJUSTMENTS)[number];
  readonly originals: RawConfig;
};

const optional = (doc: string): Setting<string | null> => setting.string({ default: null, doc });
const flag = (fallback: boolean, doc: string): Setting<boolean> =>
  setting.boolean({ default: fallback, doc });
const amount = (fallback: number, doc: string): Setting<number> =>
  setting.long({ default: fallback, check: atLeast(0), doc });
const matching = (pattern: RegExp, reason: string) => (text: string) =>
  pattern.test(text) ? undefined : reason;

/** The first value is the default. */
function mode<const T extends string>(values: readonly [T, ...T[]], doc: string): Setting<T> {
  return setting.choice<T>(values, { default: values[0], ignoreCase: true, doc });
}

const checkTopicPart = matching(
  /^[\w.-]+$/,
  'Only letters, digits, hyphens, dots and underscores are allowed',
);

const SETTINGS = {
  'database.hostname': setting.string({
    check: nonEmpty,
    importance: 'HIGH',
    doc: "The server's host.",
  }),
  'database.port': setting.int({
    default: 5432,
    check: between(1, 65_535),
    importance: 'HIGH',
    doc: "The server's port.",
  }),
  'database.user': setting.string({
    check: nonEmpty,
    importance: 'HIGH',
    doc: 'A role with the REPLICATION attribute.',
  }),
  'database.password': setting.password({
    default: null,
    importance: 'HIGH',
    doc: "The role's password.",
  }),
  'database.dbname': setting.string({
    check: nonEmpty,
    importance: 'HIGH',
    doc: 'The database to capture.',
  }),
  'database.sslmode': setting.choice(SSL_MODES, {
    default: 'prefer',
    ignoreCase: true,
    doc: 'Whether TLS is used and verified.',
  }),
  'database.sslrootcert': optional('A PEM file with the trusted certificates.'),
  'database.sslcert': optional("A PEM file with the client's certificate."),
  'database.sslkey': optional("The client's key, as PEM, PKCS #8 or PKCS #12."),
  'database.sslpassword': setting.password({
    default: null,
    doc: "The password of the client's key.",
  }),
  'database.initial.statements': optional(
    'SQL to run on each new connection, except the replication connection.',
  ),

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
  'slot.name': setting.string({
    default: 'debezium',
    check: matching(
      /^[a-z0-9_]{1,63}$/,
      'Expected at most 63 lower-case letters, digits and underscores',
    ),
    doc: 'The replication slot. Each connector needs its own.',
  }),
  'slot.drop.on.stop': flag(
    false,
    'Whether the slot is dropped when the task stops. Later changes are then not captured.',
  ),
  'publication.name': setting.string({
    default: 'dbz_publication',
    check: nonEmpty,
    doc: 'The publication to read.',
  }),
  'publication.autocreate.mode': mode(
    ['all_tables', 'filtered', 'no_tables', 'disabled'],
    'How the publication is created.',
  ),
  'publish.via.partition.root': flag(
    false,
    "Whether a new publication reports a partition's changes under its parent.",
  ),
  'lsn.flush.mode': setting.choice(['connector', 'connector_and_driver', 'manual'], {
    default: null,
    ignoreCase: true,
    doc: 'With manual, the connector never advances the slot.',
  }),
  'flush.lsn.source': flag(true, 'False is the former name of lsn.flush.mode=manual.'),
  'status.update.interval.ms': setting.int({
    default: 10_000,
    check: atLeast(1),
    doc: 'How often the server is told that the connector is alive.',
  }),

  'schema.include.list': patternsSetting('Patterns of the schemas to capture.'),
  'schema.exclude.list': patternsSetting('Patterns of the schemas to skip.'),
  'table.include.list': patternsSetting('Patterns of the tables to capture, as schema.table.'),
  'table.exclude.list': patternsSetting('Patterns of the tables to skip.'),
  'column.include.list': patternsSetting(
    'Patterns of the columns in values, as schema.table.column.',
  ),
  'column.exclude.list': patternsSetting('Patterns of the columns to omit from values.'),
  'message.prefix.include.list': patternsSetting(
    'Patterns of the prefixes of the logical decoding messages to capture.',
  ),
  'message.prefix.exclude.list': patternsSetting('Patterns of the prefixes to skip.'),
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

  'snapshot.mode': mode(SNAPSHOT_MODES, 'When the existing rows are read.'),
  'snapshot.locking.mode': mode(
    ['none', 'shared'],
    'With shared, tables cannot be altered during the snapshot.',
  ),
  'snapshot.include.collection.list': patternsSetting(
    'Patterns of the captured tables that the snapshot reads.',
  ),
  'snapshot.select.statement.overrides': setting.list({
    default: [],
    doc: 'Tables whose snapshot has a query of its own.',
  }),
  'snapshot.delay.ms': amount(0, 'A pause before the snapshot.'),
  'snapshot.lock.timeout.ms': amount(
    10_000,
    'How long snapshot.locking.mode=shared waits for a lock.',
  ),
  'streaming.delay.ms': amount(0, 'A pause after the snapshot.'),

  'decimal.handling.mode': mode(
    ['precise', 'double', 'string'],
    'The representation of numeric and money.',
  ),
  'money.fraction.digits': setting.short({
    default: 2,
    check: between(0, 18),
    doc: 'The scale of money.',
  }),
  'time.precision.mode': mode(TIME_MODES, 'The representation of date, time and timestamp.'),
  'binary.handling.mode': mode(
    ['bytes', 'base64', 'base64-url-safe', 'hex'],
    'The representation of bytea.',
  ),
  'hstore.handling.mode': mode(['json', 'map'], 'The representation of hstore.'),
  'interval.handling.mode': mode(['numeric', 'string'], 'The representation of interval.'),
  'include.unknown.datatypes': flag(
    false,
    'Whether columns of unknown types are included, as the bytes of their text.',
  ),
  'event.converting.failure.handling.mode': mode(
    ['warn', 'fail', 'skip'],
    'Unless it is fail, a value that cannot be converted becomes null.',
  ),
  'unavailable.value.placeholder': PLACEHOLDER_SETTING,
  'schema.name.adjustment.mode': mode(ADJUSTMENTS, 'How schema names are made valid for Avro.'),
  'field.name.adjustment.mode': mode(ADJUSTMENTS, 'How field names are made valid for Avro.'),

  'tombstones.on.delete': flag(true, 'Whether a tombstone follows a delete event.'),
  'skip.messages.without.change': flag(
    false,
    'Whether an update of no included column is skipped. It needs REPLICA IDENTITY FULL.',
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
  'slot.max.retries': setting.int({
    default: 6,
    check: atLeast(0),
    doc: 'The task fails if its slot is in use for this many times slot.retry.delay.ms.',
  }),
  'slot.retry.delay.ms': amount(10_000, 'See slot.max.retries.'),
};

export const postgresConfig: ConfigDefinition<PostgresConfig> = defineConfig(
  { ...SETTINGS, ...UNIMPLEMENTED_SETTINGS },
  OTHER_SETTINGS,
);

/** Checks the combinations of settings. */
export function checkPostgresConfig(config: PostgresConfig): Problem[] {
  const problems: Problem[] = [];
  for (const kind of ['schema', 'table', 'column', 'message.prefix'] as const) {
    const [include, key] = [`${kind}.include.list`, `${kind}.exclude.list`] as const;
    if (config[include] && config[key])
      problems.push({ key, message: `${include} and ${key} are mutually exclusive` });
  }
  const key = 'snapshot.select.statement.overrides';
  for (const table of config[key]) {
    if (!config.originals[`${key}.${table}`])
      problems.push({ key, message: `${key}.${table} is missing` });
  }
  return problems;
}

export function addressOf(config: PostgresConfig): PostgresAddress {
  return {
    host: config['database.hostname'],
    port: config['database.port'],
    database: config['database.dbname'],
    user: config['database.user'],
    password: config['database.password'] ?? '',
    sslMode: config['database.sslmode'],
    sslRootCert: config['database.sslrootcert'],
    sslCert: config['database.sslcert'],
    sslKey: config['database.sslkey'],
    sslPassword: config['database.sslpassword'],
    responseTimeoutMs: config['database.query.timeout.ms'],
  };
}
