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
/** Avro's JSON encoding writes the value of a nullable field as an object whose only key is one of these. */
const AVRO_BRANCHES = [
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
  'array',
  'map',
];

export function recordTableSql(topic: string): string {
  const columns =
    'key VARCHAR, value VARCHAR, is_object BOOLEAN, headers VARCHAR, partition INTEGER, "offset" BIGINT, time_ms BIGINT';
  return `CREATE TABLE ${RECORDS_SCHEMA}.${quoteName(topic)} (${columns})`;
}

/**
 * Returns the statement that creates the view, and the columns that had to be renamed. The fields keep their names, so a
 * later column with the same name, in any case, gets a leading underscore.
 */
export function topicViewSql(
  topic: string,
  shape: ValueShape,
  unwrapsUnions: boolean,
): { readonly sql: string; readonly renamed: ReadonlyMap<string, string> } {
  const fields = [...shape.fields]
    .filter(([name]) => !name.includes('\0'))
    .map(([name, field]) => {
      const [branch = '', other] = field.fields.keys();
      const isUnion = unwrapsUnions && other === undefined && AVRO_BRANCHES.includes(branch);
      return [
        name,
        isUnion ? fieldSql([name, branch], field.fields.get(branch)!) : fieldSql([name], field),
      ] as const;
    });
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
function fieldSql(path: readonly string[], { structure }: ValueShape): string {
  const pointer = quoteText(
    path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join(''),
  );
  const json = 'CASE WHEN r.is_object THEN r.value END';
  if (structure === 'JSON') return `nullif(json_extract(${json}, ${pointer}), 'null')`;
  if (typeof structure === 'string')
    return `json_extract_string(${json}, ${pointer})::${structure}`;
  return `json_transform(json_extract(${json}, ${pointer}), ${quoteText(JSON.stringify(structure))})`;
}
