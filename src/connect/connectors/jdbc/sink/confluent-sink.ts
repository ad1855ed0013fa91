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
import { TimeZone } from '../../time-zone.ts';
import { CONFLUENT_SETTINGS, CONFLUENT_VERSION, credentialsOf } from '../confluent-settings.ts';
import { checkConnectionUrl } from '../databases/connection.ts';
import { filesOfJdbcUrl, parseJdbcUrl } from '../jdbc-url.ts';
import {
  checkKeyOptions,
  INSERT_MODES,
  type SinkOptions,
  TOPIC_PLACEHOLDER,
} from './sink-options.ts';
import { openSinkTask } from './sink-task.ts';

const definition = defineConfig({
  ...CONFLUENT_SETTINGS,
  'insert.mode': setting.choice(INSERT_MODES, {
    default: 'insert',
    ignoreCase: true,
    importance: 'HIGH',
    doc: 'The statement that writes a record.',
  }),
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
  'table.types': tuning(setting.list({ default: ['TABLE'] })),
  'max.retries': tuning(setting.int({ default: 10 })),
  'retry.backoff.ms': tuning(setting.int({ default: 3000 })),
  'trim.sensitive.log': tuning(setting.boolean({ default: false })),
  'date.timezone': unsupported(setting.string({ default: 'DB_TIMEZONE' })),
  'timestamp.fields.list': unsupported(
    setting.list({ default: [] }),
    'Use the TimestampConverter transform.',
  ),
});
type Config = ConfigOf<typeof definition>;

function optionsOf(config: Config): SinkOptions {
  const whitelist = config['fields.whitelist'];
  return {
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
    includesField: (_topic, field) => whitelist.length === 0 || whitelist.includes(field),
  };
}

const plugin: SinkPlugin<Config> = {
  kind: 'sink',
  className: 'io.confluent.connect.jdbc.JdbcSinkConnector',
  taskClassName: 'io.confluent.connect.jdbc.sink.JdbcSinkTask',
  version: CONFLUENT_VERSION,
  files: (config) => filesOfJdbcUrl(config['connection.url'], credentialsOf(config)),
  config: definition,
  validate: async (config) => [
    ...checkConnectionUrl(config['connection.url'], credentialsOf(config)),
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
