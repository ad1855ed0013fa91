/** The incrementing and timestamp modes: the query for new rows, and the offset of each row. */
import { ConnectError, DataError } from '../../../data/errors.ts';
import type { Flat } from '../../../data/record.ts';
import { fromMillis, type SecondsAndMicros, toMillis } from '../../sql/temporal.ts';
import type { TimeZone } from '../../time-zone.ts';
import type { ResultColumn, Row } from '../databases/database.ts';
import type { Cell, Dialect, Statement } from '../dialect.ts';
import { readInstant, readInt64 } from './row-mapping.ts';
import type { SourceConfig } from './source-config.ts';
import type { QuerySource } from './tables.ts';

/** Throws unless a stored offset has the shape that the connector writes. */
export function checkOffset(offset: Flat): void {
  for (const [key, value] of Object.entries(offset)) {
    if (!['incrementing', 'timestamp', 'timestamp_nanos'].includes(key)) {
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

export class IncrementalQuery {
  readonly usesTimestamps: boolean;
  private readonly idColumn: string | null;
  private readonly timeColumns: readonly string[];
  private readonly config: SourceConfig;
  private readonly dialect: Dialect;
  private readonly zone: TimeZone;

  constructor(config: SourceConfig, dialect: Dialect, zone: TimeZone) {
    const resolve = (name: string): string =>
      config['quote.sql.identifiers'] === 'never' ? dialect.fold(name) : name;
    this.usesTimestamps = config.mode.includes('timestamp');
    this.idColumn = config.mode.includes('incrementing')
      ? resolve(config['incrementing.column.name'])
      : null;
    this.timeColumns = this.usesTimestamps ? config['timestamp.column.name'].map(resolve) : [];
    this.config = config;
    this.dialect = dialect;
    this.zone = zone;
  }

  /** Returns the query for the rows after `offset`. In the timestamp modes, the rows are older than `end`. */
  statement(feed: QuerySource, offset: Flat | null, end: SecondsAndMicros): Statement {
    const { dialect, zone } = this;
    const values: Cell[] = [];
    const bind = (value: Cell): string => dialect.placeholder(values.push(value));
    // A column may be qualified, as in `o.id`, when a custom query joins tables.
    const quote = (name: string): string => name.split('.').map(dialect.quote).join('.');
    const id = this.idColumn === null ? null : quote(this.idColumn);
    const lastId = BigInt(offset?.['incrementing'] ?? -1);
    const times = this.timeColumns.map(quote);
    let criteria = '';
    if (this.usesTimestamps) {
      const time = dialect.comparable(
        times.length === 1 ? times[0]! : `COALESCE(${times.join(', ')})`,
      );
      const start = dialect.timestamp(instantOf(offset), zone);
      const isOld = `${time} < ${bind(dialect.timestamp(end, zone))}`;
      criteria =
        id === null
          ? ` WHERE ${isOld} AND ${time} > ${bind(start)} ORDER BY ${time}`
          : ` WHERE ${isOld} AND (${time} > ${bind(start)} OR ${time} = ${bind(start)} AND ${id} > ${bind(lastId)})` +
            ` ORDER BY ${time}, ${id}`;
    } else if (id !== null) {
      criteria = ` WHERE ${id} > ${bind(lastId)} ORDER BY ${id}`;
    }
    return { sql: `${feed.select}${criteria} ${this.config['query.suffix']}`.trim(), values };
  }

  /** Checks the columns of a result, and returns the function that gives a row's offset: null in bulk mode. */
  offsetReader(feed: QuerySource, columns: readonly ResultColumn[]): (row: Row) => Flat | null {
    const ids = this.locate(
      feed,
      columns,
      this.idColumn === null ? [] : [this.idColumn],
      /^(int|numeric|decimal)/,
    );
    const times = this.locate(feed, columns, this.timeColumns, /^timestamp/);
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
    feed: QuerySource,
    columns: readonly ResultColumn[],
    names: readonly string[],
    types: RegExp,
  ): number[] {
    const subject = feed.table === undefined ? 'the query' : `the table ${feed.table}`;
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
