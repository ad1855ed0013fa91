/**
 * Applies the UTC offsets of a query's timestamp literals. The columns are in UTC, and DuckDB would cast
 * `'2026-11-20T12:00:00+01:00'` to a TIMESTAMP of 12:00. A literal that is used as text must not change, so the statement
 * is first prepared with parameters in place of the literals, whose types DuckDB then reports.
 */
import type * as DuckDb from '@duckdb/node-api';
import { UserError } from '../base/user-error.ts';

/** Matches comments and quoted names, to pass over their apostrophes, and strings. A type that needs no help is included. */
const TOKEN = new RegExp(
  String.raw`--[^\n]*|/\*.*?\*/|"[^"]*"|(?:\b(?:timestamptz|date|varchar|with\s+time\s+zone)\s*)?` +
    String.raw`(?:(?:'[^']*')+|\$\$.*?\$\$)` +
    String.raw`(?:\s*(?:::|as\s)\s*(?:timestamptz|timestamp\s+with\s+time\s+zone)\b|\s*::\s*varchar\b)?`,
  'gis',
);
/** Matches a string with a date, a time and something more, which DuckDB may take for a zone. */
const MAYBE_ZONED = /^['$]+\s*\d{4}\D\d\d?\D\d\d?[T\s]+\d\d?:[\d:]+(\.\d+)?\s*(?:[+-]\d|[a-z]{2})/i;
/** Such a cast also drops the offsets of text in the records, so shifting only the literal would break a comparison. */
const EXPLICIT_CAST =
  /(?:::\s*|\bas\s+(?=\w+\s*(?:[()[]|without\b)))(?:timestamp(?:_[mn]?s)?|datetime)\b(?!\s+with\b)/i;
const WITHOUT_ZONE = /^TIMESTAMP(?:_[MN]?S)?$/;

/**
 * Returns the query in which the statement at `index`, whose tables must exist, has its TIMESTAMP literals in UTC.
 * @throws UserError If the type of a literal is unknown, so that DuckDB may ignore its offset.
 */
export async function applyOffsets(
  { DuckDBTypeId }: typeof DuckDb,
  connection: DuckDb.DuckDBConnection,
  query: string,
  index: number,
  utcTexts: ReadonlyMap<string, string>,
): Promise<string> {
  if (utcTexts.size === 0) return query;
  const replaceZoned = (replace: (text: string, parameter: string) => string): string =>
    query.replace(TOKEN, (token: string, at: number) =>
      utcTexts.has(token) ? replace(token, `at${at}`) : token,
    );
  const probe = replaceZoned((_, parameter) => ` $${parameter} `);
  const hasCast = EXPLICIT_CAST.test(query.replace(TOKEN, ' '));
  const types = hasCast ? null : await parameterTypes(connection, probe, index);
  return replaceZoned((text, parameter) => {
    const type = types === null ? DuckDBTypeId.INVALID : types.get(parameter);
    if (type === DuckDBTypeId.INVALID)
      throw new UserError(
        `DuckDB may ignore a time zone: write TIMESTAMPTZ ${text} and cast text to that type, or write VARCHAR ${text}`,
      );
    return type !== undefined && WITHOUT_ZONE.test(DuckDBTypeId[type]) ? utcTexts.get(text)! : text;
  });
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

/** Maps each literal whose zone matters to a literal in UTC. TIMESTAMPTZ has no nanoseconds, so the fraction is set aside. */
export async function findZoned(
  connection: DuckDb.DuckDBConnection,
  query: string,
): Promise<Map<string, string>> {
  const utcTexts = new Map<string, string>();
  for (const token of new Set(query.match(TOKEN))) {
    const [start, fraction = ''] = MAYBE_ZONED.exec(token) ?? [];
    if (start === undefined || /\w$/.test(token)) continue;
    const whole = token.replace(fraction, '');
    const utc = `TRY_CAST(${whole} AS TIMESTAMPTZ)::TIMESTAMP`;
    const result = await connection.runAndReadAll(
      `SELECT nullif(${utc}, TRY_CAST(${whole} AS TIMESTAMP))::VARCHAR`,
    );
    const text = result.getRows()[0]![0];
    if (text !== null) utcTexts.set(token, `'${text}${fraction}'`);
  }
  return utcTexts;
}
