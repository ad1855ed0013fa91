/** The form in which a column's values leave both the binlog and a query, and their parsing from the server's text. */
import { prolepticDaysOf } from '../../../../../base/text/java-date/calendar.ts';
import { DataError } from '../../../../data/errors.ts';
import { DAY_SECONDS, fromMicros, type SecondsAndMicros } from '../../../sql/temporal.ts';
import { type Column, familyOf } from '../schema/table.ts';
import { unquote } from '../schema/tokens.ts';

/** A DATE or DATETIME, which need not be a valid date. `seconds` counts from midnight. */
export type CivilTime = SecondsAndMicros & {
  readonly year: number;
  readonly month: number;
  readonly day: number;
};

/** Debezium pads the fraction of a TIMESTAMP to the column's precision only if the value comes from the binlog. */
export type Instant = SecondsAndMicros & { readonly isFromText?: true };

/**
 * A number, or a bigint for BIGINT. A string for DECIMAL, text, ENUM, SET, JSON and UUID. Bytes for binary strings,
 * geometries and vectors, and for BIT, most significant first. `SecondsAndMicros` for TIME.
 */
export type Cell = number | bigint | string | Buffer | CivilTime | Instant;

const DATE_TIME = /^(\d{1,4})-(\d\d?)-(\d\d?)(?:[ T](\d.*))?$/;
const TIME = /^(-?)(\d+):(\d\d?)(?::(\d\d?)(?:\.(\d*))?)?$/;

/** The server removes trailing spaces from the members of an ENUM or SET. */
export function membersOf({ enumValues }: Column): string[] {
  return enumValues.map((quoted) => unquote(quoted).replace(/ +$/, ''));
}

/** Returns null for a date whose month or day is zero, as Debezium does. */
export function toEpoch({ year, month, day, seconds, micros }: CivilTime): SecondsAndMicros | null {
  if (month === 0 || day === 0) return null;
  const days = prolepticDaysOf(year, month, day);
  if (day > 28 && month < 12 && days >= prolepticDaysOf(year, month + 1, 1))
    throw new DataError(`${year}-${month}-${day} is not a valid date`);
  return { seconds: days * DAY_SECONDS + seconds, micros };
}

/** Returns a function that parses the text of a value, or null for a type whose values are bytes. */
export function textParser(column: Column): ((text: string) => Cell | null) | null {
  switch (familyOf(column)) {
    case 'int64':
      return BigInt;
    case 'decimal':
      // ZEROFILL pads the text.
      return column.typeName.includes('ZEROFILL')
        ? (text) => text.replace(/^0+(?=\d)/, '')
        : String;
    case 'date':
    case 'datetime':
      return parseCivilTime;
    case 'timestamp':
      return (text) => {
        const instant = toEpoch(parseCivilTime(text));
        return instant && { ...instant, isFromText: true };
      };
    case 'time':
      return parseDuration;
    case 'text':
    case 'enum':
    case 'set':
    case 'json':
    case 'uuid':
      return String;
    case 'bit':
    case 'bytes':
    case 'point':
    case 'geometry':
    case 'vector':
      return null;
    default:
      return Number;
  }
}

function parseCivilTime(text: string): CivilTime {
  const match = DATE_TIME.exec(text);
  if (match === null) throw new DataError(`"${text}" is not a date`);
  const { seconds, micros } =
    match[4] === undefined ? { seconds: 0, micros: 0 } : parseDuration(match[4]);
  return {
    year: Number(match[1]),
    month: Number(match[2]),
    day: Number(match[3]),
    seconds,
    micros,
  };
}

function parseDuration(text: string): SecondsAndMicros {
  const match = TIME.exec(text);
  if (match === null) throw new DataError(`"${text}" is not a time`);
  const seconds = Number(match[2]) * 3600 + Number(match[3]) * 60 + Number(match[4] ?? 0);
  const micros = match[5] === undefined ? 0 : Number(match[5].slice(0, 6).padEnd(6, '0'));
  return match[1] === '' ? { seconds, micros } : fromMicros(BigInt(-seconds * 1e6 - micros));
}
