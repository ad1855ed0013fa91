/** JSON codecs. */

import { withoutByteOrderMark } from '../../base/json/byte-order-mark.ts';
import {
  mayHaveLongInteger,
  parsePreferringNumbers,
  parseWithBigInts,
  type Replacer,
  stringifyExactly,
  stringifyKeepingTypes,
} from '../../base/json/exact-json.ts';
import { isObject } from '../../base/json/is-object.ts';
import { utf8Bytes, utf8Text } from '../core/byte-string.ts';
import type { Codec, InternalCodec } from '../core/codec.ts';
import { StreamsError, TopologyError } from '../core/errors.ts';
import { atBounds, requireReadable, unlessGuarded } from '../core/long-decimals.ts';
import { Options } from '../dsl/check-options.ts';
import { guardingDecimals, keepingDecimals, type Parse } from './json-decimals.ts';
import {
  findDates,
  findNonJson,
  hasBigInt,
  type Path,
  restoreDate,
  restoreObjects,
} from './json-objects.ts';

type Issue = {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
};

type Validated<T> =
  | { readonly value: T; readonly issues?: undefined }
  | { readonly issues: readonly Issue[] };

/** A validator that implements Standard Schema, such as a schema of Zod, Valibot or ArkType. */
export type StandardSchema<T> = {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validated<T> | Promise<Validated<T>>;
  };
};

/** The options of `json()`. */
export type JsonOptions = {
  /**
   * What an integer outside JavaScript's safe range is decoded as: an exact `bigint`, or the nearest `number`. Default:
   * `'bigint'`.
   */
  readonly largeIntegers?: 'bigint' | 'round';
  /**
   * What happens to a decimal that a `number` cannot hold, such as `1.000000000000000001`. With `'keep'`, its digits
   * survive in a value that passes unchanged, and a record follows `onError` if a callback needs them. With `'round'`, it
   * is the nearest `number`. Default: `'keep'`.
   */
  readonly longDecimals?: 'keep' | 'round';
};

/** The parsers of input topics, and of stores and internal topics. */
type Parsers = { readonly input: Parse; readonly stored: Parse };

/** Begins JSON in a store or an internal topic whose long decimals are guarded. Without it, they are rounded. */
const GUARDED = '\t';

/**
 * Ends JSON in a store or an internal topic if `parseWithBigInts` returns the value as it was written. Any JSON parser
 * ignores it. Without it, the JSON may stand for objects that only a schema can restore, such as dates.
 */
const COMPLETE = ' ';
/**
 * Ends the JSON of a `DatedValue`. It is written only if the schema cannot restore a value's dates, because other
 * readers of an internal topic expect the value itself.
 */
const DATED = '\t';

type DatedValue = { readonly value: unknown; readonly dates: readonly Path[] };

/**
 * JSON in UTF-8. With a schema, each record of an input topic is validated once, and has the schema's output type; an
 * invalid record follows `onError`. Without one, `T` is not checked. Values are not validated on encoding. An integer
 * outside the safe range is a `bigint`.
 *
 * @throws {TopologyError} If `schema` does not implement Standard Schema, or an option is invalid.
 * @example
 * const orders = topic('orders', { key: text, value: json(z.object({ total: z.number() })) });
 * const users = topic('users', { key: text, value: json<User>() });
 */
export function json<T = unknown>(schema?: StandardSchema<T>, options?: JsonOptions): Codec<T> {
  const given = new Options('json()', options, ['largeIntegers', 'longDecimals']);
  const integers = given.oneOf('largeIntegers', ['bigint', 'round']) ?? 'bigint';
  const decimals = given.oneOf('longDecimals', ['keep', 'round']) ?? 'keep';
  if (schema === undefined) return UNCHECKED[integers][decimals] as Codec<T>;
  if (typeof schema?.['~standard']?.validate !== 'function') {
    throw new TopologyError(
      'json() expects a schema that implements Standard Schema: without one, write json(undefined, options)',
    );
  }
  return validatingCodec(schema, parsersOf(integers, decimals)) as Codec<T>;
}

function parsersOf(integers: 'bigint' | 'round', decimals: 'keep' | 'round'): Parsers {
  const parse = integers === 'round' ? JSON.parse : parseWithBigInts;
  if (decimals === 'round') return { input: parse, stored: parse };
  return { input: guardingDecimals(parse), stored: guardingIfMarked(parse) };
}

function guardingIfMarked(parse: Parse): Parse {
  const guarding = guardingDecimals(parse);
  return (source) => (source.startsWith(GUARDED) ? guarding : parse)(source);
}

function jsonCodec(write: (value: unknown) => string, parse: Parse): InternalCodec {
  const read = (source: string): unknown => parse(withoutByteOrderMark(source));
  return {
    encode: (value) => Buffer.from(write(value)),
    decode: (data) => read(data.toString()),
    toByteString: (value) => utf8Bytes(write(value)),
    fromByteString: (data) => read(utf8Text(data)),
  };
}

function uncheckedCodec({ input, stored }: Parsers): InternalCodec {
  const writeStored = (value: unknown): string => defined(stringifyKeepingTypes(value), value);
  return {
    ...jsonCodec(writeOutput, input),
    stored: jsonCodec(keepingDecimals(writeStored, GUARDED), stored),
  };
}

