/** Converts a JSON Schema to a Connect schema, and JSON to values of it, as Confluent's `JsonSchemaData` does. */
import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
} from '../../../base/json/lossless-json.ts';
import type { NamedSchema } from '../../../schema/core/parsed-schema.ts';
import { parseSchemaJson } from '../../../schema/core/schema-json.ts';
import { JsonValueReader } from '../converters/json-reader.ts';
import {
  type Field,
  LogicalName,
  type PrimitiveType,
  type Schema,
  Struct,
  type StructSchema,
  type Value,
} from '../data.ts';
import { DataError } from '../errors.ts';
import { isNumericType } from '../numbers.ts';
import { arraySchema, mapSchema, structSchema } from '../schemas.ts';
import { parametersOf, textMember } from './data-format.ts';

/** The name of a struct that has a field for each alternative of a `oneOf` or `anyOf`. */
export const ONE_OF = 'io.confluent.connect.json.OneOf';
const REFERENCES_MAX = 100;
const PRIMITIVES: ReadonlyMap<Json | undefined, PrimitiveType> = new Map([
  ['integer', 'int64'],
  ['number', 'float64'],
  ['boolean', 'boolean'],
  ['string', 'string'],
]);
const SCALARS = new JsonValueReader(false);

/** A schema, and the document in which its `$ref` is resolved. */
type Node = { readonly json: JsonObject; readonly root: Json };

export class JsonSchemaReader {
  readonly #documents: ReadonlyMap<string, Json>;
  readonly #hasOptionalFields: boolean;
  /** The fields of each object. An object that contains itself gets the array while it is still being filled. */
  readonly #fields = new Map<JsonObject, Field[]>();

  /** @param hasOptionalFields Whether a property that is not `required` becomes an optional field. */
  constructor(references: readonly NamedSchema[], hasOptionalFields: boolean) {
    this.#documents = new Map(references.map(({ name, text }) => [name, parseSchemaJson(text)]));
    this.#hasOptionalFields = hasOptionalFields;
  }

  schema(use: Json | undefined, document: Json): Schema {
    const { json, root } = this.#resolve(use, document);
    const types = json.get('type');
    const alternatives = Array.isArray(types)
      ? types.map((type) => new Map([...json, ['type', type], ['default', null]]))
      : (json.get('oneOf') ?? json.get('anyOf'));
    const bare = Array.isArray(alternatives)
      ? this.#union(alternatives, root)
      : this.#bare({ json, root });
    const version = json.get('connect.version');
    const schema: Schema = {
      ...bare,
      name: bare.name ?? textMember(json, 'title'),
      version: version instanceof JsonNumber ? version.value : bare.version,
      doc: textMember(json, 'description') ?? bare.doc,
      parameters: parametersOf([], json.get('connect.parameters')) ?? bare.parameters,
    };
    const fallback = json.get('default') ?? null;
    return fallback !== null && fits(schema, fallback)
      ? { ...schema, default: readJsonData(schema, fallback) }
      : schema;
  }

