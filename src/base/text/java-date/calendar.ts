/** Java's `GregorianCalendar` in the US locale, on days since 1970. Dates before 1582-10-15 are Julian. */

/** `year` is astronomical: 0 is 1 BC. `month` starts at 1. */
export type CivilDate = { readonly year: number; readonly month: number; readonly day: number };

const JULIAN_DAY_OF_1970 = 2_440_588;
const GREGORIAN_CUTOVER_DAYS = -141_427;

const { floor } = Math;

export function floorMod(value: number, divisor: number): number {
  return value - floor(value / divisor) * divisor;
}

/** Returns the day of a date. A month or day outside its range carries over, as in a lenient calendar. */
export function daysOf(year: number, month: number, day: number): number {
  const gregorian = prolepticDaysOf(year, month, day);
  if (gregorian >= GREGORIAN_CUTOVER_DAYS) return gregorian;
  const years = year + floor((month - 3) / 12);
  return gregorian + floor(years / 100) - floor(years / 400) - 2;
}

/** Like `daysOf`, in the calendar of ISO 8601 and SQL, which is Gregorian before 1582 too. */
export function prolepticDaysOf(year: number, month: number, day: number): number {
  // The year is counted from March, so that the leap day is its last.
  const years = year + floor((month - 3) / 12);
  const leapDays = floor(years / 4) - floor(years / 100) + floor(years / 400);
  return 365 * years + leapDays + floor((153 * floorMod(month - 3, 12) + 2) / 5) + day - 719_469;
}

export function civilDateOf(days: number): CivilDate {
  let centuries = 0;
  let rest = days + JULIAN_DAY_OF_1970 + 32_082;
  if (days >= GREGORIAN_CUTOVER_DAYS) {
    const shifted = days + JULIAN_DAY_OF_1970 + 32_044;
    centuries = floor((4 * shifted + 3) / 146_097);
    rest = shifted - floor((146_097 * centuries) / 4);
  }
  const years = floor((4 * rest + 3) / 1461);
  const dayOfYear = rest - floor((1461 * years) / 4);
  const months = floor((5 * dayOfYear + 2) / 153);
  return {
    year: 100 * centuries + years - 4800 + floor(months / 10),
    month: months + 3 - 12 * floor(months / 10),
    day: dayOfYear - floor((153 * months + 2) / 5) + 1,
  };
}

/** Returns the day of the week: 0 is Sunday. */
export function weekdayOf(days: number): number {
  return floorMod(days + 4, 7);
}

/** Returns the Sunday that starts week 1 of a year, which is the week of January 1. */
export function firstWeekStart(year: number): number {
  const newYear = daysOf(year, 1, 1);
  return newYear - weekdayOf(newYear);
}

export function weekOf(days: number): { readonly weekYear: number; readonly week: number } {
  const weekYear = civilDateOf(days - weekdayOf(days) + 6).year;
  return { weekYear, week: floor((days - firstWeekStart(weekYear)) / 7) + 1 };
}
