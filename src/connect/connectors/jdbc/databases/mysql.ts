import { once } from 'node:events';
import type mysql from 'mysql2';
import { loadOptionalPackage } from '../../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../../data/errors.ts';
import { awaitResponse, ConflictError } from '../../sql/failures.ts';
import { RowQueue } from '../../sql/row-queue.ts';
import type { Cell, Statement, TableName } from '../dialect.ts';
import type { MysqlAddress } from '../url/jdbc-url.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn, Row } from './database.ts';
import { tlsOptions, verifyIdentity } from './mysql-tls.ts';

/** Error numbers: too many connections, shutdown, lock timeout, deadlock, read-only after a failover, killed, idle. */
const RETRIABLE = new Set([1040, 1053, 1205, 1213, 1290, 1317, 1836, 1927, 4031]);
/** Error numbers that the data causes, although their SQLSTATE does not say so. */
const CAUSED_BY_DATA = new Set([1054, 1118, 1146, 1265, 1364, 1366, 1369, 1526, 3105, 3819]);
/** Error numbers: duplicate key, foreign key violations, and a trigger's SIGNAL. */
const CONFLICTS = new Set([1062, 1216, 1217, 1451, 1452, 1644]);
const CONNECTION_LOST =
  /^(PROTOCOL_CONNECTION_LOST|E(CONN|PIPE|TIMEDOUT|HOST|NET|NOTFOUND|AI_|ADDR))/;

/** The protocol's type codes. An integer has a signed and an unsigned type. */
const TYPES: Readonly<Record<number, readonly [ColumnType, ColumnType?]>> = {
  ...{
    1: ['int8', 'int16'],
    2: ['int16', 'int32'],
    3: ['int32', 'int64'],
    9: ['int32', 'int64'],
    8: ['int64'],
  },
  ...{
    0: ['decimal'],
    246: ['decimal'],
    4: ['float32'],
    5: ['float64'],
    16: ['int8'],
    245: ['string'],
  },
  ...{ 7: ['timestamp'], 12: ['timestamp'], 10: ['date'], 13: ['date'], 11: ['time'] },
};
const Type = { tiny: 1, year: 13, bit: 16 } as const;
const Flag = { notNull: 1, unsigned: 32 } as const;
const BINARY_CHARSET = 63;

const LIST_TABLES = `
  SELECT table_schema, table_name, IF(table_type = 'VIEW', 'VIEW', 'TABLE') FROM information_schema.tables
  WHERE table_schema = DATABASE() OR table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  ORDER BY 1, 2`;

const LIST_COLUMNS =
  'SELECT column_name FROM information_schema.columns WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?';

/**
 * Without a strict mode, the server cuts a value that does not fit, and only warns. It must also wait for a cursor's
 * reader, which stops while Kafka is slow.
 */
const PREPARE_SESSION = `SET sql_mode = CONCAT_WS(',', NULLIF(@@sql_mode, ''), 'STRICT_ALL_TABLES'), net_write_timeout = 3600`;
const CONNECT_TIMEOUT_MS = 30_000;
/** An upper bound for the type and the length that precede a parameter's bytes. */
const PARAMETER_HEADER_BYTES = 12;

export function loadMysqlDriver(): typeof mysql {
  return loadOptionalPackage<typeof mysql>('mysql2', 'a connector for MySQL');
}

export async function openMysql(address: MysqlAddress, signal: AbortSignal): Promise<Database> {
  const driver = loadMysqlDriver();
  const attempt = (ssl: mysql.SslOptions | null): Promise<Database> => {
    signal.throwIfAborted();
    const connection = driver.createConnection(connectionOptions(address, ssl));
    return new MysqlDatabase(connection, address, signal).connect();
  };
  try {
    const ssl = address.sslMode === 'disabled' ? null : await tlsOptions(address);
    return await attempt(ssl).catch((error) => {
      if (address.sslMode === 'preferred' && error.code === 'HANDSHAKE_NO_SSL_SUPPORT')
        return attempt(null);
      throw error;
    });
  } catch (error) {
    throw mysqlError(error, `cannot connect to MySQL at ${address.host}:${address.port}`);
  }
}