/**
 * A schema describes input. Stores and internal topics hold its output, or aggregates of that, which it could refuse or
 * transform a second time.
 */
function validatingCodec(
  schema: StandardSchema<unknown>,
  { input, stored: parse }: Parsers,
): InternalCodec {
  const readStored: Parse = (source) => {
    if (source.endsWith(COMPLETE)) return parse(source);
    if (source.endsWith(DATED)) {
      const { value, dates } = parse(source) as DatedValue;
      return dates.reduce(restoreDate, value);
    }
    try {
      return restoreObjects(parse(source), validate(schema, parse(source)));
    } catch {
      return parse(source);
    }
  };
  const writeStored = (value: unknown, hasGuards = false): string => {
    const source = defined(stringifyKeepingTypes(value), value);
    if (findNonJson(value) === null) return source + COMPLETE;
    if (!hasGuards && findNonJson(value, readStored(source)) === null) return source;
    const dated = `{"value":${source},"dates":${JSON.stringify(findDates(value))}}${DATED}`;
    const nonJson = findNonJson(value, readStored(dated));
    if (nonJson === null) return dated;
    throw new TypeError(
      `JSON cannot store ${nonJson}, and the schema does not restore it: pass a codec to this step`,
    );
  };
  const check = (value: unknown): unknown => validate(schema, value);
  const checkDigits = (value: unknown): unknown => {
    try {
      return check(value);
    } catch (error) {
      // Zod turns the error of a guard into a promise, which would stop the instance.
      if (error instanceof StreamsError) requireReadable(value);
      throw error;
    }
  };
  const checkGuarded = (value: unknown): unknown =>
    atBounds(value, check, () => checkDigits(value));
  const { decode } = jsonCodec(writeOutput, (source) =>
    unlessGuarded(input(source), check, checkGuarded),
  );
  const write = keepingDecimals(writeStored, GUARDED, (value) => writeStored(value, true));
  return { ...jsonCodec(writeOutput, readStored), decode, stored: jsonCodec(write, readStored) };
}

const writeOutput = keepingDecimals(stringify);

function stringify(value: unknown, replacer?: Replacer): string {
  return defined(stringifyExactly(value, replacer), value);
}

function defined(source: string | undefined, value: unknown): string {
  if (source === undefined) throw new TypeError(`JSON cannot represent a ${typeof value}`);
  return source;
}

function validate<T>(schema: StandardSchema<T>, value: unknown): T {
  const result = schema['~standard'].validate(value);
  if ('then' in result) {
    // An unhandled rejection would end the process.
    result.then(undefined, () => {});
    throw new StreamsError('json() needs a synchronous schema, but this one returned a promise');
  }
  if (result.issues === undefined) return result.value;
  const issues = result.issues.map(({ message, path = [] }) => {
    const names = path.map((part) => String(typeof part === 'object' ? part.key : part));
    return names.length === 0 ? message : `${names.join('.')}: ${message}`;
  });
  throw new TypeError(`the value does not match its schema: ${issues.join('; ')}`);
}

/**
 * Returns `value`, or throws if JSON cannot represent it. The default codec is implicit, so it must not silently turn a
 * `Set` into `{}`.
 */
function requireLossless(value: unknown): unknown {
  const nonJson = findNonJson(value);
  if (nonJson === null) return value;
  throw new TypeError(
    `the default JSON codec cannot store ${nonJson}: use plain data, or pass a codec to this step`,
  );
}

function sortProperties(_name: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Equal options give the same codec, so that merges and joins recognize it. */
const UNCHECKED = {
  bigint: {
    keep: uncheckedCodec(parsersOf('bigint', 'keep')),
    round: uncheckedCodec(parsersOf('bigint', 'round')),
  },
  round: {
    keep: uncheckedCodec(parsersOf('round', 'keep')),
    round: uncheckedCodec(parsersOf('round', 'round')),
  },
};

const parseComplete = guardingIfMarked(parseWithBigInts);
const parseIncomplete = guardingIfMarked(parsePreferringNumbers);

/**
 * The default value codec. Stored state may hold a large number, such as a sum of nanoseconds, in the plain digits that
 * `JSON.stringify` writes. Such digits are therefore read as a `bigint` only in JSON that is marked as `COMPLETE`.
 */
export const DEFAULT_VALUE_CODEC: InternalCodec = jsonCodec(
  keepingDecimals((value) => {
    const source = defined(stringifyKeepingTypes(requireLossless(value)), value);
    return mayHaveLongInteger(source) && hasBigInt(value) ? source + COMPLETE : source;
  }, GUARDED),
  (source) => (source.endsWith(COMPLETE) ? parseComplete : parseIncomplete)(source),
);

/** The default key codec: JSON with sorted properties, because keys are compared and partitioned by their bytes. */
export const DEFAULT_KEY_CODEC: InternalCodec = jsonCodec(
  (key) => stringify(requireLossless(key), typeof key === 'object' ? sortProperties : undefined),
  parseWithBigInts,
);
