/** The syntax of `SimpleDateFormat` patterns, and the English names that they print. */

/** A run of one pattern letter, such as `yyyy`. */
export type DateField = { readonly letter: string; readonly count: number };
/** Literal text, or a field. */
export type DatePart = string | DateField;

export const MONTH_NAMES: readonly string[] =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
export const WEEKDAY_NAMES: readonly string[] =
  'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

/** Splits a pattern into its parts, without validating them. An unclosed quote becomes a field with the letter `'`. */
export function splitDatePattern(pattern: string): readonly DatePart[] {
  const tokens = pattern.match(/''|'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g) ?? [];
  return tokens.map((token) => {
    if (token === "''") return "'";
    if (token === "'" || /^[a-zA-Z]/.test(token)) return { letter: token[0]!, count: token.length };
    return token.startsWith("'") ? token.slice(1, -1).replaceAll("''", "'") : token;
  });
}
