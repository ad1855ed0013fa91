/** The settings of Debezium's `PostgresConnector`. */
import {
  atLeast,
  between,
  type ConfigDefinition,
  defineConfig,
  nonEmpty,
  setting,
} from '../../../data/config.ts';
import { patternsSetting } from '../../sql/name-patterns.ts';
import type { PostgresAddress } from '../../sql/postgres-connection.ts';
import { SSL_MODES } from '../../sql/postgres-tls.ts';
import {
  amount,
  COMMON_SETTINGS,
  type CommonConfig,
  flag,
  matching,
  mode,
  optional,
  TIME_MODES,
} from '../common/settings.ts';
import { OTHER_SETTINGS, UNIMPLEMENTED_SETTINGS } from './unimplemented-settings.ts';

const SNAPSHOT_MODES = [
  'initial',
  'always',
  'initial_only',
  'no_data',
  'never',
  'when_needed',
  // Debezium 1's name for initial.
  'exported',
] as const;
export type PostgresConfig = CommonConfig &
  Readonly<
    Record<
      | `database.${'sslcert' | 'sslkey' | 'sslpassword' | 'sslrootcert'}`
      | `${'schema' | 'message.prefix'}.${'include' | 'exclude'}.list`,
      string | null
    > &
      Record<'database.dbname' | 'slot.name' | 'publication.name', string> &
      Record<
        | 'money.fraction.digits'
        | 'status.update.interval.ms'
        | `slot.${'max.retries' | 'retry.delay.ms'}`,
        number
      > &
      Record<
        | 'include.unknown.datatypes'
        | 'publish.via.partition.root'
        | 'slot.drop.on.stop'
        | 'flush.lsn.source',
        boolean
      >
  > & {
    readonly 'database.sslmode': PostgresAddress['sslMode'];
    readonly 'publication.autocreate.mode': 'all_tables' | 'filtered' | 'no_tables' | 'disabled';
    readonly 'lsn.flush.mode': 'connector' | 'connector_and_driver' | 'manual' | null;
    readonly 'snapshot.mode': (typeof SNAPSHOT_MODES)[number];
    readonly 'snapshot.locking.mode': 'none' | 'shared';
    readonly 'hstore.handling.mode': 'json' | 'map';
    readonly 'interval.handling.mode': 'numeric' | 'string';
  };

const SETTINGS = {
  ...COMMON_SETTINGS,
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
  'message.prefix.include.list': patternsSetting(
    'Patterns of the prefixes of the logical decoding messages to capture.',
  ),
  'message.prefix.exclude.list': patternsSetting('Patterns of the prefixes to skip.'),

  'snapshot.mode': mode(SNAPSHOT_MODES, 'When the existing rows are read.'),
  'snapshot.locking.mode': mode(
    ['none', 'shared'],
    'With shared, tables cannot be altered during the snapshot.',
  ),

  'money.fraction.digits': setting.short({
    default: 2,
    check: between(0, 18),
    doc: 'The scale of money.',
  }),
  'time.precision.mode': mode(TIME_MODES, 'The representation of date, time and timestamp.'),
  'hstore.handling.mode': mode(['json', 'map'], 'The representation of hstore.'),
  'interval.handling.mode': mode(['numeric', 'string'], 'The representation of interval.'),
  'include.unknown.datatypes': flag(
    false,
    'Whether columns of unknown types are included, as the bytes of their text.',
  ),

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

export function advancesSlot(config: PostgresConfig): boolean {
  const mode = config['lsn.flush.mode'];
  return mode === null ? config['flush.lsn.source'] : mode !== 'manual';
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
