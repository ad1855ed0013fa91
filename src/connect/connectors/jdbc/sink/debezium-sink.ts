/** Debezium's `JdbcSinkConnector`, which also takes change events as Debezium's sources write them. */
import {
  atLeast,
  type ConfigOf,
  defineConfig,
  nonEmpty,
  setting,
  tuning,
  unsupported,
} from '../../../data/config.ts';
import type { SinkPlugin } from '../../../data/plugin.ts';
import { UNLIMITED_RETRIES } from '../../sql/failures.ts';
import { sameReason } from '../../sql/same-reason.ts';
import { PLACEHOLDER_SETTING } from '../../sql/unavailable-value.ts';
import { checkTimeZone, TimeZone } from '../../time-zone.ts';
import { checkConnectionUrl } from '../databases/connection.ts';
import { filesOfJdbcUrl, type JdbcCredentials, parseJdbcUrl } from '../url/jdbc-url.ts';
import {
  checkKeyOptions,
  commonOptions,
  INSERT_MODE_SETTING,
  type SinkOptions,
  TOPIC_PLACEHOLDER,
} from './sink-options.ts';
import { openSinkTask } from './sink-task.ts';

const ONE_CONNECTION = 'A task has one connection.';
const USE_TRANSFORM = 'Rename topics and fields with a transform.';

const SETTINGS = {
  'connection.url': setting.string({
    importance: 'HIGH',
    doc: 'A JDBC URL of PostgreSQL, MySQL or SQLite.',
  }),
  'connection.username': setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The database user.',
  }),
  'connection.password': setting.password({
    default: null,
    importance: 'HIGH',
    doc: "The user's password.",
  }),
  'insert.mode': INSERT_MODE_SETTING,
  'primary.key.mode': setting.choice(
    ['none', 'kafka', 'record_key', 'record_value', 'record_header'],
    {
      default: 'none',
      ignoreCase: true,
      importance: 'HIGH',
      doc: 'Where the primary key comes from.',
    },
  ),
  'primary.key.fields': setting.list({
    default: [],
    doc: 'The fields of the primary key. Default: all fields.',
  }),
  'delete.enabled': setting.boolean({
    default: false,
    doc: 'Whether delete events and tombstones delete rows.',
  }),
  'truncate.enabled': setting.boolean({
    default: false,
    doc: 'Whether a truncate event empties the table.',
  }),
  'schema.evolution': setting.choice(['none', 'basic'], {
    default: 'none',
    ignoreCase: true,
    doc: 'With basic, missing tables are created and missing columns are added.',
  }),
  'collection.name.format': setting.string({
    default: null,
    check: nonEmpty,
    doc: 'The name of the table. Default: the topic, with underscores for dots.',
  }),
  'table.name.format': setting.string({
    default: null,
    check: nonEmpty,
    doc: 'The former name of collection.name.format.',
  }),
  'field.include.list': setting.list({
    default: [],
    doc: 'The fields to write, each as field or topic:field.',
  }),
  'field.exclude.list': setting.list({
    default: [],
    doc: 'The fields to skip, each as field or topic:field.',
  }),
  'quote.identifiers': setting.boolean({
    default: false,
    doc: 'Whether names keep their case in PostgreSQL.',
  }),
  'use.time.zone': setting.string({
    default: null,
    check: checkTimeZone,
    doc: 'The time zone of columns that store none. Default: UTC.',
  }),
  'database.time_zone': setting.string({
    default: 'UTC',
    check: checkTimeZone,
    doc: 'The former name of use.time.zone.',
  }),
  'batch.size': setting.int({
    default: 500,
    check: atLeast(1),
    doc: 'The most rows in one statement.',
  }),
  'flush.max.retries': setting.int({
    default: 5,
    check: atLeast(0),
    doc: 'How often a row that conflicts with others is retried. If it is set, it also limits an outage.',
  }),
  'flush.retry.delay.ms': setting.long({
    default: 1000,
    check: atLeast(0),
    doc: 'The least pause before a retry.',
  }),
  'unavailable.value.placeholder': PLACEHOLDER_SETTING,
  'use.reduction.buffer': tuning(
    setting.boolean({ default: false }),
    'Applying every change of a key ends in the same row as applying the last.',
  ),
  'connection.pool.min_size': tuning(setting.int({ default: 5 }), ONE_CONNECTION),
  'connection.pool.max_size': tuning(setting.int({ default: 32 }), ONE_CONNECTION),
  'connection.restart.on.errors': tuning(
    setting.boolean({ default: false }),
    'The task always reconnects, and repeats the whole transaction. flush.max.retries limits that.',
  ),
  'collection.naming.strategy': unsupported(
    setting.className({ default: 'io.debezium.sink.naming.DefaultCollectionNamingStrategy' }),
    USE_TRANSFORM,
  ),
  'table.naming.strategy': unsupported(
    setting.className({ default: 'io.debezium.connector.jdbc.naming.DefaultTableNamingStrategy' }),
    USE_TRANSFORM,
  ),
  'column.naming.strategy': unsupported(
    setting.className({ default: 'io.debezium.connector.jdbc.naming.DefaultColumnNamingStrategy' }),
    USE_TRANSFORM,
  ),
  'collection.table.format': unsupported(
    setting.string({ default: null }),
    'Use collection.name.format.',
  ),
};

