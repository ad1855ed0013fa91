/** Maps a Connect schema to a column: its type in CREATE TABLE, and the form in which its values are bound. */
import { shortestFloat } from '../../../../base/text/shortest-float.ts';
import {
  LogicalName,
  type PrimitiveType,
  type Schema,
  type Struct,
  type Value,
} from '../../../data/data.ts';
import { Decimal } from '../../../data/decimal.ts';
import { DataError } from '../../../data/errors.ts';
import { DAY_MS, scaleOf } from '../../../data/schemas.ts';
import {
  DAY_SECONDS,
  formatDuration,
  fromMicros,
  fromMillis,
  parseDateTime,
  parseTime,
  type SecondsAndMicros,
} from '../../sql/temporal.ts';
import { TimeZone } from '../../time-zone.ts';
import { type Cell, type Dialect, UNDECLARED_SCALE } from '../dialect.ts';
import type { SinkOptions } from './sink-options.ts';

export type ColumnMapping = { readonly type: string; bind(value: NonNullable<Value>): Cell };

type TypeNames = readonly [postgres: string, mysql: string, sqlite: string];

const UTC = new TimeZone('UTC');
const FLOAT32_MAX = 2 ** 128 - 2 ** 104;
/** Debezium writes an infinite date or timestamp as a number near the limit of its type. No real value comes close. */
const INFINITE_INT32 = 2_146_000_000;
const INFINITE_INT64 = 9_223_372_036_000_000_000n;
/** The ends of the range of MySQL's types, which stand in for infinity outside of PostgreSQL. */
const EARLIEST = parseDateTime('1000-01-01 00:00:00');
const LATEST = parseDateTime('9999-12-31 23:59:59');

const PRIMITIVE_TYPES: Readonly<Record<PrimitiveType, TypeNames>> = {
  int8: ['SMALLINT', 'TINYINT', 'INTEGER'],
  int16: ['SMALLINT', 'SMALLINT', 'INTEGER'],
  int32: ['INT', 'INT', 'INTEGER'],
  int64: ['BIGINT', 'BIGINT', 'INTEGER'],
  float32: ['REAL', 'FLOAT', 'REAL'],
  float64: ['DOUBLE PRECISION', 'DOUBLE', 'REAL'],
  boolean: ['BOOLEAN', 'TINYINT', 'INTEGER'],
  string: ['TEXT', 'TEXT', 'TEXT'],
  bytes: ['BYTEA', 'VARBINARY(1024)', 'BLOB'],
};

/** The column types of Debezium's sink for strings with a logical name. */
const STRING_TYPES: ReadonlyMap<string | undefined, TypeNames> = new Map([
  ['io.debezium.data.Uuid', ['UUID', 'VARCHAR(36)', 'TEXT']],
  ['io.debezium.data.Json', ['JSON', 'JSON', 'TEXT']],
  ['io.debezium.data.Xml', ['XML', 'LONGTEXT', 'TEXT']],
  ['io.debezium.time.Interval', ['INTERVAL', 'TEXT', 'TEXT']],
]);

type Temporal = readonly [
  kind: 'date' | 'time' | 'timestamp',
  toMoment: (value: never) => SecondsAndMicros,
];

const ofDate = (date: Date): SecondsAndMicros => fromMillis(date.getTime());
const ofMillis = (ms: number | bigint): SecondsAndMicros => fromMillis(Number(ms));
const ofNanos = (nanos: bigint): SecondsAndMicros => fromMicros(nanos / 1000n);

const CONNECT_TEMPORALS: ReadonlyMap<string | undefined, Temporal> = new Map([
  [LogicalName.date, ['date', ofDate]],
  [LogicalName.time, ['time', ofDate]],
  [LogicalName.timestamp, ['timestamp', ofDate]],
]);

/** These types have no time zone, so their clock reading is written as it is. */
const DEBEZIUM_TEMPORALS: ReadonlyMap<string | undefined, Temporal> = new Map(
  Object.entries({
    Date: ['date', (days: number) => ({ seconds: days * DAY_SECONDS, micros: 0 })],
    IsoDate: ['date', (text: string) => parseDateTime(text.replace('Z', ''))],
    Time: ['time', ofMillis],
    MicroTime: ['time', fromMicros],
    NanoTime: ['time', ofNanos],
    IsoTime: ['time', parseTime],
    Timestamp: ['timestamp', ofMillis],
    MicroTimestamp: ['timestamp', fromMicros],
    NanoTimestamp: ['timestamp', ofNanos],
    IsoTimestamp: ['timestamp', parseDateTime],
  } satisfies Record<string, Temporal>).map(([name, temporal]) => [
    `io.debezium.time.${name}`,
    temporal,
  ]),
);

