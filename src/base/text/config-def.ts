/**
 * The value types, validators and messages of Kafka's `ConfigDef`, shared by broker configs and Connect settings.
 * The messages match Kafka's exactly, because clients see them in responses.
 */
import { javaNumberText, parseJavaDouble } from './java-number.ts';
import { javaTrim } from './java-trim.ts';

type ScalarType = 'BOOLEAN' | keyof typeof INTEGER_BITS | 'DOUBLE';

const INTEGER_BITS = { SHORT: 16, INT: 32, LONG: 64 } as const;

export const EMPTY_STRING_REASON = 'String must be non-empty';

/**
 * Parses trimmed text, or returns undefined if it is not of the type. The result's `text` is the value as Kafka prints
 * it. A `LONG` above 2^53 is rounded to the nearest number, but its `text` stays exact.
 */
export function parseScalar(
  type: ScalarType,
  text: string,
): { readonly value: boolean | number; readonly text: string } | undefined {
  if (type === 'BOOLEAN') {
    const lower = text.toLowerCase();
    return lower === 'true' || lower === 'false'
      ? { value: lower === 'true', text: lower }
      : undefined;
  }
  if (type === 'DOUBLE') {
    const value = parseJavaDouble(text);
    return value === undefined ? undefined : { value, text: javaNumberText(value) };
  }
  if (!/^[+-]?\d{1,64}$/.test(text)) return undefined;
  const whole = BigInt(text);
  if (BigInt.asIntN(INTEGER_BITS[type], whole) !== whole) return undefined;
  return { value: Number(whole), text: String(whole) };
}

/**
 * Splits a list at commas and trims each entry. Kafka's regular expression for this takes quadratic time on a long run
 * of spaces, which a client could send.
 */
export function parseList(text: string): string[] {
  return text === '' ? [] : text.split(',').map(javaTrim);
}

/** Returns Kafka's message for an invalid value. */
export function invalidValue(name: string, value: string | null, reason: string): string {
  return `Invalid value ${value} for configuration ${name}: ${reason}`;
}

/** Returns the reason for a value that `parseScalar` rejects. */
export function typeReason(type: string): string {
  return type === 'BOOLEAN'
    ? 'Expected value to be either true or false'
    : `Not a number of type ${type}`;
}

/** Returns why a number is outside an inclusive range, or undefined. The bounds are printed as they are given. */
export function rangeReason(
  value: number,
  min: number | string,
  max: number | string = Infinity,
): string | undefined {
  if (value < Number(min)) return `Value must be at least ${min}`;
  return value > Number(max) ? `Value must be no more than ${max}` : undefined;
}

/** Returns the reason for a string that is not one of the choices. */
export function choiceReason(choices: readonly string[], ignoreCase: boolean): string {
  return `String must be one of${ignoreCase ? ' (case insensitive)' : ''}: ${choices.join(', ')}`;
}
