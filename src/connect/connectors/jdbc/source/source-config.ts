/** The settings of Confluent's `JdbcSourceConnector`. */
import {
  atLeast,
  type ConfigDefinition,
  defineConfig,
  type Problem,
  setting,
  unsupported,
} from '../../../data/config.ts';
import { checkPatterns, patternsSetting } from '../../sql/name-patterns.ts';
import {
  CONFLUENT_OTHERS,
  CONFLUENT_SETTINGS,
  type ConfluentConfig,
} from '../confluent-settings.ts';

const MODES = ['bulk', 'incrementing', 'timestamp', 'timestamp+incrementing'] as const;
const NUMERIC_MAPPINGS = ['none', 'precision_only', 'best_fit', 'best_fit_eager_double'] as const;
const GRANULARITIES = [
  'connect_logical',
  'micros_long',
  'micros_string',
  'micros_iso_datetime_string',
  'nanos_long',
  'nanos_string',
  'nanos_iso_datetime_string',
] as const;

export type SourceConfig = ConfluentConfig & {
  readonly mode: (typeof MODES)[number];
  readonly 'topic.prefix': string;
  readonly 'table.whitelist': readonly string[];
  readonly 'table.blacklist': readonly string[];
  readonly 'table.include.list': string | null;
  readonly 'table.exclude.list': string | null;
  readonly 'table.types': readonly string[];
  readonly 'schema.pattern': string | null;
  readonly 'catalog.pattern': string | null;
  readonly query: string;
  readonly 'query.masked': string | null;
  readonly 'query.retry.attempts': number;
  readonly 'incrementing.column.mapping': readonly string[];
  readonly 'timestamp.columns.mapping': readonly string[];
  readonly 'query.suffix': string;
  readonly 'incrementing.column.name': string;
  readonly 'timestamp.column.name': readonly string[];
  readonly 'timestamp.initial': number | null;
  readonly 'timestamp.delay.interval.ms': number;
  readonly 'timestamp.granularity': (typeof GRANULARITIES)[number];
  readonly 'validate.non.null': boolean;
  readonly 'numeric.mapping': (typeof NUMERIC_MAPPINGS)[number] | null;
  readonly 'numeric.precision.mapping': boolean;
  readonly 'poll.interval.ms': number;
  readonly 'table.poll.interval.ms': number;
  readonly 'batch.max.rows': number;
};

/** An entry of a column mapping: a pattern of qualified table names, a colon, and one column or `[a|b]`. */
export const MAPPING_ENTRY: RegExp = /^([^:]+?)\s*:\s*\[?([^[\]]+)\]?$/;

function checkMapping(entries: readonly string[]): string | undefined {
  for (const entry of entries) {
    const pattern = MAPPING_ENTRY.exec(entry)?.[1];
    const reason = pattern ? checkPatterns(pattern) : 'Expected pattern:column or pattern:[a|b]';
    if (reason !== undefined) return reason;
  }
  return undefined;
}