const definition = defineConfig(SETTINGS, {
  tuning: {
    '_*': 'The name marks a comment.',
    ...sameReason(
      ONE_CONNECTION,
      'connection.pool.* connection.provider hibernate.agroal.* hibernate.c3p0.*',
    ),
    ...sameReason('The URL determines the dialect.', 'dialect.name hibernate.dialect'),
    ...sameReason("It concerns Hibernate's log.", 'hibernate.show_sql hibernate.format_sql'),
    'dialect.sqlserver.*': 'It applies only to SQL Server.',
    'dialect.postgres.postgis.schema': 'It applies only to geometries, which the sink refuses.',
    'dialect.postgres.unnest.insert.enabled': 'The sink always writes many rows in one statement.',
    'cloud.events.schema.name.pattern': 'It applies only to CloudEvents, which the sink refuses.',
  },
  foreign: [
    'auto.create',
    'auto.evolve',
    'max.retries',
    'quote.sql.identifiers',
    'retry.backoff.ms',
  ],
  unsupported: { 'hibernate.*': 'Use the parameters of connection.url.' },
});
type Config = ConfigOf<typeof definition>;

function credentialsOf(config: Config): JdbcCredentials {
  return { user: config['connection.username'], password: config['connection.password'] };
}

/** An entry of a field list is `FIELD` for every topic, or `TOPIC:FIELD`. */
function fieldsOfTopic(list: readonly string[], topic: string): string[] {
  return list.flatMap((entry) => {
    if (entry.startsWith(`${topic}:`)) return [entry.slice(topic.length + 1)];
    return entry.includes(':') ? [] : [entry];
  });
}

function optionsOf(config: Config): SinkOptions {
  const lists = (list: readonly string[], topic: string, field: string): boolean =>
    list.includes(field) || list.includes(`${topic}:${field}`);
  const included = config['field.include.list'];
  const appliesTo = (topic: string): boolean =>
    included.some((it) => !it.includes(':') || it.startsWith(`${topic}:`));
  return {
    ...commonOptions(config.originals, {
      setting: 'flush.max.retries',
      retries: config['flush.max.retries'],
      delayMs: config['flush.retry.delay.ms'],
    }),
    flavor: 'debezium',
    insertMode: config['insert.mode'],
    keyMode: config['primary.key.mode'],
    keyFields: config['primary.key.fields'],
    tableFormat:
      config['collection.name.format'] ?? config['table.name.format'] ?? TOPIC_PLACEHOLDER,
    foldsNames: !config['quote.identifiers'],
    deletes: config['delete.enabled'],
    truncates: config['truncate.enabled'],
    createsTables: config['schema.evolution'] === 'basic',
    addsColumns: config['schema.evolution'] === 'basic',
    replacesNullWithDefault: false,
    batchSize: config['batch.size'],
    zone: new TimeZone(config['use.time.zone'] ?? config['database.time_zone']),
    dateZone: new TimeZone('UTC'),
    stringColumn: null,
    placeholder: config['unavailable.value.placeholder'],
    hidesMessages: false,
    connectRetries: UNLIMITED_RETRIES,
    includesField: (topic, field) =>
      (!appliesTo(topic) || lists(included, topic, field)) &&
      !lists(config['field.exclude.list'], topic, field),
    fieldListsOf: (topic) => ({
      'field.include.list': fieldsOfTopic(included, topic),
      'field.exclude.list': fieldsOfTopic(config['field.exclude.list'], topic),
    }),
  };
}

const plugin: SinkPlugin<Config> = {
  kind: 'sink',
  className: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  taskClassName: 'io.debezium.connector.jdbc.JdbcSinkConnectorTask',
  version: '3.6.0.Final',
  files: (config) => filesOfJdbcUrl(config['connection.url'], credentialsOf(config)),
  config: definition,
  validate: async (config) => [
    ...checkConnectionUrl(config['connection.url'], credentialsOf(config), 'sink'),
    ...checkKeyOptions(optionsOf(config), 'primary.key.mode', 'primary.key.fields'),
  ],
  create: async (config, context) =>
    openSinkTask(
      parseJdbcUrl(config['connection.url'], credentialsOf(config)),
      optionsOf(config),
      context,
    ),
};

export const debeziumJdbcSink: SinkPlugin = plugin;
