/** `MaskField`: replaces fields with the zero value of their type, or with a given replacement. */
import { defineConfig, nonEmpty, setting } from '../config.ts';
import { type Schema, typeNameOf, type Value } from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import { castNumber, isNumericType, typeOf, withoutSchema } from '../numbers.ts';
import type { TransformPlugin } from '../plugin.ts';
import {
  checkNonEmptyNames,
  dataTransforms,
  REPLACE_NULL_WITH_DEFAULT,
} from './define-transform.ts';
import { requireMap, requireStruct, structData } from './structs.ts';

const PURPOSE = 'mask fields';

const config = defineConfig({
  fields: setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: 'The fields to mask.',
  }),
  replacement: setting.string({
    default: null,
    importance: 'LOW',
    check: nonEmpty,
    doc: 'The value of the masked fields, which must be strings or numbers.',
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

function mask(schema: Schema | null, value: Value, replacement: string | null): Value {
  if (value === null) return null;
  const type = typeOf(schema, value);
  if (type === 'string') return replacement ?? '';
  if (value instanceof Decimal || isNumericType(type)) {
    const decimal = Decimal.parse(replacement ?? '0');
    if (decimal === null) throw new DataError(`Unable to convert ${replacement} to a number`);
    if (!isNumericType(type)) return decimal;
    return schema === null
      ? withoutSchema(type, castNumber(decimal, type))
      : castNumber(decimal, type);
  }
  if (replacement !== null)
    throw new DataError(`Cannot mask value of type ${typeNameOf(value)} with custom replacement.`);
  if (type === 'boolean') return false;
  if (type === 'array') return [];
  if (type === 'map') return new Map();
  if (value instanceof Date) return new Date(0);
  throw new DataError(`Cannot mask value of type ${typeNameOf(value)}`);
}

export const MASK_FIELD: readonly TransformPlugin[] = dataTransforms(
  'MaskField',
  config,
  (settings) => {
    const fields = new Set(settings.fields);
    return ({ schema, value }) => {
      if (schema === null) {
        const map = new Map(requireMap(value, PURPOSE));
        for (const name of fields)
          map.set(name, mask(null, map.get(name) ?? null, settings.replacement));
        return { schema, value: map };
      }
      const struct = requireStruct(value, PURPOSE);
      const values = struct.schema.fields.map((field, index) => {
        const original = struct.at(index, settings['replace.null.with.default']);
        return fields.has(field.name)
          ? mask(field.schema, original, settings.replacement)
          : original;
      });
      return structData(struct.schema, values);
    };
  },
);
