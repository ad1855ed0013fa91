/**
 * Converts parsed JSON to values and schemas as Java's `JsonConverter` does. Like Jackson, it does not reject a scalar
 * of the wrong type: a string in the place of a number is 0, and a number in the place of a string is null. It
 * reports each such change to `onLoss`, which by default throws.
 */
import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
} from '../../../base/json/lossless-json.ts';
import {
  LogicalName,
  type MapSchema,
  type PrimitiveType,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
  validateValue,
} from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import type { OnLoss } from '../loss-warnings.ts';
import { castNumber, type NumericType } from '../numbers.ts';
import {
  arraySchema,
  fromPhysical,
  mapSchema,
  orderedParameters,
  structSchema,
  withDefault,
} from '../schemas.ts';

const PRIMITIVE_TYPES: ReadonlyMap<string, PrimitiveType> = new Map([
  ...(['boolean', 'int8', 'int16', 'int32', 'int64', 'bytes', 'string'] as const).map(
    (type) => [type, type] as const,
  ),
  ['float', 'float32'],
  ['double', 'float64'],
]);

/** Converts schemaless JSON: an integer is an int64, any other number a float64, and an object a map. */
export function readSchemaless(json: Json, onLoss: OnLoss = rejectLoss): Value {
  if (json === null || typeof json !== 'object') return json;
  if (json instanceof JsonNumber)
    return readNumber(json, isIntegral(json) ? 'int64' : 'float64', onLoss);
  if (Array.isArray(json)) return json.map((item) => readSchemaless(item, onLoss));
  const map = new Map<Value, Value>();
  for (const [name, member] of json) map.set(name, readSchemaless(member, onLoss));
  return map;
}

export class JsonValueReader {
  readonly #replaceNullWithDefault: boolean;
  readonly #onLoss: OnLoss;

  constructor(replaceNullWithDefault: boolean, onLoss: OnLoss = rejectLoss) {
    this.#onLoss = onLoss;
    this.#replaceNullWithDefault = replaceNullWithDefault;
  }

  value(schema: Schema, json: Json): Value {
    if (json === null) {
      const fallback = this.#replaceNullWithDefault ? (schema.default ?? null) : null;
      if (fallback !== null || schema.optional) return fallback;
      throw new DataError(`Invalid null value for required ${schema.type.toUpperCase()} field`);
    }
    const logical = schema.name === undefined ? null : readLogical(schema, json, this.#onLoss);
    if (logical !== null) return logical;
    switch (schema.type) {
      case 'boolean':
        return typeof json === 'boolean' ? json : this.#replace(schema, false);
      case 'string':
        return typeof json === 'string' ? json : this.#replace(schema, null);
      case 'bytes':
        return typeof json === 'string' ? readBase64(json) : this.#replace(schema, null);
      case 'array': {
        const items = Array.isArray(json)
          ? json
          : this.#replace(schema, isJsonObject(json) ? [...json.values()] : []);
        return items.map((item) => this.value(schema.values, item));
      }
      case 'map':
        return this.#map(schema, json);
      case 'struct':
        return this.#struct(schema, json);
      default:
        return json instanceof JsonNumber
          ? readNumber(json, schema.type, this.#onLoss)
          : this.#replace(schema, castNumber(0, schema.type));
    }
  }

  schema(json: Json): Schema {
    const name = isJsonObject(json) ? json.get('type') : undefined;
    if (!isJsonObject(json) || typeof name !== 'string')
      throw new DataError("Schema must contain 'type' field");
    const version = json.get('version');
    const schema: Schema = {
      ...this.#bareSchema(name, json),
      optional: json.get('optional') === true,
      name: textOf(json.get('name')),
      version: version instanceof JsonNumber && isIntegral(version) ? version.value | 0 : undefined,
      doc: textOf(json.get('doc')),
      parameters: readParameters(json.get('parameters')),
    };
    if (!json.has('default')) return schema;
    const fallback = this.value(schema, json.get('default')!);
    if (fallback instanceof Struct)
      throw new DataError('Invalid default value: a struct cannot have one');
    return withDefault(schema, fallback);
  }

  #replace<Replacement>({ type }: Schema, replacement: Replacement): Replacement {
    this.#onLoss(`a field of the type ${type} has JSON of another type`);
    return replacement;
  }

  #bareSchema(name: string, json: JsonObject): Schema {
    const part = (member: string, missing: string): Schema => {
      const value = json.get(member) ?? null;
      if (value === null) throw new DataError(missing);
      return this.schema(value);
    };
    if (name === 'array')
      return arraySchema(part('items', 'Array schema did not specify the element type'));
    if (name === 'map') {
      const keys = part('keys', 'Map schema did not specify the key type');
      return mapSchema(keys, part('values', 'Map schema did not specify the value type'));
    }
    if (name === 'struct') {
      const fields = json.get('fields');
      if (!Array.isArray(fields))
        throw new DataError('Struct schema\'s "fields" argument is not an array.');
      return structSchema(fields.map((field) => [fieldNameOf(field), this.schema(field)]));
    }
    const type = PRIMITIVE_TYPES.get(name);
    if (type === undefined) throw new DataError(`Unknown schema type: ${name}`);
    return { type };
  }

