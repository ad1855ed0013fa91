/**
 * Avro's logical types in the natural view: https://avro.apache.org/docs/1.12.0/specification/#logical-types
 *
 * A value without a natural form, such as a date after the year 9999, stays in Avro's JSON encoding.
 */

import { JsonNumber } from '../../../base/json/lossless-json.ts';
import type { AvroDefinition } from '../avro/avro-type.ts';
import { formatUuid, isUuid } from '../uuid-text.ts';
import { ByteWriter } from './byte-writer.ts';
import { DataReader } from './data-reader.ts';
import { InputDate, type InputNode, inputNode, isInputObject } from './input/input-node.ts';
import { ANY, type ValueType } from './value-type.ts';

export type LogicalType = {
  /** A description of the natural form, such as "a UUID", for error messages. */
  readonly expected: string;
  readonly type: ValueType;
  /** Formats a decoded integer or byte value as JSON text, such as a date string. Returns null if it has no natural form. */
  format(value: number | bigint | Buffer): string | null;
  /**
   * Converts a natural value to its integer or bytes. Returns undefined if the value is invalid or would have to be
   * rounded. A date or time may also be a number, but a string is never taken as bytes.
   */
  parse(input: InputNode): bigint | Buffer | JsonNumber | string | undefined;
  /** Says why `parse` refuses an instant, such as a `Date`. It follows the value in an error message. */
  readonly instantProblem?: string;
  /** Returns whether a string of Avro's JSON encoding spells a value, and cannot be the bytes of a valid one. */
  isMistakenText?(encoded: string): boolean;
  /** Returns whether such a string spells a value, which its sender may have meant instead of its bytes. */
  spellsValue?(encoded: string): boolean;
};

/**
 * The maximum precision of a decimal, as in databases. The limit is needed because conversion time grows faster than
 * the number of digits.
 */
const DECIMAL_DIGITS_MAX = 1000;
const DECIMAL_BYTES_MAX = 416;
const DECIMAL = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i;
const UUID_BYTES = 16;
const DURATION_BYTES = 12;
const DURATION_UNITS = ['months', 'days', 'milliseconds'];
const DAY_MS = 86_400_000n;
/** The range of timestamps that have a natural form, in epoch milliseconds: the years 0000 to 9999. */
const [FIRST_MS, END_MS] = [-62_167_219_200_000, 253_402_300_800_000];
const DATE_TIME = new RegExp(
  String.raw`^\d{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12]\d|3[01])[T ](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d` +
    String.raw`(?:\.\d{1,9})?(?:Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)?$`,
);
const SECONDS_END = 'YYYY-MM-DDThh:mm:ss'.length;
/** The calendar repeats after 400 years. `Date.UTC` takes a year below 100 for one of the 20th century. */
const CYCLE = { years: 400, ms: 146_097 * 86_400_000 };
const UNITS_PER_SECOND = Array.from({ length: 10 }, (_, digits) => 10 ** digits);
const TWO_DIGITS = Array.from({ length: 100 }, (_, value) => String(value).padStart(2, '0'));
/** A number holds every integer of this size. */
const SAFE = { bytes: 6, digits: 14 };

const UUID: LogicalType = {
  expected: 'a UUID',
  type: { kind: 'uuid' },
  format: (bytes) => `"${formatUuid(bytes as Buffer)}"`,
  parse: (input) =>
    typeof input === 'string' && isUuid(input)
      ? Buffer.from(input.replaceAll('-', ''), 'hex')
      : undefined,
};

/** Three unsigned 32-bit integers in little-endian order. */
const DURATION: LogicalType = {
  expected: 'a duration such as {"months": 0, "days": 1, "milliseconds": 0}',
  type: ANY,
  format: (bytes) =>
    `{${DURATION_UNITS.map((unit, at) => `"${unit}":${(bytes as Buffer).readUInt32LE(4 * at)}`)}}`,
  parse(input) {
    if (!isInputObject(input) || input.size !== DURATION_UNITS.length) return undefined;
    const bytes = Buffer.alloc(DURATION_BYTES);
    for (const [at, unit] of DURATION_UNITS.entries()) {
      const count = inputNode(input.get(unit), unit);
      if (!(count instanceof JsonNumber) || count.value >>> 0 !== count.value) return undefined;
      bytes.writeUInt32LE(count.value, 4 * at);
    }
    return bytes;
  },
};

