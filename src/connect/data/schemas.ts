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
  validateValue,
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

/** A timestamp that fits an int64 but not a JavaScript `Date`. Only `getTime` and `epochMsOf` work on it. */
class DistantDate extends Date {
  readonly epochMs: bigint;

  constructor(epochMs: bigint) {
    super(Number.NaN);
    this.epochMs = epochMs;
  }

  override getTime(): number {
    return Number(this.epochMs);
  }
}

/** Returns the `Date` of an epoch time. Any int64 survives the round trip through `epochMsOf`. */
export function dateOf(epochMs: number | bigint): Date {
  const rounded = Number(epochMs);
  return Math.abs(rounded) <= DATE_MS_MAX ? new Date(rounded) : new DistantDate(BigInt(epochMs));
}

/** Returns the exact epoch time of a `Date`. Throws `DataError` for an invalid date. */
export function epochMsOf(date: Date): bigint {
  if (date instanceof DistantDate) return date.epochMs;
  if (Number.isNaN(date.getTime())) throw new DataError('Invalid Date');
  return BigInt(date.getTime());
}

/** Splits a `Date` into days since 1970 and milliseconds since midnight UTC. */
export function splitDate(date: Date): { readonly days: number; readonly msOfDay: number } {
  const epochMs = epochMsOf(date);
  const msOfDay = (Number(epochMs % BigInt(DAY_MS)) + DAY_MS) % DAY_MS;
  return { days: Number((epochMs - BigInt(msOfDay)) / BigInt(DAY_MS)), msOfDay };
}

/** The schema of the items, keys or values of a parsed header that have no common type. Java has null there. */
export const MIXED_SCHEMA: Schema = { type: 'string', optional: true };

/** Returns the schema of the items of an array or the values of a map, or null if there is none. */
export function itemSchemaOf(schema: Schema | null): Schema | null {
  const hasItems = schema?.type === 'array' || schema?.type === 'map';
  return hasItems && schema.values !== MIXED_SCHEMA ? schema.values : null;
}

/** Returns the schema of the keys of a map, or null if there is none. */
export function keySchemaOf(schema: Schema | null): Schema | null {
  return schema?.type === 'map' && schema.keys !== MIXED_SCHEMA ? schema.keys : null;
}

/** Returns a function that computes its result once for each schema object. */
export function cachedBySchema<S extends Schema, T>(compute: (schema: S) => T): (schema: S) => T {
  const results = new WeakMap<S, T>();
  return (schema) => {
    let result = results.get(schema);
    if (result === undefined) {
      result = compute(schema);
      results.set(schema, result);
    }
    return result;
  };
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
      const { days, msOfDay } = splitDate(requireDate(schema, value));
      if (msOfDay === 0) return days | 0;
      throw new DataError(
        'Kafka Connect Date type should not have any time fields set to non-zero values.',
      );
    }
    case LogicalName.time: {
      const ms = requireDate(schema, value).getTime();
      if (ms >= 0 && ms <= DAY_MS) return ms;
      throw new DataError(
        'Kafka Connect Time type should not have any date fields set to non-zero values.',
      );
    }
    case LogicalName.timestamp:
      return epochMsOf(requireDate(schema, value));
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
      return dateOf(integerOf(schema, value) * BigInt(DAY_MS));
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

function requireDate(schema: Schema, value: Value): Date {
  if (value instanceof Date) return value;
  throw invalidLogical(schema, value);
}

function integerOf(schema: Schema, value: Value): bigint {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number' && Number.isInteger(value)) return BigInt(value);
  throw invalidLogical(schema, value);
}

function invalidLogical(schema: Schema, value: Value): DataError {
  return new DataError(`Invalid type for ${schema.name}: ${typeNameOf(value)}`);
}

const entriesByParameters = new WeakMap<object, readonly (readonly [string, string])[]>();

/** Builds the `parameters` of a schema and remembers their order, which an object loses for a name such as `7`. */
export function orderedParameters(
  entries: readonly (readonly [string, string])[],
): Readonly<Record<string, string>> {
  const parameters = Object.fromEntries(entries);
  entriesByParameters.set(parameters, entries);
  return parameters;
}

export function parameterEntries(
  parameters: Readonly<Record<string, string>>,
): readonly (readonly [string, string])[] {
  return entriesByParameters.get(parameters) ?? Object.entries(parameters);
}

/** Returns the schema with a default value. Throws `DataError` if the value does not match the schema. */
export function withDefault<S extends Schema>(schema: S, value: Value): S {
  if (value === null) return schema;
  try {
    validateValue(schema, value);
  } catch (cause) {
    throw new DataError('Invalid default value', { cause });
  }
  return { ...schema, default: value };
}
