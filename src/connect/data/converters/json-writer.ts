/** Writes values and schemas as the JSON text of Java's `JsonConverter`, byte for byte. */
import {
  type Field,
  hasType,
  LogicalName,
  Narrow,
  type Schema,
  Struct,
  type StructSchema,
  schemasEqual,
  typeNameOf,
  type Value,
} from '../data.ts';
import { Decimal } from '../decimal.ts';
import { DataError } from '../errors.ts';
import { typeOf } from '../numbers.ts';
import {
  cachedBySchema,
  itemSchemaOf,
  keySchemaOf,
  parameterEntries,
  toPhysical,
} from '../schemas.ts';
import { base64Of, numberText } from '../text/value-text.ts';

export type JsonWriterOptions = {
  /** `DOUBLE` rounds a decimal to a float64. */
  readonly decimalFormat: 'BASE64' | 'NUMERIC' | 'DOUBLE';
  readonly replaceNullWithDefault: boolean;
  /** Selects the maps that are written as arrays of `{"key", "value"}` objects. Default: none. */
  readonly hasEntryObjects?: (keys: Schema) => boolean;
  /** The name of the structs that stand for a union. Only their field that is set is written. */
  readonly unionName?: string;
};

const NEEDS_ESCAPE = /[^ !#-[\]-\ud7ff\ue000-\uffff]/;

/** Quotes a string as Jackson does, with upper-case hexadecimal digits and with surrogates escaped. */
export function quoteJson(text: string): string {
  if (!NEEDS_ESCAPE.test(text)) return `"${text}"`;
  const quoted = JSON.stringify(text);
  if (!/\\u|[\ud800-\udfff]/.test(quoted)) return quoted;
  return quoted.replace(/\\u[0-9a-f]{4}|\\.|[\ud800-\udfff]/g, (found) => {
    if (found.length === 2) return found;
    return `\\u${(found.length === 1 ? found.charCodeAt(0).toString(16) : found.slice(2)).toUpperCase()}`;
  });
}

const memberPrefixesOf = cachedBySchema((schema: StructSchema) => {
  return schema.fields.map(({ name }, index) => `${index === 0 ? '' : ','}${quoteJson(name)}:`);
});

export class JsonWriter {
  readonly #options: JsonWriterOptions;

  constructor(options: JsonWriterOptions) {
    this.#options = options;
  }

  schema(schema: Schema | null): string {
    return schema === null ? 'null' : `{${this.#schemaMembers(schema)}}`;
  }

  /** Throws `DataError` if the value does not match the schema. */
  value(schema: Schema | null, value: Value): string {
    if (value === null) return this.#null(schema);
    if (schema === null) return this.#physical(null, typeOf(null, value), value);
    if (!hasType(schema, value)) {
      throw new DataError(
        `Invalid type for ${schema.name ?? schema.type.toUpperCase()}: ${typeNameOf(value)}`,
      );
    }
    if (value instanceof Decimal && this.#options.decimalFormat === 'NUMERIC')
      return value.toString();
    if (value instanceof Decimal && this.#options.decimalFormat === 'DOUBLE')
      return this.value(null, value.toNumber());
    if (!(value instanceof Decimal || value instanceof Date))
      return this.#physical(schema, schema.type, value);
    const physical = toPhysical(schema, value);
    return this.#physical(null, schema.name === LogicalName.decimal ? 'bytes' : 'int64', physical);
  }

  #null(schema: Schema | null): string {
    const fallback = this.#options.replaceNullWithDefault ? (schema?.default ?? null) : null;
    if (fallback !== null) return this.value(schema, fallback);
    if (schema === null || schema.optional) return 'null';
    throw new DataError(
      'Conversion error: null value for field that is required and has no default value',
    );
  }

  #physical(schema: Schema | null, type: Schema['type'] | null, value: Value): string {
    switch (type) {
      case 'string':
        return quoteJson(value as string);
      case 'float32':
      case 'float64': {
        const number = value instanceof Narrow ? value.value : (value as number);
        return Number.isFinite(number) ? numberText(type, number) : `"${number}"`;
      }
      case 'bytes':
        return `"${base64Of(value as Uint8Array)}"`;
      case 'array': {
        const items = itemSchemaOf(schema);
        return `[${(value as readonly Value[]).map((item) => this.value(items, item)).join(',')}]`;
      }
      case 'map':
        return this.#map(schema, value as ReadonlyMap<Value, Value>);
      case 'struct':
        return this.#struct(schema, value);
      case null:
        throw new DataError(`A ${typeNameOf(value)} cannot be written as JSON without a schema`);
      default:
        return String(value instanceof Narrow ? value.value : value);
    }
  }

  /** A map with string keys is an object, and any other map is an array of pairs. */
  #map(schema: Schema | null, map: ReadonlyMap<Value, Value>): string {
    const keys = keySchemaOf(schema);
    const items = itemSchemaOf(schema);
    if (keys !== null && this.#options.hasEntryObjects?.(keys)) {
      const entries = [...map].map(
        ([key, item]) => `{"key":${this.value(keys, key)},"value":${this.value(items, item)}}`,
      );
      return `[${entries.join(',')}]`;
    }
    const isObject = keys === null ? hasStringKeys(map) : keys.type === 'string';
    if (!isObject) {
      return `[${[...map].map(([key, item]) => `[${this.value(keys, key)},${this.value(items, item)}]`).join(',')}]`;
    }
    const members = new Map<string, string>();
    for (const [key, item] of map) {
      const name = this.value(keys, key);
      members.set(name === 'null' ? '"null"' : name, this.value(items, item));
    }
    let text = '';
    for (const [name, item] of members) text += `${text === '' ? '' : ','}${name}:${item}`;
    return `{${text}}`;
  }

  #struct(schema: Schema | null, struct: Value): string {
    if (!(struct instanceof Struct) || !schemasEqual(schema, struct.schema))
      throw new DataError('Mismatching schema.');
    const { fields } = struct.schema;
    if (struct.schema.name !== undefined && struct.schema.name === this.#options.unionName) {
      const index = struct.values.findIndex((value) => value !== null);
      return index < 0 ? 'null' : this.value(fields[index]!.schema, struct.values[index]!);
    }
    const prefixes = memberPrefixesOf(struct.schema);
    let text = '{';
    for (let index = 0; index < fields.length; index++) {
      text += prefixes[index] + this.value(fields[index]!.schema, struct.values[index] ?? null);
    }
    return `${text}}`;
  }

  #schemaMembers(schema: Schema): string {
    const type =
      schema.type === 'float32' ? 'float' : schema.type === 'float64' ? 'double' : schema.type;
    let text = `"type":"${type}"`;
    if (schema.type === 'array') text += `,"items":${this.schema(itemSchemaOf(schema))}`;
    if (schema.type === 'map') {
      text += `,"keys":${this.schema(keySchemaOf(schema))},"values":${this.schema(itemSchemaOf(schema))}`;
    }
    if (schema.type === 'struct')
      text += `,"fields":[${schema.fields.map((field) => this.#field(field)).join(',')}]`;
    text += `,"optional":${schema.optional === true}`;
    if (schema.name !== undefined) text += `,"name":${quoteJson(schema.name)}`;
    if (schema.version !== undefined) text += `,"version":${schema.version}`;
    if (schema.doc !== undefined) text += `,"doc":${quoteJson(schema.doc)}`;
    if (schema.parameters !== undefined) {
      text += `,"parameters":${this.#map(null, new Map(parameterEntries(schema.parameters)))}`;
    }
    const fallback = schema.default ?? null;
    return fallback === null ? text : `${text},"default":${this.value(schema, fallback)}`;
  }

  #field({ name, schema }: Field): string {
    return `{${this.#schemaMembers(schema)},"field":${quoteJson(name)}}`;
  }
}

function hasStringKeys(map: ReadonlyMap<Value, Value>): boolean {
  for (const key of map.keys()) if (typeof key !== 'string') return false;
  return true;
}
