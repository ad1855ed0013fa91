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
/** Matches a zone's name or offset. `Date` would let an appended `Z` replace it. */
const ZONE = /Z$|UT|GMT|[ECMP][SD]T|\s[+-]\d|:\d\d(?:\.\d+)?(?: ?[AP]M)?[+-]\d/i;
/** Go prints China's time with `+0800 CST`. `Date` would prefer the name, and take it for America's. */
const NAME_AFTER_OFFSET =
  /(?<=:\d\d(?:\.\d+)?(?: ?[AP]M)? *(?:GMT|UTC?)?[+-][\d:]+) +(?:[ECMP][SD]T\b|[A-Z]{3,5}$)/i;
/** `Date` takes these names for America's, but China, Cuba and the Philippines use them too. A later offset outranks them. */
export const AMBIGUOUS_ZONE: RegExp = /(?<![a-z])(?:C[SD]T|PST)(?![a-z]| *[+-]\d)/i;
/** `Date` needs the minutes of an ISO time's offset. */
const AFTER_OFFSET_HOURS = /(?<=\dT[\d:.]+[+-]\d\d)$/i;

/**
 * Like `Date.parse`, but returns NaN for a day that does not exist, for an ambiguous zone, and for text without a year,
 * such as `1.5`.
 *
 * @param defaultZone The zone of a time that names none. If it is empty, that time is local.
 */
export function parseAnyDate(given: string, defaultZone: '' | 'Z' = ''): number {
  if (given.length > DATE_LENGTH_MAX) return Number.NaN;
  const text = withOneZone(given, defaultZone);
  const timeMs = Date.parse(text);
  if (!hasYear(text, timeMs) || AMBIGUOUS_ZONE.test(text)) return Number.NaN;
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

/** `Date` ignores text in parentheses, even if that is the only zone. Of several zones, it applies the last. */
function withOneZone(given: string, defaultZone: string): string {
  const outside = given.replace(/ *\(.*\)/, '');
  const text = ZONE.test(outside) ? outside : given.replace(/[()]/g, ' ');
  if (!ZONE.test(text)) return INSTANT.test(text) ? text : text + defaultZone;
  return text.replace(NAME_AFTER_OFFSET, '').replace(AFTER_OFFSET_HOURS, ':00');
}

/** A year has four digits, or is one of three parts, as in `11/20/26`. V8 puts a date without one into 2001. */
function hasYear(text: string, timeMs: number): boolean {
  const isNear2001 = timeMs >= Date.UTC(2000, 11, 31) && timeMs < Date.UTC(2002, 0, 2);
  if (isNear2001) return /200[012]|\d\/\d+\/0[012]/.test(text);
  return /\d{4}/.test(text) || (text.match(/\d+|[a-z]{3,}/gi) ?? []).length >= 3;
}
