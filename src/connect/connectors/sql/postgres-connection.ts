/** A connection to PostgreSQL that returns every value as the server's text, and throws Connect's errors. */
import type { ConnectionOptions } from 'node:tls';
import type pg from 'pg';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import { awaitResponse, ConflictError, NETWORK_CODE, TableError } from './failures.ts';
import { type PostgresTls, tlsAttempts } from './postgres-tls.ts';
import { RowQueue } from './row-queue.ts';

export type PostgresAddress = PostgresTls & {
  readonly host: string;
  readonly port: number;
  readonly database: string;
  readonly user: string;
  readonly password: string;
  /** Default: 30 seconds. */
  readonly connectTimeoutMs?: number;
  /** How long the server may take to respond to a statement. Default: no limit. */
  readonly responseTimeoutMs?: number;
  readonly applicationName?: string | null;
  /** Command-line options of the server process, such as `-c search_path=a`. */
  readonly options?: string | null;
};

export type TextRow = readonly (string | null)[];

const CONNECT_TIMEOUT_MS = 30_000;
/** The rows of one FETCH. They are streamed, so their size does not matter. */
const FETCH_ROWS = 2000;
/** The parsers of `pg` lose microseconds and digits, so none is used. */
const RAW_TEXT = { getTypeParser: () => String } as unknown as pg.CustomTypesConfig;
/** The text formats that the connectors parse, whatever the server's defaults are. */
const OUTPUT_FORMATS = `SET datestyle = ISO; SET intervalstyle = iso_8601; SET timezone = UTC; SET client_encoding = UTF8;
  SET extra_float_digits = 3; SET bytea_output = hex; SET lc_monetary = 'C'; SET standard_conforming_strings = on`;
/** SQLSTATEs: connection or serialization failure, deadlock, lack of resources, object in use, timeout, shutdown, failover. */
const RETRIABLE_STATE = /^(08(?!P01)|40|53|55006|55P03|57014|57P0[1235]|25006)/;
/** SQLSTATEs: restrict, foreign key, unique and exclusion violations, and the errors of PL/pgSQL. */
const CONFLICT_STATE = /^(23(001|503|505|P01)|P0)/;
/** SQLSTATEs: cardinality, value, constraint, view check, size limit. */
const DATA_STATE = /^(21|22|23|44|54000)/;
/** SQLSTATEs: a missing or generated column, a missing table, a column's type, an exhausted sequence. */
const TABLE_STATE = /^(42703|428C9|42P01|42804|2200H)/;
/** The server's routines that fail under one of the data's SQLSTATEs: no partition, and no transaction IDs left. */
const TABLE_ROUTINE = /^(ExecFindPartition|GetNewTransactionId|GetNewMultiXactId)$/;
/** The server's routines that refuse a row under any SQLSTATE: a trigger's RAISE, and row-level security. */
const REFUSING_ROUTINE = /^(exec_stmt_raise|ExecWithCheckOptions)$/;
const CONNECTION_LOST = /^(Connection terminated|timeout expired|Client .* not queryable)/;

export function loadPostgresDriver(): typeof pg {
  return loadOptionalPackage<typeof pg>('pg', 'a connector for PostgreSQL');
}

export class PostgresConnection {
  readonly client: pg.Client;
  private readonly signal: AbortSignal;
  private readonly responseTimeoutMs: number;

  /** Opens a connection, which is closed when `signal` aborts. With `replication`, it accepts replication commands. */
  static async open(
    address: PostgresAddress,
    signal: AbortSignal,
    replication: boolean = false,
  ): Promise<PostgresConnection> {
    loadPostgresDriver();
    const subject = `cannot connect to PostgreSQL at ${address.host}:${address.port}`;
    const attempts = await tlsAttempts(address).catch((error) => {
      throw postgresError(error, subject);
    });
    const failures: Error[] = [];
    for (const ssl of attempts) {
      try {
        signal.throwIfAborted();
        return await new PostgresConnection(address, ssl, replication, signal).connect();
      } catch (error) {
        const failure = postgresError(error, subject);
        // A server that is down must not be mistaken for one that refuses TLS.
        if (failure instanceof RetriableError) throw failure;
        failures.push(error as Error);
      }
    }
    // Of two failures, one may only say that the server does not take that kind of connection.
    const telling = failures.find((it) => !/support SSL|pg_hba\.conf/.test(it.message));
    throw postgresError(telling ?? failures.at(-1), subject);
  }

