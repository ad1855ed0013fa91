/** Maps each MySQL type to the schema and values that Debezium gives it. */
import { shortestFloat } from '../../../../../base/text/shortest-float.ts';
import { hasType, type Schema, Struct, type Value } from '../../../../data/data.ts';
import { Decimal } from '../../../../data/decimal.ts';
import { DataError } from '../../../../data/errors.ts';
import {
  arraySchema,
  decimalSchema,
  mapSchema,
  primitiveSchema,
} from '../../../../data/schemas.ts';
import { DAY_SECONDS, type SecondsAndMicros } from '../../../sql/temporal.ts';
import { optional, STRING } from '../../common/event-schemas.ts';
import type { ColumnMapping } from '../../common/table-mapping.ts';
import {
  dateRepresentation,
  EPOCH,
  isoTimestamp,
  lossInConnectMode,
  type Representation,
  TIMESTAMPS,
  timeRepresentation,
  unitOf,
  zonedRepresentation,
} from '../../common/time-representations.ts';
import {
  binaryRepresentation,
  DECIMAL_AS_DOUBLE,
  debeziumSchema,
  geometrySchema,
  POINT,
  type TypeMapping,
} from '../../common/type-mapping.ts';
import type { MysqlConfig } from '../mysql-config.ts';
import { type Column, familyOf, hasFullUnicode, isUnsigned } from '../schema/table.ts';
import { unquote } from '../schema/tokens.ts';
import {
  type Cell,
  type CivilTime,
  type Instant,
  membersOf,
  textParser,
  toEpoch,
} from './cells.ts';

type Mapping = TypeMapping<Cell>;

const NO_BYTES = Buffer.alloc(0);
const GEOMETRY = {
  ...geometrySchema('Geometry', 'Geometry', [
    ['wkb', primitiveSchema('bytes')],
    ['srid', primitiveSchema('int32', { optional: true })],
    ['extensions', optional(mapSchema(STRING, STRING))],
  ]),
  version: 2,
};
const VECTOR = arraySchema(primitiveSchema('float32'), {
  name: 'io.debezium.data.FloatVector',
  version: 1,
});
/** The schema types of the signed and the unsigned form of each integer. */
const INTEGERS = {
  int8: ['int8', 'int16'],
  int16: ['int16', 'int32'],
  int24: ['int32', 'int32'],
} as const;
const INT64_MAX = 2n ** 63n - 1n;

/** `Input` is the kind of cell that the column's family has. */
function mapping<Input extends Cell>(
  schema: Schema,
  zero: Value,
  parse: (cell: Input) => Value = (cell) => cell as Value,
  lossOf?: (cell: Input) => string | null,
): Mapping {
  return { schema, zero, parse: parse as Mapping['parse'], lossOf: lossOf as Mapping['lossOf'] };
}

/** `warn` reports a value that is passed on in Debezium's misleading form. */
export function mapColumn(
  column: Column,
  config: MysqlConfig,
  warn: (problem: string) => void,
): ColumnMapping<Cell> {
  const type =
    mapNumber(column, config, warn) ?? mapTime(column, config) ?? mapOther(column, config, warn);
  const lengthMax = familyOf(column) === 'text' ? column.length : undefined;
  return { ...type, isRequired: !column.optional, fallback: defaultOf(column, type), lengthMax };
}

/** Returns whether the column's schema is `float32`. Debezium counts REAL among these, although it is stored as a double. */
export function isFloat32(column: Column): boolean {
  if (column.typeName.startsWith('REAL')) return true;
  return familyOf(column) === 'float' && column.scale === undefined && (column.length ?? 0) <= 24;
}

