/** Writes the SQL for a topic's view, which reads the file of `RecordFile` and adds the fields of the values. */
import { quoteName, quoteText } from '../base/text/sql-quoting.ts';
import type { Column } from './mixed-fields.ts';
import type { ValueShape } from './value-shape.ts';

type TopicView = {
  readonly sql: string;
  readonly columns: readonly Column[];
  readonly renamed: ReadonlyMap<string, string>;
};

const RECORD_COLUMNS: readonly (readonly [name: string, expression: string])[] = [
  ['key', 'r.key'],
  ['value', 'r.value'],
  ['headers', "coalesce(r.headers, '{}')::JSON"],
  ['partition', 'r.partition::INTEGER'],
  ['offset', 'r."offset"'],
  ['timestamp', 'epoch_ms(r.time_ms)'],
];

/**
 * Returns the statement that creates the view, its columns, and those that had to be renamed. The fields keep their names, so a
 * later column with the same name, in any case, gets a leading underscore.
 */
export function topicViewSql(topic: string, path: string, shape: ValueShape): TopicView {
  const fields = [...shape.fields]
    .filter(([name]) => !name.includes('\0'))
    .map(([name, field]) => [name, fieldSql(name, field)] as const);
  const taken = new Set(['']);
  const renamed = new Map<string, string>();
  const columns = [...fields, ...RECORD_COLUMNS].map(([wanted, expression], at) => {
    let name = wanted;
    while (taken.has(name.toLowerCase())) name = `_${name}`;
    taken.add(name.toLowerCase());
    if (name !== wanted) renamed.set(wanted, name);
    const paths = at < fields.length ? shape.fields.get(wanted)!.mixedPaths() : [];
    const mixed = paths.map((path) => ({ field: [name, ...path].join('.'), path }));
    return { name, mixed, sql: `${expression} AS ${quoteName(name)}` };
  });
  // DuckDB takes the path for a glob, and a directory such as `a=b` for a column.
  const glob = quoteText(path.replace(/[*?[]/g, '[$&]'));
  const table = `read_parquet(${glob}, hive_partitioning = false)`;
  return {
    sql: `CREATE OR REPLACE VIEW ${quoteName(topic)} AS SELECT ${columns.map((it) => it.sql).join(', ')} FROM ${table} r`,
    columns,
    renamed,
  };
}

/** Each field is extracted by an expression of its own, so that a query pays only for the fields that it uses. */
function fieldSql(name: string, { structure, sqlType }: ValueShape): string {
  const pointer = quoteText(`/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`);
  const json = 'CASE WHEN r.not_object IS NULL THEN coalesce(r.exact_value, r.value) END';
  if (structure === 'JSON') return `nullif(json_extract(${json}, ${pointer}), 'null')`;
  if (typeof structure === 'string')
    return `json_extract_string(${json}, ${pointer})::${structure}::${sqlType}`;
  return `json_transform(json_extract(${json}, ${pointer}), ${quoteText(JSON.stringify(structure))})::${sqlType}`;
}