/** Throws `DataError` for a schema that no column can hold. */
export function mapColumn(
  schema: Schema,
  isKey: boolean,
  dialect: Dialect,
  options: SinkOptions,
): ColumnMapping {
  const isDebezium = options.flavor === 'debezium';
  const special = isDebezium ? mapDebeziumType(schema, dialect, options.zone) : null;
  if (special !== null) return special;
  const temporal = CONNECT_TEMPORALS.get(schema.name);
  if (schema.name === LogicalName.date && dialect.kind !== 'sqlite') {
    const toDay = (date: Date): SecondsAndMicros => options.dateZone.toLocal(ofDate(date));
    return withInfinities(mapTemporal(['date', toDay], 0, dialect, UTC), 'date', dialect);
  }
  if (temporal !== undefined) {
    const [kind] = temporal;
    const mapping = mapTemporal(temporal, isDebezium ? 6 : 3, dialect, options.zone);
    return kind === 'time' ? mapping : withInfinities(mapping, kind, dialect);
  }
  if (schema.name === LogicalName.decimal) return mapDecimal(schema, isDebezium, dialect);
  if (schema.type === 'array' && dialect.kind === 'postgres') {
    return mapArray(mapColumn(schema.values, false, dialect, options));
  }
  if (schema.type === 'array' || schema.type === 'map' || schema.type === 'struct') {
    throw new DataError(
      `the type ${schema.type} has no SQL column type; flatten it or remove it with a transform`,
    );
  }
  let type = pick(PRIMITIVE_TYPES[schema.type], dialect);
  if (dialect.kind === 'mysql') {
    // MySQL cannot index a TEXT column.
    if (schema.type === 'string') type = isKey ? 'VARCHAR(256)' : isDebezium ? 'LONGTEXT' : type;
    else if (schema.type === 'bytes' && isDebezium && !isKey) type = 'LONGBLOB';
  }
  return { type, bind: binderOf(schema.type, dialect) };
}

function binderOf(type: PrimitiveType, dialect: Dialect): ColumnMapping['bind'] {
  if (type === 'bytes') return toBuffer;
  if (type === 'float32' || type === 'float64') return floatBinder(type, dialect);
  // SQLite's driver binds a number as a float, which a text column would store as `1.0`.
  if (dialect.kind === 'sqlite' && type !== 'string') return (value) => BigInt(value as number);
  if (type === 'boolean') return dialect.kind === 'postgres' ? String : Number;
  return (value) => value as Cell;
}

function floatBinder(type: 'float32' | 'float64', { kind }: Dialect): ColumnMapping['bind'] {
  return (value) => {
    const float = value as number;
    // SQLite would store NaN as NULL.
    if (kind === 'mysql' ? !Number.isFinite(float) : kind === 'sqlite' && Number.isNaN(float))
      throw new DataError(`The database cannot store the float ${float}`);
    // The digits that a float32 gains as a float64 would show in a wider column. The largest would round out of range.
    return type === 'float32' && Math.abs(float) < FLOAT32_MAX ? shortestFloat(float) : float;
  };
}

function pick([postgres, mysql, sqlite]: TypeNames, { kind }: Dialect): string {
  return { postgres, mysql, sqlite }[kind];
}

function toBuffer(value: Value): Buffer {
  const { buffer, byteOffset, length } = value as Uint8Array;
  return Buffer.from(buffer, byteOffset, length);
}

function mapTemporal(
  [kind, toMoment]: Temporal,
  digits: number,
  dialect: Dialect,
  zone: TimeZone,
): ColumnMapping {
  const names: Record<Temporal[0], TypeNames> = {
    date: ['DATE', 'DATE', 'NUMERIC'],
    time: ['TIME', `TIME(${digits})`, 'NUMERIC'],
    timestamp: ['TIMESTAMP', `DATETIME(${digits})`, 'NUMERIC'],
  };
  return {
    type: pick(names[kind], dialect),
    bind: (value) => dialect[kind](toMoment(value as never), zone),
  };
}

function mapDecimal(schema: Schema, keepsPrecision: boolean, dialect: Dialect): ColumnMapping {
  const scale = Math.max(scaleOf(schema), 0);
  const precision = Number(schema.parameters?.['connect.decimal.precision']);
  const exact =
    keepsPrecision && precision >= Math.max(scale, 1) ? `DECIMAL(${precision},${scale})` : null;
  const names: TypeNames = [exact ?? 'DECIMAL', exact ?? `DECIMAL(65,${scale})`, 'NUMERIC'];
  return { type: pick(names, dialect), bind: (value) => decimalText(value as Decimal) };
}

/** The zeros of an undeclared scale are only padding, which an integer column would refuse and a NUMERIC would store. */
function decimalText(decimal: Decimal): string {
  const text = decimal.toPlainString();
  return decimal.scale === UNDECLARED_SCALE ? text.replace(/\.?0+$/, '') : text;
}

