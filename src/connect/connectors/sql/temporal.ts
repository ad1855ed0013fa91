/**
 * Parses and formats the dates and times of SQL databases with microsecond precision, which `Date` lacks.
 * The calendar is the proleptic Gregorian one.
 */
import { floorMod, prolepticDaysOf } from '../../../base/text/java-date/calendar.ts';
import { DataError } from '../../data/errors.ts';

export const DAY_SECONDS = 86_400;

/** The values for PostgreSQL's `infinity` and `-infinity`: the milliseconds of its JDBC driver, and the days of Debezium. */
export const INFINITE_MILLIS: readonly [bigint, bigint] = [
  9_223_372_036_825_200_000n,
  -9_223_372_036_832_400_000n,
];
export const INFINITE_DAYS: readonly [number, number] = [2_146_033_979, -2_147_472_691];
export const INT64_BOUNDS: readonly [bigint, bigint] = [2n ** 63n - 1n, -(2n ** 63n)];

/** A time since 1970, or since midnight. `micros` is the non-negative fraction of the second. */
export type SecondsAndMicros = { readonly seconds: number; readonly micros: number };

/** A moment as a clock shows it. `offsetSeconds` is the clock's UTC offset, or null if the text has none. */
export type TimeWithOffset = SecondsAndMicros & { readonly offsetSeconds: number | null };

const TIME = /(\d{2,3}):(\d\d)(?::(\d\d)(?:\.(\d+))?)?(Z|[+-]\d\d(?::?\d\d){0,2})?/.source;
const TIME_ONLY = new RegExp(`^${TIME}$`);
const DATE_TIME = new RegExp(`^([+-]?\\d{4,})-(\\d\\d)-(\\d\\d)(?:[ T]${TIME})?( BC)?$`);

/** Parses a date, or a date and time, in the ISO style of PostgreSQL, MySQL and SQLite. */
export function parseDateTime(text: string): TimeWithOffset {
  const match = DATE_TIME.exec(text);
  if (match === null || match[2] === '00' || match[3] === '00') {
    throw new DataError(`"${text}" is not a valid date or timestamp`);
  }
  const year = match[9] === undefined ? Number(match[1]) : 1 - Number(match[1]);
  const days = prolepticDaysOf(year, Number(match[2]), Number(match[3]));
  return readClock(match, 4, days * DAY_SECONDS);
}

export function parseTime(text: string): TimeWithOffset {
  const match = TIME_ONLY.exec(text);
  if (match === null) throw new DataError(`"${text}" is not a valid time of day`);
  return readClock(match, 1, 0);
}

function readClock(match: RegExpExecArray, at: number, midnight: number): TimeWithOffset {
  const fraction = match[at + 3];
  const offset = match[at + 4];
  const seconds =
    Number(match[at] ?? 0) * 3600 + Number(match[at + 1] ?? 0) * 60 + Number(match[at + 2] ?? 0);
  return {
    seconds: midnight + seconds,
    micros: fraction === undefined ? 0 : Number(fraction.slice(0, 6).padEnd(6, '0')),
    offsetSeconds: offset === undefined ? null : parseOffset(offset),
  };
}

/** Returns the seconds of an offset whose syntax the caller has checked: `Z`, `+0530`, `-03:30`, `GMT+8`. */
export function parseOffset(text: string): number {
  if (text === '+00' || text === 'Z') return 0;
  const [hours = 0, minutes = 0, seconds = 0] = text.match(/\d\d?/g)?.map(Number) ?? [];
  return (text.includes('-') ? -1 : 1) * (hours * 3600 + minutes * 60 + seconds);
}

export function toMillis({ seconds, micros }: SecondsAndMicros): number {
  return seconds * 1000 + Math.floor(micros / 1000);
}

export function toMicros({ seconds, micros }: SecondsAndMicros): bigint {
  return BigInt(seconds) * 1_000_000n + BigInt(micros);
}

export function fromMillis(ms: number): SecondsAndMicros {
  const seconds = Math.floor(ms / 1000);
  return { seconds, micros: (ms - seconds * 1000) * 1000 };
}

export function fromMicros(total: bigint): SecondsAndMicros {
  const micros = ((total % 1_000_000n) + 1_000_000n) % 1_000_000n;
  return { seconds: Number((total - micros) / 1_000_000n), micros: Number(micros) };
}

/** Formats the day of a moment as ISO 8601 does: `2024-02-29`, `-0043-03-15`, `+12345-06-07`. */
export function formatDate({ seconds }: SecondsAndMicros): string {
  const date = new Date(seconds * 1000);
  const year = date.getUTCFullYear();
  if (Number.isNaN(year)) throw new DataError(`${seconds} seconds since 1970 is out of range`);
  const sign = year < 0 ? '-' : year > 9999 ? '+' : '';
  return `${sign}${pad(Math.abs(year), 4)}-${pad(date.getUTCMonth() + 1)}-${pad(date.getUTCDate())}`;
}

/** Formats a moment's time of day. The fraction has at least `minDigits` digits, and no further trailing zeros. */
export function formatTime({ seconds, micros }: SecondsAndMicros, minDigits: number = 0): string {
  const ofDay = floorMod(seconds, DAY_SECONDS);
  const clock = `${pad(Math.floor(ofDay / 3600))}:${pad(Math.floor(ofDay / 60) % 60)}:${pad(ofDay % 60)}`;
  const fraction = pad(micros, 6).replace(/0+$/, '').padEnd(minDigits, '0');
  return fraction === '' ? clock : `${clock}.${fraction}`;
}

/** Formats a time since midnight that may be negative or longer than a day: `-30:15:00.000000`. */
export function formatDuration(duration: SecondsAndMicros): string {
  const total = toMicros(duration);
  const length = fromMicros(total < 0n ? -total : total);
  const hours = pad(Math.floor(length.seconds / 3600));
  return `${total < 0n ? '-' : ''}${hours}${formatTime(length, 6).slice(2)}`;
}

function pad(value: number, length: number = 2): string {
  return String(value).padStart(length, '0');
}