  #union(alternatives: readonly Json[], root: Json): Schema {
    const members = alternatives.filter(
      (each) => !isJsonObject(each) || each.get('type') !== 'null',
    );
    const optional = members.length < alternatives.length;
    if (members.length === 1) return { ...this.schema(members[0], root), optional };
    const fields = members.map(
      (each, index) =>
        [`${ONE_OF}.field.${index}`, { ...this.schema(each, root), optional: true }] as const,
    );
    return structSchema(fields, { name: ONE_OF, optional });
  }

  #bare(node: Node): Schema {
    const { json, root } = node;
    const type = json.get('type');
    const connectType = textMember(json, 'connect.type') ?? null;
    if (connectType === 'map' && type === 'object') {
      return mapSchema({ type: 'string' }, this.schema(json.get('additionalProperties'), root));
    }
    if (type === 'array') {
      const items = this.schema(json.get('items'), root);
      if (connectType !== 'map' || items.type !== 'struct' || items.fields.length !== 2)
        return arraySchema(items);
      return mapSchema(items.fields[0]!.schema, items.fields[1]!.schema);
    }
    if (type === 'object' || json.has('properties') || json.has('allOf'))
      return { type: 'struct', fields: this.#fieldsOf(node) };
    if (connectType === 'bytes' || isNumericType(connectType)) return { type: connectType };
    const primitive =
      PRIMITIVES.get(type) ?? (json.has('enum') || json.has('const') ? 'string' : undefined);
    if (primitive === undefined)
      throw new DataError('A JSON Schema without a type cannot be converted to a Connect schema');
    return { type: primitive };
  }

  #fieldsOf(node: Node): readonly Field[] {
    const known = this.#fields.get(node.json);
    if (known !== undefined) return known;
    const fields: Field[] = [];
    this.#fields.set(node.json, fields);
    const { json, root } = node;
    const [properties, required, parts] = ['properties', 'required', 'allOf'].map((name) =>
      json.get(name),
    );
    const byName = new Map<string, Schema>();
    for (const part of Array.isArray(parts) ? parts : []) {
      for (const field of this.#fieldsOf(this.#resolve(part, root)))
        byName.set(field.name, field.schema);
    }
    const members = isJsonObject(properties) ? [...properties] : [];
    for (const [name, each] of members.sort(([, a], [, b]) => indexOf(a) - indexOf(b))) {
      const schema = this.schema(each, root);
      const isOptional =
        this.#hasOptionalFields && !(Array.isArray(required) && required.includes(name));
      byName.set(name, isOptional ? { ...schema, optional: true } : schema);
    }
    for (const [name, schema] of byName) fields.push({ name, schema });
    return fields;
  }

  #resolve(use: Json | undefined, document: Json): Node {
    let [json, root] = [use, document];
    for (let count = 0; count < REFERENCES_MAX && isJsonObject(json); count++) {
      const reference = textMember(json, '$ref');
      if (reference === undefined) return { json, root };
      const [name = '', pointer = ''] = reference.split('#');
      root = name === '' ? root : (this.#documents.get(name) ?? null);
      json = pointer
        .split('/')
        .slice(1)
        .reduce<Json | undefined>((parent, step) => {
          const key = step.replaceAll('~1', '/').replaceAll('~0', '~');
          return isJsonObject(parent)
            ? parent.get(key)
            : Array.isArray(parent)
              ? parent[Number(key)]
              : undefined;
        }, root);
      if (!isJsonObject(json))
        throw new DataError(`Cannot resolve the JSON Schema reference ${reference}`);
    }
    throw new DataError('A JSON Schema without a type cannot be converted to a Connect schema');
  }
}

function indexOf(property: Json): number {
  const index = isJsonObject(property) ? property.get('connect.index') : undefined;
  return index instanceof JsonNumber ? index.value : Number.MAX_SAFE_INTEGER;
}

/** Converts JSON to a value. A missing property leaves its field null. Throws `DataError` for JSON of another type. */
export function readJsonData(schema: Schema, json: Json): Value {
  if (json === null) return SCALARS.value(schema, null);
  if (!fits(schema, json))
    throw new DataError(
      `The JSON does not match its schema: expected ${schema.name ?? schema.type}`,
    );
  switch (schema.type) {
    case 'array':
      return (json as Json[]).map((item) => readJsonData(schema.values, item));
    case 'map': {
      const pairOf = (entry: Json): Json[] =>
        ['key', 'value'].map((name) => (isJsonObject(entry) ? (entry.get(name) ?? null) : null));
      const pairs = isJsonObject(json) ? [...json] : (json as Json[]).map(pairOf);
      return new Map(
        pairs.map(([key, item]) => [
          readJsonData(schema.keys, key!),
          readJsonData(schema.values, item!),
        ]),
      );
    }
    case 'struct':
      return schema.name === ONE_OF
        ? readOneOf(schema, json)
        : readObject(schema, json as JsonObject);
    default:
      return SCALARS.value(schema, json);
  }
}

function readObject(schema: StructSchema, json: JsonObject): Struct {
  return new Struct(
    schema,
    schema.fields.map(({ name, schema: each }) =>
      json.has(name) ? readJsonData(each, json.get(name)!) : null,
    ),
  );
}

/** Among several objects, the alternative with the most properties of the JSON is chosen. */
function readOneOf(schema: StructSchema, json: Json): Struct {
  const scores = schema.fields.map(({ schema: each }) => {
    if (!fits(each, json)) return -1;
    return each.type === 'struct' && isJsonObject(json)
      ? each.fields.filter(({ name }) => json.has(name)).length
      : 0;
  });
  const best = scores.indexOf(Math.max(...scores));
  return new Struct(
    schema,
    schema.fields.map((field, index) => (index === best ? readJsonData(field.schema, json) : null)),
  );
}

/** Checks the outermost level only. */
function fits(schema: Schema, json: Json): boolean {
  switch (schema.type) {
    case 'struct':
      return schema.name === ONE_OF
        ? schema.fields.some((field) => fits(field.schema, json))
        : isJsonObject(json);
    case 'map':
      return isJsonObject(json) || Array.isArray(json);
    case 'array':
      return Array.isArray(json);
    case 'bytes':
      return (
        typeof json === 'string' ||
        (json instanceof JsonNumber && schema.name === LogicalName.decimal)
      );
    case 'string':
    case 'boolean':
      return typeof json === schema.type;
    default:
      return (
        json instanceof JsonNumber &&
        (schema.type.startsWith('float') || Number.isInteger(json.value))
      );
  }
}
