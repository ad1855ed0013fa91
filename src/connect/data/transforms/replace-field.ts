/** `ReplaceField`: filters and renames fields. */
import { defineConfig, setting } from '../config.ts';
import type { StructSchema, Value } from '../data.ts';
import { DataError } from '../errors.ts';
import type { TransformPlugin } from '../plugin.ts';
import { cachedBySchema, structSchema } from '../schemas.ts';
import { checkNames, dataTransforms, REPLACE_NULL_WITH_DEFAULT } from './define-transform.ts';
import {
  fieldPairsOf,
  fieldValueOf,
  inheritedSchemaOptions,
  requireMap,
  requireStruct,
  structData,
} from './structs.ts';

const PURPOSE = 'field replacement';

const config = defineConfig(
  {
    exclude: setting.list({
      default: [],
      check: checkNames,
      doc: 'The fields to remove. It overrides include.',
    }),
    include: setting.list({ default: [], check: checkNames, doc: 'The only fields to keep.' }),
    renames: setting.list({ default: [], check: checkRenames, doc: 'A list of old:new pairs.' }),
    'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
  },
  { renamed: { blacklist: 'exclude', whitelist: 'include' } },
);

function checkRenames(renames: readonly string[]): string | undefined {
  const invalid = renames.find((rename) => !/^[^:]*:[^:]+$/.test(rename));
  return invalid === undefined ? undefined : `Invalid rename mapping: ${invalid}`;
}

export const REPLACE_FIELD: readonly TransformPlugin[] = dataTransforms(
  'ReplaceField',
  config,
  (settings) => {
    const exclude = new Set<Value>(settings.exclude);
    const include = new Set<Value>(settings.include);
    const isKept = (name: Value): boolean =>
      !exclude.has(name) && (include.size === 0 || include.has(name));
    const newNames = new Map(
      settings.renames.map((rename) => rename.split(':') as [string, string]),
    );
    const oldNames = new Map([...newNames].map(([oldName, newName]) => [newName, oldName]));
    const replacedSchemaOf = cachedBySchema((schema: StructSchema) => {
      const kept = fieldPairsOf(schema).filter(([name]) => isKept(name));
      return structSchema(
        kept.map(([name, each]) => [newNames.get(name) ?? name, each]),
        inheritedSchemaOptions(schema),
      );
    });
    return (data) => {
      if (data.value === null) return data;
      if (data.schema !== null) {
        const struct = requireStruct(data.value, PURPOSE);
        const schema = replacedSchemaOf(struct.schema);
        const useDefault = settings['replace.null.with.default'];
        return structData(
          schema,
          schema.fields.map(({ name }) =>
            fieldValueOf(struct, oldNames.get(name) ?? name, useDefault),
          ),
        );
      }
      const map = new Map<Value, Value>();
      for (const [name, value] of requireMap(data.value, PURPOSE)) {
        if (name !== null && typeof name !== 'string')
          throw new DataError('ReplaceField supports only maps with string keys');
        if (isKept(name)) map.set(name === null ? null : (newNames.get(name) ?? name), value);
      }
      return { schema: null, value: map };
    };
  },
);
