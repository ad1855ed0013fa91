/** Standard SQL quoting, as PostgreSQL and DuckDB read it. */

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

/** Quotes text for the statements that take no parameters: DDL, SET and replication commands. */
export function quoteText(text: string): string {
  return `'${text.replaceAll("'", "''")}'`;
}