const SETTINGS = {
  ...CONFLUENT_SETTINGS,
  mode: setting.choice(MODES, {
    importance: 'HIGH',
    doc: 'How the connector finds new and changed rows.',
  }),
  'topic.prefix': setting.string({
    default: '',
    importance: 'HIGH',
    doc: "The prefix of each table's topic, or the whole topic name with a query.",
  }),
  'table.whitelist': setting.list({ default: [], doc: 'The names of the tables to read.' }),
  'table.blacklist': setting.list({ default: [], doc: 'The names of the tables to skip.' }),
  'table.include.list': patternsSetting('Patterns of the qualified names of the tables to read.'),
  'table.exclude.list': patternsSetting('Patterns of the qualified names of the tables to skip.'),
  'table.types': setting.list({
    default: ['TABLE'],
    doc: 'The kinds of tables to read: TABLE, PARTITIONED TABLE, VIEW, MATERIALIZED VIEW.',
  }),
  'schema.pattern': setting.string({
    default: null,
    doc: "A LIKE pattern of PostgreSQL's schemas.",
  }),
  'catalog.pattern': setting.string({ default: null, doc: "A LIKE pattern of MySQL's databases." }),
  query: setting.string({ default: '', doc: 'A query to run instead of reading tables.' }),
  'query.masked': setting.password({
    default: null,
    doc: 'A query whose text is kept out of logs and errors.',
  }),
  'query.suffix': setting.string({
    default: '',
    doc: 'SQL to append to every query, such as a LIMIT.',
  }),
  'incrementing.column.name': setting.string({
    default: '',
    doc: "A strictly increasing integer column. Default: a table's auto-increment column.",
  }),
  'timestamp.column.name': setting.list({
    default: [],
    doc: 'Columns with the time of the last change. The first one that is not null counts.',
  }),
  'timestamp.initial': setting.long({
    default: null,
    doc: 'The epoch milliseconds after which the first query starts. -1 is the current time.',
  }),
  'timestamp.delay.interval.ms': setting.long({
    default: 0,
    check: atLeast(0),
    doc: 'How old a row must be before it is read, so that earlier transactions can commit.',
  }),
  'timestamp.granularity': setting.choice(GRANULARITIES, {
    default: 'connect_logical',
    ignoreCase: true,
    doc: 'The representation of timestamp columns.',
  }),
  'validate.non.null': setting.boolean({
    default: true,
    doc: "Whether the task fails if a table's incrementing or timestamp columns are nullable.",
  }),
  'numeric.mapping': setting.choice(NUMERIC_MAPPINGS, {
    default: null,
    ignoreCase: true,
    doc: 'When a NUMERIC column becomes an integer or a float64 instead of a Decimal.',
  }),
  'numeric.precision.mapping': setting.boolean({
    default: false,
    doc: 'The former name of numeric.mapping=precision_only.',
  }),
  'poll.interval.ms': setting.int({
    default: 5000,
    check: atLeast(0),
    doc: 'The pause between two queries of a table.',
  }),
  'table.poll.interval.ms': setting.long({
    default: 60_000,
    check: atLeast(0),
    doc: 'How often new tables are looked for.',
  }),
  'batch.max.rows': setting.int({
    default: 100,
    check: atLeast(1),
    doc: 'The most rows in one poll.',
  }),
  'query.retry.attempts': setting.int({
    default: -1,
    doc: 'The consecutive temporary failures after which the task fails. Below 1, there is no limit.',
  }),
  'timestamp.columns.mapping': setting.list({
    default: [],
    check: checkMapping,
    doc: 'The timestamp columns of each table, as pattern:[a|b].',
  }),
  'incrementing.column.mapping': setting.list({
    default: [],
    check: checkMapping,
    doc: 'The incrementing column of each table, as pattern:column.',
  }),
  'transaction.isolation.mode': unsupported(
    setting.string({ default: 'DEFAULT' }),
    'Each query is one transaction, and reads committed rows.',
  ),
};

export const sourceConfig: ConfigDefinition<SourceConfig> = defineConfig(SETTINGS, {
  // The task configs have the last three.
  implemented: [...CONFLUENT_OTHERS.implemented, 'tables', 'tables.fetched', 'task.count'],
  tuning: {
    ...CONFLUENT_OTHERS.tuning,
    'max.buffer.size': 'The rows that are read ahead are bounded in bytes.',
    'poll.linger.ms': 'Rows are passed on as soon as they arrive.',
    'table.monitoring.startup.polling.limit.ms': 'Each task lists the tables itself.',
    'engine.shutdown.timeout': 'The task has no threads to wait for.',
  },
  foreign: ['batch.size', 'buffer.memory', 'compression.type', 'linger.ms'],
  unsupported: {
    ...CONFLUENT_OTHERS.unsupported,
    'table.include': 'Ignoring it would publish every table. Use table.include.list.',
  },
});

/** Returns the custom query, or an empty string. */
export function queryOf(config: SourceConfig): string {
  return config['query.masked'] || config.query;
}

export function checkSourceConfig(config: SourceConfig): Problem[] {
  const problems: Problem[] = [];
  const require = (isMet: boolean, key: string, message: string): void => {
    if (!isMet) problems.push({ key, message });
  };
  const { mode } = config;
  const query = queryOf(config);
  const hasTimes = config['timestamp.column.name'].length > 0;
  const mapsTimes = !query && config['timestamp.columns.mapping'].length > 0;
  require(!mode.includes('timestamp') ||
    hasTimes ||
    mapsTimes, 'timestamp.column.name', `mode=${mode} requires timestamp.column.name`);
  require(!mode.includes('incrementing') ||
    !query ||
    config['incrementing.column.name'] !==
      '', 'incrementing.column.name', `With a query, mode=${mode} requires incrementing.column.name`);
  require(!config.query ||
    !config['query.masked'], 'query.masked', 'query and query.masked are mutually exclusive');
  const [whitelist, blacklist] = [
    config['table.whitelist'].length > 0,
    config['table.blacklist'].length > 0,
  ];
  const hasPatterns = Boolean(config['table.include.list'] || config['table.exclude.list']);
  require(!(
    whitelist && blacklist
  ), 'table.blacklist', 'table.whitelist and table.blacklist are mutually exclusive');
  require(!query ||
    !(
      whitelist ||
      blacklist ||
      hasPatterns
    ), 'query', 'query cannot be combined with a list of tables');
  require(!query ||
    config['topic.prefix'] !==
      '', 'topic.prefix', 'With a query, topic.prefix must name the topic');
  return problems;
}