/** A decimal whose values have their own scales: the unscaled value as `bytes`, and then the scale as an `int`. */
const BIG_DECIMAL: LogicalType = {
  expected: `a decimal of up to ${DECIMAL_DIGITS_MAX} digits`,
  type: { kind: 'decimal', scale: 0 },
  format(value) {
    const from = new DataReader(value as Buffer);
    const unscaled = from.sized();
    const scale = Number(from.zigzag());
    return Math.abs(scale) > DECIMAL_DIGITS_MAX ? null : formatDecimal(unscaled, scale);
  },
  parse(input) {
    const parts = decimalParts(input);
    if (parts === undefined || Math.abs(parts.scale) > DECIMAL_DIGITS_MAX) return undefined;
    const bytes = decimalBytes(parts, DECIMAL_DIGITS_MAX, parts.scale, null);
    if (bytes === undefined) return undefined;
    const out = new ByteWriter();
    out.sized(bytes);
    out.zigzag(parts.scale);
    return out.toBuffer();
  },
};

/** The specification treats an invalid decimal type as plain bytes. Its user expects a decimal, so numbers are refused. */
const INVALID_DECIMAL: LogicalType = {
  expected: `bytes, because the decimal type needs a precision from its scale to ${DECIMAL_DIGITS_MAX}`,
  type: ANY,
  format: () => null,
  parse: (input) => (typeof input === 'string' && !/\d[.,]\d/.test(input) ? input : undefined),
};

/**
 * An instant names a day only at midnight UTC, which is how `new Date('2026-01-31')` and Kafka Connect represent one.
 * The local midnight of `new Date(2026, 0, 31)` is on January 30 in UTC, in every zone east of Greenwich.
 */
const DATE = temporal({
  expected: 'a date such as "2026-01-31"',
  type: { kind: 'date' },
  instantProblem:
    ', whose day depends on the time zone: pass the day as a string, or a Date at midnight UTC',
  format: (days) => formatDay(Number(days)),
  // A `Date` that has passed through JSON, as on its way to a hosted broker, is a string that ends in Z.
  parse: (text) =>
    wholeDays(parseDateTime(text.endsWith('Z') ? text : `${text}T00:00:00Z`, 3, true)),
  fromEpochMs: wholeDays,
});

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

const logicalTypes: WeakMap<AvroDefinition, LogicalType | null> = new WeakMap();

/**
 * Returns the converter for a type's logical type. Returns null if the type has no logical type, or an unknown one,
 * which the specification says to ignore. A UUID that is a `string` needs no converter.
 */
export function logicalTypeOf(type: AvroDefinition): LogicalType | null {
  if (type.kind === 'union' || type.properties.size === 0) return null;
  let logical = logicalTypes.get(type);
  if (logical === undefined) {
    logical = findLogicalType(type);
    logicalTypes.set(type, logical);
  }
  return logical;
}

function findLogicalType(type: Exclude<AvroDefinition, { kind: 'union' }>): LogicalType | null {
  const name = type.properties.get('logicalType');
  if (typeof name !== 'string') return null;
  const sizeBytes = type.kind === 'fixed' ? type.sizeBytes : null;
  if (name === 'uuid') return sizeBytes === UUID_BYTES ? UUID : null;
  if (name === 'duration') return sizeBytes === DURATION_BYTES ? DURATION : null;
  if (name === 'big-decimal') return type.kind === 'bytes' ? BIG_DECIMAL : null;
  if (name !== 'decimal') return TEMPORAL_TYPES.get(`${type.kind} ${name}`) ?? null;
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return null;
  const [precision, scale] = ['precision', 'scale'].map((key) => {
    const value = type.properties.get(key) ?? new JsonNumber('0');
    return value instanceof JsonNumber && Number.isInteger(value.value) ? value.value : -1;
  }) as [number, number];
  const isValid =
    precision > 0 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 && scale <= precision;
  if (!isValid || (sizeBytes ?? 0) > DECIMAL_BYTES_MAX) return INVALID_DECIMAL;
  return {
    expected: `a decimal with precision ${precision} and scale ${scale}`,
    type: { kind: 'decimal', scale },
    format: (bytes) => formatDecimal(bytes as Buffer, scale),
    parse(input) {
      const parts = decimalParts(input);
      return parts && decimalBytes(parts, precision, scale, sizeBytes);
    },
    isMistakenText: (encoded) =>
      DECIMAL.test(encoded) &&
      (formatDecimal(Buffer.from(encoded, 'latin1'), 0)?.length ?? Infinity) > precision,
    spellsValue: (encoded) => DECIMAL.test(encoded),
  };
}

