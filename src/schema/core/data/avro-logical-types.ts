/**
 * Avro's logical types in the form that people read: https://avro.apache.org/docs/1.12.0/specification/#logical-types
 *
 * A readable value can always be told from an encoded one (a decimal is a number instead of a string, a date a string instead of
 * a number), so input may have either. A value without a readable form, such as a date after the year 9999, stays encoded.
 */

import { type Json, JsonNumber } from '../../../base/json/lossless-json.ts';
import type { AvroDefinition } from '../avro/avro-type.ts';

export type LogicalType = {
  /** A description of the readable form, such as "a UUID", for error messages. */
  readonly expected: string;
  /**
   * Formats a decoded integer or byte value as readable JSON text, such as a date string. Returns null if the value has
   * no readable form.
   */
  format(value: bigint | Buffer): string | null;
  /**
   * Converts a readable value, such as a date string, to Avro's JSON encoding. Returns an already encoded value
   * unchanged, and undefined for an invalid readable value.
   */
  parse(json: Json): Json | undefined;
  /**
   * Returns a warning if the input counts as already encoded but was probably meant as a readable value, such as the
   * string "12.50" for a decimal. Returns null otherwise.
   */
  warningFor?(json: Json): string | null;
};

/**
 * The maximum precision of a decimal, as in databases. The limit is needed because conversion time grows faster than
 * the number of digits.
 */
const DECIMAL_DIGITS_MAX = 1000;
const DECIMAL_BYTES_MAX = 416;
const PLAIN_NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/;
const UUID_BYTES = 16;
const DAY_MS = 86_400_000n;
/** The range of timestamps that have a readable form, in epoch milliseconds: the years 0000 to 9999. */
const [FIRST_MS, END_MS] = [-62_167_219_200_000n, 253_402_300_800_000n];
const DATE_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)?$/;

const UUID: LogicalType = {
  expected: 'a UUID',
  format: (bytes) =>
    `"${(bytes as Buffer).toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')}"`,
  parse(json) {
    if (typeof json !== 'string' || json.length === UUID_BYTES) return json;
    if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i.test(json)) return undefined;
    return Buffer.from(json.replaceAll('-', ''), 'hex').toString('latin1');
  },
};

const DATE = temporal(
  'a date such as "2026-01-31"',
  (days) => formatDateTime(days * DAY_MS, 3)?.slice(0, 10),
  (text) => {
    const ms = parseDateTime(`${text}T00:00:00`, 3, false);
    return ms === undefined ? undefined : ms / DAY_MS;
  },
);

/** The date and time logical types, keyed by underlying type and logical type name. */
const TEMPORAL_TYPES: ReadonlyMap<string, LogicalType> = new Map([
  ['int date', DATE],
  ['int time-millis', timeOfDay(3)],
  ['long time-micros', timeOfDay(6)],
  ['long timestamp-millis', timestamp(3, true)],
  ['long timestamp-micros', timestamp(6, true)],
  ['long timestamp-nanos', timestamp(9, true)],
  ['long local-timestamp-millis', timestamp(3, false)],
  ['long local-timestamp-micros', timestamp(6, false)],
  ['long local-timestamp-nanos', timestamp(9, false)],
]);

/**
 * Returns the converter for a type's logical type. Returns null if the type has no logical type, or an unknown or
 * invalid one, which the specification says to ignore.
 */
export function logicalTypeOf(type: AvroDefinition): LogicalType | null {
  if (type.kind === 'union') return null;
  const name = type.properties.get('logicalType');
  if (typeof name !== 'string') return null;
  const sizeBytes = type.kind === 'fixed' ? type.sizeBytes : null;
  if (name === 'uuid') return sizeBytes === UUID_BYTES ? UUID : null;
  if (name !== 'decimal') return TEMPORAL_TYPES.get(`${type.kind} ${name}`) ?? null;
  const [precision, scale] = ['precision', 'scale'].map((key) => {
    const value = type.properties.get(key) ?? new JsonNumber('0');
    return value instanceof JsonNumber && Number.isInteger(value.value) ? value.value : -1;
  }) as [number, number];
  const isValid =
    precision > 0 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 && scale <= precision;
  const isBytes = type.kind === 'bytes' || (sizeBytes !== null && sizeBytes <= DECIMAL_BYTES_MAX);
  return isValid && isBytes ? decimal(precision, scale, sizeBytes) : null;
}

