/**
 * Infers a value and its schema from text, as Java's `Values.parseString` does for headers. The rules are lossy, and
 * are kept because consumers see their result: `007` is the int8 7, `0.1` is a float32, and `1,2` is 1.
 */

import { javaTrim } from '../../../base/text/java-trim.ts';
import {
  type Data,
  isList,
  isMap,
  LogicalName,
  Narrow,
  NULL_DATA,
  type Schema,
  type Value,
} from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import {
  castNumber,
  isNumericType,
  type NumericType,
  numericOf,
  withoutSchema,
} from '../numbers.ts';
import {
  arraySchema,
  dateSchema,
  decimalSchema,
  fromPhysical,
  itemSchemaOf,
  keySchemaOf,
  MIXED_SCHEMA,
  mapSchema,
  timeSchema,
  timestampSchema,
} from '../schemas.ts';
import type { DateFormat } from './date-format.ts';
import { ISO_DATE, ISO_TIME, ISO_TIMESTAMP } from './value-text.ts';

const STRING: Schema = { type: 'string' };
const BOOLEAN: Schema = { type: 'boolean' };
const LEVELS_MAX = 200;
const NUMBER_CHARS_MAX = 10_000;
const EXPONENT_MAX = 1_000_000;
/** The numeric types, each of which can hold those before it. */
const WIDENING: readonly NumericType[] = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64'];
const TEMPORAL_BY_LENGTH: ReadonlyMap<number, readonly [Schema, DateFormat]> = new Map([
  [10, [dateSchema(), ISO_DATE]],
  [13, [timeSchema(), ISO_TIME]],
  [24, [timestampSchema(), ISO_TIMESTAMP]],
]);

