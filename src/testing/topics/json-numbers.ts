/**
 * Converts between JSON text and JavaScript values without losing digits. `JSON.parse` rounds a 64-bit id, and
 * `JSON.stringify` rejects a `bigint`. Node 20 has neither `JSON.rawJSON` nor the source text in a reviver.
 */
import type { JsonNumber } from '../../base/json/lossless-json.ts';
import { parsePlainJson } from '../../base/json/plain-json.ts';

/** JSON text that is written as it is. The HTTP API uses it to store a value with the digits of the request. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Matches text that may contain a number that a double cannot hold: over 15 digits, or a large exponent. */
const LONG_NUMBER = /[\d.]{16}|\d[eE][+-]?\d{3}/;
const INTEGER = /^-?\d+$/;
/** The maximum argument of `Number.prototype.toPrecision`. */
const PRECISION_MAX = 100;

/**
 * Parses JSON text. An integer outside the safe range becomes a `bigint`, and any other number that a double would
 * round becomes a string with all its digits.
 *
 * @throws If the text is not valid JSON.
 */
export function parseExactly(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  return LONG_NUMBER.test(text) ? parsePlainJson(text, exactNumber) : rounded;
}

/** Like `JSON.stringify`, but writes a `bigint` as a number. */
export function stringifyExactly(value: unknown): string {
  if (value instanceof JsonText) return value.text;
  let marker: string | null = null;
  const text = JSON.stringify(value, (_name, member: unknown) => {
    if (typeof member !== 'bigint') return member;
    marker ??= crypto.randomUUID();
    return `${marker}${member}`;
  });
  return marker === null ? text : text.replace(new RegExp(`"${marker}(-?\\d+)"`, 'g'), '$1');
}

function exactNumber({ text, value }: JsonNumber): number | bigint | string {
  if (!INTEGER.test(text)) return isPrintedDouble(text, value) ? value : text;
  if (Number.isSafeInteger(value)) return value;
  // Every large 64-bit integer is a bigint, even if a double can hold it, so that the type of an id is predictable.
  return Math.abs(value) > 2 ** 64 && isPrintedDouble(text, value) ? value : BigInt(text);
}

/** Returns whether printing `value` yields the digits of `text`, as for 0.1 and for C's 0.10000000000000001. */
function isPrintedDouble(text: string, value: number): boolean {
  const digits = significantDigits(text);
  if (digits === significantDigits(String(value))) return true;
  if (digits.length > PRECISION_MAX) return false;
  return digits === significantDigits(value.toPrecision(digits.length));
}

function significantDigits(text: string): string {
  const digits = text.replace(/[eE].*|[-.]/g, '').replace(/^0+/, '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  return digits.slice(0, end);
}
