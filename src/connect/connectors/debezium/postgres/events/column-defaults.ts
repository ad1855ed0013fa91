/** Translates the default of a column to the default of its schema. */
import { hasType, type Value } from '../../../../data/data.ts';
import type { TypeMapping } from '../../common/type-mapping.ts';
import type { ColumnDefinition } from './table-definition.ts';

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
