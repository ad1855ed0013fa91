/** `Cast`: converts fields, or the whole key or value, to another primitive type. */
import { parseJavaDouble } from '../../../base/text/java-number.ts';
import { javaTrim } from '../../../base/text/java-trim.ts';
import { defineConfig, setting } from '../config.ts';
import {
  type Data,
  LogicalName,
  type Schema,
  type StructSchema,
  typeNameOf,
  type Value,
} from '../data.ts';
import { DataError } from '../errors.ts';
import { castNumber, type NumericType, numericOf, typeOf, withoutSchema } from '../numbers.ts';
import type { TransformPlugin } from '../plugin.ts';
import { cachedBySchema, structSchema, toPhysical, withDefault } from '../schemas.ts';
import { literalText } from '../text/value-text.ts';
import { dataTransforms, REPLACE_NULL_WITH_DEFAULT } from './define-transform.ts';
import { inheritedSchemaOptions, requireMap, requireStruct, structData } from './structs.ts';

const TARGETS = [
  'int8',
  'int16',
  'int32',
  'int64',
  'float32',
  'float64',
  'boolean',
  'string',
] as const;
type Target = (typeof TARGETS)[number];

const PURPOSE = 'cast types';

const config = defineConfig({
  spec: setting.list({
    importance: 'HIGH',
    doc: `A list of field:type pairs, or one type for the whole key or value. The types are ${TARGETS.join(', ')}.`,
    check: checkSpec,
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

function checkSpec(spec: readonly string[]): string | undefined {
  if (spec.length === 0) return 'Must specify at least one field to cast.';
  for (const parts of spec.map((cast) => cast.split(':'))) {
    if (parts.length > 2) return `Invalid cast: ${parts.join(':')}`;
    if (parts.length === 1 && spec.length > 1)
      return 'A cast of the entire value must be the only cast';
    if (!TARGETS.includes(targetOf(parts)))
      return `Cannot cast to ${parts.at(-1)}. Use one of: ${TARGETS.join(', ')}`;
  }
  return undefined;
}

function targetOf(parts: readonly string[]): Target {
  return javaTrim(parts.at(-1)!).toLowerCase() as Target;
}

function castWhole(target: Target): (data: Data) => Data {
  const castSchema = cachedBySchema((schema: Schema) =>
    castField(schema, { ...inheritedSchemaOptions(schema), type: target }, target),
  );
  return ({ schema, value }) => ({
    schema: schema && castSchema(schema),
    value: castValue(schema, value, target),
  });
}

function castFields(
  targets: ReadonlyMap<string, Target>,
  useDefault: boolean,
): (data: Data) => Data {
  const castSchema = cachedBySchema((schema: StructSchema) => {
    const fields = schema.fields.map((field) => {
      const type = targets.get(field.name);
      return [
        field.name,
        type === undefined ? field.schema : castField(field.schema, { type }, type),
      ] as const;
    });
    return structSchema(fields, { ...inheritedSchemaOptions(schema), optional: schema.optional });
  });
  return ({ schema, value }) => {
    if (schema === null) {
      const map = new Map(requireMap(value, PURPOSE));
      for (const [name, target] of targets)
        map.set(name, castValue(null, map.get(name) ?? null, target));
      return { schema, value: map };
    }
    const struct = requireStruct(value, PURPOSE);
    const values = struct.schema.fields.map((field, index) => {
      const target = targets.get(field.name);
      const original = struct.at(index, useDefault);
      return target === undefined ? original : castValue(field.schema, original, target);
    });
    return structData(castSchema(struct.schema), values);
  };
}

function castField(original: Schema, cast: Schema, target: Target): Schema {
  return withDefault(
    { ...cast, optional: original.optional },
    castValue(original, original.default ?? null, target),
  );
}

function castValue(schema: Schema | null, value: Value, target: Target): Value {
  if (value === null) return null;
  const type = schema?.type ?? typeOf(null, value);
  if (
    type === null ||
    type === 'array' ||
    type === 'map' ||
    type === 'struct' ||
    !canCast(value, target)
  ) {
    throw new DataError(
      `Cast transformation does not support casting from ${type ?? typeNameOf(value)} to ${target}`,
    );
  }
  if (target === 'string') return literalText(schema, value);
  const physical =
    schema === null || schema.name === LogicalName.decimal ? value : toPhysical(schema, value);
  const number = numericOf(physical) ?? (physical === true ? 1 : 0);
  if (target === 'boolean') {
    return typeof physical === 'string'
      ? physical.toLowerCase() === 'true'
      : castNumber(number, 'int64') !== 0n;
  }
  const cast =
    typeof physical === 'string' ? parseNumber(physical, target) : castNumber(number, target);
  return schema === null ? withoutSchema(target, cast) : cast;
}

function canCast(value: Value, target: Target): boolean {
  return target === 'string' || !(value instanceof Uint8Array);
}

/** Parses a number as `Integer.parseInt` or `Double.parseDouble` does. */
function parseNumber(text: string, target: NumericType): number | bigint {
  if (target === 'float32' || target === 'float64') {
    const parsed = parseJavaDouble(javaTrim(text));
    if (parsed !== undefined) return castNumber(parsed, target);
  } else if (/^[+-]?\d{1,100}$/.test(text)) {
    const cast = castNumber(BigInt(text), target);
    if (BigInt(cast) === BigInt(text)) return cast;
  }
  throw new DataError(`Value (${text}) was out of range for requested data type`);
}

export const CAST: readonly TransformPlugin[] = dataTransforms('Cast', config, (settings) => {
  const casts = settings.spec.map((cast) => cast.split(':'));
  const targets = new Map(casts.map((parts) => [javaTrim(parts[0]!), targetOf(parts)]));
  const isWhole = casts[0]!.length === 1;
  const cast = isWhole
    ? castWhole(targetOf(casts[0]!))
    : castFields(targets, settings['replace.null.with.default']);
  return (data) => (data.value === null ? data : cast(data));
});
