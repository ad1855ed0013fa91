/**
 * Connect's data model: schemas and the values that they describe. The two share a file because they refer to each
 * other: a schema has a default value, and a struct has a schema. Both are immutable.
 */
import { Decimal } from './decimal.ts';
import { DataError } from './errors.ts';

export type NarrowType = 'int8' | 'int16' | 'int32' | 'float32';
export type PrimitiveType = NarrowType | 'int64' | 'float64' | 'boolean' | 'string' | 'bytes';

/** The properties that a schema of any type can have. */
export type SchemaOptions = {
  /** Whether the value may be null. Default: false. */
  readonly optional?: boolean | undefined;
  /** Identifies a struct or a logical type. */
  readonly name?: string | undefined;
  readonly version?: number | undefined;
  readonly doc?: string | undefined;
  readonly parameters?: Readonly<Record<string, string>> | undefined;
  readonly default?: Value | undefined;
};

export type Field = { readonly name: string; readonly schema: Schema };
export type PrimitiveSchema = SchemaOptions & { readonly type: PrimitiveType };
export type ArraySchema = SchemaOptions & { readonly type: 'array'; readonly values: Schema };
export type MapSchema = SchemaOptions & {
  readonly type: 'map';
  readonly keys: Schema;
  readonly values: Schema;
};
export type StructSchema = SchemaOptions & {
  readonly type: 'struct';
  readonly fields: readonly Field[];
};
/** A schema is a plain object. Reuse one object for many records: converters cache by its identity. */
export type Schema = PrimitiveSchema | ArraySchema | MapSchema | StructSchema;

/**
 * A `bigint` is an int64. A `number` has the type that its schema states, and is a float64 without a schema.
 * A `Date` is the value of the logical types Date, Time and Timestamp.
 */
export type Value =
  | null
  | boolean
  | string
  | bigint
  | number
  | Narrow
  | Uint8Array
  | Decimal
  | Date
  | readonly Value[]
  | ReadonlyMap<Value, Value>
  | Struct;

/** A value and its schema. The schema is null for schemaless data. */
export type Data = { readonly schema: Schema | null; readonly value: Value };

/** An absent key, or a tombstone's value. */
export const NULL_DATA: Data = { schema: null, value: null };

/** The schema names of the logical types. */
export const LogicalName = {
  decimal: 'org.apache.kafka.connect.data.Decimal',
  date: 'org.apache.kafka.connect.data.Date',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const;

/** An int8, int16, int32 or float32 in schemaless data, where a plain `number` would be a float64. */
export class Narrow {
  readonly type: NarrowType;
  readonly value: number;

  constructor(type: NarrowType, value: number) {
    this.type = type;
    this.value = value;
  }
}

/** A value with named fields. */
export class Struct {
  readonly schema: StructSchema;
  /** The stored values in the order of `schema.fields`, without defaults. */
  readonly values: readonly Value[];

  /** Does not validate the values, for callers that built them from the schema. `Struct.of` validates. */
  constructor(schema: StructSchema, values: readonly Value[]) {
    this.schema = schema;
    this.values = values;
  }

  /** Builds a struct from values by field name; omitted fields are null. Throws `DataError` on a mismatch. */
  static of(schema: StructSchema, byName: Readonly<Record<string, Value | undefined>>): Struct {
    const values = schema.fields.map((): Value => null);
    for (const [name, value] of Object.entries(byName)) {
      values[requireFieldIndex(schema, name)] = value ?? null;
    }
    const struct = new Struct(schema, values);
    validateValue(schema, struct);
    return struct;
  }

  /** Returns a field's value, or the field's default if the value is null. Throws `DataError` for an unknown field. */
  get(name: string): Value {
    return this.at(requireFieldIndex(this.schema, name));
  }

  /** Returns a field's stored value. Throws `DataError` for an unknown field. */
  getWithoutDefault(name: string): Value {
    return this.at(requireFieldIndex(this.schema, name), false);
  }

  /** Returns the value of the field at `index`. */
  at(index: number, useDefault: boolean = true): Value {
    return (
      this.values[index] ?? (useDefault ? this.schema.fields[index]!.schema.default : null) ?? null
    );
  }
}

export function isList(value: Value): value is readonly Value[] {
  return Array.isArray(value);
}

export function isMap(value: Value): value is ReadonlyMap<Value, Value> {
  return value instanceof Map;
}

const indexesByFields = new WeakMap<readonly Field[], ReadonlyMap<string, number>>();

/** Returns the position of a field, or -1 if the schema has no such field. */
export function fieldIndex({ fields }: StructSchema, name: string): number {
  let indexes = indexesByFields.get(fields);
  if (indexes === undefined) {
    indexes = new Map(fields.map((field, index) => [field.name, index]));
    indexesByFields.set(fields, indexes);
  }
  return indexes.get(name) ?? -1;
}

function requireFieldIndex(schema: StructSchema, name: string): number {
  const index = fieldIndex(schema, name);
  if (index < 0) throw new DataError(`${name} is not a valid field name`);
  return index;
}

/** Returns the name of a value's type, for error messages. */
export function typeNameOf(value: Value): string {
  if (value === null) return 'null';
  if (typeof value === 'bigint') return 'int64';
  if (typeof value !== 'object') return typeof value;
  if (value instanceof Narrow) return value.type;
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Decimal) return 'decimal';
  if (value instanceof Date) return 'date';
  if (value instanceof Struct) return 'struct';
  if ('javaClass' in value) return String(value.javaClass);
  return isList(value) ? 'array' : 'map';
}