function mapArray(element: ColumnMapping): ColumnMapping {
  const elementText = (value: Value): string => {
    const cell = value === null ? null : element.bind(value);
    if (cell === null) return 'NULL';
    // An inner array is already in braces.
    if (Array.isArray(value)) return String(cell);
    const text =
      cell instanceof Uint8Array ? `\\x${Buffer.from(cell).toString('hex')}` : String(cell);
    return `"${text.replace(/["\\]/g, '\\$&')}"`;
  };
  return {
    type: `${element.type}[]`,
    bind: (list) => `{${(list as Value[]).map(elementText).join(',')}}`,
  };
}

/** Returns 1 or -1 for the forms of infinity of Debezium and the JDBC source, and 0 for any other value. */
function infinitySign(value: Value): number {
  if (value instanceof Date) return infinitySign(value.getTime() / DAY_MS);
  if (typeof value === 'string') return value === 'infinity' ? 1 : value === '-infinity' ? -1 : 0;
  const number = value as number | bigint;
  const limit = typeof value === 'bigint' ? INFINITE_INT64 : INFINITE_INT32;
  return number >= limit ? 1 : number <= -limit ? -1 : 0;
}

function withInfinities(
  { type, bind }: ColumnMapping,
  kind: 'date' | 'timestamp',
  dialect: Dialect,
): ColumnMapping {
  return {
    type,
    bind(value) {
      const sign = infinitySign(value);
      if (sign === 0) return bind(value);
      if (dialect.kind === 'postgres') return sign > 0 ? 'infinity' : '-infinity';
      return dialect[kind](sign > 0 ? LATEST : EARLIEST, UTC);
    },
  };
}

function mapDebeziumTemporal(temporal: Temporal, dialect: Dialect): ColumnMapping {
  const [kind, toMoment] = temporal;
  const mapping = mapTemporal(temporal, 6, dialect, UTC);
  if (kind !== 'time') return withInfinities(mapping, kind, dialect);
  // PostgreSQL has the time 24:00:00, and MySQL's TIME is a duration. Neither may wrap around at midnight.
  const bind = (value: NonNullable<Value>): Cell => {
    const moment = toMoment(value as never);
    const isWithinDay = moment.seconds >= 0 && moment.seconds < DAY_SECONDS;
    return isWithinDay || dialect.kind === 'sqlite' ? mapping.bind(value) : formatDuration(moment);
  };
  return { type: mapping.type, bind };
}

/** Debezium's bits are little-endian, without trailing zero bytes. A varying length is the largest int32. */
function mapBits({ parameters }: Schema, { kind }: Dialect): ColumnMapping | null {
  const length = Number(parameters?.['length']);
  const bigEndian = (value: Value): Buffer => Buffer.from(value as Uint8Array).reverse();
  if (kind === 'mysql' && length <= 64) return { type: `BIT(${length})`, bind: bigEndian };
  if (kind !== 'postgres') return null;
  const isFixed = length < 2 ** 31 - 1;
  const bind = (value: Value): string =>
    BigInt(`0x0${bigEndian(value).toString('hex')}`)
      .toString(2)
      .padStart(isFixed ? length : 0, '0');
  return { type: isFixed ? `BIT(${length})` : 'BIT VARYING', bind };
}

function mapDebeziumType(schema: Schema, dialect: Dialect, zone: TimeZone): ColumnMapping | null {
  const { name } = schema;
  const temporal = DEBEZIUM_TEMPORALS.get(name);
  if (temporal !== undefined) return mapDebeziumTemporal(temporal, dialect);
  const stringType = STRING_TYPES.get(name);
  if (stringType !== undefined) return { type: pick(stringType, dialect), bind: String };
  switch (name) {
    case 'io.debezium.data.Bits':
      return mapBits(schema, dialect);
    case 'io.debezium.time.ZonedTimestamp': {
      const type = pick(['TIMESTAMPTZ', 'DATETIME(6)', 'NUMERIC'], dialect);
      const bind = (text: Value): Cell =>
        dialect.timestamp(UTC.toInstant(parseDateTime(String(text))), zone);
      return withInfinities({ type, bind }, 'timestamp', dialect);
    }
    case 'io.debezium.time.ZonedTime':
      return {
        type: pick(['TIMETZ', 'TIME(6)', 'NUMERIC'], dialect),
        bind: (text) => dialect.time(UTC.toInstant(parseTime(String(text))), zone),
      };
    case 'io.debezium.time.MicroDuration':
      return dialect.kind === 'postgres'
        ? { type: 'INTERVAL', bind: (micros) => `${micros} microseconds` }
        : null;
    case 'io.debezium.data.VariableScaleDecimal':
      return {
        type: pick(PRIMITIVE_TYPES.float64, dialect),
        bind(value) {
          const struct = value as Struct;
          return Decimal.fromBytes(
            struct.get('value') as Uint8Array,
            struct.get('scale') as number,
          ).toPlainString();
        },
      };
    default:
      return null;
  }
}
