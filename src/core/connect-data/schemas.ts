/** Builds schemas, and converts the logical types to and from their physical representation. */
import {
  type ArraySchema,
  type Field,
  LogicalName,
  type MapSchema,
  type PrimitiveSchema,
  type PrimitiveType,
  type Schema,
  type SchemaOptions,
  type StructSchema,
  typeNameOf,
  type Value,
} from './data.ts';
import { Decimal } from './decimal.ts';
import { DataError } from './errors.ts';

export const DAY_MS = 86_400_000;
/** The range of a JavaScript `Date`: about 273,000 years on each side of 1970. */
const DATE_MS_MAX = 8.64e15;

/** Returns a schema such as `primitiveSchema('string', { optional: true })`. */
export function primitiveSchema(type: PrimitiveType, options: SchemaOptions = {}): PrimitiveSchema {
  return { ...options, type };
}

export function arraySchema(values: Schema, options: SchemaOptions = {}): ArraySchema {
  return { ...options, type: 'array', values };
}

export function mapSchema(keys: Schema, values: Schema, options: SchemaOptions = {}): MapSchema {
  return { ...options, type: 'map', keys, values };
}

/** Returns the schema of a struct from `[name, schema]` pairs. Throws `DataError` if a name occurs twice. */
export function structSchema(
  pairs: Iterable<readonly [string, Schema]>,
  options: SchemaOptions = {},
): StructSchema {
  const fields = new Map<string, Field>();
  for (const [name, schema] of pairs) {
    if (fields.has(name)) {
      throw new DataError(`Cannot create field because of field name duplication ${name}`);
    }
    fields.set(name, { name, schema });
  }
  return { ...options, type: 'struct', fields: [...fields.values()] };
}

/** Returns the schema of `Decimal` values with the given scale. */
export function decimalSchema(scale: number, options: SchemaOptions = {}): PrimitiveSchema {
  const parameters = { scale: String(scale), ...options.parameters };
  return { version: 1, ...options, type: 'bytes', name: LogicalName.decimal, parameters };
}

/** Returns the schema of a calendar day. Its value is a `Date` at midnight UTC. */
export function dateSchema(options: SchemaOptions = {}): PrimitiveSchema {
  return { version: 1, ...options, type: 'int32', name: LogicalName.date };
}

/** Returns the schema of a time of day. Its value is a `Date` on 1970-01-01 UTC. */
export function timeSchema(options: SchemaOptions = {}): PrimitiveSchema {
  return { version: 1, ...options, type: 'int32', name: LogicalName.time };
}

/** Returns the schema of an instant with millisecond precision. Its value is a `Date`. */
export function timestampSchema(options: SchemaOptions = {}): PrimitiveSchema {
  return { version: 1, ...options, type: 'int64', name: LogicalName.timestamp };
}

/** Returns the scale of a Decimal schema. Throws `DataError` if the parameter is missing or invalid. */
export function scaleOf(schema: Schema): number {
  const text = schema.parameters?.['scale'];
  if (text === undefined) throw new DataError('Invalid Decimal schema: scale parameter not found.');
  if (!/^[+-]?\d{1,9}$/.test(text)) {
    throw new DataError(`Invalid scale parameter found in Decimal schema: ${text}`);
  }
  return Number(text);
}

/** Returns the `Date` of an epoch time. Throws `DataError` if the time is outside the range of `Date`. */
export function dateOf(epochMs: number | bigint): Date {
  if (!(Math.abs(Number(epochMs)) <= DATE_MS_MAX)) {
    throw new DataError(`The timestamp ${epochMs} is more than 100,000,000 days from 1970`);
  }
  return new Date(Number(epochMs));
}

/** Converts a value of a logical type to bytes, days or milliseconds. Other values and null are returned unchanged. */
export function toPhysical(schema: Schema, value: Value): Value {
  if (value === null) return null;
  switch (schema.name) {
    case LogicalName.decimal:
      if (!(value instanceof Decimal)) throw invalidLogical(schema, value);
      if (value.scale === scaleOf(schema)) return value.toBytes();
      throw new DataError(
        'Decimal value has mismatching scale for given Decimal schema. ' +
          `Schema has scale ${scaleOf(schema)}, value has scale ${value.scale}.`,
      );
    case LogicalName.date: {
      const ms = epochMsOf(schema, value);
      if (ms % DAY_MS === 0) return ms / DAY_MS;
      throw new DataError(
        'Kafka Connect Date type should not have any time fields set to non-zero values.',
      );
    }
    case LogicalName.time: {
      const ms = epochMsOf(schema, value);
      if (ms >= 0 && ms <= DAY_MS) return ms;
      throw new DataError(
        'Kafka Connect Time type should not have any date fields set to non-zero values.',
      );
    }
    case LogicalName.timestamp:
      return BigInt(epochMsOf(schema, value));
    default:
      return value;
  }
}

/** The inverse of `toPhysical`. */
export function fromPhysical(schema: Schema, value: Value): Value {
  if (value === null) return null;
  switch (schema.name) {
    case LogicalName.decimal:
      if (!(value instanceof Uint8Array)) throw invalidLogical(schema, value);
      return Decimal.fromBytes(value, scaleOf(schema));
    case LogicalName.date:
      return dateOf(integerOf(schema, value) * DAY_MS);
    case LogicalName.time: {
      const ms = integerOf(schema, value);
      if (ms >= 0 && ms <= DAY_MS) return dateOf(ms);
      throw new DataError(
        `Time values must use number of milliseconds greater than 0 and less than ${DAY_MS}`,
      );
    }
    case LogicalName.timestamp:
      return dateOf(integerOf(schema, value));
    default:
      return value;
  }
}

function epochMsOf(schema: Schema, value: Value): number {
  if (value instanceof Date && !Number.isNaN(value.getTime())) return value.getTime();
  throw invalidLogical(schema, value);
}

function integerOf(schema: Schema, value: Value): number {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  throw invalidLogical(schema, value);
}

function invalidLogical(schema: Schema, value: Value): DataError {
  return new DataError(`Invalid type for ${schema.name}: ${typeNameOf(value)}`);
}
