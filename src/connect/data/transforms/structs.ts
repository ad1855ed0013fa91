/** What transforms need to take structs and maps apart, and to build new ones. */
import {
  type Data,
  isMap,
  type Schema,
  type SchemaOptions,
  Struct,
  type StructSchema,
  typeNameOf,
  type Value,
  validateValue,
} from '../data.ts';
import { DataError } from '../errors.ts';

export function requireMap(value: Value, purpose: string): ReadonlyMap<Value, Value> {
  if (isMap(value)) return value;
  throw new DataError(
    `Only Map objects supported in absence of schema for [${purpose}], found: ${typeNameOf(value)}`,
  );
}

export function requireStruct(value: Value, purpose: string): Struct {
  if (value instanceof Struct) return value;
  throw new DataError(
    `Only Struct objects supported for [${purpose}], found: ${typeNameOf(value)}`,
  );
}

export function requireStructSchema(schema: Schema): StructSchema {
  if (schema.type === 'struct') return schema;
  throw new DataError(`Cannot list fields on non-struct type ${schema.type.toUpperCase()}`);
}

/** Returns what a derived schema inherits. As in Java, that excludes `optional` and `default`. */
export function inheritedSchemaOptions({ name, version, doc, parameters }: Schema): SchemaOptions {
  return { name, version, doc, parameters };
}

export function fieldPairsOf(schema: StructSchema): (readonly [string, Schema])[] {
  return schema.fields.map((field) => [field.name, field.schema]);
}

export function valuesOf(struct: Struct, useDefault: boolean): Value[] {
  return struct.schema.fields.map((_field, index) => struct.at(index, useDefault));
}

export function fieldValueOf(struct: Struct, name: string, useDefault: boolean): Value {
  return useDefault ? struct.get(name) : struct.getWithoutDefault(name);
}

/**
 * Builds a struct and validates its fields. An undefined value leaves its field unset and unchecked, as a field is in
 * Java that the transform never puts.
 */
export function structData(schema: StructSchema, values: readonly (Value | undefined)[]): Data {
  const stored = schema.fields.map((field, index) => {
    const value = values[index];
    // A nested struct was validated when it was built.
    const isValidated = value instanceof Struct && value.schema === field.schema;
    if (value !== undefined && !isValidated) validateValue(field.schema, value, field.name);
    return value ?? null;
  });
  return { schema, value: new Struct(schema, stored) };
}