/** Never fails: text that is not a literal of another type is a string. */
export function parseLiteral(text: string): Data {
  // Most headers are words or ids, which need no tokens.
  if (!/^(?:[\d+\-[{]|true|false|null)/.test(javaTrim(text)))
    return { schema: STRING, value: text };
  try {
    const { schema, value } = new LiteralParser(text).parse(0);
    return { schema, value: applySchema(schema, value) };
  } catch (error) {
    if (error instanceof DataError) return { schema: STRING, value: text };
    throw error;
  }
}

/** Returns values in their schemaless representation, because the common schema of a collection is known last. */
class LiteralParser {
  readonly #tokens: readonly string[];
  #at = 0;

  constructor(text: string) {
    this.#tokens = tokenize(text);
  }

  parse(level: number): Data {
    if (level > LEVELS_MAX) throw new DataError('The literal is nested too deeply');
    if (!this.#hasNext()) return NULL_DATA;
    if (level > 0 && this.#accept('"')) return this.#quoted();
    for (const value of [null, true, false]) {
      const start = this.#at;
      if (!this.#accept(String(value))) continue;
      if (level > 0 || !this.#hasNext())
        return value === null ? NULL_DATA : { schema: BOOLEAN, value };
      this.#at = start;
    }
    if (this.#accept('[')) return this.#array(level + 1);
    if (this.#accept('{')) return this.#map(level + 1);
    const token = javaTrim(this.#tokens[this.#at++]!);
    const parsed = (/^\d/.test(token) ? this.#temporal(token) : null) ?? parseNumber(token);
    if (parsed === null) throw new DataError('The literal has no type');
    return parsed;
  }

  #hasNext(): boolean {
    return this.#at < this.#tokens.length;
  }

  /** Skips blank tokens, and consumes the next one if it is `expected`. */
  #accept(expected: string): boolean {
    while (this.#at < this.#tokens.length - 1 && javaTrim(this.#tokens[this.#at]!) === '')
      this.#at++;
    if (javaTrim(this.#tokens[this.#at] ?? '') !== expected) return false;
    this.#at++;
    return true;
  }

  #quoted(): Data {
    let text = '';
    while (this.#hasNext() && !this.#accept('"')) text += this.#tokens[this.#at++];
    return parseTemporal(text) ?? { schema: STRING, value: text };
  }

  /** The two colons of a time split it into five tokens. */
  #temporal(token: string): Data | null {
    const rest = this.#tokens.slice(this.#at, this.#at + 4);
    const time = rest.length === 4 ? parseTemporal(token + rest.join('')) : null;
    if (time === null) return parseTemporal(token);
    this.#at += 4;
    return time;
  }

  #array(level: number): Data {
    const items: Data[] = [];
    let isSeparated = true;
    while (!this.#accept(']')) {
      if (!this.#hasNext() || !isSeparated) throw new DataError('Invalid array');
      items.push(this.parse(level));
      isSeparated = this.#accept(',');
    }
    const common = commonSchema(items);
    return {
      schema: arraySchema(common ?? MIXED_SCHEMA),
      value: items.map((item) => widen(common, item.value)),
    };
  }

  #map(level: number): Data {
    const keys: Data[] = [];
    const items: Data[] = [];
    while (!this.#accept('}')) {
      const key = this.parse(level);
      if (key.value === null || !this.#accept(':')) throw new DataError('Invalid map');
      keys.push(key);
      items.push(this.parse(level));
      this.#accept(',');
    }
    const keySchema = commonSchema(keys);
    const itemSchema = keySchema && commonSchema(items);
    const entries = keys.map((key, index) => {
      return [widen(keySchema, key.value), widen(itemSchema, items[index]!.value)] as const;
    });
    return {
      schema: mapSchema(keySchema ?? MIXED_SCHEMA, itemSchema ?? MIXED_SCHEMA),
      value: new Map(entries),
    };
  }
}

/** Splits text at each delimiter that has no backslash before it. A delimiter is a token of its own. */
function tokenize(text: string): string[] {
  const tokens: string[] = [];
  let start = 0;
  for (const { 0: mark, index } of text.matchAll(/\\.|[:,{}[\]"]/gs)) {
    if (mark.length > 1) continue;
    if (index > start) tokens.push(text.slice(start, index));
    tokens.push(mark);
    start = index + 1;
  }
  if (start < text.length) tokens.push(text.slice(start));
  return tokens;
}

function parseTemporal(token: string): Data | null {
  const text = token.replaceAll('\\:', ':');
  const [schema, format] = TEMPORAL_BY_LENGTH.get(text.length) ?? [];
  const value = format?.parse(text) ?? null;
  return schema === undefined || value === null ? null : { schema, value };
}

/** Returns the number in the narrowest type that Java accepts for it. */
function parseNumber(token: string): Data | null {
  const decimal =
    /^[\d+-]/.test(token) && token.length <= NUMBER_CHARS_MAX ? Decimal.parse(token) : null;
  if (decimal === null || Math.abs(decimal.scale) > EXPONENT_MAX) return null;
  const integer = exactInteger(decimal);
  const type = WIDENING.find((each) => {
    if (!each.startsWith('float'))
      return integer !== null && BigInt(castNumber(integer, each)) === integer;
    return decimal.scale !== 0 && Number.isFinite(castNumber(decimal, each));
  });
  if (type === undefined) return { schema: decimalSchema(decimal.scale), value: decimal };
  return { schema: { type }, value: withoutSchema(type, castNumber(decimal, type)) };
}

/** Returns null for a fraction, and for some integers that exceed an int64. */
function exactInteger(decimal: Decimal): bigint | null {
  if (decimal.unscaled === 0n) return 0n;
  if (decimal.scale < -19 || decimal.scale > NUMBER_CHARS_MAX) return null;
  if (decimal.scale > 0 && decimal.unscaled % 10n ** BigInt(decimal.scale) !== 0n) return null;
  return decimal.withScale(0).unscaled;
}

/** Returns the widest numeric schema, or the last schema if all have one type, or null. */
function commonSchema(items: readonly Data[]): Schema | null {
  let common: Schema | null = null;
  for (const { schema } of items) {
    if (schema === null) continue;
    if (common === null || common.type === schema.type) common = schema;
    else if (!isNumericType(common.type) || !isNumericType(schema.type)) return null;
    else if (WIDENING.indexOf(schema.type) > WIDENING.indexOf(common.type)) common = schema;
  }
  return common;
}

function widen(schema: Schema | null, value: Value): Value {
  if (schema === null) return value;
  if (value === null) throw new DataError('A collection with a common type has no nulls');
  if (!isNumericType(schema.type)) return value;
  const isTemporal = schema.name !== undefined && schema.name !== LogicalName.decimal;
  if (isTemporal && value instanceof Date) return value;
  const number = numericOf(value);
  if (number === null) throw new DataError('A date is not a number');
  const converted = castNumber(number, schema.type);
  return isTemporal ? fromPhysical(schema, converted) : withoutSchema(schema.type, converted);
}

/** Unwraps each `Narrow` whose type the schema states. */
function applySchema(schema: Schema | null, value: Value): Value {
  if (schema === null) return value;
  if (value instanceof Narrow) return value.type === schema.type ? value.value : value;
  if (isList(value)) return value.map((item) => applySchema(itemSchemaOf(schema), item));
  if (!isMap(value)) return value;
  return new Map(
    [...value].map(([key, item]) => [
      applySchema(keySchemaOf(schema), key),
      applySchema(itemSchemaOf(schema), item),
    ]),
  );
}
