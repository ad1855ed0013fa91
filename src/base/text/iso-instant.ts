const INSTANT = /^(\d{4}-\d\d-\d\d)([T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d))?$/i;

/** Parses an ISO 8601 time with a zone, or a date in UTC, into ms since the epoch. Returns NaN for any other text. */
export function parseIsoInstant(text: string): number {
  return INSTANT.test(text) && !hasImpossibleDate(text) ? Date.parse(text) : Number.NaN;
}

/** Returns whether the text begins with a date that does not exist. `Date` would turn February 30 into a day in March. */
export function hasImpossibleDate(text: string): boolean {
  const date = /^\d{4}-\d\d-\d\d/.exec(text)?.[0];
  return date !== undefined && new Date(date).getUTCDate() !== Number(date.slice(-2));
}

/** A year has four digits, or is the last of three parts, as in `11/20/26`. */
const YEAR = /\d{4}|\w[ ,./-]+\w+[ ,./-]+\d\d(?![\d:])/;
const LATE_DAY = /(?<!\d)(?:29|30|31)(?!\d)/g;
const MIDDLE_DAY = 15;
const DAY_MS = 86_400_000;
const DATE_LENGTH_MAX = 200;

/** Like `Date.parse`, but returns NaN for a day that does not exist, and for text without a year, such as `1.5`. */
export function parseAnyDate(text: string): number {
  if (text.length > DATE_LENGTH_MAX || !YEAR.test(text)) return Number.NaN;
  const timeMs = Date.parse(text);
  for (const { 0: digits, index } of text.matchAll(LATE_DAY)) {
    // Replacing the number shows whether it is the day, and gives a time in the intended month, whatever the zone.
    const date = new Date(`${text.slice(0, index)}${MIDDLE_DAY}${text.slice(index + 2)}`);
    const day = Number(digits);
    if (Math.round((timeMs - date.getTime()) / DAY_MS) !== day - MIDDLE_DAY) continue;
    date.setUTCDate(day);
    if (date.getUTCDate() !== day) return Number.NaN;
  }
  return timeMs;
}
