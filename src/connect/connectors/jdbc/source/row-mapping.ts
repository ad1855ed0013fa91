/** Converts the rows of a query to structs, with the schemas of Confluent's JDBC source. */
import { floorMod } from '../../../../base/text/java-date/calendar.ts';
import { type Schema, Struct, type StructSchema, type Value } from '../../../data/data.ts';
import { Decimal } from '../../../data/decimal.ts';
import { DataError } from '../../../data/errors.ts';
import {
  DAY_MS,
  dateOf,
  dateSchema,
  decimalSchema,
  primitiveSchema,
  structSchema,
  timeSchema,
  timestampSchema,
} from '../../../data/schemas.ts';
import {
  formatDate,
  formatTime,
  fromMillis,
  INFINITE_DAYS,
  INFINITE_MILLIS,
  INT64_BOUNDS,
  parseDateTime,
  parseTime,
  type SecondsAndMicros,
  toMicros,
  toMillis,
} from '../../sql/temporal.ts';
import type { TimeZone } from '../../time-zone.ts';
import type { ColumnType, ResultColumn, Row } from '../databases/database.ts';
import type { Cell } from '../dialect.ts';
import type { SourceConfig } from './source-config.ts';

type Present = NonNullable<Cell>;
type Mapping = readonly [schema: Schema, read: (cell: Present) => Value];

const TRUE_CELLS: readonly Cell[] = ['t', 'true', '1', 1, 1n];
/** `INFINITE_MILLIS` as dates, which are beyond the range of `Date`. */
const INFINITE_TEXTS = ['+292278994-08-16T23:00:00', '-292275055-05-16T23:00:00'];

export type RowMapping = {
  readonly columns: readonly ResultColumn[];
  readonly schema: StructSchema;
  toStruct(row: Row): Struct;
};

/** Columns without a type are left out. `name` is the struct's name: the table's, or none for a query. */
export function mapRows(
  columns: readonly ResultColumn[],
  name: string | undefined,
  config: SourceConfig,
  zone: TimeZone,
): RowMapping {
  const fields = columns.flatMap((column, index) => {
    if (column.type === null) return [];
    const [schema, read] = mapColumn(effectiveType(column, config), column, config, zone);
    return [{ name: column.name, index, read, schema: { ...schema, optional: column.isNullable } }];
  });
  const schema = structSchema(
    fields.map((field) => [field.name, field.schema]),
    { name },
  );
  const readField = (row: Row, field: (typeof fields)[number]): Value => {
    const cell = row[field.index] ?? null;
    try {
      if (cell !== null) return field.read(cell);
      if (field.schema.optional) return null;
      throw new DataError(
        'the value is null, but the column is declared NOT NULL; use COALESCE in the query',
      );
    } catch (cause) {
      throw new DataError(`Cannot read the column ${field.name}: ${(cause as Error).message}`, {
        cause,
      });
    }
  };
  return {
    columns,
    schema,
    toStruct: (row) =>
      new Struct(
        schema,
        fields.map((field) => readField(row, field)),
      ),
  };
}

/** Returns the instant in a timestamp column. SQLite may hold it as milliseconds since 1970. */
export function readInstant(cell: Present, zone: TimeZone): SecondsAndMicros {
  return typeof cell === 'string' ? zone.toInstant(parseDateTime(cell)) : fromMillis(Number(cell));
}

function effectiveType({ type, precision, scale }: ResultColumn, config: SourceConfig): ColumnType {
  const mapping =
    config['numeric.mapping'] ?? (config['numeric.precision.mapping'] ? 'precision_only' : 'none');
  if (type !== 'numeric' || mapping === 'none') return type!;
  const fitsLong = precision > 0 && precision < 19;
  if (fitsLong && (scale === 0 || (scale < 0 && mapping !== 'precision_only'))) {
    const digits = precision - scale;
    if (digits < 19)
      return digits > 9 ? 'int64' : digits > 4 ? 'int32' : digits > 2 ? 'int16' : 'int8';
  }
  if (mapping === 'best_fit') return fitsLong && scale > 0 ? 'float64' : type;
  return mapping === 'best_fit_eager_double' && (scale > 0 || precision === 0) ? 'float64' : type;
}

