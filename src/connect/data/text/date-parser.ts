/** Parses dates as a lenient `SimpleDateFormat` does. */

import {
  daysOf,
  firstWeekStart,
  floorMod,
  weekdayOf,
} from '../../../base/text/java-date/calendar.ts';
import {
  type DateField,
  type DatePart,
  MONTH_NAMES,
  WEEKDAY_NAMES,
} from '../../../base/text/java-date/date-pattern.ts';
import type { OnLoss } from '../loss-warnings.ts';
import { DAY_MS, dateOf } from '../schemas.ts';

/** The parsed fields, by their canonical pattern letter. */
type Fields = Map<string, number>;
/** A field's value and the number of characters that it took. */
type Parsed = readonly [value: number, length: number] | null;

/** Two-digit years fall in the century that starts here. Java's century moves with the clock, 80 years behind it. */
const CENTURY_START_YEAR = 1947;
const CANONICAL_LETTERS: Readonly<Record<string, string>> = {
  L: 'M',
  k: 'H',
  h: 'K',
  u: 'E',
  z: 'Z',
  X: 'Z',
};
const ZONE_HOURS: Readonly<Record<string, number>> = {
  UTC: 0,
  GMT: 0,
  WET: 0,
  WEST: 1,
  BST: 1,
  CET: 1,
  CEST: 2,
  EET: 2,
  EEST: 3,
  JST: 9,
  EST: -5,
  EDT: -4,
  CST: -6,
  CDT: -5,
  MST: -7,
  MDT: -6,
  PST: -8,
  PDT: -7,
};

/** Returns null if the text does not start with the pattern. */
export function parseDate(parts: readonly DatePart[], text: string, onLoss?: OnLoss): Date | null {
  const fields: Fields = new Map();
  let at = 0;
  for (const [index, part] of parts.entries()) {
    if (typeof part === 'string') {
      if (!text.startsWith(part, at)) return null;
      at += part.length;
      continue;
    }
    // A number that another number follows directly has a fixed width.
    const hasFixedWidth = isNumeric(part) && isNumeric(parts[index + 1]);
    const end = hasFixedWidth ? at + part.count : text.length;
    if (end > text.length) return null;
    while (text[at] === ' ' || text[at] === '\t') at++;
    const parsed = parseField(part, text.slice(at, end));
    if (parsed === null) return null;
    fields.set(CANONICAL_LETTERS[part.letter] ?? part.letter, parsed[0]);
    at += parsed[1];
  }
  if (onLoss !== undefined) reportLosses(fields, onLoss);
  return dateOf(BigInt(resolveDays(fields)) * BigInt(DAY_MS) + BigInt(resolveMs(fields)));
}

function reportLosses(fields: Fields, onLoss: OnLoss): void {
  if (fields.has('Y') && fields.has('d'))
    onLoss('the week year Y discards the month and the day, which the year y would keep');
  const [year, month] = [fields.get('y') ?? 1970, fields.get('M') ?? 1];
  const isOutside = (letter: string, min: number, max: number): boolean => {
    const value = fields.get(letter) ?? min;
    return value < min || value > max;
  };
  if (
    isOutside('M', 1, 12) ||
    isOutside('d', 1, daysOf(year, month + 1, 1) - daysOf(year, month, 1)) ||
    isOutside('H', 0, 23) ||
    isOutside('m', 0, 59) ||
    isOutside('s', 0, 59) ||
    isOutside('S', 0, 999)
  )
    onLoss(
      'a field of a date is out of range, such as February 30 or microseconds for SSS, and rolls over',
    );
}

function isNumeric(part: DatePart | undefined): boolean {
  if (typeof part !== 'object') return false;
  return 'ML'.includes(part.letter) ? part.count <= 2 : !'GEazZX'.includes(part.letter);
}

