/** `Flatten`: moves the fields of nested structs or maps to the top level, under joined names. */
import { defineConfig, setting } from '../config.ts';
import { isMap, type Schema, Struct, type StructSchema, typeNameOf, type Value } from '../data.ts';
import { DataError } from '../errors.ts';
import { typeOf } from '../numbers.ts';
import type { TransformPlugin } from '../plugin.ts';
import { cachedBySchema, structSchema } from '../schemas.ts';
import { dataTransforms } from './define-transform.ts';
import { inheritedSchemaOptions, requireMap, requireStruct, structData } from './structs.ts';

type Join = (prefix: string, name: string) => string;

const PURPOSE = 'flattening';

const config = defineConfig({
  delimiter: setting.string({
    default: '.',
    doc: 'The text between the names of a field and of its parent.',
  }),
});

function flattenMap(
  map: ReadonlyMap<Value, Value>,
  prefix: string,
  join: Join,
  flat: Map<Value, Value>,
): void {
  for (const [key, value] of map) {
    if (key !== null && typeof key !== 'string')
      throw new DataError('Flatten supports only maps with string keys');
    const name = key === null && prefix === '' ? null : join(prefix, String(key));
    if (isMap(value)) flattenMap(value, name ?? 'null', join, flat);
    else if (value === null || (typeOf(null, value) ?? 'struct') !== 'struct')
      flat.set(name, value);
    else
      throw new DataError(
        `Flatten does not support a ${typeNameOf(value)} without a schema (for field ${name})`,
      );
  }
}

/** A field is optional if a parent is, and inherits the default that a parent has for it. */
function flattenFields(
  parent: StructSchema,
  prefix: string,
  join: Join,
): (readonly [string, Schema])[] {
  return parent.fields.flatMap((field) => {
    const name = join(prefix, field.name);
    const inherited = parent.default instanceof Struct ? parent.default.get(field.name) : null;
    const schema: Schema = {
      ...field.schema,
      optional: parent.optional || field.schema.optional,
      default: field.schema.default ?? inherited ?? undefined,
    };
    if (schema.type === 'map') {
      throw new DataError(
        `Flatten transformation does not support MAP for record with schemas (for field ${name}).`,
      );
    }
    return schema.type === 'struct' ? flattenFields(schema, name, join) : [[name, schema] as const];
  });
}

/** The fields of a null struct stay unset. */
function flattenValues(schema: StructSchema, struct: Value | undefined): (Value | undefined)[] {
  return schema.fields.flatMap((field, index) => {
    const value = struct instanceof Struct ? struct.at(index) : undefined;
    return field.schema.type === 'struct' ? flattenValues(field.schema, value) : [value];
  });
}

export const FLATTEN: readonly TransformPlugin[] = dataTransforms(
  'Flatten',
  config,
  ({ delimiter }) => {
    const join: Join = (prefix, name) => (prefix === '' ? name : prefix + delimiter + name);
    const flatSchemaOf = cachedBySchema((schema: StructSchema) => {
      return structSchema(flattenFields(schema, '', join), inheritedSchemaOptions(schema));
    });
    return (data) => {
      if (data.value === null) return data;
      if (data.schema !== null) {
        const struct = requireStruct(data.value, PURPOSE);
        return structData(flatSchemaOf(struct.schema), flattenValues(struct.schema, struct));
      }
      const flat = new Map<Value, Value>();
      flattenMap(requireMap(data.value, PURPOSE), '', join, flat);
      return { schema: null, value: flat };
    };
  },
);
