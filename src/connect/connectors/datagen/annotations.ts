/** Generates primitive values as the `arg.properties` of an Avro type direct, in the notation of Avro Random Generator. */
import RandExp from 'randexp';
import type { Prng } from '../../../base/prng.ts';
import { fixLength, spanOf, type Token } from './regex-lengths.ts';

/** `iteration` is the number of records that the task has generated before this one. */
export type ValueGenerator<Result> = (random: Prng, iteration: number) => Result;
/** `lengthMax` is the greatest length that the generator can give. */
export type Bounded<Result> = ValueGenerator<Result> & { readonly lengthMax: number };
export type Annotations = Readonly<Record<string, unknown>>;
export type NumberType = 'int' | 'long' | 'float' | 'double';

type Bounds = { readonly min: number; readonly max: number };

/** The limit for the length of a string, array or map. */
const LENGTH_MAX = 100_000;
const DEFAULT_LENGTH: Bounds = { min: 8, max: 16 };
/** How often `*` and `+` repeat at most. */
const OPEN_REPETITIONS = 16;
const COUNTER_DIGITS = 17;
const LIMITS: { readonly [type in NumberType]: Bounds } = {
  int: { min: -(2 ** 31), max: 2 ** 31 },
  long: { min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER },
  float: { min: 0, max: 1 },
  double: { min: 0, max: 1 },
};

export function numbers(
  type: NumberType,
  { range, iteration }: Annotations,
): ValueGenerator<number> {
  const isInteger = type === 'int' || type === 'long';
  const limits = LIMITS[type];
  if (iteration !== undefined) return counter(iteration, type);
  const { min, max } = boundsOf('range', range ?? {}, limits);
  if (!isInteger) return (random) => min + fraction(random) * (max - min);
  if (!Number.isInteger(min) || !Number.isInteger(max) || min < limits.min || max > limits.max) {
    throw new RangeError(`range must have integers from ${limits.min} to ${limits.max}`);
  }
  return (random) => Math.min(Math.floor(min + fraction(random) * (max - min)), max - 1);
}

export function booleans({ odds = 0.5 }: Annotations): ValueGenerator<boolean> {
  if (typeof odds !== 'number' || odds < 0 || odds > 1)
    throw new RangeError('odds must be a number from 0 to 1');
  return (random) => random.chance(odds);
}

export function strings(annotations: Annotations): Bounded<string> {
  const { regex, iteration, prefix = '', suffix = '' } = annotations;
  const core =
    iteration !== undefined
      ? bounded(COUNTER_DIGITS, counter(iteration, 'long'))
      : regex !== undefined
        ? matches(regex, annotations['length'])
        : letters(annotations);
  const lengthMax = `${prefix}${suffix}`.length + core.lengthMax;
  return bounded(lengthMax, (random, at) => `${prefix}${core(random, at)}${suffix}`);
}

/** Generates the length of a string, array or map. */
export function lengths({ length = DEFAULT_LENGTH }: Annotations): Bounded<number> {
  const { min, max } = lengthBounds(length);
  return bounded(max - 1, (random) => min + random.below(max - min));
}

function lengthBounds(length: unknown): Bounds {
  const given = typeof length === 'number' ? { min: length, max: length + 1 } : length;
  const { min, max } = boundsOf('length', given, { min: 0, max: DEFAULT_LENGTH.max });
  if (!Number.isInteger(min) || min < 0 || max > LENGTH_MAX + 1) {
    throw new RangeError(`length must be an integer from 0 to ${LENGTH_MAX}`);
  }
  return { min, max };
}

/** Generates the unscaled values of a decimal. */
export function decimals(
  { range }: Annotations,
  precision: number,
  scale: number,
): ValueGenerator<bigint> {
  const limit = Math.min(10 ** precision, Number.MAX_SAFE_INTEGER);
  const unit = 10 ** scale;
  const bounds = boundsOf('range', range ?? {}, { min: (1 - limit) / unit, max: limit / unit });
  const [min, max] = [Math.round(bounds.min * unit), Math.round(bounds.max * unit)];
  if (!(min > -limit && min < max && max <= limit))
    throw new RangeError(
      `range does not fit a decimal with precision ${precision} and scale ${scale}`,
    );
  return (random) => BigInt(Math.min(Math.floor(min + fraction(random) * (max - min)), max - 1));
}

