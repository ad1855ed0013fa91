/** Confluent's `JdbcSinkConnector`. */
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
import { PLACEHOLDER_SETTING } from '../../sql/unavailable-value.ts';
import { TimeZone } from '../../time-zone.ts';
import {
  CONFLUENT_OTHERS,
  CONFLUENT_SETTINGS,
  CONFLUENT_VERSION,
  connectRetriesOf,
  credentialsOf,
  FORMER_CONFLUENT_VERSIONS,
} from '../confluent-settings.ts';
import { checkConnectionUrl } from '../databases/connection.ts';
import { filesOfJdbcUrl, parseJdbcUrl } from '../url/jdbc-url.ts';
import {
  checkKeyOptions,
  commonOptions,
  INSERT_MODE_SETTING,
  type SinkOptions,
  TOPIC_PLACEHOLDER,
} from './sink-options.ts';
import { openSinkTask } from './sink-task.ts';

const SETTINGS = {
  ...CONFLUENT_SETTINGS,
  'insert.mode': INSERT_MODE_SETTING,
  'pk.mode': setting.choice(['none', 'kafka', 'record_key', 'record_value'], {
    default: 'none',
    ignoreCase: true,
    importance: 'HIGH',
    doc: 'Where the primary key comes from.',
  }),
  'pk.fields': setting.list({
    default: [],
    doc: 'The fields of the primary key. Default: all fields.',
  }),
  'delete.enabled': setting.boolean({
    default: false,
    doc: 'Whether a tombstone deletes its row.',
  }),
  'table.name.format': setting.string({
    default: TOPIC_PLACEHOLDER,
    check: nonEmpty,
    doc: 'The name of the table.',
  }),
  'fields.whitelist': setting.list({
    default: [],
    doc: 'The value fields to write. Default: all fields.',
  }),
  'auto.create': setting.boolean({ default: false, doc: 'Whether a missing table is created.' }),
  'auto.evolve': setting.boolean({ default: false, doc: 'Whether missing columns are added.' }),
  'replace.null.with.default': setting.boolean({
    default: true,
    doc: "Whether null becomes the field's default.",
  }),
  'batch.size': setting.int({
    default: 3000,
    check: atLeast(0),
    doc: 'The most rows in one statement.',
  }),
  'max.retries': setting.int({
    default: 10,
    check: atLeast(0),
    doc: 'How often a row that conflicts with others is retried. If it is set, it also limits an outage.',
  }),
  'retry.backoff.ms': setting.int({
    default: 3000,
    check: atLeast(0),
    doc: 'The least pause before a retry.',
  }),
  'trim.sensitive.log': setting.boolean({
    default: false,
    doc: "Whether errors omit the database's message, which can quote values.",
  }),
  'date.timezone': setting.choice(['UTC', 'DB_TIMEZONE'], {
    default: 'UTC',
    ignoreCase: true,
    doc: 'With DB_TIMEZONE, a date is the day that db.timezone has at its midnight in UTC.',
  }),
  'string.output.value.column.name': setting.string({
    default: 'record_value',
    check: nonEmpty,
    doc: 'The column of a value that is a string.',
  }),
  'unavailable.value.placeholder': PLACEHOLDER_SETTING,
  'table.types': tuning(
    setting.list({ default: ['TABLE'] }),
    'The sink writes to the table or view that has the name.',
  ),
  'timestamp.fields.list': unsupported(
    setting.list({ default: [] }),
    'Use the TimestampConverter transform.',
  ),
};

const definition = defineConfig(SETTINGS, {
  ...CONFLUENT_OTHERS,
  tuning: {
    ...CONFLUENT_OTHERS.tuning,
    'mssql.use.merge.holdlock': 'It applies only to SQL Server.',
    'timestamp.precision.mode': 'It applies only to timestamp.fields.list, which is refused.',
  },
  foreign: [
    'connection.ds.pool.size',
    'database.hostname',
    'include.key',
    'insert.mode.databaselevel',
    'plugin.name',
    'slot.name',
    'table.include.list',
    'tombstones.on.delete',
    'topic.prefix',
  ],
});
type Config = ConfigOf<typeof definition>;

function optionsOf(config: Config): SinkOptions {
  const whitelist = config['fields.whitelist'];
  return {
    ...commonOptions(config.originals, {
      setting: 'max.retries',
      retries: config['max.retries'],
      delayMs: config['retry.backoff.ms'],
    }),
    flavor: 'confluent',
    insertMode: config['insert.mode'],
    keyMode: config['pk.mode'],
    keyFields: config['pk.fields'],
    tableFormat: config['table.name.format'],
    foldsNames: config['quote.sql.identifiers'] === 'never',
    deletes: config['delete.enabled'],
    truncates: false,
    createsTables: config['auto.create'],
    addsColumns: config['auto.evolve'],
    replacesNullWithDefault: config['replace.null.with.default'],
    batchSize: config['batch.size'],
    zone: new TimeZone(config['db.timezone']),
    dateZone: new TimeZone(config['date.timezone'] === 'UTC' ? 'UTC' : config['db.timezone']),
    stringColumn: config['string.output.value.column.name'],
    placeholder: config['unavailable.value.placeholder'],
    hidesMessages: config['trim.sensitive.log'],
    connectRetries: connectRetriesOf(config),
    includesField: (_topic, field) => whitelist.length === 0 || whitelist.includes(field),
    fieldListsOf: () => ({ 'fields.whitelist': whitelist }),
  };
}

const plugin: SinkPlugin<Config> = {
  kind: 'sink',
  className: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClassName: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  version: CONFLUENT_VERSION,
  formerVersions: FORMER_CONFLUENT_VERSIONS,
  files: (config) => filesOfJdbcUrl(config['connection.url'], credentialsOf(config)),
  config: definition,
  validate: async (config) => [
    ...checkConnectionUrl(config['connection.url'], credentialsOf(config), 'sink'),
    ...checkKeyOptions(optionsOf(config), 'pk.mode', 'pk.fields'),
  ],
  create: async (config, context) =>
    openSinkTask(
      parseJdbcUrl(config['connection.url'], credentialsOf(config)),
      optionsOf(config),
      context,
    ),
};

export const confluentJdbcSink: SinkPlugin = plugin;
