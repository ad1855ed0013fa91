/** The syntax of `SimpleDateFormat` patterns, and the English names that they print. */
import { DataError } from '../errors.ts';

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

/** Splits a pattern into its parts. Throws `DataError` for an unclosed quote, or a letter that is not in `letters`. */
export function parseDatePattern(pattern: string, letters: string): readonly DatePart[] {
  const tokens = pattern.match(/''|'(?:[^']|'')*'|([a-zA-Z])\1*|[^a-zA-Z']+|'/g) ?? [];
  return tokens.map((token) => {
    if (token === "'") throw new DataError(`Unterminated quote in the date pattern ${pattern}`);
    if (token === "''") return "'";
    if (token.startsWith("'")) return token.slice(1, -1).replaceAll("''", "'");
    const letter = token[0]!;
    if (!/[a-zA-Z]/.test(letter)) return token;
    if (!letters.includes(letter) || (letter === 'X' && token.length > 3)) {
      throw new DataError(`Illegal pattern character '${letter}' in the date pattern ${pattern}`);
    }
    return { letter, count: token.length };
  });
}

/** Returns a full name for four or more pattern letters, and an abbreviation otherwise. */
export function nameOfLength(name: string, count: number): string {
  return count >= 4 ? name : name.slice(0, 3);
}
