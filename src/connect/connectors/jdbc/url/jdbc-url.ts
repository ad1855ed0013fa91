/** Parses the `jdbc:` URLs of the PostgreSQL, MySQL and SQLite drivers. Errors never repeat the URL: it may hold a password. */

import type { NamedFile } from '../../../data/plugin.ts';
import {
  MYSQL_PARAMETERS,
  POSTGRES_PARAMETERS,
  SQLITE_PARAMETERS,
} from '../../sql/driver-parameters.ts';
import type { MysqlServer } from '../../sql/mysql-connection.ts';
import type { KeyStore } from '../../sql/mysql-tls.ts';
import { MYSQL_SSL_MODES } from '../../sql/mysql-tls.ts';
import type { PostgresAddress } from '../../sql/postgres-connection.ts';
import { SSL_MODES } from '../../sql/postgres-tls.ts';
import { invalidUrl, Parameters } from './parameters.ts';

type Server = {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
};

export type MysqlAddress = Server &
  MysqlServer & {
    readonly tinyInt1isBit: boolean;
    readonly isZeroDateNull: boolean;
    /** Assignments for `SET SESSION`. */
    readonly sessionVariables: string | null;
  };

export type SqliteAddress = {
  readonly path: string;
  /** Statements such as `foreign_keys = 0`. */
  readonly pragmas: readonly string[];
};

type PostgresJdbcAddress = PostgresAddress & {
  readonly searchPath: string | null;
  readonly isReadOnly: boolean;
};

type Address =
  | ({ readonly kind: 'postgres' } & PostgresJdbcAddress)
  | ({ readonly kind: 'mysql' } & MysqlAddress)
  | ({ readonly kind: 'sqlite' } & SqliteAddress);

/** `unknownParameters` have no effect, as in the Java driver. */
export type DatabaseAddress = Address & { readonly unknownParameters: readonly string[] };

export type JdbcCredentials = {
  readonly user: string | null;
  readonly password: string | null;
  /** Driver properties, which have the names and the meaning of URL parameters. */
  readonly properties?: readonly (readonly [name: string, value: string])[];
};

const SSL_FACTORIES = [
  'org.postgresql.ssl.LibPQFactory',
  'org.postgresql.ssl.DefaultJavaSSLFactory',
  'org.postgresql.ssl.NonValidatingFactory',
] as const;

const TABLES = {
  postgres: POSTGRES_PARAMETERS,
  mysql: MYSQL_PARAMETERS,
  sqlite: SQLITE_PARAMETERS,
};

/** Throws `ConnectConfigError`. As in JDBC, the parameters, user and password in the URL take precedence over `login`. */
export function parseJdbcUrl(url: string, login: JdbcCredentials): DatabaseAddress {
  const [, driver, location = '', query = ''] = /^jdbc:(\w+):([^?]*)(?:\?(.*))?$/s.exec(url) ?? [];
  const parameters = new Parameters([...(login.properties ?? []), ...new URLSearchParams(query)]);
  let address: Address;
  if (driver === 'postgresql') {
    address = postgresAddress(serverOf(location, 5432, parameters, login), parameters);
  } else if (driver === 'mysql' || driver === 'mariadb') {
    address = mysqlAddress(serverOf(location, 3306, parameters, login), parameters, driver);
  } else if (driver === 'sqlite') {
    address = sqliteAddress(location, parameters);
  } else {
    throw invalidUrl(
      'expected a URL that starts with jdbc:postgresql:, jdbc:mysql: or jdbc:sqlite:. ' +
        "For other databases, install the Java connector, and name its class in the worker's odradek.java.prefer",
    );
  }
  return { ...address, unknownParameters: parameters.checkRest(TABLES[address.kind]) };
}

/** Returns the local files that a connection opens. Throws like `parseJdbcUrl`. */
export function filesOfJdbcUrl(url: string, login: JdbcCredentials): NamedFile[] {
  const key = 'connection.url';
  const address = parseJdbcUrl(url, login);
  if (address.kind === 'sqlite')
    return address.path === ':memory:' ? [] : [{ key, path: address.path }];
  const paths =
    address.kind === 'postgres'
      ? [
          address.sslRootCert === 'system' ? null : address.sslRootCert,
          address.sslCert,
          address.sslKey,
        ]
      : [address.trustStore?.path, address.keyStore?.path];
  return paths.flatMap((path) => (path ? [{ key, path, isSecret: true }] : []));
}

function serverOf(
  location: string,
  defaultPort: number,
  parameters: Parameters,
  login: JdbcCredentials,
): Server {
  const url = URL.parse(location.startsWith('//') ? `db:${location}` : `db:///${location}`);
  if (url === null || url.host.includes(','))
    throw invalidUrl('expected one host, as in //host:port/database');
  try {
    return {
      host: url.hostname.replace(/^\[|\]$/g, '') || 'localhost',
      port: url.port === '' ? defaultPort : Number(url.port),
      database: decodeURIComponent(url.pathname.slice(1)),
      user: parameters.take('user') ?? (decodeURIComponent(url.username) || login.user) ?? '',
      password:
        parameters.take('password') ?? (decodeURIComponent(url.password) || login.password) ?? '',
    };
  } catch {
    throw invalidUrl('the URL has invalid percent-encoding');
  }
}

