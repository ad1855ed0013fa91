/** Maps each PostgreSQL type to the schema and values that Debezium gives it. */
import { inHashOrderBy, javaHashCode } from '../../../../../base/text/java-hash.ts';
import { type Schema, Struct, type Value } from '../../../../data/data.ts';
import { ConnectError, DataError } from '../../../../data/errors.ts';
import { arraySchema, mapSchema, primitiveSchema } from '../../../../data/schemas.ts';
import {
  binaryRepresentation,
  debeziumSchema,
  findLoss,
  geometrySchema,
  POINT,
  type TypeMapping,
  withSchema,
} from '../../common/type-mapping.ts';
import type { PostgresConfig } from '../postgres-config.ts';
import { mapMoney, mapNumeric } from './decimal-types.ts';
import type { PgType } from './table-definition.ts';
import { mapTimeType } from './time-types.ts';

const STRING = primitiveSchema('string');
const FLOAT64 = primitiveSchema('float64');
const NO_BYTES = Buffer.alloc(0);
const INT32_MAX = 2 ** 31 - 1;

const text = (schema: Schema): TypeMapping => ({ schema, parse: (it) => it, zero: '' });

const CIRCLE = geometrySchema('Circle', 'Geometry (CIRCLE)', [
  ['center', POINT],
  ['radius', FLOAT64],
]);

const PLAIN_STRINGS =
  'text varchar bpchar char name citext inet cidr macaddr macaddr8 int4range int8range numrange daterange tsrange tstzrange';

/** The types whose mapping no setting changes. */
const FIXED: ReadonlyMap<string, TypeMapping> = new Map([
  ...PLAIN_STRINGS.split(' ').map((name) => [name, text(STRING)] as const),
  [
    'bool',
    { schema: primitiveSchema('boolean'), parse: (it) => it[0] === 't' || it === '1', zero: false },
  ],
  ['int2', { schema: primitiveSchema('int16'), parse: Number, zero: 0 }],
  ['int4', { schema: primitiveSchema('int32'), parse: Number, zero: 0 }],
  ['int8', { schema: primitiveSchema('int64'), parse: BigInt, zero: 0n }],
  ['oid', { schema: primitiveSchema('int64'), parse: BigInt, zero: 0n }],
  [
    'float4',
    { schema: primitiveSchema('float32'), parse: (it) => Math.fround(Number(it)), zero: 0 },
  ],
  ['float8', { schema: FLOAT64, parse: Number, zero: 0 }],
  ['uuid', text(debeziumSchema('string', 'data.Uuid'))],
  ['json', text(debeziumSchema('string', 'data.Json'))],
  ['jsonb', text(debeziumSchema('string', 'data.Json'))],
  ['xml', text(debeziumSchema('string', 'data.Xml'))],
  ['ltree', text(debeziumSchema('string', 'data.Ltree'))],
  ['tsvector', text(debeziumSchema('string', 'data.Tsvector'))],
  ['point', { schema: POINT, parse: parsePoint, zero: parsePoint('(0,0)') }],
  ['circle', { schema: CIRCLE, parse: parseCircle, zero: parseCircle('<(0,0),0>') }],
]);

/** Debezium maps these types, so omitting their columns as unknown would silently differ from it. */
const NOT_IMPLEMENTED =
  /^(geometry|geography|vector|halfvec|sparsevec|box|line|lseg|path|polygon)$/;

/** Debezium treats arrays of these types as unknown. */
const NOT_IN_ARRAYS = /^(interval|xml|money|name|bit|varbit|point|circle|tsvector|hstore)$/;

/** Returns null for a type whose columns are omitted. `column` is the column's name in errors. */
export function mapType(type: PgType, config: PostgresConfig, column: string): TypeMapping | null {
  const known = mapKnownType(type, config, column);
  if (known !== null || !config['include.unknown.datatypes']) return known;
  return mapBinary(config, (it) => Buffer.from(it));
}

