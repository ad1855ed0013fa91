/** Finds JDBC's `?` placeholders in a user's SQL, outside of its strings, quoted names and comments. */
import type { Dialect } from './dialect.ts';

const BLOCK_COMMENT = /\/\*[\s\S]*?\*\//;
const STANDARD = [/'[^']*'/, /"[^"]*"/, /--.*/, BLOCK_COMMENT];
const TOKENS: Readonly<Record<Dialect['kind'], readonly RegExp[]>> = {
  // In JDBC, `??` is PostgreSQL's operator `?`.
  postgres: [/\b[eE]'(?:[^'\\]|\\[\s\S]|'')*'/, /(?<!\w)(\$\w*\$)[\s\S]*?\1/, ...STANDARD, /\?\?/],
  mysql: [
    /'(?:[^'\\]|\\[\s\S])*'/,
    /"(?:[^"\\]|\\[\s\S])*"/,
    /`[^`]*`/,
    /(?:#|--(?=\s|$)).*/,
    BLOCK_COMMENT,
  ],
  sqlite: [...STANDARD, /`[^`]*`/, /\[[^\]]*\]/],
};

function tokenizer(kind: Dialect['kind']): RegExp {
  return new RegExp([...TOKENS[kind], /\?/].map(({ source }) => source).join('|'), 'g');
}

/** Replaces each placeholder with the result of `replace`, and each `??` with the operator that it stands for. */
export function replacePlaceholders(
  sql: string,
  kind: Dialect['kind'],
  replace: () => string,
): string {
  return sql.replace(tokenizer(kind), (token) =>
    token === '?' ? replace() : token === '??' ? '?' : token,
  );
}

/**
 * Returns the number of placeholders of a query that ends in a line comment, and otherwise 0. Such a query comments out
 * the WHERE clause that Java's connector appends, and receives the values of that clause itself.
 */
export function countOwnPlaceholders(sql: string, kind: Dialect['kind']): number {
  const tokens = [...sql.matchAll(tokenizer(kind))];
  const last = tokens.at(-1);
  if (last === undefined || !/^(--|#)/.test(last[0]) || last.index + last[0].length < sql.length)
    return 0;
  return tokens.filter(([token]) => token === '?').length;
}