/** Formats a decimal from the bytes of its unscaled value, which are in big-endian two's complement. */
function formatDecimal(bytes: Buffer, scale: number): string | null {
  if (bytes.length === 0 || bytes.length > DECIMAL_BYTES_MAX) return null;
  const unscaled =
    bytes.length <= SAFE.bytes
      ? bytes.readIntBE(0, bytes.length)
      : BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`));
  if (scale <= 0) return scale === 0 ? String(unscaled) : `${unscaled}e${-scale}`;
  const digits = String(unscaled < 0 ? -unscaled : unscaled).padStart(scale + 1, '0');
  return `${unscaled < 0 ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/** A decimal as it is written. `digits` has no leading zeros, and `scale` of them follow the decimal point. */
type DecimalParts = { readonly sign: string; readonly digits: string; readonly scale: number };

function decimalParts(input: InputNode): DecimalParts | undefined {
  const text = input instanceof JsonNumber ? input.text : input;
  const found = typeof text === 'string' ? DECIMAL.exec(text) : null;
  if (found === null) return undefined;
  const [, sign = '', whole, fraction = '', exponent = '0'] = found;
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  return { sign, digits, scale: fraction.length - Number(exponent) };
}

/** Returns the bytes of the unscaled value, or undefined if it would have to be rounded or has too many digits. */
function decimalBytes(
  { sign, digits, scale: givenScale }: DecimalParts,
  precision: number,
  scale: number,
  fixedBytes: number | null,
): Buffer | undefined {
  const length = digits === '' ? 1 : digits.length + scale - givenScale;
  if (length < 1 || length > precision || /[1-9]/.test(digits.slice(length))) return undefined;
  const text = `${sign}${digits.slice(0, length).padEnd(length, '0')}`;
  if (length <= SAFE.digits && fixedBytes === null) {
    const value = Number(text);
    let size = 1;
    for (let limit = 0x80; value >= limit || value < -limit; limit *= 0x100) size++;
    const bytes = Buffer.allocUnsafe(size);
    bytes.writeIntBE(value, 0, bytes.length);
    return bytes;
  }
  const unscaled = BigInt(text);
  let size = fixedBytes ?? 1;
  while (BigInt.asIntN(size * 8, unscaled) !== unscaled) size++;
  if (size > (fixedBytes ?? size)) return undefined;
  return Buffer.from(
    BigInt.asUintN(size * 8, unscaled)
      .toString(16)
      .padStart(size * 2, '0'),
    'hex',
  );
}

type Temporal = Pick<LogicalType, 'expected' | 'type' | 'instantProblem'> & {
  format(value: number | bigint): string | undefined;
  parse(text: string): bigint | undefined;
  /** Converts a `Date`. It is absent if the result would depend on a time zone. */
  readonly fromEpochMs?: (ms: bigint) => bigint | undefined;
};

function temporal({ format, parse, fromEpochMs, ...described }: Temporal): LogicalType {
  return {
    ...described,
    format(value) {
      const text = format(value as number | bigint);
      return text === undefined ? null : `"${text}"`;
    },
    parse(input) {
      if (input instanceof JsonNumber) return input;
      if (typeof input === 'string') return parse(input);
      return input instanceof InputDate ? fromEpochMs?.(BigInt(Date.parse(input.text))) : undefined;
    },
  };
}

function wholeDays(ms: bigint | undefined): bigint | undefined {
  return ms === undefined || ms % DAY_MS !== 0n ? undefined : ms / DAY_MS;
}

/** Returns whether the input is a point in time: a `Date`, or a valid ISO 8601 time with a zone. */
export function isInstant(input: InputNode): boolean {
  return (
    input instanceof InputDate ||
    (typeof input === 'string' && parseDateTime(input, 9, true) !== undefined)
  );
}

function timeOfDay(digits: number): LogicalType {
  const start = '1970-01-01T';
  return temporal({
    expected: `a time such as "23:59:00.${'0'.repeat(digits)}"`,
    type: { kind: 'time' },
    instantProblem: ', whose time of day depends on the time zone',
    format(value) {
      const text = formatDateTime(value, digits);
      return text?.startsWith(start) ? text.slice(start.length) : undefined;
    },
    parse: (text) => parseDateTime(`${start}${text}`, digits, false),
  });
}

function timestamp(digits: number, hasZone: boolean): LogicalType {
  const zone = hasZone ? 'Z' : '';
  return temporal({
    expected: `a timestamp such as "2026-01-31T23:59:00.${'0'.repeat(digits)}${zone}"`,
    type: { kind: 'timestamp', epochDigits: digits, isLocal: !hasZone },
    format: (value) => formatDateTime(value, digits)?.concat(zone),
    parse: (text) => parseDateTime(text, digits, hasZone),
    ...(hasZone
      ? { fromEpochMs: (ms: bigint) => ms * 10n ** BigInt(digits - 3) }
      : { instantProblem: ', whose local time depends on the time zone' }),
  });
}

/**
 * Formats a time since the epoch as ISO 8601 without a zone. `value` is in milliseconds, microseconds or nanoseconds,
 * for `digits` 3, 6 or 9. The width is fixed, so that the texts sort in time order. Returns undefined outside the years
 * 0000 to 9999.
 */
export function formatDateTime(value: number | bigint, digits: number): string | undefined {
  const unit = UNITS_PER_SECOND[digits]!;
  const rest = typeof value === 'number' ? value % unit : Number(value % BigInt(unit));
  const whole = typeof value === 'number' ? (value - rest) / unit : Number(value / BigInt(unit));
  const seconds = rest < 0 ? whole - 1 : whole;
  const days = Math.floor(seconds / 86_400);
  const day = formatDay(days);
  if (day === undefined) return undefined;
  const time = (seconds - days * 86_400) | 0;
  const clock = `${TWO_DIGITS[(time / 3600) | 0]}:${TWO_DIGITS[((time / 60) | 0) % 60]}:${TWO_DIGITS[time % 60]}`;
  return `${day}T${clock}.${String(rest < 0 ? rest + unit : rest).padStart(digits, '0')}`;
}

function formatDay(days: number): string | undefined {
  const ms = days * 86_400_000;
  if (ms < FIRST_MS || ms >= END_MS) return undefined;
  const date = new Date(ms);
  const year = String(date.getUTCFullYear()).padStart(4, '0');
  return `${year}-${TWO_DIGITS[date.getUTCMonth() + 1]}-${TWO_DIGITS[date.getUTCDate()]}`;
}

/**
 * Parses an ISO 8601 date and time, and returns the time since the epoch in milliseconds, microseconds or nanoseconds,
 * for `digits` 3, 6 or 9. Returns undefined if the text is invalid or is more precise than that unit.
 */
export function parseDateTime(text: string, digits: number, hasZone: boolean): bigint | undefined {
  if (!DATE_TIME.test(text)) return undefined;
  const at = (start: number, end = start + 2): number => {
    let value = 0;
    for (let index = start; index < end; index++)
      value = value * 10 + text.charCodeAt(index) - 0x30;
    return value;
  };
  const sign = text.length > SECONDS_END ? text[text.length - 6] : '';
  const hasOffset = sign === '+' || sign === '-';
  const end = text.length - (hasOffset ? 6 : text.endsWith('Z') ? 1 : 0);
  const fractionEnd = Math.min(end, SECONDS_END + 1 + digits);
  if (hasZone !== end < text.length || at(fractionEnd, end) !== 0) return undefined;
  const year = at(0, 4) + CYCLE.years;
  const dayMs = Date.UTC(year, at(5) - 1, at(8));
  // `Date` turns February 30 into a day in March.
  if (at(8) > 28 && dayMs >= Date.UTC(year, at(5), 1)) return undefined;
  const offset = hasOffset ? (at(end + 1) * 60 + at(end + 4)) * (sign === '-' ? -60 : 60) : 0;
  const seconds = (dayMs - CYCLE.ms) / 1000 + at(11) * 3600 + at(14) * 60 + at(17) - offset;
  const fractionDigits = Math.max(0, fractionEnd - SECONDS_END - 1);
  const fraction = at(SECONDS_END + 1, fractionEnd) * UNITS_PER_SECOND[digits - fractionDigits]!;
  return BigInt(seconds) * BigInt(UNITS_PER_SECOND[digits]!) + BigInt(fraction);
}
