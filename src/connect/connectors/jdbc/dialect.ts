/** The differences between the SQL of PostgreSQL, MySQL and SQLite. */
import { quoteName, quoteText } from '../../../base/text/sql-quoting.ts';
import {
  formatDate,
  formatTime,
  type SecondsAndMicros,
  type TimeWithOffset,
  toMillis,
} from '../sql/temporal.ts';
import type { TimeZone } from '../time-zone.ts';
import type { DatabaseAddress } from './url/jdbc-url.ts';

/** A value that is bound to a statement, or read from a row. */
export type Cell = string | number | bigint | Uint8Array | null;

export type Statement = { readonly sql: string; readonly values: readonly Cell[] };

/** `schema` is a schema in PostgreSQL and a database in MySQL. Null stands for the connection's default. */
export type TableName = { readonly schema: string | null; readonly name: string };

export type Dialect = {
  readonly kind: DatabaseAddress['kind'];
  quote(name: string): string;
  /** Returns the name to which an unquoted identifier refers. */
  fold(name: string): string;
  /** Returns the placeholder of a parameter. The first has the number 1. */
  placeholder(number: number): string;
  /** Returns a value as SQL. Only column defaults need it, because DDL takes no parameters. */
  literal(cell: NonNullable<Cell>): string;
  /** Returns the clause that turns an INSERT into an upsert. The names are quoted. */
  onConflict(keys: readonly string[], others: readonly string[]): string;
  date(midnight: SecondsAndMicros): Cell;
  time(instant: SecondsAndMicros, zone: TimeZone): Cell;
  timestamp(instant: SecondsAndMicros, zone: TimeZone): Cell;
  /** Returns an expression of a timestamp column that can be compared with the result of `timestamp`. */
  comparable(column: string): string;
  /** A query for the current time. */
  readonly now: string;
};

const hex = (bytes: Uint8Array | string): string => Buffer.from(bytes).toString('hex');

function standardOnConflict(keys: readonly string[], others: readonly string[]): string {
  const updates = others.map((name) => `${name} = EXCLUDED.${name}`).join(', ');
  return `ON CONFLICT (${keys.join(', ')}) DO ${others.length === 0 ? 'NOTHING' : `UPDATE SET ${updates}`}`;
}

/** PostgreSQL has no negative years and no sign: the year 0 is 1 BC. */
function postgresDate(day: SecondsAndMicros, time: string = ''): string {
  const [, year, rest] = /^([+-]?\d+)(.*)$/.exec(formatDate(day))!;
  const isBc = Number(year) < 1;
  const digits = String(isBc ? 1 - Number(year) : Number(year)).padStart(4, '0');
  return `${digits}${rest}${time}${isBc ? ' BC' : ''}`;
}

/** PostgreSQL uses the offset for a column with a time zone, and ignores it for a column without. */
function timeWithOffset(local: TimeWithOffset & { readonly offsetSeconds: number }): string {
  const { offsetSeconds } = local;
  if (offsetSeconds === 0) return `${formatTime(local)}+00`;
  const offset = formatTime({ seconds: Math.abs(offsetSeconds), micros: 0 });
  return `${formatTime(local)}${offsetSeconds < 0 ? '-' : '+'}${offset}`;
}

const postgres: Dialect = {
  kind: 'postgres',
  quote: quoteName,
  fold: (name) => name.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  placeholder: (number) => `$${number}`,
  literal: (cell) => quoteText(cell instanceof Uint8Array ? `\\x${hex(cell)}` : String(cell)),
  onConflict: standardOnConflict,
  date: (midnight) => postgresDate(midnight),
  time: (instant, zone) => timeWithOffset(zone.toLocal(instant)),
  timestamp(instant, zone) {
    const local = zone.toLocal(instant);
    return postgresDate(local, ` ${timeWithOffset(local)}`);
  },
  comparable: (column) => column,
  now: 'SELECT CURRENT_TIMESTAMP',
};

const mysql: Dialect = {
  kind: 'mysql',
  quote: (name) => `\`${name.replaceAll('`', '``')}\``,
  fold: (name) => name,
  placeholder: () => '?',
  // Hexadecimal text means the same in every SQL mode. A TEXT column takes a default only as an expression.
  literal(cell) {
    if (typeof cell === 'string') return `(_utf8mb4 X'${hex(cell)}')`;
    return cell instanceof Uint8Array ? `(X'${hex(cell)}')` : String(cell);
  },
  onConflict(keys, others) {
    const updates = (others.length === 0 ? keys : others).map(
      (name) => `${name} = VALUES(${name})`,
    );
    return `ON DUPLICATE KEY UPDATE ${updates.join(', ')}`;
  },
  date: formatDate,
  time: (instant, zone) => formatTime(zone.toLocal(instant)),
  timestamp(instant, zone) {
    const local = zone.toLocal(instant);
    return `${formatDate(local)} ${formatTime(local)}`;
  },
  comparable: (column) => column,
  now: 'SELECT CURRENT_TIMESTAMP(6)',
};

/** SQLite has no temporal types. Its JDBC driver stores milliseconds since 1970, and SQL functions store UTC text. */
const sqlite: Dialect = {
  kind: 'sqlite',
  quote: quoteName,
  fold: (name) => name,
  placeholder: () => '?',
  literal(cell) {
    if (typeof cell === 'string') return quoteText(cell);
    return cell instanceof Uint8Array ? `X'${hex(cell)}'` : String(cell);
  },
  onConflict: standardOnConflict,
  date: (midnight) => BigInt(toMillis(midnight)),
  time: (instant) => BigInt(toMillis(instant)),
  timestamp: (instant) => BigInt(toMillis(instant)),
  comparable: (column) =>
    `iif(typeof(${column}) = 'text', round(unixepoch(${column}, 'subsec') * 1000), ${column})`,
  now: "SELECT strftime('%Y-%m-%d %H:%M:%fZ') AS now",
};

export const DIALECTS: Readonly<Record<Dialect['kind'], Dialect>> = { postgres, mysql, sqlite };

export function quoteTable(dialect: Dialect, { schema, name }: TableName): string {
  return schema === null ? dialect.quote(name) : `${dialect.quote(schema)}.${dialect.quote(name)}`;
}

/** Returns a table's name for messages and source partitions. */
export function tableText({ schema, name }: TableName): string {
  return schema === null ? name : `${schema}.${name}`;
}

/** The scale that the Java source gives a NUMERIC which declares none. */
export const UNDECLARED_SCALE = 127;