function bounded<Result>(lengthMax: number, generate: ValueGenerator<Result>): Bounded<Result> {
  return Object.assign(generate, { lengthMax });
}

/** Returns a number from 0 up to, but not including, 1. */
export function fraction(random: Prng): number {
  return (random.uint32() * 2 ** 21 + (random.uint32() >>> 11)) / 2 ** 53;
}

/** Counts from `initial` or `start` in steps, and wraps around to `start` at `restart`. */
function counter(iteration: unknown, type: NumberType): ValueGenerator<number> {
  const { start, restart, step: givenStep, initial = start } = numberFields('iteration', iteration);
  if (start === undefined) throw new RangeError('iteration needs a start');
  const step = givenStep ?? (restart !== undefined && restart < start ? -1 : 1);
  const isFloat = type === 'float' || type === 'double';
  const limits = LIMITS[isFloat ? 'long' : type];
  const span = (restart ?? (step > 0 ? limits.max : limits.min)) - start;
  if (!(span * step > 0))
    throw new RangeError('the step of iteration must lead from start towards restart');
  if (!isFloat && ![start, step, initial, span].every(Number.isInteger))
    throw new RangeError('iteration must have integers');
  return (_random, at) => start + ((initial! - start + at * step) % span);
}

function letters(annotations: Annotations): Bounded<string> {
  const length = lengths(annotations);
  return bounded(length.lengthMax, (random, at) => {
    const codes = Buffer.allocUnsafe(length(random, at));
    for (let index = 0; index < codes.length; index++) codes[index] = 0x61 + random.below(26);
    return codes.toString('latin1');
  });
}

function matches(regex: unknown, length: unknown): Bounded<string> {
  if (typeof regex !== 'string') throw new RangeError('regex must be a string');
  const generator = new RandExp(regex) as unknown as Omit<RandExp, 'tokens'> & { tokens: Token };
  generator.max = OPEN_REPETITIONS;
  const pattern = generator.tokens;
  const bounds = length === undefined ? null : lengthBounds(length);
  const lengthMax =
    bounds === null ? longestMatch(pattern) : Math.max(bounds.max - 1, spanOf(pattern)[0]);
  if (lengthMax > LENGTH_MAX) {
    throw new RangeError(`regex can match more than ${LENGTH_MAX} characters`);
  }
  return bounded(lengthMax, (random) => {
    generator.randInt = (from, to) => from + random.below(to - from + 1);
    if (bounds !== null)
      generator.tokens = fixLength(pattern, [bounds.min, bounds.max - 1], random);
    return generator.gen();
  });
}

function longestMatch({ stack, options, value, min = 0, max }: Token): number {
  if (max !== undefined)
    return (max === Infinity ? min + OPEN_REPETITIONS : max) * longestMatch(value as Token);
  const sequences = options ?? (stack === undefined ? null : [stack]);
  if (sequences === null) return 1;
  return Math.max(
    1,
    ...sequences.map((sequence) => sequence.reduce((sum, token) => sum + longestMatch(token), 0)),
  );
}

/** `min` is included and `max` is not. */
function boundsOf(name: string, given: unknown, defaults: Bounds): Bounds {
  const { min = defaults.min, max = defaults.max } = numberFields(name, given);
  if (min >= max) throw new RangeError(`the min of ${name} must be less than its max`);
  return { min, max };
}

function numberFields(name: string, given: unknown): Readonly<Record<string, number | undefined>> {
  const isValid =
    typeof given === 'object' && given !== null && Object.values(given).every(Number.isFinite);
  if (!isValid) throw new RangeError(`${name} must be an object of numbers`);
  return given as Record<string, number>;
}
