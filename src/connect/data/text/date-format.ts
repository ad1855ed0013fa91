/**
 * Java's `SimpleDateFormat` in UTC and the US locale. Date libraries do not fit: their patterns differ in single
 * letters, and none parses as leniently as Java, where February 30 is a day in March.
 */
import { type DatePart, splitDatePattern } from '../../../base/text/java-date/date-pattern.ts';
import { formatDateParts, LOCAL_LETTERS } from '../../../base/text/java-date/format-date.ts';
import { DataError } from '../errors.ts';
import type { OnLoss } from '../loss-warnings.ts';
import { splitDate } from '../schemas.ts';
import { parseDate } from './date-parser.ts';

export class DateFormat {
  readonly #parts: readonly DatePart[];

  /** Throws `DataError` for an invalid pattern. */
  constructor(pattern: string) {
    this.#parts = parseDatePattern(pattern, `${LOCAL_LETTERS}zZX`);
  }

  format(date: Date): string {
    const { days, msOfDay } = splitDate(date);
    return formatDateParts(this.#parts, days, msOfDay);
  }

  /** Returns null if the text does not start with the pattern. Text after the pattern is ignored. */
  parse(text: string, onLoss?: OnLoss): Date | null {
    return parseDate(this.#parts, text, onLoss);
  }
}

/** Splits a pattern into its parts. Throws `DataError` for an unclosed quote, or a letter that is not in `letters`. */
export function parseDatePattern(pattern: string, letters: string): readonly DatePart[] {
  const parts = splitDatePattern(pattern);
  for (const { letter, count } of parts.filter((part) => typeof part !== 'string')) {
    if (letter === "'") throw new DataError(`Unterminated quote in the date pattern ${pattern}`);
    if (!letters.includes(letter) || (letter === 'X' && count > 3)) {
      throw new DataError(`Illegal pattern character '${letter}' in the date pattern ${pattern}`);
    }
  }
  return parts;
}
