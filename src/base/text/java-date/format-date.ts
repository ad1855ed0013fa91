/** Prints the fields of a `SimpleDateFormat` pattern in the US locale. The zone fields always print UTC. */
import { type CivilDate, civilDateOf, daysOf, weekdayOf, weekOf } from './calendar.ts';
import { type DateField, type DatePart, MONTH_NAMES, WEEKDAY_NAMES } from './date-pattern.ts';

type Moment = CivilDate & { readonly days: number; readonly msOfDay: number };

/** Every pattern letter except those of the time zone: `z`, `Z` and `X`. */
export const LOCAL_LETTERS = 'GyYMLwWDdFEuaHkKhmsS';

export function formatDateParts(parts: readonly DatePart[], days: number, msOfDay: number): string {
  const moment = { days, msOfDay, ...civilDateOf(days) };
  let text = '';
  for (const part of parts) text += typeof part === 'string' ? part : formatField(part, moment);
  return text;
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

/** Returns a full name for four or more pattern letters, and an abbreviation otherwise. */
function nameOfLength(name: string, count: number): string {
  return count >= 4 ? name : name.slice(0, 3);
}
