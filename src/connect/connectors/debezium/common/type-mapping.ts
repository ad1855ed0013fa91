import {
  type PrimitiveType,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../../../data/data.ts';
import { Decimal } from '../../../data/decimal.ts';
import { primitiveSchema, structSchema } from '../../../data/schemas.ts';
import type { CommonConfig } from './settings.ts';

/** How the values of a column type appear in change events. A `Cell` is a value as the connector reads it. */
export type TypeMapping<Cell = string> = {
  readonly schema: Schema;
  /** Converts a cell. It returns null for a value that the schema cannot hold, such as a decimal NaN. */
  parse(cell: Cell): Value;
  /** Describes what `parse` has lost when it turned this cell into `value`, or returns null if it has lost nothing. */
  readonly lossOf?: ((cell: Cell, value: Value) => string | null) | undefined;
  /** The value of a NOT NULL column that the log does not contain, as in the `before` of a delete. */
  readonly zero: Value;
};

/** A float64 keeps every decimal number with up to this many digits. */
const FLOAT64_DIGITS = 15;

/** Maps the text of a decimal number for `decimal.handling.mode=double`. */
export const DECIMAL_AS_DOUBLE: TypeMapping = {
  schema: primitiveSchema('float64'),
  parse: Number,
  zero: 0,
  lossOf: (text, value) =>
    text.length <= FLOAT64_DIGITS || isSameDecimal(text, Decimal.parse(String(value)))
      ? null
      : 'a value has more digits than a float64, and decimal.handling.mode=double rounds it.',
};

export function isSameDecimal(text: string, other: Decimal | null): boolean {
  const decimal = Decimal.parse(text);
  if (decimal === null || other === null) return false;
  const scale = Math.max(decimal.scale, other.scale);
  const digitsOf = (it: Decimal): bigint => it.unscaled * 10n ** BigInt(scale - it.scale);
  return digitsOf(decimal) === digitsOf(other);
}

/** Describes what a mapping has lost when it turned a cell into `value`, or returns null. */
export function findLoss<Cell>(
  mapping: TypeMapping<Cell>,
  cell: Cell,
  value: Value,
): string | null {
  if (value !== null) return mapping.lossOf?.(cell, value) ?? null;
  return (
    'the schema cannot hold a value, such as NaN or a zero date. ' +
    'Such values become null, or in a NOT NULL column the default or zero.'
  );
}

/** Returns the schema of one of Debezium's logical types, such as `time.Date`. */
export function debeziumSchema(
  type: PrimitiveType,
  name: string,
  parameters?: Record<string, string>,
): Schema {
  return primitiveSchema(type, { name: `io.debezium.${name}`, version: 1, parameters });
}

/** A struct must carry the very schema of its field, which may be optional. */
export function withSchema<T>(convert: (input: T) => Value, schema: Schema): (input: T) => Value {
  if (schema.type !== 'struct') return convert;
  return (input) => {
    const value = convert(input);
    return value instanceof Struct ? new Struct(schema, value.values) : value;
  };
}

/** Returns the schema of bytes under `binary.handling.mode`, and the function that converts them. */
export function binaryRepresentation(
  config: CommonConfig,
): readonly [Schema, (bytes: Buffer) => Value] {
  const mode = config['binary.handling.mode'];
  if (mode === 'bytes') return [primitiveSchema('bytes'), (bytes) => bytes];
  if (mode !== 'base64-url-safe')
    return [primitiveSchema('string'), (bytes) => bytes.toString(mode)];
  return [
    primitiveSchema('string'),
    (bytes) => bytes.toString('base64').replaceAll('+', '-').replaceAll('/', '_'),
  ];
}

export function geometrySchema(
  name: string,
  doc: string,
  fields: readonly (readonly [string, Schema])[],
): StructSchema {
  return structSchema(fields, { name: `io.debezium.data.geometry.${name}`, version: 1, doc });
}

export const POINT: StructSchema = geometrySchema('Point', 'Geometry (POINT)', [
  ['x', primitiveSchema('float64')],
  ['y', primitiveSchema('float64')],
  ['wkb', primitiveSchema('bytes', { optional: true })],
  ['srid', primitiveSchema('int32', { optional: true })],
]);
