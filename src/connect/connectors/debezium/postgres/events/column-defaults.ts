/** The values that stand in for a column's value: its default, and the placeholder of an unchanged TOAST value. */
import { hasType, type Schema, type Value } from '../../../../data/data.ts';
import type { ColumnDefinition } from './table-definition.ts';
import type { TypeMapping } from './type-mapping.ts';

const LITERAL = /^\(*(?:'((?:[^']|'')*)'|(-?[\d.]+|true|false))\)*(?:::[\w ."(),]+)*$/s;
const FUNCTION_CALL = /^\(?[\w.]+\(.*\)|^(CURRENT_|LOCAL)/s;
const TYPES_WITH_DEFAULTS =
  /^(bool|bit|varbit|int[248]|float[48]|numeric|text|varchar|bpchar|uuid|jsonb?|xml|date|time.*|interval)$/;

/** Debezium cannot evaluate a function such as `now()`, and gives the schema a neutral default instead. */
const NEUTRAL_TEXT: Readonly<Record<string, string>> = {
  uuid: '00000000-0000-0000-0000-000000000000',
  json: '{}',
  jsonb: '{}',
  timestamptz: '1970-01-01 00:00:00+00',
};

/** Returns the default of a column's schema, or null. */
export function defaultOf({ type, defaultSql }: ColumnDefinition, mapping: TypeMapping): Value {
  if (defaultSql === null || type.kind === 'array' || mapping.schema.type === 'struct') return null;
  if (type.kind === 'scalar' && !TYPES_WITH_DEFAULTS.test(type.name)) return null;
  const [, quoted, bare] = LITERAL.exec(defaultSql) ?? [];
  const isCall = FUNCTION_CALL.test(defaultSql);
  const neutral = isCall && type.kind === 'scalar' ? NEUTRAL_TEXT[type.name] : undefined;
  const text = quoted?.replaceAll("''", "'") ?? bare ?? neutral;
  if (text === undefined) return isCall ? mapping.zero : null;
  try {
    const value = mapping.parse(text);
    return hasType(mapping.schema, value) ? value : null;
  } catch {
    // The literal has another type, which PostgreSQL casts. The schema then has no default.
    return null;
  }
}

/** Returns `unavailable.value.placeholder` in the form of a schema, or null if the schema cannot hold it. */
export function placeholderOf(schema: Schema, setting: string): Value {
  const isHex = setting.startsWith('hex:');
  const bytes = isHex ? Buffer.from(setting.slice(4), 'hex') : Buffer.from(setting);
  const text = bytes.toString();
  if (schema.type === 'string') return text;
  if (schema.type === 'bytes' && hasType(schema, bytes)) return bytes;
  if (schema.type === 'map') return new Map([[text, text]]);
  if (schema.type !== 'array') return null;
  if (schema.values.type === 'int32' && !schema.values.name) return [...bytes];
  if (schema.values.type === 'int64' && !schema.values.name) return [...bytes].map(BigInt);
  const element = placeholderOf(schema.values, setting);
  return element === null ? null : [element];
}
