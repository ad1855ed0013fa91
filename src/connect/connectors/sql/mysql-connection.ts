/** A connection to MySQL or MariaDB whose operations end when it is lost, and that throws Connect's errors. */
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import type mysql from 'mysql2';
import { loadOptionalPackage } from '../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../data/errors.ts';
import { awaitResponse, ConflictError, NETWORK_CODE, TableError } from './failures.ts';
import { type MysqlTls, tlsOptions, verifyIdentity } from './mysql-tls.ts';
import { RowQueue } from './row-queue.ts';

export type MysqlServer = MysqlTls & {
  readonly host: string;
  readonly port: number;
  readonly database?: string;
  readonly user: string;
  readonly password: string;
  readonly allowPublicKeyRetrieval: boolean;
  /** 0 is the default. */
  readonly connectTimeoutMs: number;
  /** 0 is no limit. */
  readonly responseTimeoutMs: number;
};

/** A result that is read in batches of bounded size. `take` returns no rows only at the end. */
export type ResultStream<Row> = {
  readonly fields: readonly mysql.FieldPacket[];
  take(): Promise<Row[]>;
};

/** Error numbers: too many connections, shutdown, lock timeout, deadlock, read-only after a failover, killed, idle. */
const RETRIABLE = new Set([1040, 1053, 1205, 1213, 1290, 1317, 1836, 1927, 4031]);
/** Error numbers that the data causes, although their SQLSTATE does not say so. */
const CAUSED_BY_DATA = new Set([1118, 1265, 1366, 1369, 3819]);
/** Error numbers: an unknown column or table, a required column that is left out, no partition, a generated column. */
const CAUSED_BY_TABLE = new Set([1054, 1146, 1364, 1526, 1906, 3105]);
/** Error numbers: duplicate key, foreign key violations, and a trigger's SIGNAL. */
const CONFLICTS = new Set([1062, 1216, 1217, 1451, 1452, 1644]);
const CONNECT_TIMEOUT_MS = 30_000;

/**
 * Assignments that undo those defaults of a server which would change results without an error: they garble text, cut a
 * result short, or keep a transaction open, whose queries then never see new rows.
 */
export const PLAIN_SESSION = `character_set_client = utf8mb4, collation_connection = utf8mb4_general_ci,
  character_set_results = utf8mb4, sql_select_limit = 18446744073709551615, autocommit = 1, completion_type = 'NO_CHAIN'`;

export function loadMysqlDriver(): typeof mysql {
  return loadOptionalPackage<typeof mysql>('mysql2', 'a connector for MySQL');
}

export class MysqlConnection {
  private readonly driver: mysql.Connection;
  private readonly server: MysqlServer;
  private readonly signal: AbortSignal;
  /** Fails the running operation. The driver does not when the connection is lost under a stream, or is destroyed. */
  private interrupt: ((error: Error) => void) | null = null;
  private failure: Error | null = null;

  /** Opens a connection, which is closed when `signal` aborts. The connect timeout includes `prepare`. */
  static async open<Result>(
    server: MysqlServer,
    signal: AbortSignal,
    prepare: (connection: MysqlConnection) => Promise<Result>,
  ): Promise<Result> {
    const library = loadMysqlDriver();
    const attempt = async (ssl: mysql.SslOptions | null): Promise<Result> => {
      signal.throwIfAborted();
      const driver = library.createConnection(connectionOptions(server, ssl));
      const connection = new MysqlConnection(driver, server, signal);
      try {
        const prepared = connection.authenticate().then(() => prepare(connection));
        return await awaitResponse(
          prepared,
          server.connectTimeoutMs || CONNECT_TIMEOUT_MS,
          connection.close,
        );
      } catch (error) {
        connection.close();
        throw (error as Error).cause ?? error;
      }
    };
    try {
      const ssl = server.sslMode === 'disabled' ? null : await tlsOptions(server);
      return await attempt(ssl).catch((error) => {
        if (server.sslMode === 'preferred' && error.code === 'HANDSHAKE_NO_SSL_SUPPORT')
          return attempt(null);
        throw error;
      });
    } catch (error) {
      throw mysqlError(error, `cannot connect to MySQL at ${server.host}:${server.port}`);
    }
  }

  private constructor(driver: mysql.Connection, server: MysqlServer, signal: AbortSignal) {
    this.driver = driver;
    this.server = server;
    this.signal = signal;
    driver.on('error', (error) => this.fail(error));
    signal.addEventListener('abort', this.close);
  }

  /** The driver's socket, which is a TLS socket after the upgrade. */
  get socket(): Duplex {
    return (this.driver as unknown as { stream: Duplex }).stream;
  }