function parseField(field: DateField, text: string): Parsed {
  if (isNumeric(field)) return parseNumber(field, text);
  switch (field.letter) {
    case 'G':
      return parseName(['BC', 'AD'], text, 0);
    case 'a':
      return parseName(['AM', 'PM'], text, 0);
    case 'E':
      return parseName(WEEKDAY_NAMES, text, 0);
    case 'X':
      if (text.startsWith('Z')) return [0, 1];
      return parseOffset(
        [/^([+-])(\d\d)/, /^([+-])(\d\d)(\d\d)/, /^([+-])(\d\d):(\d\d)/][field.count - 1]!,
        text,
      );
    case 'z':
    case 'Z':
      return parseZone(text);
    default:
      return parseName(MONTH_NAMES, text, 1);
  }
}

function parseNumber({ letter, count }: DateField, text: string): Parsed {
  const digits = /^-?\d{1,18}/.exec(text)?.[0];
  if (digits === undefined) return null;
  let value = Number(BigInt.asIntN(32, BigInt(digits)));
  if ('yY'.includes(letter) && count <= 2 && /^\d\d$/.test(digits)) {
    value = CENTURY_START_YEAR + floorMod(value - CENTURY_START_YEAR, 100);
  }
  if ((letter === 'h' && value === 12) || (letter === 'k' && value === 24)) value = 0;
  return [letter === 'u' ? floorMod(value, 7) : value, digits.length];
}

function parseName(names: readonly string[], text: string, first: number): Parsed {
  const start = text.slice(0, 9).toLowerCase();
  for (const [index, name] of names.entries()) {
    const found = [name, name.slice(0, 3)].find((each) => start.startsWith(each.toLowerCase()));
    if (found !== undefined) return [first + index, found.length];
  }
  return null;
}

/** Returns the zone's offset in minutes. */
function parseZone(text: string): Parsed {
  if (/^[+-]/.test(text)) return parseOffset(/^([+-])(\d\d)(\d\d)/, text);
  if (/^GMT[+-]/i.test(text)) return parseOffset(/^GMT([+-])(\d\d?):(\d\d)/i, text);
  const start = text.slice(0, 4).toUpperCase();
  const name = [start, start.slice(0, 3)].find((each) => Object.hasOwn(ZONE_HOURS, each));
  return name === undefined ? null : [ZONE_HOURS[name]! * 60, name.length];
}

function parseOffset(syntax: RegExp, text: string): Parsed {
  const [whole, sign, hours, minutes = '0'] = syntax.exec(text) ?? [];
  if (whole === undefined || Number(hours) > 23 || Number(minutes) > 59) return null;
  return [(sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)), whole.length];
}

function resolveDays(fields: Fields): number {
  const weekYear = fields.get('Y');
  const yearOfEra = weekYear ?? fields.get('y') ?? 1970;
  const year = fields.get('G') === 0 ? 1 - yearOfEra : yearOfEra;
  const weekday = fields.get('E');
  // A week year discards the month and the day: in Java, `YYYY-MM-dd` always parses to the first day of week 1.
  if (weekYear !== undefined || (fields.has('w') && !fields.has('d'))) {
    return firstWeekStart(year) + 7 * ((fields.get('w') ?? 1) - 1) + (weekday ?? 0);
  }
  if (fields.has('D') && !fields.has('d')) return daysOf(year, 1, fields.get('D')!);
  const first = daysOf(year, fields.get('M') ?? 1, 1);
  if (fields.has('d')) return daysOf(year, fields.get('M') ?? 1, fields.get('d')!);
  if (fields.has('W'))
    return first - weekdayOf(first) + 7 * (fields.get('W')! - 1) + (weekday ?? 0);
  if (weekday === undefined && !fields.has('F')) return first;
  return first + floorMod((weekday ?? 0) - weekdayOf(first), 7) + 7 * ((fields.get('F') ?? 1) - 1);
}

function resolveMs(fields: Fields): number {
  const of = (letter: string): number => fields.get(letter) ?? 0;
  const hours = fields.get('H') ?? of('K') + 12 * of('a');
  return ((hours * 60 + of('m') - of('Z')) * 60 + of('s')) * 1000 + of('S');
}
