/**
 * Describes the values of a JSON Schema. The description guides how text is read, and the validator has the last word, so
 * a keyword that is not understood here only makes a type `any`.
 */
import {
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
} from '../../../base/json/lossless-json.ts';
import type { NamedSchema } from '../parsed-schema.ts';
import { parseSchemaJson } from '../schema-json.ts';
import { ANY, type FieldType, type ValueType } from './value-type.ts';

/** A schema object, and the document in which its `$ref`s are resolved. */
type Place = { readonly node: JsonObject; readonly document: Json };

/** The maximum number of subschemas that are examined for one value. It bounds the work for cyclic references. */
const SUBSCHEMAS_MAX = 100;

const TYPE_BY_FORMAT: ReadonlyMap<Json | undefined, ValueType> = new Map<string, ValueType>([
  ['date', { kind: 'date' }],
  ['date-time', { kind: 'timestamp' }],
  ['uuid', { kind: 'uuid' }],
]);

export function describeJsonSchema(schema: Json, references: readonly NamedSchema[]): ValueType {
  const documents = new Map(references.map(({ name, text }) => [name, parseSchemaJson(text)]));
  return new Description(documents).describe(schema, schema).type;
}

class Description {
  private readonly documents: ReadonlyMap<string, Json>;

  constructor(documents: ReadonlyMap<string, Json>) {
    this.documents = documents;
  }

  describe(schema: Json | undefined, document: Json): Pick<FieldType, 'type' | 'isNullable'> {
    const places = this.subschemas(schema, document);
    const names = new Set(places.flatMap(({ node }) => typeNames(node)));
    if (names.size === 0 && places.some(({ node }) => node.has('properties'))) names.add('object');
    const isNullable = names.size === 0 || names.has('null');
    names.delete('null');
    // Any text fits a string, so that branch comes last.
    if (names.delete('string')) names.add('string');
    const types = [...names].map((name) => this.typeOf(name, places));
    if (types.length <= 1) return { type: types[0] ?? ANY, isNullable };
    const branches = types.map((type) => ({ name: null, type }));
    return { type: { kind: 'union', branches }, isNullable };
  }

  private typeOf(name: Json, places: readonly Place[]): ValueType {
    const having = (keyword: string): Place | undefined =>
      places.find(({ node }) => node.has(keyword));
    switch (name) {
      case 'boolean':
      case 'integer':
        return { kind: name };
      case 'number':
        // A JSON number has no binary precision: its digits are stored as they are written.
        return { kind: 'decimal', scale: null };
      case 'string': {
        const strings = places.filter(({ node }) => typeNames(node).includes('string'));
        const format = strings.length === 1 ? having('format')?.node.get('format') : undefined;
        return TYPE_BY_FORMAT.get(format) ?? { kind: 'text' };
      }
      case 'array': {
        const { node, document = null } = having('items') ?? {};
        return { kind: 'list', items: () => this.describe(node?.get('items'), document).type };
      }
      case 'object':
        return { kind: 'record', isOpen: true, fields: () => this.fieldsOf(places) };
      default:
        return ANY;
    }
  }

  private fieldsOf(places: readonly Place[]): FieldType[] {
    const required = new Set(places.flatMap(({ node }) => node.get('required') ?? []));
    const fields = new Map<string, FieldType>();
    for (const { node, document } of places) {
      const properties = node.get('properties');
      for (const [name, schema] of isJsonObject(properties) ? properties : []) {
        if (fields.has(name)) continue;
        fields.set(name, {
          name,
          isOptional: !required.has(name),
          ...this.describe(schema, document),
        });
      }
    }
    return [...fields.values()];
  }

  /** Returns a schema, and those that it includes through `$ref`, `allOf`, `anyOf` and `oneOf`. */
  private subschemas(schema: Json | undefined, root: Json): Place[] {
    const places: Place[] = isJsonObject(schema) ? [{ node: schema, document: root }] : [];
    for (const { node, document } of places) {
      if (places.length > SUBSCHEMAS_MAX) return [];
      for (const member of ['allOf', 'anyOf', 'oneOf'].flatMap((it) => node.get(it) ?? [])) {
        if (isJsonObject(member)) places.push({ node: member, document });
      }
      const reference = node.get('$ref');
      if (typeof reference === 'string') places.push(...this.resolve(reference, document));
    }
    return places;
  }

  private resolve(reference: string, base: Json): Place[] {
    const [name = '', pointer = ''] = reference.split('#');
    const document = name === '' ? base : (this.documents.get(name) ?? null);
    let node: Json | undefined = /^(?:\/|$)/.test(pointer) ? document : undefined;
    for (const step of pointer.split('/').slice(1)) {
      node = isJsonObject(node) ? node.get(step.replaceAll('~1', '/').replaceAll('~0', '~')) : null;
    }
    return isJsonObject(node) ? [{ node, document }] : [];
  }
}

/** Returns the names in `type`, or else the types of the values that `enum` or `const` allows. */
function typeNames(node: JsonObject): Json[] {
  const type = node.get('type');
  if (type !== undefined) return Array.isArray(type) ? type : [type];
  const values = node.has('const') ? [node.get('const')] : node.get('enum');
  return Array.isArray(values) ? values.map(typeNameOf) : [];
}

function typeNameOf(value: Json | undefined): string {
  if (value === null) return 'null';
  if (value instanceof JsonNumber) return 'number';
  return Array.isArray(value) ? 'array' : typeof value;
}