/** Throws `DataError` unless the value and everything in it matches the schema. */
export function validateValue(schema: Schema, value: Value, field: string | null = null): void {
  if (value === null) {
    if (schema.optional) return;
    throw new DataError(
      `Invalid value: null used for required field: "${field}", schema type: ${schema.type.toUpperCase()}`,
    );
  }
  if (!hasType(schema, value)) {
    const expected = `${schema.name === undefined ? '' : `"${schema.name}" with `}type ${schema.type.toUpperCase()}`;
    const where = field === null ? '' : ` for field: "${field}"`;
    throw new DataError(`Invalid value for schema ${expected}: ${typeNameOf(value)}${where}`);
  }
  if (schema.type === 'struct' && value instanceof Struct) {
    if (!schemasEqual(schema, value.schema)) throw new DataError('Struct schemas do not match.');
    for (const [index, each] of schema.fields.entries()) {
      validateValue(each.schema, value.at(index), each.name);
    }
  } else if (schema.type === 'array' && isList(value)) {
    for (const item of value) validateValue(schema.values, item, field);
  } else if (schema.type === 'map' && isMap(value)) {
    for (const [key, item] of value) {
      validateValue(schema.keys, key, field);
      validateValue(schema.values, item, field);
    }
  }
}

/** Returns whether a value has the representation that the schema's type requires. Nested values are not checked. */
export function hasType(schema: Schema, value: Value): boolean {
  switch (schema.name) {
    case LogicalName.decimal:
      return value instanceof Decimal;
    case LogicalName.date:
    case LogicalName.time:
    case LogicalName.timestamp:
      return value instanceof Date;
    default:
      return hasPhysicalType(schema.type, value);
  }
}

function hasPhysicalType(type: Schema['type'], value: Value): boolean {
  switch (type) {
    case 'int8':
      return typeof value === 'number' && (value << 24) >> 24 === value;
    case 'int16':
      return typeof value === 'number' && (value << 16) >> 16 === value;
    case 'int32':
      return typeof value === 'number' && (value | 0) === value;
    case 'int64':
      return typeof value === 'bigint';
    case 'float32':
    case 'float64':
      return typeof value === 'number';
    case 'boolean':
      return typeof value === 'boolean';
    case 'string':
      return typeof value === 'string';
    case 'bytes':
      return value instanceof Uint8Array;
    case 'array':
      return isList(value);
    case 'map':
      return isMap(value);
    case 'struct':
      return value instanceof Struct;
  }
}

/** Compares two schemas in every property, as Java's `ConnectSchema.equals` does. */
export function schemasEqual(a: Schema | null, b: Schema | null): boolean {
  if (a === b) return true;
  if (a === null || b === null || a.type !== b.type || !optionsEqual(a, b)) return false;
  if (a.type === 'array' && b.type === 'array') return schemasEqual(a.values, b.values);
  if (a.type === 'map' && b.type === 'map') {
    return schemasEqual(a.keys, b.keys) && schemasEqual(a.values, b.values);
  }
  if (a.type !== 'struct' || b.type !== 'struct' || a.fields === b.fields) return true;
  return (
    a.fields.length === b.fields.length &&
    a.fields.every(({ name, schema }, index) => {
      return name === b.fields[index]!.name && schemasEqual(schema, b.fields[index]!.schema);
    })
  );
}

function optionsEqual(a: SchemaOptions, b: SchemaOptions): boolean {
  const parameters = Object.entries(a.parameters ?? {});
  return (
    !a.optional === !b.optional &&
    a.name === b.name &&
    a.version === b.version &&
    a.doc === b.doc &&
    parameters.length === Object.keys(b.parameters ?? {}).length &&
    parameters.every(([name, text]) => b.parameters?.[name] === text) &&
    valuesEqual(a.default ?? null, b.default ?? null)
  );
}

/** Compares two values deeply. Structs are compared by their stored values. */
export function valuesEqual(a: Value, b: Value): boolean {
  if (Object.is(a, b)) return true;
  if (a instanceof Narrow)
    return b instanceof Narrow && a.type === b.type && Object.is(a.value, b.value);
  if (a instanceof Uint8Array) return b instanceof Uint8Array && Buffer.compare(a, b) === 0;
  if (a instanceof Decimal)
    return b instanceof Decimal && a.unscaled === b.unscaled && a.scale === b.scale;
  if (a instanceof Date) return b instanceof Date && a.getTime() === b.getTime();
  if (a instanceof Struct) return b instanceof Struct && valuesEqual(a.values, b.values);
  if (isList(a)) {
    return (
      isList(b) && a.length === b.length && a.every((item, index) => valuesEqual(item, b[index]!))
    );
  }
  if (!isMap(a) || !isMap(b) || a.size !== b.size) return false;
  return [...a].every(([key, item]) => {
    if (typeof key !== 'object') return b.has(key) && valuesEqual(item, b.get(key)!);
    return [...b].some((entry) => valuesEqual([key, item], entry));
  });
}