  private constructor(
    address: PostgresAddress,
    ssl: ConnectionOptions | false,
    replication: boolean,
    signal: AbortSignal,
  ) {
    const { host, port, database, user, password, options } = address;
    this.client = new (loadPostgresDriver().Client)({
      ...{ host, port, database, user, ssl, types: RAW_TEXT },
      ...{ keepAlive: true, keepAliveInitialDelayMillis: 30_000 },
      ...(replication ? { replication: 'database' } : {}),
      ...(options ? { options } : {}),
      application_name: address.applicationName ?? 'Odradek Connect',
      // A function keeps the driver from falling back to PGPASSWORD and ~/.pgpass.
      password: () => password,
      connectionTimeoutMillis: address.connectTimeoutMs || CONNECT_TIMEOUT_MS,
    });
    this.signal = signal;
    this.responseTimeoutMs = replication ? 0 : (address.responseTimeoutMs ?? 0);
    // An error on an idle connection fails its next query.
    this.client.on('error', () => {});
    signal.addEventListener('abort', this.close);
  }

  private async connect(): Promise<this> {
    try {
      await this.client.connect();
      await awaitResponse(this.client.query(OUTPUT_FORMATS), CONNECT_TIMEOUT_MS, this.close);
      return this;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  query(
    text: string,
    values: readonly unknown[] = [],
  ): Promise<pg.QueryArrayResult<(string | null)[]>> {
    return this.respond(this.client.query({ text, values: values as unknown[], rowMode: 'array' }));
  }

  async rows(text: string, values: readonly unknown[] = []): Promise<readonly TextRow[]> {
    return (await this.query(text, values)).rows;
  }

  /** Reads a declared cursor to its end, in batches of bounded size. The connection runs nothing else meanwhile. */
  async *fetchAll(cursor: string): AsyncGenerator<(string | null)[][]> {
    const { Query } = loadPostgresDriver();
    for (let count = FETCH_ROWS; count === FETCH_ROWS; ) {
      const queue = new RowQueue<(string | null)[]>(this.client.connection.stream);
      const config = { text: `FETCH ${FETCH_ROWS} FROM ${cursor}`, rowMode: 'array' };
      const query = this.client.query(new Query(config));
      query.on('row', (row) => queue.push(row));
      query.on('error', (error) => queue.end(error));
      query.on('end', () => queue.end());
      count = 0;
      while (true) {
        const rows = await this.respond(queue.take());
        if (rows.length === 0) break;
        count += rows.length;
        yield rows;
      }
    }
  }

  /** Closes the connection without waiting for the server. A running query fails. */
  readonly close: () => void = () => {
    this.signal.removeEventListener('abort', this.close);
    const { stream } = this.client.connection;
    stream.end(TERMINATE, () => stream.destroy());
    if (stream.writableLength > 0) stream.destroy();
  };

  private async respond<T>(response: Promise<T>): Promise<T> {
    try {
      return await awaitResponse(response, this.responseTimeoutMs, this.close);
    } catch (error) {
      throw postgresError(error);
    }
  }
}

/** The protocol's Terminate message. The driver's `end` would wait for a server that may be unreachable. */
const TERMINATE = Buffer.from('X\0\0\0\x04', 'latin1');

/** Classifies an error of the driver as retriable, caused by the data, or fatal. */
export function postgresError(cause: unknown, subject: string = 'PostgreSQL'): ConnectError {
  if (cause instanceof RetriableError) return cause;
  const { code = '', message, severity, routine = '' } = cause as Partial<pg.DatabaseError> & Error;
  const text = `${subject}: ${message || code}`;
  const isRetriable =
    severity === undefined
      ? NETWORK_CODE.test(code) || CONNECTION_LOST.test(message)
      : RETRIABLE_STATE.test(code);
  if (isRetriable) return new RetriableError(text, { cause });
  if (CONFLICT_STATE.test(code) || REFUSING_ROUTINE.test(routine))
    return new ConflictError(text, { cause });
  if (TABLE_STATE.test(code) || TABLE_ROUTINE.test(routine)) return new TableError(text, { cause });
  return new (DATA_STATE.test(code) ? DataError : ConnectError)(text, { cause });
}

/** Returns the SQLSTATE of an error that `PostgresConnection` threw. */
export function sqlStateOf(error: unknown): string | undefined {
  return ((error as Error).cause as pg.DatabaseError | undefined)?.code;
}