  /** Runs a statement, and returns its rows as arrays, or its result header. */
  async run<Result>(sql: string, values: readonly unknown[] = []): Promise<Result> {
    const api = this.driver.promise();
    // Statements such as BEGIN cannot be prepared.
    const result =
      values.length === 0 ? api.query(sql) : api.execute(sql, values as mysql.ExecuteValues);
    return (await this.watch(result))[0] as Result;
  }

  /** Streams the result of the query that `start` issues. The connection runs nothing else until the result has ended. */
  async stream<Row extends readonly unknown[]>(
    start: (driver: mysql.Connection) => mysql.Query,
  ): Promise<ResultStream<Row>> {
    if (this.failure !== null) throw mysqlError(this.failure);
    const queue = new RowQueue<Row>(this.driver);
    const query = start(this.driver);
    query.on('error', (error) => queue.end(error));
    query.on('result', (row) => Array.isArray(row) && queue.push(row as unknown as Row));
    query.on('end', () => queue.end());
    const [fields] = (await this.watch(once(query, 'fields'))) as [mysql.FieldPacket[] | undefined];
    if (fields === undefined) throw new ConnectError('MySQL: the statement is not a query');
    return { fields, take: () => this.watch(queue.take()) };
  }

  readonly close: () => void = () => {
    this.signal.removeEventListener('abort', this.close);
    this.fail(new Error('the connection is closed'));
    this.driver.destroy();
    // The driver only half-closes its socket, which stays open while it is paused or the server is silent.
    this.socket.destroy();
  };

  private async authenticate(): Promise<void> {
    const { sslMode, host } = this.server;
    const assertVerified = sslMode === 'verify_identity' ? verifyIdentity(this.driver, host) : null;
    await this.watch(once(this.driver, 'connect'));
    assertVerified?.();
  }

  private watch<T>(operation: Promise<T>): Promise<T> {
    const response = new Promise<T>((resolve, reject) => {
      this.interrupt = (error) => reject(mysqlError(this.failure ?? error));
      operation.then(resolve, this.interrupt);
      if (this.failure !== null) this.interrupt(this.failure);
    });
    return awaitResponse(response, this.server.responseTimeoutMs, this.close);
  }

  private fail(error: Error): void {
    this.failure ??= error;
    this.interrupt?.(error);
  }
}

function connectionOptions(
  address: MysqlServer,
  ssl: mysql.SslOptions | null,
): mysql.ConnectionOptions {
  const { host, port, database, user, password, allowPublicKeyRetrieval } = address;
  return {
    ...{ host, port, user, password, allowPublicKeyRetrieval },
    ...(database === undefined ? {} : { database }),
    ...{ rowsAsArray: true, dateStrings: true, jsonStrings: true, supportBigNumbers: true },
    ...(ssl === null ? {} : { ssl }),
    // The driver's own timeout ends with the server's first byte, so `connect` has one for the whole handshake.
    connectTimeout: 0,
    keepAliveInitialDelay: 30_000,
    // Each number of rows in a batch is a statement of its own, and the server limits their total.
    maxPreparedStatements: 64,
    charset: 'utf8mb4',
    flags: ['-LOCAL_FILES'],
  };
}

/** Classifies an error of the driver or the server as retriable, caused by the data, or fatal. */
export function mysqlError(cause: unknown, subject: string = 'MySQL'): ConnectError {
  if (cause instanceof RetriableError) return cause;
  const { code = '', errno = 0, sqlState = '', message } = cause as mysql.QueryError;
  const text = `${subject}: ${message || code}`;
  if (RETRIABLE.has(errno) || isConnectionLost(cause as NodeJS.ErrnoException)) {
    return new RetriableError(text, { cause });
  }
  if (CAUSED_BY_TABLE.has(errno)) return new TableError(text, { cause });
  if (CONFLICTS.has(errno) || sqlState.startsWith('45')) return new ConflictError(text, { cause });
  return new (CAUSED_BY_DATA.has(errno) || /^2[123]/.test(sqlState) ? DataError : ConnectError)(
    text,
    { cause },
  );
}

function isConnectionLost({ code = '', message, syscall }: NodeJS.ErrnoException): boolean {
  // The driver replaces the code of every error in the TLS handshake, including those of the socket.
  if (code === 'HANDSHAKE_SSL_ERROR')
    return syscall !== undefined || /socket disconnected/.test(message);
  return (
    code === 'PROTOCOL_CONNECTION_LOST' || NETWORK_CODE.test(code) || /closed state/.test(message)
  );
}

/** Returns the server's error number of an error that `MysqlConnection` threw. */
export function errnoOf(error: unknown): number | undefined {
  return ((error as Error).cause as mysql.QueryError | undefined)?.errno;
}
