/** The settings of Debezium's `MySqlConnector` and `MariaDbConnector`. */

import { checkServers } from '../../../../client/client-properties.ts';
import {
  atLeast,
  between,
  type ConfigDefinition,
  defineConfig,
  nonEmpty,
  type Setting,
  setting,
} from '../../../data/config.ts';
import type { MysqlServer } from '../../sql/mysql-connection.ts';
import { type KeyStore, MYSQL_SSL_MODES } from '../../sql/mysql-tls.ts';
import { patternsSetting } from '../../sql/name-patterns.ts';
import {
  COMMON_SETTINGS,
  type CommonConfig,
  flag,
  mode,
  optional,
  TIME_MODES,
} from '../common/settings.ts';
import { OTHER_SETTINGS, unimplementedSettings } from './unimplemented-settings.ts';

/** The connector's name in `source.connector` and in schema names. Either one reads either kind of server. */
export type Flavor = 'mysql' | 'mariadb';

/** The `schema_only` modes are the names of `no_data` and `recovery` before Debezium 2.6. */
const SNAPSHOT_MODES = [
  'initial',
  'always',
  'initial_only',
  'no_data',
  'when_needed',
  'recovery',
  'schema_only',
  'schema_only_recovery',
] as const;

type History<Name extends string> = `schema.history.internal.${Name}`;

export type MysqlConfig = CommonConfig &
  Readonly<
    Record<
      | `database.${'include' | 'exclude'}.list`
      | `database.ssl.${'key' | 'trust'}store${'' | '.password'}`,
      string | null
    > &
      Record<History<`kafka.${'topic' | 'bootstrap.servers'}`>, string> &
      Record<'database.server.id' | `connect.${'timeout' | 'keep.alive.interval'}.ms`, number> &
      Record<
        | `include.${'schema.changes' | 'query'}`
        | 'enable.time.adjuster'
        | 'database.allowPublicKeyRetrieval'
        | 'read.only'
        | History<'skip.unparseable.ddl' | `store.only.captured.${'tables' | 'databases'}.ddl`>,
        boolean
      >
  > & {
    readonly converters: readonly string[];
    readonly 'database.ssl.mode': keyof typeof MYSQL_SSL_MODES;
    readonly 'snapshot.mode': (typeof SNAPSHOT_MODES)[number];
    readonly 'snapshot.locking.mode': 'minimal' | 'extended' | 'none';
    readonly 'bigint.unsigned.handling.mode': 'long' | 'precise';
  };

const required = (doc: string): Setting<string> =>
  setting.string({ check: nonEmpty, importance: 'HIGH', doc });
const password = (doc: string): Setting<string | null> => setting.password({ default: null, doc });

function snapshotMode(): Setting<MysqlConfig['snapshot.mode']> {
  const choice = mode(SNAPSHOT_MODES, 'When the existing rows are read.');
  const check: typeof choice.check = (value) =>
    /^never$/i.test(value)
      ? 'Without a snapshot, the definitions of the tables are unknown. Use no_data, which reads them but no rows.'
      : choice.check!(value);
  return { ...choice, check: Object.assign(check, choice.check) };
}