function postgresAddress(server: Server, parameters: Parameters): Address {
  const isTrusting = parameters.choice('sslfactory', SSL_FACTORIES) === SSL_FACTORIES[2];
  const fallback = parameters.flag('ssl') ? (isTrusting ? 'require' : 'verify-full') : 'prefer';
  const timeoutsMs = ['connectTimeout', 'loginTimeout'].map((it) =>
    parameters.durationMs(it, 1000),
  );
  return {
    kind: 'postgres',
    ...server,
    searchPath: parameters.take('currentSchema'),
    isReadOnly: parameters.flag('readOnly') ?? false,
    options: parameters.take('options'),
    applicationName: parameters.take('ApplicationName'),
    connectTimeoutMs: Math.max(...timeoutsMs),
    responseTimeoutMs: parameters.durationMs('socketTimeout', 1000),
    sslMode: parameters.choice('sslmode', SSL_MODES) ?? fallback,
    sslRootCert: parameters.take('sslrootcert'),
    sslCert: parameters.take('sslcert'),
    sslKey: parameters.take('sslkey'),
    sslPassword: parameters.take('sslpassword'),
  };
}

function mysqlAddress(server: Server, parameters: Parameters, driver: string): Address {
  const zeroDates = parameters.choice('zeroDateTimeBehavior', [
    'exception',
    'convert_to_null',
    'convertToNull',
  ]);
  const [versions, formerVersions] = ['tlsVersions', 'enabledTLSProtocols'].map((name) =>
    parameters.take(name),
  );
  return {
    kind: 'mysql',
    ...server,
    sslMode: mysqlSslMode(parameters, driver),
    trustStore: keyStoreOf(parameters, 'trustCertificateKeyStore'),
    keyStore: keyStoreOf(parameters, 'clientCertificateKeyStore'),
    minTlsVersion: (versions ?? formerVersions) === 'TLSv1.3' ? 'TLSv1.3' : 'TLSv1.2',
    allowPublicKeyRetrieval: parameters.flag('allowPublicKeyRetrieval') ?? false,
    tinyInt1isBit: parameters.flag('tinyInt1isBit') ?? true,
    isZeroDateNull: zeroDates !== null && zeroDates !== 'exception',
    sessionVariables: parameters.take('sessionVariables'),
    connectTimeoutMs: parameters.durationMs('connectTimeout', 1),
    responseTimeoutMs: parameters.durationMs('socketTimeout', 1),
  };
}

function mysqlSslMode(parameters: Parameters, driver: string): MysqlAddress['sslMode'] {
  const [useSsl, requireSsl, verify] = ['useSSL', 'requireSSL', 'verifyServerCertificate'].map(
    (name) => parameters.flag(name),
  );
  const isTrusting = parameters.flag('trustServerCertificate');
  const names = Object.keys(MYSQL_SSL_MODES) as (keyof typeof MYSQL_SSL_MODES)[];
  const mode = parameters.choice('sslMode', names);
  if (mode !== null) return MYSQL_SSL_MODES[mode];
  if (useSsl === false) return 'disabled';
  // In Connector/J, useSSL=true only prefers TLS. In MariaDB's driver, it demands a verified server.
  if (useSsl && driver === 'mariadb') return isTrusting ? 'required' : 'verify_identity';
  return verify ? 'verify_ca' : requireSsl ? 'required' : 'preferred';
}

function keyStoreOf(parameters: Parameters, prefix: string): KeyStore | null {
  const [url, password] = [parameters.take(`${prefix}Url`), parameters.take(`${prefix}Password`)];
  if (!url) return null;
  if (!url.startsWith('file:'))
    throw invalidUrl(`the parameter ${prefix}Url must start with file:`);
  return { path: url.replace(/^file:(\/\/(?=\/))?/, ''), password };
}

function sqliteAddress(location: string, parameters: Parameters): Address {
  const checksKeys = parameters.flag('foreign_keys');
  const pragmas = Object.entries({
    foreign_keys: checksKeys === null ? null : Number(checksKeys),
    // The modes `memory` and `off` cannot roll back a transaction after a crash.
    journal_mode: parameters.choice('journal_mode', ['delete', 'truncate', 'persist', 'wal']),
    synchronous: parameters.choice('synchronous', ['off', 'normal', 'full', 'extra']),
  }).flatMap(([name, value]) => (value === null ? [] : [`${name} = ${value}`]));
  const path = location.replace(/^file:/, '').trim();
  return { kind: 'sqlite', path: path || ':memory:', pragmas };
}
