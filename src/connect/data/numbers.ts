/** The runtime type of a value, and Java's conversions between numeric types. */
import { isList, isMap, Narrow, type NarrowType, type Schema, Struct, type Value } from './data.ts';
import { Decimal } from './decimal.ts';

export type NumericType = NarrowType | 'int64' | 'float64';
export type Numeric = number | bigint | Decimal;

export const INT64_MAX: bigint = 2n ** 63n - 1n;
export const INT64_MIN: bigint = -(2n ** 63n);

export function isNarrowType(type: string | undefined): type is NarrowType {
  return type === 'int8' || type === 'int16' || type === 'int32' || type === 'float32';
}

export function isNumericType(type: string | null): type is NumericType {
  return type === 'int64' || type === 'float64' || isNarrowType(type ?? undefined);
}

/** Returns the type that a value has in the place that `schema` describes. Null, decimals and dates have none. */
export function typeOf(schema: Schema | null, value: Value): Schema['type'] | null {
  if (typeof value === 'string') return 'string';
  if (typeof value === 'boolean') return 'boolean';
  if (typeof value === 'bigint') return 'int64';
  if (typeof value === 'number') return isNarrowType(schema?.type) ? schema.type : 'float64';
  if (value instanceof Narrow) return value.type;
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Struct) return 'struct';
  if (isList(value)) return 'array';
  return isMap(value) ? 'map' : null;
}

/** Returns the number in a value, or null if the value is not a number. */
export function numericOf(value: Value): Numeric | null {
  if (value instanceof Narrow) return value.value;
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal
    ? value
    : null;
}

/** Returns the representation of a value of this type in schemaless data. */
export function withoutSchema(type: Schema['type'] | null, value: Value): Value {
  const name = type ?? undefined;
  return typeof value === 'number' && isNarrowType(name) ? new Narrow(name, value) : value;
}

/** Converts a number as a Java cast does: a float saturates at the int32 or int64 range, and an integer wraps around. */
export function castNumber(value: Numeric, type: NumericType): number | bigint {
  switch (type) {
    case 'float64':
      return value instanceof Decimal ? value.toNumber() : Number(value);
    case 'float32':
      return Math.fround(value instanceof Decimal ? value.toNumber() : Number(value));
    case 'int64':
      return toInt64(value);
    case 'int32':
      return toInt32(value);
    case 'int16':
      return (toInt32(value) << 16) >> 16;
    case 'int8':
      return (toInt32(value) << 24) >> 24;
  }
}

export function clampInt64(value: bigint): bigint {
  return value > INT64_MAX ? INT64_MAX : value < INT64_MIN ? INT64_MIN : value;
}

function toInt32(value: Numeric): number {
  if (typeof value === 'number') return Math.max(-(2 ** 31), Math.min(2 ** 31 - 1, value)) | 0;
  return Number(BigInt.asIntN(32, toInt64(value)));
}

function toInt64(value: Numeric): bigint {
  if (typeof value === 'bigint') return BigInt.asIntN(64, value);
  if (typeof value === 'number') {
    if (Number.isFinite(value)) return clampInt64(BigInt(Math.trunc(value)));
    return Number.isNaN(value) ? 0n : value > 0 ? INT64_MAX : INT64_MIN;
  }
  // A multiple of 10^64 is a multiple of 2^64, so its low 64 bits are zero.
  if (value.scale <= -64 || value.scale > String(value.unscaled).length) return 0n;
  return BigInt.asIntN(64, value.withScale(0).unscaled);
}
