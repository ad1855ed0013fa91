/** Parses and writes JSON whose decimals a `number` cannot hold. `core/long-decimals.ts` describes their guards. */
import { isPrintedDouble, LONG_NUMBER } from '../../base/json/exact-json.ts';
import { JsonNumber } from '../../base/json/lossless-json.ts';
import { parsePlainJson } from '../../base/json/plain-json.ts';
import { guardDecimals, mapDecimals, unlessGuarded } from '../core/long-decimals.ts';

export type Parse = (source: string) => unknown;

/** Matches the numbers with a fraction or an exponent, and some text in strings. */
const DECIMALS = /(?<![\w."+-])-?\d+(?:\.\d+(?:[eE][+-]?\d+)?|[eE][+-]?\d+)/g;
const INTEGER = /^-?\d+$/;

/** Returns a parser that guards long decimals, and leaves all other text, and each integer, to `parse`. */
export function guardingDecimals(parse: Parse): Parse {
  return (source) => withGuards(parse(source), source, parse);
}

/** Returns `rounded`, which `parse` has made of `source`, or if that has long decimals, the value with their guards. */
export function withGuards(rounded: unknown, source: string, parse: Parse): unknown {
  const decimals = LONG_NUMBER.test(source) ? source.match(DECIMALS) : null;
  if (!decimals?.some((text) => isLongDecimal(new JsonNumber(text)))) return rounded;
  return guardDecimals(
    parsePlainJson(source, (number) => (isLongDecimal(number) ? number : parse(number.text))),
  );
}

function isLongDecimal(number: JsonNumber): boolean {
  const { text, value } = number;
  return String(value) !== text && !INTEGER.test(text) && !isPrintedDouble(number);
}

/**
 * Returns a writer that gives each guarded decimal its digits.
 *
 * @param mark Begins the JSON of a value with guards.
 * @param writeGuarded Writes such a value, in which a string stands for each decimal.
 */
export function keepingDecimals(
  write: (value: unknown) => string,
  mark = '',
  writeGuarded: (value: unknown) => string = write,
): (value: unknown) => string {
  const exact = (value: unknown): string => {
    // No text of the value can contain a fresh UUID.
    const tag = crypto.randomUUID();
    const source = writeGuarded(mapDecimals(value, ({ text }) => tag + text));
    return mark + source.replace(new RegExp(`"${tag}([^"]+)"`, 'g'), '$1');
  };
  return (value) => unlessGuarded(value, write, exact);
}
