/** Matches the columns of a CSV file with the fields of a schema. */
import { UserError } from '../base/user-error.ts';
import type { FieldType, ValueType } from '../schema/core/data/value-type.ts';

/** The types of a topic's schemas. `keyType` is null if the topic has no key schema. */
export type SchemaTypes = { readonly keyType: ValueType | null; readonly valueType: ValueType };

/** `any` is a column about which the schema says nothing, and `unknown` one that the schema does not allow. */
export type ColumnField = FieldType | 'any' | 'unknown';

/**
 * Returns the field of each column. A name that no field has exactly may differ from a field's name in case and in
 * separators, so that the column `Unit Price` is the field `unit_price` or `unitPrice`. A null name is a skipped column.
 */
export function fieldsOfColumns(names: readonly (string | null)[], type: ValueType): ColumnField[] {
  if (type.kind === 'map') {
    return names.map((name) =>
      name === null ? 'any' : { name, type: type.items(), isNullable: false, isOptional: true },
    );
  }
  if (type.kind !== 'record') return names.map(() => 'any');
  const { matches, missing } = matchFields(names, type.fields());
  if (missing === undefined)
    return matches.map((it, at) => it ?? (names[at] === null || type.isOpen ? 'any' : 'unknown'));
  throw new UserError(
    `no column has the field ${missing.name}, which the schema requires: ` +
      `the columns are ${names.filter((it) => it !== null).join(', ')}`,
  );
}

/** Returns the field of each name, if it has one, and the first required field that has no column. */
export function matchFields(
  names: readonly (string | null)[],
  fields: readonly FieldType[],
): { matches: (FieldType | undefined)[]; missing: FieldType | undefined } {
  const byName = new Map(fields.map((field) => [field.name, field]));
  const unmatched = fields.filter(({ name }) => !names.includes(name));
  const matches = names.map((name) => {
    if (name === null) return undefined;
    const exact = byName.get(name);
    if (exact !== undefined) return exact;
    const alike = unmatched.filter((field) => folded(field.name) === folded(name));
    return alike.length === 1 ? unmatched.splice(unmatched.indexOf(alike[0]!), 1)[0] : undefined;
  });
  return { matches, missing: unmatched.find(({ isOptional }) => !isOptional) };
}

function folded(name: string): string {
  return name.toLowerCase().replace(/[\s_-]/g, '');
}
