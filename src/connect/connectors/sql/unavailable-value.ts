/** Debezium's placeholder for an unchanged TOAST value, which PostgreSQL's log lacks. Sinks recognize it. */
import { type Setting, setting } from '../../data/config.ts';
import { hasType, type Schema, type Value } from '../../data/data.ts';

export const PLACEHOLDER_SETTING: Setting<string> = setting.string({
  default: '__debezium_unavailable_value',
  doc: 'Stands for an unchanged TOAST value.',
});

/** Returns `unavailable.value.placeholder` in the form of a schema, or null if the schema cannot hold it. */
export function placeholderOf(schema: Schema, configured: string): Value {
  const isHex = configured.startsWith('hex:');
  const bytes = isHex ? Buffer.from(configured.slice(4), 'hex') : Buffer.from(configured);
  const text = bytes.toString();
  if (schema.type === 'string') return text;
  if (schema.type === 'bytes' && hasType(schema, bytes)) return bytes;
  if (schema.type === 'map') return new Map([[text, text]]);
  if (schema.type !== 'array') return null;
  if (schema.values.type === 'int32' && !schema.values.name) return [...bytes];
  if (schema.values.type === 'int64' && !schema.values.name) return [...bytes].map(BigInt);
  const element = placeholderOf(schema.values, configured);
  return element === null ? null : [element];
}

/** Returns whether a value equals a result of `placeholderOf` that is not a map. */
export function isPlaceholder(value: Value, placeholder: Value): boolean {
  if (placeholder instanceof Uint8Array)
    return value instanceof Uint8Array && Buffer.compare(value, placeholder) === 0;
  if (!Array.isArray(placeholder)) return value === placeholder;
  return (
    Array.isArray(value) &&
    value.length === placeholder.length &&
    value.every((element, index) => isPlaceholder(element, placeholder[index]))
  );
}
