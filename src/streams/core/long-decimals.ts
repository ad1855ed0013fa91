/**
 * Carries the decimals of JSON that a `number` cannot hold, such as `1.000000000000000001`, through a topology.
 *
 * Such a member of a decoded value is an accessor property, a guard. Codecs write its digits back, so a value that passes
 * unchanged stays exact. A callback that reads the member gets a `RoundingError` instead of a wrong number, so the types
 * of an application need no second kind of number.
 */
import { significantDigits } from '../../base/json/exact-json.ts';
import { JsonNumber } from '../../base/json/lossless-json.ts';
import { excerpt } from '../../base/text/excerpt.ts';

type Members = Record<string, unknown>;

/**
 * Printers such as Grisu2 write a double with up to 17 digits that are not always the nearest ones. A decimal of that
 * length may therefore be a double, and its guard returns it.
 */
const DOUBLE_DIGITS_MAX = 17;
const NORMAL_DOUBLE_MIN = 2 ** -1022;

export class RoundingError extends RangeError {
  constructor({ text, value }: JsonNumber) {
    super(
      `a number cannot hold the decimal ${excerpt(text)}, which would become ${value}: ` +
        "send it as a string, or give the codec the option longDecimals: 'round'",
    );
  }
}

const decimalByGetter: WeakMap<object, JsonNumber> = new WeakMap();
const guardedValues: WeakSet<object> = new WeakSet();

/** Replaces each `JsonNumber` in a value with a guard, in place. Returns the value. */
export function guardDecimals(value: unknown): unknown {
  if (value instanceof JsonNumber) return readDecimal(value);
  if (!isContainer(value)) return value;
  for (const [name, member] of Object.entries(value)) {
    if (member instanceof JsonNumber) guard(value, name, member);
    else guardDecimals(member);
  }
  guardedValues.add(value);
  return value;
}

/**
 * Returns `plain(value)`, or `exact(value)` if the value has guards. A callback may have moved them into a new object,
 * where only their error shows them.
 */
export function unlessGuarded<Result>(
  value: unknown,
  plain: (value: unknown) => Result,
  exact: (value: unknown) => Result,
): Result {
  if (guardedValues.has(value as object)) return exact(value);
  try {
    return plain(value);
  } catch (error) {
    if (error instanceof RoundingError) return exact(value);
    throw error;
  }
}

/** Copies the arrays and plain objects of a value, with the result of `convert` for each guard, and of `copy` for the rest. */
export function mapDecimals(
  value: unknown,
  convert: (decimal: JsonNumber) => unknown,
  copy: (member: unknown) => unknown = (member) => member,
): unknown {
  if (!isContainer(value)) return copy(value);
  const entries = Object.keys(value).map((name): [string, unknown] => {
    const decimal = decimalByGetter.get(Object.getOwnPropertyDescriptor(value, name)!.get!);
    return [name, decimal ? convert(decimal) : mapDecimals(value[name], convert, copy)];
  });
  const members = Object.fromEntries(entries);
  return Array.isArray(value) ? Object.assign(new Array(value.length), members) : members;
}

/** Throws the `RoundingError` of the first guard in a value that cannot be read. */
export function requireReadable(value: unknown): void {
  mapDecimals(value, readDecimal);
}

/**
 * Returns the result of a function that only judges a value, such as a predicate or a schema. It is called with a number
 * just below each guarded decimal, and with one just above. If the results agree, the missing digits do not matter.
 * Where the function has returned a decimal unchanged, the result has its guard again.
 *
 * @param otherwise Returns the result if the missing digits matter.
 */
export function atBounds(
  value: unknown,
  judge: (value: unknown) => unknown,
  otherwise: () => unknown,
): unknown {
  const decimalByLow = new Map<number, JsonNumber>();
  const lowOf = (decimal: JsonNumber): number => {
    const low = boundOf(decimal, -1);
    // The function could not tell two decimals with the same bounds apart.
    const isDistinct = (decimalByLow.get(low) ?? decimal).text === decimal.text;
    if (!isDistinct || !Number.isFinite(low)) throw new RoundingError(decimal);
    decimalByLow.set(low, decimal);
    return low;
  };
  try {
    const low = judge(mapDecimals(value, lowOf));
    const high = judge(mapDecimals(value, (decimal) => boundOf(decimal, 1)));
    return guardDecimals(commonResult(low, high, decimalByLow));
  } catch {
    return otherwise();
  }
}

function commonResult(low: unknown, high: unknown, decimalByLow: Map<number, JsonNumber>): unknown {
  if (Object.is(low, high)) return low;
  if (low instanceof Date && high instanceof Date && low.getTime() === high.getTime()) return low;
  const decimal = decimalByLow.get(low as number);
  if (decimal !== undefined && high === boundOf(decimal, 1)) return decimal;
  const hasSameNames =
    isContainer(low) && isContainer(high) && `${Object.keys(low)}` === `${Object.keys(high)}`;
  if (!hasSameNames) throw new RangeError('the result depends on the missing digits');
  for (const name of Object.keys(low)) {
    const member = commonResult(low[name], high[name], decimalByLow);
    if (!Object.is(member, low[name])) low[name] = member;
  }
  return low;
}

function boundOf({ value }: JsonNumber, side: -1 | 1): number {
  return value + side * Math.max(Math.abs(value) * Number.EPSILON, Number.MIN_VALUE);
}

function guard(holder: Members, name: string, decimal: JsonNumber): void {
  const get = (): number => readDecimal(decimal);
  const set = (value: unknown): unknown =>
    Object.defineProperty(holder, name, { value, writable: true });
  decimalByGetter.set(get, decimal);
  Object.defineProperty(holder, name, { get, set });
}

function readDecimal(decimal: JsonNumber): number {
  const { text, value } = decimal;
  const isInRange = Number.isFinite(value) && Math.abs(value) >= NORMAL_DOUBLE_MIN;
  if (isInRange && significantDigits(text).length <= DOUBLE_DIGITS_MAX) return value;
  throw new RoundingError(decimal);
}

/** Detects a plain object by the length of its prototype chain, which also works across realms, as in Jest. */
function isContainer(value: unknown): value is Members {
  if (typeof value !== 'object' || value === null) return false;
  const prototype = Object.getPrototypeOf(value);
  return Array.isArray(value) || (prototype !== null && Object.getPrototypeOf(prototype) === null);
}
