/** `HoistField`, `SetSchemaMetadata` and `ValueToKey`. */
import { type ConfigOf, defineConfig, setting } from '../config.ts';
import { type Data, fieldIndex, type Schema, Struct, type StructSchema } from '../data.ts';
import { ConnectConfigError, DataError } from '../errors.ts';
import type { Transform, TransformPlugin } from '../plugin.ts';
import { cachedBySchema, structSchema } from '../schemas.ts';
import {
  checkNonEmptyNames,
  dataTransforms,
  REPLACE_NULL_WITH_DEFAULT,
  recordTransform,
} from './define-transform.ts';
import {
  fieldValueOf,
  requireMap,
  requireStruct,
  requireStructSchema,
  structData,
  valuesOf,
} from './structs.ts';

const hoistConfig = defineConfig({
  field: setting.string({ doc: 'The name of the single field of the new struct or map.' }),
});

const metadataConfig = defineConfig({
  'schema.name': setting.string({
    default: null,
    importance: 'HIGH',
    doc: 'The name to give the schema.',
  }),
  'schema.version': setting.int({
    default: null,
    importance: 'HIGH',
    doc: 'The version to give the schema.',
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

const keyConfig = defineConfig({
  fields: setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: 'The fields of the value that form the key.',
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

function hoistField({ field }: ConfigOf<typeof hoistConfig>): (data: Data) => Data {
  const wrapperOf = cachedBySchema((schema: Schema) => structSchema([[field, schema]]));
  return ({ schema, value }) => {
    return schema === null
      ? { schema, value: new Map([[field, value]]) }
      : structData(wrapperOf(schema), [value]);
  };
}

function setSchemaMetadata(settings: ConfigOf<typeof metadataConfig>): (data: Data) => Data {
  const { 'schema.name': name, 'schema.version': version } = settings;
  if (name === null && version === null)
    throw new ConnectConfigError('Neither schema name nor version configured');
  const renamedOf = cachedBySchema((schema: Schema) => {
    return {
      ...requireStructSchema(schema),
      name: name ?? schema.name,
      version: version ?? schema.version,
    };
  });
  return (data) => {
    const { schema, value } = data;
    if (schema === null && value === null) return data;
    if (schema === null) throw new DataError('Schema required for [updating schema metadata]');
    if (!(value instanceof Struct)) return { schema: renamedOf(schema), value };
    return structData(renamedOf(schema), valuesOf(value, settings['replace.null.with.default']));
  };
}

function valueToKey(settings: ConfigOf<typeof keyConfig>): Transform {
  const purpose = 'copying fields from value to key';
  const fields = [...new Set(settings.fields)];
  const keySchemaOf = cachedBySchema((schema: StructSchema) => {
    const pairs = fields.map((name) => {
      const field = schema.fields[fieldIndex(schema, name)];
      if (field === undefined) throw new DataError(`Field does not exist: ${name}`);
      return [name, field.schema] as const;
    });
    return structSchema(pairs);
  });
  const keyOf = ({ schema, value }: Data): Data => {
    if (schema === null) {
      const map = requireMap(value, purpose);
      return { schema, value: new Map(fields.map((name) => [name, map.get(name) ?? null])) };
    }
    const struct = requireStruct(value, purpose);
    const useDefault = settings['replace.null.with.default'];
    return structData(
      keySchemaOf(struct.schema),
      fields.map((name) => fieldValueOf(struct, name, useDefault)),
    );
  };
  return (record) => ({ ...record, key: keyOf(record.value) });
}

export const RESHAPING_TRANSFORMS: readonly TransformPlugin[] = [
  ...dataTransforms('HoistField', hoistConfig, hoistField),
  ...dataTransforms('SetSchemaMetadata', metadataConfig, setSchemaMetadata),
  recordTransform('ValueToKey', keyConfig, valueToKey),
];
