/** Formats values as text, in the two notations of Java's Connect: `toString` and `Values.convertToString`. */

import { javaNumberText } from '../../../base/text/java-number.ts';
import { shortestFloat } from '../../../base/text/shortest-float.ts';
import { toBuffer } from '../../../base/to-buffer.ts';
import { isList, isMap, Narrow, type Schema, Struct, type Value } from '../data.ts';
import { typeOf } from '../numbers.ts';
import { DAY_MS, itemSchemaOf, keySchemaOf, splitDate } from '../schemas.ts';
import { DateFormat } from './date-format.ts';

export const ISO_DATE: DateFormat = new DateFormat('yyyy-MM-dd');
export const ISO_TIME: DateFormat = new DateFormat("HH:mm:ss.SSS'Z'");
export const ISO_TIMESTAMP: DateFormat = new DateFormat("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'");
const DATE_TO_STRING = new DateFormat('EEE MMM dd HH:mm:ss zzz y');

export function base64Of(bytes: Uint8Array): string {
  return toBuffer(bytes).toString('base64');
}

/** Formats a number of the given type as Java does: `7` for an integer, `7.0` or `1.0E7` for a float. */
export function numberText(type: Schema['type'] | null, value: number): string {
  if (type === 'float32') return javaNumberText(shortestFloat(Math.fround(value)));
  return type === 'float64' ? javaNumberText(value) : String(value);
}

/** Formats a value as Java's `toString` does: `Struct{id=1}`. Bytes become Base64, where Java prints an address. */
export function javaText(schema: Schema | null, value: Value): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return numberText(typeOf(schema, value), value);
  if (value instanceof Narrow) return numberText(value.type, value.value);
  if (value instanceof Uint8Array) return base64Of(value);
  if (value instanceof Date) return DATE_TO_STRING.format(value);
  if (value instanceof Struct) {
    const fields = value.schema.fields.flatMap((field, index) => {
      const stored = value.at(index, false);
      return stored === null ? [] : `${field.name}=${javaText(field.schema, stored)}`;
    });
    return `Struct{${fields.join(',')}}`;
  }
  const items = itemSchemaOf(schema);
  if (isList(value)) return `[${value.map((item) => javaText(items, item)).join(', ')}]`;
  if (!isMap(value)) return String(value);
  const entries = [...value].map(
    ([key, item]) => `${javaText(keySchemaOf(schema), key)}=${javaText(items, item)}`,
  );
  return `{${entries.join(', ')}}`;
}

/** Formats a value in the JSON-like notation of headers, which `parseLiteral` reads. */
export function literalText(schema: Schema | null, value: Value): string {
  if (value instanceof Uint8Array) return base64Of(value);
  return typeof value === 'string' ? value : embeddedText(schema, value);
}

function embeddedText(schema: Schema | null, value: Value): string {
  if (typeof value === 'string') return `"${value.replace(/[\\"]/g, '\\$&')}"`;
  if (value instanceof Uint8Array) return `"${base64Of(value)}"`;
  if (value instanceof Date) return isoText(value);
  if (value instanceof Struct) {
    const fields = value.schema.fields.map((field, index) => {
      return `${embeddedText(null, field.name)}:${embeddedText(field.schema, value.at(index))}`;
    });
    return `{${fields.join(',')}}`;
  }
  const items = itemSchemaOf(schema);
  if (isList(value)) return `[${value.map((item) => embeddedText(items, item)).join(',')}]`;
  if (!isMap(value)) return javaText(schema, value);
  const entries = [...value].map(([key, item]) => {
    return `${embeddedText(keySchemaOf(schema), key)}:${embeddedText(items, item)}`;
  });
  return `{${entries.join(',')}}`;
}

/** Java chooses the format by the value and not by the schema, so any instant before 1970-01-02 loses its date. */
function isoText(date: Date): string {
  if (date.getTime() < DAY_MS) return ISO_TIME.format(date);
  return (splitDate(date).msOfDay === 0 ? ISO_DATE : ISO_TIMESTAMP).format(date);
}