  #map({ keys, values }: MapSchema, json: Json): Value {
    if (keys.type === 'string') {
      if (!isJsonObject(json))
        throw unexpected('Maps with string fields should be encoded as JSON objects', json);
      return new Map([...json].map(([name, member]) => [name, this.value(values, member)]));
    }
    if (!Array.isArray(json)) {
      throw unexpected(
        'Maps with non-string fields should be encoded as JSON array of tuples',
        json,
      );
    }
    const entries = json.map((entry) => {
      if (!Array.isArray(entry) || entry.length !== 2)
        throw unexpected('A map entry should be an array of two', entry);
      return [this.value(keys, entry[0]!), this.value(values, entry[1]!)] as const;
    });
    return new Map(entries);
  }

  #struct(schema: StructSchema, json: Json): Struct {
    if (!isJsonObject(json)) throw unexpected('Structs should be encoded as JSON objects', json);
    const values = schema.fields.map((field) => {
      const value = this.value(field.schema, json.get(field.name) ?? null);
      if (!(value instanceof Struct)) validateValue(field.schema, value, field.name);
      return value;
    });
    return new Struct(schema, values);
  }
}

/** Returns null if the schema is not a logical type. */
function readLogical(schema: Schema, json: Json, onLoss: OnLoss): Value {
  switch (schema.name) {
    case LogicalName.decimal:
      if (json instanceof JsonNumber) return Decimal.parse(json.text);
      if (typeof json === 'string') return fromPhysical(schema, readBase64(json));
      throw unexpected('A Decimal should be encoded as a number or as Base64', json);
    case LogicalName.date:
    case LogicalName.time:
      if (json instanceof JsonNumber && isIntegral(json) && (json.value | 0) === json.value) {
        return fromPhysical(schema, json.value);
      }
      throw unexpected(`${schema.name} should be encoded as an int32`, json);
    case LogicalName.timestamp:
      if (json instanceof JsonNumber && isIntegral(json))
        return fromPhysical(schema, readNumber(json, 'int64', onLoss));
      throw unexpected(`${schema.name} should be encoded as an int64`, json);
    default:
      return null;
  }
}

function isIntegral({ text }: JsonNumber): boolean {
  return !/[.eE]/.test(text);
}

function rejectLoss(rule: string): never {
  throw new DataError(`Cannot read the JSON: ${rule}`);
}

function readNumber(json: JsonNumber, type: NumericType, onLoss: OnLoss): number | bigint {
  const value = castJsonNumber(json, type);
  const isFloat = type === 'float32' || type === 'float64';
  if (isFloat ? !Number.isFinite(value) : Number(value) !== json.value)
    onLoss(`a number does not fit the type ${type}`);
  return value;
}

function castJsonNumber(json: JsonNumber, type: NumericType): number | bigint {
  // Jackson reads through BigDecimal, which has no negative zero.
  if (type === 'float32' || type === 'float64') return castNumber(json.value + 0, type);
  if (!isIntegral(json)) return castNumber(Decimal.parse(json.text)!, type);
  if (type !== 'int64' && (json.value | 0) === json.value) return castNumber(json.value, type);
  return castNumber(BigInt(Number.isSafeInteger(json.value) ? json.value : json.text), type);
}

function readBase64(text: string): Uint8Array {
  const compact = text.replace(/\s/g, '');
  if (compact.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(compact)) {
    throw new DataError('Invalid bytes field: expected Base64');
  }
  return Buffer.from(compact, 'base64');
}

function readParameters(json: Json | undefined): Schema['parameters'] {
  if (!isJsonObject(json) || json.size === 0) return undefined;
  const entries = [...json].map(([name, value]) => {
    if (typeof value !== 'string')
      throw new DataError('Schema parameters must have string values.');
    return [name, value] as const;
  });
  return orderedParameters(entries);
}

function fieldNameOf(field: Json): string {
  const name = isJsonObject(field) ? field.get('field') : undefined;
  if (typeof name !== 'string')
    throw new DataError("Struct schema's field name not specified properly");
  return name;
}

function textOf(json: Json | undefined): string | undefined {
  return typeof json === 'string' ? json : undefined;
}

function unexpected(expectation: string, json: Json): DataError {
  let found: string = json === null ? 'null' : typeof json;
  if (json instanceof JsonNumber) found = 'number';
  if (Array.isArray(json)) found = 'array';
  return new DataError(`${expectation}, but found ${found.toUpperCase()}`);
}