function mapKnownType(type: PgType, config: PostgresConfig, column: string): TypeMapping | null {
  if (type.kind === 'enum')
    return text(debeziumSchema('string', 'data.Enum', { allowed: type.labels.join(',') }));
  if (type.kind === 'array') {
    const isSupported = type.element.kind !== 'scalar' || !NOT_IN_ARRAYS.test(type.element.name);
    const element = isSupported ? mapKnownType(type.element, config, column) : null;
    if (element === null) return null;
    const schema = { ...element.schema, optional: type.element.kind !== 'enum' };
    const parseElement = withSchema(element.parse, schema);
    const parse = (it: string): Value[] =>
      splitArray(it).map((item) => (item === null ? null : parseElement(item)));
    const lossOf = (it: string, value: Value): string | null => {
      const values = value as Value[];
      if (element.lossOf === undefined && !values.includes(null)) return null;
      const losses = splitArray(it).map((item, at) =>
        item === null ? null : findLoss(element, item, values[at]!),
      );
      return losses.find((loss) => loss !== null) ?? null;
    };
    return { schema: arraySchema(schema), parse, lossOf, zero: [] };
  }
  const { name, modifier } = type;
  if (NOT_IMPLEMENTED.test(name)) {
    throw new ConnectError(
      `Odradek cannot capture the type ${name}: add ${column} to column.exclude.list`,
    );
  }
  if (name === 'numeric') return mapNumeric(modifier, config);
  if (name === 'money') return mapMoney(config);
  if (name === 'bytea') return mapBinary(config, (it) => Buffer.from(it.slice(2), 'hex'));
  if (name === 'bit' || name === 'varbit') return mapBits(modifier < 0 ? INT32_MAX : modifier);
  if (name === 'hstore') return mapHstore(config);
  return FIXED.get(name) ?? mapTimeType(name, modifier, config);
}

function mapBinary(config: PostgresConfig, toBytes: (text: string) => Buffer): TypeMapping {
  const [schema, convert] = binaryRepresentation(config);
  return { schema, parse: (it) => convert(toBytes(it)), zero: convert(NO_BYTES) };
}

/** Bits are little-endian, without trailing zero bytes. */
function mapBits(length: number): TypeMapping {
  if (length === 1) return FIXED.get('bool')!;
  const parse = (bits: string): Buffer => {
    const hex = bits.includes('1') ? BigInt(`0b${bits}`).toString(16) : '';
    return Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').reverse();
  };
  return {
    schema: debeziumSchema('bytes', 'data.Bits', { length: String(length) }),
    parse,
    zero: NO_BYTES,
  };
}

function mapHstore(config: PostgresConfig): TypeMapping {
  const entriesOf = (it: string): [string, string | null][] => {
    const tokens = splitList(it.replace(/("(?:[^"\\]|\\.)*")|=>| /gs, (_, quoted = ',') => quoted));
    const entries = tokens.flatMap((key, index): [string, string | null][] =>
      index % 2 === 0 ? [[key!, tokens[index + 1]!]] : [],
    );
    // The order of Java's `HashMap` is visible in the JSON text.
    return inHashOrderBy(entries, ([key]) => javaHashCode(key));
  };
  if (config['hstore.handling.mode'] === 'map') {
    const schema = mapSchema(STRING, { ...STRING, optional: true });
    return { schema, parse: (it) => new Map(entriesOf(it)), zero: new Map() };
  }
  const member = (entry: readonly unknown[]): string =>
    entry.map((it) => JSON.stringify(it)).join(':');
  return {
    ...FIXED.get('json')!,
    parse: (it) => `{${entriesOf(it).map(member).join(',')}}`,
    zero: '{}',
  };
}

function splitArray(literal: string): (string | null)[] {
  // The braces can follow explicit bounds, as in [2:3]={1,2}.
  const items = literal.slice(literal.indexOf('{') + 1, -1);
  if (items.startsWith('{')) throw new DataError('an array with several dimensions has no schema');
  return splitList(items);
}

/** Splits comma-separated items, which are bare or in double quotes with backslash escapes. A bare NULL is null. */
function splitList(list: string): (string | null)[] {
  const items: (string | null)[] = [];
  for (let start = 0, end = 0; start < list.length; start = end + 1) {
    if (list[start] === '"') {
      for (end = start + 1; end < list.length && list[end] !== '"'; end++)
        if (list[end] === '\\') end++;
      items.push(list.slice(start + 1, end++).replace(/\\(.)/gs, '$1'));
    } else {
      for (end = start; end < list.length && list[end] !== ','; ) end++;
      if (end > start)
        items.push(list.slice(start, end) === 'NULL' ? null : list.slice(start, end));
    }
  }
  return items;
}

function coordinatesOf(shape: string): number[] {
  return shape
    .replace(/[()<>]/g, '')
    .split(',')
    .map(Number);
}

function parsePoint(shape: string): Struct {
  const [x = 0, y = 0] = coordinatesOf(shape);
  // Well-known binary: the byte order, the type of a point, and the coordinates.
  const wkb = Buffer.alloc(21);
  wkb.writeUInt8(1);
  wkb.writeUInt32LE(1, 1);
  wkb.writeDoubleLE(x, 5);
  wkb.writeDoubleLE(y, 13);
  return new Struct(POINT, [x, y, wkb, null]);
}

function parseCircle(shape: string): Struct {
  return new Struct(CIRCLE, [parsePoint(shape), coordinatesOf(shape)[2]!]);
}