function mapColumn(
  type: ColumnType,
  column: ResultColumn,
  config: SourceConfig,
  zone: TimeZone,
): Mapping {
  switch (type) {
    case 'boolean':
      return [primitiveSchema(type), (cell) => TRUE_CELLS.includes(cell)];
    case 'int8':
    case 'int16':
    case 'int32':
      return [primitiveSchema(type), integerReader(Number(type.slice(3)))];
    case 'int64':
      return [primitiveSchema(type), readInt64];
    case 'float32':
      return [primitiveSchema(type), (cell) => Math.fround(readFloat(cell))];
    case 'float64':
      return [primitiveSchema(type), readFloat];
    case 'numeric':
    case 'decimal':
      return mapDecimal(column);
    case 'string':
      return [
        primitiveSchema(type),
        (cell) => (cell instanceof Uint8Array ? Buffer.from(cell).toString() : String(cell)),
      ];
    case 'bytes':
      return [
        primitiveSchema(type),
        (cell) => (cell instanceof Uint8Array ? cell : Buffer.from(String(cell))),
      ];
    case 'date':
      return withInfinities(
        [dateSchema(), (cell) => dateOf(Math.floor(readLocalMs(cell) / DAY_MS) * DAY_MS)],
        INFINITE_DAYS.map((days) => dateOf(BigInt(days) * BigInt(DAY_MS))),
      );
    case 'time':
      return [timeSchema(), (cell) => dateOf(readTimeMs(cell, zone))];
    case 'timestamp':
      return withInfinities(
        mapTimestamp(config['timestamp.granularity'], zone),
        infiniteTimestamps(config['timestamp.granularity']),
      );
  }
}

/** `values` stand for PostgreSQL's `infinity` and `-infinity`. */
function withInfinities([schema, read]: Mapping, values: readonly Value[]): Mapping {
  return [
    schema,
    (cell) => (cell === 'infinity' ? values[0]! : cell === '-infinity' ? values[1]! : read(cell)),
  ];
}

/** Confluent's connector converts the driver's milliseconds, and stops at the bounds of a long where it uses one. */
function infiniteTimestamps(granularity: SourceConfig['timestamp.granularity']): readonly Value[] {
  if (granularity === 'connect_logical') return INFINITE_MILLIS.map(dateOf);
  if (granularity.endsWith('_long')) return INT64_BOUNDS;
  if (granularity === 'micros_string') return INT64_BOUNDS.map(String);
  if (granularity === 'nanos_string') return INFINITE_MILLIS.map((ms) => `${ms}000000`);
  return INFINITE_TEXTS.map(
    (text) => `${text}.${'0'.repeat(granularity.startsWith('nanos') ? 9 : 6)}`,
  );
}

function integerReader(bits: number): (cell: Present) => number {
  return (cell) => {
    const value = Number(cell);
    if ((value << (32 - bits)) >> (32 - bits) === value) return value;
    throw new DataError(`${cell} is not an int${bits}`);
  };
}

export function readInt64(cell: Present): bigint {
  const value = BigInt(cell as string);
  if (BigInt.asIntN(64, value) === value) return value;
  throw new DataError(`${cell} is not an int64`);
}

function readFloat(cell: Present): number {
  const value = Number(cell);
  if (Number.isNaN(value) && cell !== 'NaN') throw new DataError(`${cell} is not a number`);
  return value;
}

function readLocalMs(cell: Present): number {
  return typeof cell === 'string' ? toMillis(parseDateTime(cell)) : Number(cell);
}

function readTimeMs(cell: Present, zone: TimeZone): number {
  if (typeof cell !== 'string') return floorMod(Number(cell), DAY_MS);
  const local = parseTime(cell);
  if (toMillis(local) > DAY_MS) throw new DataError(`"${cell}" is not a valid time of day`);
  const ms = toMillis(zone.toInstant(local));
  // PostgreSQL and Connect both have the time 24:00:00.
  return ms === DAY_MS && toMillis(local) === DAY_MS ? ms : floorMod(ms, DAY_MS);
}

function mapDecimal({ precision, scale }: ResultColumn): Mapping {
  const read = (cell: Present): Decimal => {
    const exact = Decimal.parse(String(cell));
    if (exact === null) throw new DataError(`${cell} is not a decimal number`);
    const scaled = exact.withScale(scale);
    if (exact.scale <= scale || scaled.withScale(exact.scale).unscaled === exact.unscaled)
      return scaled;
    throw new DataError(
      `${cell} has more than ${scale} decimal places; cast it to a NUMERIC with a scale`,
    );
  };
  return [
    decimalSchema(scale, { parameters: { 'connect.decimal.precision': String(precision) } }),
    read,
  ];
}

function mapTimestamp(granularity: SourceConfig['timestamp.granularity'], zone: TimeZone): Mapping {
  if (granularity === 'connect_logical') {
    return [timestampSchema(), (cell) => dateOf(toMillis(readInstant(cell, zone)))];
  }
  const isNanos = granularity.startsWith('nanos');
  const count = (cell: Present): bigint =>
    toMicros(readInstant(cell, zone)) * (isNanos ? 1000n : 1n);
  if (granularity.endsWith('_long'))
    return [primitiveSchema('int64'), (cell) => readInt64(count(cell))];
  if (!granularity.includes('iso'))
    return [primitiveSchema('string'), (cell) => String(count(cell))];
  const format = (local: SecondsAndMicros): string =>
    `${formatDate(local)}T${formatTime(local, isNanos ? 9 : 6)}`;
  return [primitiveSchema('string'), (cell) => format(zone.toLocal(readInstant(cell, zone)))];
}
