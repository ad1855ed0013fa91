/** The type codes of the binlog, and its packed forms of decimals, dates and times. */
import { fromMicros, type SecondsAndMicros } from '../../../sql/temporal.ts';
import type { CivilTime } from '../events/cells.ts';
import type { Reader } from './reader.ts';

// biome-ignore format: related codes share a line
export const TypeCode = {
  TINY: 1, SHORT: 2, INT24: 9, LONG: 3, LONGLONG: 8, FLOAT: 4, DOUBLE: 5, DECIMAL: 246, BIT: 16,
  DATE: 10, YEAR: 13, TIMESTAMP: 17, DATETIME: 18, TIME: 19, OLD_TIMESTAMP: 7, OLD_TIME: 11, OLD_DATETIME: 12,
  VARCHAR: 15, STRING: 254, BLOB: 252, ENUM: 247, SET: 248, JSON: 245, GEOMETRY: 255, VECTOR: 242,
} as const;

/** The bytes that hold a group of up to nine decimal digits. */
const GROUP_BYTES = [0, 1, 1, 2, 2, 3, 3, 4, 4, 4];

/** Returns a function that reads a decimal as the server prints it. */
export function decimalReader(precision: number, scale: number): (reader: Reader) => string {
  const groupsOf = (digits: number): number[] =>
    [...new Array(Math.floor(digits / 9)).fill(9), digits % 9].filter((count) => count > 0);
  const whole = groupsOf(precision - scale).reverse();
  const groups = [...whole, ...groupsOf(scale)];
  return (reader) => {
    // The first bit is inverted, and so are all bits of a negative number.
    const isNegative = reader.bytes[reader.position]! < 0x80;
    let text = '';
    for (let index = 0; index < groups.length; index++) {
      const count = groups[index]!;
      const range = 256 ** GROUP_BYTES[count]!;
      let value = reader.uintBE(GROUP_BYTES[count]!);
      if (isNegative) value = range - 1 - value;
      if (index === 0) value -= range / 2;
      if (index === whole.length) text = `${text || '0'}.`;
      if (text !== '') text += String(value).padStart(count, '0');
      else if (value > 0) text = String(value);
    }
    return `${isNegative ? '-' : ''}${text || '0'}`;
  };
}

function readMicros(reader: Reader, digits: number): number {
  const length = (digits + 1) >> 1;
  return reader.uintBE(length) * 100 ** (3 - length);
}

export function readDate(reader: Reader): CivilTime {
  const packed = reader.uintLE(3);
  return { year: packed >> 9, month: (packed >> 5) & 15, day: packed & 31, seconds: 0, micros: 0 };
}

export function readDateTime(reader: Reader, digits: number): CivilTime {
  const packed = reader.uintBE(5) - 2 ** 39;
  const date = Math.floor(packed / 2 ** 17);
  const months = date >> 5;
  return {
    year: Math.floor(months / 13),
    month: months % 13,
    day: date & 31,
    seconds: clockSeconds(packed % 2 ** 17),
    micros: readMicros(reader, digits),
  };
}

/** Returns null for the zero timestamp. */
export function readTimestamp(reader: Reader, digits: number): SecondsAndMicros | null {
  const seconds = reader.uintBE(4);
  const micros = readMicros(reader, digits);
  return seconds === 0 && micros === 0 ? null : { seconds, micros };
}

/** The clock fields and the fraction form one signed number. */
export function readTime(reader: Reader, digits: number): SecondsAndMicros {
  const length = (digits + 1) >> 1;
  const unit = 256 ** length;
  const signed = reader.uintBE(3 + length) - 2 ** 23 * unit;
  const packed = Math.abs(signed);
  const micros =
    clockSeconds(Math.floor(packed / unit)) * 1e6 + (packed % unit) * 100 ** (3 - length);
  return fromMicros(BigInt(signed < 0 ? -micros : micros));
}

function clockSeconds(packed: number): number {
  return (packed >> 12) * 3600 + ((packed >> 6) & 63) * 60 + (packed & 63);
}
