/**
 * Applies the UTC offsets of a query's timestamp literals. The columns are in UTC, and DuckDB would cast
 * `'2026-11-20T12:00:00+01:00'` to a TIMESTAMP of 12:00. A literal that is used as text must not change, so the statement
 * is first prepared with parameters in place of the literals, whose types DuckDB then reports.
 */
import type * as DuckDb from '@duckdb/node-api';
import { parseIsoInstant } from '../../base/text/iso-instant.ts';

/** Matches comments and quoted names, to pass over their apostrophes, and a string with a type that needs no help. */
const TOKEN =
  /--[^\n]*|\/\*.*?\*\/|"[^"]*"|(\b(?:timestamptz|date|with\s+time\s+zone)\s*)?((?:'[^']*')+|\$\$.*?\$\$)/gis;
/** Matches a string with a time and an offset other than zero, or the name of a zone. */
const ZONED = /^['$]+\s*\d{4}-\d\d?-\d\d?[T ]\d\d?:[\d:.]+ ?(?:[+-][0:]*[1-9]|(?!UTC')[a-z]{3})/i;
const ISO_PARTS = /^'(.{16}(?::\d\d)?)(\.\d+)?([+-]\d\d):?(\d\d)?'$/;
/** Such a cast also drops the offsets of text in the records, so shifting only the literal would break a comparison. */
const EXPLICIT_CAST = /(?:::\s*|\bas\s+)(?:timestamp(?:_[mn]?s)?|datetime)\b(?!\s+with\b)/i;

export type ZonedQuery = {
  readonly query: string;
  /** A literal whose offset may be ignored. */
  readonly doubted: string | undefined;
};

/** Returns the query in which the statement at `index`, whose tables must exist, has its TIMESTAMP literals in UTC. */
export async function applyOffsets(
  { DuckDBTypeId }: typeof DuckDb,
  connection: DuckDb.DuckDBConnection,
  query: string,
  index: number,
): Promise<ZonedQuery> {
  const probe = replaceLiterals(query, (_, parameter) => ` $${parameter} `);
  if (probe === query) return { query, doubted: undefined };
  const types = EXPLICIT_CAST.test(query) ? null : await parameterTypes(connection, probe, index);
  let doubted: string | undefined;
  const converted = replaceLiterals(query, (text, parameter) => {
    const type = types === null ? DuckDBTypeId.INVALID : types.get(parameter);
    if (type === DuckDBTypeId.INVALID) doubted ??= text;
    return type === DuckDBTypeId.TIMESTAMP || type === DuckDBTypeId.TIMESTAMP_NS
      ? inUtc(text)
      : text;
  });
  return { query: converted, doubted };
}

/** Returns null for a statement that cannot have parameters, such as CREATE VIEW, or one with `TIMESTAMP '…'`. */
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

function replaceLiterals(
  query: string,
  replace: (text: string, parameter: string) => string,
): string {
  return query.replace(
    TOKEN,
    (token, type: string | undefined, text: string | undefined, at: number) =>
      type === undefined && ZONED.test(text ?? '') ? replace(token, `at${at}`) : token,
  );
}

/** DuckDB converts only the rarer forms, because TIMESTAMPTZ has no nanoseconds. */
function inUtc(text: string): string {
  const [, local, fraction = '', hours, minutes = '00'] = ISO_PARTS.exec(text) ?? [];
  const timeMs = parseIsoInstant(`${local}${hours}:${minutes}`);
  if (Number.isNaN(timeMs)) return `${text}::TIMESTAMPTZ::TIMESTAMP`;
  return `'${new Date(timeMs).toISOString().replace('.000Z', fraction)}'`;
}