function mapNumber(
  column: Column,
  config: MysqlConfig,
  warn: (problem: string) => void,
): Mapping | null {
  const family = familyOf(column);
  const unsigned = isUnsigned(column);
  switch (family) {
    case 'boolean':
      return mapping(primitiveSchema('boolean'), false, (it) => it !== 0, lossInBoolean);
    case 'int8':
    case 'int16':
    case 'int24':
      return mapping(primitiveSchema(INTEGERS[family][unsigned ? 1 : 0]), 0);
    case 'int32':
      return unsigned
        ? mapping<number>(primitiveSchema('int64'), 0n, BigInt)
        : mapping(primitiveSchema('int32'), 0);
    case 'int64':
      return unsigned ? mapUnsignedBigint(config, warn) : mapping(primitiveSchema('int64'), 0n);
    case 'float':
    case 'double':
      return isFloat32(column)
        ? mapping<number>(primitiveSchema('float32'), 0, Math.fround, lossInFloat32)
        : mapping(primitiveSchema('float64'), 0);
    case 'decimal':
      return mapDecimal(column.length!, column.scale!, config['decimal.handling.mode']);
    case 'bit': {
      if (column.length === 1)
        return mapping<Buffer>(primitiveSchema('boolean'), false, (it) => it[0] !== 0);
      const schema = debeziumSchema('bytes', 'data.Bits', { length: String(column.length) });
      return mapping<Buffer>(schema, Buffer.alloc((column.length! + 7) >> 3), (it) =>
        Buffer.from(it).reverse(),
      );
    }
    default:
      return null;
  }
}

function lossInBoolean(value: number): string | null {
  return value === 0 || value === 1
    ? null
    : 'a value is neither 0 nor 1, and the schema is boolean. Such values become true.';
}

/** A value such as 0.1 has other bits as a float32, but keeps its digits. */
function lossInFloat32(value: number): string | null {
  const float = Math.fround(value);
  return float === value || shortestFloat(float) === value
    ? null
    : "a value does not fit Debezium's float32 schema, and is rounded to about 7 digits. " +
        'Declare the column as DOUBLE to keep all digits.';
}

function mapUnsignedBigint(config: MysqlConfig, warn: (problem: string) => void): Mapping {
  if (config['bigint.unsigned.handling.mode'] === 'precise')
    return { ...mapDecimal(20, 0, 'precise'), parse: (it) => new Decimal(it as bigint, 0) };
  const problem = 'a value exceeds int64, and bigint.unsigned.handling.mode is not precise';
  let hasWarned = false;
  return mapping<bigint>(primitiveSchema('int64'), 0n, (value) => {
    if (value <= INT64_MAX) return value;
    if (config['event.converting.failure.handling.mode'] === 'fail') throw new DataError(problem);
    if (!hasWarned) warn(`${problem}. Such values keep their 64 bits, and appear negative.`);
    hasWarned = true;
    return BigInt.asIntN(64, value);
  });
}

function mapDecimal(
  precision: number,
  scale: number,
  mode: MysqlConfig['decimal.handling.mode'],
): Mapping {
  const zero = new Decimal(0n, scale);
  if (mode === 'double') return DECIMAL_AS_DOUBLE as Mapping;
  if (mode === 'string') return mapping(STRING, zero.toPlainString());
  const schema = decimalSchema(scale, {
    parameters: { 'connect.decimal.precision': String(precision) },
  });
  return mapping<string>(schema, zero, (text) => Decimal.parse(text)!.withScale(scale));
}

function mapTime(column: Column, config: MysqlConfig): Mapping | null {
  const mode = config['time.precision.mode'];
  const digits = column.length ?? 0;
  const adjust = (time: CivilTime): CivilTime =>
    time.year < 100 && config['enable.time.adjuster']
      ? { ...time, year: time.year + (time.year < 70 ? 2000 : 1900) }
      : time;
  const lossOfTime = mode === 'connect' ? lossInConnectMode : undefined;
  const lossOfDate = (time: CivilTime): string | null =>
    adjust(time) === time
      ? (lossOfTime?.(time) ?? null)
      : 'a year is below 100, and enable.time.adjuster=true turns it into one from 1970 to 2069.';
  const civil = ([schema, convert]: Representation): Mapping =>
    mapping<CivilTime>(
      schema,
      convert(EPOCH),
      (time) => {
        const moment = toEpoch(adjust(time));
        return moment && convert(moment);
      },
      lossOfDate,
    );
  switch (familyOf(column)) {
    case 'date':
      return civil(dateRepresentation(unitOf(mode, digits)));
    case 'datetime':
      return civil(TIMESTAMPS[unitOf(mode, digits)]);
    case 'timestamp': {
      const [schema, convert] = zonedRepresentation(digits);
      return mapping<Instant>(schema, isoTimestamp(EPOCH), (it) =>
        it.isFromText ? isoTimestamp(it) : convert(it),
      );
    }
    case 'time': {
      const [schema, convert] = timeRepresentation(mode, digits);
      return mapping<SecondsAndMicros>(
        schema,
        convert(EPOCH),
        (time) => {
          if (schema.type === 'int64' || (time.seconds >= 0 && time.seconds < DAY_SECONDS))
            return convert(time);
          throw new DataError(`time.precision.mode=${mode} has only times of day`);
        },
        lossOfTime,
      );
    }
    case 'year':
      return mapping(debeziumSchema('int32', 'time.Year'), 0);
    default:
      return null;
  }
}

