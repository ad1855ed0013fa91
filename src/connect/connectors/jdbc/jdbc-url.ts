/** Parses the `jdbc:` URLs of the PostgreSQL, MySQL and SQLite drivers. Errors never repeat the URL: it may hold a password. */
import { ConnectConfigError } from '../../data/errors.ts';
import type { NamedFile } from '../../data/plugin.ts';
import { type PostgresAddress, SSL_MODES } from '../sql/postgres-connection.ts';

export type MysqlAddress = {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  readonly sslMode: (typeof MYSQL_SSL_MODES)[number];
  readonly allowPublicKeyRetrieval: boolean;
  readonly tinyInt1isBit: boolean;
  readonly isZeroDateNull: boolean;
};

export type DatabaseAddress =
  | ({ readonly kind: 'postgres'; readonly searchPath: string | null } & PostgresAddress)
  | ({ readonly kind: 'mysql' } & MysqlAddress)
  | { readonly kind: 'sqlite'; readonly path: string };

export type JdbcCredentials = {
  readonly user: string | null;
  readonly password: string | null;
  /** Driver properties, which have the names and the meaning of URL parameters. */
  readonly properties?: readonly (readonly [name: string, value: string])[];
};

const MYSQL_SSL_MODES = [
  'disabled',
  'preferred',
  'required',
  'verify_ca',
  'verify_identity',
] as const;

/** Parameters that only tune a Java driver. The data is the same without them. */
const TUNING = new Set(
  `applicationname autoreconnect binarytransfer busy_timeout cacheprepstmts characterencoding connecttimeout
  defaultfetchsize defaultrowfetchsize enabledtlsprotocols loginTimeout maxreconnects nullcatalogmeanscurrent
  nulldatabasemeanscurrent preparethreshold prepstmtcachesize prepstmtcachesqllimit rewritebatchedinserts
  rewritebatchedstatements sockettimeout stringtype tcpkeepalive usecompression usecursorfetch
  uselegacydatetimecode useserverprepstmts useunicode`
    .toLowerCase()
    .split(/\s+/),
);

/** The query parameters of a URL. Names ignore case. */
class Parameters {
  private readonly unread = new Map<string, { name: string; value: string }>();

  constructor(query: string, properties: JdbcCredentials['properties'] = []) {
    for (const [name, value] of [...properties, ...new URLSearchParams(query)]) {
      if (!TUNING.has(name.toLowerCase())) this.unread.set(name.toLowerCase(), { name, value });
    }
  }

  take(name: string): string | null {
    const value = this.unread.get(name.toLowerCase())?.value ?? null;
    this.unread.delete(name.toLowerCase());
    return value;
  }

  choice<T extends string>(name: string, values: readonly T[]): T | null {
    const value = this.take(name)?.toLowerCase() ?? null;
    if (value === null || values.includes(value as T)) return value as T | null;
    throw invalid(`the parameter ${name} must be one of ${values.join(', ')}`);
  }

  flag(name: string): boolean | null {
    const value = this.choice(name, ['true', 'false', '']);
    return value === null ? null : value !== 'false';
  }

  rejectUnread(): void {
    for (const { name } of this.unread.values()) {
      throw invalid(`Odradek does not implement the parameter ${name}`);
    }
  }
}

/** Throws `ConnectConfigError`. As in JDBC, the parameters, user and password in the URL take precedence over `login`. */
export function parseJdbcUrl(url: string, login: JdbcCredentials): DatabaseAddress {
  const [, driver, location = '', query = ''] = /^jdbc:(\w+):([^?]*)(?:\?(.*))?$/s.exec(url) ?? [];
  const parameters = new Parameters(query, login.properties);
  let address: DatabaseAddress;
  if (driver === 'postgresql') {
    address = postgresAddress(serverOf(location, 5432, parameters, login), parameters);
  } else if (driver === 'mysql' || driver === 'mariadb') {
    address = mysqlAddress(serverOf(location, 3306, parameters, login), parameters);
  } else if (driver === 'sqlite') {
    address = { kind: 'sqlite', path: location.replace(/^file:/, '') || ':memory:' };
  } else {
    throw invalid(
      'expected a URL that starts with jdbc:postgresql:, jdbc:mysql: or jdbc:sqlite:. ' +
        "For other databases, run the connector in Java's Kafka Connect",
    );
  }
  parameters.rejectUnread();
  return address;
}

type Server = Pick<MysqlAddress, 'host' | 'port' | 'database' | 'user' | 'password'>;

function serverOf(
  location: string,
  defaultPort: number,
  parameters: Parameters,
  login: JdbcCredentials,
): Server {
  const url = URL.parse(location.startsWith('//') ? `db:${location}` : `db:///${location}`);
  if (url === null || url.host.includes(','))
    throw invalid('expected one host, as in //host:port/database');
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
    throw invalid('the URL has invalid percent-encoding');
  }
}

function postgresAddress(server: Server, parameters: Parameters): DatabaseAddress {
  const fallback = parameters.flag('ssl') ? 'verify-full' : 'prefer';
  return {
    kind: 'postgres',
    ...server,
    searchPath: parameters.take('currentSchema'),
    sslMode: parameters.choice('sslmode', SSL_MODES) ?? fallback,
    sslRootCert: parameters.take('sslrootcert'),
    sslCert: parameters.take('sslcert'),
    sslKey: parameters.take('sslkey'),
    sslPassword: parameters.take('sslpassword'),
  };
}

function mysqlAddress(server: Server, parameters: Parameters): DatabaseAddress {
  const [useSsl, requireSsl, verify] = ['useSSL', 'requireSSL', 'verifyServerCertificate'].map(
    (name) => parameters.flag(name),
  );
  const strictness = verify ? 'verify_ca' : requireSsl ? 'required' : 'preferred';
  // The connector's own time zone setting decides how times are read, as with the Java connectors.
  for (const name of ['serverTimezone', 'connectionTimeZone']) parameters.take(name);
  const zeroDates = parameters.choice('zeroDateTimeBehavior', [
    'exception',
    'convert_to_null',
    'converttonull',
  ]);
  return {
    kind: 'mysql',
    ...server,
    sslMode:
      parameters.choice('sslMode', MYSQL_SSL_MODES) ?? (useSsl === false ? 'disabled' : strictness),
    allowPublicKeyRetrieval: parameters.flag('allowPublicKeyRetrieval') ?? false,
    tinyInt1isBit: parameters.flag('tinyInt1isBit') ?? true,
    isZeroDateNull: zeroDates !== null && zeroDates !== 'exception',
  };
}

/** Returns the local files that a connection opens. Throws like `parseJdbcUrl`. */
export function filesOfJdbcUrl(url: string, login: JdbcCredentials): NamedFile[] {
  const key = 'connection.url';
  const address = parseJdbcUrl(url, login);
  if (address.kind === 'sqlite')
    return address.path === ':memory:' ? [] : [{ key, path: address.path }];
  const paths =
    address.kind === 'postgres' ? [address.sslRootCert, address.sslCert, address.sslKey] : [];
  return paths.flatMap((path) => (path ? [{ key, path, isSecret: true }] : []));
}

function invalid(reason: string): ConnectConfigError {
  return new ConnectConfigError(`Invalid connection.url: ${reason}`, 'connection.url');
}
