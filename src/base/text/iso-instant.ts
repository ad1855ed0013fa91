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

const LATE_DAY = /(?<!\d)(?:29|30|31)(?!\d)/g;
const MIDDLE_DAY = 15;
const DAY_MS = 86_400_000;
const DATE_LENGTH_MAX = 200;

/** Like `Date.parse`, but returns NaN for a day that does not exist, and for text without a year, such as `1.5`. */
export function parseAnyDate(text: string): number {
  const timeMs = Date.parse(text);
  if (text.length > DATE_LENGTH_MAX || !hasYear(text, timeMs)) return Number.NaN;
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

/** A year has four digits, or is one of three parts, as in `11/20/26`. V8 puts a date without one into 2001. */
function hasYear(text: string, timeMs: number): boolean {
  const isNear2001 = timeMs >= Date.UTC(2000, 11, 31) && timeMs < Date.UTC(2002, 0, 2);
  if (isNear2001) return /200[012]|\d\/\d+\/0[012]/.test(text);
  return /\d{4}/.test(text) || (text.match(/\d+|[a-z]{3,}/gi) ?? []).length >= 3;
}
