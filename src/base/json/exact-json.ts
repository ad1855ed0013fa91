/**
 * Converts between JSON text and JavaScript values without losing digits. `JSON.parse` rounds a 64-bit id, and
 * `JSON.stringify` rejects a `bigint`. Node 20 has neither `JSON.rawJSON` nor the source text in a reviver.
 */
import type { JsonNumber } from './lossless-json.ts';
import { parsePlainJson } from './plain-json.ts';

/** JSON text that `stringifyExactly` writes as it is, if it is the whole value. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Replacer = (name: string, value: unknown) => unknown;

/**
 * Matches text that may contain a number that a double cannot hold: over 15 digits, or a large exponent. The repetition
 * is written out, which lets V8 skip ahead. With `{16}`, the pattern takes as long as `JSON.parse`.
 */
export const LONG_NUMBER: RegExp = new RegExp(`${'[\\d.]'.repeat(16)}|\\d[eE][+-]?\\d{3}`);
/** Matches text that may contain an integer outside the safe range. */
const LONG_INTEGER = /(?<![\d."])\d{16,}(?![\d."eE])/;
const LONG_INTEGER_DIGITS_MIN = 16;
const INTEGER = /^-?\d+$/;
/** The maximum argument of `Number.prototype.toPrecision`. */
const PRECISION_MAX = 100;

/**
 * Returns whether the text may contain an integer outside the safe range. Such an integer covers one of every sixteen
 * characters, so most text needs only those read. The pattern alone takes a third as long as `JSON.parse`.
 */
export function mayHaveLongInteger(text: string): boolean {
  for (let at = 0; at < text.length; at += LONG_INTEGER_DIGITS_MIN) {
    if (!isDigitAt(text, at)) continue;
    let start = at;
    let end = at + 1;
    while (start > 0 && isDigitAt(text, start - 1)) start--;
    while (end < text.length && isDigitAt(text, end)) end++;
    if (end - start >= LONG_INTEGER_DIGITS_MIN) return LONG_INTEGER.test(text);
  }
  return false;
}

function isDigitAt(text: string, at: number): boolean {
  const code = text.charCodeAt(at);
  return code >= 0x30 && code <= 0x39;
}

/**
 * Parses JSON text. An integer outside the safe range becomes a `bigint`, and any other number that a double would
 * round becomes a string with all its digits.
 *
 * @throws If the text is not valid JSON.
 */
export function parseExactly(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!LONG_NUMBER.test(text)) return rounded;
  return parsePlainJson(text, (number) =>
    INTEGER.test(number.text) || isPrintedDouble(number) ? integerOrDouble(number) : number.text,
  );
}

/**
 * Parses JSON text. An integer outside the safe range becomes a `bigint`, and a fraction becomes the nearest double.
 *
 * @throws If the text is not valid JSON.
 */
export function parseWithBigInts(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  return mayHaveLongInteger(text) ? parsePlainJson(text, integerOrDouble) : rounded;
}

/**
 * Like `parseWithBigInts`, but an integer stays a number if it is written exactly as `JSON.stringify` writes that number.
 *
 * @throws If the text is not valid JSON.
 */
export function parsePreferringNumbers(text: string): unknown {
  const rounded: unknown = JSON.parse(text);
  if (!mayHaveLongInteger(text)) return rounded;
  return parsePlainJson(text, (number) =>
    String(number.value) === number.text ? number.value : integerOrDouble(number),
  );
}

/** Like `JSON.stringify`, but writes a `bigint` as a number. */
export function stringifyExactly(value: unknown, replacer?: Replacer): string {
  if (value instanceof JsonText) return value.text;
  try {
    return JSON.stringify(value, replacer);
  } catch {
    // If a `bigint` was not the cause, the second attempt throws the same error.
    return stringifyNumbers(value, bigIntText, replacer);
  }
}

/**
 * Like `stringifyExactly`, but writes a number outside the safe range with an exponent, so that `parseWithBigInts`
 * returns it as a number again.
 */
export function stringifyKeepingTypes(value: unknown): string {
  const text = stringifyExactly(value);
  if (!mayHaveLongInteger(text)) return text;
  return stringifyNumbers(value, (member) =>
    Number.isInteger(member) && !Number.isSafeInteger(member)
      ? (member as number).toExponential()
      : bigIntText(member),
  );
}

function bigIntText(value: unknown): string | null {
  return typeof value === 'bigint' ? String(value) : null;
}

/** Stringifies a value in which `textOf` chooses the text of some numbers. */
function stringifyNumbers(
  value: unknown,
  textOf: (member: unknown) => string | null,
  replacer: Replacer = (_name, member) => member,
): string {
  // Each number is written as a placeholder string first. A longer one is tried if the data contains the placeholder.
  for (let placeholder = '\0#'; ; placeholder += placeholder) {
    const texts: string[] = [];
    const json = JSON.stringify(value, (name, member: unknown) => {
      const text = textOf(member);
      if (text === null) return replacer(name, member);
      texts.push(text);
      return placeholder;
    });
    const parts = json.split(JSON.stringify(placeholder));
    if (parts.length === texts.length + 1) {
      return parts.map((part, at) => part + (texts[at] ?? '')).join('');
    }
  }
}

function integerOrDouble(number: JsonNumber): number | bigint {
  const { text, value } = number;
  if (Number.isSafeInteger(value) || !INTEGER.test(text)) return value;
  // Every large 64-bit integer is a bigint, even if a double can hold it, so that the type of an id is predictable.
  return Math.abs(value) > 2 ** 64 && isPrintedDouble(number) ? value : BigInt(text);
}

/** Returns whether printing the nearest double yields the number's digits, as for 0.1 and for C's 0.10000000000000001. */
export function isPrintedDouble({ text, value }: JsonNumber): boolean {
  const digits = significantDigits(text);
  if (digits === significantDigits(String(value))) return true;
  if (digits.length > PRECISION_MAX) return false;
  if (digits === significantDigits(value.toPrecision(digits.length))) return true;
  // C rounds a tie to the even digit, and `toPrecision` rounds it up.
  return `${digits}5` === significantDigits(value.toPrecision(PRECISION_MAX));
}

export function significantDigits(text: string): string {
  const digits = text.replace(/[eE].*|[-.]/g, '').replace(/^0+/, '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  return digits.slice(0, end);
}