function mapOther(column: Column, config: MysqlConfig, warn: (problem: string) => void): Mapping {
  const family = familyOf(column);
  switch (family) {
    case 'enum':
    case 'set': {
      const allowed = membersOf(column)
        .map((it) => it.replace(/[\\,]/g, '\\$&'))
        .join(',');
      if (allowed.includes('?') && hasFullUnicode(column))
        warn(
          'a member contains "?". If that stands for an emoji in a schema history that Debezium wrote, take a new snapshot.',
        );
      return mapping(
        debeziumSchema('string', family === 'enum' ? 'data.Enum' : 'data.EnumSet', { allowed }),
        '',
      );
    }
    case 'bytes': {
      const [schema, convert] = binaryRepresentation(config);
      return mapping(schema, convert(NO_BYTES), convert);
    }
    case 'json':
      return mapping(debeziumSchema('string', 'data.Json'), '{}');
    case 'uuid':
      return mapping(debeziumSchema('string', 'data.Uuid'), '');
    case 'point':
      return mapping(POINT, pointOf(NO_BYTES), pointOf);
    case 'geometry':
      return mapping(GEOMETRY, geometryOf(NO_BYTES), geometryOf);
    case 'vector':
      return mapping<Buffer>(VECTOR, [], (it) =>
        Array.from({ length: it.length / 4 }, (_, index) => it.readFloatLE(index * 4)),
      );
    default:
      return mapping(STRING, '');
  }
}

/** A geometry is stored as its reference system, where 0 is none, and its well-known binary form. */
function splitGeometry(bytes: Buffer): [wkb: Buffer, srid: number | null] {
  return [bytes.subarray(4), (bytes.length > 0 && bytes.readInt32LE()) || null];
}

function geometryOf(bytes: Buffer): Struct {
  return new Struct(GEOMETRY, [...splitGeometry(bytes), null]);
}

function pointOf(bytes: Buffer): Struct {
  const coordinates = [9, 17].map((at) => (bytes.length > 0 ? bytes.readDoubleLE(at) : 0));
  return new Struct(POINT, [...coordinates, ...splitGeometry(bytes)]);
}

/** Returns the default of a column's schema, or null. */
function defaultOf(column: Column, { schema, parse, zero }: Mapping): Value {
  if (column.defaultValueExpression === undefined) return null;
  try {
    const cell = defaultCell(column, unquote(`'${column.defaultValueExpression}'`));
    const value = (cell === null ? null : parse(cell)) ?? (column.optional ? null : zero);
    return hasType(schema, value) && !Number.isNaN(value) ? value : null;
  } catch {
    // The server accepts more notations than it prints. The schema then has no default.
    return null;
  }
}

function defaultCell(column: Column, literal: string): Cell | null {
  const family = familyOf(column);
  if (family === 'bytes') {
    const bytes = Buffer.from(literal);
    return column.typeName === 'BINARY' ? Buffer.concat([bytes], column.length ?? 1) : bytes;
  }
  if (['text', 'enum', 'set', 'json'].includes(family)) return literal;
  const text = literal
    .trim()
    .replace(/^true$/i, '1')
    .replace(/^false$/i, '0');
  if (family === 'bit') {
    const hexDigits = 2 * ((column.length! + 7) >> 3);
    return Buffer.from(BigInt(`0b${text}`).toString(16).padStart(hexDigits, '0'), 'hex');
  }
  if (family === 'decimal')
    return roundDecimal(Decimal.parse(text)!, column.scale!).toPlainString();
  if (family === 'timestamp' && column.optional && text === '1970-01-01 00:00:00') return null;
  if (text === '0' && ['date', 'datetime', 'timestamp'].includes(family)) return null;
  return textParser(column)!(text);
}

/** Rounds half away from zero. */
function roundDecimal(decimal: Decimal, scale: number): Decimal {
  const { unscaled } = decimal.withScale(scale + 1);
  return new Decimal((unscaled + (unscaled < 0n ? -5n : 5n)) / 10n, scale);
}
