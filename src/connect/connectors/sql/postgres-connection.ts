/** A connection to PostgreSQL that returns every value as the server's text, and throws Connect's errors. */
import { readFile } from 'node:fs/promises';
import type { ConnectionOptions } from 'node:tls';
import type pg from 'pg';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';

export const SSL_MODES = [
  'disable',
  'allow',
  'prefer',
  'require',
  'verify-ca',
  'verify-full',
] as const;

export type PostgresAddress = {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  readonly sslMode: (typeof SSL_MODES)[number];
  /** The paths of PEM files. */
  readonly sslRootCert: string | null;
  readonly sslCert: string | null;
  readonly sslKey: string | null;
  readonly sslPassword: string | null;
};

export type TextRow = readonly (string | null)[];

const CONNECT_TIMEOUT_MS = 30_000;
/** The parsers of `pg` lose microseconds and digits, so none is used. */
const RAW_TEXT = { getTypeParser: () => String } as unknown as pg.CustomTypesConfig;
/** The text formats that the connectors parse, whatever the server's defaults are. */
const OUTPUT_FORMATS = `SET datestyle = ISO; SET intervalstyle = iso_8601; SET timezone = UTC;
  SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C'; SET standard_conforming_strings = on`;
/** SQLSTATEs: connection failure, serialization failure, deadlock, lack of resources, object in use, shutdown, failover. */
const RETRIABLE_STATE = /^(08(?!P01)|40|53|55006|55P03|57P0[1235]|25006)/;
/** SQLSTATEs: cardinality violation, invalid value, constraint violation, missing column or table, type mismatch. */
const DATA_STATE = /^(21|22|23|42703|42P01|42804)/;
/** The codes of socket and DNS errors, such as ECONNREFUSED. TLS and file errors are permanent. */
const NETWORK_CODE = /^E(CONN|PIPE|TIMEDOUT|HOST|NET|NOTFOUND|AI_|ADDR)/;
const CONNECTION_LOST = /^(Connection terminated|timeout expired|Client .* not queryable)/;

export function loadPostgresDriver(): typeof pg {
  return loadOptionalPackage<typeof pg>('pg', 'a connector for PostgreSQL');
}

export class PostgresConnection {
  readonly client: pg.Client;
  private readonly signal: AbortSignal;

  /** Opens a connection, which is closed when `signal` aborts. With `replication`, it accepts replication commands. */
  static async open(
    address: PostgresAddress,
    signal: AbortSignal,
    replication: boolean = false,
  ): Promise<PostgresConnection> {
    const { host, port, database, user, password, sslMode } = address;
    const { Client } = loadPostgresDriver();
    const attempt = async (ssl: ConnectionOptions | false): Promise<PostgresConnection> => {
      const client = new Client({
        ...{
          host,
          port,
          database,
          user,
          ssl,
          types: RAW_TEXT,
          application_name: 'Odradek Connect',
        },
        ...{ keepAlive: true, keepAliveInitialDelayMillis: 30_000 },
        ...(replication ? { replication: 'database' } : {}),
        // A function keeps the driver from falling back to PGPASSWORD and ~/.pgpass.
        password: () => password,
        connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
      });
      const connection = new PostgresConnection(client, signal);
      try {
        await client.connect();
        await client.query(OUTPUT_FORMATS);
        return connection;
      } catch (error) {
        connection.close();
        throw error;
      }
    };
    try {
      signal.throwIfAborted();
      return await attempt(sslMode !== 'disable' && (await tlsOptions(address))).catch((error) => {
        const isOptional = sslMode === 'prefer' || sslMode === 'allow';
        if (isOptional && /does not support SSL/.test(error.message)) return attempt(false);
        throw error;
      });
    } catch (error) {
      throw postgresError(error, `cannot connect to PostgreSQL at ${host}:${port}`);
    }
  }

  private constructor(client: pg.Client, signal: AbortSignal) {
    this.client = client;
    this.signal = signal;
    // An error on an idle connection fails its next query.
    client.on('error', () => {});
    signal.addEventListener('abort', this.close);
  }

  async query(
    text: string,
    values: readonly unknown[] = [],
  ): Promise<pg.QueryArrayResult<(string | null)[]>> {
    try {
      return await this.client.query({ text, values: values as unknown[], rowMode: 'array' });
    } catch (error) {
      throw postgresError(error);
    }
  }

  async rows(text: string, values: readonly unknown[] = []): Promise<readonly TextRow[]> {
    return (await this.query(text, values)).rows;
  }

  /** Closes the connection without waiting for the server. A running query fails. */
  readonly close: () => void = () => {
    this.signal.removeEventListener('abort', this.close);
    const { stream } = this.client.connection;
    stream.end(TERMINATE, () => stream.destroy());
    if (stream.writableLength > 0) stream.destroy();
  };
}

/** The protocol's Terminate message. The driver's `end` would wait for a server that may be unreachable. */
const TERMINATE = Buffer.from('X\0\0\0\x04', 'latin1');

/** Classifies an error of the driver as retriable, caused by the data, or fatal. */
export function postgresError(cause: unknown, subject: string = 'PostgreSQL'): ConnectError {
  const { code = '', message, severity } = cause as Partial<pg.DatabaseError> & Error;
  const text = `${subject}: ${message || code}`;
  const isRetriable =
    severity === undefined
      ? NETWORK_CODE.test(code) || CONNECTION_LOST.test(message)
      : RETRIABLE_STATE.test(code);
  if (isRetriable) return new RetriableError(text, { cause });
  return new (DATA_STATE.test(code) ? DataError : ConnectError)(text, { cause });
}

/** Returns the SQLSTATE of an error that `PostgresConnection` threw. */
export function sqlStateOf(error: unknown): string | undefined {
  return ((error as Error).cause as pg.DatabaseError | undefined)?.code;
}

async function tlsOptions(address: PostgresAddress): Promise<ConnectionOptions> {
  const { sslMode, sslRootCert, sslCert, sslKey, sslPassword } = address;
  return {
    rejectUnauthorized: sslMode.startsWith('verify'),
    ...(sslMode === 'verify-ca' ? { checkServerIdentity: () => undefined } : {}),
    ...(sslRootCert ? { ca: await readFile(sslRootCert) } : {}),
    ...(sslCert ? { cert: await readFile(sslCert) } : {}),
    ...(sslKey ? { key: await readFile(sslKey) } : {}),
    ...(sslPassword ? { passphrase: sslPassword } : {}),
  };
}
