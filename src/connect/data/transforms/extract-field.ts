/** `ExtractField`: replaces the key or value with one of its fields. */
import { defineConfig, invalidValue, setting } from '../config.ts';
import { fieldIndex, type Schema, type Value } from '../data.ts';
import { ConnectConfigError, DataError } from '../errors.ts';
import type { TransformPlugin } from '../plugin.ts';
import { dataTransforms, REPLACE_NULL_WITH_DEFAULT } from './define-transform.ts';
import { fieldValueOf, requireMap, requireStruct, requireStructSchema } from './structs.ts';

const PURPOSE = 'field extraction';

const config = defineConfig({
  field: setting.string({ doc: 'The field to extract.' }),
  'replace.null.with.default': REPLACE_NULL_WITH_DEFAULT,
  'field.syntax.version': setting.choice(['V1', 'V2'], {
    default: 'V1',
    ignoreCase: true,
    importance: 'HIGH',
    doc: 'With V2, dots separate nested fields, and backticks enclose a name that contains dots.',
  }),
});

/** Splits a path of KIP-821 into field names: a.`b.c` has two. A backslash escapes a backtick next to a dot. */
function parsePath(path: string): string[] {
  const steps: string[] = [];
  for (let rest = path; rest !== ''; ) {
    const match = rest.startsWith('`')
      ? /^`(.*?)(?:`$|(?<!\\)`\.)/s.exec(rest)
      : /^([^.]*)\.?/.exec(rest);
    if (match === null)
      throw new ConnectConfigError(
        invalidValue('field', path, 'Incomplete backtick pair'),
        'field',
      );
    steps.push(match[1]!.replaceAll('\\`.', '`.').replaceAll('.\\`', '.`'));
    rest = rest.slice(match[0].length);
  }
  return path.endsWith('.') ? [...steps, ''] : steps;
}

function schemaAt(root: Schema, steps: readonly string[]): Schema {
  return steps.reduce((schema, step) => {
    const struct = requireStructSchema(schema);
    const field = struct.fields[fieldIndex(struct, step)];
    if (field === undefined) throw new DataError(`Unknown field: ${steps.join('.')}`);
    return field.schema;
  }, root);
}

export const EXTRACT_FIELD: readonly TransformPlugin[] = dataTransforms(
  'ExtractField',
  config,
  (settings) => {
    const steps =
      settings['field.syntax.version'] === 'V2' ? parsePath(settings.field) : [settings.field];
    return ({ schema, value }) => {
      if (steps.length === 0) throw new DataError('The path of the field to extract is empty');
      const extracted = steps.reduce((parent: Value, step) => {
        if (parent === null) return null;
        if (schema === null) return requireMap(parent, PURPOSE).get(step) ?? null;
        return fieldValueOf(
          requireStruct(parent, PURPOSE),
          step,
          settings['replace.null.with.default'],
        );
      }, value);
      return { schema: schema && schemaAt(schema, steps), value: extracted };
    };
  },
);
