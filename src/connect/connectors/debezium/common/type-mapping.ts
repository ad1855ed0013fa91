import {
  type PrimitiveType,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../../../data/data.ts';
import { primitiveSchema, structSchema } from '../../../data/schemas.ts';
import type { CommonConfig } from './settings.ts';

/** How the values of a column type appear in change events. A `Cell` is a value as the connector reads it. */
export type TypeMapping<Cell = string> = {
  readonly schema: Schema;
  /** Converts a cell. It returns null for a value that the schema cannot hold, such as a decimal NaN. */
  parse(cell: Cell): Value;
  /** The value of a NOT NULL column that the log does not contain, as in the `before` of a delete. */
  readonly zero: Value;
};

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