const SETTINGS = {
  ...COMMON_SETTINGS,
  'database.port': setting.int({
    default: 3306,
    check: between(1, 65_535),
    importance: 'HIGH',
    doc: "The server's port.",
  }),
  'database.user': required(
    'A user with SELECT, RELOAD, REPLICATION SLAVE and REPLICATION CLIENT.',
  ),
  'database.password': password("The user's password."),
  'database.server.id': setting.long({
    default: 0,
    check: between(0, 2 ** 32 - 1),
    importance: 'HIGH',
    doc: 'An ID that no other replica or connector of the server has. 0 picks a random one.',
  }),
  'database.ssl.keystore': optional(
    "A JKS, PKCS #12 or PEM file with the client's key and certificate.",
  ),
  'database.ssl.keystore.password': password("The key store's password."),
  'database.ssl.truststore': optional('A JKS, PKCS #12 or PEM file with the trusted certificates.'),
  'database.ssl.truststore.password': password("The trust store's password."),
  'database.allowPublicKeyRetrieval': flag(
    false,
    'Whether caching_sha2_password may ask a server without TLS for its public key.',
  ),
  'connect.timeout.ms': setting.int({
    default: 30_000,
    check: atLeast(1),
    doc: 'How long connecting may take.',
  }),
  'connect.keep.alive.interval.ms': setting.long({
    default: 60_000,
    check: atLeast(1),
    doc: 'The task reconnects if the server, which sends heartbeats, is silent for this long.',
  }),
  'read.only': flag(false, 'Whether incremental snapshots must not write to the signal table.'),

  'database.include.list': patternsSetting('Patterns of the databases to capture.'),
  'database.exclude.list': patternsSetting('Patterns of the databases to skip.'),
  'snapshot.mode': snapshotMode(),
  'snapshot.locking.mode': mode(
    ['minimal', 'extended', 'none'],
    'Whether writes are blocked while the definitions are read, during the whole snapshot, or never.',
  ),

  'schema.history.internal.kafka.topic': required("The topic that keeps the tables' definitions."),
  'schema.history.internal.kafka.bootstrap.servers': setting.string({
    check: checkServers,
    importance: 'HIGH',
    doc: 'The cluster of the schema history.',
  }),
  'schema.history.internal.skip.unparseable.ddl': flag(
    false,
    'Whether a statement that cannot be interpreted only causes a warning.',
  ),
  'schema.history.internal.store.only.captured.tables.ddl': flag(
    false,
    'Whether statements about other tables are omitted.',
  ),
  'schema.history.internal.store.only.captured.databases.ddl': flag(
    false,
    'Whether statements about other databases are omitted.',
  ),
  'include.schema.changes': flag(
    true,
    'Whether schema changes are written to the topic named topic.prefix.',
  ),
  'include.query': flag(
    false,
    'Whether source.query has the statement of a change, if the binlog has it.',
  ),

  'time.precision.mode': setting.choice(TIME_MODES, {
    default: 'adaptive_time_microseconds',
    ignoreCase: true,
    doc: 'The representation of DATE, TIME and DATETIME.',
  }),
  'bigint.unsigned.handling.mode': mode(
    ['long', 'precise'],
    'The representation of BIGINT UNSIGNED.',
  ),
  converters: setting.list({
    default: [],
    doc: 'Names of converters, whose NAME.type must be TinyIntOneToBooleanConverter.',
  }),
  'enable.time.adjuster': flag(true, 'Whether the years 0 to 99 become 1970 to 2069.'),
};

export function mysqlConfig(flavor: Flavor): ConfigDefinition<MysqlConfig> {
  const sslMode = setting.choice(Object.keys(MYSQL_SSL_MODES) as (keyof typeof MYSQL_SSL_MODES)[], {
    default: flavor === 'mysql' ? 'preferred' : 'disable',
    ignoreCase: true,
    doc: 'Whether TLS is used and verified.',
  });
  return defineConfig(
    { ...SETTINGS, 'database.ssl.mode': sslMode, ...unimplementedSettings(flavor) },
    OTHER_SETTINGS,
  );
}

export function serverOf(config: MysqlConfig): MysqlServer {
  const store = (name: `database.ssl.${'key' | 'trust'}store`): KeyStore | null =>
    config[name] ? { path: config[name], password: config[`${name}.password`] } : null;
  return {
    host: config['database.hostname'],
    port: config['database.port'],
    user: config['database.user'],
    password: config['database.password'] ?? '',
    sslMode: MYSQL_SSL_MODES[config['database.ssl.mode']],
    trustStore: store('database.ssl.truststore'),
    keyStore: store('database.ssl.keystore'),
    minTlsVersion: 'TLSv1.2',
    allowPublicKeyRetrieval: config['database.allowPublicKeyRetrieval'],
    connectTimeoutMs: config['connect.timeout.ms'],
    responseTimeoutMs: config['database.query.timeout.ms'],
  };
}