/** Returns Avro's `decimal` logical type. The bytes are the unscaled value in big-endian two's complement. */
function decimal(precision: number, scale: number, fixedBytes: number | null): LogicalType {
  return {
    expected: `a decimal with precision ${precision} and scale ${scale}`,
    format(value) {
      const bytes = value as Buffer;
      if (bytes.length === 0 || bytes.length > DECIMAL_BYTES_MAX) return null;
      const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`));
      const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0');
      const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
      return unscaled < 0n ? `-${text}` : text;
    },
    parse(json) {
      if (!(json instanceof JsonNumber)) return json;
      const unscaled = unscaledOf(json.text, precision, scale);
      if (unscaled === undefined) return undefined;
      let size = 1;
      while (BigInt.asIntN(size * 8, unscaled) !== unscaled) size++;
      if (size > (fixedBytes ?? size)) return undefined;
      size = fixedBytes ?? size;
      const hex = BigInt.asUintN(size * 8, unscaled)
        .toString(16)
        .padStart(size * 2, '0');
      return Buffer.from(hex, 'hex').toString('latin1');
    },
    // Warns about a quoted number such as "12.50". It is not an error, because any string is valid as a decimal's
    // bytes.
    warningFor(json) {
      if (typeof json !== 'string' || !PLAIN_NUMBER.test(json)) return null;
      const value = this.format(Buffer.from(json, 'latin1'));
      if (value === null) return null;
      return `the string "${json}" holds the bytes of the decimal ${value}; for the number ${json}, omit the quotes`;
    },
  };
}

/**
 * Returns the unscaled value of a decimal number, or undefined if it would have to be rounded or has too many digits.
 */
function unscaledOf(text: string, precision: number, scale: number): bigint | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = /^(-?)(\d+)(?:\.(\d+))?(?:e(.+))?$/i.exec(
    text,
  )!;
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  if (digits === '') return 0n;
  const length = digits.length + scale + Number(exponent) - fraction.length;
  if (length < 1 || length > precision || /[1-9]/.test(digits.slice(length))) return undefined;
  return BigInt(`${sign}${digits.slice(0, length).padEnd(length, '0')}`);
}

function temporal(
  expected: string,
  format: (value: bigint) => string | undefined,
  parse: (text: string) => bigint | undefined,
): LogicalType {
  return {
    expected,
    format(value) {
      const text = format(value as bigint);
      return text === undefined ? null : `"${text}"`;
    },
    parse(json) {
      if (typeof json !== 'string') return json;
      const value = parse(json);
      return value === undefined ? undefined : new JsonNumber(String(value));
    },
  };
}

function timeOfDay(digits: number): LogicalType {
  const start = '1970-01-01T';
  return temporal(
    `a time such as "23:59:00.${'0'.repeat(digits)}"`,
    (value) => {
      const text = formatDateTime(value, digits);
      return text?.startsWith(start) ? text.slice(start.length) : undefined;
    },
    (text) => parseDateTime(`${start}${text}`, digits, false),
  );
}

function timestamp(digits: number, hasZone: boolean): LogicalType {
  const zone = hasZone ? 'Z' : '';
  return temporal(
    `a timestamp such as "2026-01-31T23:59:00.${'0'.repeat(digits)}${zone}"`,
    (value) => formatDateTime(value, digits)?.concat(zone),
    (text) => parseDateTime(text, digits, hasZone),
  );
}

/**
 * Formats a time since the epoch as ISO 8601 without a zone. `value` is in milliseconds, microseconds or nanoseconds,
 * for `digits` 3, 6 or 9. The width is fixed, so that the texts sort in time order. Returns undefined outside the years
 * 0000 to 9999.
 */
function formatDateTime(value: bigint, digits: number): string | undefined {
  const unit = 10n ** BigInt(digits);
  const fraction = ((value % unit) + unit) % unit;
  const ms = ((value - fraction) / unit) * 1000n;
  if (ms < FIRST_MS || ms >= END_MS) return undefined;
  return `${new Date(Number(ms)).toISOString().slice(0, 19)}.${String(fraction).padStart(digits, '0')}`;
}

/**
 * Parses an ISO 8601 date and time, and returns the time since the epoch in milliseconds, microseconds or nanoseconds,
 * for `digits` 3, 6 or 9. Returns undefined if the text is invalid or is more precise than that unit.
 */
export function parseDateTime(text: string, digits: number, hasZone: boolean): bigint | undefined {
  const [, date, time, fraction = '', zone] = DATE_TIME.exec(text) ?? [];
  if (date === undefined || hasZone !== (zone !== undefined)) return undefined;
  const local = `${date}T${time}`;
  const ms = Date.parse(`${local}${zone ?? 'Z'}`);
  if (Number.isNaN(ms) || /[1-9]/.test(fraction.slice(digits))) return undefined;
  // Reject dates that do not exist. `Date` would turn February 30 into a day in March.
  if (!new Date(`${local}Z`).toISOString().startsWith(local)) return undefined;
  return (
    BigInt(ms / 1000) * 10n ** BigInt(digits) +
    BigInt(fraction.slice(0, digits).padEnd(digits, '0'))
  );
}
