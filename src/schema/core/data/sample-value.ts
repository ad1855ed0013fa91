/**
 * Builds a value that shows the shape of a schema, as JSON text in the form that people write. An Avro or Protobuf
 * sample is always valid. A JSON Schema sample may violate keywords such as `not`.
 */
import {
  isJsonObject,
  type Json,
  JsonNumber,
  parseJson,
  printJson,
} from '../../../base/json/lossless-json.ts';
import { parseAvroSchema } from '../avro/avro-schema.ts';
import { type AvroDefinition, type AvroType, branchName, definitionOf } from '../avro/avro-type.ts';
import type { NamedSchema, SchemaType } from '../parsed-schema.ts';
import { compileProto } from '../protobuf/compile.ts';
import { type DescField, type DescMessage, loadProtobuf } from '../protobuf/protobuf-runtime.ts';
import { MessageIndexes } from './message-indexes.ts';

/** The number of values after which optional parts are left out, because types that refer to each other multiply. */
const VALUES_MAX = 500;
const DEPTH_MAX = 30;
const TEXT = 'text';
const UUID = '123e4567-e89b-12d3-a456-426614174000';
const [DATE, TIME] = ['2026-01-31', '12:00:00'];
const TIMESTAMP = `${DATE}T${TIME}Z`;
const ZERO: Json = new JsonNumber('0');

/** The path from the root to a value, and a budget that all values of one sample share. */
class Walk {
  private readonly path: readonly unknown[];
  private readonly budget: { left: number };

  constructor(path: readonly unknown[] = [], budget: { left: number } = { left: VALUES_MAX }) {
    this.path = path;
    this.budget = budget;
  }

  /** Returns whether an optional value of this type should be included: it does not recur, and the sample is small. */
  admits(type: unknown): boolean {
    return this.budget.left > 0 && this.path.length < DEPTH_MAX && !this.path.includes(type);
  }

  /** Whether even required values must be cut off, as for a record that contains itself. */
  get isExhausted(): boolean {
    return this.budget.left < -VALUES_MAX * DEPTH_MAX || this.path.length > 2 * DEPTH_MAX;
  }

  into(type: unknown): Walk {
    this.budget.left--;
    return new Walk([...this.path, type], this.budget);
  }
}

export type SampleOptions = {
  /** The Protobuf message type. Null selects the first one. */
  readonly messageName: string | null;
  /** Returns a text that matches a JSON Schema's `pattern`, or null if it finds none. */
  textMatching(pattern: string): string | null;
};

type JsonContext = Pick<SampleOptions, 'textMatching'> & {
  readonly references: readonly NamedSchema[];
};

/** @throws InvalidSchemaError */
export function sampleValue(
  type: SchemaType,
  text: string,
  references: readonly NamedSchema[],
  { messageName, textMatching }: SampleOptions,
): string {
  if (type === 'AVRO')
    return printJson(avroSample(parseAvroSchema(text, references, true).avro, new Walk()));
  if (type === 'JSON') {
    const root = parseJson(text);
    return printJson(jsonSample(root, root, { references, textMatching }, new Walk()));
  }
  const { source, linker } = compileProto(text, references, true);
  const file = linker.registry().getFile(source.descriptor.name)!;
  const message = new MessageIndexes(source, file).select(messageName).type;
  return printJson(messageSample(message, new Walk()));
}

/**
 * Returns the full names of the message types of a Protobuf schema, each before those nested in it.
 * @throws InvalidSchemaError
 */
export function messageNames(text: string, references: readonly NamedSchema[]): string[] {
  const { source, linker } = compileProto(text, references, true);
  const namesOf = (message: DescMessage): string[] => [
    message.typeName,
    ...message.nestedMessages.flatMap(namesOf),
  ];
  return linker.registry().getFile(source.descriptor.name)!.messages.flatMap(namesOf);
}

/** The samples of Avro's logical types, by underlying type and logical type. */
const LOGICAL_SAMPLES: readonly (readonly [RegExp, Json])[] = [
  [/^(string|fixed) uuid$/, UUID],
  [/^(bytes|fixed) decimal$/, ZERO],
  [/^int date$/, DATE],
  [/^(int time-millis|long time-micros)$/, TIME],
  [/^long timestamp-(millis|micros|nanos)$/, TIMESTAMP],
  [/^long local-timestamp-(millis|micros|nanos)$/, `${DATE}T${TIME}`],
];

function avroSample(named: AvroType, outer: Walk): Json {
  const type = definitionOf(named);
  if (outer.isExhausted) return null;
  const walk = outer.into(type);
  if (type.kind === 'union') return unionSample(type.branches.map(definitionOf), walk);
  const logical = `${type.kind} ${type.properties.get('logicalType')}`;
  const [, known] = LOGICAL_SAMPLES.find(([pattern]) => pattern.test(logical)) ?? [];
  if (known !== undefined) return known;
  switch (type.kind) {
    case 'record':
      return new Map(type.fields.map((it) => [it.name, avroSample(it.type, walk)]));
    case 'array':
      return walk.admits(definitionOf(type.items)) ? [avroSample(type.items, walk)] : [];
    case 'map':
      return new Map(
        walk.admits(definitionOf(type.values)) ? [['key', avroSample(type.values, walk)]] : [],
      );
    case 'enum':
      return type.symbols[0] ?? null;
    case 'fixed':
      return 'x'.repeat(Math.min(type.sizeBytes, VALUES_MAX));
    case 'string':
    case 'bytes':
      return TEXT;
    case 'boolean':
      return false;
    default:
      return type.kind === 'null' ? null : ZERO;
  }
}

