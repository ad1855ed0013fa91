/**
 * Applies the UTC offsets of a query's timestamp literals. The columns are in UTC, and DuckDB would cast
 * `'2026-11-20T12:00:00+01:00'` to a TIMESTAMP of 12:00. A literal that is used as text must not change, so the statement
 * is first prepared with parameters in place of the literals, whose types DuckDB then reports.
 */
import type * as DuckDb from '@duckdb/node-api';
import { parseIsoInstant } from '../../base/text/iso-instant.ts';

/** Matches comments and quoted names, to pass over their apostrophes, and a string with the type name before it. */
const TOKEN =
  /--[^\n]*|\/\*.*?\*\/|"[^"]*"|\$\$.*?\$\$|(\b(?:timestamp\w*|datetime|date|zone)\s*)?((?:'[^']*')+)/gis;
const ZONED = /^'(\d{4}-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d)?)(\.\d+)?([+-]\d\d):?(\d\d)?'$/;
const WITHOUT_ZONE = /^(?:timestamp(?:_[mn]?s)?|datetime)\s*$/i;

type Literal = {
  readonly text: string;
  readonly utcText: string;
  /** The type name before the literal, or ''. */
  readonly prefix: string;
  readonly parameter: string;
};

export type ZonedQuery = {
  readonly query: string;
  /** A literal whose offset may be ignored, because its type is unknown. */
  readonly doubted: string | undefined;
};

/** Returns the query in which the statement at `index`, whose tables must exist, has its TIMESTAMP literals in UTC. */
export async function applyOffsets(
  { DuckDBTypeId }: typeof DuckDb,
  connection: DuckDb.DuckDBConnection,
  query: string,
  index: number,
): Promise<ZonedQuery> {
  const probe = replaceLiterals(query, (it) => (it.prefix === '' ? ` $${it.parameter} ` : it.text));
  const types = probe === query ? null : await parameterTypes(connection, probe, index);
  let doubted: string | undefined;
  const converted = replaceLiterals(query, ({ text, utcText, prefix, parameter }) => {
    const typeId = types === null ? DuckDBTypeId.INVALID : types.get(parameter);
    const type = prefix || (typeId === undefined ? '' : DuckDBTypeId[typeId]);
    if (type === 'INVALID') doubted ??= text;
    return WITHOUT_ZONE.test(type) ? utcText : text;
  });
  return { query: converted, doubted };
}

/** Returns null for a statement that cannot have parameters, such as CREATE VIEW. */
async function parameterTypes(
  connection: DuckDb.DuckDBConnection,
  query: string,
  index: number,
): Promise<Map<string, DuckDb.DuckDBTypeId> | null> {
  try {
    const statement = await (await connection.extractStatements(query)).prepare(index);
    const numbers = Array.from({ length: statement.parameterCount }, (_, at) => at + 1);
    return new Map(
      numbers.map((it) => [statement.parameterName(it), statement.parameterTypeId(it)]),
    );
  } catch {
    return null;
  }
}

function replaceLiterals(query: string, replace: (literal: Literal) => string): string {
  return query.replace(TOKEN, (token, prefix: string = '', text: string = '', at: number = 0) => {
    const [, local, fraction = '', hours, minutes = '00'] = ZONED.exec(text) ?? [];
    const timeMs = parseIsoInstant(`${local}${hours}:${minutes}`);
    if (Number.isNaN(timeMs) || Number(`${hours}${minutes}`) === 0) return token;
    const utcText = `'${new Date(timeMs).toISOString().replace('.000Z', fraction)}'`;
    return prefix + replace({ text, utcText, prefix, parameter: `at${at}` });
  });
}
