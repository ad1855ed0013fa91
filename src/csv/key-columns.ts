/** Decides how the columns of `--key-column` make up the key of a row. */
import { UserError } from '../base/user-error.ts';
import type { FieldType, ValueType } from '../schema/core/data/value-type.ts';
import { type CsvColumn, objectOf } from './csv-column.ts';
import type { Row } from './csv-file.ts';
import { matchFields } from './schema-columns.ts';
import { isDateRecord } from './schema-formats.ts';

const JSON_OBJECT = /^\s*\{\s*["}]/;

/**
 * Returns the field of the key that each column fills, or null if the only column holds the whole key.
 *
 * @param firstCell Returns the first value in a single column.
 */
export async function keyFieldsOf(
  names: readonly string[],
  type: ValueType & { readonly kind: 'record' },
  firstCell: () => Promise<string | undefined>,
): Promise<FieldType[] | null> {
  const fields = type.fields();
  if (names.length === 1) {
    if (isDateRecord(type) || JSON_OBJECT.test((await firstCell()) ?? '{}')) return null;
    if (fields.length === 1) return [fields[0]!];
  }
  const { matches, missing } = matchFields(names, fields);
  const unknown = names.find((_, at) => matches[at] === undefined);
  if (unknown !== undefined) {
    throw new UserError(
      `the key schema is a record that has no field for --key-column ${unknown}: ` +
        `its fields are ${fields.map(({ name }) => name).join(', ')}`,
    );
  }
  if (missing === undefined) return matches as FieldType[];
  throw new UserError(
    `the key schema is a record that also requires ${missing.name}: repeat --key-column for each field`,
  );
}

/** Returns the check that a single key column has whole keys either in all its cells or in none. */
export function mixedKeysCheck(
  name: string,
  hasWholeKeys: boolean,
): (cell: string, line: number) => void {
  return (cell, line) => {
    if (JSON_OBJECT.test(cell) === hasWholeKeys) return;
    throw new UserError(
      `line ${line}: column ${name} has both JSON objects, which are whole keys, and other values: ` +
        'write all keys in one form',
    );
  };
}

/** Returns the JSON object of a row's key, or null if all its cells are empty. */
export function recordKeyOf(columns: readonly CsvColumn[], row: Row): string | null {
  if (columns.every((it) => it.json(row) === null)) return null;
  return objectOf(columns, row);
}
