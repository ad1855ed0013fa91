/** `HeaderFrom`, `InsertHeader` and `DropHeaders`. */
import { type ConfigOf, defineConfig, setting } from '../config.ts';
import { type Data, fieldIndex, type StructSchema } from '../data.ts';
import { ConnectConfigError } from '../errors.ts';
import type { Transform, TransformPlugin } from '../plugin.ts';
import type { Header } from '../record.ts';
import { cachedBySchema, structSchema } from '../schemas.ts';
import { parseLiteral } from '../text/parse-literal.ts';
import {
  checkNonEmptyNames,
  keyValueTransforms,
  REPLACE_NULL_WITH_DEFAULT,
  recordTransform,
  type Side,
} from './define-transform.ts';
import {
  fieldPairsOf,
  fieldValueOf,
  inheritedSchemaOptions,
  requireMap,
  requireStruct,
  structData,
} from './structs.ts';

const fromConfig = defineConfig({
  fields: setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: 'The fields that become headers.',
  }),
  headers: setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: 'The header name for each field.',
  }),
  operation: setting.choice(['move', 'copy'], {
    importance: 'HIGH',
    doc: 'Whether the fields are removed or kept.',
  }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
});

const insertConfig = defineConfig({
  header: setting.string({ importance: 'HIGH', doc: 'The name of the header.' }),
  'value.literal': setting.string({
    importance: 'HIGH',
    doc: 'The value of the header. Its type is inferred.',
  }),
});

const dropConfig = defineConfig({
  headers: setting.list({
    importance: 'HIGH',
    check: checkNonEmptyNames,
    doc: 'The names of the headers to remove.',
  }),
});

function headerFrom(settings: ConfigOf<typeof fromConfig>, side: Side): Transform {
  const { operation, 'replace.null.with.default': useDefault } = settings;
  const { fields, headers } = settings;
  if (fields.length !== headers.length) {
    throw new ConnectConfigError(
      "'fields' config must have the same number of elements as 'headers' config.",
      'fields',
    );
  }
  const purpose = `header ${operation}`;
  const remainingSchemaOf = cachedBySchema((schema: StructSchema) => {
    return structSchema(
      fieldPairsOf(schema).filter(([name]) => !fields.includes(name)),
      inheritedSchemaOptions(schema),
    );
  });
  const fieldOf = ({ schema, value }: Data, name: string): Data => {
    if (schema === null) return { schema, value: requireMap(value, purpose).get(name) ?? null };
    const struct = requireStruct(value, purpose);
    const field = fieldValueOf(struct, name, useDefault);
    return { schema: struct.schema.fields[fieldIndex(struct.schema, name)]!.schema, value: field };
  };
  const withoutFields = ({ schema, value }: Data): Data => {
    if (schema === null) {
      const map = new Map(requireMap(value, purpose));
      for (const name of fields) map.delete(name);
      return { schema, value: map };
    }
    const struct = requireStruct(value, purpose);
    const remaining = remainingSchemaOf(struct.schema);
    return structData(
      remaining,
      remaining.fields.map(({ name }) => fieldValueOf(struct, name, useDefault)),
    );
  };
  return (record) => {
    const added = fields.map(
      (name, index): Header => [headers[index]!, fieldOf(record[side], name)],
    );
    const data = operation === 'move' ? withoutFields(record[side]) : record[side];
    return { ...record, [side]: data, headers: [...record.headers, ...added] };
  };
}

export const HEADER_TRANSFORMS: readonly TransformPlugin[] = [
  ...keyValueTransforms('HeaderFrom', fromConfig, headerFrom),
  recordTransform('InsertHeader', insertConfig, (settings) => {
    const header: Header = [settings.header, parseLiteral(settings['value.literal'])];
    return (record) => ({ ...record, headers: [...record.headers, header] });
  }),
  recordTransform('DropHeaders', dropConfig, ({ headers }) => {
    return (record) => ({
      ...record,
      headers: record.headers.filter(([name]) => !headers.includes(name)),
    });
  }),
];
