/** Derives the mapping of an index from a Connect schema, as Confluent's connector does. */
import { LogicalName, type Schema } from '../../data/data.ts';
import { Decimal } from '../../data/decimal.ts';
import { DataError } from '../../data/errors.ts';
import { javaText } from '../../data/text/value-text.ts';

const LEVELS_MAX = 100;
const TYPES: Readonly<Record<string, string>> = {
  boolean: 'boolean',
  int8: 'byte',
  int16: 'short',
  int32: 'integer',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  bytes: 'binary',
  [LogicalName.decimal]: 'double',
  [LogicalName.date]: 'date',
  [LogicalName.time]: 'date',
  [LogicalName.timestamp]: 'date',
};

export function mappingOf(schema: Schema, level: number = 0): object {
  if (level > LEVELS_MAX)
    throw new DataError('Cannot derive a mapping from a recursive schema: set schema.ignore=true');
  switch (schema.type) {
    case 'array':
      return mappingOf(schema.values, level + 1);
    case 'map':
      return {
        properties: {
          key: mappingOf(schema.keys, level + 1),
          value: mappingOf(schema.values, level + 1),
        },
      };
    case 'struct':
      return {
        properties: Object.fromEntries(
          schema.fields.map((field) => [field.name, mappingOf(field.schema, level + 1)]),
        ),
      };
    case 'string':
      return { type: 'text', fields: { keyword: { type: 'keyword', ignore_above: 256 } } };
    default: {
      const type = Object.values<string>(LogicalName).includes(schema.name ?? '')
        ? TYPES[schema.name!]
        : TYPES[schema.type];
      return { type, null_value: type === 'binary' ? undefined : nullValueOf(schema) };
    }
  }
}

function nullValueOf(schema: Schema): unknown {
  const value = schema.default ?? undefined;
  if (value instanceof Date) return value.getTime();
  if (value instanceof Decimal) return value.toNumber();
  // The server parses a string, which keeps every digit of an int64.
  return typeof value === 'bigint' ? javaText(schema, value) : value;
}