/** Returns the first branch that is not null. It names the branch, unless the union is a plain nullable type. */
function unionSample(branches: readonly AvroDefinition[], walk: Walk): Json {
  const values = branches.filter(({ kind }) => kind !== 'null');
  const isNullable = values.length < branches.length;
  const chosen = values.find((it) => walk.admits(it)) ?? (isNullable ? undefined : values[0]);
  if (chosen === undefined) return null;
  const value = avroSample(chosen, walk);
  return isNullable && values.length === 1 ? value : new Map([[branchName(chosen), value]]);
}

const FORMAT_SAMPLES: ReadonlyMap<Json | undefined, string> = new Map([
  ['date-time', TIMESTAMP],
  ['date', DATE],
  ['time', `${TIME}Z`],
  ['uuid', UUID],
  ['email', 'ada@example.com'],
  ['uri', 'https://example.com'],
]);

function jsonSample(schema: Json | undefined, root: Json, context: JsonContext, outer: Walk): Json {
  if (schema === undefined || !isJsonObject(schema) || !outer.admits(schema)) return null;
  const walk = outer.into(schema);
  const sampleOf = (it: Json | undefined): Json => jsonSample(it, root, context, walk);
  const listOf = (name: string): readonly Json[] => [schema.get(name) ?? []].flat() as Json[];
  const given = [
    schema.get('const'),
    listOf('examples')[0],
    listOf('enum')[0],
    schema.get('default') ?? undefined,
  ];
  const [example] = given.filter((it) => it !== undefined);
  if (example !== undefined) return example;
  const ref = schema.get('$ref');
  if (typeof ref === 'string') return referencedSample(ref, root, context, walk);
  const properties = schema.get('properties') ?? null;
  const [type] = listOf('type').filter((it) => it !== 'null');
  if (type === 'object' || isJsonObject(properties) || schema.has('allOf')) {
    const parts = listOf('allOf').map(sampleOf);
    const own = isJsonObject(properties)
      ? [...properties].map(([name, it]) => [name, sampleOf(it)] as const)
      : [];
    const fields = [...parts.flatMap((it) => (isJsonObject(it) ? [...it] : [])), ...own];
    return new Map(
      fields.filter(([name, value]) => value !== null || listOf('required').includes(name)),
    );
  }
  if (type === 'array')
    return listOf('items')
      .map(sampleOf)
      .filter((it) => it !== null);
  if (type === 'string') {
    const pattern = schema.get('pattern');
    const matching = typeof pattern === 'string' ? context.textMatching(pattern) : null;
    return FORMAT_SAMPLES.get(schema.get('format')) ?? matching ?? TEXT;
  }
  if (type === 'integer' || type === 'number') return schema.get('minimum') ?? ZERO;
  if (type === 'boolean') return false;
  return [...listOf('oneOf'), ...listOf('anyOf')].map(sampleOf).find((it) => it !== null) ?? null;
}

function referencedSample(ref: string, root: Json, context: JsonContext, walk: Walk): Json {
  const [name, pointer = ''] = ref.split('#');
  const other = context.references.find((it) => it.name === name);
  const document = other === undefined ? (name === '' ? root : null) : parseJson(other.text);
  let target: Json = document;
  for (const step of pointer.split('/').slice(1)) {
    const key = step.replaceAll('~1', '/').replaceAll('~0', '~');
    target = isJsonObject(target) ? (target.get(key) ?? null) : null;
  }
  return jsonSample(target, document, context, walk);
}

/** The samples of the well-known types that have a JSON form of their own. Null leaves the field out. */
const WELL_KNOWN_SAMPLES: readonly (readonly [RegExp, Json])[] = [
  [/^Timestamp$/, TIMESTAMP],
  [/^Duration$/, '1s'],
  [/^(String|Bytes)?Value$/, TEXT],
  [/^BoolValue$/, false],
  [/^(Double|Float|U?Int\d+)Value$/, ZERO],
  [/^(Any|FieldMask|ListValue|Struct)$/, null],
];

function messageSample(message: DescMessage, outer: Walk): Json {
  if (!outer.admits(message)) return null;
  if (message.typeName.startsWith('google.protobuf.')) {
    const [, known] = WELL_KNOWN_SAMPLES.find(([pattern]) => pattern.test(message.name)) ?? [];
    if (known !== undefined) return known;
  }
  const walk = outer.into(message);
  const fields = message.fields.filter((it) => it.oneof === undefined || it.oneof.fields[0] === it);
  const entries = fields.map((it) => [it.jsonName, fieldSample(it, walk)] as const);
  return new Map(entries.filter(([, value]) => value !== null));
}

function fieldSample(field: DescField, walk: Walk): Json {
  const { ScalarType } = loadProtobuf();
  const scalarOf = (type: number | undefined): Json => {
    if (type === ScalarType.STRING || type === ScalarType.BYTES) return TEXT;
    return type === ScalarType.BOOL ? false : ZERO;
  };
  const { message, enum: choices, scalar } = field;
  const value =
    message === undefined
      ? (choices?.values[0]?.name ?? scalarOf(scalar))
      : messageSample(message, walk);
  if (value === null) return null;
  if (field.fieldKind === 'list') return [value];
  if (field.fieldKind !== 'map') return value;
  const key = scalarOf(field.mapKey);
  return new Map([[typeof key === 'string' ? 'key' : printJson(key), value]]);
}
