/**
 * Java's `SimpleDateFormat` in UTC and the US locale. Date libraries do not fit: their patterns differ in single
 * letters, and none parses as leniently as Java, where February 30 is a day in March.
 */
import { splitDate } from '../schemas.ts';
import { type CivilDate, civilDateOf, daysOf, weekdayOf, weekOf } from './calendar.ts';
import { parseDate } from './date-parser.ts';
import {
  type DateField,
  type DatePart,
  MONTH_NAMES,
  nameOfLength,
  parseDatePattern,
  WEEKDAY_NAMES,
} from './date-pattern.ts';

type Moment = CivilDate & { readonly days: number; readonly msOfDay: number };

export class DateFormat {
  readonly #parts: readonly DatePart[];

  /** Throws `DataError` for an invalid pattern. */
  constructor(pattern: string) {
    this.#parts = parseDatePattern(pattern, 'GyYMLwWDdFEuaHkKhmsSzZX');
  }

  format(date: Date): string {
    const { days, msOfDay } = splitDate(date);
    const moment = { days, msOfDay, ...civilDateOf(days) };
    let text = '';
    for (const part of this.#parts)
      text += typeof part === 'string' ? part : formatField(part, moment);
    return text;
  }

  /** Returns null if the text does not start with the pattern. Text after the pattern is ignored. */
  parse(text: string): Date | null {
    return parseDate(this.#parts, text);
  }
}

function formatField({ letter, count }: DateField, moment: Moment): string {
  switch (letter) {
    case 'G':
      return moment.year > 0 ? 'AD' : 'BC';
    case 'E':
      return nameOfLength(WEEKDAY_NAMES[weekdayOf(moment.days)]!, count);
    case 'a':
      return moment.msOfDay < 43_200_000 ? 'AM' : 'PM';
    case 'z':
      return count >= 4 ? 'Coordinated Universal Time' : 'UTC';
    case 'Z':
      return '+0000';
    case 'X':
      return 'Z';
    default: {
      if ('ML'.includes(letter) && count >= 3)
        return nameOfLength(MONTH_NAMES[moment.month - 1]!, count);
      const digits = String(numberOf(letter, moment)).padStart(count, '0');
      return 'yY'.includes(letter) && count === 2 ? digits.slice(-2) : digits;
    }
  }
}

function numberOf(letter: string, { year, month, day, days, msOfDay }: Moment): number {
  const hour = Math.floor(msOfDay / 3_600_000);
  switch (letter) {
    case 'y':
      return year > 0 ? year : 1 - year;
    case 'Y':
      return weekOf(days).weekYear;
    case 'M':
    case 'L':
      return month;
    case 'w':
      return weekOf(days).week;
    case 'W':
      return Math.floor((day - 1 + weekdayOf(days - day + 1)) / 7) + 1;
    case 'D':
      return days - daysOf(year, 1, 0);
    case 'd':
      return day;
    case 'F':
      return Math.ceil(day / 7);
    case 'u':
      return weekdayOf(days) || 7;
    case 'H':
      return hour;
    case 'k':
      return hour || 24;
    case 'K':
      return hour % 12;
    case 'h':
      return hour % 12 || 12;
    case 'm':
      return Math.floor(msOfDay / 60_000) % 60;
    case 's':
      return Math.floor(msOfDay / 1000) % 60;
    default:
      return msOfDay % 1000;
  }
}
