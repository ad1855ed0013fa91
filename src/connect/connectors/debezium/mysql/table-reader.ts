/** Reads the rows of a table with a query, as the same cells that the binlog gives. */
import { DataError } from '../../../data/errors.ts';
import type { MysqlConnection } from '../../sql/mysql-connection.ts';
import type { Row, TableMapping } from '../common/table-mapping.ts';
import type { ChunkTable } from '../signals/chunk.ts';
import { type Cell, textParser } from './events/cells.ts';
import { isFloat32 } from './events/column-types.ts';
import { quoteTable } from './schema/server-schema.ts';
import { familyOf, indexOfColumn, type Table } from './schema/table.ts';
import { quoteIdentifier, quoteText } from './schema/tokens.ts';

/** Returns the SELECT of the columns that records need, and then of `keyColumns`. A user may lack the privilege for others. */
export function selectOf(
  table: Table,
  mapping: TableMapping<Cell>,
  keyColumns: readonly string[] = [],
): string {
  const columns = table.columns.map((column, index) => {
    const name = quoteIdentifier(column.name);
    if (!mapping.uses(index) && !keyColumns.includes(column.name)) return `NULL AS ${name}`;
    // The server prints only six digits of a FLOAT, and only two of MariaDB's YEAR(2).
    if (familyOf(column) === 'year' && column.length === 2) return `YEAR(${name}) AS ${name}`;
    return familyOf(column) === 'float' || isFloat32(column) ? `${name} + 0e0 AS ${name}` : name;
  });
  const keys = keyColumns.map((name) => keyFormOf(table, name).selected);
  return `SELECT ${[...columns, ...keys].join(', ')} FROM ${quoteTable(table)}`;
}

/** Each row has the table's columns, which the query may omit or reorder, and then its last `extraCount` values as text. */
export async function* readRows(
  connection: MysqlConnection,
  table: Table,
  sql: string,
  extraCount: number = 0,
): AsyncGenerator<Row<Cell>[]> {
  const { fields, take } = await connection.stream<(Buffer | null)[]>((driver) =>
    driver.query({ sql, typeCast: false }),
  );
  const names = fields.map(({ name }) => name.toLowerCase());
  const columns = table.columns.map((column) => ({
    index: names.indexOf(column.name.toLowerCase()),
    parse: textParser(column),
  }));
  for (let index = fields.length - extraCount; index < fields.length; index++)
    columns.push({ index, parse: String });
  const convert = (raw: readonly (Buffer | null)[]): Row<Cell> =>
    columns.map(({ index, parse }) => {
      const bytes = raw[index] ?? null;
      return bytes === null || parse === null ? bytes : parse(bytes.toString());
    });
  for (let rows = await take(); rows.length > 0; rows = await take()) yield rows.map(convert);
}

/** How the values of a key column are stored in an offset as text, and compared in the order of ORDER BY. */
type KeyForm = {
  readonly selected: string;
  readonly compared: string;
  literal(text: string): string;
};

function keyFormOf(table: Table, columnName: string): KeyForm {
  const column = table.columns[indexOfColumn(table.columns, columnName)]!;
  const name = `${quoteTable(table)}.${quoteIdentifier(column.name)}`;
  const checked =
    (pattern: RegExp) =>
    (text: string): string => {
      if (pattern.test(text)) return text;
      throw new DataError(`"${text}" is not a value of its column ${column.name}`);
    };
  const number = checked(/^-?[\d.]+(e[+-]?\d+)?$/);
  const family = familyOf(column);
  if (family === 'bytes')
    return {
      selected: `HEX(${name})`,
      compared: name,
      literal: (text) => `x'${checked(/^[\dA-F]*$/)(text)}'`,
    };
  if (family === 'enum' || family === 'set' || family === 'bit')
    return { selected: `${name} + 0`, compared: `${name} + 0`, literal: number };
  if (family === 'float' || family === 'double')
    return { selected: `${name} + 0e0`, compared: `${name} + 0e0`, literal: number };
  if (/^(int|boolean|decimal|year)/.test(family))
    return { selected: name, compared: name, literal: number };
  return { selected: name, compared: name, literal: quoteText };
}

export function chunkTable(
  connection: MysqlConnection,
  table: Table,
  mapping: TableMapping<Cell>,
): ChunkTable<Cell> {
  const quote = (name: string): string => `${quoteTable(table)}.${quoteIdentifier(name)}`;
  return {
    mapping,
    quote,
    isNullable: (name) => table.columns[indexOfColumn(table.columns, name)]!.optional,
    // MySQL uses no index for a comparison of rows.
    follows: (columns, key) =>
      columns.reduceRight((rest, name, index) => {
        const { compared, literal } = keyFormOf(table, name);
        const value = literal(key[index]!);
        return `${compared} > ${value}${rest && ` OR ${compared} = ${value} AND (${rest})`}`;
      }, ''),
    select({ keyColumns, conditions, isDescending, limit }) {
      const select = selectOf(table, mapping, keyColumns);
      const order = keyColumns.map((name) => `${quote(name)}${isDescending ? ' DESC' : ''}`);
      const sql = `${select} WHERE ${conditions.join(' AND ') || 'TRUE'} ORDER BY ${order.join(', ')} LIMIT ${limit}`;
      return readRows(connection, table, sql, keyColumns.length);
    },
  };
}
