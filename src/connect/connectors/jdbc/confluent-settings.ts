/** The settings that Confluent's JDBC source and sink share. */
import { type RawConfig, type Setting, setting, tuning } from '../../data/config.ts';
import { checkTimeZone } from '../time-zone.ts';
import type { JdbcCredentials } from './jdbc-url.ts';

/** The release of Confluent's connectors whose documentation this implementation follows. */
export const CONFLUENT_VERSION = '10.8.0';

export type ConfluentConfig = {
  readonly originals: RawConfig;
  readonly 'connection.url': string;
  readonly 'connection.user': string | null;
  readonly 'connection.password': string | null;
  readonly 'db.timezone': string;
  readonly 'quote.sql.identifiers': 'always' | 'never';
};

export const CONFLUENT_SETTINGS: {
  readonly [Name in Exclude<keyof ConfluentConfig, 'originals'>]: Setting<ConfluentConfig[Name]>;
} & {
  readonly 'connection.attempts': Setting;
  readonly 'connection.backoff.ms': Setting;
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
  'connection.attempts': tuning(setting.int({ default: 3 })),
  'connection.backoff.ms': tuning(setting.long({ default: 10_000 })),
  'dialect.name': tuning(setting.string({ default: '' })),
};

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
