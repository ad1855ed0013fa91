/** The settings that Confluent's JDBC source and sink share. */
import {
  atLeast,
  type RawConfig,
  type Setting,
  setting,
  tuning,
  unsupported,
} from '../../data/config.ts';
import type { OtherSettings } from '../../data/setting-support.ts';
import { type RetrySettings, UNLIMITED_RETRIES } from '../sql/failures.ts';
import { checkTimeZone } from '../time-zone.ts';
import type { JdbcCredentials } from './url/jdbc-url.ts';

/** The release of Confluent's connectors that this implementation follows. */
export const CONFLUENT_VERSION = '10.9.7';
/** The other versions that a config in the config topic may pin in `connector.plugin.version`. */
export const FORMER_CONFLUENT_VERSIONS: readonly string[] = ['10.8.0'];

export type ConfluentConfig = {
  readonly originals: RawConfig;
  readonly 'connection.url': string;
  readonly 'connection.user': string | null;
  readonly 'connection.password': string | null;
  readonly 'connection.attempts': number | null;
  readonly 'connection.backoff.ms': number | null;
  readonly 'db.timezone': string;
  readonly 'quote.sql.identifiers': 'always' | 'never';
};

export const CONFLUENT_SETTINGS: {
  readonly [Name in Exclude<keyof ConfluentConfig, 'originals'>]: Setting<ConfluentConfig[Name]>;
} & {
  readonly 'date.calendar.system': Setting;
  readonly 'jdbc.credentials.provider.class': Setting;
  readonly 'dialect.name': Setting;
} = {
  'connection.url': setting.string({
    importance: 'HIGH',
    doc: 'A JDBC URL of PostgreSQL, MySQL or SQLite.',
  }),
  'connection.user': setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The database user.',
  }),
  'connection.password': setting.password({
    default: null,
    importance: 'HIGH',
    doc: "The user's password.",
  }),
  'db.timezone': setting.string({
    default: 'UTC',
    check: checkTimeZone,
    doc: 'The time zone of columns that store none.',
  }),
  'quote.sql.identifiers': setting.choice(['always', 'never'], {
    default: 'always',
    ignoreCase: true,
    doc: 'With never, names follow the case rules of unquoted identifiers.',
  }),
  'connection.attempts': setting.int({
    default: null,
    check: atLeast(1),
    doc: 'The consecutive attempts to connect after which the task fails. Default: no limit.',
  }),
  'connection.backoff.ms': setting.long({
    default: null,
    check: atLeast(0),
    doc: 'The least pause between attempts to connect. Default: 10000 with connection.attempts.',
  }),
  'dialect.name': tuning(setting.string({ default: '' }), 'The URL determines the dialect.'),
  'date.calendar.system': unsupported(
    setting.choice(['PROLEPTIC_GREGORIAN', 'LEGACY'], {
      default: 'PROLEPTIC_GREGORIAN',
      ignoreCase: true,
    }),
    'Dates before 1582 always use the proleptic Gregorian calendar.',
  ),
  'jdbc.credentials.provider.class': unsupported(
    setting.className({ default: 'io.confluent.connect.jdbc.util.DefaultJdbcCredentialsProvider' }),
    'Use connection.password with a config provider.',
  ),
};

/** The settings of both classes that have no type. `connection.*` has the status of its URL parameter. */
export const CONFLUENT_OTHERS: Required<
  Pick<OtherSettings, 'implemented' | 'tuning' | 'unsupported'>
> = {
  implemented: ['connection.*'],
  tuning: {
    '_*': 'The name marks a comment.',
    'confluent.license': 'The connector needs no license.',
    'confluent.topic.*': 'The connector needs no license.',
  },
  unsupported: {
    'connection.javax.net.ssl.*': 'Name the certificates with the parameters of connection.url.',
    'connection.oracle.*': 'Oracle is not supported.',
    'jdbc.credentials.provider.*': 'Use connection.password with a config provider.',
  },
};

export function connectRetriesOf(config: ConfluentConfig): RetrySettings {
  const { 'connection.attempts': attempts, 'connection.backoff.ms': delayMs } = config;
  if (attempts === null) return { ...UNLIMITED_RETRIES, delayMs: delayMs ?? 0 };
  return { setting: 'connection.attempts', retries: attempts - 1, delayMs: delayMs ?? 10_000 };
}

const PROPERTY_PREFIX = 'connection.';

/** As in Confluent's connectors, any other setting `connection.NAME` is the driver's property `NAME`. */
export function credentialsOf(config: ConfluentConfig): JdbcCredentials {
  const properties = Object.entries(config.originals).flatMap(([name, value]) =>
    name.startsWith(PROPERTY_PREFIX) && !(name in CONFLUENT_SETTINGS) && value !== null
      ? [[name.slice(PROPERTY_PREFIX.length), value] as const]
      : [],
  );
  return { user: config['connection.user'], password: config['connection.password'], properties };
}
