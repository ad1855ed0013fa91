import { once } from 'node:events';
import type { Readable } from 'node:stream';
import type mysql from 'mysql2';
import { loadOptionalPackage } from '../../../../platform/optional-package.ts';
import { ConnectError, DataError, RetriableError } from '../../../data/errors.ts';
import type { Cell, Statement } from '../dialect.ts';
import type { MysqlAddress } from '../jdbc-url.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn, Row } from './database.ts';

/** Error numbers: too many connections, shutdown, lock timeout, deadlock, read-only after a failover, killed, idle. */
const RETRIABLE = new Set([1040, 1053, 1205, 1213, 1290, 1317, 1836, 1927, 4031]);
/** Error numbers that the data causes, although their SQLSTATE does not say so. */
const CAUSED_BY_DATA = new Set([1054, 1146, 1265, 1364, 1366, 3819]);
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
  WHERE table_schema = DATABASE()
    OR DATABASE() IS NULL AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
  ORDER BY 1, 2`;

const LIST_COLUMNS =
  'SELECT column_name FROM information_schema.columns WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?';

export function loadMysqlDriver(): typeof mysql {
  return loadOptionalPackage<typeof mysql>('mysql2', 'a connector for MySQL');
}

export async function openMysql(address: MysqlAddress, signal: AbortSignal): Promise<Database> {
  const driver = loadMysqlDriver();
  const attempt = (useTls: boolean): Promise<Database> => {
    const connection = driver.createConnection(connectionOptions(address, useTls));
    return new MysqlDatabase(connection, address, signal).connect();
  };
  try {
    signal.throwIfAborted();
    return await attempt(address.sslMode !== 'disabled').catch((error) => {
      if (address.sslMode === 'preferred' && error.code === 'HANDSHAKE_NO_SSL_SUPPORT')
        return attempt(false);
      throw error;
    });
  } catch (error) {
    throw mysqlError(error, `cannot connect to MySQL at ${address.host}:${address.port}`);
  }
}

function connectionOptions(address: MysqlAddress, useTls: boolean): mysql.ConnectionOptions {
  const { host, port, database, user, password, sslMode, allowPublicKeyRetrieval } = address;
  const ssl = {
    rejectUnauthorized: sslMode.startsWith('verify'),
    verifyIdentity: sslMode === 'verify_identity',
  };
  return {
    ...{
      host,
      port,
      database,
      user,
      password,
      allowPublicKeyRetrieval,
      ...(useTls ? { ssl } : {}),
    },
    ...{ rowsAsArray: true, dateStrings: true, jsonStrings: true, supportBigNumbers: true },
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

  constructor(connection: mysql.Connection, address: MysqlAddress, signal: AbortSignal) {
    this.connection = connection;
    this.address = address;
    this.signal = signal;
    connection.on('error', (error) => this.fail(error));
    signal.addEventListener('abort', this.close);
  }

  async connect(): Promise<Database> {
    try {
      await this.watch(once(this.connection, 'connect'));
      // The server must wait for a cursor's reader, which stops while Kafka is slow.
      await this.execute({ sql: 'SET net_write_timeout = 3600', values: [] });
      return this;
    } catch (error) {
      this.close();
      throw (error as Error).cause;
    }
  }

  async execute(statement: Statement): Promise<void> {
    await this.rows(statement);
  }

  async query({ sql, values }: Statement): Promise<Cursor> {
    if (this.failure !== null) throw mysqlError(this.failure);
    const stream: Readable = this.connection
      .execute(sql, values as mysql.ExecuteValues)
      .stream({ highWaterMark: 1000 });
    stream.on('error', (error) => this.fail(error));
    const [fields] = (await this.watch(once(stream, 'fields'))) as [
      mysql.FieldPacket[] | undefined,
    ];
    if (fields === undefined) throw new ConnectError('MySQL: the statement is not a query');
    const columns = fields.map((field) => describe(field, this.address));
    const repairs = fields.flatMap((field, index) => {
      const repair = cellConverterOf(field, columns[index]!, this.address);
      return repair === null ? [] : [{ index, repair }];
    });
    const iterator = stream[Symbol.asyncIterator]();
    const read = async (count: number): Promise<Row[]> => {
      const rows: Cell[][] = [];
      while (rows.length < count) {
        const row: Cell[] | undefined = stream.read() ?? (await iterator.next()).value;
        if (row === undefined) break;
        for (const { index, repair } of repairs)
          row[index] = row[index] === null ? null : repair(row[index]!);
        rows.push(row);
      }
      return rows;
    };
    return { columns, read: (count) => this.watch(read(count)) };
  }

  async tables(): Promise<ListedTable[]> {
    const rows = await this.rows({ sql: LIST_TABLES, values: [] });
    return rows.map(([schema, name, type]) => ({ schema, name, type }) as ListedTable);
  }

  async columnNames({ schema, name }: Pick<ListedTable, 'schema' | 'name'>): Promise<string[]> {
    return (await this.rows({ sql: LIST_COLUMNS, values: [schema, name] })).map(([it]) =>
      String(it),
    );
  }

  readonly close = (): void => {
    this.signal.removeEventListener('abort', this.close);
    this.fail(new Error('the connection is closed'));
    this.connection.destroy();
  };

  private async rows({ sql, values }: Statement): Promise<Row[]> {
    const api = this.connection.promise();
    // Statements such as BEGIN cannot be prepared.
    const result =
      values.length === 0 ? api.query(sql) : api.execute(sql, values as mysql.ExecuteValues);
    return (await this.watch(result))[0] as unknown as Row[];
  }

  private watch<T>(operation: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.interrupt = (error) => reject(mysqlError(this.failure ?? error));
      operation.then(resolve, this.interrupt);
      if (this.failure !== null) this.interrupt(this.failure);
    });
  }

  private fail(error: Error): void {
    this.failure ??= error;
    this.interrupt?.(error);
  }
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
  const { code = '', errno = 0, sqlState = '', message } = cause as mysql.QueryError;
  const text = `${subject}: ${message || code}`;
  if (RETRIABLE.has(errno) || CONNECTION_LOST.test(code) || /closed state/.test(message)) {
    return new RetriableError(text, { cause });
  }
  return new (CAUSED_BY_DATA.has(errno) || /^2[123]/.test(sqlState) ? DataError : ConnectError)(
    text,
    { cause },
  );
}