function connectionOptions(
  address: MysqlAddress,
  ssl: mysql.SslOptions | null,
): mysql.ConnectionOptions {
  const { host, port, database, user, password, allowPublicKeyRetrieval } = address;
  return {
    ...{ host, port, database, user, password, allowPublicKeyRetrieval },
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

class MysqlDatabase implements Database {
  private readonly connection: mysql.Connection;
  private readonly address: MysqlAddress;
  private readonly signal: AbortSignal;
  /** Fails the running operation. The driver does not when the connection is lost under a stream, or is destroyed. */
  private interrupt: ((error: Error) => void) | null = null;
  private failure: Error | null = null;
  private packetBytesMax = Infinity;

  constructor(connection: mysql.Connection, address: MysqlAddress, signal: AbortSignal) {
    this.connection = connection;
    this.address = address;
    this.signal = signal;
    connection.on('error', (error) => this.fail(error));
    signal.addEventListener('abort', this.close);
  }

  async connect(): Promise<Database> {
    const timeoutMs = this.address.connectTimeoutMs || CONNECT_TIMEOUT_MS;
    try {
      await awaitResponse(this.prepareSession(), timeoutMs, this.close);
      return this;
    } catch (error) {
      this.close();
      throw (error as Error).cause ?? error;
    }
  }

  async execute(statement: Statement): Promise<number> {
    // The server would close the connection, which looks like an outage, and the statement would be retried for ever.
    if (parameterBytes(statement.values) >= this.packetBytesMax) {
      throw new DataError(
        `MySQL: the row exceeds the server's max_allowed_packet of ${this.packetBytesMax} bytes`,
      );
    }
    return (await this.run<mysql.ResultSetHeader>(statement)).affectedRows;
  }

  async query({ sql, values }: Statement): Promise<Cursor> {
    if (this.failure !== null) throw mysqlError(this.failure);
    const queue = new RowQueue<Cell[]>(this.connection);
    const query = this.connection.execute(sql, values as mysql.ExecuteValues);
    query.on('error', (error) => this.fail(error));
    query.on('result', (row) => Array.isArray(row) && queue.push(row as unknown as Cell[]));
    query.on('end', () => queue.end());
    const [fields] = (await this.watch(once(query, 'fields'))) as [mysql.FieldPacket[] | undefined];
    if (fields === undefined) throw new ConnectError('MySQL: the statement is not a query');
    const columns = fields.map((field) => describe(field, this.address));
    const repairs = fields.flatMap((field, index) => {
      const repair = cellConverterOf(field, columns[index]!, this.address);
      return repair === null ? [] : [{ index, repair }];
    });
    const read = async (): Promise<Row[]> => {
      const rows = await this.watch(queue.take());
      for (const { index, repair } of repairs)
        for (const row of rows) if (row[index] !== null) row[index] = repair(row[index]!);
      return rows;
    };
    return { columns, read };
  }

  async tables(): Promise<ListedTable[]> {
    const rows = await this.run<Row[]>({ sql: LIST_TABLES, values: [] });
    return rows.map(([schema, name, type]) => ({ schema, name, type }) as ListedTable);
  }

  async columnNames({ schema, name }: TableName): Promise<string[]> {
    const rows = await this.run<Row[]>({ sql: LIST_COLUMNS, values: [schema, name] });
    return rows.map(([it]) => String(it));
  }

  async autoIncrementColumn({ schema, name }: TableName): Promise<string | null> {
    const sql = `${LIST_COLUMNS} AND extra LIKE '%auto_increment%'`;
    const [row] = await this.run<Row[]>({ sql, values: [schema, name] });
    return row === undefined ? null : String(row[0]);
  }

  /** MySQL has no deferred constraints. */
  async deferredCheck(): Promise<() => Promise<void>> {
    return async () => {};
  }

  readonly close = (): void => {
    this.signal.removeEventListener('abort', this.close);
    this.fail(new Error('the connection is closed'));
    this.connection.destroy();
    // The driver only half-closes its socket, which stays open while it is paused or the server is silent.
    (this.connection as unknown as { stream: { destroy(): void } }).stream.destroy();
  };

  private async prepareSession(): Promise<void> {
    const { sslMode, host, sessionVariables } = this.address;
    const assertVerified =
      sslMode === 'verify_identity' ? verifyIdentity(this.connection, host) : null;
    await this.watch(once(this.connection, 'connect'));
    assertVerified?.();
    if (sessionVariables) await this.run({ sql: `SET ${sessionVariables}`, values: [] });
    await this.run({ sql: PREPARE_SESSION, values: [] });
    const [row] = await this.run<Row[]>({ sql: 'SELECT @@max_allowed_packet', values: [] });
    this.packetBytesMax = Number(row![0]);
  }

  private async run<Result>({ sql, values }: Statement): Promise<Result> {
    const api = this.connection.promise();
    // Statements such as BEGIN cannot be prepared.
    const result =
      values.length === 0 ? api.query(sql) : api.execute(sql, values as mysql.ExecuteValues);
    return (await this.watch(result))[0] as Result;
  }

  private watch<T>(operation: Promise<T>): Promise<T> {
    const response = new Promise<T>((resolve, reject) => {
      this.interrupt = (error) => reject(mysqlError(this.failure ?? error));
      operation.then(resolve, this.interrupt);
      if (this.failure !== null) this.interrupt(this.failure);
    });
    return awaitResponse(response, this.address.responseTimeoutMs, this.close);
  }

  private fail(error: Error): void {
    this.failure ??= error;
    this.interrupt?.(error);
  }
}

function parameterBytes(values: readonly Cell[]): number {
  let bytes = PARAMETER_HEADER_BYTES;
  for (const cell of values) {
    const isSized = typeof cell === 'string' || cell instanceof Uint8Array;
    bytes += PARAMETER_HEADER_BYTES + (isSized ? Buffer.byteLength(cell) : PARAMETER_HEADER_BYTES);
  }
  return bytes;
}

function describe(field: mysql.FieldPacket, { tinyInt1isBit }: MysqlAddress): ResultColumn {
  const { name, columnType = 0, columnLength = 0, decimals } = field;
  const flags = field.flags as number;
  const isBit = tinyInt1isBit && columnType === Type.tiny && columnLength === 1;
  const isUnsigned = (flags & Flag.unsigned) !== 0;
  const [signed, unsigned = signed] = TYPES[columnType] ?? [
    field.characterSet === BINARY_CHARSET ? 'bytes' : 'string',
  ];
  return {
    name,
    type: isUnsigned && !isBit ? unsigned : signed,
    isNullable: (flags & Flag.notNull) === 0,
    // The length of a decimal includes its sign and its point.
    precision: columnLength - (isUnsigned ? 0 : 1) - (decimals > 0 ? 1 : 0),
    scale: decimals,
  };
}

/** Returns a function for the values that the driver does not deliver in the form of their `ColumnType`, or null. */
function cellConverterOf(
  { columnType }: mysql.FieldPacket,
  { type }: ResultColumn,
  address: MysqlAddress,
): ((cell: Cell) => Cell) | null {
  if (columnType === Type.bit) return (cell) => BigInt(`0x${(cell as Buffer).toString('hex')}`);
  if (columnType === Type.year) return (cell) => `${String(cell).padStart(4, '0')}-01-01`;
  if (!address.isZeroDateNull || (type !== 'date' && type !== 'timestamp')) return null;
  return (cell) => (String(cell).startsWith('0000-00-00') ? null : cell);
}

function mysqlError(cause: unknown, subject: string = 'MySQL'): ConnectError {
  if (cause instanceof RetriableError) return cause;
  const { code = '', errno = 0, sqlState = '', message } = cause as mysql.QueryError;
  const text = `${subject}: ${message || code}`;
  if (RETRIABLE.has(errno) || CONNECTION_LOST.test(code) || /closed state/.test(message)) {
    return new RetriableError(text, { cause });
  }
  if (CONFLICTS.has(errno) || sqlState.startsWith('45')) return new ConflictError(text, { cause });
  return new (CAUSED_BY_DATA.has(errno) || /^2[123]/.test(sqlState) ? DataError : ConnectError)(
    text,
    { cause },
  );
}
