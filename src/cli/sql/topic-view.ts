/** Writes the SQL for the table that holds a topic's records, and for the view that adds the fields of their values. */
import { quoteName, quoteText } from '../../base/text/sql-quoting.ts';
import type { ValueShape } from './value-shape.ts';

/** The schema of the record tables. It keeps them apart from the views, which have the names of the topics. */
export const RECORDS_SCHEMA = 'odradek_records';

const RECORD_COLUMNS: readonly (readonly [name: string, expression: string])[] = [
  ['key', 'r.key'],
  ['value', 'r.value'],
  ['headers', 'r.headers::JSON'],
  ['partition', 'r.partition'],
  ['offset', 'r."offset"'],
  ['timestamp', 'epoch_ms(r.time_ms)'],
];

/** `exact_value` is the value with quotes around the numbers that DuckDB's JSON parser would round, if it has any. */
export function recordTableSql(topic: string): string {
  const columns =
    'key VARCHAR, value VARCHAR, is_object BOOLEAN, exact_value VARCHAR, ' +
    'headers VARCHAR, partition INTEGER, "offset" BIGINT, time_ms BIGINT';
  return `CREATE TABLE ${RECORDS_SCHEMA}.${quoteName(topic)} (${columns})`;
}

/**
 * Returns the statement that creates the view, and the columns that had to be renamed. The fields keep their names, so a
 * later column with the same name, in any case, gets a leading underscore.
 */
export function topicViewSql(
  topic: string,
  shape: ValueShape,
): { readonly sql: string; readonly renamed: ReadonlyMap<string, string> } {
  const fields = [...shape.fields]
    .filter(([name]) => !name.includes('\0'))
    .map(([name, field]) => [name, fieldSql(name, field)] as const);
  const taken = new Set(['']);
  const renamed = new Map<string, string>();
  const columns = [...fields, ...RECORD_COLUMNS].map(([wanted, expression]) => {
    let name = wanted;
    while (taken.has(name.toLowerCase())) name = `_${name}`;
    taken.add(name.toLowerCase());
    if (name !== wanted) renamed.set(wanted, name);
    return `${expression} AS ${quoteName(name)}`;
  });
  const table = `${RECORDS_SCHEMA}.${quoteName(topic)}`;
  return {
    sql: `CREATE VIEW ${quoteName(topic)} AS SELECT ${columns.join(', ')} FROM ${table} r`,
    renamed,
  };
}

/** Each field is extracted by an expression of its own, so that a query pays only for the fields that it uses. */
function fieldSql(name: string, { structure, sqlType }: ValueShape): string {
  const pointer = quoteText(`/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`);
  const json = 'CASE WHEN r.is_object THEN coalesce(r.exact_value, r.value) END';
  if (structure === 'JSON') return `nullif(json_extract(${json}, ${pointer}), 'null')`;
  if (typeof structure === 'string')
    return `json_extract_string(${json}, ${pointer})::${structure}::${sqlType}`;
  return `json_transform(json_extract(${json}, ${pointer}), ${quoteText(JSON.stringify(structure))})::${sqlType}`;
}
