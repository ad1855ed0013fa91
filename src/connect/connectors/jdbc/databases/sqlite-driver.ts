/** The part of better-sqlite3's API that the connectors use. */
import type { Cell } from '../dialect.ts';
import { replacePlaceholders } from '../placeholders.ts';
import type { Row } from './database.ts';

export type Driver = new (
  path: string,
  options: { fileMustExist: boolean; timeout: number },
) => Handle;

export type Handle = {
  prepare(sql: string): Prepared;
  pragma(text: string): unknown;
  close(): void;
};

export type Prepared = {
  run(values: readonly Cell[]): { readonly changes: number };
  raw(): Prepared;
  safeIntegers(): Prepared;
  all(values: readonly Cell[]): Row[];
  iterate(values: readonly Cell[]): Iterator<Row>;
  columns(): Origin[];
};

/** A result column. The type of an expression is null. */
export type Origin = { readonly name: string; readonly type: string | null };

/** Describes a query's columns through a view, which also has the type of a CAST. A view takes no parameters. */
export function describeAsView(handle: Handle, sql: string): Origin[] {
  const withoutParameters = replacePlaceholders(sql, 'sqlite', () => 'NULL');
  handle.prepare(`CREATE TEMP VIEW odradek_result AS ${withoutParameters}`).run([]);
  const columns = handle
    .prepare("SELECT name, type FROM pragma_table_info('odradek_result', 'temp')")
    .raw()
    .all([]);
  handle.prepare('DROP VIEW temp.odradek_result').run([]);
  return columns.map(([name, type]) => ({ name, type }) as Origin);
}
