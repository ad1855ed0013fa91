/** The incrementing and timestamp modes: the query for new rows, and the offset of each row. */
import { ConnectError, DataError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { matchesAny } from '../../sql/name-patterns.ts';
import { fromMillis, type SecondsAndMicros, toMillis } from '../../sql/temporal.ts';
import type { TimeZone } from '../../time-zone.ts';
import type { Database, ResultColumn, Row } from '../databases/database.ts';
import type { Cell, Dialect, Statement } from '../dialect.ts';
import { countOwnPlaceholders, replacePlaceholders } from '../placeholders.ts';
import { readInstant, readInt64 } from './row-mapping.ts';
import { MAPPING_ENTRY, type SourceConfig } from './source-config.ts';
import type { QuerySource } from './tables.ts';

/** Throws unless a stored offset has the shape that the connector writes. */
export function checkOffset(offset: Flat): void {
  for (const [key, value] of Object.entries(offset)) {
    if (!['incrementing', 'timestamp', 'timestamp_nanos', 'checksum'].includes(key)) {
      throw new ConnectError(
        `Invalid offset key ${key}: expected incrementing, timestamp or timestamp_nanos`,
      );
    }
    if (typeof value !== 'bigint' && !Number.isInteger(value)) {
      throw new ConnectError(`The offset's ${key} must be an integer`);
    }
  }
}

export function timestampOffset(instant: SecondsAndMicros): Flat {
  return { timestamp_nanos: instant.micros * 1000, timestamp: toMillis(instant) };
}

function instantOf(offset: Flat | null): SecondsAndMicros {
  const instant = fromMillis(Number(offset?.['timestamp'] ?? 0));
  const nanos = offset?.['timestamp_nanos'];
  return nanos == null ? instant : { ...instant, micros: Math.floor(Number(nanos) / 1000) };
}

/** The columns by which a table or the query is read. */
export type OffsetColumns = { readonly id: string | null; readonly times: readonly string[] };

export async function findOffsetColumns(
  feed: QuerySource,
  config: SourceConfig,
  database: Database,
  dialect: Dialect,
): Promise<OffsetColumns> {
  const resolve = (name: string): string =>
    config['quote.sql.identifiers'] === 'never' ? dialect.fold(name) : name;
  const times = config.mode.includes('timestamp')
    ? (mappedColumns(feed, config, 'timestamp.columns.mapping') ?? config['timestamp.column.name'])
    : [];
  if (!config.mode.includes('incrementing')) return { id: null, times: times.map(resolve) };
  const named =
    mappedColumns(feed, config, 'incrementing.column.mapping')?.[0] ??
    config['incrementing.column.name'];
  const id = named === '' ? await database.autoIncrementColumn(feed.table!) : resolve(named);
  if (id !== null) return { id, times: times.map(resolve) };
  throw new ConnectError(
    `The table ${feed.table!.name} has no auto-increment column: set incrementing.column.name`,
  );
}

/** Returns null if the mapping is empty, or if there is a query. */
function mappedColumns(
  { table, names }: QuerySource,
  config: SourceConfig,
  setting: 'incrementing.column.mapping' | 'timestamp.columns.mapping',
): string[] | null {
  if (table === undefined || config[setting].length === 0) return null;
  const matches = config[setting]
    .map((entry) => MAPPING_ENTRY.exec(entry)!)
    .filter(([, pattern]) => names.some(matchesAny(pattern!)));
  if (matches.length === 1) return matches[0]![2]!.split('|').map((it) => it.trim());
  throw new ConnectError(
    `The table ${names[0]} must match one entry of ${setting}, but it matches ${matches.length}`,
  );
}

export class IncrementalQuery {
  private readonly feed: QuerySource;
  private readonly idColumn: string | null;
  private readonly timeColumns: readonly string[];
  private readonly config: SourceConfig;
  private readonly dialect: Dialect;
  private readonly zone: TimeZone;

  constructor(
    feed: QuerySource,
    columns: OffsetColumns,
    config: SourceConfig,
    dialect: Dialect,
    zone: TimeZone,
  ) {
    this.feed = feed;
    this.idColumn = columns.id;
    this.timeColumns = columns.times;
    this.config = config;
    this.dialect = dialect;
    this.zone = zone;
  }

  /** Returns the query for the rows after `offset`. In the timestamp modes, the rows are older than `end`. */
  statement(offset: Flat | null, end: SecondsAndMicros): Statement {
    const { dialect, feed } = this;
    const [criteria, values] = this.criteria(offset, end);
    const ownCount = values.length === 0 ? 0 : countOwnPlaceholders(feed.select, dialect.kind);
    if (ownCount > 0 && ownCount !== values.length) {
      throw new ConnectError(
        `The query ends in a comment and has ${ownCount} placeholders, ` +
          `but mode=${this.config.mode} binds ${values.length} values`,
      );
    }
    let number = 0;
    const next = (): string => dialect.placeholder(++number);
    // Unless the query binds the values itself, its `?` is an operator of PostgreSQL.
    const select = replacePlaceholders(feed.select, dialect.kind, ownCount > 0 ? next : () => '?');
    const where = ownCount > 0 ? '' : replacePlaceholders(criteria, dialect.kind, next);
    // A line break ends a comment.
    return { sql: `${select}\n${where} ${this.config['query.suffix']}`.trim(), values };
  }

  /** Whether the offset is the id of a table's row, so that the row can be read again. */
  get tracksRow(): boolean {
    return this.config.mode === 'incrementing' && this.feed.table !== undefined;
  }

  /** Returns the query for the row of an offset, or else for the row before it. */
  rowStatement(offset: Flat): Statement {
    const id = this.quote(this.idColumn!);
    const sql = `${this.feed.select} WHERE ${id} <= ${this.dialect.placeholder(1)} ORDER BY ${id} DESC LIMIT 1`;
    return { sql, values: [BigInt(offset['incrementing']!)] };
  }

  /** A column may be qualified, as in `o.id`, when a custom query joins tables. */
  private quote(name: string): string {
    return name.split('.').map(this.dialect.quote).join('.');
  }

  /** The values have the order of the Java connector's, on which a query with placeholders of its own relies. */
  private criteria(offset: Flat | null, end: SecondsAndMicros): [sql: string, values: Cell[]] {
    const { dialect, zone } = this;
    const id = this.idColumn === null ? null : this.quote(this.idColumn);
    const lastId = BigInt(offset?.['incrementing'] ?? -1);
    const times = this.timeColumns.map((name) => this.quote(name));
    if (times.length === 0)
      return id === null ? ['', []] : [`WHERE ${id} > ? ORDER BY ${id}`, [lastId]];
    const time = dialect.comparable(
      times.length === 1 ? times[0]! : `COALESCE(${times.join(', ')})`,
    );
    const [after, before] = [
      dialect.timestamp(instantOf(offset), zone),
      dialect.timestamp(end, zone),
    ];
    if (id === null) return [`WHERE ${time} > ? AND ${time} < ? ORDER BY ${time}`, [after, before]];
    return [
      `WHERE ${time} < ? AND (${time} = ? AND ${id} > ? OR ${time} > ?) ORDER BY ${time}, ${id}`,
      [before, after, lastId, after],
    ];
  }

  /** Checks the columns of a result, and returns the function that gives a row's offset: null in bulk mode. */
  offsetReader(columns: readonly ResultColumn[]): (row: Row) => Flat | null {
    const ids = this.locate(
      columns,
      this.idColumn === null ? [] : [this.idColumn],
      /^(int|numeric|decimal)/,
    );
    const times = this.locate(columns, this.timeColumns, /^timestamp/);
    const firstOf = (row: Row, indexes: readonly number[]): NonNullable<Cell> => {
      for (const index of indexes) if (row[index] !== null) return row[index]!;
      throw new DataError(
        `The column ${columns[indexes[0]!]!.name} is null, so the row has no offset`,
      );
    };
    const idOf = (row: Row): Flat => ({ incrementing: readInt64(firstOf(row, ids)) });
    const timeOf = (row: Row): Flat => timestampOffset(readInstant(firstOf(row, times), this.zone));
    if (times.length === 0) return ids.length === 0 ? () => null : idOf;
    return ids.length === 0 ? timeOf : (row) => ({ ...idOf(row), ...timeOf(row) });
  }

  private locate(
    columns: readonly ResultColumn[],
    names: readonly string[],
    types: RegExp,
  ): number[] {
    const { feed } = this;
    const subject = feed.table === undefined ? 'the query' : `the table ${feed.table.name}`;
    const indexes = names.map((qualified) => {
      const name = qualified.split('.').at(-1)!;
      const exact = columns.findIndex((column) => column.name === name);
      const index =
        exact >= 0
          ? exact
          : columns.findIndex((it) => it.name.toLowerCase() === name.toLowerCase());
      if (index < 0) throw new ConnectError(`The column ${name} is missing from ${subject}`);
      if (types.test(columns[index]!.type ?? '')) return index;
      throw new ConnectError(
        `The column ${name} of ${subject} has the wrong type for mode=${this.config.mode}`,
      );
    });
    const mustCheck =
      this.config['validate.non.null'] && feed.table !== undefined && indexes.length > 0;
    if (mustCheck && indexes.every((index) => columns[index]!.isNullable)) {
      throw new ConnectError(
        `${names.join(', ')} of ${subject} is nullable, and rows with null would never be read. ` +
          'Declare it NOT NULL, or set validate.non.null=false.',
      );
    }
    return indexes;
  }
}
