import type mysql from 'mysql2';
import { DataError } from '../../../data/errors.ts';
import { MysqlConnection, PLAIN_SESSION } from '../../sql/mysql-connection.ts';
import type { Cell, Statement, TableName } from '../dialect.ts';
import type { MysqlAddress } from '../url/jdbc-url.ts';
import type { ColumnType, Cursor, Database, ListedTable, ResultColumn, Row } from './database.ts';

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
/** An upper bound for the type and the length that precede a parameter's bytes. */
const PARAMETER_HEADER_BYTES = 12;

export function openMysql(address: MysqlAddress, signal: AbortSignal): Promise<Database> {
  return MysqlConnection.open(address, signal, async (connection) => {
    await connection.run(`SET ${PLAIN_SESSION}`);
    if (address.sessionVariables) await connection.run(`SET ${address.sessionVariables}`);
    await connection.run(PREPARE_SESSION);
    const [row] = await connection.run<Row[]>('SELECT @@max_allowed_packet');
    return new MysqlDatabase(connection, address, Number(row![0]));
  });
}

class MysqlDatabase implements Database {
  private readonly connection: MysqlConnection;
  private readonly address: MysqlAddress;
  private readonly packetBytesMax: number;

  constructor(connection: MysqlConnection, address: MysqlAddress, packetBytesMax: number) {
    this.connection = connection;
    this.address = address;
    this.packetBytesMax = packetBytesMax;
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
    const { fields, take } = await this.connection.stream<Cell[]>((driver) =>
      driver.execute(sql, values as mysql.ExecuteValues),
    );
    const columns = fields.map((field) => describe(field, this.address));
    const repairs = fields.flatMap((field, index) => {
      const repair = cellConverterOf(field, columns[index]!, this.address);
      return repair === null ? [] : [{ index, repair }];
    });
    const read = async (): Promise<Row[]> => {
      const rows = await take();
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

  readonly close = (): void => this.connection.close();

  private run<Result>({ sql, values }: Statement): Promise<Result> {
    return this.connection.run(sql, values);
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
